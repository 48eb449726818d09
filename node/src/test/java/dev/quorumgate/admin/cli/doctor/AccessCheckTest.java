package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.admin.DiagnoseReply;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class AccessCheckTest {
    @Test
    void reportsALockoutOnceWithTheLatestRules() {
        DiagnoseReply.Builder ahead = member("n2", "etl").addAccessUsers("etl");
        ahead.getReportBuilder().setAppliedIndex(2);

        assertThat(check(member("n1"), ahead, member("n3")))
                .singleElement()
                .asString()
                .startsWith("ERROR n1, n3: \"etl\" cannot authenticate");
    }

    @Test
    void warnsAboutDifferentUsersAlsoWithoutRules() {
        assertThat(check(member("n1", "etl"), member("n2", "etl"), member("n3")))
                .containsExactly("WARNING cluster: the members identify clients differently:"
                        + " n1, n2 have basic auth for \"etl\"; n3 has no users");
    }

    @Test
    void leavesOutMembersOfAnEarlierVersion() {
        assertThat(check(member("n1", "etl").addAccessUsers("etl"), member("n2").clearLogins()))
                .containsExactly("OK cluster: n1 has basic auth for \"etl\"");
    }

    private static DiagnoseReply.Builder member(String name, String... users) {
        DiagnoseReply.Builder reply = DiagnoseReply.newBuilder();
        reply.getReportBuilder().getMemberBuilder().setName(name);
        reply.getLoginsBuilder().addAllUsers(List.of(users));
        return reply;
    }

    private static List<String> check(DiagnoseReply.Builder... replies) {
        Findings findings = new Findings();
        AccessCheck.run(Stream.of(replies).map(DiagnoseReply.Builder::build).toList(), findings);
        return findings.all().stream()
                .map(each -> each.level() + " " + each.where() + ": " + each.what())
                .toList();
    }
}
