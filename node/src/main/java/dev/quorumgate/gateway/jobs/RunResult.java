package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a run in one group. Times are Unix nanoseconds.
 *
 * @param startNanos 0 if it is not known
 * @param timeNanos its end; its start if it has never ended
 * @param host as the client has named it; it may be empty
 * @param fault null for a success
 * @param counts false for a failure that has ended with its group or its rule, and that only the strip still shows
 */
record RunResult(
        Source source,
        GroupingKey key,
        long startNanos,
        long timeNanos,
        String host,
        @Nullable FailureCause fault,
        boolean counts) {
    static final Comparator<RunResult> OLDEST_FIRST = Comparator.comparingLong(RunResult::timeNanos);

    /** Kubernetes waits longer before a retry. */
    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();

    /** A success ends only a failure of its own source. So a good ping does not hide a refused push. */
    enum Source {
        REFUSAL,
        LAST_SUCCESS,
        CONDITION,
        PROCESS,
        PING;

        /** Returns whether each failure is one run, which {@code fail_after} counts. */
        boolean hasRuns() {
            return this != REFUSAL && this != LAST_SUCCESS;
        }
    }

    boolean isFailure() {
        return fault != null;
    }

    long beginNanos() {
        return startNanos == 0 ? timeNanos : startNanos;
    }

    /** Joins the reports of one source that overlap, and returns one for each run: a failed one, if it has any. Both lists begin with the oldest. */
    static List<RunResult> runs(List<RunResult> reports, JobPolicy policy) {
        List<RunResult> runs = new ArrayList<>();
        long firstEnd = 0;
        for (RunResult report : reports) {
            RunResult last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
            boolean wouldHide = last != null && last.isFailure() && !report.isFailure();
            if (last == null
                    || report.repeats(last)
                    || report.beginNanos()
                            > (wouldHide ? last.timeNanos + report.startsBeside(last, policy) : firstEnd)) {
                runs.add(report);
                firstEnd = report.timeNanos;
            } else if (!wouldHide) {
                runs.set(runs.size() - 1, report);
            }
        }
        return runs;
    }

    /** Returns how long after a pod that never ended this one may start, and still be a part of its run. */
    private long startsBeside(RunResult earlier, JobPolicy policy) {
        if (!earlier.isUnfinished() || key.equals(earlier.key)) {
            return 0;
        }
        String number = policy.runNumber(key);
        boolean mayBeParallel = policy.isAutomatic()
                ? !number.isEmpty() && number.equals(policy.runNumber(earlier.key))
                : startNanos != 0;
        return mayBeParallel ? BACKOFF_NANOS : 0;
    }

    private boolean isUnfinished() {
        return fault != null && fault.cause() == FailureCause.Cause.UNFINISHED;
    }

    /** The results of one group follow each other. Processes share a group, and a run that hangs has no end to follow. */
    private boolean repeats(RunResult earlier) {
        return key.equals(earlier.key) && source != Source.PROCESS && !earlier.isUnfinished();
    }
}
