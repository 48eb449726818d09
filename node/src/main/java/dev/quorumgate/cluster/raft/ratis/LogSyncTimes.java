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
public record LogSyncTimes(long count, Duration median, Duration p99, SuspendAwareInstant taken) {
    static final LogSyncTimes NONE = new LogSyncTimes(0, Duration.ZERO, Duration.ZERO, SuspendAwareInstant.now());

    /** How long the statistics are cached. Quantiles change even without writes, as old samples decay. */
    private static final Duration KEPT = Duration.ofSeconds(10);

    /**
     * Returns current statistics, reusing this instance if it is recent and the log has not been synced since.
     * Quantiles are too expensive for an idle node to compute several times a second.
     *
     * @param member this node's Ratis group member ID
     */
    LogSyncTimes updated(String member) {
        return timer(member)
                .filter(timer -> timer.getCount() != count || taken.isPast(KEPT))
                .map(LogSyncTimes::of)
                .orElse(this);
    }

    private static LogSyncTimes of(Timer timer) {
        long count = timer.getCount();
        var times = timer.getSnapshot();
        return new LogSyncTimes(
                count,
                Duration.ofNanos((long) times.getMedian()),
                Duration.ofNanos((long) times.get99thPercentile()),
                SuspendAwareInstant.now());
    }

    private static Optional<Timer> timer(String member) {
        for (RatisMetricRegistry registry : MetricRegistries.global().getMetricRegistries()) {
            if (registry instanceof RatisMetricRegistryImpl known
                    && registry.getMetricRegistryInfo().getPrefix().equals(member)
                    && registry.getMetricRegistryInfo()
                            .getMetricsComponentName()
                            .equals(SegmentedRaftLogMetrics.RATIS_LOG_WORKER_METRICS)) {
                return known.getDropWizardMetricRegistry().getTimers().entrySet().stream()
                        .filter(timer -> timer.getKey().endsWith(SegmentedRaftLogMetrics.RAFT_LOG_SYNC_TIME))
                        .findFirst()
                        .map(Map.Entry::getValue);
            }
        }
        return Optional.empty();
    }
}
