package dev.quorumgate.gateway.jobs;

import com.google.common.collect.Maps;
import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.JobOrder.SortKey;
import dev.quorumgate.gateway.jobs.model.StateFilter;
import java.util.Collections;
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

    /** The number of named jobs up to which reading each is cheaper than scanning all groups. */
    private static final int READ_BY_NAME_MAX = 100;

    /**
     * Selects jobs by name.
     *
     * @param candidates the only jobs that need to be read, or empty to scan all
     */
    private record Filter(Optional<List<String>> candidates, Predicate<String> names) {}

    private final JobEvaluator evaluator;
    private final Filter filter;
    private final Comparator<SortKey> order;
    private final Map<Job.State, Integer> counts;

    /** The first jobs in each state, so that the first page needs no second scan of all groups. */
    private final Map<Job.State, TopK<SortKey>> heads;

    private JobList(
            JobEvaluator evaluator,
            Filter filter,
            Comparator<SortKey> order,
            Map<Job.State, Integer> counts,
            Map<Job.State, TopK<SortKey>> heads) {
        this.evaluator = evaluator;
        this.filter = filter;
        this.order = order;
        this.counts = counts;
        this.heads = heads;
    }

    /**
     * Creates a list, scanning each group once.
     *
     * @param nameFilter selects jobs by name
     */
    public static JobList of(JobEvaluator evaluator, Predicate<String> nameFilter, JobOrder jobOrder) {
        return of(evaluator, new Filter(Optional.empty(), nameFilter), jobOrder);
    }

    /**
     * Creates a list of the named jobs that exist.
     *
     * @param names distinct job names, in natural order
     */
    public static JobList ofNames(JobEvaluator evaluator, List<String> names, JobOrder jobOrder) {
        Filter filter = new Filter(
                Optional.of(names).filter(any -> names.size() <= READ_BY_NAME_MAX),
                name -> Collections.binarySearch(names, name) >= 0);
        return of(evaluator, filter, jobOrder);
    }

    private static JobList of(JobEvaluator evaluator, Filter filter, JobOrder jobOrder) {
        Comparator<SortKey> order = jobOrder.comparator();
        Map<Job.State, Integer> counts = new EnumMap<>(Job.State.class);
        Map<Job.State, TopK<SortKey>> heads = new EnumMap<>(Job.State.class);
        forEachJob(evaluator, filter, (state, sortKey) -> {
            counts.merge(state, 1, Integer::sum);
            heads.computeIfAbsent(state, any -> new TopK<>(order, HEAD_LENGTH)).offer(sortKey);
        });
        return new JobList(evaluator, filter, order, counts, heads);
    }

    /** Returns the jobs in the given states, or all jobs if {@code states} is empty. */
    public JobList filterByState(Optional<StateFilter> states) {
        return states.isEmpty()
                ? this
                : new JobList(evaluator, filter, order, Maps.filterKeys(counts, states.get()::matches), heads);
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
        forEachJob(evaluator, filter, (state, sortKey) -> {
            if (counts.containsKey(state) && (last.isEmpty() || order.compare(sortKey, last.get()) > 0)) {
                first.offer(sortKey);
            }
        });
        return first.toSortedList();
    }

    private static void forEachJob(JobEvaluator evaluator, Filter filter, BiConsumer<Job.State, SortKey> action) {
        JobScanner.Visitor visitor = (job, healthyState, lastRunNanos) -> {
            if (!filter.names.test(job)) {
                return;
            }
            if (healthyState != null) {
                action.accept(healthyState, new SortKey(job, healthyState.rank(), lastRunNanos, lastRunNanos));
                return;
            }
            JobStatus status = evaluator.statusOf(job);
            long since = status.failure().map(FailureCause::timeNanos).orElse(status.lastRunNanos());
            status.state()
                    .ifPresent(state ->
                            action.accept(state, new SortKey(job, state.rank(), since, status.lastRunNanos())));
        };
        filter.candidates.ifPresentOrElse(
                jobs -> jobs.forEach(job -> visitor.visit(job, null, 0)),
                () -> evaluator.scanJobs(/* onlyProblems= */ false, visitor));
    }
}
