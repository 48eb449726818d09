package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.gateway.jobs.policy.OverduePrefilter;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the jobs of a state view, and recognizes most healthy jobs without an evaluation. Not thread-safe. */
final class JobScanner {
    /** Receives each scanned job. The state is null if {@link JobStateFastPath} cannot determine it. */
    interface Visitor {
        void visit(String job, Job.@Nullable State state, long lastRunNanos);
    }

    /**
     * The time, in Unix seconds, before which no group in a tree leaf is failing or overdue, unless its whole job misses
     * the learned interval.
     */
    private record HealthyUntil(long rulesFingerprint, long seconds) {}

    private static final class LeafHealth {
        private volatile @Nullable HealthyUntil latest;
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
        Map<String, Boolean> slowPathJobs = findJobsNeedingFullRead();
        Set<String> unvisited = new HashSet<>(policies.rules().expectedJobs());
        unvisited.addAll(onlyProblems ? findJobsOverdueByHistory() : List.of());
        JobStateFastPath fastPath = null;
        String lastSkippedJob = "";
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            // Keys are sorted by job first.
            String lastJob = leaf.key(leaf.size() - 1).job();
            if (onlyProblems && isHealthy(leaf)) {
                lastSkippedJob = lastJob;
                if (fastPath != null && fastPath.job().equals(leaf.key(0).job())) {
                    slowPathJobs.put(fastPath.job(), true);
                }
                continue;
            }
            boolean isSameJob = fastPath != null && fastPath.job().equals(lastJob);
            if (isSameJob && fastPath != null && !fastPath.isEligible()) {
                continue;
            }
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            for (int i = 0; i < leaf.size(); i++) {
                if (fastPath == null
                        || !(isSameJob || fastPath.job().equals(leaf.key(i).job()))) {
                    visitScannedJob(fastPath, slowPathJobs, visitor);
                    fastPath = new JobStateFastPath(leaf.key(i).job(), groupPolicies.get(i), prefilter);
                    unvisited.remove(fastPath.job());
                    if (fastPath.job().equals(lastSkippedJob)) {
                        slowPathJobs.put(lastSkippedJob, true);
                    }
                }
                if (fastPath.isEligible()) {
                    fastPath.addGroup(leaf.value(i), groupPolicies.get(i));
                }
            }
        }
        visitScannedJob(fastPath, slowPathJobs, visitor);
        slowPathJobs.entrySet().removeIf(job -> !job.getValue() && !StateView.hasJob(view.byKey(), job.getKey()));
        unvisited.addAll(slowPathJobs.keySet());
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

    private void visitScannedJob(
            @Nullable JobStateFastPath fastPath, Map<String, Boolean> slowPathJobs, Visitor visitor) {
        if (fastPath != null) {
            String job = fastPath.job();
            visitor.visit(
                    job,
                    slowPathJobs.remove(job) == null
                            ? fastPath.tryEvaluate(policies.rules(), learnedDueLookup, now)
                            : null,
                    fastPath.lastRunNanos());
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
     * Returns the jobs that have group tombstones, refused pushes or job-wide settings. A job maps to true if that data
     * may make it exist even without stored groups.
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
        if (view.history().runCounters().settingsBytes() > 0) {
            view.history()
                    .runCounters()
                    .byJob()
                    .forEachEntry((job, counters) -> counters.jobWideSettings().ifPresent(any -> jobs.put(job, true)));
        }
        return jobs;
    }
}
