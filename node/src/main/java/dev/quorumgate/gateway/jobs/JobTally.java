package dev.quorumgate.gateway.jobs;

import dev.quorumgate.common.tree.FirstFew;
import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Timing;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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

    /** A weekly job has run again by then. */
    private static final long UNEXPECTED_NANOS = Duration.ofDays(8).toNanos();

    private final JobJudge judge;
    private final String name;
    private int groups;

    private long lastRunNanos;
    private @Nullable JobFaults faults;

    /** The description of the job, if that says when it runs. */
    private final Optional<Ledger.Description> stated;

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
    record Expected(Due due, int rule, GroupingKey key, boolean isAlone, Supplier<Optional<Schedule>> schedule) {}

    JobTally(JobJudge judge, String name) {
        this.judge = judge;
        this.name = name;
        this.stated = judge.ledger(name)
                .description()
                .filter(known -> known.settings().timing().isPresent());
        this.unmatched = judge.rules().naming(name);
    }

    String name() {
        return name;
    }

    void add(Group group, GroupFacts facts) {
        groups++;
        lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
        Fault fault = judge.faultOf(group, facts);
        if (fault != null || facts.hasFailed()) {
            faults().add(new JudgedGroup(group, facts, fault));
        }
        if (!unmatched.isEmpty()) {
            unmatched = unmatched.stream()
                    .filter(rule -> !judge.rules().selector(rule).matches(group.key()))
                    .toList();
        }
        if (facts.isAlone()) {
            alone = alone == null ? new ArrayList<>() : alone;
            alone.add(new Alone(group, facts));
            if (facts.rule() >= 0 || facts.ownDue() != null || stated.isPresent()) {
                return; // otherwise the history of the job judges it, until it has its own
            }
        }
        runEndsBy = Math.max(runEndsBy, judge.runEndsBy(group, facts));
        if (facts.rule() >= 0) {
            ranBy(facts.rule(), group);
        } else {
            lastUnruled = later(lastUnruled, group);
        }
    }

    private void ranBy(int rule, Group group) {
        lastByRule = lastByRule == null ? new TreeMap<>() : lastByRule;
        lastByRule.merge(rule, group, JobTally::later);
    }

    /** Adds the refusal of a group that is not stored. */
    void add(Fault refusal) {
        faults().add(refusal);
    }

    /** Adds the groups that have expired, after all stored ones. Those of a job that nothing expects count only for a while. */
    JobTally withGone() {
        for (JudgedGroup gone : judge.goneGroups(name)) {
            Group group = gone.group();
            int rule = gone.facts().rule();
            boolean isExpected = rule >= 0 && judge.rules().schedule(rule).isPresent();
            boolean counts = isExpected
                    || judge.history(name).isPresent()
                    || stated.isPresent()
                    || judge.nowNanos() - Math.max(group.firstRunNanos(), group.lastRunNanos()) < UNEXPECTED_NANOS;
            if (counts && (group.isExpired() || groups > 0)) {
                faults().add(gone);
                lastRunNanos = Math.max(lastRunNanos, group.lastRunNanos());
                runEndsBy = Math.max(runEndsBy, judge.runEndsBy(group, gone.facts()));
                if (isExpected
                        && (groups == 0 || !gone.facts().isAlone())
                        && !(groups == 0
                                && unmatched.equals(List.of(rule))
                                && judge.rules().naming(name).size() == 1)
                        && (group.isExpired() || (lastByRule != null && lastByRule.containsKey(rule)))) {
                    ranBy(rule, group);
                    unmatched =
                            unmatched.stream().filter(other -> other != rule).toList();
                }
            }
        }
        return this;
    }

    private JobFaults faults() {
        faults = faults == null ? new JobFaults(judge, name) : faults;
        return faults;
    }

    List<JobFaults.Counted> failing() {
        return faults == null ? List.of() : faults.failing();
    }

    List<Job.Flaky> flaky() {
        return faults == null ? List.of() : faults.flaky();
    }

    private static Group later(@Nullable Group one, Group other) {
        return one != null && one.lastRunNanos() >= other.lastRunNanos() ? one : other;
    }

    /** Returns whether there is anything to show. A client may lack the right to see the groups that a rule expects. */
    boolean exists() {
        return groups > 0
                || !failing().isEmpty()
                || lastByRule != null
                || runEndsBy >= judge.now().getEpochSecond()
                || unmatched.stream().anyMatch(judge::maySee)
                || byDescription().isPresent();
    }

    Optional<Fault> failure() {
        return faults == null
                ? Optional.empty()
                : failing().stream().map(JobFaults.Counted::fault).reduce(Fault::later);
    }

    /** Returns the time by which lists sort the job. */
    long latestNanos() {
        return failing().isEmpty() ? lastRunNanos : failure().orElseThrow().timeNanos();
    }

    Optional<Due> due() {
        return first().map(Expected::due);
    }

    Job.State state() {
        return state(due());
    }

    private Job.State state(Optional<Due> due) {
        if (!failing().isEmpty()) {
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
        return stated.isPresent() || (groups > 0 && isNeverExpectedByRules());
    }

    private boolean isNeverExpectedByRules() {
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
            return stated.isPresent() ? byDescription() : learned();
        }
        return expectations().stream().min(Comparator.comparingLong(expected -> expected.due.overdue()));
    }

    /** Returns the missing runs for which no failure is the reason. */
    List<Expected> missing() {
        Map<Object, Long> silencing = silencingFailures();
        return expectations().stream()
                .filter(expected -> expected.due.isOverdue(judge.now()) && !isExplained(expected, silencing))
                .toList();
    }

    /** Returns the times of runs that hang and of refused pushes. They are listed by their groups, and by the positions of their rules. */
    private Map<Object, Long> silencingFailures() {
        Map<Object, Long> times = new HashMap<>();
        failing().stream()
                .map(JobFaults.Counted::fault)
                .filter(fault -> fault.cause() == Fault.Cause.UNFINISHED || fault.cause() == Fault.Cause.REFUSED)
                .forEach(fault -> List.<Object>of(
                                fault.key(), judge.rules().document().positionOf(fault.key(), Rule::timing))
                        .forEach(key -> times.merge(key, fault.timeNanos(), Math::max)));
        return times;
    }

    private boolean isExplained(Expected expected, Map<Object, Long> silencing) {
        Group last = expected.rule < 0 ? lastUnruled : lastByRule == null ? null : lastByRule.get(expected.rule);
        return expected.isAlone
                ? silencing.containsKey(expected.key)
                : silencing.getOrDefault(expected.rule, -1L) >= (last == null ? lastRunNanos : last.lastRunNanos());
    }

    private List<Expected> expectations() {
        List<Expected> all = new ArrayList<>();
        if (lastByRule != null) {
            lastByRule.forEach((rule, last) -> byRule(rule, last).ifPresent(all::add));
        }
        unmatched.forEach(rule -> withoutGroup(rule).ifPresent(all::add));
        if (stated.isPresent()) {
            byDescription().ifPresent(all::add);
        } else if (all.isEmpty()) {
            learned().ifPresent(all::add);
        }
        forEachAlone((group, expected) -> all.add(expected));
        return all;
    }

    /** A job that has stated its schedule is expected even without groups, unless a rule has another one for it. */
    private Optional<Expected> byDescription() {
        return stated.filter(known -> lastUnruled != null
                        || (groups == 0
                                && judge.maySee(known.key())
                                && judge.rules().document().positionOf(known.key(), Rule::timing) < 0))
                .flatMap(known -> {
                    GroupingKey key = lastUnruled != null ? lastUnruled.key() : known.key();
                    long ran = lastByRule == null
                            ? judge.history(name).map(PushHistory::last).orElse(0L)
                            : 0;
                    long last = Math.max(
                            ran,
                            TimeUnit.NANOSECONDS.toSeconds(Math.max(
                                    known.sinceNanos(), lastUnruled == null ? 0 : lastUnruled.lastRunNanos())));
                    Optional<Schedule> schedule = judge.scheduleOf(name, -1);
                    return schedule.map(each -> ofJob(each.after(last), -1, key, () -> schedule));
                });
    }

    private Expected ofJob(Due due, int rule, GroupingKey key, Supplier<Optional<Schedule>> schedule) {
        return new Expected(due.with(judge.graceOf(key)).notBefore(runEndsBy), rule, key, false, schedule);
    }

    private Optional<Expected> learned() {
        Group last = lastUnruled;
        return last == null
                ? Optional.empty()
                : judge.learnedDue(name).map(due -> ofJob(due, -1, last.key(), () -> judge.scheduleOf(name, -1)));
    }

    private Optional<Expected> byRule(int rule, Group last) {
        Optional<Schedule> schedule = judge.rules().schedule(rule);
        return schedule.flatMap(known -> judge.rules().due(known, rule, last))
                .map(due -> ofJob(due, rule, last.key(), () -> schedule));
    }

    /** A job that deletes its groups after each run has run nevertheless. */
    private Optional<Expected> withoutGroup(int rule) {
        JobRules rules = judge.rules();
        long last = groups == 0 && rules.naming(name).size() == 1
                ? judge.history(name).map(PushHistory::last).orElse(0L)
                : judge.deletedGroups(name).stream()
                        .filter(group -> rules.selector(rule).matches(group.key()))
                        .mapToLong(group -> TimeUnit.NANOSECONDS.toSeconds(group.lastRunNanos()))
                        .max()
                        .orElse(0);
        long from = last == 0 ? rules.appliedAt(rule) : Math.max(last, rules.since(rule));
        return rules.schedule(rule)
                .filter(any -> from != 0 && judge.maySee(rule))
                .map(schedule -> ofJob(schedule.after(from), rule, rules.keyOf(rule), () -> Optional.of(schedule)));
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
            Optional<Schedule> borrowed = rule >= 0 || each.facts.ownDue() != null || stated.isPresent()
                    ? Optional.empty()
                    : ofOthers.filter(schedule -> fits(schedule, group));
            judge.ownDue(group, each.facts)
                    .or(() -> borrowed.flatMap(schedule -> rules.due(schedule, rule, group)))
                    .ifPresent(due -> action.accept(
                            group,
                            new Expected(
                                    due.with(judge.graceOf(group.key())).notBefore(judge.runEndsBy(group, each.facts)),
                                    rule,
                                    group.key(),
                                    true,
                                    () -> stated.isPresent()
                                            ? judge.scheduleOf(name, rule)
                                            : borrowed.or(() -> rules.ownSchedule(group, rule)))));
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
                        judge.graceOf(expected.key),
                        since(expected),
                        expected.rule < 0 && stated.isPresent(),
                        isExplained(expected, silencingFailures()))));
        Absences absences = new Absences(judge, strip.runs(expectation, alone != null));
        expectation.ifPresent(known -> forEachAlone((group, expected) ->
                absences.add(group, expected, known.schedule().interval())));
        return new Job(
                name,
                state(first.map(Expected::due)),
                groups,
                failing().size(),
                groups > 0 || lastRunNanos != 0 || !judge.seesAllOf(name)
                        ? lastRunNanos
                        : TimeUnit.SECONDS.toNanos(
                                judge.history(name).map(PushHistory::last).orElse(0L)),
                expectation,
                silent(),
                failure(),
                failure().filter(fault -> !fault.output().isEmpty()).or(strip::lastOutput),
                strip.runningSince(),
                absences.runs(),
                strip.warnings(),
                flaky().stream().limit(SILENT_NAMED_MAX).toList(),
                judge.ledger(name).description().filter(known -> judge.maySee(known.key())));
    }

    private long since(Expected expected) {
        if (expected.rule < 0) {
            return TimeUnit.NANOSECONDS.toSeconds(
                    stated.map(Ledger.Description::sinceNanos).orElse(0L));
        }
        return groups == 0 && judge.history(name).isEmpty()
                ? judge.rules().appliedAt(expected.rule)
                : judge.rules().since(expected.rule);
    }

    private Job.SilentGroups silent() {
        FirstFew<Job.Silent> first = new FirstFew<>(
                Comparator.comparingLong(Job.Silent::lastRunNanos).thenComparing(Job.Silent::key), SILENT_NAMED_MAX);
        int[] count = {0};
        Map<Object, Long> silencing = silencingFailures();
        forEachAlone((group, expected) -> {
            if (expected.due.isOverdue(judge.now()) && !isExplained(expected, silencing)) {
                count[0]++;
                first.offer(new Job.Silent(group.key(), group.lastRunNanos()));
            }
        });
        return new Job.SilentGroups(count[0], alone == null ? 0 : alone.size(), first.sorted());
    }
}
