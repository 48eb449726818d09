package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.cluster.raft.base.RaftSettings;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a command times out. A wait behind other commands does not count while the log stores them, so load alone
 * causes no timeout. If the log stores nothing, each command fails at the same time after its arrival, wherever it has waited. Thread-safe.
 */
final class CommandTimeoutPolicy {
    /** After this time without any command, an earlier failure says nothing about the log. */
    private static final Duration IDLE = Duration.ofSeconds(1);

    /**
     * A batch may wait behind those of other nodes, so it gets this much more time while the log grows. It gets no more than that, because its
     * way to the leader may be broken, and because the leader recognizes a repeated batch only for {@link RaftSettings#retriedFor}.
     */
    static final Duration BEHIND_OTHERS = RaftSettings.TRY_TIMEOUT_MAX;

    private final Duration timeout;
    private final Predicate<Duration> wasPausedWithin;
    private long appliedIndex = -1;
    private @Nullable SuspendAwareInstant lastGrowth;
    private SuspendAwareInstant lastBusy;
    private SuspendAwareInstant busySince;
    private SuspendAwareInstant lastStored;

    /** @param wasPausedWithin whether this process was paused. Its commands get no more time then, because newer ones may have passed them */
    CommandTimeoutPolicy(Duration timeout, SuspendAwareInstant now, Predicate<Duration> wasPausedWithin) {
        this.timeout = timeout;
        this.wasPausedWithin = wasPausedWithin;
        lastBusy = now;
        busySince = now;
        lastStored = now;
    }

    /** Returns the arrival of a new command. Its wait elsewhere counts only as far as other commands were waiting for the log. */
    synchronized SuspendAwareInstant arrival(SuspendAwareInstant now, Duration waited) {
        if (lastBusy.until(now).compareTo(IDLE) > 0) {
            busySince = now;
            appliedIndex = -1;
        }
        lastBusy = now;
        return now.minus(waited).orLater(busySince);
    }

    /** Records that commands are still waiting, and the index of the last entry that this node has applied. */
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
