package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.directory.NodeId;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** Exposes which members are unreachable. These metrics are present only while the node has no known leader. */
final class LeaderlessMetrics {
    private LeaderlessMetrics() {}

    static void register(
            PrometheusRegistry registry, NodeId self, Supplier<Optional<RaftStatus>> status, MemberReports reports) {
        Supplier<Optional<ClusterConfiguration>> membersIfLeaderless =
                () -> status.get().filter(current -> current.leader().isEmpty()).map(RaftStatus::members);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_reachable_voters")
                .help("On a node without a leader: number of voters that it can reach, including itself.")
                .callback(callback -> membersIfLeaderless.get().ifPresent(members -> {
                    long unreachableVoters = reports.snapshot(members, self).stream()
                            .filter(peer -> peer.isVoter() && !isReachable(peer))
                            .count();
                    callback.call((double) (members.voters().size() - unreachableVoters));
                }))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_silence_seconds")
                .help("On a node without a leader: how long a member has not responded to this node.")
                .labelNames("member")
                .callback(callback -> {
                    for (MemberStatus peer :
                            reports.snapshot(membersIfLeaderless.get().orElse(ClusterConfiguration.NONE), self)) {
                        peer.timeSinceLastSeen()
                                .ifPresent(unresponsiveFor -> callback.call(
                                        isReachable(peer) ? 0 : unresponsiveFor.toMillis() / 1e3,
                                        peer.member().name()));
                    }
                })
                .register(registry);
    }

    private static boolean isReachable(MemberStatus member) {
        return member.isResponding() && member.isRunning();
    }
}
