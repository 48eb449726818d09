package dev.quorumgate.storage.rocks;

import dev.quorumgate.state.view.ExpiryClock;

/**
 * Maps the times of a store whose cluster time is ahead. All times are Unix nanoseconds.
 *
 * @param latestNanos the cluster time of the store
 * @param limitNanos the true time, which is earlier
 */
public record TimeRewind(long latestNanos, long limitNanos, ExpiryClock expiry) {
    private static final long SECOND = 1_000_000_000;

    /**
     * Compresses the future into the last second before the limit. That keeps the order of events, such as a push and a later failure. A time
     * beyond cluster time is a client's, and stays.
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

    /** Maps a time that may have been rounded up to a second, and thus beyond cluster time. */
    long roundedUp(long nanos) {
        return nanos > latestNanos ? (seconds(Long.MAX_VALUE) + 1) * SECOND : time(nanos);
    }

    /** A deadline keeps the time that is left. */
    long deadline(long nanos) {
        return time(Math.min(nanos, latestNanos)) + Math.max(0, nanos - latestNanos);
    }

    /** Maps a time that belongs to another one, such as the start of a run to its end. Their distance stays, unless the jump lies between them. */
    long relative(long nanos, long otherNanos) {
        return nanos > limitNanos ? time(otherNanos) - (otherNanos - nanos) : time(nanos);
    }

    /** A duration of this length may contain the jump of the clock. */
    long aheadSeconds() {
        return (latestNanos - limitNanos) / SECOND;
    }

    /** The expiry clock moves as a whole with its start, so ages stay. A reading from before its start must remain before it. */
    long expiryReading(long nanos) {
        long start = deadline(expiry.startNanos());
        return nanos >= expiry.startNanos()
                ? start + (nanos - expiry.startNanos())
                : Math.min(deadline(nanos), start - 1);
    }
}
