package dev.quorumgate.cluster.model;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.proto.admin.Role;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.storage.directory.NodeId;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that operators see a status report, or the reason for its absence, for each member of the newest
 * configuration.
 */
class ClusterViewTest {
    private static final ClusterConfiguration OLDER =
            new ClusterConfiguration(1, List.of(SampleReport.member("n1"), SampleReport.member("n2")), List.of());

    private final List<String> polledMembers = new ArrayList<>();

    @Test
    void pollsMembersOfNewerConfiguration() {
        ClusterView view = gatherReports(Map.of(
                "n1", SampleReport.of("n1").configuration(OLDER),
                "n2", SampleReport.of("n2").role(RaftStatus.Role.LEADER),
                "n3", SampleReport.of("n3")));

        assertThat(polledMembers).containsExactlyInAnyOrder("n1", "n2", "n3", "n4");
        assertThat(view.configuration()).isEqualTo(SampleReport.MEMBERS);
        assertThat(view.reports()).hasSize(3);
        assertThat(view.leaderReport()).map(NodeReport::self).contains(SampleReport.member("n2"));
        assertThat(view.quorumSafety()).isEqualTo(new QuorumSafety(3, 2, 3, 0, 0, 1));
    }

    @Test
    void reportsWhyMemberIsUnreachable() {
        ClusterView view = gatherReports(Map.of("n1", SampleReport.of("n1").configuration(OLDER)));

        assertThat(view.unreachable()).containsExactly(Map.entry(NodeId.of("n2"), "no response from n2"));
        assertThat(view.quorumSafety().describe()).isEqualTo("2 voters, 1 healthy: no majority, nothing can be stored");
        assertThat(view.pushRejectionReason(false)).contains("no majority confirms a leader");
    }

    @Test
    void namesLinkToUnreachableMemberOnlyWhileLeaderHearsFromIt() {
        SampleReport follower = SampleReport.of("n1").withUnreachablePeer("n3");
        for (Duration silence : List.of(Duration.ofMillis(400), Duration.ofSeconds(2))) {
            SampleReport leader =
                    SampleReport.of("n2").role(RaftStatus.Role.LEADER).withFollower("n3", 0, silence);

            ClusterView view = gatherReports(Map.of("n1", follower, "n2", leader));

            assertThat(view.describeBrokenLinksAmong(view.configuration().voters()))
                    .isEqualTo(silence.toSeconds() == 0 ? List.of("n1 cannot reach n3") : List.of());
        }
    }

    @Test
    void divergedVoterCompletesQuorumButIsNotHealthy() {
        ClusterView view = viewOf(SampleReport.of("n1"), SampleReport.of("n2").markDiverged());

        assertThat(view.quorumSafety().hasQuorum()).isTrue();
        assertThat(view.quorumSafety().describe())
                .isEqualTo("3 voters, 1 healthy: the quorum depends on a diverged member");
    }

    @Test
    void votersWithFullDisksCountTowardQuorum() {
        ClusterView view = gatherReports(Map.of(
                "n1", SampleReport.of("n1").configuration(OLDER),
                "n2", SampleReport.of("n2").configuration(OLDER).alarm(Alarm.Kind.NOSPACE, "full")));

        assertThat(view.quorumSafety().hasQuorum()).isTrue();
        assertThat(view.quorumSafety().describe())
                .isEqualTo("2 voters, 1 healthy: too few members have disk space for pushes");
    }

    @Test
    void listsJoiningNodesAfterMembers() {
        ClusterView view = gatherReports(Map.of(
                "n1", SampleReport.of("n1").configuration(OLDER),
                "n2",
                        SampleReport.of("n2")
                                .configuration(OLDER)
                                .role(RaftStatus.Role.LEADER)
                                .withFollower("n1", 9, Duration.ofMillis(7))
                                .withJoiningNode(SampleReport.member("n6"))));

        List<StatusReply.Row> rows = view.buildStatusRows(SampleReport.of("n5").build());

        assertThat(rows)
                .extracting(row -> row.getReport().getMember().getName())
                .containsExactly("n1", "n2", "n5", "n6");
        assertThat(rows)
                .extracting(row -> row.getReport().getRole())
                .containsExactly(Role.FOLLOWER, Role.LEADER, Role.WAITING, Role.WAITING);
        assertThat(rows.get(0).getLagEntries()).isEqualTo(9);
        assertThat(rows.get(0).getLastContactMillis()).isEqualTo(7);
        assertThat(rows.get(1).getLagEntries()).as("by its own word").isEqualTo(1);
    }

    @Test
    void ignoresLeadersLagForMemberThatHasNotRespondedInItsTerm() {
        ClusterView view = viewOf(
                leader().commitIndex(40)
                        .withFollower("n1", NodeReport.UNKNOWN_LAG, Duration.ofSeconds(3))
                        .withFollower("n3", NodeReport.UNKNOWN_LAG, Duration.ofSeconds(3)),
                SampleReport.of("n1").commitIndex(40).appliedIndex(38));

        List<StatusReply.Row> rows = view.buildStatusRows(leader().build());

        assertThat(rows.get(0).getLagEntries()).as("from its own report").isEqualTo(2);
        assertThat(rows.get(2).getLagEntries()).as("unknown").isEqualTo(-1);
    }

    @Test
    void memberThatLacksOneOverdueEntryIsUnhealthy() {
        ClusterView view = viewOf(
                leader().overdueIndex(40),
                SampleReport.of("n1"),
                SampleReport.of("n3").appliedIndex(39));

        assertThat(view.quorumSafety().describe()).isEqualTo("3 voters, 2 healthy: the next failure stops the cluster");
        assertThat(view.buildStatusRows(leader().build()))
                .extracting(StatusReply.Row::getNotReplicatingBecause)
                .containsExactly("", "", "it is more than 10 s behind the log", "");
    }

    @Test
    void memberThatLacksManyEntriesOfBurstIsHealthy() {
        ClusterView view = viewOf(
                leader().commitIndex(1_000_000)
                        .appliedIndex(1_000_000)
                        .overdueIndex(40)
                        .withFollower("n1", 999_960, Duration.ZERO),
                SampleReport.of("n1"));

        assertThat(view.isHealthy(NodeId.of("n1"))).isTrue();
    }

    /** The leader may have just restarted, or run a version that reports no such index. */
    @Test
    void anyMemberCanShowThatAnotherLags() {
        ClusterView view = viewOf(
                leader(),
                SampleReport.of("n1").overdueIndex(40),
                SampleReport.of("n3").appliedIndex(39));

        assertThat(view.isReplicating(NodeId.of("n3"))).isFalse();
    }

    @Test
    void estimatesLagFromEntriesIfMembersReportNoHistory() {
        ClusterView view = viewOf(
                leader().commitIndex(1040),
                SampleReport.of("n1"),
                SampleReport.of("n3").appliedIndex(39));

        assertThat(view.isReplicating(NodeId.of("n1"))).isTrue();
        assertThat(view.isReplicating(NodeId.of("n3"))).isFalse();
    }

    @Test
    void memberOfIdleClusterMustRespondToLeader() {
        ClusterView view = viewOf(
                leader().withFollower("n1", 0, Duration.ofSeconds(10)).withFollower("n3", 0, Duration.ofSeconds(11)),
                SampleReport.of("n1"),
                SampleReport.of("n3"));

        assertThat(view.findReplicationProblem(NodeId.of("n1"))).isEmpty();
        assertThat(view.findReplicationProblem(NodeId.of("n3"))).contains("the leader has not heard from it for 11 s");
    }

    @Test
    void ranksSuccessorsByConditionAndThenByLag() {
        List<SampleReport> bestFirst = List.of(
                SampleReport.of("i"),
                SampleReport.of("h"),
                SampleReport.of("g"),
                SampleReport.of("f").alarm(Alarm.Kind.CORRUPT, ""),
                SampleReport.of("e").alarm(Alarm.Kind.NOSPACE, ""),
                SampleReport.of("d").markDrained(),
                SampleReport.of("c").markImpaired(),
                SampleReport.of("b").appliedIndex(39));
        SampleReport leader = leader().overdueIndex(40)
                .withFollower("i", 0, Duration.ofMillis(5))
                .withFollower("h", 0, Duration.ofMillis(900))
                .withFollower("g", 1, Duration.ZERO);
        List.of("b", "c", "d", "e", "f").forEach(name -> leader.withFollower(name, 0, Duration.ZERO));
        List<Member> voters = Stream.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "n2")
                .map(SampleReport::member)
                .toList();
        ClusterView view = ClusterView.of(
                new ClusterConfiguration(1, voters, List.of(SampleReport.member("n4"))),
                Stream.concat(bestFirst.stream(), Stream.of(leader, SampleReport.of("n4")))
                        .map(SampleReport::build));

        assertThat(SuccessorRanking.rank(view, NodeId.of("n2"), leader.build().followers()))
                .extracting(NodeId::name)
                .containsExactly("i", "h", "g", "f", "e", "d", "c", "b", "a");
    }

    @Test
    void ranksSuccessorWithUnknownLagLast() {
        SampleReport leader = leader().withFollower("n1", NodeReport.UNKNOWN_LAG, Duration.ZERO)
                .withFollower("n3", 5, Duration.ZERO);

        assertThat(viewOf(leader, SampleReport.of("n1"), SampleReport.of("n3")).leaderCandidates(NodeId.of("n2")))
                .extracting(NodeId::name)
                .containsExactly("n3", "n1");
    }

    @Test
    void namesBrokenLinksByDirectionAndPort() {
        ClusterView view = viewOf(
                leader(),
                SampleReport.of("n1").withUnreachablePeer("n3"),
                SampleReport.of("n3").withUnreachableRaftPort("n1"));

        assertThat(view.quorumSafety().describe()).isEqualTo("3 voters, 3 healthy: the next failure stops the cluster");
        assertThat(view.buildStatusRows(leader().build()))
                .flatExtracting(StatusReply.Row::getBrokenLinksList)
                .containsExactly("n1 cannot reach n3", "n3 cannot reach the Raft port of n1");
    }

    @Test
    void linkToMemberThatIsDownOrStartingIsNotBroken() {
        ClusterView view = viewOf(
                leader().withUnreachablePeer("n1").withUnreachablePeer("n3"),
                SampleReport.of("n1").role(RaftStatus.Role.NONE));

        assertThat(view.connectivity().brokenLinks()).isEmpty();
    }

    @Test
    void prefersSuccessorThatReachesAllMembers() {
        ClusterView view = viewOf(leader(), SampleReport.of("n1").withUnreachableRaftPort("n3"), SampleReport.of("n3"));

        assertThat(view.leaderCandidates(NodeId.of("n2")))
                .extracting(NodeId::name)
                .containsExactly("n3", "n1");
    }

    private static SampleReport leader() {
        return SampleReport.of("n2").role(RaftStatus.Role.LEADER);
    }

    private static ClusterView viewOf(SampleReport... reports) {
        return ClusterView.of(SampleReport.MEMBERS, Stream.of(reports).map(SampleReport::build));
    }

    /** Collects the members' status reports from a node whose own configuration is outdated. */
    private ClusterView gatherReports(Map<String, SampleReport> responses) {
        ClusterAdmin admin = (ClusterAdmin) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ClusterAdmin.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "configuration" -> OLDER;
                    case "fetchReport" -> requestReport((Member) arguments[0], responses);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        return ClusterView.collect(admin, 0, Duration.ofSeconds(1)).join();
    }

    private CompletableFuture<NodeReport> requestReport(Member member, Map<String, SampleReport> responses) {
        polledMembers.add(member.name());
        SampleReport response = responses.get(member.name());
        return response == null
                ? CompletableFuture.failedFuture(new MemberUnreachableException(
                        member.name(), member.adminAddress(), "no response from " + member.name()))
                : CompletableFuture.completedFuture(response.build());
    }
}
