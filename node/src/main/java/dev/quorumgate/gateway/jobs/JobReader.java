package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.gateway.checks.AlertLabels;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.groups.CheckKeyResolver;
import dev.quorumgate.gateway.jobs.groups.GroupPolicy;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.JobGroups;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.gateway.jobs.groups.PlaceholderChecks;
import dev.quorumgate.gateway.jobs.groups.StrayGroups;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicyFactory;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.FailureHistory;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Placeholders;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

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
    private final List<GroupSelector> visibleGroups;

    // Cursors are efficient here, because lists look up jobs in sorted order.
    private final TreeCursor<String, PushHistory> histories;
    private final TreeCursor<String, JobRunCounters> runCounters;

    /**
     * Creates a reader for a client.
     *
     * @param view the state view, filtered to the groups that the client may scrape
     */
    JobReader(StateView view, Permissions permissions, Instant now) {
        this.view = view;
        this.permissions = permissions;
        this.canSeeAllJobs = permissions.isAllowedForAll(Permission.SCRAPE);
        this.visibleGroups = canSeeAllJobs ? List.of(GroupSelector.ALL) : permissions.selectors(Permission.SCRAPE);
        this.now = now;
        this.nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        this.policies = new JobPolicyFactory(view.rules());
        this.histories = new TreeCursor<>(view.history().jobs());
        this.runCounters = new TreeCursor<>(view.history().runCounters().byJob());
    }

    /** Returns the due time of each job in a tree leaf, according to its learned interval. */
    static List<Optional<DueTime>> learnedDueTimesOf(Leaf<String, PushHistory> leaf) {
        return leaf.mapValues(
                DueTime.class,
                0,
                history ->
                        LearnedSchedule.of(history).map(schedule -> schedule.nextDueTime(history.lastPushSeconds())));
    }

    /**
     * Reads all checks of a job.
     *
     * @param hasDetails false if only the job's status is needed, which all clients with the same groups share
     */
    JobChecks read(String job, boolean hasDetails) {
        JobGroups groups = readGroups(job);
        JobSnapshot snapshot = readSnapshot(
                job, groups.storedCount(), hasDetails ? redactor() : new Redactor(permissions.withoutDetails()));
        List<Check> placeholders = new PlaceholderChecks(snapshot, groups, () -> findTrashedGroups(job))
                .create().stream()
                        .filter(check -> isVisible(check.latestGroup().key()))
                        .toList();
        return new JobChecks(snapshot, groups, placeholders, new EvaluationClock(now));
    }

    private JobGroups readGroups(String job) {
        return new JobGroups(visitor -> forEachRelevantGroup(job, visitor));
    }

    /**
     * Reads only the check of a stored group, whose cost hardly depends on the job's other groups. Returns empty if the
     * check is large, if the job has no other groups, or if they may affect its key.
     */
    @SuppressWarnings("ReferenceEquality") // adjacent groups share their policy
    Optional<CheckRuns> tryReadCheckOf(Group group) {
        String name = group.key().job();
        CheckKey checkKey = CheckKey.of(group.key(), policyOfStored(group).jobPolicy());
        long hash = checkKey.labels().hash64();
        List<GroupRuns> members = new ArrayList<>();
        List<GroupPolicy> seenPolicies = new ArrayList<>();
        int[] groupCount = {0};
        // Reading every group would cost a hundred times as much as reading its policy.
        forEachLeaf(view.byKey(), name, (leaf, from, to) -> {
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            groupCount[0] += to - from;
            GroupPolicy previous = null;
            for (int i = from; i < to; i++) {
                GroupPolicy policy = groupPolicies.get(i);
                if (policy != previous) {
                    seenPolicies.add(policy);
                    previous = policy;
                }
                if (policy.checkKeyHash() == hash && members.size() <= JobGroups.LATEST_MAX) {
                    members.add(new GroupRuns(leaf.value(i), GroupRuns.Presence.STORED, policy));
                }
            }
        });
        Optional.ofNullable(view.byKey().get(checkKey.labels()))
                .map(exact -> new GroupRuns(exact, GroupRuns.Presence.STORED, policyOfStored(exact)))
                .filter(exact -> exact.groupPolicy().checkKeyHash() == 0)
                .ifPresent(members::add);
        forEachUnstoredGroup(name, (other, presence, policy) -> {
            groupCount[0]++;
            seenPolicies.add(policy);
            if (policy.checkKeyHashOf(other.key()) == hash && members.size() <= JobGroups.LATEST_MAX) {
                members.add(new GroupRuns(other, presence, policy));
            }
        });
        if (members.isEmpty()
                || members.size() > JobGroups.LATEST_MAX
                || members.size() == groupCount[0]
                || CheckKeyResolver.isNeeded(seenPolicies)
                || StrayGroups.mayExist(seenPolicies)) {
            return Optional.empty();
        }
        JobSnapshot job = readSnapshot(name, members.size(), redactor());
        return Optional.of(new CheckRuns(job.toCheck(checkKey, members), job, new EvaluationClock(now)));
    }

    /**
     * Reads a check as if its job had only the given group, including any push that was rejected before a ping or
     * restore created the group.
     */
    CheckRuns readSingleGroup(Group group, Supplier<Duration> defaultLimit) {
        List<GroupRuns> groups =
                new ArrayList<>(List.of(new GroupRuns(group, GroupRuns.Presence.STORED, policyOfStored(group))));
        Optional.ofNullable(view.history().refusedGroups().byKey().get(group.key()))
                .flatMap(this::toRefusedGroupRuns)
                .ifPresent(groups::add);
        JobSnapshot job = readSnapshot(group.key().job(), 1, redactor()).withSeveralChecks(false);
        return new CheckRuns(
                job.toCheck(new CheckKey(group.key()), groups), job, new EvaluationClock(now), defaultLimit);
    }

    private JobSnapshot readSnapshot(String job, int storedGroups, Redactor redactor) {
        Optional<PushHistory> history = pushHistoryOf(job);
        return new JobSnapshot(
                job,
                /* hasSeveralChecks= */ true,
                storedGroups,
                history,
                Suppliers.memoize(() -> history.flatMap(LearnedSchedule::of)),
                storedGroups > 0 ? learnedDueTimeOf(job) : Optional.empty(),
                runCountersOf(job),
                view.history().pauses().filterByJob(job),
                policies,
                redactor);
    }

    /** Returns a hash of the inputs to a job's status. Of the trash, it covers only whether the job has entries. */
    long fingerprintOf(String job) {
        long[] sum = {readSnapshot(job, 1, redactor()).fingerprint() + (hasTrash(job) ? 1 : 0)};
        forEachRelevantGroup(job, (group, presence, policy) -> sum[0] += JobGroups.fingerprintOf(group, presence));
        return sum[0];
    }

    <T extends JobCache.Result> JobCache.Key<T> cacheKeyOf(Class<T> type, String job) {
        return new JobCache.Key<>(type, job, visibleGroups);
    }

    /** Returns whether a job has at most the given number of stored groups, and of group tombstones. */
    boolean hasAtMost(String job, int groups) {
        return Stream.of(view.byKey(), view.history().tombstones().byKey()).allMatch(tree -> {
            int[] count = {0};
            tree.visitFrom(GroupingKey.ofJob(job), (key, group) -> key.job().equals(job) && ++count[0] <= groups);
            return count[0] <= groups;
        });
    }

    /** Visits the stored groups of a job, the tombstones that still affect it, and its rejected groups. */
    private void forEachRelevantGroup(String job, JobGroups.Visitor visitor) {
        forEachGroup(
                view.byKey(),
                job,
                (group, groupPolicy) -> visitor.visit(group, GroupRuns.Presence.STORED, groupPolicy));
        forEachUnstoredGroup(job, visitor);
    }

    private void forEachUnstoredGroup(String job, JobGroups.Visitor visitor) {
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
                visitor.visit(group, tombstone.presence(), groupPolicy);
            }
        });
        findRefusedGroups(job).forEach(each -> visitor.visit(each.group(), each.presence(), each.groupPolicy()));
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

    boolean hasTrash(String job) {
        return StateView.hasJob(view.history().trash().byKey(), job);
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

    /** Returns every grouping key with stored data about a job, if the filter accepts it with the key of its check. */
    List<GroupingKey> findGroupingKeys(String job, BiPredicate<CheckKey, GroupingKey> filter) {
        CheckKeyResolver resolver = readGroups(job).resolver();
        Set<GroupingKey> keys = new TreeSet<>();
        BiConsumer<Group, GroupPolicy> collector = (group, groupPolicy) -> {
            if (filter.test(resolver.resolve(group.key(), groupPolicy), group.key())) {
                keys.add(group.key());
            }
        };
        forEachGroup(view.byKey(), job, collector);
        forEachGroup(view.history().tombstones().byKey(), job, collector);
        findRefusedGroups(job).forEach(each -> collector.accept(each.group(), each.groupPolicy()));
        runCountersOf(job)
                .jobWideSettings()
                .filter(settings -> isVisible(settings.key()))
                .map(settings -> Placeholders.forExpectedGroup(settings.key(), 0))
                .ifPresent(group -> collector.accept(group, GroupPolicy.of(group, policies)));
        return List.copyOf(keys);
    }

    /**
     * Returns the values that a label has in the alerts about some of a job's groups, in which a rule overrides the
     * grouping key. A job may have 100,000 groups, but they nearly always agree.
     */
    List<String> findAlertLabelValues(String job, String name, int groupsMax) {
        List<GroupingKey> keys = new ArrayList<>();
        for (SortedTree<GroupingKey, ?> tree : List.of(
                view.byKey(),
                view.history().refusedGroups().byKey(),
                view.history().tombstones().byKey())) {
            if (keys.isEmpty()) {
                tree.visitFrom(
                        GroupingKey.ofJob(job),
                        (key, any) -> key.job().equals(job) && keys.add(key) && keys.size() < groupsMax);
            }
        }
        Rules rules = policies.rules();
        if (keys.isEmpty()) {
            rules.findExpectations(job).stream()
                    .map(rule -> rule.selector().commonKey())
                    .filter(this::isVisible)
                    .limit(groupsMax)
                    .forEach(keys::add);
        }
        Set<String> values = new TreeSet<>();
        keys.forEach(key -> values.add(AlertLabels.valueOf(name, key, rules)));
        values.remove("");
        return List.copyOf(values);
    }

    private GroupRuns toGroupRuns(Group group, GroupRuns.Presence presence) {
        return new GroupRuns(group, presence, GroupPolicy.of(group, policies));
    }

    GroupPolicy policyOfStored(Group group) {
        Leaf<GroupingKey, Group> leaf =
                view.byKey().leavesFrom(group.key()).iterator().next();
        return GroupPolicy.of(leaf, policies).get(leaf.ceilingIndex(group.key(), Comparator.naturalOrder()));
    }

    private void forEachGroup(
            SortedTree<GroupingKey, Group> groups, String job, BiConsumer<Group, GroupPolicy> action) {
        forEachLeaf(groups, job, (leaf, from, to) -> {
            List<GroupPolicy> groupPolicies = GroupPolicy.of(leaf, policies);
            for (int i = from; i < to; i++) {
                action.accept(leaf.value(i), groupPolicies.get(i));
            }
        });
    }

    /** Receives the positions of a job's groups in one tree leaf. */
    private interface LeafVisitor {
        void visit(Leaf<GroupingKey, Group> leaf, int from, int to);
    }

    private static void forEachLeaf(SortedTree<GroupingKey, Group> groups, String job, LeafVisitor visitor) {
        if (groups.isEmpty()) {
            return;
        }
        GroupingKey first = GroupingKey.ofJob(job);
        boolean isFirstLeaf = true;
        for (Leaf<GroupingKey, Group> leaf : groups.leavesFrom(first)) {
            int from = isFirstLeaf ? leaf.ceilingIndex(first, Comparator.naturalOrder()) : 0;
            isFirstLeaf = false;
            int to = leaf.key(leaf.size() - 1).job().equals(job) ? leaf.size() : from;
            while (to < leaf.size() && leaf.key(to).job().equals(job)) {
                to++;
            }
            if (from < to) {
                visitor.visit(leaf, from, to);
            }
            if (to < leaf.size()) {
                return;
            }
        }
    }

    private JobRunCounters runCountersOf(String job) {
        return Objects.requireNonNullElse(runCounters.seek(job), JobRunCounters.EMPTY);
    }

    private Optional<PushHistory> pushHistoryOf(String job) {
        return Optional.ofNullable(histories.seek(job));
    }

    Optional<DueTime> learnedDueTimeOf(String job) {
        PushHistory pushes = histories.seek(job);
        boolean hasLapsed = pushes == null
                || (pushes.lastPushSeconds() - pushes.firstPushSeconds() < SINGLE_RUN_SECONDS
                        && now.getEpochSecond() - pushes.lastPushSeconds() > SINGLE_RUN_SECONDS);
        return hasLapsed ? Optional.empty() : histories.elementAtCursor(JobReader::learnedDueTimesOf);
    }

    FailureHistory failureHistory() {
        return view.history().failures();
    }

    JobPolicyFactory policies() {
        return policies;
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
        return canSeeAllJobs || permissions.isAllowedForJob(Permission.SCRAPE, job);
    }

    void forEachRunCounters(BiConsumer<String, JobRunCounters> action) {
        view.history().runCounters().byJob().forEachEntry((job, counters) -> {
            if (canSeeAllGroupsOf(job)) {
                action.accept(job, counters);
            }
        });
    }
}
