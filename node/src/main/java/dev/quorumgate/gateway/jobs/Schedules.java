package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.PushHistory;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;

/**
 * The schedules of the jobs in a view. Lists and scrapes need to know of each job when it is due. So the leaves of the view keep these times,
 * and they are computed again only near jobs that have pushed since.
 */
public final class Schedules {
    private static final long NEVER = Long.MAX_VALUE;

    private final Groups view;
    private final boolean hasExpectations;

    Schedules(Groups view) {
        this.view = view;
        this.hasExpectations = view.rules().document().list().stream()
                .anyMatch(rule -> rule.expectedEvery().isPresent());
    }

    /**
     * Returns for how long jobs have been overdue. Jobs whose groups were all deleted are not expected to push.
     *
     * @param most the number of jobs; those that became overdue last are returned
     */
    public static SortedMap<String, Duration> overdue(Groups view, Instant now, int most) {
        FirstFew<Map.Entry<String, Duration>> latest = new FirstFew<>(
                Map.Entry.<String, Duration>comparingByValue().thenComparing(Map.Entry.comparingByKey()), most);
        new Schedules(view).forEachDue((job, due) -> {
            if (now.isAfter(due) && view.hasJob(job)) {
                latest.offer(Map.entry(job, Duration.between(due, now)));
            }
        });
        SortedMap<String, Duration> overdue = new TreeMap<>();
        latest.sorted().forEach(job -> overdue.put(job.getKey(), job.getValue()));
        return overdue;
    }

    /** Returns the schedule of a job; empty if there are too few runs to judge. */
    Optional<Schedule> of(String job) {
        return expected(job)
                .or(() -> Optional.ofNullable(view.history().jobs().get(job)).flatMap(Schedule::of));
    }

    /** Returns the time in {@link #of}, but more quickly. */
    Optional<Instant> due(String job) {
        return expected(job).map(Schedule::due).or(() -> {
            TreePath<String, PushHistory> slot = view.history().jobs().slot(job);
            Leaf<String, PushHistory> leaf = slot.leaf();
            return leaf == null || slot.value() == null ? Optional.empty() : learnedDue(leaf, slot.position());
        });
    }

    private void forEachDue(BiConsumer<String, Instant> action) {
        if (hasExpectations) {
            String[] previous = {""};
            view.byKey().forEachEntry((key, group) -> {
                if (!key.job().equals(previous[0])) {
                    previous[0] = key.job();
                    due(key.job()).ifPresent(due -> action.accept(key.job(), due));
                }
            });
            return;
        }
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            for (int i = 0; i < leaf.size(); i++) {
                String job = leaf.key(i);
                learnedDue(leaf, i).ifPresent(due -> action.accept(job, due));
            }
        }
    }

    /** A push to any of the groups of a rule satisfies it for their job. Of several rules, the one that is due first counts. */
    private Optional<Schedule> expected(String job) {
        if (!hasExpectations) {
            return Optional.empty();
        }
        Rules rules = view.rules().document();
        Map<Integer, Long> lastPushByRule = new LinkedHashMap<>();
        view.byKey().visitFrom(GroupingKey.ofJob(job), (key, group) -> {
            int rule = key.job().equals(job) ? rules.positionOf(key, Rule::expectedEvery) : -1;
            if (rule >= 0 && group.pushTimeNanos() != 0) {
                lastPushByRule.merge(rule, group.pushTimeNanos(), Math::max);
            }
            return key.job().equals(job);
        });
        return lastPushByRule.entrySet().stream()
                .map(last -> Schedule.expected(
                        rules.list().get(last.getKey()).expectedEvery().orElseThrow(),
                        Instant.ofEpochSecond(0, last.getValue())))
                .min(Comparator.comparing(Schedule::due));
    }

    private static Optional<Instant> learnedDue(Leaf<String, PushHistory> leaf, int position) {
        long second = leaf.derived(long[].class, Schedules::learn)[position];
        return second == NEVER ? Optional.empty() : Optional.of(Instant.ofEpochSecond(second));
    }

    private static long[] learn(Leaf<String, PushHistory> leaf) {
        return IntStream.range(0, leaf.size())
                .mapToLong(i -> Schedule.of(leaf.value(i))
                        .map(schedule -> schedule.due().getEpochSecond())
                        .orElse(NEVER))
                .toArray();
    }
}
