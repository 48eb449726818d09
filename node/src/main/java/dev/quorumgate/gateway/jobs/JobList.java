package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.JobOrder.Place;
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

    private final JobEvaluator judge;
    private final Predicate<String> isWanted;
    private final Comparator<Place> order;
    private final Map<Job.State, Integer> counts;

    /** The first jobs in each state, so that the first page needs no second scan of all groups. */
    private final Map<Job.State, TopK<Place>> heads;

    private JobList(
            JobEvaluator judge,
            Predicate<String> isWanted,
            Comparator<Place> order,
            Map<Job.State, Integer> counts,
            Map<Job.State, TopK<Place>> heads) {
        this.judge = judge;
        this.isWanted = isWanted;
        this.order = order;
        this.counts = counts;
        this.heads = heads;
    }

    /**
     * Creates a list with failing and overdue jobs first, scanning each group once.
     *
     * @param isWanted selects jobs by name
     */
    public static JobList of(JobEvaluator judge, Predicate<String> isWanted) {
        return of(judge, isWanted, JobOrder.PROBLEMS_FIRST);
    }

    public static JobList of(JobEvaluator judge, Predicate<String> isWanted, JobOrder jobOrder) {
        Comparator<Place> order = jobOrder.comparator();
        Map<Job.State, Integer> counts = new EnumMap<>(Job.State.class);
        Map<Job.State, TopK<Place>> heads = new EnumMap<>(Job.State.class);
        forEach(judge, isWanted, (state, place) -> {
            counts.merge(state, 1, Integer::sum);
            heads.computeIfAbsent(state, any -> new TopK<>(order, HEAD_LENGTH)).offer(place);
        });
        return new JobList(judge, isWanted, order, counts, heads);
    }

    /** Returns the jobs in the given state, or all jobs if {@code state} is empty. */
    public JobList in(Optional<Job.State> state) {
        return state.isEmpty()
                ? this
                : new JobList(judge, isWanted, order, Map.of(state.get(), count(state.get())), heads);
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
        Optional<Place> last = Optional.empty();
        long left = offset;
        for (; left > SKIPPED_MAX; left -= SKIPPED_MAX) {
            last = Optional.of(following(last, SKIPPED_MAX).get(SKIPPED_MAX - 1));
        }
        return following(last, (int) (left + limit)).stream()
                .skip(left)
                .map(place -> judge.describe(place.name()))
                .toList();
    }

    private List<Place> following(Optional<Place> last, int most) {
        if (last.isEmpty() && most <= HEAD_LENGTH) {
            return counts.keySet().stream()
                    .flatMap(state -> Stream.ofNullable(heads.get(state)))
                    .flatMap(head -> head.sorted().stream())
                    .sorted(order)
                    .limit(most)
                    .toList();
        }
        TopK<Place> first = new TopK<>(order, most);
        forEach(judge, isWanted, (state, place) -> {
            if (counts.containsKey(state) && (last.isEmpty() || order.compare(place, last.get()) > 0)) {
                first.offer(place);
            }
        });
        return first.sorted();
    }

    private static void forEach(JobEvaluator judge, Predicate<String> isWanted, BiConsumer<Job.State, Place> action) {
        judge.reader()
                .glance(
                        /* onlyProblems= */ false, (job, plainState, lastRunNanos) -> {
                            if (!isWanted.test(job)) {
                                return;
                            }
                            if (plainState != null) {
                                action.accept(
                                        plainState, new Place(job, plainState.rank(), lastRunNanos, lastRunNanos));
                                return;
                            }
                            JobEvaluation verdict = judge.verdict(job);
                            if (verdict.exists()) {
                                Job.State state = verdict.state();
                                long lastRun =
                                        verdict.lastRunNanos(judge.reader().seesAllOf(job));
                                action.accept(
                                        state,
                                        new Place(
                                                job,
                                                state.rank(),
                                                verdict.latestFailure()
                                                        .map(FailureCause::timeNanos)
                                                        .orElse(lastRun),
                                                lastRun));
                            }
                        });
    }
}
