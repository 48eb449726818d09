package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A point in time that measures how long ago it was, including pauses of the machine. The monotonic clock may stop while a machine
 * is suspended, and the wall clock may be set back, so the clock that went further counts.
 */
public record SuspendAwareInstant(long nanos, long millis) {
    /** The current moment. */
    public static SuspendAwareInstant now() {
        return new SuspendAwareInstant(System.nanoTime(), System.currentTimeMillis());
    }

    /** The time from this moment to a later one. */
    public Duration until(SuspendAwareInstant later) {
        return Duration.ofNanos(Math.max(later.nanos - nanos, TimeUnit.MILLISECONDS.toNanos(later.millis - millis)));
    }

    /** Whether at least this time has passed since then. */
    public boolean isPast(Duration time) {
        return until(now()).compareTo(time) >= 0;
    }

    /** The moment so much earlier. */
    public SuspendAwareInstant minus(Duration time) {
        return new SuspendAwareInstant(nanos - time.toNanos(), millis - time.toMillis());
    }

    /** The later one of two moments. */
    public SuspendAwareInstant orLater(SuspendAwareInstant other) {
        return other.nanos - nanos > 0 ? other : this;
    }
}
