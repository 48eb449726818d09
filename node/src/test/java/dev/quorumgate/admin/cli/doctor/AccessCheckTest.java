package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessCheckTest {
    @Test
    void reportsLockoutOnceUsingLatestRules() {
        DiagnoseReply.Builder upToDateMember = memberReply("n2", "etl").addAccessUsers("etl");
        upToDateMember.getReportBuilder().setAppliedIndex(2);

        assertThat(runCheck(memberReply("n1"), upToDateMember, memberReply("n3")))
                .singleElement()
                .asString()
                .startsWith("ERROR n1, n3: \"etl\" cannot authenticate");
    }

    @Test
    void warnsIfMembersHaveDifferentUsersEvenWithoutRules() {
        assertThat(runCheck(memberReply("n1", "etl"), memberReply("n2", "etl"), memberReply("n3")))
                .containsExactly("WARNING cluster: the members identify clients differently:"
                        + " n1, n2 have basic auth for \"etl\"; n3 has no users"
                        + "; a member without users serves all groups to everybody");
    }

    @Test
    void reportsLockedMemberAsErrorInsteadOfAsOpen() {
        DiagnoseReply.Builder locked = memberReply("n2");
        locked.getLoginsBuilder().setLocked(true);

        assertThat(runCheck(memberReply("n1", "etl"), locked))
                .anyMatch(finding -> finding.startsWith("ERROR n2: the node rejects all pushes and scrapes"))
                .noneMatch(finding -> finding.contains("no users"));
    }

    @Test
    void warnsIfHashesDifferWithoutRevealingThem() {
        DiagnoseReply.Builder[] replies = {memberReply("n1", "pay"), memberReply("n2", "pay"), memberReply("n3", "pay")
        };
        replies[0].getLoginsBuilder().putHashDigests("pay", 4711);
        replies[1].getLoginsBuilder().putHashDigests("pay", 4711);
        assertThat(runCheck(replies))
                .as("n3 runs 0.7.0")
                .singleElement()
                .asString()
                .startsWith("OK");

        replies[2].getLoginsBuilder().putHashDigests("pay", 4712);

        assertThat(runCheck(replies))
                .containsExactly(
                        "WARNING cluster: the password hashes of 1 user differ between (n1, n2) and (n3), so a password may get 401 from some members");
    }

    private static DiagnoseReply.Builder memberReply(String name, String... users) {
        DiagnoseReply.Builder reply = DiagnoseReply.newBuilder();
        reply.getReportBuilder().getMemberBuilder().setName(name);
        reply.getLoginsBuilder().addAllUsers(List.of(users));
        return reply;
    }

    private static List<String> runCheck(DiagnoseReply.Builder... replies) {
        Findings findings = new Findings();
        AccessCheck.run(Stream.of(replies).map(DiagnoseReply.Builder::build).toList(), findings);
        return findings.toList().stream()
                .map(each -> each.severity() + " " + each.location() + ": " + each.message())
                .toList();
    }
}
