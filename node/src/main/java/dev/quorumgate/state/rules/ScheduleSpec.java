package dev.quorumgate.state.rules;

import java.time.Duration;

/**
 * When a rule expects its groups to run: after an interval, by a cron expression, or never. The state machine does not read the expression,
 * because nodes can have different data on time zones.
 *
 * @param interval zero if there is none
 * @param cron empty if there is none
 * @param zone the name of the time zone of {@code cron}
 */
public record ScheduleSpec(Duration interval, String cron, String zone) {
    /** Returns the timing for an interval, in which zero means never. */
    public static ScheduleSpec every(Duration interval) {
        return new ScheduleSpec(interval, "", "");
    }

    public static ScheduleSpec by(String cron, String zone) {
        return new ScheduleSpec(Duration.ZERO, cron, zone);
    }

    public boolean hasCron() {
        return !cron.isEmpty();
    }

    public boolean isNever() {
        return interval.isZero() && !hasCron();
    }
}
