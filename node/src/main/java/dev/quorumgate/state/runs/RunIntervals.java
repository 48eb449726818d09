package dev.quorumgate.state.runs;

import dev.quorumgate.metrics.model.Hash64;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A summary of when a group has run, which takes far less memory than a {@link PushHistory}. Times are Unix
 * nanoseconds, and 0 means never.
 *
 * @param gapSeconds the longest gap between runs in the 35-day period that contains the last run
 * @param earlierGapSeconds the longest gap in the previous period
 * @param emptyPushNanos the time of a later POST without metrics, which updated the push time but is not a run
 */
public record RunIntervals(
        long firstNanos, long lastNanos, int gapSeconds, int earlierGapSeconds, long emptyPushNanos) {
    /** The value for a group whose push time is all that is known about its runs. */
    public static final RunIntervals NONE = new RunIntervals(0, 0, 0, 0, 0);

    /**
     * The period over which the longest gap is tracked, so an outage ages out after one or two periods. Part of the log
     * format.
     */
    private static final long PERIOD_NANOS = Duration.ofDays(35).toNanos();

    public boolean isEmpty() {
        return lastNanos == 0 && emptyPushNanos == 0;
    }

    public long longestGapSeconds() {
        return Math.max(gapSeconds, earlierGapSeconds);
    }

    /** Returns the intervals after another run. A group's first run needs no record. */
    public RunIntervals withRun(long timeNanos) {
        if (lastNanos == 0) {
            return isEmpty() ? this : of(timeNanos);
        }
        int gap = (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toSeconds(timeNanos - lastNanos));
        return timeNanos / PERIOD_NANOS == lastNanos / PERIOD_NANOS
                ? new RunIntervals(firstNanos, timeNanos, Math.max(gap, gapSeconds), earlierGapSeconds, 0)
                : new RunIntervals(firstNanos, timeNanos, gap, gapSeconds, 0);
    }

    /** Returns a copy that includes the runs from before the group was recreated. */
    public RunIntervals withEarlierRuns(RunIntervals earlier) {
        if (earlier.lastNanos == 0 || earlier.lastNanos >= firstNanos) {
            return this;
        }
        RunIntervals joined = earlier.withRun(firstNanos);
        return new RunIntervals(
                earlier.firstNanos,
                lastNanos,
                Math.max(gapSeconds, joined.gapSeconds),
                Math.max(earlierGapSeconds, joined.earlierGapSeconds),
                emptyPushNanos);
    }

    public static RunIntervals of(long onlyRunNanos) {
        return new RunIntervals(onlyRunNanos, onlyRunNanos, 0, 0, 0);
    }

    public RunIntervals withEmptyPush(long timeNanos) {
        return new RunIntervals(firstNanos, lastNanos, gapSeconds, earlierGapSeconds, timeNanos);
    }

    public long hash() {
        long gaps = ((long) gapSeconds << Integer.SIZE) + earlierGapSeconds;
        return Hash64.mix(Hash64.mix(Hash64.mix(firstNanos, lastNanos), gaps), emptyPushNanos);
    }
}
