package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.runs.PushHistory;
import java.time.Duration;
import java.time.temporal.ChronoUnit;

/** The schedule of {@code expected_every}. */
public record IntervalSchedule(Duration interval) implements Schedule {
    /** Returns the shortest one that allows all pauses of a job, such as its weekends. */
    public static IntervalSchedule covering(PushHistory history, Duration usual) {
        long longest =
                history.pauses().stream().mapToLong(PushHistory.Pause::seconds).reduce(0, Math::max);
        Duration pause = longest > usual.toSeconds() + DueTime.tolerance(usual.toSeconds()) / 2
                ? Duration.ofSeconds(longest)
                : usual;
        // A nightly job pauses for a day, even if that was a second less.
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
