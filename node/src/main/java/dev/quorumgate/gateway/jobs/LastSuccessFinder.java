package dev.quorumgate.gateway.jobs;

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
    static Optional<Instant> lastOf(CheckRuns check, Supplier<List<PastRun>> runs) {
        Stream<Long> ofGroups = check.check().groups().stream().map(GroupRuns::lastSuccessNanos);
        if (check.isCalm() || check.check().latest().facts().lastSuccess().isPresent()) {
            return latest(ofGroups);
        }
        List<RunResult> pings = check.reports().stream()
                .filter(report -> report.source() == RunResult.Source.PING)
                .toList();
        List<RunResult> pingedRuns = RunResult.runs(pings, check.policy());
        if (pingedRuns.isEmpty() || !pingedRuns.get(pingedRuns.size() - 1).isFailure()) {
            return lastAmong(runs.get()).or(() -> latest(ofGroups));
        }
        // Neither a push nor a successful shard within a failed run is a success.
        return latest(pingedRuns.stream().filter(run -> !run.isFailure()).map(RunResult::timeNanos))
                .or(() -> latest(ofGroups.filter(nanos -> nanos < pings.get(0).beginNanos())));
    }

    private static Optional<Instant> latest(Stream<Long> times) {
        return times.filter(nanos -> nanos > 0).max(Long::compare).map(nanos -> Instant.ofEpochSecond(0, nanos));
    }

    static Optional<Instant> lastAmong(List<PastRun> runs) {
        return runs.stream()
                .filter(run -> run.result() == PastRun.Result.OK)
                .map(PastRun::time)
                .max(Instant::compareTo);
    }
}
