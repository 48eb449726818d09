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
        assertThat(view.quorumSafety()).isEqualTo(new QuorumSafety(3, 2, 3, 0, 1));
    }

    @Test
    void reportsWhyMemberIsUnreachable() {
        ClusterView view = gatherReports(Map.of("n1", SampleReport.of("n1").configuration(OLDER)));

        assertThat(view.unreachable()).containsExactly(Map.entry(NodeId.of("n2"), "no response from n2"));
        assertThat(view.quorumSafety().describe()).isEqualTo("2 voters, 1 healthy: no majority, nothing can be stored");
        assertThat(view.pushRejectionReason(false)).contains("no majority confirms a leader");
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
