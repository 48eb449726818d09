package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Placeholders;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reconstructs the latest runs of a job or check for display. Pushes arrive in bursts, and each burst is one run across
 * all hosts. The recorded results give each burst's outcome, and the schedule adds the runs missed between bursts.
 * Times are Unix seconds. Single-use.
 */
final class RunTimeline {
    static final int LENGTH = 20;

    /** A gap between pushes of more than this many seconds always separates two runs. */
    private static final long BURST_GAP_MAX = 3600;

    private static final long PUSH_TO_PING_SECONDS = 10;
    private static final int MISSES_SEARCHED_MAX = 2000;

    private final Optional<PushHistory> history;
    private final Optional<Job.Expectation> expectation;
    private final Instant now;
    private final boolean isRunning;
    private final long gap;
    private final NavigableMap<Long, Burst> bursts = new TreeMap<>();

    private final Set<Long> reported = new HashSet<>();

    /**
     * The time before which the timeline is unreliable, because some group has evicted older failures from its history.
     */
    private long horizon;

    /**
     * Pushes that arrived close together.
     *
     * @param cells the results for each timeline bar. A burst has several bars if a check ran more than once within it
     */
    private record Burst(long first, long last, List<List<RunResult>> cells) {
        Burst(long first, long last) {
            this(first, last, new ArrayList<>());
        }

        /** Returns the earliest start time in the burst, because a long run is on time if it started on time. */
        long begin() {
            return cells.stream()
                    .flatMap(List::stream)
                    .filter(RunTimeline::hasDuration)
                    .mapToLong(report -> seconds(report.startNanos()))
                    .reduce(first, Math::min);
        }

        List<RunResult> cell(int position) {
            while (cells.size() <= position) {
                cells.add(new ArrayList<>());
            }
            return cells.get(position);
        }
    }

    RunTimeline(
            List<CheckRuns> checks, Optional<PushHistory> history, Optional<Job.Expectation> expectation, Instant now) {
        this.history = history;
        this.expectation = expectation;
        this.now = now;
        this.isRunning = checks.stream().anyMatch(check -> check.runningSince().isPresent());
        this.gap = burstGap();
        history.ifPresent(this::addBursts);
        checks.forEach(this::add);
    }

    /** Returns a check's run times, or empty if its successful pushes were not recorded. */
    static Optional<PushHistory> historyOf(CheckRuns check) {
        boolean isComplete = check.check().groups().size() > 1
                || check.reports().stream()
                        .anyMatch(report -> report.source() == RunResult.Source.PING
                                || report.source() == RunResult.Source.PROCESS);
        return isComplete
                ? Placeholders.history(check.reports().stream()
                        .map(report -> seconds(report.timeNanos()))
                        .toList())
                : check.check().latest().group().runs().times();
    }

    /**
     * Returns the timeline of a whole job, oldest run first.
     *
     * @param hasSeveral true if the job has several expected runs, so that one check may be overdue while others have
     *     run
     */
    List<PastRun> ofJob(boolean hasSeveral) {
        return runs(!hasSeveral && isAwaited(), history.isPresent());
    }

    /** Returns the timeline of one check, oldest run first. No runs count as missed before the check's first report. */
    List<PastRun> ofCheck() {
        return runs(isAwaited(), /* beginsWithSchedule= */ false);
    }

    private boolean isAwaited() {
        return expectation
                .filter(known -> !known.due().isOverdue(now)
                        && (known.cron().isEmpty() || isRunning || !isMissed(known, known.due(), now.getEpochSecond())))
                .isPresent();
    }

    /** Returns the latest reported and missed runs, oldest first. */
    private List<PastRun> runs(boolean isAwaited, boolean beginsWithSchedule) {
        List<PastRun> runs = new ArrayList<>();
        long since = expectation.map(Job.Expectation::since).orElse(0L);
        // Rounded up, so that a run is missed as soon as it is overdue.
        long next = now.minusNanos(1).getEpochSecond() + 1;
        for (Burst burst : bursts.descendingMap().values()) {
            if (runs.size() >= LENGTH || burst.last < horizon) {
                break;
            }
            if (burst.cells.isEmpty() && (reported.contains(burst.last) || (burst.first >= next && !runs.isEmpty()))) {
                continue; // part of a run whose bar is in another burst
            }
            // Without a push history, unrecorded runs may have occurred between the known runs.
            if (expectation.isPresent() && (runs.isEmpty() ? !isAwaited : history.isPresent())) {
                runs.addAll(
                        0, missed(expectation.get(), runs.isEmpty() ? burst.last : Math.max(burst.last, since), next));
            }
            runs.addAll(0, runsOf(burst));
            next = burst.begin();
        }
        if (runs.size() < LENGTH && horizon == 0 && since > 0 && (runs.isEmpty() ? !isAwaited : beginsWithSchedule)) {
            runs.addAll(0, missed(expectation.orElseThrow(), since, next));
        }
        return List.copyOf(runs.subList(Math.max(0, runs.size() - LENGTH), runs.size()));
    }

    private long burstGap() {
        long longest = history.stream()
                .flatMap(known -> known.pauses().stream())
                .mapToLong(PushHistory.Pause::seconds)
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
        List<PushHistory.Pause> between =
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

    /**
     * Adds a check's results to the timeline. Each end ping is a run, and other results join the ping of the same run,
     * if any.
     */
    private void add(CheckRuns check) {
        check.reports().stream()
                .filter(report -> report.source().hasRuns())
                .forEach(report -> reported.add(seconds(report.timeNanos())));
        check.check().groups().forEach(group -> horizon = Math.max(horizon, seconds(group.horizonNanos())));
        Map<RunResult.Source, List<RunResult>> bySource = check.reports().stream()
                .filter(report -> report.isFailure() || report.source().hasRuns())
                .collect(Collectors.groupingBy(RunResult::source));
        NavigableMap<Long, List<RunResult>> pings =
                place(check, RunResult.runs(bySource.getOrDefault(RunResult.Source.PING, List.of()), check.policy()));
        place(
                check,
                Stream.of(
                                RunResult.runs(
                                        bySource.getOrDefault(RunResult.Source.PROCESS, List.of()), check.policy()),
                                bySource.getOrDefault(RunResult.Source.CONDITION, List.of()),
                                bySource.getOrDefault(RunResult.Source.REFUSAL, List.of()))
                        .flatMap(List::stream)
                        .sorted(RunResult.OLDEST_FIRST)
                        .filter(report -> !joinsPing(report, pings))
                        .toList());
        for (RunResult stale : bySource.getOrDefault(RunResult.Source.LAST_SUCCESS, List.of())) {
            long last = burstOf(stale).first;
            bursts.subMap(Math.min(last, seconds(stale.beginNanos())), last + 1)
                    .values()
                    .forEach(burst -> burst.cell(0)
                            .add(new RunResult(
                                    stale.source(),
                                    stale.key(),
                                    0,
                                    TimeUnit.SECONDS.toNanos(burst.last),
                                    "",
                                    stale.fault(),
                                    true)));
        }
    }

    private boolean joinsPing(RunResult report, NavigableMap<Long, List<RunResult>> pings) {
        Optional<List<RunResult>> cell = Stream.of(
                        pings.ceilingEntry(report.timeNanos()), pings.floorEntry(report.timeNanos()))
                .filter(ping -> ping != null
                        && (Math.abs(seconds(ping.getKey() - report.timeNanos())) < Math.max(gap, PUSH_TO_PING_SECONDS)
                                || (ping.getKey() > report.timeNanos()
                                        && ping.getValue().get(0).beginNanos() <= report.timeNanos())))
                .map(Map.Entry::getValue)
                .findFirst();
        cell.ifPresent(reports -> reports.add(report));
        return cell.isPresent();
    }

    /**
     * Assigns results to timeline bars, and returns the bars by result time. A run can have many pushes, but only one
     * end ping.
     */
    private NavigableMap<Long, List<RunResult>> place(CheckRuns check, List<RunResult> reports) {
        Map<GroupingKey, Long> firstRuns =
                check.check().hasContainers() ? check.check().firstRuns() : Map.of();
        GroupingKey previousKey = null;
        NavigableMap<Long, List<RunResult>> cells = new TreeMap<>();
        long previous = -1;
        boolean hasFailed = false;
        int position = 0;
        for (RunResult report : reports) {
            Burst burst = burstOf(report);
            // A container that reported in an earlier run is a replica, not a retry.
            long firstRun = seconds(firstRuns.getOrDefault(report.key(), 0L));
            boolean isReplica = firstRun != 0 && firstRun < burst.first && !Objects.equals(report.key(), previousKey);
            boolean isNewRun =
                    !isReplica && (report.source() == RunResult.Source.PING || report.isFailure() != hasFailed);
            position = burst.first != previous ? 0 : position + (isNewRun ? 1 : 0);
            previousKey = report.key();
            previous = burst.first;
            hasFailed = report.isFailure();
            burst.cell(position).add(report);
            cells.put(report.timeNanos(), burst.cell(position));
        }
        return cells;
    }

    private Burst burstOf(RunResult report) {
        long time = seconds(report.timeNanos());
        Map.Entry<Long, Burst> before = bursts.floorEntry(time);
        // The push history records the first export of an OTLP process.
        if (before != null
                && (time < before.getValue().last + gap
                        || (report.source() == RunResult.Source.PROCESS
                                && before.getValue().last >= seconds(report.beginNanos())))) {
            return before.getValue();
        }
        Map.Entry<Long, Burst> after = bursts.higherEntry(time);
        return after != null && after.getKey() - time < gap
                ? after.getValue()
                : bursts.computeIfAbsent(time, any -> new Burst(time, time));
    }

    private static List<PastRun> runsOf(Burst burst) {
        return burst.cells.isEmpty()
                ? List.of(new PastRun(
                        PastRun.Result.OK,
                        Instant.ofEpochSecond(burst.last),
                        Optional.empty(),
                        "",
                        Optional.empty(),
                        "",
                        ""))
                : burst.cells.stream()
                        .map(RunTimeline::runOf)
                        .sorted(Comparator.comparing(PastRun::time))
                        .toList();
    }

    /**
     * Combines the results of one run into a {@link PastRun}, represented by the latest failure, or by the latest
     * result if none failed.
     */
    static PastRun runOf(List<RunResult> cell) {
        RunResult shown =
                Collections.max(cell, Comparator.comparing(RunResult::isFailure).thenComparing(RunResult.OLDEST_FIRST));
        FailureCause fault = shown.fault();
        return new PastRun(
                fault == null ? PastRun.Result.OK : PastRun.Result.FAILED,
                Instant.ofEpochSecond(
                        0, Collections.max(cell, RunResult.OLDEST_FIRST).timeNanos()),
                cell.stream()
                        .filter(RunTimeline::hasDuration)
                        .map(each -> Duration.ofNanos(each.timeNanos() - each.startNanos()))
                        .max(Comparator.naturalOrder()),
                fault == null ? "" : fault.reason(),
                Optional.of(shown.key()),
                Stream.concat(Stream.of(shown), cell.stream())
                        .filter(each ->
                                each.key().equals(shown.key()) && !each.host().isEmpty())
                        .map(RunResult::host)
                        .findFirst()
                        .orElse(""),
                fault == null || !shown.counts() ? "" : fault.output());
    }

    private static boolean hasDuration(RunResult report) {
        return report.startNanos() != 0 && report.source() != RunResult.Source.LAST_SUCCESS;
    }

    /** Returns the latest runs missed between two times. A long gap is searched from its end. */
    private List<PastRun> missed(Job.Expectation expectation, long after, long before) {
        long interval = Math.max(1, expectation.schedule().interval().toSeconds());
        for (long steps = 2 * LENGTH; ; steps *= 4) {
            long from = after + Math.max(0, (before - after) / interval - steps) * interval;
            List<PastRun> missed = new ArrayList<>();
            DueTime due = expectation.schedule().after(from).with(expectation.grace());
            // After missed runs, the run that is currently due also counts as missed.
            while ((isMissed(expectation, due, before)
                            || (!missed.isEmpty()
                                    && !expectation.due().isOverdue(now)
                                    && before >= now.getEpochSecond()
                                    && due.latest() < before))
                    && missed.size() < (expectation.schedule().isRegular() ? MISSES_SEARCHED_MAX : 1)) {
                missed.add(PastRun.missed(due.expectedAt(), "", Optional.empty()));
                due = expectation.schedule().after(due.expected()).with(expectation.grace());
            }
            if (from == after || missed.size() >= LENGTH) {
                return missed.subList(Math.max(0, missed.size() - LENGTH), missed.size());
            }
        }
    }

    /**
     * Returns whether a due run was missed, given when the next run occurred. A frequent cron job's grace period
     * exceeds its interval, but the next scheduled run does not make up for a skipped run.
     */
    private static boolean isMissed(Job.Expectation expectation, DueTime due, long nextRun) {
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
