package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.time.Instant;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The jobs of a view, with their states at one moment. There may be as many as groups, so they are not kept, but found again for a page. */
public final class JobList {
    /** The number of jobs before a page that are skipped at a time. */
    private static final int SKIPPED_MAX = 10_000;

    private final Source source;
    private final Map<Job.State, Integer> counts;

    private JobList(Source source, Map<Job.State, Integer> counts) {
        this.source = source;
        this.counts = counts;
    }

    /**
     * Looks at each group once.
     *
     * @param isWanted selects jobs by name
     */
    public static JobList of(Groups view, FailingGroups failing, Predicate<String> isWanted, Instant now) {
        Source source = new Source(view, new Schedules(view), failing, isWanted, now);
        Map<Job.State, Integer> counts = new EnumMap<>(Job.State.class);
        source.forEach(job -> counts.merge(job.state(), 1, Integer::sum));
        return new JobList(source, counts);
    }

    /** Returns the jobs in a state; all of them without one. */
    public JobList in(Optional<Job.State> state) {
        return state.isEmpty() ? this : new JobList(source, Map.of(state.get(), count(state.get())));
    }

    public int size() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    public int count(Job.State state) {
        return counts.getOrDefault(state, 0);
    }

    /** Returns a part of the list, in which problems come first, and then the latest pushes. */
    public List<Job> page(long offset, long limit) {
        if (offset >= size()) {
            return List.of();
        }
        Optional<Job> last = Optional.empty();
        long left = offset;
        for (; left > SKIPPED_MAX; left -= SKIPPED_MAX) {
            last = Optional.of(following(last, SKIPPED_MAX).get(SKIPPED_MAX - 1));
        }
        return following(last, (int) (left + limit)).stream()
                .skip(left)
                .map(job -> job.with(source.schedules.of(job.name())))
                .toList();
    }

    private List<Job> following(Optional<Job> last, int most) {
        FirstFew<Job> first = new FirstFew<>(Job.ORDER, most);
        source.forEach(job -> {
            if (counts.containsKey(job.state()) && (last.isEmpty() || Job.ORDER.compare(job, last.get()) > 0)) {
                first.offer(job);
            }
        });
        return first.sorted();
    }

    private record Source(
            Groups view, Schedules schedules, FailingGroups failing, Predicate<String> isWanted, Instant now) {
        /** Visits the jobs, without their schedules. */
        void forEach(Consumer<Job> action) {
            Map<String, Totals> withMissingGroups = new HashMap<>();
            failing.forEachMissing((key, failure) ->
                    withMissingGroups.computeIfAbsent(key.job(), Totals::new).add(failure));
            Totals totals = null;
            // Keys are sorted by job first.
            for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
                for (int i = 0; i < leaf.size(); i++) {
                    String job = leaf.key(i).job();
                    if (totals == null || !totals.name.equals(job)) {
                        finish(totals, action);
                        totals = Objects.requireNonNullElse(withMissingGroups.remove(job), new Totals(job));
                    }
                    totals.groups++;
                    totals.pushTimeNanos =
                            Math.max(totals.pushTimeNanos, leaf.value(i).pushTimeNanos());
                    failing.of(leaf.value(i)).ifPresent(totals::add);
                }
            }
            finish(totals, action);
            withMissingGroups.values().forEach(rest -> finish(rest, action));
        }

        private void finish(@Nullable Totals totals, Consumer<Job> action) {
            if (totals != null && isWanted.test(totals.name)) {
                action.accept(totals.job(schedules.due(totals.name), now));
            }
        }
    }

    private static final class Totals {
        final String name;
        int groups;
        int failingGroups;
        long pushTimeNanos;
        Group.Failure failure = Group.Failure.NEVER;

        Totals(String name) {
            this.name = name;
        }

        void add(Group.Failure another) {
            failingGroups++;
            failure = FailingGroups.later(failure, another);
        }

        Job job(Optional<Instant> due, Instant now) {
            Job.State state = failingGroups > 0
                    ? Job.State.FAILING
                    : due.map(time -> now.isAfter(time) ? Job.State.OVERDUE : Job.State.OK)
                            .orElse(Job.State.NEW);
            return new Job(
                    name,
                    state,
                    groups,
                    failingGroups,
                    pushTimeNanos,
                    Optional.empty(),
                    failingGroups > 0 ? Optional.of(failure) : Optional.empty());
        }
    }
}
