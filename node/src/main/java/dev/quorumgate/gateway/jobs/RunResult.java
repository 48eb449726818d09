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
 * @param startNanos when the run started, or 0 if unknown
 * @param timeNanos when the run ended, or when it started if it never finished
 * @param host the host name sent by the client; may be empty
 * @param fault why the run failed, or null if it succeeded
 * @param counts false for a failure that was cleared by deleting its group or changing its rule, and appears only in
 *     the timeline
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

    /** Pods that start within this time count as parallel, because Kubernetes waits longer before a retry. */
    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The kind of event that produced a result. A success clears only failures from the same source, so a successful
     * ping does not hide a rejected push.
     */
    enum Source {
        REFUSAL,
        LAST_SUCCESS,
        CONDITION,
        PROCESS,
        PING;

        /** Returns whether each failure from this source is a separate run that counts toward {@code fail_after}. */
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

    /**
     * Merges overlapping results from one source into one result per run, which is a failure if any merged result
     * failed. Input and output are ordered oldest first.
     */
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

    /** Returns how long after an unfinished pod this result's pod may start, and still belong to the same run. */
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

    /**
     * Returns whether this result is a later run of the same group as {@code earlier}. A group's runs are sequential,
     * except for OTLP processes, which share a group, and unfinished runs.
     */
    private boolean repeats(RunResult earlier) {
        return key.equals(earlier.key) && source != Source.PROCESS && !earlier.isUnfinished();
    }
}
