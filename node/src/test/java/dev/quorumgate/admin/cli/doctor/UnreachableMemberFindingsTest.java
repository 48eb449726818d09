package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.doctor.Findings.Finding;
import dev.quorumgate.proto.admin.AlarmKind;
import dev.quorumgate.proto.admin.DiagnoseReply;
import dev.quorumgate.proto.admin.MemberAddress;
import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: an unreachable member produces a single {@code doctor} finding, and does not hide problems with other causes.
 */
class UnreachableMemberFindingsTest {
    @Test
    void includesTheLossOfTheMajority() {
        StatusReply.Builder status = status(2, 0).clearLeader();
        status.getMembersBuilder(0).getReportBuilder().addAlarmsBuilder().setKind(AlarmKind.NO_LEADER);

        assertThat(errors(status)).singleElement().satisfies(error -> {
            assertThat(error.where()).isEqualTo("n2");
            assertThat(error.what()).contains("refused", "too few for a quorum", "NO_LEADER");
            assertThat(error.advice()).contains("recover plan");
        });
    }

    @Test
    void includesTheElectionAfterTheLeaderHasStopped() {
        assertThat(errors(status(3, 2).clearLeader()))
                .extracting(Finding::where)
                .containsExactly("n3");
    }

    @Test
    void reportsTheQuorumIfAnotherVoterIsUnhealthyToo() {
        assertThat(errors(status(3, 1))).extracting(Finding::check).containsExactly("quorum", "members");
    }

    @Test
    void doesNotBlameAMemberWithoutAVote() {
        StatusReply.Builder status = status(3, 2);
        status.getMembersBuilder(0).getReportBuilder().removeVoters(2);
        status.getQuorumBuilder().setVoters(2);

        assertThat(errors(status)).extracting(Finding::check).containsExactly("quorum", "members");
    }

    @Test
    void namesTheNetworkIfAnotherMemberGetsAnAnswer() {
        UnreachableMemberFindings silent =
                new UnreachableMemberFindings(status(3, 2).build());
        Findings findings = new Findings();

        silent.takeReach(
                "n2",
                DiagnoseReply.Reach.newBuilder()
                        .setMember("n3")
                        .setAddress("127.0.0.3:9192")
                        .build());
        silent.report(findings);

        assertThat(findings.all().get(0).what()).startsWith("it responds to n2, but not to n1");
    }

    @Test
    void takesOnlyTheAddressesOfSilentMembers() {
        UnreachableMemberFindings silent =
                new UnreachableMemberFindings(status(3, 2).build());

        assertThat(silent.takeEndpoint("127.0.0.3:9192")).isTrue();
        assertThat(silent.takeEndpoint("127.0.0.3:9193")).isFalse();
        assertThat(silent.takeEndpoint("127.0.0.2:9192")).isFalse();
        assertThat(silent.takeUrl("http://127.0.0.3:9091", "127.0.0.3")).isTrue();
        assertThat(silent.takeUrl("http://127.0.0.2:9091", "127.0.0.2")).isFalse();
    }

    @Test
    void suggestsNoRecoveryWhileAQuorumIsRunning() {
        StatusReply.Builder status = status(3, 2).clearLeader();
        status.getMembersBuilder(0).getReportBuilder().addAlarmsBuilder().setKind(AlarmKind.NO_LEADER);

        assertThat(errors(status).toString())
                .contains("a majority of the voters is running")
                .doesNotContain("recover plan");
    }

    @Test
    void reportsNoLossOfQuorumWhileImpairedVotersHaveALeader() {
        assertThat(errors(status(3, 0)).toString())
                .contains("there is a leader")
                .doesNotContain("too few for a quorum");
    }

    /** Returns a cluster status in which the last voter is unreachable. */
    private static StatusReply.Builder status(int voters, int healthy) {
        StatusReply.Builder status = StatusReply.newBuilder().setLeader("n1").setAnsweredBy("n1");
        int majority = voters / 2 + 1;
        status.getQuorumBuilder()
                .setVoters(voters)
                .setMajority(majority)
                .setSoundVoters(healthy)
                .setTolerance(healthy - majority);
        for (int i = 1; i <= voters; i++) {
            MemberAddress member = MemberAddress.newBuilder()
                    .setName("n" + i)
                    .setPeerId("n" + i)
                    .setRaftAddress("127.0.0." + i + ":9191")
                    .setAdminAddress("127.0.0." + i + ":9192")
                    .build();
            status.addMembersBuilder()
                    .setSilentBecause(i == voters ? "Connection refused" : "")
                    .getReportBuilder()
                    .setMember(member)
                    .setRole(i == voters ? Role.SILENT : Role.FOLLOWER);
            status.getMembersBuilder(0).getReportBuilder().addVoters(member);
        }
        return status;
    }

    private static List<Finding> errors(StatusReply.Builder status) {
        Findings findings = new Findings();
        UnreachableMemberFindings silent = new UnreachableMemberFindings(status.build());
        ClusterCheck.run(status.build(), silent, findings);
        silent.report(findings);
        return findings.all().stream()
                .filter(each -> each.level() == Findings.Level.ERROR)
                .toList();
    }
}
