package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Placeholders;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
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
import org.jspecify.annotations.Nullable;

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
    private final long burstGapSeconds;
    private final NavigableMap<Long, Burst> bursts = new TreeMap<>();

    private final Set<Long> resultTimes = new HashSet<>();
    private final List<CheckRuns> checks;

    /**
     * The time before which the timeline is unreliable, because some group has evicted older failures from its history.
     */
    private long cutoffSeconds;

    /**
     * Pushes that arrived close together.
     *
     * @param bars the results for each timeline bar. A burst has several bars if a check ran more than once within it
     */
    private record Burst(long firstPush, long lastPush, List<List<RunResult>> bars) {
        Burst(long firstPush, long lastPush) {
            this(firstPush, lastPush, new ArrayList<>());
        }

        /** Returns the earliest start time in the burst, because a long run is on time if it started on time. */
        long earliestStart() {
            return bars.stream()
                    .flatMap(List::stream)
                    .filter(RunTimeline::hasDuration)
                    .mapToLong(result -> toSeconds(result.startNanos()))
                    .reduce(firstPush, Math::min);
        }

        List<RunResult> getOrCreateBar(int position) {
            while (bars.size() <= position) {
                bars.add(new ArrayList<>());
            }
            return bars.get(position);
        }
    }

    RunTimeline(
            List<CheckRuns> checks, Optional<PushHistory> history, Optional<Job.Expectation> expectation, Instant now) {
        this.checks = checks;
        this.history = history;
        this.expectation = expectation;
        this.now = now;
        this.isRunning = checks.stream()
                .anyMatch(check -> check.startedRuns().runningSince().isPresent());
        this.burstGapSeconds = burstGapSeconds(history, expectation.map(Job.Expectation::schedule));
        history.ifPresent(this::addBursts);
        checks.forEach(this::addResults);
    }

    /** Returns a check's run times, or empty if its successful pushes were not recorded. */
    static Optional<PushHistory> pushHistoryOf(CheckRuns check) {
        boolean isComplete = check.check().groups().size() > 1
                || check.results().stream()
                        .anyMatch(result -> result.source() == RunResult.Source.PING
                                || result.source() == RunResult.Source.PROCESS);
        return isComplete
                ? Placeholders.buildPushHistory(check.results().stream()
                        .map(result -> toSeconds(result.timeNanos()))
                        .toList())
                : Optional.empty();
    }

    /**
     * Returns the timeline of a whole job, oldest run first.
     *
     * @param hasSeveralExpected true if the job has several expected runs, so that one check may be overdue while
     *     others have run
     */
    List<PastRun> buildForJob(boolean hasSeveralExpected) {
        return buildRuns(!hasSeveralExpected && isNextRunPending(), history.isPresent());
    }

    /** Returns the timeline of one check, oldest run first. No runs count as missed before the check's first report. */
    List<PastRun> buildForCheck() {
        return buildRuns(isNextRunPending(), /* beginsWithSchedule= */ false);
    }

    private boolean isNextRunPending() {
        return expectation
                .filter(expected -> !expected.due().isOverdue(now)
                        && (expected.cron().isEmpty()
                                || isRunning
                                || !isMissed(expected, expected.due(), now.getEpochSecond())))
                .isPresent();
    }

    /** Returns the latest reported and missed runs, oldest first. */
    private List<PastRun> buildRuns(boolean isNextRunPending, boolean beginsWithSchedule) {
        List<PastRun> runs = new ArrayList<>();
        long since = expectation.map(Job.Expectation::sinceSeconds).orElse(0L);
        // Rounded up, so that a run is missed as soon as it is overdue.
        long next = now.minusNanos(1).getEpochSecond() + 1;
        boolean isLatest = true;
        for (Burst burst : bursts.descendingMap().values()) {
            if (runs.size() >= LENGTH || burst.lastPush < cutoffSeconds) {
                break;
            }
            if (burst.bars.isEmpty()
                    && (resultTimes.contains(burst.lastPush) || (burst.firstPush >= next && !isLatest))) {
                continue; // part of a run whose bar is in another burst
            }
            // Without a push history, unrecorded runs may have occurred between the known runs.
            if (expectation.isPresent() && (isLatest ? !isNextRunPending : history.isPresent())) {
                runs.addAll(
                        0,
                        findMissedRuns(
                                expectation.get(), isLatest ? burst.lastPush : Math.max(burst.lastPush, since), next));
            }
            runs.addAll(0, toPastRuns(burst));
            next = burst.earliestStart();
            isLatest = false;
        }
        if (runs.size() < LENGTH
                && cutoffSeconds == 0
                && since > 0
                && (isLatest ? !isNextRunPending : beginsWithSchedule)) {
            runs.addAll(0, findMissedRuns(expectation.orElseThrow(), since, next));
        }
        return List.copyOf(runs.subList(Math.max(0, runs.size() - LENGTH), runs.size()));
    }

    /** Returns the gap between pushes from which they belong to different runs. */
    static long burstGapSeconds(Optional<PushHistory> history, Optional<Schedule> expected) {
        long longest = history.stream()
                .flatMap(pushes -> pushes.gaps().stream())
                .mapToLong(PushHistory.Gap::seconds)
                .max()
                .orElse(0);
        return Stream.concat(expected.stream(), history.flatMap(LearnedSchedule::of).stream())
                .map(schedule -> schedule.interval().toSeconds() / 2)
                .min(Comparator.naturalOrder())
                .map(half -> Math.max(1, Math.min(half, BURST_GAP_MAX)))
                .orElse(Math.max(1, Math.min(longest / 8, BURST_GAP_MAX)));
    }

    private void addBursts(PushHistory pushes) {
        List<PushHistory.Gap> gaps = pushes.gaps().stream()
                .filter(pause -> pause.seconds() >= burstGapSeconds)
                .toList();
        long last = pushes.lastPushSeconds();
        for (int i = gaps.size() - 1; i >= 0 && bursts.size() < LENGTH; i--) {
            bursts.put(gaps.get(i).end(), new Burst(gaps.get(i).end(), last));
            last = gaps.get(i).start();
        }
        if (bursts.size() < LENGTH) {
            bursts.put(pushes.firstPushSeconds(), new Burst(pushes.firstPushSeconds(), last));
        } else {
            cutoffSeconds = bursts.firstKey();
        }
    }

    /**
     * Adds a check's results to the timeline. Each end ping is a run, and other results join the ping of the same run,
     * if any.
     */
    private void addResults(CheckRuns check) {
        check.results().stream()
                .filter(result -> result.source().countsAsRun())
                .forEach(result -> resultTimes.add(toSeconds(result.timeNanos())));
        check.check()
                .groups()
                .forEach(group -> cutoffSeconds = Math.max(cutoffSeconds, toSeconds(group.evictedBeforeNanos())));
        Map<GroupingKey, GroupRuns> started = new HashMap<>();
        check.check().groups().stream()
                .filter(group -> !group.pings().openStarts().isEmpty())
                .forEach(group -> started.put(group.key(), group));
        Map<RunResult.Source, List<RunResult>> bySource = check.results().stream()
                .filter(result -> result.isFailure() || isSuccessfulRun(result, started.get(result.key())))
                .collect(Collectors.groupingBy(RunResult::source));
        NavigableMap<Long, List<RunResult>> pings = assignToBars(
                check,
                RunResult.mergeOverlapping(bySource.getOrDefault(RunResult.Source.PING, List.of()), check.policy()));
        assignToBars(
                check,
                Stream.of(
                                RunResult.mergeOverlapping(
                                        bySource.getOrDefault(RunResult.Source.PROCESS, List.of()), check.policy()),
                                bySource.getOrDefault(RunResult.Source.CONDITION, List.of()),
                                bySource.getOrDefault(RunResult.Source.REFUSAL, List.of()))
                        .flatMap(List::stream)
                        .sorted(RunResult.OLDEST_FIRST)
                        .filter(result -> !tryAttachToPing(result, pings))
                        .toList());
        for (RunResult stale : bySource.getOrDefault(RunResult.Source.LAST_SUCCESS, List.of())) {
            long last = findOrCreateBurst(stale).firstPush;
            bursts.subMap(Math.min(last, toSeconds(stale.startOrEndNanos())), last + 1)
                    .values()
                    .forEach(burst -> burst.getOrCreateBar(0)
                            .add(new RunResult(
                                    stale.source(),
                                    stale.key(),
                                    0,
                                    TimeUnit.SECONDS.toNanos(burst.lastPush),
                                    "",
                                    stale.failure(),
                                    true)));
        }
    }

    /** Returns whether a success is a run. A push during a started run is not, because that run has no result yet. */
    private static boolean isSuccessfulRun(RunResult success, @Nullable GroupRuns started) {
        return success.source() == RunResult.Source.PING
                || (success.source().countsAsRun()
                        && (started == null || !started.isInUnfinishedRun(success.timeNanos())));
    }

    private boolean tryAttachToPing(RunResult result, NavigableMap<Long, List<RunResult>> pings) {
        Optional<List<RunResult>> bar = Stream.of(
                        pings.ceilingEntry(result.timeNanos()), pings.floorEntry(result.timeNanos()))
                .filter(ping -> ping != null
                        && (Math.abs(toSeconds(ping.getKey() - result.timeNanos()))
                                        < Math.max(burstGapSeconds, PUSH_TO_PING_SECONDS)
                                || (ping.getKey() > result.timeNanos()
                                        && ping.getValue().get(0).startOrEndNanos() <= result.timeNanos())))
                .map(Map.Entry::getValue)
                .findFirst();
        bar.ifPresent(results -> results.add(result));
        return bar.isPresent();
    }

    /**
     * Assigns results to timeline bars, and returns the bars by result time. A run can have many pushes, but only one
     * end ping.
     */
    private NavigableMap<Long, List<RunResult>> assignToBars(CheckRuns check, List<RunResult> results) {
        Map<GroupingKey, Long> firstRuns =
                check.check().hasAutoMergedGroups() ? check.check().firstRunNanosByGroup() : Map.of();
        GroupingKey previousKey = null;
        NavigableMap<Long, List<RunResult>> bars = new TreeMap<>();
        long previousBurstStart = -1;
        boolean hasFailed = false;
        int position = 0;
        for (RunResult result : results) {
            Burst burst = findOrCreateBurst(result);
            // A container that reported in an earlier run is a replica, not a retry.
            long firstRun = toSeconds(firstRuns.getOrDefault(result.key(), 0L));
            boolean isReplica =
                    firstRun != 0 && firstRun < burst.firstPush && !Objects.equals(result.key(), previousKey);
            boolean isNewRun =
                    !isReplica && (result.source() == RunResult.Source.PING || result.isFailure() != hasFailed);
            position = burst.firstPush != previousBurstStart ? 0 : position + (isNewRun ? 1 : 0);
            previousKey = result.key();
            previousBurstStart = burst.firstPush;
            hasFailed = result.isFailure();
            burst.getOrCreateBar(position).add(result);
            bars.put(result.timeNanos(), burst.getOrCreateBar(position));
        }
        return bars;
    }

    private Burst findOrCreateBurst(RunResult result) {
        long time = toSeconds(result.timeNanos());
        Map.Entry<Long, Burst> before = bursts.floorEntry(time);
        // The push history records the first export of an OTLP process.
        if (before != null
                && (time < before.getValue().lastPush + burstGapSeconds
                        || (result.source() == RunResult.Source.PROCESS
                                && before.getValue().lastPush >= toSeconds(result.startOrEndNanos())))) {
            return before.getValue();
        }
        Map.Entry<Long, Burst> after = bursts.higherEntry(time);
        return after != null && after.getKey() - time < burstGapSeconds
                ? after.getValue()
                : bursts.computeIfAbsent(time, any -> new Burst(time, time));
    }

    private List<PastRun> toPastRuns(Burst burst) {
        if (burst.bars.isEmpty() && isUnrecordedSuccess(burst)) {
            Instant time = Instant.ofEpochSecond(burst.lastPush);
            return List.of(new PastRun(PastRun.Result.OK, time, Optional.empty(), "", Optional.empty(), "", ""));
        }
        return burst.bars.stream()
                .map(RunTimeline::toPastRun)
                .sorted(Comparator.comparing(PastRun::time))
                .toList();
    }

    /**
     * Returns whether a burst without results was a success. Successful pushes are not recorded, but the results of a
     * retired or evicted group are missing too. So either the job has not failed since, or a group that records only
     * its failures was pushing at that time.
     */
    private boolean isUnrecordedSuccess(Burst burst) {
        boolean isKnown = !checks.isEmpty()
                && burst.firstPush > toSeconds(checks.get(0).job().runCounters().failedAtNanos());
        long endOfSecond = TimeUnit.SECONDS.toNanos(burst.firstPush + 1) - 1;
        for (CheckRuns check : checks) {
            for (GroupRuns runs : check.check().groups()) {
                Group group = runs.group();
                if (toSeconds(group.lastRunNanos()) < burst.firstPush
                        || runs.presence() == GroupRuns.Presence.AWAITED) {
                    continue;
                }
                if (runs.isInUnfinishedRun(endOfSecond)
                        || runs.groupPolicy().lastSuccessSeconds().equals(Optional.of(0L))) {
                    return false;
                }
                long pushesSince = runs.pings()
                        .lastFinishedRun()
                        .map(Run::timeNanos)
                        .orElseGet(() -> GroupRuns.firstRunNanos(group));
                boolean mayBeOthersPing = check.job().runCounters().hasPinged()
                        && runs.pings().finishedRuns().isEmpty();
                isKnown |= !mayBeOthersPing
                        && toSeconds(pushesSince) <= burst.lastPush
                        && group.runs().processes().runs().isEmpty();
            }
        }
        return isKnown;
    }

    /**
     * Combines the results of one run into a {@link PastRun}, represented by the latest failure, or by the latest
     * result if none failed.
     */
    static PastRun toPastRun(List<RunResult> bar) {
        RunResult representative =
                Collections.max(bar, Comparator.comparing(RunResult::isFailure).thenComparing(RunResult.OLDEST_FIRST));
        FailureCause failure = representative.failure();
        return new PastRun(
                failure == null ? PastRun.Result.OK : PastRun.Result.FAILED,
                Instant.ofEpochSecond(
                        0, Collections.max(bar, RunResult.OLDEST_FIRST).timeNanos()),
                bar.stream()
                        .filter(RunTimeline::hasDuration)
                        .map(each -> Duration.ofNanos(each.timeNanos() - each.startNanos()))
                        .max(Comparator.naturalOrder()),
                failure == null ? "" : failure.reason(),
                Optional.of(representative.key()),
                Stream.concat(Stream.of(representative), bar.stream())
                        .filter(each -> each.key().equals(representative.key())
                                && !each.host().isEmpty())
                        .map(RunResult::host)
                        .findFirst()
                        .orElse(""),
                failure == null || !representative.affectsState() ? "" : failure.output());
    }

    private static boolean hasDuration(RunResult result) {
        return result.startNanos() != 0 && result.source() != RunResult.Source.LAST_SUCCESS;
    }

    /** Returns the latest runs missed between two times. A long gap is searched from its end. */
    private List<PastRun> findMissedRuns(Job.Expectation expectation, long after, long before) {
        long interval = Math.max(1, expectation.schedule().interval().toSeconds());
        for (long steps = 2 * LENGTH; ; steps *= 4) {
            long from = after + Math.max(0, (before - after) / interval - steps) * interval;
            List<PastRun> missed = new ArrayList<>();
            DueTime due = expectation.schedule().nextDueTime(from).withGrace(expectation.grace());
            // After missed runs, the run that is currently due also counts as missed.
            while ((isMissed(expectation, due, before)
                            || (!missed.isEmpty()
                                    && !expectation.due().isOverdue(now)
                                    && before >= now.getEpochSecond()
                                    && due.latest() < before))
                    && missed.size() < (expectation.schedule().isRegular() ? MISSES_SEARCHED_MAX : 1)) {
                missed.add(PastRun.missed(due.expectedAt(), "", Optional.empty()));
                due = expectation.schedule().nextDueTime(due.expected()).withGrace(expectation.grace());
            }
            if (from == after || missed.size() >= LENGTH) {
                return missed.subList(Math.max(0, missed.size() - LENGTH), missed.size()).stream()
                        .filter(run -> !isExcused(run.time().getEpochSecond(), expectation))
                        .toList();
            }
        }
    }

    /**
     * Returns whether a run was due in a pause, or in the interval after it that has not elapsed or has no fixed start.
     */
    private boolean isExcused(long dueTime, Job.Expectation expected) {
        long slack = expected.cron().isPresent() && expected.due().isOverdue(now)
                ? 0
                : expected.schedule().interval().toSeconds();
        return !checks.isEmpty() && checks.stream().allMatch(check -> check.wasPausedBetween(dueTime - slack, dueTime));
    }

    /**
     * Returns whether a due run was missed, given when the next run occurred. A frequent cron job's grace period
     * exceeds its interval, but the next scheduled run does not make up for a skipped run.
     */
    private static boolean isMissed(Job.Expectation expectation, DueTime due, long nextRun) {
        return due.overdue() < nextRun
                || expectation
                        .cron()
                        .filter(cron -> cron.nextOccurrence(due.latest()).expected() <= nextRun)
                        .isPresent();
    }

    private static long toSeconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
