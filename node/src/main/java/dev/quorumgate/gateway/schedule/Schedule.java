package dev.quorumgate.gateway.schedule;

import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.ZoneId;
import java.util.Optional;

/** Determines when a job or a group is expected to run. */
public sealed interface Schedule permits CronSchedule, IntervalSchedule, LearnedSchedule {
    /** Returns when the next run is due, given the time of the last run in Unix seconds. */
    DueTime nextDueTime(long lastRun);

    /** Returns the typical time between runs, or the shortest time for a cron expression. */
    Duration interval();

    /**
     * Returns whether most runs occur at the expected interval. An irregular job becomes overdue only after a very long
     * gap.
     */
    boolean isRegular();

    /** Returns the configured schedule, or empty if it is {@code never} or this node does not know its time zone. */
    static Optional<Schedule> of(ScheduleSpec spec) {
        if (!spec.hasCron()) {
            return spec.isNever() ? Optional.empty() : Optional.of(new IntervalSchedule(spec.interval()));
        }
        try {
            return Optional.of(new CronSchedule(Cron.parse(spec.cron()), ZoneId.of(spec.zone())));
        } catch (DateTimeException e) {
            return Optional.empty();
        }
    }
}
