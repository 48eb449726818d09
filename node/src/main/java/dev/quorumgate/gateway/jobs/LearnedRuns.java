package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The runs that a job's learned interval expects from the checks without a declared schedule. Any of them can deliver
 * the job's next run. One check can also become overdue while the others keep running.
 */
final class LearnedRuns {
    /**
     * Describes a regular check that has been silent for longer than ever.
     *
     * @param deadlineSeconds when the check's longest gap had elapsed
     */
    record Silence(Duration historySpan, Duration longestGap, long deadlineSeconds) {
        /** Returns the check's silence, unless it has none or has expired long ago. */
        static Optional<Silence> of(CheckRuns check) {
            OptionalLong deadline = check.deadlineAfterLongestGap();
            long forgottenSeconds =
                    TimeUnit.NANOSECONDS.toSeconds(check.lastRunNanos() + JobReader.EXPIRED_RETENTION_NANOS) + 1;
            return deadline.isPresent()
                            && check.clock().hasReached(deadline.getAsLong())
                            && (check.check().hasGroupWith(GroupRuns.Presence.STORED)
                                    || !check.clock().hasReached(forgottenSeconds))
                    ? Optional.of(new Silence(
                            check.historySpan(), Duration.ofSeconds(check.longestGapSeconds()), deadline.getAsLong()))
                    : Optional.empty();
        }
    }

    private final JobChecks checks;
    private final boolean isWholeJob;
    private final boolean isActive;
    private final List<CheckSummary> jobWideChecks;
    private final Optional<ExpectedRun> jobWideRun;

    LearnedRuns(JobChecks checks, List<CheckSummary> summaries) {
        JobSnapshot job = checks.job();
        this.checks = checks;
        this.isWholeJob = job.learnedDueTime().isPresent()
                && summaries.stream().allMatch(check -> check.deadlineSeconds() == CheckSummary.NEVER);
        this.isActive = job.hasSeveralChecks()
                && job.learnedDueTime()
                        .filter(due -> !isWholeJob || !checks.clock().isOverdue(due))
                        .isPresent();
        this.jobWideChecks = isWholeJob
                ? CheckSummaries.select(
                        summaries,
                        check -> check.usesLearnedInterval()
                                && findSeparateRun(check).isEmpty())
                : List.of();
        this.jobWideRun =
                jobWideChecks.isEmpty() ? Optional.empty() : Optional.of(toJobWideRun(jobWideChecks, checks.job()));
    }

    private Optional<ExpectedRun> findSeparateRun(CheckSummary check) {
        Optional<ExpectedRun> missed = isActive && check.trouble().silence().isPresent()
                ? findOwnRun(check, checks.job()).filter(run -> checks.clock().isOverdue(run.due()))
                : Optional.empty();
        return missed.isEmpty() && isWholeJob ? findRunAfterPause(check, checks) : missed;
    }

    /** Returns the later run that a check owes while its pause excuses it from the job's next run. */
    private static Optional<ExpectedRun> findRunAfterPause(CheckSummary check, JobChecks checks) {
        return check.pausedUntilSeconds()
                        <= checks.job().learnedDueTime().orElseThrow().expected()
                ? Optional.empty()
                : Optional.of(toJobWideRun(List.of(check), checks.job()))
                        .filter(run -> !checks.clock().isOverdue(run.due()));
    }

    /**
     * Returns the run that a silent check owes. A check that runs much less often than its job has its own interval.
     */
    private static Optional<ExpectedRun> findOwnRun(CheckSummary check, JobSnapshot job) {
        Silence silence = check.trouble().silence().orElseThrow();
        return job.learnedSchedule()
                .get()
                .filter(any -> silence.historySpan.toNanos() >= Math.max(1, job.learnedRunWindowNanos()))
                .map(learned -> learned.interval().multipliedBy(4).compareTo(silence.longestGap) < 0
                        ? new IntervalSchedule(silence.longestGap)
                        : learned)
                .map(schedule -> new ExpectedRun(
                        check.policy(),
                        /* isPerCheck= */ true,
                        () -> Optional.of(schedule),
                        Deadline.of(
                                        Deadline.afterPause(
                                                schedule.nextDueTime(
                                                        TimeUnit.NANOSECONDS.toSeconds(check.lastRunNanos())),
                                                () -> schedule,
                                                check.pausedUntilSeconds()),
                                        check.policy().grace(),
                                        check.activeRuns())
                                .extendDeadlineTo(silence.deadlineSeconds),
                        0,
                        check.explainsMissingRunAfter(check.lastRunNanos())));
    }

    private static ExpectedRun toJobWideRun(List<CheckSummary> members, JobSnapshot job) {
        CheckSummary latest = Collections.min(members, CheckSummary.LATEST_RUN);
        JobPolicy policy = latest.policy();
        List<Deadline.ActiveRun> activeRuns = new ArrayList<>();
        boolean isExplained = false;
        long pausedUntilSeconds = Long.MAX_VALUE;
        for (CheckSummary check : members) {
            pausedUntilSeconds = Math.min(pausedUntilSeconds, check.pausedUntilSeconds());
            check.activeRuns().forEach(activeRuns::add);
            isExplained |= check.explainsMissingRunAfter(latest.lastRunNanos());
        }
        return new ExpectedRun(
                policy,
                /* isPerCheck= */ false,
                job.learnedSchedule(),
                Deadline.of(
                        Deadline.afterPause(
                                job.learnedDueTime().orElseThrow(),
                                () -> job.learnedSchedule().get().orElseThrow(),
                                pausedUntilSeconds),
                        policy.grace(),
                        activeRuns),
                0,
                isExplained);
    }

    /** Returns the run that the learned interval expects from a check, alone or with the rest of its job. */
    Optional<ExpectedRun> runOf(CheckSummary check) {
        if (!check.usesLearnedInterval()) {
            return Optional.empty();
        }
        Optional<ExpectedRun> own = findSeparateRun(check);
        return own.isPresent() ? own : jobWideRun;
    }

    /** Returns the next run of the whole job, unless some check has a declared schedule. */
    Optional<ExpectedRun> jobWideRun() {
        return jobWideRun;
    }

    /** Returns the checks of which any can deliver the {@link #jobWideRun}. */
    List<CheckSummary> jobWideChecks() {
        return jobWideChecks;
    }
}
