package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.impl.RatisMetricRegistryImpl;
import org.apache.ratis.server.metrics.SegmentedRaftLogMetrics;
import org.apache.ratis.thirdparty.com.codahale.metrics.Timer;

/** Fsync latency statistics for the Raft log, read from the Ratis metric registry. */
public record LogSyncTimes(long count, Duration median, Duration p99, SuspendAwareInstant sampledAt) {
    static final LogSyncTimes NONE = new LogSyncTimes(0, Duration.ZERO, Duration.ZERO, SuspendAwareInstant.now());

    /** How long the statistics are cached. Quantiles change even without writes, as old samples decay. */
    private static final Duration CACHE_TTL = Duration.ofSeconds(10);

    /**
     * Returns current statistics, reusing this instance if it is recent and the log has not been synced since.
     * Quantiles are too expensive for an idle node to compute several times a second.
     *
     * @param memberId this node's Ratis group member ID
     */
    LogSyncTimes refreshIfStale(String memberId) {
        return findSyncTimer(memberId)
                .filter(timer -> timer.getCount() != count || sampledAt.hasElapsed(CACHE_TTL))
                .map(LogSyncTimes::of)
                .orElse(this);
    }

    private static LogSyncTimes of(Timer timer) {
        long count = timer.getCount();
        var snapshot = timer.getSnapshot();
        return new LogSyncTimes(
                count,
                Duration.ofNanos((long) snapshot.getMedian()),
                Duration.ofNanos((long) snapshot.get99thPercentile()),
                SuspendAwareInstant.now());
    }

    private static Optional<Timer> findSyncTimer(String memberId) {
        for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
            if (registry instanceof RatisMetricRegistryImpl registryImpl
                    && registry.getMetricRegistryInfo().getPrefix().equals(memberId)
                    && registry.getMetricRegistryInfo()
                            .getMetricsComponentName()
                            .equals(SegmentedRaftLogMetrics.RATIS_LOG_WORKER_METRICS)) {
                return registryImpl.getDropWizardMetricRegistry().getTimers().entrySet().stream()
                        .filter(timer -> timer.getKey().endsWith(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME))
                        .findFirst()
                        .map(Map.Entry::getValue);
            }
        }
        return Optional.empty();
    }
}
