package dev.quorumgate.gateway.jobs;

import com.google.common.primitives.ImmutableLongArray;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * What a job's state and alerts depend on, of one check. It references no group, and stays valid until the check's
 * groups change or its next deadline passes. Times are Unix nanoseconds.
 *
 * @param fingerprint identifies the data that was evaluated, or 0 if the summary must not be reused
 * @param usesLearnedInterval true if the check exists, and has no declared schedule
 * @param hasSkippedRun true if the check may have missed an earlier run of its declared schedule
 * @param pausedUntilSeconds the end of the latest pause, which may be over, or 0
 * @param deadlineSeconds when the declared schedule makes the check overdue, or {@link #NEVER}
 * @param runningSinceNanos the start of the oldest active run, or {@link #NEVER}
 * @param activeRuns the runs that can postpone the deadline of the job's learned interval
 */
record CheckSummary(
        long keyHash,
        long fingerprint,
        long validFromNanos,
        long validUntilNanos,
        JobPolicy policy,
        boolean isListed,
        boolean isPlaceholder,
        boolean usesLearnedInterval,
        boolean hasWarnings,
        boolean hasSkippedRun,
        boolean isPaused,
        long pausedUntilSeconds,
        long lastRunNanos,
        long lastActivityNanos,
        long deadlineSeconds,
        long runningSinceNanos,
        List<Deadline.ActiveRun> activeRuns,
        Trouble trouble) {
    static final long NEVER = Long.MAX_VALUE;

    static final Comparator<CheckSummary> LATEST_RUN =
            (left, right) -> Long.compare(right.lastRunNanos, left.lastRunNanos);
    static final Comparator<CheckSummary> LATEST_ACTIVITY =
            (left, right) -> Long.compare(right.lastActivityNanos, left.lastActivityNanos);

    private static final int BYTES = 110;
    private static final int ACTIVE_RUN_BYTES = 70;
    private static final int TROUBLE_BYTES = 200;

    /**
     * A check's failures and missed runs. A time is 0 if there is no such event.
     *
     * @param failedAtNanos the time of the unresolved failure
     * @param failingSinceNanos see {@link ActiveFailures.Failure#sinceNanos}
     * @param explainsMissingRun true if that failure is an unfinished run or a rejected push
     * @param missedFromSeconds from when the job's timeline shows that the check has missed its declared schedule
     * @param sharedAlert the {@linkplain JobAlert#findSharedAlert alert} that this missed run shares with others
     * @param failureTimes the times of all recorded failures, oldest first
     * @param outputNanos the time of the latest failure that has output
     * @param failingGroups the stored groups whose last run has failed
     */
    record Trouble(
            long failedAtNanos,
            long failingSinceNanos,
            boolean explainsMissingRun,
            boolean isFlapping,
            Optional<LearnedRuns.Silence> silence,
            long missedFromSeconds,
            Optional<List<?>> sharedAlert,
            ImmutableLongArray failureTimes,
            long outputNanos,
            List<GroupingKey> failingGroups) {
        static final Trouble NONE = new Trouble(
                0, 0, false, false, Optional.empty(), 0, Optional.empty(), ImmutableLongArray.of(), 0, List.of());

        private static Trouble of(CheckRuns check, Optional<ExpectedRun> declared, boolean isLearned) {
            Optional<ExpectedRun> overdue = declared.filter(run -> check.clock().isOverdue(run.due()));
            Optional<LearnedRuns.Silence> silence = isLearned ? LearnedRuns.Silence.of(check) : Optional.empty();
            if (check.isFailureFree() && overdue.isEmpty() && silence.isEmpty()) {
                return NONE;
            }
            Optional<FailureCause> cause = check.failure().map(ActiveFailures.Failure::cause);
            Trouble trouble = new Trouble(
                    cause.map(FailureCause::timeNanos).orElse(0L),
                    check.failure().map(ActiveFailures.Failure::sinceNanos).orElse(0L),
                    cause.filter(FailureCause::explainsMissingRun).isPresent(),
                    ActiveFailures.detectFlapping(check).isPresent(),
                    silence,
                    overdue.filter(ExpectedRun::isPerCheck)
                            .map(run -> MissedRuns.missedFromSeconds(run, check.runWindowNanos()))
                            .orElse(0L),
                    overdue.filter(ExpectedRun::isPerCheck).flatMap(any -> JobAlert.findSharedAlert(check)),
                    check.isFailureFree()
                            ? ImmutableLongArray.of()
                            : ImmutableLongArray.copyOf(check.results().stream()
                                    .filter(RunResult::isFailure)
                                    .mapToLong(RunResult::timeNanos)),
                    ActiveFailures.findLastOutput(check)
                            .map(FailureCause::timeNanos)
                            .orElse(0L),
                    check.findFailingGroups());
            return trouble.equals(NONE) ? NONE : trouble;
        }

        long lastFailureNanos() {
            return failureTimes.isEmpty() ? 0 : failureTimes.get(failureTimes.length() - 1);
        }
    }

    /**
     * Summarizes a check.
     *
     * @param fingerprint is asked last, because it may depend on what the evaluation has read
     */
    static CheckSummary of(CheckRuns runs, LongSupplier fingerprint) {
        Check check = runs.check();
        boolean isLearned = check.policy().usesLearnedInterval() && check.exists();
        Optional<ExpectedRun> declared = ExpectedRun.findDeclared(runs);
        Trouble trouble = Trouble.of(runs, declared, isLearned);
        boolean isPaused = runs.activePause().isPresent();
        return new CheckSummary(
                check.key().labels().hash64(),
                fingerprint.getAsLong(),
                runs.clock().validFromNanos(),
                runs.clock().validUntilNanos(),
                check.policy(),
                runs.isListed(),
                check.isPlaceholder(),
                isLearned,
                check.groups().stream()
                        .anyMatch(each -> !each.group().runs().warnings().isEmpty()),
                check.policy().schedule().isPresent() && MissedRuns.mayHaveSkippedRun(runs),
                isPaused,
                runs.pausedUntilSeconds(),
                runs.lastRunNanos(),
                check.latestGroup().lastActivityNanos(),
                declared.map(run -> run.due().overdue()).orElse(NEVER),
                runs.startedRuns()
                        .runningSince()
                        .map(since -> ChronoUnit.NANOS.between(Instant.EPOCH, since))
                        .orElse(NEVER),
                isLearned ? List.copyOf(runs.startedRuns().activeRuns()) : List.of(),
                trouble);
    }

    boolean isFailing() {
        return trouble.failedAtNanos != 0 && !isPaused;
    }

    boolean isFlapping() {
        return trouble.isFlapping && !isPaused;
    }

    /** Returns whether the check's failure explains why no run was reported after the given one. */
    boolean explainsMissingRunAfter(long runNanos) {
        return trouble.explainsMissingRun && trouble.failedAtNanos >= runNanos;
    }

    @SuppressWarnings("ReferenceEquality") // equal ones are replaced with the constant
    boolean hasTrouble() {
        return trouble != Trouble.NONE;
    }

    /** Avoids hashing the policy. */
    @Override
    public int hashCode() {
        return Long.hashCode(keyHash);
    }

    long heapBytes() {
        return BYTES
                + (long) ACTIVE_RUN_BYTES * activeRuns.size()
                + (hasTrouble()
                        ? TROUBLE_BYTES
                                + (long) Long.BYTES * (trouble.failureTimes.length() + trouble.failingGroups.size())
                        : 0);
    }
}
