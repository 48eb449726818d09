package dev.quorumgate.state.entry;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Counts each run once in its job's run counters. Once a job has sent a ping, only its pings count. For other jobs,
 * each OTLP process counts, or each push that a failure condition evaluates.
 */
public record RunCounter(GroupsDelta delta, HistoryDelta history, long timeNanos) {
    /** The window before a job's first ping in which a push is attributed to the same run. */
    private static final long FIRST_END_NANOS = Duration.ofMinutes(10).toNanos();

    /** Counts a push that was evaluated against a failure condition. */
    public void pushed(GroupingKey key, RunHistory runs, boolean hasFailed) {
        // Format 8 counts a failed push in addition to its ping.
        if (delta.format().countsRunsOnce()
                ? !countsOnlyPings(key, runs)
                : hasFailed || runs.pings().ended().isEmpty()) {
            history.changeLedger(key.job(), ledger -> ledger.counting(result(hasFailed), timeNanos));
        }
    }

    /**
     * Counts the run of an exporting process. If failure conditions apply, the result stays pending until the process
     * stops exporting.
     */
    public void exported(GroupingKey key, RunHistory runs, Run run, boolean begins) {
        if (begins
                ? countsOnlyPings(key, runs)
                : !history.ledgers().of(key.job()).at(timeNanos).isOpen(run.id())) {
            return;
        }
        boolean isJudged = !begins
                || !delta.rules().document().conditionsOf(key, delta.matching()).isEmpty();
        history.changeLedger(
                key.job(),
                ledger -> isJudged
                        ? ledger.opening(new JobRunCounters.Open(
                                run.id(), ProcessHistory.silentAt(run), result(run.isFailure())))
                        : ledger.counting(JobRunCounters.Result.OK, timeNanos));
    }

    private boolean countsOnlyPings(GroupingKey key, RunHistory runs) {
        return delta.format().countsRunsOnce()
                && (history.ledgers().of(key.job()).hasPinged()
                        || !runs.pings().ended().isEmpty());
    }

    /** Counts a ping that has already been added to {@code runs}. */
    public void pinged(GroupingKey key, RunHistory runs, Command.Ping ping) {
        history.changeLedger(key.job(), ledger -> switch (ping.signal()) {
            case LOG -> ledger;
            case START -> started(ledger, key, runs, ping.runId());
            case EXIT, FAIL -> ended(ledger, key, runs);
        });
    }

    private JobRunCounters started(JobRunCounters ledger, GroupingKey key, RunHistory runs, long runId) {
        Duration limit = ledger.runLimit(
                key,
                runs.pings(),
                ledger.settings().with(runs.settings()),
                delta.rules().document(),
                delta.matching());
        return (delta.format().countsRunsOnce() ? ledger.pinged() : ledger)
                .opening(new JobRunCounters.Open(
                        idOfStart(key, timeNanos, runId),
                        timeNanos + limit.toNanos(),
                        JobRunCounters.Result.UNFINISHED));
    }

    private JobRunCounters ended(JobRunCounters ledger, GroupingKey key, RunHistory runs) {
        Run run = runs.pings().last().orElseThrow();
        long id = idOfStart(key, run.startNanos(), run.id());
        JobRunCounters next = run.duration().map(ledger::took).orElse(ledger).closing(id);
        if (!delta.format().countsRunsOnce()) {
            return next.counting(result(run.isFailure()), timeNanos);
        }
        boolean wasUnfinished = run.startNanos() != 0
                && !ledger.isOpen(id)
                && ledger.failedAtNanos() > run.startNanos()
                && ledger.count(JobRunCounters.Result.UNFINISHED, timeNanos) > 0;
        if (wasUnfinished) {
            return next;
        }
        return (hasCountedFirstRun(ledger, key, runs) ? JobRunCounters.EMPTY.with(ledger.description()) : next)
                .pinged()
                .counting(result(run.isFailure() || hasMetCondition(key, runs, run)), timeNanos);
    }

    /**
     * Returns whether the job's first run was counted before its ping arrived. Without a start ping, the run pushes
     * before the job is known to send pings. The caller reverts that count, and Prometheus treats the drop to 0 as a
     * counter reset.
     */
    private boolean hasCountedFirstRun(JobRunCounters ledger, GroupingKey key, RunHistory runs) {
        return !ledger.hasPinged()
                && runs.pings().ended().size() == 1
                && ledger.open().size()
                                + ledger.counts().stream()
                                        .mapToLong(Long::longValue)
                                        .sum()
                        == 1
                && timeNanos - history.lastRunOf(key.job()) < FIRST_END_NANOS;
    }

    /**
     * Returns whether a push or an export met a failure condition during the run. Exports usually go to the job-level
     * group, so only the start time and the host link them to a run in another group.
     */
    private boolean hasMetCondition(GroupingKey key, RunHistory runs, Run end) {
        List<Run> ends = runs.pings().ended();
        long from = end.startNanos() != 0
                ? end.startNanos()
                : ends.size() == 1
                        ? timeNanos - FIRST_END_NANOS
                        : ends.get(ends.size() - 2).timeNanos() + 1;
        Group ofJob = end.startNanos() == 0 ? null : delta.group(GroupingKey.ofJob(key.job()));
        List<Run> meanwhile = ofJob == null
                ? List.of()
                : ofJob.runs().processes().runs().stream()
                        .filter(run -> run.timeNanos() >= from)
                        .toList();
        Stream<Run> ofItsHost = meanwhile.stream()
                .filter(run -> meanwhile.size() == 1
                        || (!run.host().isEmpty()
                                && (run.host().equals(end.host())
                                        || key.labels().stream()
                                                .anyMatch(label -> label.value().equals(run.host())))));
        return Stream.concat(Stream.concat(runs.pushes().stream(), runs.processes().runs().stream()), ofItsHost)
                .anyMatch(run -> run.timeNanos() >= from && run.isFailure() && run.kind() != Run.Kind.REFUSED);
    }

    /** Returns the ID under which the run counters track a started run. */
    public static long idOfStart(GroupingKey key, long startNanos, long runId) {
        return Hash64.mix(Hash64.mix(key.hash64(), startNanos), Run.isIdOfRun(runId) ? runId : 0);
    }

    private static JobRunCounters.Result result(boolean hasFailed) {
        return hasFailed ? JobRunCounters.Result.FAILED : JobRunCounters.Result.OK;
    }
}
