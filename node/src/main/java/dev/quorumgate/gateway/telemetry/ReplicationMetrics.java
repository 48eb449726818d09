package dev.quorumgate.gateway.telemetry;

import static java.util.stream.Collectors.toMap;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.SummaryWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Quantiles;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * Exposes the replication statistics as metrics that are read on each scrape. The metrics are absent until replication
 * has started.
 */
final class ReplicationMetrics {
    private static final double NANOS_PER_SECOND = 1e9;
    private static final double MILLIS_PER_SECOND = 1e3;

    private final PrometheusRegistry registry;
    private final Supplier<Optional<ReplicationStatistics>> statistics;

    ReplicationMetrics(PrometheusRegistry registry, Supplier<Optional<ReplicationStatistics>> statistics) {
        this.registry = registry;
        this.statistics = statistics;
    }

    void register() {
        registerCounter(
                "quorumgate_raft_elections_total",
                "Number of leader changes seen by this node, including the first leader after startup.",
                ReplicationStatistics::elections);
        registerCounter(
                "quorumgate_raft_log_syncs_total",
                "Raft log writes that were synced to disk.",
                ReplicationStatistics::logSyncs);
        registerGauge(
                "quorumgate_raft_longest_apply_seconds",
                "Longest time that this node took to apply one log entry in the last five minutes. Pushes and scrapes wait meanwhile.",
                stats -> Optional.of(toSeconds(stats.longestApply())));
        registerGauge(
                "quorumgate_raft_log_sync_median_seconds",
                "Median disk sync latency of recent Raft log writes.",
                stats -> Optional.of(toSeconds(stats.logSyncMedian())));
        registerGauge(
                "quorumgate_raft_log_sync_p99_seconds",
                "99th percentile disk sync latency of recent Raft log writes, including a write that is still in progress.",
                stats -> Optional.of(toSeconds(stats.logSyncP99())));
        registerGauge(
                "quorumgate_raft_snapshot_timestamp_seconds",
                "Unix time when the newest snapshot of this node was written; absent if there is none.",
                stats -> stats.snapshotMillis().isEmpty()
                        ? Optional.empty()
                        : Optional.of(stats.snapshotMillis().getAsLong() / MILLIS_PER_SECOND));
        registerGauge(
                "quorumgate_store_bytes",
                "Size of the live group store, in memory and on disk.",
                stats -> Optional.of((double) stats.storeBytes()));
        registerFollowerGauge(
                "quorumgate_raft_follower_lag_entries",
                "On the leader: log entries that a member has not acknowledged; absent until the member has"
                        + " acknowledged an entry of this leader.",
                follower -> NodeReport.lagOf(follower).map(Long::doubleValue));
        registerFollowerGauge(
                "quorumgate_raft_follower_silence_seconds",
                "On the leader: time since a member last responded.",
                follower -> Optional.of(follower.getSilenceMillis() / MILLIS_PER_SECOND));
        SummaryWithCallback.builder()
                .name("quorumgate_raft_commit_seconds")
                .help("Time from proposing a log entry on this node as the leader until it was applied.")
                .callback(callback -> statistics
                        .get()
                        .ifPresent(stats ->
                                callback.call(stats.commits(), toSeconds(stats.commitTime()), Quantiles.EMPTY)))
                .register(registry);
    }

    private void registerCounter(String name, String help, ToDoubleFunction<ReplicationStatistics> value) {
        CounterWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> statistics.get().ifPresent(stats -> callback.call(value.applyAsDouble(stats))))
                .register(registry);
    }

    private void registerGauge(String name, String help, Function<ReplicationStatistics, Optional<Double>> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .callback(callback -> statistics.get().flatMap(value).ifPresent(callback::call))
                .register(registry);
    }

    private void registerFollowerGauge(String name, String help, Function<Follower, Optional<Double>> value) {
        GaugeWithCallback.builder()
                .name(name)
                .help(help)
                .labelNames("member")
                .callback(callback -> statistics
                        .get()
                        .ifPresent(stats -> stats.followers().stream()
                                // During a replacement, two members have the same name. Report only one of them.
                                .collect(toMap(
                                        each -> NodeId.of(each.getPeerId()).name(),
                                        Function.identity(),
                                        (first, second) -> second))
                                .forEach((member, follower) ->
                                        value.apply(follower).ifPresent(sample -> callback.call(sample, member)))))
                .register(registry);
    }

    private static double toSeconds(Duration duration) {
        return duration.toNanos() / NANOS_PER_SECOND;
    }
}
