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

/** Counts each run once, in the ledger of its job. Once a job pings, only its pings count. Other jobs count their processes, or their judged pushes. */
public record RunCounter(GroupsDelta delta, HistoryDelta history, long timeNanos) {
    /** The first ping of a job ends the run that has pushed within this time. */
    private static final long FIRST_END_NANOS = Duration.ofMinutes(10).toNanos();

    /** Counts a push that a condition has judged. */
    public void pushed(GroupingKey key, RunHistory runs, boolean hasFailed) {
        // Format 8 counts a failed push in addition to its ping.
        if (delta.format().countsRunsOnce()
                ? !countsOnlyPings(key, runs)
                : hasFailed || runs.pings().ended().isEmpty()) {
            history.changeLedger(key.job(), ledger -> ledger.counting(result(hasFailed), timeNanos));
        }
    }

    /** Under conditions, the result of a process is known only when it is silent. */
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

    /** Counts a ping that these runs have already. */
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

    /** Without a start, the first run pushes before the job is known to ping. That count is taken back: for Prometheus, a fall to 0 is a restart. */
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

    /** Exports usually go to the group of the whole job. Only the start and the host show which of them belong to a run in another group. */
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

    /** Returns the id under which the ledger watches a start. */
    public static long idOfStart(GroupingKey key, long startNanos, long runId) {
        return Hash64.mix(Hash64.mix(key.hash64(), startNanos), Run.isIdOfRun(runId) ? runId : 0);
    }

    private static JobRunCounters.Result result(boolean hasFailed) {
        return hasFailed ? JobRunCounters.Result.FAILED : JobRunCounters.Result.OK;
    }
}
