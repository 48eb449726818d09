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
    private static final Duration SLOW = Duration.ofMillis(100);
    private static final Duration FINE = SLOW.dividedBy(2);
    /** The minimum number of fsync calls for a meaningful median latency. */
    private static final int SYNCS_MIN = 20;

    private final Supplier<Optional<ReplicationStatistics>> statistics;
    private final String self;
    private final AlarmRegistry board;
    private final SingleThreadExecutor thread = new SingleThreadExecutor("sync-watch");

    FsyncMonitor(Supplier<Optional<ReplicationStatistics>> statistics, String self, AlarmRegistry board) {
        this.statistics = statistics;
        this.self = self;
        this.board = board;
    }

    public static FsyncMonitor start(
            Supplier<Optional<ReplicationStatistics>> statistics, String self, AlarmRegistry board) {
        FsyncMonitor watch = new FsyncMonitor(statistics, self, board);
        watch.thread.every(CHECK_MILLIS, watch::check);
        return watch;
    }

    @Override
    public void close() {
        thread.close();
    }

    /** Returns whether the median fsync latency is below the alarm threshold. Thread-safe. */
    public boolean isFine() {
        return median().compareTo(SLOW) < 0;
    }

    void check() {
        Duration median = median();
        if (median.compareTo(SLOW) >= 0) {
            board.raise(
                    Alarm.Kind.SLOW_DISK,
                    self,
                    "its median disk sync latency for the Raft log is " + median.toMillis()
                            + " ms; check what else uses the disk, or give this node a faster one. Pushes are delayed only if most members have slow disks");
        } else if (median.compareTo(FINE) < 0) {
            board.clear(Alarm.Kind.SLOW_DISK, self);
        }
    }

    private Duration median() {
        return statistics
                .get()
                .filter(known -> known.logSyncs() >= SYNCS_MIN)
                .map(ReplicationStatistics::logSyncMedian)
                .orElse(Duration.ZERO);
    }
}
