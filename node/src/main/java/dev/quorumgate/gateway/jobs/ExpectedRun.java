package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The next run that a schedule expects from a check, or that a job's learned interval expects from any of its checks.
 *
 * @param checks the checks whose runs satisfy the schedule
 * @param latestCheck the check that ran last
 * @param isPerCheck true if the check is evaluated separately, so that only its runs satisfy the schedule
 * @param sinceSeconds when the schedule took effect, in Unix seconds, or 0 if it has always applied
 */
record ExpectedRun(
        List<CheckRuns> checks,
        CheckRuns latestCheck,
        boolean isPerCheck,
        Supplier<Optional<Schedule>> schedule,
        DueTime due,
        long sinceSeconds) {
    static List<ExpectedRun> findAll(List<CheckRuns> checks, JobSnapshot job, EvaluationClock clock) {
        List<ExpectedRun> expectedRuns = new ArrayList<>();
        List<CheckRuns> unscheduled = new ArrayList<>();
        for (CheckRuns check : checks) {
            if (!check.check().exists()) {
                continue;
            }
            if (check.policy().usesLearnedInterval()) {
                unscheduled.add(check);
            } else {
                check.policy()
                        .schedule()
                        .flatMap(schedule -> fromDeclaredSchedule(check, schedule))
                        .ifPresent(expectedRuns::add);
            }
        }
        if (!unscheduled.isEmpty()) {
            expectedRuns.addAll(fromLearnedInterval(unscheduled, job, expectedRuns.isEmpty(), clock));
        }
        return expectedRuns;
    }

    /** Returns the next run of a check with a schedule from a rule or ping, or empty if there is no time to count from. */
    private static Optional<ExpectedRun> fromDeclaredSchedule(CheckRuns check, Schedule schedule) {
        JobPolicy policy = check.policy();
        long lastRun = toSeconds(check.lastRunNanos());
        boolean isAwaited = check.check().hasGroupWith(GroupRuns.Presence.AWAITED);
        long appliedAt = policy.scheduleKey().appliedAtSeconds();
        long sinceSeconds = schedule instanceof CronSchedule || (isAwaited && lastRun == 0) ? appliedAt : 0;
        long from = isAwaited || lastRun == 0 ? Math.max(lastRun, sinceSeconds) : lastRun;
        if (policy.scheduleOrigin() == Job.Origin.PING) {
            sinceSeconds = toSeconds(check.check()
                    .pingSettings()
                    .map(Job.DeclaredSettings::sinceNanos)
                    .orElse(0L));
            from = Math.max(lastRun, sinceSeconds);
        } else if (lastRun == 0) {
            // The rule may be much older than the check, so the schedule counts from its first start.
            from = check.startedRuns()
                    .firstStart()
                    .map(start -> Math.max(start.getEpochSecond(), appliedAt))
                    .orElse(from);
        }
        if (from == 0) {
            return Optional.empty();
        }
        DueTime due = schedule.nextDueTime(from);
        if (due.expected() <= sinceSeconds) {
            // The crontab may have changed together with the rule, so an earlier run counts for the nearest scheduled
            // time.
            DueTime following = schedule.nextDueTime(due.expected());
            due = 2 * (due.expected() - from) < following.expected() - due.expected() ? following : due;
        }
        List<CheckRuns> checks = List.of(check);
        return Optional.of(
                new ExpectedRun(checks, check, !isAwaited, policy::schedule, deadlineOf(due, checks), sinceSeconds));
    }

    /**
     * Returns the expected runs of checks without a declared schedule. The interval is learned from the whole job's
     * history, so one check can become overdue while the others keep running.
     */
    private static List<ExpectedRun> fromLearnedInterval(
            List<CheckRuns> checks, JobSnapshot job, boolean isWholeJob, EvaluationClock clock) {
        List<ExpectedRun> expectedRuns = new ArrayList<>();
        List<CheckRuns> jobWideChecks = new ArrayList<>();
        boolean isJobActive = job.learnedDueTime()
                .filter(due -> !isWholeJob || !clock.isOverdue(due))
                .isPresent();
        for (CheckRuns check : checks) {
            Optional<ExpectedRun> missed =
                    isJobActive && job.hasSeveralChecks() ? findMissedInActiveJob(check, job, clock) : Optional.empty();
            missed.ifPresentOrElse(expectedRuns::add, () -> jobWideChecks.add(check));
        }
        if (isWholeJob && !jobWideChecks.isEmpty()) {
            job.learnedDueTime()
                    .ifPresent(due -> expectedRuns.add(new ExpectedRun(
                            jobWideChecks,
                            mostRecentlyRun(jobWideChecks),
                            false,
                            job.learnedSchedule(),
                            deadlineOf(due, jobWideChecks),
                            0)));
        }
        return expectedRuns;
    }

    /**
     * Returns the run that a check has missed while the rest of its job keeps running. The check is not overdue until
     * its longest past gap between runs has elapsed.
     */
    private static Optional<ExpectedRun> findMissedInActiveJob(
            CheckRuns check, JobSnapshot job, EvaluationClock clock) {
        if (!hasExceededLongestGap(check) || check.hasRunOnce()) {
            return Optional.empty();
        }
        Duration longestGap = Duration.ofSeconds(check.longestGapSeconds());
        return job.learnedSchedule()
                .get()
                .map(jobSchedule -> forSingleCheck(
                        check,
                        jobSchedule.interval().multipliedBy(4).compareTo(longestGap) < 0
                                ? new IntervalSchedule(longestGap)
                                : jobSchedule,
                        check.deadlineAfterLongestGap().orElseThrow()))
                .filter(expected -> clock.isOverdue(expected.due));
    }

    /** Returns whether a check has been silent for longer than ever, and has not expired long ago. */
    static boolean hasExceededLongestGap(CheckRuns check) {
        OptionalLong deadline = check.deadlineAfterLongestGap();
        return deadline.isPresent()
                && check.clock().hasReached(deadline.getAsLong())
                && (check.check().hasGroupWith(GroupRuns.Presence.STORED)
                        || !check.clock()
                                .hasReached(toSeconds(check.lastRunNanos() + JobReader.EXPIRED_RETENTION_NANOS) + 1));
    }

    private static ExpectedRun forSingleCheck(CheckRuns check, Schedule schedule, long notBefore) {
        DueTime due = deadlineOf(schedule.nextDueTime(toSeconds(check.lastRunNanos())), List.of(check))
                .extendDeadlineTo(notBefore);
        return new ExpectedRun(List.of(check), check, true, () -> Optional.of(schedule), due, 0);
    }

    private static DueTime deadlineOf(DueTime scheduled, List<CheckRuns> checks) {
        List<Deadline.ActiveRun> activeRuns = new ArrayList<>();
        checks.forEach(check -> activeRuns.addAll(check.startedRuns().activeRuns()));
        return Deadline.of(scheduled, mostRecentlyRun(checks).policy().grace(), activeRuns);
    }

    private static CheckRuns mostRecentlyRun(List<CheckRuns> checks) {
        return Collections.max(checks, Comparator.comparingLong(CheckRuns::lastRunNanos));
    }

    private static long toSeconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
