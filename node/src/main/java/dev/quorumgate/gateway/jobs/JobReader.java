package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreeCursor;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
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
import org.jspecify.annotations.Nullable;

/**
 * Reads a job's groups, tombstones and run history from a state view. Hides the view's trees and the client's
 * permissions from the code that evaluates jobs. Not thread-safe.
 */
final class JobReader {
    /** How long an expired group without a schedule still affects its job. A weekly job has run again by then. */
    static final long UNEXPECTED_NANOS = Duration.ofDays(8).toNanos();

    /**
     * Pushes that span less than this many seconds may be a single run. An interval learned from them is dropped after
     * the same time, so that the job does not stay overdue forever.
     */
    private static final long STRETCH_SECONDS = 3600;

    private final StateView view;
    private final Permissions client;
    private final boolean seesAll;
    private final Instant now;
    private final long nowNanos;
    private final JobPolicyFactory rules;
    private final OverduePrefilter silence;
    private final Function<String, Optional<DueTime>> learnedDues = this::learnedDue;

    // Cursors are efficient here, because lists look up jobs in sorted order.
    private final TreeCursor<String, PushHistory> histories;
    private final TreeCursor<String, JobRunCounters> ledgers;

    /**
     * The due time of each job in a tree leaf, according to its learned interval. Cached in the leaf, and recomputed
     * only after one of the leaf's jobs has pushed.
     */
    private record Learned(List<Optional<DueTime>> due) {
        static Learned of(Leaf<String, PushHistory> leaf) {
            return new Learned(IntStream.range(0, leaf.size())
                    .mapToObj(leaf::value)
                    .map(history -> LearnedSchedule.of(history).map(schedule -> schedule.after(history.last())))
                    .toList());
        }
    }

    /** Receives each scanned job. The state is null if {@link JobStateFastPath} cannot determine it. */
    interface Visitor {
        void visit(String job, Job.@Nullable State state, long lastRunNanos);
    }

    JobReader(StateView view, Permissions client, Instant now) {
        this.view = view;
        this.client = client;
        this.seesAll = client.mayAll(Permission.SCRAPE);
        this.now = now;
        this.nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        this.rules = new JobPolicyFactory(view.rules());
        this.silence = new OverduePrefilter(now);
        this.histories = new TreeCursor<>(view.history().jobs());
        this.ledgers = new TreeCursor<>(view.history().ledgers().byJob());
    }

    /**
     * Visits every job that may exist.
     *
     * @param onlyProblems true if jobs that are neither failing nor overdue may be skipped, as in a scrape
     */
    void glance(boolean onlyProblems, Visitor visitor) {
        Map<String, Boolean> others = jobsBesideStoredGroups();
        Set<String> unseen = new HashSet<>(rules.document().expectedJobs());
        unseen.addAll(onlyProblems ? overdueByHistory() : List.of());
        JobStateFastPath glance = null;
        String passedOver = "";
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            GroupPolicy.OfLeaf known = GroupPolicy.of(leaf, rules);
            // Keys are sorted by job first.
            String lastJob = leaf.key(leaf.size() - 1).job();
            if (onlyProblems && known.plainUntil() > now.getEpochSecond()) {
                passedOver = lastJob;
                if (glance != null && glance.job().equals(leaf.key(0).job())) {
                    others.put(glance.job(), true);
                }
                continue;
            }
            boolean continues = glance != null && glance.job().equals(lastJob);
            for (int i = 0; i < leaf.size(); i++) {
                if (glance == null
                        || !(continues || glance.job().equals(leaf.key(i).job()))) {
                    finish(glance, others, visitor);
                    glance = new JobStateFastPath(
                            leaf.key(i).job(), known.facts().get(i), silence);
                    unseen.remove(glance.job());
                    if (glance.job().equals(passedOver)) {
                        others.put(passedOver, true);
                    }
                }
                glance.add(leaf.value(i), known.facts().get(i));
            }
        }
        finish(glance, others, visitor);
        others.entrySet().removeIf(job -> !job.getValue() && !StateView.hasJob(view.byKey(), job.getKey()));
        unseen.addAll(others.keySet());
        unseen.forEach(job -> visitor.visit(job, null, 0));
    }

    private void finish(@Nullable JobStateFastPath glance, Map<String, Boolean> others, Visitor visitor) {
        if (glance != null) {
            String job = glance.job();
            visitor.visit(
                    job,
                    others.remove(job) == null ? glance.state(rules.naming(job), learnedDues, now) : null,
                    glance.lastRunNanos());
        }
    }

    private List<String> overdueByHistory() {
        List<String> jobs = new ArrayList<>();
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            List<Optional<DueTime>> due = leaf.derived(Learned.class, Learned::of).due;
            for (int i = 0; i < due.size(); i++) {
                if (due.get(i).isPresent() && due.get(i).get().isOverdue(now)) {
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
    private Map<String, Boolean> jobsBesideStoredGroups() {
        Map<String, Boolean> jobs = new HashMap<>();
        visit(
                view.history().gone().byKey(),
                (group, facts) -> jobs.merge(
                        group.key().job(),
                        !facts.isCalm() || facts.policy().schedule().isPresent(),
                        Boolean::logicalOr));
        view.history().refused().byKey().forEachEntry((key, entry) -> jobs.put(key.job(), true));
        if (view.history().ledgers().describedBytes() > 0) {
            view.history()
                    .ledgers()
                    .byJob()
                    .forEachEntry((job, ledger) -> ledger.description().ifPresent(any -> jobs.put(job, true)));
        }
        return jobs;
    }

    JobSnapshot read(String job, int checksMax, boolean withAllGone) {
        List<GroupRuns> groups = new ArrayList<>();
        RelevantGroupSelector.Counts counts =
                sample(job, checksMax, withAllGone).finish(groups);
        RunLabels runLabels = new RunLabels(groups);
        Optional<Job.Description> ofJob = settingsOfJob(job);
        List<Check> checks = new ArrayList<>();
        runLabels.byAddress(groups).forEach((address, members) -> checks.add(Check.of(address, members, ofJob, rules)));
        checks.sort(Comparator.comparing(check -> check.key().labels()));
        checks.addAll(awaited(job, checks));
        return facts(
                job,
                checks,
                runLabels.joinsGroups() ? new RelevantGroupSelector.Counts(counts.stored(), 0, 0) : counts);
    }

    /**
     * Reads a job as if it had only the given group, including any push that was rejected before a ping or restore
     * created the group.
     */
    JobSnapshot readAlone(Group group) {
        List<GroupRuns> groups = new ArrayList<>(List.of(runs(group, GroupRuns.Presence.STORED)));
        Optional.ofNullable(view.history().refused().byKey().get(group.key()))
                .flatMap(this::refused)
                .ifPresent(groups::add);
        String job = group.key().job();
        return facts(
                job,
                List.of(Check.of(new CheckKey(group.key()), groups, settingsOfJob(job), rules)),
                new RelevantGroupSelector.Counts(1, 0, 0));
    }

    private JobSnapshot facts(String job, List<Check> checks, RelevantGroupSelector.Counts counts) {
        Optional<PushHistory> history = history(job);
        Map<String, Optional<Schedule>> learned = new HashMap<>();
        return new JobSnapshot(
                job,
                checks,
                counts,
                history,
                () -> learned.computeIfAbsent(job, any -> history.flatMap(LearnedSchedule::of)),
                counts.stored() > 0 ? learnedDue(job) : Optional.empty(),
                ledger(job),
                rules.document());
    }

    private RelevantGroupSelector sample(String job, int checksMax, boolean withAllGone) {
        RelevantGroupSelector sample = new RelevantGroupSelector(silence, checksMax, action -> {
            visit(view.byKey(), job, action);
            visit(view.history().gone().byKey(), job, action);
            refused(job).forEach(each -> action.accept(each.group(), each.facts()));
        });
        visit(view.byKey(), job, (group, facts) -> sample.offer(group, GroupRuns.Presence.STORED, facts));
        visit(view.history().gone().byKey(), job, (group, facts) -> {
            GroupRuns gone = new GroupRuns(
                    group, group.isExpired() ? GroupRuns.Presence.EXPIRED : GroupRuns.Presence.DELETED, facts);
            // A rejected push can recreate a group without inheriting the runs in its tombstone.
            Group stored = view.byKey().get(group.key());
            boolean counts = (stored == null || stored.lastRunNanos() == 0)
                    && (facts.policy().schedule().isPresent()
                            || history(job).isPresent()
                            || nowNanos - gone.latestNanos() < UNEXPECTED_NANOS);
            if (counts && withAllGone) {
                sample.keep(gone);
            } else if (counts) {
                sample.offer(group, gone.presence(), facts);
            }
        });
        refused(job).forEach(sample::keep);
        return sample;
    }

    private List<GroupRuns> refused(String job) {
        RefusedGroups all = view.history().refused();
        return all.byKey().isEmpty()
                ? List.of()
                : all.ofJob(job).stream()
                        .flatMap(entry -> refused(entry).stream())
                        .toList();
    }

    private Optional<GroupRuns> refused(RefusedGroups.Entry entry) {
        Group group = Placeholders.refused(entry);
        return entry.isExpired(nowNanos) ? Optional.empty() : Optional.of(runs(group, GroupRuns.Presence.NEVER_STORED));
    }

    /**
     * Returns a placeholder check for each schedule that names the job but matches no group. The placeholder keeps the
     * last run time of deleted groups.
     */
    private List<Check> awaited(String job, List<Check> checks) {
        List<JobPolicyFactory.Naming> naming = rules.naming(job);
        Optional<Job.Description> stated =
                settingsOfJob(job).filter(known -> known.settings().expectsRuns());
        if (naming.isEmpty() && stated.isEmpty()) {
            return List.of();
        }
        List<GroupingKey> keys = checks.stream()
                .filter(Check::exists)
                .flatMap(check -> check.groups().stream())
                .map(GroupRuns::key)
                .toList();
        long lastOfJob =
                TimeUnit.SECONDS.toNanos(history(job).map(PushHistory::last).orElse(0L));
        List<Check> awaited = new ArrayList<>();
        for (JobPolicyFactory.Naming rule : naming) {
            if (keys.stream().noneMatch(rule.selector()::matches)) {
                long last = keys.isEmpty() && naming.size() == 1
                        ? lastOfJob
                        : trashed(job).stream()
                                .filter(each -> rule.selector().matches(each.key()))
                                .mapToLong(each -> each.group().lastRunNanos())
                                .max()
                                .orElse(0);
                awaited.add(awaited(rule.selector().commonKey(), rule.policy(), Optional.empty(), last));
            }
        }
        if (keys.isEmpty() && checks.stream().allMatch(check -> check.stated().isPresent())) {
            stated.map(known -> awaited(known.key(), rules.policyOf(known.key(), known.settings()), stated, lastOfJob))
                    .filter(check -> check.policy().origin() == Job.Origin.PING)
                    .ifPresent(awaited::add);
        }
        awaited.removeIf(check -> !maySee(check.latest().key()));
        return awaited;
    }

    private Check awaited(GroupingKey key, JobPolicy policy, Optional<Job.Description> stated, long lastRunNanos) {
        Group group = Placeholders.awaited(key, lastRunNanos);
        return new Check(CheckKey.of(key, policy), policy, stated, List.of(runs(group, GroupRuns.Presence.AWAITED)));
    }

    /** Returns the groups of a job that are only in the trash. */
    List<GroupRuns> trashed(String job) {
        return view
                .history()
                .trash()
                .byKey()
                .valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job))
                .stream()
                .filter(each -> view.history().gone().byKey().get(each.key()) == null)
                .filter(each -> Optional.ofNullable(view.byKey().get(each.key()))
                        .filter(stored ->
                                GroupRuns.firstRunNanos(stored) <= each.group().lastRunNanos())
                        .isEmpty())
                .sorted(Comparator.comparingLong(each -> -each.group().lastRunNanos()))
                .limit(RunHistory.KEPT)
                .map(each -> runs(each.group(), GroupRuns.Presence.DELETED))
                .toList();
    }

    /** Returns every grouping key with stored data about a job, or about the check with the given key. */
    List<GroupingKey> keysOf(String job, Optional<GroupingKey> address) {
        List<GroupRuns> sample = new ArrayList<>();
        sample(job, RelevantGroupSelector.LATEST_MAX, false).finish(sample);
        RunLabels runLabels = new RunLabels(sample);
        Set<GroupingKey> keys = new TreeSet<>();
        BiConsumer<Group, GroupPolicy> choose = (group, facts) -> {
            if (address.isEmpty() || runLabels.addressOf(group.key(), facts).isNamedBy(address.get(), group.key())) {
                keys.add(group.key());
            }
        };
        visit(view.byKey(), job, choose);
        visit(view.history().gone().byKey(), job, choose);
        refused(job).forEach(each -> choose.accept(each.group(), each.facts()));
        settingsOfJob(job)
                .filter(known -> maySee(known.key()))
                .map(known -> Placeholders.awaited(known.key(), 0))
                .ifPresent(group -> choose.accept(group, GroupPolicy.of(group, rules)));
        return List.copyOf(keys);
    }

    /** Visits the stored groups that may be failing. */
    void forEachTroubled(Consumer<Group> action) {
        visit(view.byKey(), (group, facts) -> {
            if (!facts.isCalm()) {
                action.accept(group);
            }
        });
        view.history()
                .refused()
                .byKey()
                .forEachEntry((key, entry) ->
                        Optional.ofNullable(view.byKey().get(key)).ifPresent(action));
    }

    private GroupRuns runs(Group group, GroupRuns.Presence presence) {
        return new GroupRuns(group, presence, GroupPolicy.of(group, rules));
    }

    private void visit(SortedTree<GroupingKey, Group> groups, BiConsumer<Group, GroupPolicy> action) {
        for (Leaf<GroupingKey, Group> leaf : groups) {
            List<GroupPolicy> facts = GroupPolicy.of(leaf, rules).facts();
            for (int i = 0; i < leaf.size(); i++) {
                action.accept(leaf.value(i), facts.get(i));
            }
        }
    }

    private void visit(SortedTree<GroupingKey, Group> groups, String job, BiConsumer<Group, GroupPolicy> action) {
        if (groups.isEmpty()) {
            return;
        }
        GroupingKey first = GroupingKey.ofJob(job);
        boolean isFirstLeaf = true;
        for (Leaf<GroupingKey, Group> leaf : groups.leavesFrom(first)) {
            int from = isFirstLeaf ? leaf.ceiling(first, Comparator.naturalOrder()) : 0;
            isFirstLeaf = false;
            List<GroupPolicy> facts = GroupPolicy.of(leaf, rules).facts();
            boolean fillsLeaf = leaf.key(leaf.size() - 1).job().equals(job);
            for (int i = from; i < leaf.size(); i++) {
                if (!fillsLeaf && !leaf.key(i).job().equals(job)) {
                    return;
                }
                action.accept(leaf.value(i), facts.get(i));
            }
        }
    }

    /** Returns the job-wide ping settings stored by log format 8, if any. */
    private Optional<Job.Description> settingsOfJob(String job) {
        return ledger(job)
                .description()
                .map(known -> new Job.Description(known.settings(), known.key(), known.source(), known.sinceNanos()));
    }

    private JobRunCounters ledger(String job) {
        return Objects.requireNonNullElse(ledgers.seek(job), JobRunCounters.EMPTY);
    }

    private Optional<PushHistory> history(String job) {
        return Optional.ofNullable(histories.seek(job));
    }

    private Optional<DueTime> learnedDue(String job) {
        PushHistory pushes = histories.seek(job);
        boolean hasLapsed = pushes == null
                || (pushes.last() - pushes.first() < STRETCH_SECONDS
                        && now.getEpochSecond() - pushes.last() > STRETCH_SECONDS);
        return hasLapsed ? Optional.empty() : histories.in(leaf -> leaf.derived(Learned.class, Learned::of).due);
    }

    boolean maySee(GroupingKey key) {
        return client.may(Permission.SCRAPE, key);
    }

    /**
     * Returns whether the client may scrape every group of a job. This is required to see the job's push history and
     * run counters, which cover all its groups.
     */
    boolean seesAllOf(String job) {
        return seesAll
                || client.selectors(Permission.SCRAPE).stream()
                        .anyMatch(selector -> selector.matchers().stream()
                                .allMatch(matcher -> matcher.name().equals(GroupingKey.JOB) && matcher.matches(job)));
    }

    void forEachLedger(BiConsumer<String, JobRunCounters> action) {
        view.history().ledgers().byJob().forEachEntry((job, ledger) -> {
            if (seesAllOf(job)) {
                action.accept(job, ledger);
            }
        });
    }
}
