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
    void mergesQuorumLossIntoMemberFinding() {
        StatusReply.Builder status = clusterStatus(2, 0).clearLeader();
        status.getMembersBuilder(0).getReportBuilder().addAlarmsBuilder().setKind(AlarmKind.NO_LEADER);

        assertThat(findErrors(status)).singleElement().satisfies(error -> {
            assertThat(error.location()).isEqualTo("n2");
            assertThat(error.message()).contains("refused", "too few for a quorum", "NO_LEADER");
            assertThat(error.advice()).contains("recover plan");
        });
    }

    @Test
    void mergesMissingLeaderIntoMemberFinding() {
        assertThat(findErrors(clusterStatus(3, 2).clearLeader()))
                .extracting(Finding::location)
                .containsExactly("n3");
    }

    @Test
    void reportsQuorumSeparatelyIfAnotherVoterIsUnhealthy() {
        assertThat(findErrors(clusterStatus(3, 1))).extracting(Finding::check).containsExactly("quorum", "members");
    }

    @Test
    void doesNotAttributeQuorumErrorToNonVoter() {
        StatusReply.Builder status = clusterStatus(3, 2);
        status.getMembersBuilder(0).getReportBuilder().removeVoters(2);
        status.getQuorumBuilder().setVoters(2);

        assertThat(findErrors(status)).extracting(Finding::check).containsExactly("quorum", "members");
    }

    @Test
    void reportsMemberReachableFromOnlySomePeers() {
        UnreachableMemberFindings unreachable =
                new UnreachableMemberFindings(clusterStatus(3, 2).build());
        Findings findings = new Findings();

        unreachable.tryAttributeProbe(
                "n2",
                DiagnoseReply.Reach.newBuilder()
                        .setMember("n3")
                        .setAddress("127.0.0.3:9192")
                        .build());
        unreachable.addFindings(findings);

        assertThat(findings.toList().get(0).message()).startsWith("it responds to n2, but not to n1");
    }

    @Test
    void matchesOnlyAddressesOfUnreachableMembers() {
        UnreachableMemberFindings unreachable =
                new UnreachableMemberFindings(clusterStatus(3, 2).build());

        assertThat(unreachable.tryAttributeEndpointFailure("127.0.0.3:9192")).isTrue();
        assertThat(unreachable.tryAttributeEndpointFailure("127.0.0.3:9193")).isFalse();
        assertThat(unreachable.tryAttributeEndpointFailure("127.0.0.2:9192")).isFalse();
        assertThat(unreachable.tryAttributeUrlFailure("http://127.0.0.3:9091", "127.0.0.3"))
                .isTrue();
        assertThat(unreachable.tryAttributeUrlFailure("http://127.0.0.2:9091", "127.0.0.2"))
                .isFalse();
    }

    @Test
    void doesNotSuggestRecoveryWhileQuorumIsRunning() {
        StatusReply.Builder status = clusterStatus(3, 2).clearLeader();
        status.getMembersBuilder(0).getReportBuilder().addAlarmsBuilder().setKind(AlarmKind.NO_LEADER);

        assertThat(findErrors(status).toString())
                .contains("a majority of the voters is running")
                .doesNotContain("recover plan");
    }

    @Test
    void reportsNoQuorumLossWhileImpairedVotersHaveLeader() {
        assertThat(findErrors(clusterStatus(3, 0)).toString())
                .contains("there is a leader")
                .doesNotContain("too few for a quorum");
    }

    /** Returns a cluster status in which the last voter is unreachable. */
    private static StatusReply.Builder clusterStatus(int voters, int healthy) {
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

    private static List<Finding> findErrors(StatusReply.Builder status) {
        Findings findings = new Findings();
        UnreachableMemberFindings unreachable = new UnreachableMemberFindings(status.build());
        ClusterCheck.run(status.build(), unreachable, findings);
        unreachable.addFindings(findings);
        return findings.toList().stream()
                .filter(each -> each.severity() == Findings.Severity.ERROR)
                .toList();
    }
}
