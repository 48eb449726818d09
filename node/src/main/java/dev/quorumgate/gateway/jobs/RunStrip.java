package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.Due;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.runs.Pings;
import dev.quorumgate.state.runs.Processes;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.PushHistory.Pause;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the latest runs of a job. Its pushes come in bursts, and each burst is a run on all its hosts. The groups add what pings and problems say
 * about a burst, and the schedule adds the runs that were missed between two. Times are Unix seconds. For one thread, and for one use.
 */
final class RunStrip {
    static final int LENGTH = 20;

    /** A longer pause always separates two runs. */
    private static final long BURST_GAP_MAX = 3600;

    private static final int MISSES_SEARCHED_MAX = 2000;

    private final Optional<PushHistory> history;
    private final JobJudge judge;
    private final Instant now;

    /** The groups that have more to say than the history. */
    private final List<Group> groups = new ArrayList<>();

    /** Values that were pushed before the rule that they meet. */
    private final List<Fault> unrecorded = new ArrayList<>();

    private final List<Map.Entry<GroupingKey, List<Run>>> ofAbsentGroups = new ArrayList<>();

    /** The last pushes of groups, and the times from which groups have pushed without a success. */
    private final NavigableMap<Long, GroupingKey> pushers = new TreeMap<>();

    private final NavigableMap<Long, Group> unsuccessful = new TreeMap<>();

    private final NavigableMap<Long, Burst> bursts = new TreeMap<>();

    private long lastPush;
    private long gap;

    /** Before this time, some group has forgotten its failures. */
    private long horizon;

    /** A group that runs twice within a burst makes two runs of it. */
    private static final class Burst {
        final long first;
        final long last;
        final List<Cell> cells = new ArrayList<>();

        Burst(long first, long last) {
            this.first = first;
            this.last = last;
        }

        /** A long run is punctual if it has started in time. */
        long begin() {
            return cells.stream()
                    .filter(cell -> cell.durationNanos >= 0)
                    .mapToLong(cell -> seconds(cell.timeNanos - cell.durationNanos))
                    .reduce(first, Math::min);
        }
    }

    private static final class Cell {
        long timeNanos;
        long durationNanos = -1;

        @Nullable
        Supplier<String> failure;

        @Nullable
        GroupingKey group;

        private long failedAtNanos;

        /** The latest failure gives the reason. */
        void fail(long atNanos, GroupingKey key, Supplier<String> reason) {
            if (atNanos >= failedAtNanos) {
                failedAtNanos = atNanos;
                failure = reason;
                group = key;
            }
        }
    }

    RunStrip(Optional<PushHistory> history, JobJudge judge) {
        this.history = history;
        this.judge = judge;
        this.now = judge.now();
    }

    void add(Group group, GroupFacts facts) {
        lastPush = Math.max(lastPush, seconds(group.pushTimeNanos()));
        if (!group.runs().isEmpty()) {
            groups.add(group);
        }
        if (pushers.size() < LENGTH || seconds(group.pushTimeNanos()) > pushers.firstKey()) {
            pushers.put(seconds(group.pushTimeNanos()), group.key());
            if (pushers.size() > LENGTH) {
                pushers.pollFirstEntry();
            }
        }
        if (facts.lastSuccess() != 0 && unsuccessful.size() < LENGTH) {
            judge.unmetBySuccess(group, facts).ifPresent(from -> unsuccessful.put(from, group));
        }
        Fault fault = facts.fault();
        if (fault != null
                && fault.cause() == Fault.Cause.CONDITION
                && group.runs().problem().isEmpty()) {
            unrecorded.add(fault);
        }
    }

    /** The deletion of a group ends its failure, but its runs have still failed. */
    void addDeleted(Group group) {
        if (!group.runs().isEmpty()) {
            ofAbsentGroups.add(Map.entry(group.key(), group.runs().pings().ended()));
            ofAbsentGroups.add(Map.entry(group.key(), group.runs().pushes()));
        }
    }

    void add(RefusedGroups.Entry refused) {
        ofAbsentGroups.add(Map.entry(refused.key(), List.of(refused.refusal())));
    }

    Optional<Fault> lastOutput() {
        return groups.stream()
                .filter(group -> !group.runs().pings().output().isEmpty())
                .flatMap(group -> group.runs().pings().ended().stream()
                        .filter(Run::isFailure)
                        .map(run ->
                                Fault.of(group.key(), run, group.runs().pings().output())))
                .reduce(Fault::later);
    }

    /** Returns the latest warning of each kind. */
    List<Runs.Warned> warnings() {
        Map<Warning.Kind, Runs.Warned> latest = new EnumMap<>(Warning.Kind.class);
        groups.stream()
                .flatMap(group -> group.runs().warnings().stream().filter(each -> !each.isOver(group.pushTimeNanos())))
                .forEach(each -> latest.merge(
                        each.warning().kind(),
                        each,
                        BinaryOperator.maxBy(Comparator.comparingLong(Runs.Warned::timeNanos))));
        return List.copyOf(latest.values());
    }

    Optional<Instant> runningSince() {
        return groups.stream()
                .flatMap(group -> group.runs().pings().running().filter(start -> !isUnfinished(start, group)).stream())
                .map(start -> Instant.ofEpochSecond(0, start.timeNanos()))
                .min(Comparator.naturalOrder());
    }

    private boolean isUnfinished(Pings.Start start, Group group) {
        return now.getEpochSecond()
                > seconds(start.timeNanos()) + judge.runLimit(group).toSeconds();
    }

    /**
     * Returns the runs, the oldest one first.
     *
     * @param isOfOneGroup whether the expectation may be that of one group, while others have run
     */
    List<PastRun> runs(Optional<Job.Expectation> expectation, boolean isOfOneGroup) {
        gap = burstGap(expectation);
        history.ifPresentOrElse(this::addBursts, () -> {
            if (lastPush != 0) { // an import has no history
                bursts.put(lastPush, new Burst(lastPush, lastPush));
            }
        });
        addResults();
        Deque<PastRun> runs = new ArrayDeque<>();
        long next =
                now.minusNanos(1).getEpochSecond() + 1; // rounded up, so that a run is missed as soon as it is overdue
        boolean isAwaited = !isOfOneGroup
                && expectation
                        .filter(known -> !known.due().isOverdue(now)
                                && (known.cron().isEmpty()
                                        || runningSince().isPresent()
                                        || !isMissed(known, known.due(), now.getEpochSecond())))
                        .isPresent();
        for (Burst burst : bursts.descendingMap().values()) {
            if (runs.size() >= LENGTH || burst.last < horizon) {
                break;
            }
            if (burst.cells.isEmpty() && burst.first >= next && !runs.isEmpty()) {
                continue; // a push in the middle of a long run
            }
            // Without a history, the runs between the known ones may have taken place.
            if (expectation.isPresent() && (runs.isEmpty() ? !isAwaited : history.isPresent())) {
                prepend(
                        runs,
                        missed(
                                expectation.get(),
                                runs.isEmpty()
                                        ? burst.last
                                        : Math.max(burst.last, expectation.get().since()),
                                next));
            }
            prepend(runs, runsOf(burst));
            next = burst.begin();
        }
        boolean beginsWithSchedule =
                horizon == 0 && expectation.filter(known -> known.since() > 0).isPresent();
        if (runs.size() < LENGTH && beginsWithSchedule && (runs.isEmpty() ? !isAwaited : history.isPresent())) {
            prepend(runs, missed(expectation.get(), expectation.get().since(), next));
        }
        return runs.stream().skip(Math.max(0, runs.size() - LENGTH)).toList();
    }

    private void addResults() {
        groups.forEach(this::addRuns);
        ofAbsentGroups.forEach(each -> addRuns(each.getKey(), each.getValue()));
        unrecorded.forEach(fault -> fail(fault.timeNanos(), fault.key(), fault.reason()));
        unsuccessful.forEach((from, group) -> List.copyOf(
                        bursts.subMap(from, seconds(group.pushTimeNanos()) + 1).values())
                .forEach(burst -> fail(
                        TimeUnit.SECONDS.toNanos(burst.last), group.key(), "it has not renewed its last_success")));
    }

    private void fail(long timeNanos, GroupingKey key, String reason) {
        cell(burstAt(seconds(timeNanos)), 0, timeNanos).fail(timeNanos, key, () -> reason);
    }

    private static void prepend(Deque<PastRun> runs, List<PastRun> earlier) {
        for (int i = earlier.size() - 1; i >= 0; i--) {
            runs.addFirst(earlier.get(i));
        }
    }

    private long burstGap(Optional<Job.Expectation> expectation) {
        long longest = history.stream()
                .flatMap(known -> known.pauses().stream())
                .mapToLong(Pause::seconds)
                .max()
                .orElse(0);
        return Stream.concat(
                        expectation.map(Job.Expectation::schedule).stream(),
                        history.flatMap(LearnedSchedule::of).stream())
                .map(schedule -> schedule.interval().toSeconds() / 2)
                .min(Comparator.naturalOrder())
                .map(half -> Math.max(1, Math.min(half, BURST_GAP_MAX)))
                .orElse(Math.max(1, Math.min(longest / 8, BURST_GAP_MAX)));
    }

    private void addBursts(PushHistory pushes) {
        List<Pause> between =
                pushes.pauses().stream().filter(pause -> pause.seconds() >= gap).toList();
        long last = pushes.last();
        for (int i = between.size() - 1; i >= 0 && bursts.size() < LENGTH; i--) {
            bursts.put(between.get(i).end(), new Burst(between.get(i).end(), last));
            last = between.get(i).start();
        }
        if (bursts.size() < LENGTH) {
            bursts.put(pushes.first(), new Burst(pushes.first(), last));
        } else {
            horizon = bursts.firstKey();
        }
    }

    private void addRuns(Group group) {
        Runs runs = group.runs();
        addRuns(group.key(), runs.pings().ended());
        addRuns(group.key(), runs.pushes());
        addRuns(group.key(), runs.processes().runs());
        for (Pings.Start start : runs.pings().open()) {
            if (isUnfinished(start, group)) {
                fail(start.timeNanos(), group.key(), "the run never ended");
            }
        }
    }

    /** Adds the pings or the pushes of one group. */
    private void addRuns(GroupingKey key, List<Run> runs) {
        if (runs.size() == Runs.KEPT) {
            horizon = Math.max(
                    horizon,
                    seconds(
                            runs.get(0).isOfProcess()
                                    ? runs.get(0).beginNanos()
                                    : runs.get(0).timeNanos()));
        }
        long previous = -1;
        boolean hasFailed = false;
        int position = 0;
        for (Run run : runs) {
            Burst burst = burstOf(run);
            // One run can have many pushes, but only one end.
            position = burst.first != previous
                    ? 0
                    : run.isPing() || run.isFailure() != hasFailed ? position + 1 : position;
            previous = burst.first;
            hasFailed = run.isFailure();
            Cell cell = cell(burst, position, run.timeNanos());
            cell.group = cell.failure == null && cell.timeNanos == run.timeNanos() ? key : cell.group;
            if (run.startNanos() != 0) {
                cell.durationNanos = Math.max(cell.durationNanos, run.timeNanos() - run.startNanos());
            }
            if (run.isFailure() && !Processes.isOpen(run, judge.nowNanos())) {
                cell.fail(run.timeNanos(), key, () -> Fault.reasonOf(run));
            }
        }
    }

    /** The history has the first export of a process. */
    private Burst burstOf(Run run) {
        long end = seconds(run.timeNanos());
        Map.Entry<Long, Burst> before = bursts.floorEntry(end);
        return run.isOfProcess() && before != null && before.getValue().last >= seconds(run.beginNanos())
                ? before.getValue()
                : burstAt(end);
    }

    private Burst burstAt(long time) {
        Map.Entry<Long, Burst> before = bursts.floorEntry(time);
        if (before != null && time < before.getValue().last + gap) {
            return before.getValue();
        }
        Map.Entry<Long, Burst> after = bursts.higherEntry(time);
        return after != null && after.getKey() - time < gap
                ? after.getValue()
                : bursts.computeIfAbsent(time, any -> new Burst(time, time));
    }

    private static Cell cell(Burst burst, int position, long timeNanos) {
        while (burst.cells.size() <= position) {
            burst.cells.add(new Cell());
        }
        Cell cell = burst.cells.get(position);
        cell.timeNanos = Math.max(cell.timeNanos, timeNanos);
        return cell;
    }

    private List<PastRun> runsOf(Burst burst) {
        if (burst.cells.isEmpty()) {
            return List.of(new PastRun(
                    PastRun.Result.OK,
                    Instant.ofEpochSecond(burst.last),
                    Optional.empty(),
                    "",
                    Optional.ofNullable(pushers.get(burst.last))));
        }
        return burst.cells.stream()
                .sorted(Comparator.comparingLong(cell -> cell.timeNanos))
                .map(cell -> new PastRun(
                        cell.failure == null ? PastRun.Result.OK : PastRun.Result.FAILED,
                        Instant.ofEpochSecond(0, cell.timeNanos),
                        cell.durationNanos < 0 ? Optional.empty() : Optional.of(Duration.ofNanos(cell.durationNanos)),
                        cell.failure == null ? "" : cell.failure.get(),
                        Optional.ofNullable(cell.group)))
                .toList();
    }

    /** Returns the last runs that were missed between two times. A long silence is searched from its end. */
    private List<PastRun> missed(Job.Expectation expectation, long after, long before) {
        long interval = Math.max(1, expectation.schedule().interval().toSeconds());
        for (long steps = 2 * LENGTH; ; steps *= 4) {
            long from = after + Math.max(0, (before - after) / interval - steps) * interval;
            List<PastRun> missed = new ArrayList<>();
            Due due = expectation.schedule().after(from).with(expectation.grace());
            // After missed runs, the one that is due now is not awaited either.
            while ((isMissed(expectation, due, before)
                            || (!missed.isEmpty()
                                    && !expectation.due().isOverdue(now)
                                    && before >= now.getEpochSecond()
                                    && due.latest() < before))
                    && missed.size() < (expectation.schedule().isRegular() ? MISSES_SEARCHED_MAX : 1)) {
                missed.add(
                        new PastRun(PastRun.Result.MISSED, due.expectedAt(), Optional.empty(), "", Optional.empty()));
                due = expectation.schedule().after(due.expected()).with(expectation.grace());
            }
            if (from == after || missed.size() >= LENGTH) {
                return missed.subList(Math.max(0, missed.size() - LENGTH), missed.size());
            }
        }
    }

    /** The grace of a frequent cron job is longer than its pauses, and the next run does not make up for one that was left out. */
    private static boolean isMissed(Job.Expectation expectation, Due due, long nextRun) {
        return due.overdue() < nextRun
                || expectation
                        .cron()
                        .filter(cron -> cron.next(due.latest()).expected() <= nextRun)
                        .isPresent();
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
