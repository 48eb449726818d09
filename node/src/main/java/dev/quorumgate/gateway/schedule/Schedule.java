package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;

/** When a job or a group is expected to run. */
public sealed interface Schedule permits CronSchedule, IntervalSchedule, LearnedSchedule {
    /** Returns when the run is due that follows one at this time, in Unix seconds. */
    DueTime after(long lastRun);

    /** Returns the usual time from one run to the next; for a cron expression, the shortest. */
    Duration interval();

    /** Returns whether most pauses are as expected. Otherwise only a very long one is noticed. */
    boolean isRegular();

    /** Returns the schedule that a rule sets; empty for never, or if this node does not know the time zone. */
    static Optional<Schedule> of(ScheduleSpec timing) {
        if (!timing.hasCron()) {
            return timing.isNever() ? Optional.empty() : Optional.of(new IntervalSchedule(timing.interval()));
        }
        try {
            return Optional.of(new CronSchedule(Cron.parse(timing.cron()), ZoneId.of(timing.zone())));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
