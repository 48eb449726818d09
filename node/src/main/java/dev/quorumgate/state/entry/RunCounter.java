package dev.quorumgate.state.entry;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Counts each run once in its job's run counters. Once a job has sent a ping, only its pings count. For other jobs,
 * each OTLP process counts, or each push that a failure condition evaluates.
 */
public record RunCounter(GroupsDelta delta, HistoryDelta history, long timeNanos) {
    /** The window before a job's first ping in which a push is attributed to the same run. */
    private static final long FIRST_PING_WINDOW_NANOS = Duration.ofMinutes(10).toNanos();

    /** Counts a push that was evaluated against a failure condition. */
    public void recordPush(GroupingKey key, RunHistory runs, boolean hasFailed) {
        // Format 8 counts a failed push in addition to its ping.
        if (delta.format().countsRunsOnce()
                ? !countsOnlyPings(key, runs)
                : hasFailed || runs.pings().finishedRuns().isEmpty()) {
            history.updateRunCounters(key.job(), counters -> counters.increment(toRunResult(hasFailed), timeNanos));
        }
    }

    /**
     * Counts the run of an exporting process. If failure conditions apply, the result stays pending until the process
     * stops exporting.
     */
    public void recordExport(GroupingKey key, RunHistory runs, Run run, boolean startsRun) {
        if (startsRun
                ? countsOnlyPings(key, runs)
                : !history.runCounters().forJob(key.job()).advanceTo(timeNanos).isPending(run.id())) {
            return;
        }
        boolean hasConditions = !startsRun
                || !delta.rules()
                        .document()
                        .failureConditionsOf(key, delta.matcher())
                        .isEmpty();
        history.updateRunCounters(
                key.job(),
                counters -> hasConditions
                        ? counters.withPendingRun(new JobRunCounters.PendingRun(
                                run.id(), ProcessHistory.inactiveAtNanos(run), toRunResult(run.isFailure())))
                        : counters.increment(JobRunCounters.Result.OK, timeNanos));
    }

    private boolean countsOnlyPings(GroupingKey key, RunHistory runs) {
        return delta.format().countsRunsOnce()
                && (history.runCounters().forJob(key.job()).hasPinged()
                        || !runs.pings().finishedRuns().isEmpty());
    }

    /** Counts a ping that has already been added to {@code runs}. */
    public void recordPing(GroupingKey key, RunHistory runs, Command.Ping ping) {
        history.updateRunCounters(key.job(), counters -> switch (ping.signal()) {
            case LOG -> counters;
            case START -> recordRunStart(counters, key, runs, ping.runId());
            case EXIT, FAIL -> recordRunEnd(counters, key, runs);
        });
    }

    private JobRunCounters recordRunStart(JobRunCounters counters, GroupingKey key, RunHistory runs, long runId) {
        List<PingHistory.Start> starts = runs.pings().openStarts();
        if (delta.format().ignoresLateStarts() && runs.pings().hasArrivedAfterEnd(starts.get(starts.size() - 1))) {
            return counters;
        }
        Duration limit = JobRunCounters.findConfiguredLimit(
                        key,
                        counters.settings().with(runs.settings()),
                        delta.rules().document(),
                        delta.matcher())
                .orElseGet(() -> counters.learnLimit(runs.pings().finishedRuns().stream()
                        .flatMap(run -> typicalDuration(run).stream())
                        .max(Comparator.naturalOrder())));
        return (delta.format().countsRunsOnce() ? counters.markPinged() : counters)
                .withPendingRun(new JobRunCounters.PendingRun(
                        computeOpenRunId(key, timeNanos, runId),
                        timeNanos + limit.toNanos(),
                        JobRunCounters.Result.UNFINISHED));
    }

    /** Returns a run's duration, unless it failed, in which case it may have hung until it was killed. */
    private Optional<Duration> typicalDuration(Run run) {
        return run.duration().filter(any -> !run.isFailure() || !delta.format().learnsLimitFromSuccesses());
    }

    private JobRunCounters recordRunEnd(JobRunCounters counters, GroupingKey key, RunHistory runs) {
        Run run = runs.pings().lastFinishedRun().orElseThrow();
        long id = computeOpenRunId(key, run.startNanos(), run.id());
        JobRunCounters next = typicalDuration(run)
                .map(counters::withRunDuration)
                .orElse(counters)
                .withoutPendingRun(id);
        if (!delta.format().countsRunsOnce()) {
            return next.increment(toRunResult(run.isFailure()), timeNanos);
        }
        boolean wasUnfinished = run.startNanos() != 0
                && !counters.isPending(id)
                && counters.failedAtNanos() > run.startNanos()
                && counters.count(JobRunCounters.Result.UNFINISHED, timeNanos) > 0;
        if (wasUnfinished) {
            return next;
        }
        return (hasCountedFirstRun(counters, key, runs) ? JobRunCounters.EMPTY.with(counters.jobWideSettings()) : next)
                .markPinged()
                .increment(toRunResult(run.isFailure() || hasMetFailureCondition(key, runs, run)), timeNanos);
    }

    /**
     * Returns whether the job's first run was counted before its ping arrived. Without a start ping, the run pushes
     * before the job is known to send pings. The caller reverts that count, and Prometheus treats the drop to 0 as a
     * counter reset.
     */
    private boolean hasCountedFirstRun(JobRunCounters counters, GroupingKey key, RunHistory runs) {
        return !counters.hasPinged()
                && runs.pings().finishedRuns().size() == 1
                && counters.pendingRuns().size()
                                + counters.counts().stream()
                                        .mapToLong(Long::longValue)
                                        .sum()
                        == 1
                && timeNanos - history.lastRunNanos(key.job()) < FIRST_PING_WINDOW_NANOS;
    }

    /**
     * Returns whether a push or an export met a failure condition during the run. Exports usually go to the job-level
     * group, so only the start time and the host link them to a run in another group.
     */
    private boolean hasMetFailureCondition(GroupingKey key, RunHistory runs, Run end) {
        List<Run> endedRuns = runs.pings().finishedRuns();
        long fromNanos = end.startNanos() != 0
                ? end.startNanos()
                : endedRuns.size() == 1
                        ? timeNanos - FIRST_PING_WINDOW_NANOS
                        : endedRuns.get(endedRuns.size() - 2).timeNanos() + 1;
        Group jobGroup = end.startNanos() == 0 ? null : delta.group(GroupingKey.ofJob(key.job()));
        List<Run> concurrentRuns = jobGroup == null
                ? List.of()
                : jobGroup.runs().processes().runs().stream()
                        .filter(run -> run.timeNanos() >= fromNanos)
                        .toList();
        Stream<Run> sameHostRuns = concurrentRuns.stream()
                .filter(run -> concurrentRuns.size() == 1
                        || (!run.host().isEmpty()
                                && (run.host().equals(end.host())
                                        || key.labels().stream()
                                                .anyMatch(label -> label.value().equals(run.host())))));
        return Stream.concat(Stream.concat(runs.pushes().stream(), runs.processes().runs().stream()), sameHostRuns)
                .anyMatch(run -> run.timeNanos() >= fromNanos && run.isFailure() && run.kind() != Run.Kind.REFUSED);
    }

    /** Returns the ID under which the run counters track a started run. */
    public static long computeOpenRunId(GroupingKey key, long startNanos, long runId) {
        return Hash64.mix(Hash64.mix(key.hash64(), startNanos), Run.isClientRunId(runId) ? runId : 0);
    }

    private static JobRunCounters.Result toRunResult(boolean hasFailed) {
        return hasFailed ? JobRunCounters.Result.FAILED : JobRunCounters.Result.OK;
    }
}
