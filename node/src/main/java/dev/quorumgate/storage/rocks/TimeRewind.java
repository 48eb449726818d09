package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.view.ExpiryClock;

/**
 * Corrects the timestamps of a store whose cluster time is in the future after a clock jump. Times are Unix nanoseconds
 * unless stated otherwise.
 *
 * @param clusterTimeNanos the store's cluster time
 * @param actualTimeNanos the actual time, which is earlier than the cluster time
 */
public record TimeRewind(long clusterTimeNanos, long actualTimeNanos, ExpiryClock expiry) {
    private static final long NANOS_PER_SECOND = 1_000_000_000;

    /**
     * Rewinds a timestamp by compressing all future times into the last second before the actual time. This preserves
     * the order of events, such as a push and a later failure. A timestamp beyond the cluster time came from a client,
     * and is unchanged.
     */
    long rewindNanos(long nanos) {
        long windowStart = actualTimeNanos - NANOS_PER_SECOND;
        return nanos <= windowStart || nanos > clusterTimeNanos
                ? nanos
                : windowStart + (nanos - windowStart) / ((clusterTimeNanos - windowStart) / NANOS_PER_SECOND + 1);
    }

    long rewindSeconds(long seconds) {
        return Math.min(seconds, rewindNanos(clusterTimeNanos) / NANOS_PER_SECOND);
    }

    /** Rewinds a timestamp that may have been rounded up to a whole second, and so may exceed the cluster time. */
    long rewindRoundedUpTime(long nanos) {
        return nanos > clusterTimeNanos ? (rewindSeconds(Long.MAX_VALUE) + 1) * NANOS_PER_SECOND : rewindNanos(nanos);
    }

    /** Rewinds a deadline, preserving the time that remains until it. */
    long rewindDeadline(long nanos) {
        return rewindNanos(Math.min(nanos, clusterTimeNanos)) + Math.max(0, nanos - clusterTimeNanos);
    }

    /**
     * Rewinds a timestamp relative to a reference time, such as a run's start relative to its end. Preserves the
     * interval between the two, unless it spans the clock jump.
     */
    long rewindRelativeTo(long nanos, long referenceNanos) {
        return nanos > actualTimeNanos ? rewindNanos(referenceNanos) - (referenceNanos - nanos) : rewindNanos(nanos);
    }

    /**
     * Returns how many seconds the cluster time is ahead of the actual time. Any duration at least this long may span
     * the clock jump.
     */
    long clockSkewSeconds() {
        return (clusterTimeNanos - actualTimeNanos) / NANOS_PER_SECOND;
    }

    /**
     * Rewinds an expiry clock reading. Readings shift together with the clock's start, which preserves ages. A reading
     * from before the clock's start stays before the start.
     */
    long rewindExpiryTime(long nanos) {
        long start = rewindDeadline(expiry.startNanos());
        return nanos >= expiry.startNanos()
                ? start + (nanos - expiry.startNanos())
                : Math.min(rewindDeadline(nanos), start - 1);
    }
}
