package dev.quorumgate.common.concurrent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A timestamp for measuring elapsed time, including time during which the machine was suspended. The monotonic clock
 * may stop during a suspend, and the wall clock may be set back, so the clock that advanced further is used.
 */
public record SuspendAwareInstant(long nanos, long millis) {
    public static SuspendAwareInstant now() {
        return new SuspendAwareInstant(System.nanoTime(), System.currentTimeMillis());
    }

    /** Returns the time elapsed between this instant and {@code later}. */
    public Duration until(SuspendAwareInstant later) {
        return Duration.ofNanos(Math.max(later.nanos - nanos, TimeUnit.MILLISECONDS.toNanos(later.millis - millis)));
    }

    /** Returns whether at least the given duration has elapsed since this instant. */
    public boolean hasElapsed(Duration duration) {
        return until(now()).compareTo(duration) >= 0;
    }

    public SuspendAwareInstant minus(Duration duration) {
        return new SuspendAwareInstant(nanos - duration.toNanos(), millis - duration.toMillis());
    }

    /** Returns the later of this instant and {@code other}. */
    public SuspendAwareInstant max(SuspendAwareInstant other) {
        return other.nanos - nanos > 0 ? other : this;
    }
}
