package dev.quorumgate.gateway.jobs.cache;

import dev.quorumgate.gateway.schedule.DueTime;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

/**
 * The instant of an evaluation. Records the deadlines that it is compared with, because the evaluation has the same
 * result at any time between the nearest two. Not thread-safe.
 */
public final class EvaluationClock {
    private final Instant now;
    private final long nowNanos;
    private long validFromNanos = Long.MIN_VALUE;
    private long validUntilNanos = Long.MAX_VALUE;

    public EvaluationClock(Instant now) {
        this.now = now;
        this.nowNanos = TimeUnit.SECONDS.toNanos(now.getEpochSecond()) + now.getNano();
    }

    public boolean isAfter(long unixNanos) {
        if (nowNanos > unixNanos) {
            validFromNanos = Math.max(validFromNanos, unixNanos + 1);
            return true;
        }
        validUntilNanos = Math.min(validUntilNanos, unixNanos);
        return false;
    }

    public boolean hasReached(long unixSeconds) {
        return isAfter(TimeUnit.SECONDS.toNanos(unixSeconds) - 1);
    }

    public boolean isOverdue(DueTime due) {
        return isAfter(TimeUnit.SECONDS.toNanos(due.overdue()));
    }

    /** Returns the instant itself. A result that contains it is valid at no other time. */
    public Instant read() {
        validFromNanos = nowNanos;
        validUntilNanos = nowNanos;
        return now;
    }

    /**
     * Returns whether an earlier result is valid now. If so, this evaluation uses the result, and takes over its
     * deadlines.
     */
    public boolean tryReuse(long fromNanos, long untilNanos) {
        if (nowNanos < fromNanos || nowNanos > untilNanos) {
            return false;
        }
        validFromNanos = Math.max(validFromNanos, fromNanos);
        validUntilNanos = Math.min(validUntilNanos, untilNanos);
        return true;
    }

    /** Returns a clock for a part of the evaluation whose result is reused separately. */
    public EvaluationClock fork() {
        return new EvaluationClock(now);
    }

    public long validFromNanos() {
        return validFromNanos;
    }

    public long validUntilNanos() {
        return validUntilNanos;
    }
}
