package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.jobs.groups.GroupPolicy;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.gateway.jobs.policy.OverduePrefilter;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the jobs of a state view, and skips the evaluation of those that cannot have a problem, because it takes five
 * times as long as the scan. A job that might have a problem is always evaluated. Not thread-safe.
 */
final class JobScanner {
    /** Receives each scanned job. The state is null if the job may have a problem. */
    interface Visitor {
        void visit(String job, Job.@Nullable State state, long lastRunNanos);
    }

    /**
     * The time, in Unix seconds, before which no group in a tree leaf is failing or overdue, unless its whole job
     * misses the learned interval.
     */
    private record HealthyUntil(long rulesFingerprint, long seconds) {}

    private static final class LeafHealth {
        private volatile @Nullable HealthyUntil latest;
    }

    /** The groups of the job that is being scanned. Only alike groups without failures leave no doubt. */
    private final class ScannedJob {
        private final String name;
        private GroupPolicy groupPolicy;
        private boolean isInDoubt;
        private boolean mayHaveOverdueGroup;
        private int groupCount;
        private long lastRunNanos;

        ScannedJob(String name, GroupPolicy firstPolicy) {
            this.name = name;
            this.groupPolicy = firstPolicy;
            this.isInDoubt = !firstPolicy.isFailureFree();
        }

        void add(Group group, GroupPolicy policy) {
            isInDoubt = isInDoubt || !Objects.equals(groupPolicy, policy);
            if (!isInDoubt) {
                groupPolicy = policy; // adjacent groups share the object, which makes the comparison quick
                lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
                mayHaveOverdueGroup = mayHaveOverdueGroup
                        || (policy.checkKeyHash() == 0 && prefilter.mayBeOverdue(group, policy.jobPolicy()));
                isInDoubt = ++groupCount > 1 && mayHaveOverdueGroup;
            }
        }

        Job.@Nullable State findHealthyState() {
            JobPolicy policy = groupPolicy.jobPolicy();
            int ruleIndex = policy.scheduleKey().ruleNumber().orElse(0) - 1;
            if (isInDoubt || lastRunNanos == 0 || !policies.rules().isExpectedOnlyBy(name, ruleIndex)) {
                return null;
            }
            Optional<DueTime> learned = policy.usesLearnedInterval() ? learnedDueLookup.apply(name) : Optional.empty();
            boolean mayBeOverdue = learned.isPresent()
                    ? Deadline.of(learned.get(), policy.grace(), List.of()).isOverdue(now)
                    : prefilter.mayBeOverdue(lastRunNanos, policy);
            return mayBeOverdue ? null : JobEvaluation.stateWithoutProblem(policy, lastRunNanos, learned);
        }
    }

    private final StateView view;
    private final Instant now;
    private final JobPolicyFactory policies;
    private final OverduePrefilter prefilter;
    private final Function<String, Optional<DueTime>> learnedDueLookup;

    JobScanner(StateView view, JobReader reader, Instant now) {
        this.view = view;
        this.now = now;
        this.policies = reader.policies();
        this.prefilter = new OverduePrefilter(now);
        this.learnedDueLookup = reader::learnedDueTimeOf;
    }

    /**
     * Visits every job that may exist.
     *
     * @param onlyProblems true if jobs that are neither failing nor overdue may be skipped, as in a scrape
     */
    void scanJobs(boolean onlyProblems, Visitor visitor) {
        Map<String, Boolean> doubtfulJobs = findJobsNeedingFullRead();
        Set<String> unvisited = new HashSet<>(policies.rules().expectedJobs());
        unvisited.addAll(onlyProblems ? findJobsOverdueByHistory() : List.of());
        ScannedJob scanned = null;
        String lastSkippedJob = "";
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            // Keys are sorted by job first.
            String lastJob = leaf.key(leaf.size() - 1).job();
            if (onlyProblems && isHealthy(leaf)) {
                lastSkippedJob = lastJob;
                if (scanned != null && scanned.name.equals(leaf.key(0).job())) {
                    doubtfulJobs.put(scanned.name, true);
                }
                continue;
            }
            boolean isSameJob = scanned != null && scanned.name.equals(lastJob);
            if (isSameJob && scanned != null && scanned.isInDoubt) {
                continue;
            }
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            for (int i = 0; i < leaf.size(); i++) {
                if (scanned == null
                        || !(isSameJob || scanned.name.equals(leaf.key(i).job()))) {
                    visitScannedJob(scanned, doubtfulJobs, visitor);
                    scanned = new ScannedJob(leaf.key(i).job(), groupPolicies.get(i));
                    unvisited.remove(scanned.name);
                    if (scanned.name.equals(lastSkippedJob)) {
                        doubtfulJobs.put(lastSkippedJob, true);
                    }
                }
                scanned.add(leaf.value(i), groupPolicies.get(i));
            }
        }
        visitScannedJob(scanned, doubtfulJobs, visitor);
        doubtfulJobs.entrySet().removeIf(job -> !job.getValue() && !StateView.hasJob(view.byKey(), job.getKey()));
        unvisited.addAll(doubtfulJobs.keySet());
        unvisited.forEach(job -> visitor.visit(job, null, 0));
    }

    private boolean isHealthy(Leaf<GroupingKey, Group> leaf) {
        LeafHealth health = leaf.computeIfAbsent(LeafHealth.class, any -> new LeafHealth());
        HealthyUntil known = health.latest;
        if (known == null || known.rulesFingerprint != policies.fingerprint()) {
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            long seconds = Long.MAX_VALUE;
            for (int i = 0; i < leaf.size() && seconds > 0; i++) {
                seconds = groupPolicies.get(i).isDefault()
                        ? Math.min(
                                seconds,
                                Deadline.afterLongestGap(leaf.value(i).runIntervals())
                                        .orElse(seconds))
                        : 0;
            }
            known = new HealthyUntil(policies.fingerprint(), seconds);
            health.latest = known;
        }
        return known.seconds > now.getEpochSecond();
    }

    private void visitScannedJob(@Nullable ScannedJob scanned, Map<String, Boolean> doubtfulJobs, Visitor visitor) {
        if (scanned != null) {
            String job = scanned.name;
            visitor.visit(
                    job, doubtfulJobs.remove(job) == null ? scanned.findHealthyState() : null, scanned.lastRunNanos);
        }
    }

    private List<String> findJobsOverdueByHistory() {
        List<String> jobs = new ArrayList<>();
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            List<Optional<DueTime>> dueTimes = JobReader.learnedDueTimesOf(leaf);
            for (int i = 0; i < dueTimes.size(); i++) {
                if (dueTimes.get(i).isPresent() && dueTimes.get(i).get().isOverdue(now)) {
                    jobs.add(leaf.key(i));
                }
            }
        }
        return jobs;
    }

    /**
     * Returns the jobs that have group tombstones, refused pushes, pauses or job-wide settings. A job maps to true if
     * that data may make it exist even without stored groups.
     */
    private Map<String, Boolean> findJobsNeedingFullRead() {
        Map<String, Boolean> jobs = new HashMap<>();
        for (Leaf<GroupingKey, Group> leaf : view.history().tombstones().byKey()) {
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            for (int i = 0; i < leaf.size(); i++) {
                GroupPolicy groupPolicy = groupPolicies.get(i);
                jobs.merge(
                        leaf.key(i).job(),
                        !groupPolicy.isFailureFree()
                                || groupPolicy.jobPolicy().schedule().isPresent(),
                        Boolean::logicalOr);
            }
        }
        view.history().refusedGroups().byKey().forEachEntry((key, entry) -> jobs.put(key.job(), true));
        // A pause that is over only postpones deadlines, so it gives no job a problem.
        view.history().pauses().toList().stream()
                .filter(pause -> pause.isActiveAt(ChronoUnit.NANOS.between(Instant.EPOCH, now)))
                .forEach(pause -> jobs.put(pause.target().key().job(), true));
        if (view.history().runCounters().settingsBytes() > 0) {
            view.history()
                    .runCounters()
                    .byJob()
                    .forEachEntry((job, counters) -> counters.jobWideSettings().ifPresent(any -> jobs.put(job, true)));
        }
        return jobs;
    }
}
