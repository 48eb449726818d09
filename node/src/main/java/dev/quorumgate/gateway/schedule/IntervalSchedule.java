package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** A schedule that expects runs at a fixed interval, as set by {@code expected_every}. */
public record IntervalSchedule(Duration interval) implements Schedule {
    /**
     * Returns the schedule with the shortest interval that allows every gap in a job's push history, such as weekends.
     */
    public static IntervalSchedule fromLongestGap(PushHistory history, Duration typicalInterval) {
        long longestGap =
                history.gaps().stream().mapToLong(PushHistory.Gap::seconds).reduce(0, Math::max);
        Duration gap = longestGap > typicalInterval.toSeconds() + DueTime.toleranceFor(typicalInterval.toSeconds()) / 2
                ? Duration.ofSeconds(longestGap)
                : typicalInterval;
        // Round, so that a nightly job gets a one-day interval even if its gap was a second shorter.
        ChronoUnit unit =
                gap.toHours() >= 6 ? ChronoUnit.HOURS : gap.toSeconds() >= 55 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
        return new IntervalSchedule(gap.plus(unit.getDuration().dividedBy(2)).truncatedTo(unit));
    }

    @Override
    public DueTime nextDueTime(long lastRun) {
        long next = lastRun + interval.toSeconds();
        return new DueTime(next, next, next + DueTime.toleranceFor(interval.toSeconds()));
    }

    @Override
    public boolean isRegular() {
        return true;
    }
}
