package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.request.Redactor;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.JobRunCounters;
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
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the states of jobs and groups from a state view and an instant. The result depends on nothing else, so all
 * nodes agree. Not thread-safe.
 */
public final class JobEvaluator {
    /** The number of checks per job that {@link #findJobWithChecks} is guaranteed to be able to list. */
    public static final int PAGED_CHECKS_MAX = 5000;

    /**
     * Serializes job descriptions. Describing thousands of checks takes megabytes, which a nearly full heap can spare
     * for only one request.
     */
    private static final Object DESCRIBE_LOCK = new Object();

    private final StateView view;
    private final JobReader reader;
    private final Instant now;
    private final Map<GroupingKey, Duration> defaultLimits = new HashMap<>();

    /**
     * The cached evaluation of the job with the most groups. A list evaluates a job once to sort it and again to show
     * it, so caching halves the cost of a huge job.
     */
    private @Nullable JobEvaluation largestEvaluation;

    /**
     * Creates an evaluator for a client.
     *
     * @param view the state view, filtered to the groups that the client may scrape
     */
    public JobEvaluator(StateView view, Permissions permissions, Instant now) {
        this.view = view;
        this.reader = new JobReader(view, permissions, now);
        this.now = now;
    }

    /** Returns the named job with its checks, or empty if the job does not exist. */
    public Optional<Job> findJob(String name) {
        return findJob(
                name, RelevantGroupSelector.LATEST_MAX, (position, checkKey) -> position < JobDescriber.CHECKS_MAX);
    }

    /**
     * Returns the named job with the checks that the filter selects by list position and check key, or empty if the job
     * does not exist.
     */
    public Optional<Job> findJobWithChecks(String name, BiPredicate<Integer, GroupingKey> checkFilter) {
        return findJob(name, PAGED_CHECKS_MAX, checkFilter);
    }

    private Optional<Job> findJob(String name, int checksMax, BiPredicate<Integer, GroupingKey> checkFilter) {
        synchronized (DESCRIBE_LOCK) {
            return name.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new JobEvaluation(reader.read(name, checksMax, Set.of()), now))
                            .filter(JobEvaluation::jobExists)
                            .map(evaluation -> newDescriber(evaluation).describeJob(checkFilter));
        }
    }

    /** Returns the grouping keys to delete in order to retire a job, or only the check with the given key. */
    public List<GroupingKey> findKeysToRetire(String job, Optional<GroupingKey> checkKey) {
        return reader.findGroupingKeys(job, checkKey);
    }

    /** Returns why a group's last run failed, or empty if it did not fail. */
    public Optional<FailureCause> findFailure(Group group) {
        JobSnapshot snapshot = reader.readSingleGroup(group);
        return ActiveFailures.findLastFailure(
                new CheckRuns(snapshot.checks().get(0), snapshot, now, () -> defaultLimitOf(group.key())));
    }

    private Duration defaultLimitOf(GroupingKey key) {
        if (!defaultLimits.containsKey(key)) {
            JobSnapshot job = reader.read(key.job(), RelevantGroupSelector.LATEST_MAX, Set.of());
            for (Check check : job.checks()) {
                Duration limit = StartedRuns.learnLimit(check, job);
                check.groups().forEach(group -> defaultLimits.put(group.key(), limit));
            }
        }
        return defaultLimits.getOrDefault(key, JobRunCounters.FIRST_RUN_LIMIT);
    }

    /** Returns when a group should have run, if its check is evaluated separately and is overdue. */
    public Optional<Instant> findMissedRunTime(Group group) {
        return evaluate(group.key().job()).missedRuns().stream()
                .filter(each -> each.isPerCheck()
                        && each.latestCheck().check().latestGroup().key().equals(group.key()))
                .map(each -> each.due().expectedAt())
                .findAny();
    }

    /**
     * Returns the keys of all stored groups that are failing. Faster than calling {@link #findFailure} for every group.
     */
    public Set<GroupingKey> findFailingGroupKeys() {
        Set<GroupingKey> keys = new HashSet<>();
        reader.forEachPossiblyFailing(group -> findFailure(group).ifPresent(any -> keys.add(group.key())));
        return keys;
    }

    /** Returns a job without its checks, as shown in the job list. */
    Job summarize(String job) {
        return newDescriber(evaluate(job)).describeJob((position, checkKey) -> false);
    }

    private JobDescriber newDescriber(JobEvaluation evaluation) {
        String job = evaluation.snapshot().name();
        return new JobDescriber(
                evaluation, reader.findTrashedGroups(job), reader.canSeeAllGroupsOf(job), reader::isVisible);
    }

    JobEvaluation evaluate(String job) {
        if (largestEvaluation != null && largestEvaluation.snapshot().name().equals(job)) {
            return largestEvaluation;
        }
        JobEvaluation evaluation = new JobEvaluation(reader.read(job, RelevantGroupSelector.LATEST_MAX, Set.of()), now);
        if (largestEvaluation == null
                || evaluation.snapshot().counts().storedGroups()
                        > largestEvaluation.snapshot().counts().storedGroups()) {
            largestEvaluation = evaluation;
        }
        return evaluation;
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

    Instant now() {
        return now;
    }
}
