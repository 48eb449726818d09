package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.view.ExpiryClock;

/**
 * Corrects the timestamps of a store whose cluster time is in the future after a clock jump. Times are Unix nanoseconds
 * unless stated otherwise.
 *
 * @param latestNanos the store's cluster time
 * @param limitNanos the actual time, which is earlier than the cluster time
 */
public record TimeRewind(long latestNanos, long limitNanos, ExpiryClock expiry) {
    private static final long SECOND = 1_000_000_000;

    /**
     * Rewinds a timestamp by compressing all future times into the last second before the actual time. This preserves
     * the order of events, such as a push and a later failure. A timestamp beyond the cluster time came from a client,
     * and is unchanged.
     */
    long time(long nanos) {
        long from = limitNanos - SECOND;
        return nanos <= from || nanos > latestNanos
                ? nanos
                : from + (nanos - from) / ((latestNanos - from) / SECOND + 1);
    }

    long seconds(long seconds) {
        return Math.min(seconds, time(latestNanos) / SECOND);
    }

    /** Rewinds a timestamp that may have been rounded up to a whole second, and so may exceed the cluster time. */
    long roundedUp(long nanos) {
        return nanos > latestNanos ? (seconds(Long.MAX_VALUE) + 1) * SECOND : time(nanos);
    }

    /** Rewinds a deadline, preserving the time that remains until it. */
    long deadline(long nanos) {
        return time(Math.min(nanos, latestNanos)) + Math.max(0, nanos - latestNanos);
    }

    /**
     * Rewinds a timestamp relative to a reference time, such as a run's start relative to its end. Preserves the
     * interval between the two, unless it spans the clock jump.
     */
    long relative(long nanos, long otherNanos) {
        return nanos > limitNanos ? time(otherNanos) - (otherNanos - nanos) : time(nanos);
    }

    /**
     * Returns how many seconds the cluster time is ahead of the actual time. Any duration at least this long may span
     * the clock jump.
     */
    long aheadSeconds() {
        return (latestNanos - limitNanos) / SECOND;
    }

    /**
     * Rewinds an expiry clock reading. Readings shift together with the clock's start, which preserves ages. A reading
     * from before the clock's start stays before the start.
     */
    long expiryReading(long nanos) {
        long start = deadline(expiry.startNanos());
        return nanos >= expiry.startNanos()
                ? start + (nanos - expiry.startNanos())
                : Math.min(deadline(nanos), start - 1);
    }
}
