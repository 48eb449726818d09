package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.ScheduleSpec;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The effective monitoring settings of a check, combined from rules and pings. Rules override pings.
 *
 * @param schedule the declared schedule, or empty if the interval is learned or no run is expected
 * @param interval the schedule's interval, cached because it is slow to compute; zero without a schedule
 */
record JobPolicy(
        Plan plan,
        JobSettings ofRules,
        JobSettings ofPings,
        boolean eachGroup,
        Optional<Schedule> schedule,
        Duration interval) {
    static final JobPolicy NONE =
            new JobPolicy(Plan.LEARNED, JobSettings.NONE, JobSettings.NONE, false, Optional.empty(), Duration.ZERO);

    /**
     * Identifies a schedule and the rule that sets it. Checks with equal keys can satisfy each other's schedule.
     *
     * @param rule the number of the rule that sets the schedule, or empty if no rule does
     * @param appliedAt when the rule took effect, in Unix seconds, or 0 if unknown
     */
    record Plan(Optional<ScheduleSpec> timing, Optional<Integer> rule, long appliedAt) {
        static final Plan LEARNED = new Plan(Optional.empty(), Optional.empty(), 0);
    }

    static JobPolicy of(Plan plan, JobSettings ofRules, JobSettings ofPings, boolean eachGroup) {
        Optional<Schedule> schedule = plan.timing().flatMap(Schedule::of);
        return new JobPolicy(
                plan,
                ofRules,
                ofPings,
                eachGroup,
                schedule,
                schedule.map(Schedule::interval).orElse(Duration.ZERO));
    }

    JobPolicy withoutRule() {
        return of(new Plan(ofPings.timing(), Optional.empty(), 0), JobSettings.NONE, ofPings, false);
    }

    Job.Origin origin() {
        return plan.rule.isPresent() ? Job.Origin.RULE : plan.timing.isPresent() ? Job.Origin.PING : Job.Origin.HISTORY;
    }

    boolean isLearned() {
        return plan.timing.isEmpty();
    }

    /**
     * Returns the configured grace period. A ping's value is ignored if a rule sets the schedule, because a ping must
     * not relax a rule.
     */
    Optional<Duration> grace() {
        return ofRules.grace().isPresent() || plan.rule.isPresent() ? ofRules.grace() : ofPings.grace();
    }

    Optional<Job.Origin> graceOrigin() {
        return grace().map(any -> ofRules.grace().isPresent() ? Job.Origin.RULE : Job.Origin.PING);
    }

    int failAfter() {
        return ofRules.failAfter().or(ofPings::failAfter).orElse(1);
    }

    Optional<List<String>> runLabels() {
        return ofRules.runLabels().isPresent()
                ? ofRules.runLabels()
                : eachGroup ? Optional.of(List.of()) : ofPings.runLabels();
    }

    /** Returns whether automatic grouping applies. Otherwise no result may depend on what a label value looks like. */
    boolean isAutomatic() {
        return ofRules.runLabels().isEmpty()
                && !eachGroup
                && ofPings.runLabels().isEmpty();
    }

    /**
     * Returns the build number in a grouping key (see {@link KeyPatterns#runNumber}), or an empty string without
     * automatic grouping.
     */
    String runNumber(GroupingKey key) {
        return isAutomatic() ? KeyPatterns.runNumber(key) : "";
    }

    /** Returns whether a run of any matching group satisfies the rule's schedule. */
    boolean isShared() {
        return plan.rule.isPresent() && isAutomatic();
    }

    /** Returns whether a check is still expected to run after its groups have been deleted. */
    boolean outlastsDeletion() {
        return schedule.isPresent() && !eachGroup && !isShared();
    }
}
