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
    private static final Duration IDLE = Duration.ofSeconds(1);

    /**
     * The extra time that a batch gets while the log is growing, because it may be queued behind other nodes' batches.
     * The extension is bounded because the connection to the leader may be broken, and because the leader deduplicates
     * retries only for {@link RaftSettings#retriedFor}.
     */
    static final Duration BEHIND_OTHERS = RaftSettings.TRY_TIMEOUT_MAX;

    private final Duration timeout;
    private final Predicate<Duration> wasPausedWithin;
    private long appliedIndex = -1;
    private @Nullable SuspendAwareInstant lastGrowth;
    private SuspendAwareInstant lastBusy;
    private SuspendAwareInstant busySince;
    private SuspendAwareInstant lastStored;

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
        lastStored = now;
    }

    /**
     * Records a new command, and returns the time from which its timeout counts. Time that the command has already
     * waited counts only for the period in which other commands were waiting for the log.
     */
    synchronized SuspendAwareInstant arrival(SuspendAwareInstant now, Duration waited) {
        if (lastBusy.until(now).compareTo(IDLE) > 0) {
            busySince = now;
            appliedIndex = -1;
        }
        lastBusy = now;
        return now.minus(waited).orLater(busySince);
    }

    /** Records that commands are still pending, along with this node's applied log index. */
    synchronized void busy(SuspendAwareInstant now, long index) {
        lastBusy = now;
        if (appliedIndex >= 0 && index > appliedIndex) {
            lastGrowth = now;
        }
        appliedIndex = index;
    }

    /** Returns how long a command may wait since its arrival, or since {@link #lastStored} if that is later. */
    synchronized Duration timeout(SuspendAwareInstant now) {
        Duration longer = timeout.plus(BEHIND_OTHERS);
        boolean grows = lastGrowth != null && lastGrowth.until(now).compareTo(timeout) < 0;
        return grows && !wasPausedWithin.test(longer) ? longer : timeout;
    }

    synchronized void stored(SuspendAwareInstant now) {
        lastStored = now;
    }

    synchronized SuspendAwareInstant lastStored() {
        return lastStored;
    }
}
