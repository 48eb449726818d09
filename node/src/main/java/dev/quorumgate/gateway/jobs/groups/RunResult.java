package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.request.Redactor;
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
 * @param failure why the run failed, or null if it succeeded
 * @param affectsState false for a result that appears only in the timeline, for example because its rule has changed
 */
public record RunResult(
        Source source,
        GroupingKey key,
        long startNanos,
        long timeNanos,
        String host,
        @Nullable FailureCause failure,
        boolean affectsState) {
    public static final Comparator<RunResult> OLDEST_FIRST = Comparator.comparingLong(RunResult::timeNanos);

    /** Pods that start within this time count as parallel, because Kubernetes waits longer before a retry. */
    private static final long BACKOFF_NANOS = Duration.ofSeconds(5).toNanos();

    /**
     * The kind of event that produced a result. A success clears only failures from the same source, so a successful
     * ping does not hide a rejected push.
     */
    public enum Source {
        REFUSAL,
        LAST_SUCCESS,
        CONDITION,
        PROCESS,
        PING;

        /** Returns whether each failure from this source is a separate run that counts toward {@code fail_after}. */
        public boolean countsAsRun() {
            return this != REFUSAL && this != LAST_SUCCESS;
        }
    }

    public boolean isFailure() {
        return failure != null;
    }

    public RunResult redact(Redactor redactor) {
        return failure == null
                ? this
                : new RunResult(source, key, startNanos, timeNanos, host, failure.redact(redactor), affectsState);
    }

    public RunResult withoutEffect() {
        return new RunResult(source, key, startNanos, timeNanos, host, failure, /* affectsState= */ false);
    }

    public long startOrEndNanos() {
        return startNanos == 0 ? timeNanos : startNanos;
    }

    /**
     * Merges overlapping results from one source into one result per run, which is a failure if any merged result
     * failed. Input and output are ordered oldest first.
     */
    public static List<RunResult> mergeOverlapping(List<RunResult> results, JobPolicy policy) {
        List<RunResult> runs = new ArrayList<>();
        long firstEnd = 0;
        for (RunResult result : results) {
            RunResult last = runs.isEmpty() ? null : runs.get(runs.size() - 1);
            boolean wouldHideFailure = last != null && last.isFailure() && !result.isFailure();
            if (last == null
                    || result.isRerunOf(last)
                    || result.startOrEndNanos()
                            > (wouldHideFailure
                                    ? last.timeNanos + result.sameRunStartGapMaxNanos(last, policy)
                                    : firstEnd)) {
                runs.add(result);
                firstEnd = result.timeNanos;
            } else if (!wouldHideFailure) {
                runs.set(runs.size() - 1, result);
            }
        }
        return runs;
    }

    /** Returns how long after an unfinished pod this result's pod may start, and still belong to the same run. */
    private long sameRunStartGapMaxNanos(RunResult earlier, JobPolicy policy) {
        if (!earlier.isUnfinished() || key.equals(earlier.key)) {
            return 0;
        }
        String buildNumber = policy.buildNumberOf(key);
        boolean mayBeParallel = policy.usesAutomaticGrouping()
                ? !buildNumber.isEmpty() && buildNumber.equals(policy.buildNumberOf(earlier.key))
                : startNanos != 0;
        return mayBeParallel ? BACKOFF_NANOS : 0;
    }

    public boolean isUnfinished() {
        return failure != null && failure.cause() == FailureCause.Cause.UNFINISHED;
    }

    public boolean isRejected() {
        return failure != null && failure.cause() == FailureCause.Cause.REFUSED;
    }

    /**
     * Returns whether this result is a later run of the same group as {@code earlier}. A group's runs are sequential,
     * except for OTLP processes, which share a group, and unfinished runs.
     */
    private boolean isRerunOf(RunResult earlier) {
        return key.equals(earlier.key) && source != Source.PROCESS && !earlier.isUnfinished();
    }
}
