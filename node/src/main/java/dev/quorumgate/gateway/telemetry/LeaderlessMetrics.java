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
        Supplier<Optional<ClusterConfiguration>> leaderless =
                () -> status.get().filter(now -> now.leader().isEmpty()).map(RaftStatus::members);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_reachable_voters")
                .help("On a node without a leader: number of voters that it can reach, including itself.")
                .callback(callback -> leaderless.get().ifPresent(members -> {
                    long missing = reports.snapshot(members, self).stream()
                            .filter(other -> other.isVoter() && !isReachable(other))
                            .count();
                    callback.call((double) (members.voters().size() - missing));
                }))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_silence_seconds")
                .help("On a node without a leader: how long a member has not responded to this node.")
                .labelNames("member")
                .callback(callback -> {
                    for (MemberStatus other :
                            reports.snapshot(leaderless.get().orElse(ClusterConfiguration.NONE), self)) {
                        other.silence()
                                .ifPresent(silence -> callback.call(
                                        isReachable(other) ? 0 : silence.toMillis() / 1e3,
                                        other.member().name()));
                    }
                })
                .register(registry);
    }

    private static boolean isReachable(MemberStatus member) {
        return member.responses() && member.isRunning();
    }
}
