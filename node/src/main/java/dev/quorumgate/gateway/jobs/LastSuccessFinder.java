package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.model.PastRun;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Finds when a check last succeeded. The time can be unknown, because successful pushes are not recorded individually.
 */
final class LastSuccessFinder {
    private LastSuccessFinder() {}

    /**
     * Returns when the check last succeeded, or empty if it never has or the time is unknown.
     *
     * @param runs supplies the check's latest runs, or an empty list if successful runs may be missing from the history
     */
    static Optional<Instant> findForCheck(CheckRuns check, Supplier<List<PastRun>> runs) {
        Stream<Long> groupSuccessTimes = check.check().groups().stream().map(GroupRuns::lastSuccessNanos);
        if (check.isFailureFree()
                || check.check()
                        .latestGroup()
                        .groupPolicy()
                        .lastSuccessSeconds()
                        .isPresent()) {
            return latestInstant(groupSuccessTimes);
        }
        List<RunResult> pings = check.results().stream()
                .filter(report -> report.source() == RunResult.Source.PING)
                .toList();
        List<RunResult> pingedRuns = RunResult.mergeOverlapping(pings, check.policy());
        if (pingedRuns.isEmpty() || !pingedRuns.get(pingedRuns.size() - 1).isFailure()) {
            return findInRuns(runs.get()).or(() -> latestInstant(groupSuccessTimes));
        }
        // Neither a push nor a successful shard within a failed run is a success.
        return latestInstant(pingedRuns.stream().filter(run -> !run.isFailure()).map(RunResult::timeNanos))
                .or(() -> latestInstant(
                        groupSuccessTimes.filter(nanos -> nanos < pings.get(0).startOrEndNanos())));
    }

    private static Optional<Instant> latestInstant(Stream<Long> times) {
        return times.filter(nanos -> nanos > 0).max(Long::compare).map(nanos -> Instant.ofEpochSecond(0, nanos));
    }

    static Optional<Instant> findInRuns(List<PastRun> runs) {
        return runs.stream()
                .filter(run -> run.result() == PastRun.Result.OK)
                .map(PastRun::time)
                .max(Instant::compareTo);
    }
}
