package dev.quorumgate.state.runs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The most recent processes that sent OTLP exports to one group. Each process is one run, which ends when the process
 * stops exporting.
 *
 * @param runs one run per process; the last run determines the group's state
 */
public record ProcessHistory(List<Run> runs) {
    public static final ProcessHistory NONE = new ProcessHistory(List.of());

    /** The minimum inactivity timeout. SDKs export once a minute, and one export may be lost. */
    private static final long INACTIVITY_NANOS_MIN = Duration.ofSeconds(150).toNanos();

    private static final long INACTIVITY_NANOS_MAX = Duration.ofMinutes(11).toNanos();

    /** How long a failed run is protected from eviction: long enough for a weekly job to run again. */
    private static final long FAILURE_KEPT_NANOS = Duration.ofDays(8).toNanos();

    public ProcessHistory {
        runs = List.copyOf(runs);
    }

    /**
     * Returns when a process is considered finished unless it exports again, in Unix nanoseconds. Its export interval
     * is unknown, but cannot exceed its lifetime so far.
     */
    public static long inactiveAtNanos(Run run) {
        return run.timeNanos()
                + Math.max(
                        INACTIVITY_NANOS_MIN,
                        Math.min(INACTIVITY_NANOS_MAX, (run.timeNanos() - run.startOrEndNanos()) / 4 * 5));
    }

    /** Returns whether a run's result is undecided, because a counter is too low but the process may still export. */
    public static boolean isResultPending(Run run, long nowNanos) {
        return run.kind() == Run.Kind.EXPORTED_TOO_LITTLE && nowNanos < inactiveAtNanos(run);
    }

    /** Returns the latest run whose result is decided at the given time. */
    public Optional<Run> lastDecidedRun(long nowNanos) {
        for (int i = runs.size() - 1; i >= 0; i--) {
            if (!isResultPending(runs.get(i), nowNanos)) {
                return Optional.of(runs.get(i));
            }
        }
        return Optional.empty();
    }

    public Optional<Run> find(long id) {
        return runs.stream().filter(run -> run.id() == id).findAny();
    }

    /** Returns a copy with the run added, replacing any run with the same ID. */
    public ProcessHistory with(Run run, boolean keepsFailures) {
        List<Run> next = new ArrayList<>(runs);
        boolean isKnown = next.removeIf(other -> other.id() == run.id());
        // A success does not resolve the failure of a concurrent process.
        Run last = next.isEmpty() ? run : next.get(next.size() - 1);
        boolean overlapsFailure = !run.isFailure()
                && last.kind() == Run.Kind.EXPORTED_FAILURE
                && (run.id() < last.id() || (isKnown && run.startOrEndNanos() < last.timeNanos()));
        next.add(next.size() - (overlapsFailure ? 1 : 0), run);
        if (next.size() > RunHistory.RUNS_MAX) {
            // If every run's counter is too low, keep one run until it times out and becomes a failure.
            next.remove(
                    next.stream().allMatch(each -> each.kind() == Run.Kind.EXPORTED_TOO_LITTLE)
                                    && isResultPending(next.get(1), run.timeNanos())
                            ? 1
                            : keepsFailures ? findRunToEvict(next, run.timeNanos()) : 0);
        }
        return new ProcessHistory(next);
    }

    /**
     * Returns the index of the oldest run that may be evicted. Runs of other hosts and shards must not evict a failure,
     * but protected failures may fill only half the list.
     */
    private static int findRunToEvict(List<Run> candidates, long nowNanos) {
        for (int i = 0; i <= RunHistory.RUNS_MAX / 2; i++) {
            Run run = candidates.get(i);
            if (!run.isFailure()
                    || nowNanos - run.timeNanos() > FAILURE_KEPT_NANOS
                    || candidates.stream()
                            .anyMatch(other ->
                                    other.host().equals(run.host()) && other.startOrEndNanos() > run.timeNanos())) {
                return i;
            }
        }
        return 0;
    }
}
