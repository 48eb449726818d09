package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * When a group has run, in far less memory than a {@link PushHistory} takes. Times are Unix nanoseconds, and 0 means never.
 *
 * @param pauseSeconds the longest pause in the period of the last run
 * @param earlierPauseSeconds the same for the period before it
 * @param emptyPushNanos the time of a later POST without metrics, which has moved the push time but is no run
 */
public record RunIntervals(
        long firstNanos, long lastNanos, int pauseSeconds, int earlierPauseSeconds, long emptyPushNanos) {
    /** Of a group whose push time says all that is known. */
    public static final RunIntervals NONE = new RunIntervals(0, 0, 0, 0, 0);

    /** An outage is forgotten after one or two periods. This belongs to the format of the log. */
    private static final long PERIOD_NANOS = Duration.ofDays(35).toNanos();

    public boolean isEmpty() {
        return lastNanos == 0 && emptyPushNanos == 0;
    }

    public long longestPauseSeconds() {
        return Math.max(pauseSeconds, earlierPauseSeconds);
    }

    /** Returns the pace after a run. The first run of a group needs none. */
    public RunIntervals ran(long timeNanos) {
        if (lastNanos == 0) {
            return isEmpty() ? this : of(timeNanos);
        }
        int pause = (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toSeconds(timeNanos - lastNanos));
        return timeNanos / PERIOD_NANOS == lastNanos / PERIOD_NANOS
                ? new RunIntervals(firstNanos, timeNanos, Math.max(pause, pauseSeconds), earlierPauseSeconds, 0)
                : new RunIntervals(firstNanos, timeNanos, pause, pauseSeconds, 0);
    }

    /** Returns the pace with the runs that the group had before it began again. */
    public RunIntervals after(RunIntervals earlier) {
        if (earlier.lastNanos == 0 || earlier.lastNanos >= firstNanos) {
            return this;
        }
        RunIntervals joined = earlier.ran(firstNanos);
        return new RunIntervals(
                earlier.firstNanos,
                lastNanos,
                Math.max(pauseSeconds, joined.pauseSeconds),
                Math.max(earlierPauseSeconds, joined.earlierPauseSeconds),
                emptyPushNanos);
    }

    public static RunIntervals of(long onlyRunNanos) {
        return new RunIntervals(onlyRunNanos, onlyRunNanos, 0, 0, 0);
    }

    public RunIntervals pushedNothing(long timeNanos) {
        return new RunIntervals(firstNanos, lastNanos, pauseSeconds, earlierPauseSeconds, timeNanos);
    }

    public long hash() {
        long pauses = ((long) pauseSeconds << Integer.SIZE) + earlierPauseSeconds;
        return Hash64.mix(Hash64.mix(Hash64.mix(firstNanos, lastNanos), pauses), emptyPushNanos);
    }
}
