package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunIntervals;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Computes when a check becomes overdue. No other class does. Times are Unix seconds. */
public final class Deadline {
    /** The number of gaps between runs, and so five runs, after which a check counts as running regularly. */
    private static final int GAPS_MIN = 4;

    /** A run that has started, and may take until its time limit. */
    public record ActiveRun(long start, Duration limit) {
        /** Returns the run of an OTLP process, which is active for as long as it keeps exporting. */
        public static ActiveRun ofProcess(Run run) {
            long export = TimeUnit.NANOSECONDS.toSeconds(run.timeNanos());
            long exit = TimeUnit.NANOSECONDS.toSeconds(ProcessHistory.inactiveAtNanos(run));
            return new ActiveRun(export, Duration.ofSeconds(exit - export));
        }
    }

    private Deadline() {}

    /**
     * Returns the deadline of a check's next run. A run that starts late gets its time limit only from the regular
     * deadline, so a job that keeps starting without finishing cannot postpone it forever.
     *
     * @param scheduled the first scheduled time after the check's last run
     */
    public static DueTime of(DueTime scheduled, Optional<Duration> grace, List<ActiveRun> activeRuns) {
        DueTime regular = scheduled.withGrace(grace);
        DueTime extended = regular;
        for (ActiveRun run : activeRuns) {
            extended = extended.extendDeadlineTo(Math.min(run.start, regular.overdue()) + run.limit.toSeconds());
        }
        return extended;
    }

    /**
     * Returns the run that is due, given that a pause excuses all runs up to its end. The schedule is lazy, because a
     * learned one is slow to compute.
     */
    public static DueTime afterPause(DueTime scheduled, Supplier<Schedule> schedule, long pausedUntil) {
        if (scheduled.expected() >= pausedUntil) {
            return scheduled;
        }
        // Unlike a run, the end of a pause does not count for a scheduled time that is about to come.
        return schedule.get() instanceof CronSchedule cron
                ? cron.nextOccurrence(pausedUntil - 1)
                : schedule.get().nextDueTime(pausedUntil);
    }

    /** Returns the earliest deadline of a check without a schedule, or empty if it has too few runs to have its own. */
    public static OptionalLong afterLongestGap(long firstNanos, long lastNanos, long longestGap) {
        // Allow half a gap less, because the longest gap exceeds the typical gap.
        boolean isRegular = longestGap > 0
                && 2 * TimeUnit.NANOSECONDS.toSeconds(lastNanos - firstNanos) >= (2 * GAPS_MIN - 1) * longestGap;
        return lastNanos != 0 && isRegular
                ? OptionalLong.of(
                        TimeUnit.NANOSECONDS.toSeconds(lastNanos) + longestGap + DueTime.toleranceFor(longestGap))
                : OptionalLong.empty();
    }

    public static OptionalLong afterLongestGap(RunIntervals runs) {
        return afterLongestGap(runs.firstNanos(), runs.lastNanos(), runs.longestGapSeconds());
    }
}
