package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.jobs.policy.OverduePrefilter;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.Group;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes an ok or new job without a full {@link JobEvaluation}, if its groups have no failures and equal policies.
 * This applies to most jobs, and is five times faster.
 */
final class JobStateFastPath {
    private final String job;
    private final OverduePrefilter prefilter;
    private GroupPolicy groupPolicy;
    private boolean isEligible;
    private boolean mayHaveOverdueGroup;

    private int groupCount;
    private long lastRunNanos;

    JobStateFastPath(String job, GroupPolicy firstPolicy, OverduePrefilter prefilter) {
        this.job = job;
        this.prefilter = prefilter;
        this.groupPolicy = firstPolicy;
        this.isEligible = firstPolicy.isFailureFree();
    }

    String job() {
        return job;
    }

    boolean isEligible() {
        return isEligible;
    }

    long lastRunNanos() {
        return lastRunNanos;
    }

    void addGroup(Group group, GroupPolicy nextPolicy) {
        isEligible = isEligible && Objects.equals(groupPolicy, nextPolicy);
        if (isEligible) {
            groupPolicy = nextPolicy;
            groupCount++;
            lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
            mayHaveOverdueGroup = mayHaveOverdueGroup
                    || (nextPolicy.checkKeyHash() == 0 && prefilter.mayBeOverdue(group, nextPolicy.jobPolicy()));
            isEligible = !mayHaveOverdueGroup || groupCount == 1;
        }
    }

    /** Returns the job's state, or null if a full {@link JobEvaluation} is needed. */
    Job.@Nullable State tryEvaluate(Rules rules, Function<String, Optional<DueTime>> learnedDue, Instant now) {
        JobPolicy policy = groupPolicy.jobPolicy();
        isEligible &=
                rules.isExpectedOnlyBy(job, policy.scheduleKey().ruleNumber().orElse(0) - 1);
        if (!isEligible || lastRunNanos == 0) {
            return null;
        }
        Optional<DueTime> learned = policy.usesLearnedInterval() ? learnedDue.apply(job) : Optional.empty();
        if (policy.usesLearnedInterval() && learned.isEmpty()) {
            return Job.State.NEW;
        }
        boolean mayBeOverdue = learned.isPresent()
                ? Deadline.of(learned.get(), policy.grace(), List.of()).isOverdue(now)
                : prefilter.mayBeOverdue(lastRunNanos, policy);
        return mayBeOverdue ? null : Job.State.OK;
    }
}
