package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** A schedule that expects runs at a fixed interval, as set by {@code expected_every}. */
public record IntervalSchedule(Duration interval) implements Schedule {
    /**
     * Returns the schedule with the shortest interval that allows every gap in a job's push history, such as weekends.
     */
    public static IntervalSchedule covering(PushHistory history, Duration usual) {
        long longest =
                history.pauses().stream().mapToLong(PushHistory.Pause::seconds).reduce(0, Math::max);
        Duration pause = longest > usual.toSeconds() + DueTime.tolerance(usual.toSeconds()) / 2
                ? Duration.ofSeconds(longest)
                : usual;
        // Round, so that a nightly job gets a one-day interval even if its gap was a second shorter.
        ChronoUnit unit = pause.toHours() >= 6
                ? ChronoUnit.HOURS
                : pause.toSeconds() >= 55 ? ChronoUnit.MINUTES : ChronoUnit.SECONDS;
        return new IntervalSchedule(pause.plus(unit.getDuration().dividedBy(2)).truncatedTo(unit));
    }

    @Override
    public DueTime after(long lastRun) {
        long next = lastRun + interval.toSeconds();
        return new DueTime(next, next, next + DueTime.tolerance(interval.toSeconds()));
    }

    @Override
    public boolean isRegular() {
        return true;
    }
}
