package dev.quorumgate.jobs;

import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.PushHistory;
import dev.quorumgate.groups.Rule;
import dev.quorumgate.groups.Rules;
import dev.quorumgate.tree.Leaf;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** The schedules of all jobs. They are kept with the leaves of the view, and computed again only near jobs that have pushed since. */
public final class Schedules {
    private record OfLeaf(Map<String, Schedule> byJob) {}

    private record Expectation(String job, int rule) {}

    private Schedules() {}

    /** Returns for how long each overdue job has been overdue. Jobs whose groups were all deleted are not expected to push. */
    public static SortedMap<String, Duration> overdue(Groups view, Instant now) {
        SortedMap<String, Duration> overdue = new TreeMap<>();
        of(view).forEach((job, schedule) -> {
            if (now.isAfter(schedule.due()) && view.hasJob(job)) {
                overdue.put(job, Duration.between(schedule.due(), now));
            }
        });
        return overdue;
    }

    static Map<String, Schedule> of(Groups view) {
        Map<String, Schedule> all = new HashMap<>();
        for (Leaf<String, PushHistory> leaf : view.history().jobs()) {
            all.putAll(leaf.derived(OfLeaf.class, Schedules::learn).byJob);
        }
        if (view.rules().document().list().stream()
                .anyMatch(rule -> rule.expectedEvery().isPresent())) {
            applyRules(view, all);
        }
        return all;
    }

    /** A push to any of the groups of a rule satisfies it for their job. Of several rules, the one that is due first counts. */
    private static void applyRules(Groups view, Map<String, Schedule> schedules) {
        Rules rules = view.rules().document();
        Map<Expectation, Long> lastPushes = new LinkedHashMap<>();
        view.byKey().forEachEntry((key, group) -> {
            int rule = rules.positionOf(key, Rule::expectedEvery);
            if (rule >= 0 && group.pushTimeNanos() != 0) {
                lastPushes.merge(new Expectation(key.job(), rule), group.pushTimeNanos(), Math::max);
                schedules.remove(key.job());
            }
        });
        lastPushes.forEach((expectation, nanos) -> schedules.merge(
                expectation.job,
                Schedule.expected(
                        rules.list().get(expectation.rule).expectedEvery().orElseThrow(),
                        Instant.ofEpochSecond(0, nanos)),
                (one, other) -> one.due().isAfter(other.due()) ? other : one));
    }

    private static OfLeaf learn(Leaf<String, PushHistory> leaf) {
        Map<String, Schedule> byJob = new HashMap<>();
        for (int i = 0; i < leaf.size(); i++) {
            String job = leaf.key(i);
            Schedule.of(leaf.value(i)).ifPresent(schedule -> byJob.put(job, schedule));
        }
        return new OfLeaf(byJob);
    }
}
