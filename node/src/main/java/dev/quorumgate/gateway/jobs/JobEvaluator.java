package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.StartedRuns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.select.Selection;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Evaluates the states of jobs and groups from a state view and an instant. The result depends on nothing else, so all
 * nodes agree. Not thread-safe.
 */
public final class JobEvaluator {
    /** The maximum number of checks per job that {@link #findJobWithChecks} can list. */
    public static final int PAGED_CHECKS_MAX = 5000;

    /** The number of groups up to which a job needs so little memory that requests evaluate it concurrently. */
    private static final int SMALL_JOB_GROUPS = 50;

    private final StateView view;
    private final JobReader reader;
    private final Instant now;
    private final JobCache cache;

    /** Selects the lock under which a large job is evaluated. */
    private final BiFunction<JobReader, String, Object> locks;

    /** The time limits by check key hash, because a page may list many groups of one large check. */
    private final Map<Long, Duration> defaultLimits = new HashMap<>();

    JobEvaluator(
            StateView view,
            Permissions permissions,
            Instant now,
            JobCache cache,
            BiFunction<JobReader, String, Object> locks) {
        this.view = view;
        this.reader = new JobReader(view, permissions, now);
        this.now = now;
        this.cache = cache;
        this.locks = locks;
    }

    /** Returns the named job with its checks, or empty if the job does not exist. */
    public Optional<Job> findJob(String name) {
        return findJob(name, JobDescriber.CHECKS_MAX, (position, checkKey) -> position < JobDescriber.CHECKS_MAX);
    }

    /**
     * Returns the named job with the checks that the filter selects by list position and check key, or empty if the job
     * does not exist. The filter is offered at least the first {@code listedMax} checks.
     */
    public Optional<Job> findJobWithChecks(String name, long listedMax, BiPredicate<Integer, GroupingKey> checkFilter) {
        return findJob(
                name, (int) Math.max(JobDescriber.CHECKS_MAX, Math.min(listedMax, PAGED_CHECKS_MAX)), checkFilter);
    }

    private Optional<Job> findJob(String name, int listedMax, BiPredicate<Integer, GroupingKey> checkFilter) {
        return name.isEmpty()
                ? Optional.empty()
                : withinMemoryLimit(
                        name,
                        () -> Optional.of(evaluate(name, /* hasDetails= */ true))
                                .filter(JobEvaluation::jobExists)
                                .map(evaluation -> newDescriber(evaluation).describeJob(listedMax, checkFilter)));
    }

    /** Returns the grouping keys to delete in order to retire a job, or only the check with the given key. */
    public List<GroupingKey> findKeysToRetire(String job, Optional<GroupingKey> checkKey) {
        return findKeysToRetire(job, (check, group) -> checkKey.isEmpty() || check.matchesId(checkKey.get(), group));
    }

    /** Returns the grouping keys to delete in order to retire the checks that match a selector, in all jobs. */
    public List<GroupingKey> findKeysToRetire(GroupSelector selector) throws SelectorTooExpensiveException {
        Selection selection = Selection.forRead(selector);
        Set<String> jobs = new TreeSet<>();
        for (SortedTree<GroupingKey, ?> tree : List.of(
                view.byKey(),
                view.history().tombstones().byKey(),
                view.history().refusedGroups().byKey())) {
            for (Leaf<GroupingKey, ?> leaf : tree) {
                for (int i = 0; i < leaf.size(); i++) {
                    if (selection.isSelected(leaf.key(i))) {
                        jobs.add(leaf.key(i).job());
                    }
                }
            }
        }
        return jobs.stream()
                .flatMap(job -> findKeysToRetire(job, (check, group) -> selector.matches(check.labels())).stream())
                .toList();
    }

    private List<GroupingKey> findKeysToRetire(String job, BiPredicate<CheckKey, GroupingKey> filter) {
        return withinMemoryLimit(job, () -> reader.findGroupingKeys(job, filter));
    }

    /** Returns the keys of the groups of each of a job's checks, by check key. */
    public Map<GroupingKey, List<GroupingKey>> findGroupsByCheck(String job) {
        return withinMemoryLimit(job, () -> {
            JobEvaluation evaluation = evaluate(job, /* hasDetails= */ false);
            Map<GroupingKey, List<GroupingKey>> groups = new TreeMap<>();
            evaluation.summaries().stream()
                    .filter(CheckSummary::isListed)
                    .forEach(check -> groups.put(evaluation.keyOf(check), evaluation.groupKeysOf(check)));
            return groups;
        });
    }

    /** See {@link JobReader#findAlertLabelValues}. */
    public List<String> findAlertLabelValues(String job, String name, int groupsMax) {
        return reader.findAlertLabelValues(job, name, groupsMax);
    }

    /** Returns why a stored group's last run failed, or empty if it did not fail. */
    public Optional<FailureCause> findFailure(Group group) {
        Supplier<Duration> defaultLimit =
                () -> defaultLimits.computeIfAbsent(reader.policyOfStored(group).checkKeyHashOf(group.key()), any -> {
                    CheckRuns whole = readCheckOf(group);
                    return StartedRuns.learnLimit(whole.check(), whole.job());
                });
        return ActiveFailures.findLastFailure(reader.readSingleGroup(group, defaultLimit));
    }

    /** Returns when a stored group should have run, if its check is evaluated separately and is overdue. */
    public Optional<Instant> findMissedRunTime(Group group) {
        CheckRuns check = readCheckOf(group);
        if (!check.check().latestGroup().key().equals(group.key())) {
            return Optional.empty();
        }
        // Whether a learned interval applies also depends on the job's other checks.
        Optional<ExpectedRun> expected = check.policy().usesLearnedInterval()
                        && LearnedRuns.Silence.of(check).isPresent()
                ? withinMemoryLimit(
                        group.key().job(),
                        () -> findRunInJob(check.check().key().labels()))
                : ExpectedRun.findDeclared(check);
        return expected.filter(run -> run.isPerCheck() && run.due().isOverdue(now) && !run.isExplainedByFailure())
                .map(run -> run.due().expectedAt());
    }

    private Optional<ExpectedRun> findRunInJob(GroupingKey checkKey) {
        JobEvaluation evaluation = evaluate(checkKey.job(), /* hasDetails= */ false);
        return evaluation.troubled().stream()
                .filter(check -> check.keyHash() == checkKey.hash64())
                .findFirst()
                .flatMap(check -> evaluation.expectedRunOf(evaluation.open(check)));
    }

    private CheckRuns readCheckOf(Group group) {
        String job = group.key().job();
        return reader.tryReadCheckOf(group)
                .orElseGet(() -> withinMemoryLimit(
                        job,
                        () -> reader.read(job, /* hasDetails= */ true)
                                .evaluateChecksOf(each -> each.key().equals(group.key()), Set.of())
                                .findFirst()
                                .orElseThrow()));
    }

    /** Returns the given stored groups for which {@link #findFailure} finds a failure. */
    public List<Group> selectFailing(List<Group> groups) {
        if (groups.size() <= SMALL_JOB_GROUPS) {
            return groups.stream()
                    .filter(group -> findFailure(group).isPresent())
                    .toList();
        }
        Set<GroupingKey> keys = findFailingGroupKeys();
        return groups.stream()
                .filter(group -> !keys.isEmpty() && keys.contains(group.key()))
                .toList();
    }

    /** Returns the keys of all stored groups for which {@link #findFailure} finds a failure. */
    public Set<GroupingKey> findFailingGroupKeys() {
        Set<GroupingKey> keys = new HashSet<>();
        forEachPossibleProblem((job, status) -> keys.addAll(status.failingGroups()));
        return keys;
    }

    /** Visits at least all jobs that have a failure or are overdue. */
    void forEachPossibleProblem(BiConsumer<String, JobStatus> action) {
        scanJobs(
                /* onlyProblems= */ true, (job, healthyState, lastRunNanos) -> {
                    if (healthyState == null) {
                        action.accept(job, statusOf(job));
                    }
                });
    }

    void scanJobs(boolean onlyProblems, JobScanner.Visitor visitor) {
        new JobScanner(view, reader, now).scanJobs(onlyProblems, visitor);
    }

    /** Returns a job's status, and evaluates the job only if it has changed or one of its deadlines has passed. */
    JobStatus statusOf(String job) {
        long fingerprint = reader.fingerprintOf(job);
        JobCache.Key<JobStatus> key = reader.cacheKeyOf(JobStatus.class, job);
        Supplier<Optional<JobStatus>> cached = () -> cache.find(key)
                .filter(status -> status.fingerprint() == fingerprint
                        && new EvaluationClock(now).tryReuse(status.validFromNanos(), status.validUntilNanos()));
        // Another request may evaluate the job while this one waits.
        return cached.get()
                .orElseGet(() ->
                        withinMemoryLimit(job, () -> cached.get().orElseGet(() -> updateStatus(key, fingerprint))));
    }

    private JobStatus updateStatus(JobCache.Key<JobStatus> key, long fingerprint) {
        JobEvaluation evaluation = evaluate(key.job(), /* hasDetails= */ false);
        JobStatus status =
                JobStatus.of(evaluation, fingerprint, reader.hasTrash(key.job()), reader.canSeeAllGroupsOf(key.job()));
        // A client can ask for any name.
        if (!evaluation.summaries().isEmpty()) {
            cache.put(key, status);
        }
        return status;
    }

    /** Returns a job without its checks, as shown in the job list. */
    Job summarize(String job) {
        return withinMemoryLimit(
                job,
                () -> newDescriber(evaluate(job, /* hasDetails= */ true))
                        .describeJob(1, (position, checkKey) -> false));
    }

    /** Evaluates the checks of a job that have expired or deleted groups, with all of these. */
    void evaluateTombstones(String job, Consumer<List<CheckRuns>> action) {
        Set<GroupRuns.Presence> gone = Set.of(GroupRuns.Presence.EXPIRED, GroupRuns.Presence.DELETED);
        withinMemoryLimit(job, () -> {
            action.accept(reader.read(job, /* hasDetails= */ false)
                    .evaluateChecksOf(group -> gone.contains(group.presence()), gone)
                    .toList());
            return job;
        });
    }

    private JobDescriber newDescriber(JobEvaluation evaluation) {
        return new JobDescriber(
                evaluation, reader.findTrashedGroups(evaluation.snapshot().name()), reader);
    }

    /** See {@link JobReader#read}. */
    JobEvaluation evaluate(String job, boolean hasDetails) {
        JobChecks checks = reader.read(job, hasDetails);
        return new JobEvaluation(checks, checks.summarize(cache, reader.cacheKeyOf(JobChecks.Table.class, job)));
    }

    private <T> T withinMemoryLimit(String job, Supplier<T> work) {
        if (reader.hasAtMost(job, SMALL_JOB_GROUPS)) {
            return work.get();
        }
        synchronized (locks.apply(reader, job)) {
            return work.get();
        }
    }

    public StateView view() {
        return view;
    }

    public boolean isVisible(GroupingKey key) {
        return reader.isVisible(key);
    }

    public Redactor redactor() {
        return reader.redactor();
    }

    JobReader reader() {
        return reader;
    }

    public Instant now() {
        return now;
    }
}
