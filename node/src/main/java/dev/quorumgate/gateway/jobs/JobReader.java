package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Placeholders;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads a job's groups, tombstones and run history from a state view. Hides the view's trees and the client's
 * permissions from the code that evaluates jobs. Not thread-safe.
 */
final class JobReader {
    /** How long an expired group without a schedule still affects its job. A weekly job has run again by then. */
    static final long EXPIRED_RETENTION_NANOS = Duration.ofDays(8).toNanos();

    /**
     * Pushes that span less than this many seconds may be a single run. An interval learned from them is dropped after
     * the same time, so that the job does not stay overdue forever.
     */
    private static final long SINGLE_RUN_SECONDS = 3600;

    private final StateView view;
    private final Permissions permissions;
    private final boolean canSeeAllJobs;
    private final Instant now;
    private final long nowNanos;
    private final JobPolicyFactory policies;
    private final OverduePrefilter prefilter;
    private final Function<String, Optional<DueTime>> learnedDueLookup = this::learnedDueTimeOf;

    // Cursors are efficient here, because lists look up jobs in sorted order.
    private final TreeCursor<String, PushHistory> histories;
    private final TreeCursor<String, JobRunCounters> runCounters;

    /**
     * The due time of each job in a tree leaf, according to its learned interval. Cached in the leaf, and recomputed
     * only after one of the leaf's jobs has pushed.
     */
    private record LearnedDueTimes(List<Optional<DueTime>> dueTimes) {
        static LearnedDueTimes of(Leaf<String, PushHistory> leaf) {
            return new LearnedDueTimes(IntStream.range(0, leaf.size())
                    .mapToObj(leaf::value)
                    .map(history -> LearnedSchedule.of(history)
                            .map(schedule -> schedule.nextDueTime(history.lastPushSeconds())))
                    .toList());
        }
    }

    /** Receives each scanned job. The state is null if {@link JobStateFastPath} cannot determine it. */
    interface Visitor {
        void visit(String job, Job.@Nullable State state, long lastRunNanos);
    }

    JobReader(StateView view, Permissions permissions, Instant now) {
        this.view = view;
        this.permissions = permissions;
        this.canSeeAllJobs = permissions.isAllowedForAll(Permission.SCRAPE);
        this.now = now;
        this.nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        this.policies = new JobPolicyFactory(view.rules());
        this.prefilter = new OverduePrefilter(now);
        this.histories = new TreeCursor<>(view.history().jobs());
        this.runCounters = new TreeCursor<>(view.history().runCounters().byJob());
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
            GroupPolicy.LeafPolicies leafPolicies = GroupPolicy.of(leaf, policies);
            // Keys are sorted by job first.
            String lastJob = leaf.key(leaf.size() - 1).job();
            if (onlyProblems && leafPolicies.healthyUntilSeconds() > now.getEpochSecond()) {
                lastSkippedJob = lastJob;
                if (fastPath != null && fastPath.job().equals(leaf.key(0).job())) {
                    slowPathJobs.put(fastPath.job(), true);
                }
                continue;
            }
            boolean isSameJob = fastPath != null && fastPath.job().equals(lastJob);
            for (int i = 0; i < leaf.size(); i++) {
                if (fastPath == null
                        || !(isSameJob || fastPath.job().equals(leaf.key(i).job()))) {
                    visitScannedJob(fastPath, slowPathJobs, visitor);
                    fastPath = new JobStateFastPath(
                            leaf.key(i).job(), leafPolicies.policies().get(i), prefilter);
                    unvisited.remove(fastPath.job());
                    if (fastPath.job().equals(lastSkippedJob)) {
                        slowPathJobs.put(lastSkippedJob, true);
                    }
                }
                fastPath.addGroup(leaf.value(i), leafPolicies.policies().get(i));
            }
        }
        visitScannedJob(fastPath, slowPathJobs, visitor);
        slowPathJobs.entrySet().removeIf(job -> !job.getValue() && !StateView.hasJob(view.byKey(), job.getKey()));
        unvisited.addAll(slowPathJobs.keySet());
        unvisited.forEach(job -> visitor.visit(job, null, 0));
    }

    private void visitScannedJob(
            @Nullable JobStateFastPath fastPath, Map<String, Boolean> slowPathJobs, Visitor visitor) {
        if (fastPath != null) {
            String job = fastPath.job();
            visitor.visit(
                    job,
                    slowPathJobs.remove(job) == null
                            ? fastPath.tryEvaluate(policies.findRulesExpecting(job), learnedDueLookup, now)
                            : null,
                    fastPath.lastRunNanos());
        }
    }

    private List<String> findJobsOverdueByHistory() {
        List<String> jobs = new ArrayList<>();
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            List<Optional<DueTime>> dueTimes =
                    leaf.computeIfAbsent(LearnedDueTimes.class, LearnedDueTimes::of).dueTimes;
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
        forEachGroup(
                view.history().tombstones().byKey(),
                (group, groupPolicy) -> jobs.merge(
                        group.key().job(),
                        !groupPolicy.isFailureFree()
                                || groupPolicy.jobPolicy().schedule().isPresent(),
                        Boolean::logicalOr));
        view.history().refusedGroups().byKey().forEachEntry((key, entry) -> jobs.put(key.job(), true));
        if (view.history().runCounters().settingsBytes() > 0) {
            view.history()
                    .runCounters()
                    .byJob()
                    .forEachEntry((job, counters) -> counters.jobWideSettings().ifPresent(any -> jobs.put(job, true)));
        }
        return jobs;
    }

    /** Reads a job with a sample of its groups, which includes all groups whose presence is {@code unsampled}. */
    JobSnapshot read(String job, int checksMax, Set<GroupRuns.Presence> unsampled) {
        List<GroupRuns> groups = new ArrayList<>();
        RelevantGroupSelector.Counts counts =
                selectRelevantGroups(job, checksMax, unsampled).collectInto(groups);
        CheckKeyResolver runLabels = new CheckKeyResolver(groups);
        Optional<Job.DeclaredSettings> jobSettings = findJobWideSettings(job);
        List<Check> checks = new ArrayList<>();
        runLabels
                .groupByCheckKey(groups)
                .forEach((checkKey, members) -> checks.add(Check.of(checkKey, members, jobSettings, policies)));
        checks.sort(Comparator.comparing(check -> check.key().labels()));
        checks.addAll(createPlaceholderChecks(job, checks));
        return buildSnapshot(
                job,
                checks,
                runLabels.mayMergeGroups() ? new RelevantGroupSelector.Counts(counts.storedGroups(), 0, 0) : counts);
    }

    /**
     * Reads a job as if it had only the given group, including any push that was rejected before a ping or restore
     * created the group.
     */
    JobSnapshot readSingleGroup(Group group) {
        List<GroupRuns> groups = new ArrayList<>(List.of(toGroupRuns(group, GroupRuns.Presence.STORED)));
        Optional.ofNullable(view.history().refusedGroups().byKey().get(group.key()))
                .flatMap(this::toRefusedGroupRuns)
                .ifPresent(groups::add);
        String job = group.key().job();
        return buildSnapshot(
                job,
                List.of(Check.of(new CheckKey(group.key()), groups, findJobWideSettings(job), policies)),
                new RelevantGroupSelector.Counts(1, 0, 0));
    }

    private JobSnapshot buildSnapshot(String job, List<Check> checks, RelevantGroupSelector.Counts counts) {
        Optional<PushHistory> history = pushHistoryOf(job);
        return new JobSnapshot(
                job,
                checks,
                counts,
                history,
                Suppliers.memoize(() -> history.flatMap(LearnedSchedule::of)),
                counts.storedGroups() > 0 ? learnedDueTimeOf(job) : Optional.empty(),
                runCountersOf(job),
                policies.rules(),
                redactor());
    }

    private RelevantGroupSelector selectRelevantGroups(String job, int checksMax, Set<GroupRuns.Presence> unsampled) {
        RelevantGroupSelector selector = new RelevantGroupSelector(prefilter, checksMax, unsampled, action -> {
            forEachGroup(view.byKey(), job, action);
            forEachGroup(view.history().tombstones().byKey(), job, action);
            findRefusedGroups(job).forEach(each -> action.accept(each.group(), each.groupPolicy()));
        });
        forEachGroup(
                view.byKey(),
                job,
                (group, groupPolicy) -> selector.offer(group, GroupRuns.Presence.STORED, groupPolicy));
        forEachGroup(view.history().tombstones().byKey(), job, (group, groupPolicy) -> {
            GroupRuns tombstone = new GroupRuns(
                    group, group.isExpired() ? GroupRuns.Presence.EXPIRED : GroupRuns.Presence.DELETED, groupPolicy);
            // A rejected push can recreate a group without inheriting the runs in its tombstone.
            Group stored = view.byKey().get(group.key());
            boolean isRelevant = (stored == null || stored.lastRunNanos() == 0)
                    && (groupPolicy.jobPolicy().schedule().isPresent()
                            || pushHistoryOf(job).isPresent()
                            || runCountersOf(job).hasPinged()
                            || nowNanos - tombstone.lastActivityNanos() < EXPIRED_RETENTION_NANOS);
            // Before log format 13, each_group stopped expecting a deleted group.
            boolean hasEnded = !group.retainsFailures()
                    && policies.findRuleSetting(group.key(), Rule::eachGroup).orElse(false);
            if (isRelevant && !hasEnded) {
                selector.offer(group, tombstone.presence(), groupPolicy);
            }
        });
        findRefusedGroups(job).forEach(selector::alwaysInclude);
        return selector;
    }

    private List<GroupRuns> findRefusedGroups(String job) {
        RefusedGroups refusedGroups = view.history().refusedGroups();
        return refusedGroups.byKey().isEmpty()
                ? List.of()
                : refusedGroups.entriesForJob(job).stream()
                        .flatMap(entry -> toRefusedGroupRuns(entry).stream())
                        .toList();
    }

    private Optional<GroupRuns> toRefusedGroupRuns(RefusedGroups.Entry entry) {
        Group group = Placeholders.forRefusedGroup(entry);
        return entry.isExpired(nowNanos)
                ? Optional.empty()
                : Optional.of(toGroupRuns(group, GroupRuns.Presence.NEVER_STORED));
    }

    /**
     * Returns a placeholder check for each schedule that names the job but matches no group. The placeholder keeps the
     * last run time of deleted groups.
     */
    private List<Check> createPlaceholderChecks(String job, List<Check> checks) {
        List<JobPolicyFactory.ExpectedJobRule> expectingRules = policies.findRulesExpecting(job);
        Optional<Job.DeclaredSettings> pingSettings =
                findJobWideSettings(job).filter(settings -> settings.settings().expectsRuns());
        if (expectingRules.isEmpty() && pingSettings.isEmpty()) {
            return List.of();
        }
        List<GroupingKey> keys = checks.stream()
                .filter(Check::exists)
                .flatMap(check -> check.groups().stream())
                .map(GroupRuns::key)
                .toList();
        long jobLastRunNanos = TimeUnit.SECONDS.toNanos(
                pushHistoryOf(job).map(PushHistory::lastPushSeconds).orElse(0L));
        List<Check> placeholders = new ArrayList<>();
        for (JobPolicyFactory.ExpectedJobRule rule : expectingRules) {
            if (keys.stream().noneMatch(rule.selector()::matches)) {
                long last = keys.isEmpty() && expectingRules.size() == 1
                        ? jobLastRunNanos
                        : Stream.concat(
                                        findTrashedGroups(job).stream(),
                                        checks.stream().flatMap(check -> check.groups().stream()))
                                .filter(each -> rule.selector().matches(each.key()))
                                .mapToLong(each -> each.group().lastRunNanos())
                                .max()
                                .orElse(0);
                placeholders.add(
                        createPlaceholderCheck(rule.selector().commonKey(), rule.policy(), Optional.empty(), last));
            }
        }
        if (keys.isEmpty()
                && checks.stream().allMatch(check -> check.pingSettings().isPresent())) {
            pingSettings
                    .map(settings -> createPlaceholderCheck(
                            settings.key(),
                            policies.policyOf(settings.key(), settings.settings()),
                            pingSettings,
                            jobLastRunNanos))
                    .filter(check -> check.policy().scheduleOrigin() == Job.Origin.PING)
                    .ifPresent(placeholders::add);
        }
        placeholders.removeIf(check -> !isVisible(check.latestGroup().key()));
        return placeholders;
    }

    private Check createPlaceholderCheck(
            GroupingKey key, JobPolicy policy, Optional<Job.DeclaredSettings> pingSettings, long lastRunNanos) {
        Group group = Placeholders.forExpectedGroup(key, lastRunNanos);
        return new Check(
                CheckKey.of(key, policy),
                policy,
                pingSettings,
                List.of(toGroupRuns(group, GroupRuns.Presence.AWAITED)));
    }

    /** Returns the groups of a job that are only in the trash. */
    List<GroupRuns> findTrashedGroups(String job) {
        return view
                .history()
                .trash()
                .byKey()
                .valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job))
                .stream()
                .filter(each -> view.history().tombstones().byKey().get(each.key()) == null)
                .filter(each -> Optional.ofNullable(view.byKey().get(each.key()))
                        .filter(stored ->
                                GroupRuns.firstRunNanos(stored) <= each.group().lastRunNanos())
                        .isEmpty())
                .sorted(Comparator.comparingLong(each -> -each.group().lastRunNanos()))
                .limit(RunHistory.RUNS_MAX)
                .map(each -> toGroupRuns(each.group(), GroupRuns.Presence.TRASHED))
                .toList();
    }

    /** Returns every grouping key with stored data about a job, or about the check with the given key. */
    List<GroupingKey> findGroupingKeys(String job, Optional<GroupingKey> checkKey) {
        List<GroupRuns> sample = new ArrayList<>();
        selectRelevantGroups(job, RelevantGroupSelector.LATEST_MAX, Set.of()).collectInto(sample);
        CheckKeyResolver runLabels = new CheckKeyResolver(sample);
        Set<GroupingKey> keys = new TreeSet<>();
        BiConsumer<Group, GroupPolicy> collector = (group, groupPolicy) -> {
            if (checkKey.isEmpty()
                    || runLabels.resolve(group.key(), groupPolicy).matchesId(checkKey.get(), group.key())) {
                keys.add(group.key());
            }
        };
        forEachGroup(view.byKey(), job, collector);
        forEachGroup(view.history().tombstones().byKey(), job, collector);
        findRefusedGroups(job).forEach(each -> collector.accept(each.group(), each.groupPolicy()));
        findJobWideSettings(job)
                .filter(settings -> isVisible(settings.key()))
                .map(settings -> Placeholders.forExpectedGroup(settings.key(), 0))
                .ifPresent(group -> collector.accept(group, GroupPolicy.of(group, policies)));
        return List.copyOf(keys);
    }

    /** Visits the stored groups that may be failing. */
    void forEachPossiblyFailing(Consumer<Group> action) {
        forEachGroup(view.byKey(), (group, groupPolicy) -> {
            if (!groupPolicy.isFailureFree()) {
                action.accept(group);
            }
        });
        view.history()
                .refusedGroups()
                .byKey()
                .forEachEntry((key, entry) ->
                        Optional.ofNullable(view.byKey().get(key)).ifPresent(action));
    }

    private GroupRuns toGroupRuns(Group group, GroupRuns.Presence presence) {
        return new GroupRuns(group, presence, GroupPolicy.of(group, policies));
    }

    private void forEachGroup(SortedTree<GroupingKey, Group> groups, BiConsumer<Group, GroupPolicy> action) {
        for (Leaf<GroupingKey, Group> leaf : groups) {
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies).policies();
            for (int i = 0; i < leaf.size(); i++) {
                action.accept(leaf.value(i), groupPolicies.get(i));
            }
        }
    }

    private void forEachGroup(
            SortedTree<GroupingKey, Group> groups, String job, BiConsumer<Group, GroupPolicy> action) {
        if (groups.isEmpty()) {
            return;
        }
        GroupingKey first = GroupingKey.ofJob(job);
        boolean isFirstLeaf = true;
        for (Leaf<GroupingKey, Group> leaf : groups.leavesFrom(first)) {
            int from = isFirstLeaf ? leaf.ceilingIndex(first, Comparator.naturalOrder()) : 0;
            isFirstLeaf = false;
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies).policies();
            boolean fillsLeaf = leaf.key(leaf.size() - 1).job().equals(job);
            for (int i = from; i < leaf.size(); i++) {
                if (!fillsLeaf && !leaf.key(i).job().equals(job)) {
                    return;
                }
                action.accept(leaf.value(i), groupPolicies.get(i));
            }
        }
    }

    /** Returns the job-wide ping settings stored by log format 8, if any. */
    private Optional<Job.DeclaredSettings> findJobWideSettings(String job) {
        return runCountersOf(job)
                .jobWideSettings()
                .map(settings -> new Job.DeclaredSettings(
                        settings.settings(), settings.key(), settings.source(), settings.sinceNanos()));
    }

    private JobRunCounters runCountersOf(String job) {
        return Objects.requireNonNullElse(runCounters.seek(job), JobRunCounters.EMPTY);
    }

    private Optional<PushHistory> pushHistoryOf(String job) {
        return Optional.ofNullable(histories.seek(job));
    }

    private Optional<DueTime> learnedDueTimeOf(String job) {
        PushHistory pushes = histories.seek(job);
        boolean hasLapsed = pushes == null
                || (pushes.lastPushSeconds() - pushes.firstPushSeconds() < SINGLE_RUN_SECONDS
                        && now.getEpochSecond() - pushes.lastPushSeconds() > SINGLE_RUN_SECONDS);
        return hasLapsed
                ? Optional.empty()
                : histories.elementAtCursor(
                        leaf -> leaf.computeIfAbsent(LearnedDueTimes.class, LearnedDueTimes::of).dueTimes);
    }

    Redactor redactor() {
        return new Redactor(permissions);
    }

    boolean isVisible(GroupingKey key) {
        return permissions.isAllowed(Permission.SCRAPE, key);
    }

    /**
     * Returns whether the client may scrape every group of a job. This is required to see the job's push history and
     * run counters, which cover all its groups.
     */
    boolean canSeeAllGroupsOf(String job) {
        return canSeeAllJobs
                || permissions.selectors(Permission.SCRAPE).stream()
                        .anyMatch(selector -> selector.matchers().stream()
                                .allMatch(matcher -> matcher.name().equals(GroupingKey.JOB) && matcher.matches(job)));
    }

    void forEachRunCounters(BiConsumer<String, JobRunCounters> action) {
        view.history().runCounters().byJob().forEachEntry((job, counters) -> {
            if (canSeeAllGroupsOf(job)) {
                action.accept(job, counters);
            }
        });
    }
}
