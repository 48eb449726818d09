package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Timing;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Adds up the groups of one job to its state. For one thread, and for one use. */
final class JobTally {
    private static final int SILENT_NAMED_MAX = 20;

    private final JobJudge judge;
    private final String name;
    private int groups;
    private int failingGroups;
    private long lastRunNanos;
    private @Nullable Fault failure;

    /** The time by which the open runs have to end, in Unix seconds. */
    private long runEndsBy;

    /** The last one that ran, of the groups whose interval is learned together. */
    private @Nullable Group lastUnruled;

    /** The same for each rule with a timing. A run of any of its groups satisfies it. Most jobs need neither of these two. */
    private @Nullable Map<Integer, Group> lastByRule;

    private @Nullable List<Alone> alone;

    /** The rules that name the job, and have matched none of its groups so far. */
    private List<Integer> unmatched;

    private record Alone(Group group, GroupFacts facts) {}

    /** A due time, with its origin. The schedule takes time to learn, and most lists do not need it. */
    private record Expected(Due due, int rule, GroupingKey key, Supplier<Optional<Schedule>> schedule) {}

    JobTally(JobJudge judge, String name) {
        this.judge = judge;
        this.name = name;
        this.unmatched = judge.rules().naming(name);
    }

    String name() {
        return name;
    }

    void add(Group group, GroupFacts facts) {
        groups++;
        lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
        Fault fault = judge.faultOf(group, facts);
        if (fault != null) {
            add(fault);
        }
        if (!unmatched.isEmpty()) {
            unmatched = unmatched.stream()
                    .filter(rule -> !judge.rules().selector(rule).matches(group.key()))
                    .toList();
        }
        if (facts.isAlone()) {
            alone = alone == null ? new ArrayList<>() : alone;
            alone.add(new Alone(group, facts));
            if (facts.rule() >= 0 || facts.ownDue() != null) {
                return; // otherwise the history of the job judges it, until it has its own
            }
        }
        runEndsBy = Math.max(runEndsBy, facts.runEndsBy());
        if (facts.rule() >= 0) {
            lastByRule = lastByRule == null ? new TreeMap<>() : lastByRule;
            lastByRule.merge(facts.rule(), group, JobTally::later);
        } else {
            lastUnruled = later(lastUnruled, group);
        }
    }

    /** Adds a failing group, which need not be stored. */
    void add(Fault fault) {
        failingGroups++;
        failure = Fault.later(failure, fault);
    }

    private static Group later(@Nullable Group one, Group other) {
        return one != null && one.lastRunNanos() >= other.lastRunNanos() ? one : other;
    }

    /** Returns whether there is anything to show. A client may lack the right to see the groups that a rule expects. */
    boolean exists() {
        return groups > 0 || failingGroups > 0 || unmatched.stream().anyMatch(judge::maySee);
    }

    Optional<Fault> failure() {
        return Optional.ofNullable(failure);
    }

    /** Returns the time by which lists sort the job. */
    long latestNanos() {
        return failure == null ? lastRunNanos : failure.timeNanos();
    }

    Optional<Due> due() {
        return first().map(Expected::due);
    }

    Job.State state() {
        return state(due());
    }

    private Job.State state(Optional<Due> due) {
        if (failingGroups > 0) {
            return Job.State.FAILING;
        }
        if (due.isEmpty()) {
            return isNeverExpected() ? Job.State.OK : Job.State.NEW;
        }
        if (due.get().isOverdue(judge.now())) {
            return Job.State.OVERDUE;
        }
        return lastRunNanos == 0 && judge.history(name).isEmpty() ? Job.State.NEW : Job.State.OK;
    }

    private boolean isNeverExpected() {
        return lastUnruled == null
                && Stream.concat(
                                lastByRule == null ? Stream.empty() : lastByRule.keySet().stream(),
                                alone == null ? Stream.empty() : alone.stream().map(each -> each.facts.rule()))
                        .allMatch(rule -> rule >= 0
                                && judge.rules()
                                        .document()
                                        .list()
                                        .get(rule)
                                        .timing()
                                        .filter(Timing::isNever)
                                        .isPresent());
    }

    /** Each expectation must be met, so the one that is overdue first counts. */
    private Optional<Expected> first() {
        if (lastByRule == null && alone == null && unmatched.isEmpty()) {
            return learned();
        }
        List<Expected> all = new ArrayList<>();
        if (lastByRule != null) {
            lastByRule.forEach((rule, last) -> byRule(rule, last).ifPresent(all::add));
        }
        unmatched.forEach(rule -> withoutGroup(rule).ifPresent(all::add));
        if (all.isEmpty()) {
            learned().ifPresent(all::add);
        }
        forEachAlone((group, expected) -> all.add(expected));
        return all.stream().min(Comparator.comparingLong(expected -> expected.due.overdue()));
    }

    private Optional<Expected> learned() {
        Group last = lastUnruled;
        return last == null
                ? Optional.empty()
                : judge.learnedDue(name)
                        .map(due -> new Expected(
                                due.with(judge.rules().graceOf(last.key())).notBefore(runEndsBy),
                                -1,
                                last.key(),
                                () -> judge.learned(name)));
    }

    private Optional<Expected> byRule(int rule, Group last) {
        Optional<Schedule> schedule = judge.rules().schedule(rule);
        return schedule.flatMap(known -> judge.rules().due(known, rule, last))
                .map(due -> new Expected(due.notBefore(runEndsBy), rule, last.key(), () -> schedule));
    }

    /** A job that deletes its groups after each run has run nevertheless. */
    private Optional<Expected> withoutGroup(int rule) {
        JobRules rules = judge.rules();
        long last = groups == 0
                ? judge.history(name).map(PushHistory::last).orElse(0L)
                : judge.deletedGroups(name).stream()
                        .filter(group -> rules.selector(rule).matches(group.key()))
                        .mapToLong(group -> TimeUnit.NANOSECONDS.toSeconds(group.lastRunNanos()))
                        .max()
                        .orElse(0);
        return rules.schedule(rule)
                .filter(any -> judge.maySee(rule))
                .map(schedule -> new Expected(
                        schedule.after(Math.max(last, rules.since(rule))).with(rules.graceOf(rules.keyOf(rule))),
                        rule,
                        rules.keyOf(rule),
                        () -> Optional.of(schedule)));
    }

    /** Visits the groups that are judged by themselves, and can be judged. */
    private void forEachAlone(BiConsumer<Group, Expected> action) {
        if (alone == null) {
            return;
        }
        JobRules rules = judge.rules();
        Optional<Schedule> ofOthers = alone.stream()
                .filter(each -> each.facts.rule() < 0 && each.facts.ownDue() != null)
                .map(Alone::group)
                .reduce(JobTally::later)
                .flatMap(group -> rules.ownSchedule(group, -1));
        for (Alone each : alone) {
            Group group = each.group;
            int rule = each.facts.rule();
            Optional<Schedule> borrowed = rule >= 0 || each.facts.ownDue() != null
                    ? Optional.empty()
                    : ofOthers.filter(schedule -> fits(schedule, group));
            Optional.ofNullable(each.facts.ownDue())
                    .or(() -> borrowed.flatMap(schedule -> rules.due(schedule, rule, group)))
                    .ifPresent(due -> action.accept(
                            group,
                            new Expected(
                                    due.notBefore(each.facts.runEndsBy()),
                                    rule,
                                    group.key(),
                                    () -> borrowed.or(() -> rules.ownSchedule(group, rule)))));
        }
    }

    /** A group with too few runs is expected as often as the others, unless its own pauses are longer. */
    private static boolean fits(Schedule ofOthers, Group group) {
        return group.runs().times().stream()
                .flatMap(times -> times.pauses().stream())
                .allMatch(pause -> pause.seconds() < 2 * ofOthers.interval().toSeconds());
    }

    /** Returns the job with all details, which its groups have. */
    Job job(RunStrip strip) {
        Optional<Expected> first = first();
        Optional<Job.Expectation> expectation = first.flatMap(expected -> expected.schedule
                .get()
                .map(schedule -> new Job.Expectation(
                        schedule,
                        expected.due,
                        judge.rules().graceOf(expected.key),
                        judge.rules().since(expected.rule))));
        return new Job(
                name,
                state(first.map(Expected::due)),
                groups,
                failingGroups,
                lastRunNanos,
                expectation,
                silent(),
                failure(),
                failure().filter(fault -> !fault.output().isEmpty()).or(strip::lastOutput),
                strip.runningSince(),
                strip.runs(expectation, alone != null),
                strip.warnings());
    }

    private Job.SilentGroups silent() {
        FirstFew<Job.Silent> first = new FirstFew<>(
                Comparator.comparingLong(Job.Silent::lastRunNanos).thenComparing(Job.Silent::key), SILENT_NAMED_MAX);
        int[] count = {0};
        forEachAlone((group, expected) -> {
            if (expected.due.isOverdue(judge.now())) {
                count[0]++;
                first.offer(new Job.Silent(group.key(), group.lastRunNanos()));
            }
        });
        return new Job.SilentGroups(count[0], alone == null ? 0 : alone.size(), first.sorted());
    }
}
