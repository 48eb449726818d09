package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a pending command times out. Time spent behind other commands does not count while the Raft log keeps
 * storing them, so load alone causes no timeout. If the log is stalled, every command fails a fixed time after its
 * arrival, regardless of where it was queued. Thread-safe.
 */
final class CommandTimeoutPolicy {
    /** After this long without commands, an earlier failure no longer indicates that the log is stalled. */
    private static final Duration IDLE_THRESHOLD = Duration.ofSeconds(1);

    /**
     * The extra time that a batch gets while the log is growing, because it may be queued behind other nodes' batches.
     * The extension is bounded because the connection to the leader may be broken, and because the leader deduplicates
     * retries only for {@link RaftSettings#retryPeriod}.
     */
    static final Duration TIMEOUT_EXTENSION = RaftSettings.ATTEMPT_TIMEOUT_MAX;

    private final Duration timeout;
    private final Predicate<Duration> wasPausedWithin;
    private long appliedIndex = -1;
    private @Nullable SuspendAwareInstant lastGrowth;
    private SuspendAwareInstant lastBusy;
    private SuspendAwareInstant busySince;
    private SuspendAwareInstant lastBatchStoredAt;

    /**
     * Creates the policy.
     *
     * @param wasPausedWithin tests whether this process was paused within the given time. Timeouts are not extended
     *     after a pause, because newer commands may have overtaken the pending commands
     */
    CommandTimeoutPolicy(Duration timeout, SuspendAwareInstant now, Predicate<Duration> wasPausedWithin) {
        this.timeout = timeout;
        this.wasPausedWithin = wasPausedWithin;
        lastBusy = now;
        busySince = now;
        lastBatchStoredAt = now;
    }

    /**
     * Records a new command, and returns the time from which its timeout counts. Time that the command has already
     * waited counts only for the period in which other commands were waiting for the log.
     */
    synchronized SuspendAwareInstant recordArrival(SuspendAwareInstant now, Duration waited) {
        if (lastBusy.until(now).compareTo(IDLE_THRESHOLD) > 0) {
            busySince = now;
            appliedIndex = -1;
        }
        lastBusy = now;
        return now.minus(waited).max(busySince);
    }

    /** Records that commands are still pending, along with this node's applied log index. */
    synchronized void recordBusy(SuspendAwareInstant now, long index) {
        lastBusy = now;
        if (appliedIndex >= 0 && index > appliedIndex) {
            lastGrowth = now;
        }
        appliedIndex = index;
    }

    /** Returns how long a command may wait since its arrival, or since {@link #lastBatchStoredAt} if that is later. */
    synchronized Duration currentTimeout(SuspendAwareInstant now) {
        Duration extended = timeout.plus(TIMEOUT_EXTENSION);
        boolean isLogGrowing = lastGrowth != null && lastGrowth.until(now).compareTo(timeout) < 0;
        return isLogGrowing && !wasPausedWithin.test(extended) ? extended : timeout;
    }

    synchronized void recordBatchStored(SuspendAwareInstant now) {
        lastBatchStoredAt = now;
    }

    synchronized SuspendAwareInstant lastBatchStoredAt() {
        return lastBatchStoredAt;
    }
}
