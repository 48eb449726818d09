package dev.quorumgate.gateway.schedule;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The expected time and the deadlines of a job's next run, in Unix seconds.
 *
 * @param expected the time at which the run is expected
 * @param latest the latest time at which the run is still on schedule
 * @param overdue the time after which the run counts as missed
 */
public record DueTime(long expected, long latest, long overdue) {
    private static final long TOLERANCE_MIN = 30;
    private static final long QUARTER_HOUR = 900;

    /** Returns how late a run may be for the given run interval. Both values are in seconds. */
    public static long toleranceFor(long interval) {
        return Math.max(TOLERANCE_MIN, Math.max(Math.min(interval, QUARTER_HOUR), interval / 8));
    }

    /** Returns a due time in which the grace period, if present, replaces the default tolerance. */
    public DueTime withGrace(Optional<Duration> grace) {
        return grace.isEmpty()
                ? this
                : new DueTime(expected, latest, latest + grace.get().toSeconds());
    }

    /** Postpones the overdue deadline to at least the given time, for example while a started run may still finish. */
    public DueTime extendDeadlineTo(long time) {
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
