package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;

/** Determines when a job or a group is expected to run. */
public sealed interface Schedule permits CronSchedule, IntervalSchedule, LearnedSchedule {
    /** Returns when the next run is due, given the time of the last run in Unix seconds. */
    DueTime after(long lastRun);

    /** Returns the typical time between runs, or the shortest time for a cron expression. */
    Duration interval();

    /**
     * Returns whether most runs occur at the expected interval. An irregular job becomes overdue only after a very long
     * gap.
     */
    boolean isRegular();

    /** Returns the configured schedule, or empty if it is {@code never} or this node does not know its time zone. */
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
