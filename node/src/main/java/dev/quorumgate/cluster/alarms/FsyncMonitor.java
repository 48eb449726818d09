package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ReplicationStatistics;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import java.io.Closeable;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Checks the fsync latency of the Raft log once per second, and raises {@link Alarm.Kind#SLOW_DISK} if the median is
 * too high.
 */
public final class FsyncMonitor implements Closeable {
    private static final long CHECK_MILLIS = 1000;
    private static final Duration RAISE_THRESHOLD = Duration.ofMillis(100);
    private static final Duration CLEAR_THRESHOLD = RAISE_THRESHOLD.dividedBy(2);
    /** The minimum number of fsync calls for a meaningful median latency. */
    private static final int SYNCS_MIN = 20;

    private final Supplier<Optional<ReplicationStatistics>> statistics;
    private final String self;
    private final AlarmRegistry alarms;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("sync-watch");

    FsyncMonitor(Supplier<Optional<ReplicationStatistics>> statistics, String self, AlarmRegistry alarms) {
        this.statistics = statistics;
        this.self = self;
        this.alarms = alarms;
    }

    public static FsyncMonitor start(
            Supplier<Optional<ReplicationStatistics>> statistics, String self, AlarmRegistry alarms) {
        FsyncMonitor monitor = new FsyncMonitor(statistics, self, alarms);
        monitor.thread.schedulePeriodically(CHECK_MILLIS, monitor::check);
        return monitor;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Returns whether the median fsync latency is below the alarm threshold. Thread-safe. */
    public boolean isLatencyAcceptable() {
        return medianLatency().compareTo(RAISE_THRESHOLD) < 0;
    }

    void check() {
        Duration median = medianLatency();
        if (median.compareTo(RAISE_THRESHOLD) >= 0) {
            alarms.raise(
                    Alarm.Kind.SLOW_DISK,
                    self,
                    "its median disk sync latency for the Raft log is " + median.toMillis()
                            + " ms; check what else uses the disk, or give this node a faster one. Pushes are delayed only if most members have slow disks");
        } else if (median.compareTo(CLEAR_THRESHOLD) < 0) {
            alarms.clear(Alarm.Kind.SLOW_DISK, self);
        }
    }

    private Duration medianLatency() {
        return statistics
                .get()
                .filter(stats -> stats.logSyncs() >= SYNCS_MIN)
                .map(ReplicationStatistics::logSyncMedian)
                .orElse(Duration.ZERO);
    }
}
