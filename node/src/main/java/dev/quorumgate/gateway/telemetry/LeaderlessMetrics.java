package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.RaftStatus;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Optional;
import java.util.function.Supplier;

/** The metrics that a node has only while it knows no leader. They show which members are missing. */
final class LeaderlessMetrics {
    private LeaderlessMetrics() {}

    static void register(
            PrometheusRegistry registry, String self, Supplier<Optional<RaftStatus>> status, MemberContacts contacts) {
        Supplier<Optional<RaftStatus>> leaderless =
                () -> status.get().filter(now -> now.leader().isEmpty());
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_reachable_voters")
                .help("On a node without a leader: the voters that answer it, including itself.")
                .callback(callback -> leaderless
                        .get()
                        .ifPresent(now -> callback.call((double) now.members().voters().stream()
                                .filter(voter -> voter.name().equals(self) || contacts.answers(voter))
                                .count())))
                .register(registry);
        GaugeWithCallback.builder()
                .name("quorumgate_raft_leaderless_silence_seconds")
                .help("On a node without a leader: time for which it has asked a member without an answer.")
                .labelNames("member")
                .callback(callback -> {
                    if (leaderless.get().isPresent()) {
                        contacts.silences()
                                .forEach((member, silence) -> callback.call(silence.toMillis() / 1e3, member));
                    }
                })
                .register(registry);
    }
}
