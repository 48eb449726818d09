package dev.quorumgate.gateway.jobs;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the last success of a check. Successful pushes leave no record of their own, so it can be unknown. */
final class Successes {
    private Successes() {}

    /** @param runs the check's latest runs; an empty list if successful ones may be missing from them */
    static Optional<Instant> lastOf(CheckRuns check, Supplier<List<PastRun>> runs) {
        boolean needsRuns =
                !check.isCalm() && check.check().latest().facts().lastSuccess().isEmpty();
        return lastAmong(needsRuns ? runs.get() : List.of())
                .or(() -> check.check().groups().stream()
                        .map(GroupRuns::lastSuccessNanos)
                        .filter(nanos -> nanos > 0)
                        .max(Long::compare)
                        .map(nanos -> Instant.ofEpochSecond(0, nanos)));
    }

    static Optional<Instant> lastAmong(List<PastRun> runs) {
        return runs.stream()
                .filter(run -> run.result() == PastRun.Result.OK)
                .map(PastRun::time)
                .max(Instant::compareTo);
    }
}
