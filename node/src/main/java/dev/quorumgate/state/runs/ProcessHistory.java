package dev.quorumgate.state.runs;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The latest processes that have exported to one group. Each is one run, which has ended when the process is silent.
 *
 * @param runs the last one speaks for the group
 */
public record ProcessHistory(List<Run> runs) {
    public static final ProcessHistory NONE = new ProcessHistory(List.of());

    /** SDKs export each minute, and one export may get lost. */
    private static final long SILENCE_NANOS_MIN = Duration.ofSeconds(150).toNanos();

    private static final long SILENCE_NANOS_MAX = Duration.ofMinutes(11).toNanos();

    /** A weekly job has run again by then. */
    private static final long FAILURE_KEPT_NANOS = Duration.ofDays(8).toNanos();

    public ProcessHistory {
        runs = List.copyOf(runs);
    }

    /** Returns when a process counts as ended, in Unix nanoseconds. Its interval is unknown, but not longer than its life so far. */
    public static long silentAt(Run run) {
        return run.timeNanos()
                + Math.max(
                        SILENCE_NANOS_MIN, Math.min(SILENCE_NANOS_MAX, (run.timeNanos() - run.beginNanos()) / 4 * 5));
    }

    /** Returns whether the result of a run is still open. */
    public static boolean isOpen(Run run, long nowNanos) {
        return run.kind() == Run.Kind.EXPORTED_TOO_LITTLE && nowNanos < silentAt(run);
    }

    /** Returns the latest run that has a result at this time. */
    public Optional<Run> last(long nowNanos) {
        for (int i = runs.size() - 1; i >= 0; i--) {
            if (!isOpen(runs.get(i), nowNanos)) {
                return Optional.of(runs.get(i));
            }
        }
        return Optional.empty();
    }

    public Optional<Run> find(long id) {
        return runs.stream().filter(run -> run.id() == id).findAny();
    }

    /** Adds a run, in place of its earlier state. */
    public ProcessHistory with(Run run, boolean keepsFailures) {
        List<Run> next = new ArrayList<>(runs);
        boolean isKnown = next.removeIf(other -> other.id() == run.id());
        // A process that was running beside a failed one does not make up for it.
        Run last = next.isEmpty() ? run : next.get(next.size() - 1);
        boolean isBesideFailure = !run.isFailure()
                && last.kind() == Run.Kind.EXPORTED_FAILURE
                && (run.id() < last.id() || (isKnown && run.beginNanos() < last.timeNanos()));
        next.add(next.size() - (isBesideFailure ? 1 : 0), run);
        if (next.size() > RunHistory.KEPT) {
            // If each run has too little, one must stay until it is silent.
            next.remove(
                    next.stream().allMatch(each -> each.kind() == Run.Kind.EXPORTED_TOO_LITTLE)
                                    && isOpen(next.get(1), run.timeNanos())
                            ? 1
                            : keepsFailures ? oldestDispensable(next, run.timeNanos()) : 0);
        }
        return new ProcessHistory(next);
    }

    /** The runs of other hosts and shards must not displace a failure. Such failures may fill half of the list. */
    private static int oldestDispensable(List<Run> all, long nowNanos) {
        for (int i = 0; i <= RunHistory.KEPT / 2; i++) {
            Run run = all.get(i);
            if (!run.isFailure()
                    || nowNanos - run.timeNanos() > FAILURE_KEPT_NANOS
                    || all.stream()
                            .anyMatch(
                                    other -> other.host().equals(run.host()) && other.beginNanos() > run.timeNanos())) {
                return i;
            }
        }
        return 0;
    }
}
