package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.JobOrder.SortKey;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A sorted, pageable list of jobs and their states at a given instant. There may be as many jobs as groups, so the list
 * does not store them, but rescans the state view for a page.
 */
public final class JobList {
    /** The maximum number of jobs skipped in one scan while seeking to a page. */
    private static final int SKIPPED_MAX = 10_000;

    private static final int HEAD_LENGTH = 100;

    private final JobEvaluator evaluator;
    private final Predicate<String> nameFilter;
    private final Comparator<SortKey> order;
    private final Map<Job.State, Integer> counts;

    /** The first jobs in each state, so that the first page needs no second scan of all groups. */
    private final Map<Job.State, TopK<SortKey>> heads;

    private JobList(
            JobEvaluator evaluator,
            Predicate<String> nameFilter,
            Comparator<SortKey> order,
            Map<Job.State, Integer> counts,
            Map<Job.State, TopK<SortKey>> heads) {
        this.evaluator = evaluator;
        this.nameFilter = nameFilter;
        this.order = order;
        this.counts = counts;
        this.heads = heads;
    }

    /**
     * Creates a list with failing and overdue jobs first, scanning each group once.
     *
     * @param nameFilter selects jobs by name
     */
    public static JobList of(JobEvaluator evaluator, Predicate<String> nameFilter) {
        return of(evaluator, nameFilter, JobOrder.PROBLEMS_FIRST);
    }

    public static JobList of(JobEvaluator evaluator, Predicate<String> nameFilter, JobOrder jobOrder) {
        Comparator<SortKey> order = jobOrder.comparator();
        Map<Job.State, Integer> counts = new EnumMap<>(Job.State.class);
        Map<Job.State, TopK<SortKey>> heads = new EnumMap<>(Job.State.class);
        forEachJob(evaluator, nameFilter, (state, sortKey) -> {
            counts.merge(state, 1, Integer::sum);
            heads.computeIfAbsent(state, any -> new TopK<>(order, HEAD_LENGTH)).offer(sortKey);
        });
        return new JobList(evaluator, nameFilter, order, counts, heads);
    }

    /** Returns the jobs in the given state, or all jobs if {@code state} is empty. */
    public JobList filterByState(Optional<Job.State> state) {
        return state.isEmpty()
                ? this
                : new JobList(evaluator, nameFilter, order, Map.of(state.get(), count(state.get())), heads);
    }

    public int size() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public int count(Job.State state) {
        return counts.getOrDefault(state, 0);
    }

    /** Returns up to {@code limit} jobs, starting at {@code offset}. */
    public List<Job> page(long offset, long limit) {
        if (offset >= size()) {
            return List.of();
        }
        Optional<SortKey> last = Optional.empty();
        long toSkip = offset;
        for (; toSkip > SKIPPED_MAX; toSkip -= SKIPPED_MAX) {
            last = Optional.of(findSortKeysAfter(last, SKIPPED_MAX).get(SKIPPED_MAX - 1));
        }
        return findSortKeysAfter(last, (int) (toSkip + limit)).stream()
                .skip(toSkip)
                .map(sortKey -> evaluator.summarize(sortKey.name()))
                .toList();
    }

    private List<SortKey> findSortKeysAfter(Optional<SortKey> last, int limit) {
        if (last.isEmpty() && limit <= HEAD_LENGTH) {
            return counts.keySet().stream()
                    .flatMap(state -> Stream.ofNullable(heads.get(state)))
                    .flatMap(head -> head.toSortedList().stream())
                    .sorted(order)
                    .limit(limit)
                    .toList();
        }
        TopK<SortKey> first = new TopK<>(order, limit);
        forEachJob(evaluator, nameFilter, (state, sortKey) -> {
            if (counts.containsKey(state) && (last.isEmpty() || order.compare(sortKey, last.get()) > 0)) {
                first.offer(sortKey);
            }
        });
        return first.toSortedList();
    }

    private static void forEachJob(
            JobEvaluator evaluator, Predicate<String> nameFilter, BiConsumer<Job.State, SortKey> action) {
        JobReader.Visitor visitor = (job, fastPathState, lastRunNanos) -> {
            if (!nameFilter.test(job)) {
                return;
            }
            if (fastPathState != null) {
                action.accept(fastPathState, new SortKey(job, fastPathState.rank(), lastRunNanos, lastRunNanos));
                return;
            }
            JobEvaluation evaluation = evaluator.evaluate(job);
            if (evaluation.jobExists()) {
                Job.State state = evaluation.state();
                long lastRun = evaluation.lastRunNanos(evaluator.reader().canSeeAllGroupsOf(job));
                long since =
                        evaluation.latestFailure().map(FailureCause::timeNanos).orElse(lastRun);
                action.accept(state, new SortKey(job, state.rank(), since, lastRun));
            }
        };
        evaluator.reader().scanJobs(/* onlyProblems= */ false, visitor);
    }
}
