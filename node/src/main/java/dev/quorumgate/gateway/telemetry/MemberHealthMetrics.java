package dev.quorumgate.gateway.telemetry;

import static java.util.stream.Collectors.toMap;

import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.quorum.BrokenLink;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Exposes the health of the members and of their links, and the failure tolerance, as the leader sees them. */
final class MemberHealthMetrics {
    private MemberHealthMetrics() {}

    static void register(PrometheusRegistry registry, Supplier<Optional<ClusterView>> viewIfLeader) {
        GaugeWithCallback.builder()
                .name("quorumgate_raft_member_replicating")
                .help("On the leader: 1 if a member responds, and is at most 10 s behind the log.")
                .labelNames("member")
                .callback(callback -> viewIfLeader
                        .get()
                        .ifPresent(view -> view.configuration().allMembers().stream()
                                // During a replacement, two members have the same name.
                                .collect(toMap(
                                        Member::name, member -> view.isReplicating(member.id()), Boolean::logicalOr))
                                .forEach((name, isReplicating) -> callback.call(isReplicating ? 1 : 0, name))))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_link_broken")
                .help("On the leader: 1 if a running member cannot connect to another; absent otherwise.")
                .labelNames("member", "peer")
                .callback(callback -> viewIfLeader.get().stream()
                        .flatMap(MemberHealthMetrics::findBrokenLinks)
                        .map(link -> List.of(link.from().name(), link.to().name()))
                        .distinct()
                        .forEach(names -> callback.call(1, names.get(0), names.get(1))))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_tolerance")
                .help("On the leader: how many more voters may fail before quorum is lost. Unhealthy voters count as"
                        + " failed, and broken links can lower it.")
                .callback(callback -> viewIfLeader
                        .get()
                        .map(ClusterView::quorumSafety)
                        .ifPresent(safety -> callback.call(safety.tolerance())))
                .register(registry);
    }

    /**
     * Omits links to members that the leader cannot reach either. Their last reports say that they run for some
     * seconds.
     */
    private static Stream<BrokenLink> findBrokenLinks(ClusterView view) {
        return view.connectivity().brokenLinks().stream()
                .filter(link -> view.leaderReport()
                        .filter(leader -> leader.cannotReach(link.to()))
                        .isEmpty());
    }
}
