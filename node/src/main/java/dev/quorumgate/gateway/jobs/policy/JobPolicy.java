package dev.quorumgate.gateway.jobs.policy;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;

/**
 * The effective monitoring settings of a check, combined from rules and pings. Rules override pings.
 *
 * @param schedule the declared schedule, or empty if the interval is learned or no run is expected
 * @param interval the schedule's interval, cached because it is slow to compute; zero without a schedule
 */
public record JobPolicy(
        ScheduleKey scheduleKey,
        JobSettings ruleSettings,
        JobSettings pingSettings,
        Optional<Schedule> schedule,
        Duration interval) {
    public static final JobPolicy NONE =
            new JobPolicy(ScheduleKey.LEARNED, JobSettings.NONE, JobSettings.NONE, Optional.empty(), Duration.ZERO);

    /**
     * Identifies a schedule and the rule that sets it.
     *
     * @param ruleNumber the number of the rule that sets the schedule, or empty if no rule does
     * @param appliedAtSeconds when the rule took effect, in Unix seconds, or 0 if unknown
     */
    public record ScheduleKey(Optional<ScheduleSpec> spec, Optional<Integer> ruleNumber, long appliedAtSeconds) {
        static final ScheduleKey LEARNED = new ScheduleKey(Optional.empty(), Optional.empty(), 0);
    }

    private record ParsedSchedule(Optional<Schedule> schedule, Duration interval) {
        static final ParsedSchedule NONE = new ParsedSchedule(Optional.empty(), Duration.ZERO);

        /** Keeps the schedules of the rules in effect, because each read would otherwise parse thousands. */
        static final Map<ScheduleSpec, ParsedSchedule> OF_RULES = Collections.synchronizedMap(new WeakHashMap<>());

        static ParsedSchedule of(ScheduleSpec spec) {
            Optional<Schedule> schedule = Schedule.of(spec);
            return new ParsedSchedule(schedule, schedule.map(Schedule::interval).orElse(Duration.ZERO));
        }
    }

    static JobPolicy of(ScheduleKey scheduleKey, JobSettings ruleSettings, JobSettings pingSettings) {
        ParsedSchedule parsed = scheduleKey
                .spec()
                .map(spec -> scheduleKey.ruleNumber.isPresent()
                        ? ParsedSchedule.OF_RULES.computeIfAbsent(spec, ParsedSchedule::of)
                        : ParsedSchedule.of(spec))
                .orElse(ParsedSchedule.NONE);
        return new JobPolicy(scheduleKey, ruleSettings, pingSettings, parsed.schedule, parsed.interval);
    }

    /** Names the rule that sets the schedule, if any. */
    public Optional<String> nameScheduleRule(Rules rules) {
        return scheduleKey.ruleNumber.map(number -> rules.lines().nameRule(number - 1));
    }

    public Job.Origin scheduleOrigin() {
        return scheduleKey.ruleNumber.isPresent()
                ? Job.Origin.RULE
                : scheduleKey.spec.isPresent() ? Job.Origin.PING : Job.Origin.HISTORY;
    }

    public boolean usesLearnedInterval() {
        return scheduleKey.spec.isEmpty();
    }

    /**
     * Returns the configured grace period. A ping's value is ignored if a rule sets the schedule, because a ping must
     * not relax a rule.
     */
    public Optional<Duration> grace() {
        return ruleSettings.grace().isPresent() || scheduleKey.ruleNumber.isPresent()
                ? ruleSettings.grace()
                : pingSettings.grace();
    }

    public Optional<Job.Origin> graceOrigin() {
        return grace().map(any -> ruleSettings.grace().isPresent() ? Job.Origin.RULE : Job.Origin.PING);
    }

    public int failAfter() {
        return ruleSettings.failAfter().or(pingSettings::failAfter).orElse(1);
    }

    public Optional<List<String>> runLabels() {
        return ruleSettings.runLabels().isPresent() ? ruleSettings.runLabels() : pingSettings.runLabels();
    }

    /** Returns whether automatic grouping applies. Otherwise no result may depend on what a label value looks like. */
    public boolean usesAutomaticGrouping() {
        return runLabels().isEmpty();
    }

    /**
     * Returns the build number in a grouping key (see {@link KeyPatterns#extractBuildNumber}), or an empty string
     * without automatic grouping.
     */
    public String buildNumberOf(GroupingKey key) {
        return usesAutomaticGrouping() ? KeyPatterns.extractBuildNumber(key) : "";
    }
}
