package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the states of jobs and groups from a state view and an instant. The result depends on nothing else, so all
 * nodes agree. Not thread-safe.
 */
public final class JobEvaluator {
    /** The number of checks per job that {@link #page} is guaranteed to be able to list. */
    public static final int PAGED_MAX = 5000;

    /**
     * Serializes job descriptions. Describing thousands of checks takes megabytes, which a nearly full heap can spare
     * for only one request.
     */
    private static final Object ONE_JOB_AT_A_TIME = new Object();

    private final StateView view;
    private final JobReader reader;
    private final Instant now;

    /**
     * The cached evaluation of the job with the most groups. A list evaluates a job once to sort it and again to show
     * it, so caching halves the cost of a huge job.
     */
    private @Nullable JobEvaluation largest;

    /**
     * Creates an evaluator for a client.
     *
     * @param view the state view, filtered to the groups that the client may scrape
     */
    public JobEvaluator(StateView view, Permissions client, Instant now) {
        this.view = view;
        this.reader = new JobReader(view, client, now);
        this.now = now;
    }

    /** Returns the named job with its checks, or empty if the job does not exist. */
    public Optional<Job> job(String name) {
        return job(name, RelevantGroupSelector.LATEST_MAX, (position, address) -> position < JobDescriber.CHECKS_MAX);
    }

    /**
     * Returns the named job with the checks that the filter selects by list position and check key, or empty if the job
     * does not exist.
     */
    public Optional<Job> page(String name, BiPredicate<Integer, GroupingKey> wanted) {
        return job(name, PAGED_MAX, wanted);
    }

    private Optional<Job> job(String name, int checksMax, BiPredicate<Integer, GroupingKey> wanted) {
        synchronized (ONE_JOB_AT_A_TIME) {
            return name.isEmpty()
                    ? Optional.empty()
                    : Optional.of(new JobEvaluation(reader.read(name, checksMax, /* withAllGone= */ false), now))
                            .filter(JobEvaluation::exists)
                            .map(verdict -> describer(verdict).job(wanted));
        }
    }

    /** Returns the grouping keys to delete in order to retire a job, or only the check with the given key. */
    public List<GroupingKey> keysOf(String job, Optional<GroupingKey> address) {
        return reader.keysOf(job, address);
    }

    /** Returns why a group's last run failed, or empty if it did not fail. */
    public Optional<FailureCause> faultOf(Group group) {
        JobSnapshot alone = reader.readAlone(group);
        return ActiveFailures.last(new CheckRuns(alone.checks().get(0), alone, now));
    }

    /** Returns when a group should have run, if its check is evaluated separately and is overdue. */
    public Optional<Instant> missedRunOf(Group group) {
        return verdict(group.key().job()).missing().stream()
                .filter(each ->
                        each.isOwn() && each.latest().check().latest().key().equals(group.key()))
                .map(each -> each.due().expectedAt())
                .findAny();
    }

    /** Returns the keys of all stored groups that are failing. Faster than calling {@link #faultOf} for every group. */
    public Set<GroupingKey> failingKeys() {
        Set<GroupingKey> keys = new HashSet<>();
        reader.forEachTroubled(group -> faultOf(group).ifPresent(any -> keys.add(group.key())));
        return keys;
    }

    /** Returns a job without its checks, as shown in the job list. */
    Job describe(String job) {
        return describer(verdict(job)).job((position, address) -> false);
    }

    private JobDescriber describer(JobEvaluation verdict) {
        String job = verdict.facts().name();
        return new JobDescriber(verdict, reader.trashed(job), reader.seesAllOf(job), reader::maySee);
    }

    JobEvaluation verdict(String job) {
        if (largest != null && largest.facts().name().equals(job)) {
            return largest;
        }
        JobEvaluation verdict =
                new JobEvaluation(reader.read(job, RelevantGroupSelector.LATEST_MAX, /* withAllGone= */ false), now);
        if (largest == null
                || verdict.facts().counts().stored() > largest.facts().counts().stored()) {
            largest = verdict;
        }
        return verdict;
    }

    public StateView view() {
        return view;
    }

    public boolean maySee(GroupingKey key) {
        return reader.maySee(key);
    }

    JobReader reader() {
        return reader;
    }

    Instant now() {
        return now;
    }
}
