package dev.quorumgate.state.rules;

import java.time.Duration;

/**
 * A configured schedule: a fixed interval, a cron expression, or never. The state machine does not evaluate the cron
 * expression, because nodes can have different time zone data.
 *
 * @param interval the expected time between runs, or zero if not set
 * @param cron the cron expression, or an empty string if not set
 * @param zone the time zone name for {@code cron}
 */
public record ScheduleSpec(Duration interval, String cron, String zone) {
    /** Returns a fixed-interval schedule. A zero interval means that no runs are expected. */
    public static ScheduleSpec ofInterval(Duration interval) {
        return new ScheduleSpec(interval, "", "");
    }

    public static ScheduleSpec ofCron(String cron, String zone) {
        return new ScheduleSpec(Duration.ZERO, cron, zone);
    }

    public boolean hasCron() {
        return !cron.isEmpty();
    }

    public boolean isNever() {
        return interval.isZero() && !hasCron();
    }
}
