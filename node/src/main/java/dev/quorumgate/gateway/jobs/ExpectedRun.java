package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.Schedule;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The next run that a schedule expects from a check, or that a job's learned interval expects from any of its checks.
 *
 * @param policy the settings of the check that ran last
 * @param isPerCheck true if the check is evaluated separately, so that only its runs satisfy the schedule
 * @param sinceSeconds when the schedule took effect, in Unix seconds, or 0 if it has always applied
 * @param isExplainedByFailure true if a run did not finish or its push was rejected. The failure's alert then makes an
 *     overdue alert unnecessary
 */
record ExpectedRun(
        JobPolicy policy,
        boolean isPerCheck,
        Supplier<Optional<Schedule>> schedule,
        DueTime due,
        long sinceSeconds,
        boolean isExplainedByFailure) {

    /**
     * Returns the next run of a check with a schedule from a rule or ping, or empty if there is no time to count from.
     */
    static Optional<ExpectedRun> findDeclared(CheckRuns check) {
        JobPolicy policy = check.policy();
        if (policy.schedule().isEmpty() || !check.check().exists()) {
            return Optional.empty();
        }
        Schedule schedule = policy.schedule().get();
        long lastRun = toSeconds(check.lastRunNanos());
        boolean isAwaited = check.check().isPlaceholder();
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
        return Optional.of(new ExpectedRun(
                policy,
                !isAwaited,
                policy::schedule,
                Deadline.of(
                        Deadline.afterPause(due, () -> schedule, check.pausedUntilSeconds()),
                        policy.grace(),
                        check.startedRuns().activeRuns()),
                sinceSeconds,
                check.failure()
                        .filter(failure -> failure.cause().explainsMissingRun()
                                && failure.cause().timeNanos() >= check.lastRunNanos())
                        .isPresent()));
    }

    private static long toSeconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
