package dev.quorumgate.gateway.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * When the next run is due. Times are Unix seconds.
 *
 * @param expected when it should come
 * @param latest when it is still punctual
 * @param overdue when it is missed
 */
public record DueTime(long expected, long latest, long overdue) {
    private static final long TOLERANCE_MIN = 30;
    private static final long QUARTER_HOUR = 900;

    /** Returns by how much a run with this interval may be late. */
    public static long tolerance(long interval) {
        return Math.max(TOLERANCE_MIN, Math.max(Math.min(interval, QUARTER_HOUR), interval / 8));
    }

    /** The grace of a rule replaces the tolerance. */
    public DueTime with(Optional<Duration> grace) {
        return grace.isEmpty()
                ? this
                : new DueTime(expected, latest, latest + grace.get().toSeconds());
    }

    /** A run that has started is not missed while it may still end. */
    public DueTime notBefore(long time) {
        return time <= overdue ? this : new DueTime(expected, latest, time);
    }

    public Instant expectedAt() {
        return Instant.ofEpochSecond(expected);
    }

    public Instant overdueAt() {
        return Instant.ofEpochSecond(overdue);
    }

    public boolean isOverdue(Instant now) {
        return now.isAfter(overdueAt());
    }
}
