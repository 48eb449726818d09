package dev.quorumgate.gateway.jobs;

import com.google.common.primitives.ImmutableLongArray;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.cache.HashIndex;
import dev.quorumgate.gateway.jobs.cache.JobCache;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * What {@link CheckSampler} needs to know about a check. It stays valid until the check's groups change or its next
 * deadline passes. Times are Unix nanoseconds.
 *
 * @param fingerprint identifies the data that was evaluated, or 0 if that includes the history of the whole job
 * @param state the check's state. Without a declared schedule, it is either failing or new
 * @param hasSkippedRun true if the check may have missed an earlier run of its declared schedule
 * @param deadlineSeconds when the declared schedule makes the check overdue, or {@link #NEVER}
 * @param runningSinceNanos the start of the oldest active run, or {@link #NEVER}
 * @param activeRuns the runs that can postpone the deadline of the job's learned interval
 * @param trouble null if the check has neither failed nor missed a run
 */
record CheckSummary(
        long keyHash,
        long fingerprint,
        long validFromNanos,
        long validUntilNanos,
        Job.State state,
        boolean isListed,
        boolean usesLearnedInterval,
        boolean hasWarnings,
        boolean hasSkippedRun,
        long lastRunNanos,
        long lastActivityNanos,
        long deadlineSeconds,
        long runningSinceNanos,
        List<Deadline.ActiveRun> activeRuns,
        @Nullable Trouble trouble) {
    static final long NEVER = Long.MAX_VALUE;

    private static final int BYTES = 100;
    private static final int ACTIVE_RUN_BYTES = 70;
    private static final int TROUBLE_BYTES = 200;

    /**
     * A check's failures and missed runs. A time is 0 if there is no such event.
     *
     * @param failedAtNanos the time of the unresolved failure
     * @param explainsMissingRun true if that failure is an unfinished run or a rejected push
     * @param hasExceededLongestGap true if the check may be overdue according to the job's learned interval
     * @param missedFromSeconds from when the job's timeline shows that the check has missed its declared schedule
     * @param isMissed true if the check is overdue, and no failure explains it
     * @param sharedAlert the {@linkplain JobAlert#findSharedAlert alert} that the missed run shares with others
     * @param failureTimes the times of all recorded failures, oldest first
     * @param outputNanos the time of the latest failure that has output
     * @param failingGroups the stored groups whose last run has failed
     */
    record Trouble(
            GroupingKey key,
            long failedAtNanos,
            boolean explainsMissingRun,
            boolean isFlapping,
            boolean hasExceededLongestGap,
            long missedFromSeconds,
            boolean isMissed,
            Optional<List<?>> sharedAlert,
            ImmutableLongArray failureTimes,
            long outputNanos,
            List<GroupingKey> failingGroups) {}

    /** The summaries of a job's first checks, by check number. Further checks did not fit in the cache. */
    record Table(HashIndex keyHashes, List<CheckSummary> summaries, long heapBytes) implements JobCache.Result {
        static final Table EMPTY = new Table(new HashIndex(0), List.of(), 0);

        /**
         * Passes the summary of each check to the action, and evaluates only the checks for which this table has no
         * valid one. Returns the next table.
         */
        Table update(
                JobGroups groups,
                JobSnapshot job,
                EvaluationClock clock,
                long bytesMax,
                Consumer<CheckSummary> action) {
            HashIndex nextHashes = groups.checkKeyHashes();
            List<CheckSummary> kept = new ArrayList<>();
            long bytes = (long) HashIndex.BYTES_PER_HASH_MAX * nextHashes.capacity();
            long jobFingerprint = job.fingerprintForChecks();
            for (int number = 0; number < groups.checkCount(); number++) {
                long fingerprint = groups.fingerprintOf(number) + jobFingerprint;
                CheckSummary summary = find(nextHashes.hashAt(number));
                if (summary == null
                        || summary.fingerprint != fingerprint
                        || !clock.tryReuse(summary.validFromNanos, summary.validUntilNanos)) {
                    summary = evaluate(groups.toCheck(number, job, Set.of()), job, fingerprint, clock.fork());
                    clock.tryReuse(summary.validFromNanos, summary.validUntilNanos);
                }
                action.accept(summary);
                if (kept.size() == number && bytes + summary.heapBytes() <= bytesMax) {
                    kept.add(summary);
                    bytes += summary.heapBytes();
                }
            }
            return new Table(nextHashes, kept, bytes);
        }

        private @Nullable CheckSummary find(long keyHash) {
            int number = keyHashes.numberOf(keyHash);
            return number >= 0 && number < summaries.size() ? summaries.get(number) : null;
        }
    }

    /** Evaluates one of several checks, without the job's learned deadline, which changes with every run. */
    private static CheckSummary evaluate(Check check, JobSnapshot job, long fingerprint, EvaluationClock clock) {
        AtomicBoolean usesHistory = new AtomicBoolean();
        JobEvaluation evaluation = new JobEvaluation(job.isolate(check, () -> usesHistory.set(true)), clock);
        CheckRuns runs = evaluation.checks().get(0);
        boolean isLearned = check.policy().usesLearnedInterval() && check.exists();
        Job.State state = evaluation.stateOf(runs);
        Trouble trouble = findTrouble(evaluation, runs, isLearned);
        return new CheckSummary(
                check.key().labels().hash64(),
                usesHistory.get() ? 0 : fingerprint,
                clock.validFromNanos(),
                clock.validUntilNanos(),
                state,
                evaluation.isListed(runs),
                isLearned,
                check.groups().stream()
                        .anyMatch(each -> !each.group().runs().warnings().isEmpty()),
                check.policy().schedule().isPresent() && MissedRuns.mayHaveSkippedRun(runs),
                runs.lastRunNanos(),
                check.latestGroup().lastActivityNanos(),
                evaluation.expectedRunOf(runs).map(run -> run.due().overdue()).orElse(NEVER),
                runs.startedRuns()
                        .runningSince()
                        .map(since -> ChronoUnit.NANOS.between(Instant.EPOCH, since))
                        .orElse(NEVER),
                isLearned ? List.copyOf(runs.startedRuns().activeRuns()) : List.of(),
                trouble);
    }

    private static @Nullable Trouble findTrouble(JobEvaluation evaluation, CheckRuns check, boolean isLearned) {
        Optional<FailureCause> failure = evaluation.latestFailure();
        Optional<ExpectedRun> overdue =
                evaluation.expectedRunOf(check).filter(run -> check.clock().isOverdue(run.due()));
        boolean hasExceededLongestGap = isLearned && ExpectedRun.hasExceededLongestGap(check);
        ImmutableLongArray failureTimes = check.isFailureFree()
                ? ImmutableLongArray.of()
                : ImmutableLongArray.copyOf(
                        check.results().stream().filter(RunResult::isFailure).mapToLong(RunResult::timeNanos));
        List<GroupingKey> failingGroups = check.findFailingGroups();
        if (failure.isEmpty()
                && overdue.isEmpty()
                && !hasExceededLongestGap
                && failureTimes.isEmpty()
                && failingGroups.isEmpty()) {
            return null;
        }
        Optional<ExpectedRun> missed = overdue.filter(run -> !evaluation.isExplainedByFailure(run));
        return new Trouble(
                check.check().key().labels(),
                failure.map(FailureCause::timeNanos).orElse(0L),
                failure.filter(FailureCause::explainsMissingRun).isPresent(),
                evaluation.detectFlapping(check).isPresent(),
                hasExceededLongestGap,
                overdue.map(MissedRuns::missedFromSeconds).orElse(0L),
                missed.isPresent(),
                missed.flatMap(JobAlert::findSharedAlert),
                failureTimes,
                ActiveFailures.findLastOutput(check)
                        .map(FailureCause::timeNanos)
                        .orElse(0L),
                failingGroups);
    }

    private long heapBytes() {
        return BYTES
                + (long) ACTIVE_RUN_BYTES * activeRuns.size()
                + (trouble == null
                        ? 0
                        : TROUBLE_BYTES
                                + (long) Long.BYTES * (trouble.failureTimes.length() + trouble.failingGroups.size()));
    }
}
