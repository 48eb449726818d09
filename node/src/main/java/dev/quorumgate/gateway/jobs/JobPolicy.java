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
 * What the rules and the pings say about a check. A rule wins.
 *
 * @param schedule empty if it has to be learned, or if no run is expected
 * @param interval that of the schedule, which takes time to compute; zero without one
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
     * Checks with the same plan can meet each other's schedule.
     *
     * @param rule the number of the rule that has the timing
     * @param appliedAt when that rule began to apply, in Unix seconds; 0 if that is not known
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

    /** A ping must not loosen the schedule of a rule. */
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

    /** Returns the {@link KeyPatterns#runNumber} of a group; an empty text without automatic grouping. */
    String runNumber(GroupingKey key) {
        return isAutomatic() ? KeyPatterns.runNumber(key) : "";
    }

    /** Returns whether any matching group meets the schedule of the rule. */
    boolean isShared() {
        return plan.rule.isPresent() && isAutomatic();
    }

    /** Returns whether a check is still expected after it has deleted its own groups. */
    boolean outlastsDeletion() {
        return schedule.isPresent() && !eachGroup && !isShared();
    }
}
