package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.view.Group;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Determines a job's state without a full {@link JobEvaluation}, if its groups have no failures and equal policies.
 * This applies to most jobs, and is five times faster.
 */
final class JobStateFastPath {
    private final String job;
    private final OverduePrefilter silence;
    private GroupPolicy facts;
    private boolean isPlain;
    private boolean hasSilent;
    private boolean mayBeRunning;

    /**
     * Whether all groups are one-offs of the same team and environment, so that the latest group satisfies the schedule
     * for all.
     */
    private boolean areOneOffs;

    private List<Label> scope = List.of();
    private int groups;
    private long lastRunNanos;
    private long statedNanos;

    JobStateFastPath(String job, GroupPolicy first, OverduePrefilter silence) {
        this.job = job;
        this.silence = silence;
        this.facts = first;
        this.isPlain = first.isCalm();
        this.areOneOffs = first.address() == 0
                && first.policy().isAutomatic()
                && first.policy().origin() == Job.Origin.PING;
    }

    String job() {
        return job;
    }

    long lastRunNanos() {
        return lastRunNanos;
    }

    void add(Group group, GroupPolicy next) {
        isPlain = isPlain && Objects.equals(facts, next);
        if (isPlain) {
            facts = next;
            groups++;
            lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
            statedNanos = group.runs().stated().isEmpty()
                    ? statedNanos
                    : Math.max(statedNanos, group.runs().stated().get().sinceNanos());
            mayBeRunning |= group.hasExports() || group.isExpired();
            areOneOffs = areOneOffs && isOneOffInScope(group);
            hasSilent = hasSilent || (next.address() == 0 && silence.mayBeOverdueAlone(group, next.policy()));
        }
    }

    private boolean isOneOffInScope(Group group) {
        List<Label> previous = scope;
        scope = KeyPatterns.scope(group.key());
        return !mayBeRunning
                && (groups == 1 || scope.equals(previous))
                && !GroupRuns.mayHaveRepeated(group, facts.policy().interval().toNanos() / 2);
    }

    /** Returns the job's state, or null if a full {@link JobEvaluation} is needed. */
    Job.@Nullable State state(
            List<JobPolicyFactory.Naming> naming, Function<String, Optional<DueTime>> learnedDue, Instant now) {
        JobPolicy policy = facts.policy();
        for (JobPolicyFactory.Naming rule : naming) {
            isPlain &= rule.policy().plan().equals(policy.plan());
        }
        if (!isPlain || lastRunNanos == 0 || (hasSilent && policy.eachGroup())) {
            return null;
        }
        Optional<DueTime> learned = policy.isLearned() ? learnedDue.apply(job) : Optional.empty();
        if (policy.isLearned() && learned.isEmpty()) {
            return Job.State.NEW;
        }
        if (learned.isPresent()
                ? learned.get().with(policy.grace()).isOverdue(now)
                : silence.mayBeOverdue(lastRunNanos, policy)) {
            boolean isScheduleNew =
                    Math.max(statedNanos, TimeUnit.SECONDS.toNanos(policy.plan().appliedAt())) > lastRunNanos;
            return mayBeRunning || isScheduleNew ? null : Job.State.OVERDUE;
        }
        return hasSilent && groups > 1 && !areOneOffs ? null : Job.State.OK;
    }
}
