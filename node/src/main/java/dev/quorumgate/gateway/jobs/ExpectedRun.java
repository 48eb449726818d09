package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.gateway.schedule.IntervalSchedule;
import dev.quorumgate.gateway.schedule.LearnedSchedule;
import dev.quorumgate.gateway.schedule.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The next run that a schedule expects, either from a single check or from any of several checks.
 *
 * @param checks the checks whose runs satisfy the schedule
 * @param latestCheck the check that ran last, with the policy that expects the run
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
    /** Returns one expected run for each set of checks that satisfy a schedule together. */
    static List<ExpectedRun> findAll(List<CheckRuns> checks, JobSnapshot job, Instant now, boolean isWholeJob) {
        Map<JobPolicy.ScheduleKey, List<CheckRuns>> bySchedule = new LinkedHashMap<>();
        List<CheckRuns> unscheduled = new ArrayList<>();
        for (CheckRuns check : checks) {
            if (check.policy().usesLearnedInterval()) {
                unscheduled.add(check);
            } else {
                bySchedule
                        .computeIfAbsent(check.policy().scheduleKey(), any -> new ArrayList<>())
                        .add(check);
            }
        }
        List<ExpectedRun> expectedRuns = new ArrayList<>();
        bySchedule.values().forEach(sameSchedule -> expectedRuns.addAll(findForSchedule(sameSchedule, job, now)));
        unscheduled.removeIf(check -> !check.check().exists());
        if (!unscheduled.isEmpty()) {
            expectedRuns.addAll(fromLearnedInterval(unscheduled, job, isWholeJob && expectedRuns.isEmpty(), now));
        }
        return expectedRuns;
    }

    /** Returns the expected runs of checks that have the same declared schedule. */
    private static List<ExpectedRun> findForSchedule(List<CheckRuns> checks, JobSnapshot job, Instant now) {
        List<CheckRuns> separate =
                checks.stream().filter(ExpectedRun::isEvaluatedSeparately).toList();
        List<ExpectedRun> runs = new ArrayList<>();
        separate.forEach(check ->
                fromDeclaredSchedule(List.of(check), /* isPerCheck= */ true).ifPresent(runs::add));
        Optional<ExpectedRun> shared =
                separate.size() == checks.size() ? Optional.empty() : fromDeclaredSchedule(checks, false);
        if (shared.isEmpty()) {
            return runs;
        }
        boolean hasPerCheckRuns = !runs.isEmpty();
        boolean isRunning = checks.stream()
                .anyMatch(check -> check.startedRuns().runningSince().isPresent());
        if (checks.size() > 1
                && (hasPerCheckRuns || isRunning || !shared.get().due.isOverdue(now))) {
            runs.addAll(findMissedIgnoringRule(checks, job, now));
            CheckRuns.groupByScheduleScope(checks)
                    .forEach((scope, peers) -> runs.addAll(findOverdueOneOffs(scope, peers, now)));
        }
        // With per-check runs, the shared run is overdue only when they are, and needs no separate alert.
        if (!hasPerCheckRuns) {
            runs.add(shared.get());
        }
        return runs;
    }

    /**
     * Returns the overdue runs of checks that have missed a rule's shared schedule while other checks satisfied it.
     * These checks are evaluated as if the rule did not exist.
     */
    private static List<ExpectedRun> findMissedIgnoringRule(List<CheckRuns> checks, JobSnapshot job, Instant now) {
        IdentityHashMap<JobPolicy, JobPolicy> policies = new IdentityHashMap<>();
        Map<CheckRuns, CheckRuns> originals = new LinkedHashMap<>();
        checks.stream()
                .filter(candidate -> candidate.policy().hasSharedSchedule())
                .forEach(candidate -> {
                    JobPolicy policy = policies.computeIfAbsent(candidate.policy(), JobPolicy::withoutRule);
                    originals.put(candidate.withPolicy(policy, candidate.check().pingSettings()), candidate);
                });
        List<ExpectedRun> missed = new ArrayList<>();
        for (ExpectedRun candidate : findAll(List.copyOf(originals.keySet()), job, now, /* isWholeJob= */ false)) {
            List<CheckRuns> originalChecks =
                    candidate.checks.stream().map(originals::get).toList();
            if (candidate.due.isOverdue(now) && findMissed(originalChecks, now).isPresent()) {
                missed.add(new ExpectedRun(
                        originalChecks,
                        candidate.latestCheck,
                        candidate.isPerCheck,
                        candidate.schedule,
                        candidate.due,
                        candidate.sinceSeconds));
            }
        }
        return missed;
    }

    /**
     * Returns the missed runs of the most recent one-offs in a team and environment, or nothing while new single-run
     * groups keep satisfying the schedule.
     */
    private static List<ExpectedRun> findOverdueOneOffs(
            CheckRuns.ScheduleScope scope, List<CheckRuns> checks, Instant now) {
        List<CheckRuns> singleRunChecks = checks.stream()
                .filter(check ->
                        check.isOneOff() || check.hasRunOnce(check.check().latestGroup()))
                .toList();
        long latestNanos = singleRunChecks.stream()
                .mapToLong(check -> check.check().latestGroup().lastActivityNanos())
                .max()
                .orElse(0);
        return findMissed(singleRunChecks, now).stream()
                .flatMap(any -> singleRunChecks.stream())
                .filter(check -> latestNanos - check.check().latestGroup().lastActivityNanos() < check.runWindowNanos())
                .filter(check -> check.scheduleScope().equals(scope)
                        && check.isOneOff()
                        && !check.policy().hasSharedSchedule())
                .flatMap(check -> findMissed(List.of(check), now).stream())
                .toList();
    }

    /** Returns the run that all the given checks have missed, or empty if no run is overdue. */
    static Optional<ExpectedRun> findMissed(List<CheckRuns> checks, Instant now) {
        return checks.isEmpty()
                ? Optional.empty()
                : fromDeclaredSchedule(checks, true).filter(each -> each.due.isOverdue(now));
    }

    private static boolean isEvaluatedSeparately(CheckRuns check) {
        return !check.policy().hasSharedSchedule()
                && check.check().latestGroup().presence() != GroupRuns.Presence.AWAITED
                && !check.isOneOff();
    }

    /**
     * Returns the next run of checks that share a schedule from a rule or ping, or empty if none of the checks is
     * expected to run.
     */
    static Optional<ExpectedRun> fromDeclaredSchedule(List<CheckRuns> checks, boolean isPerCheck) {
        CheckRuns latestCheck = mostRecentlyRun(checks);
        JobPolicy policy = latestCheck.policy();
        Schedule schedule = policy.schedule().orElse(null);
        long lastRun = toSeconds(latestCheck.lastRunNanos());
        boolean isAwaited = checks.stream().anyMatch(check -> check.check().hasGroupWith(GroupRuns.Presence.AWAITED));
        long appliedAt = policy.scheduleKey().appliedAtSeconds();
        long sinceSeconds = schedule instanceof CronSchedule || (isAwaited && lastRun == 0) ? appliedAt : 0;
        long from = isAwaited || lastRun == 0 ? Math.max(lastRun, sinceSeconds) : lastRun;
        if (policy.scheduleOrigin() == Job.Origin.PING) {
            sinceSeconds = toSeconds(checks.stream()
                    .map(check -> check.check().pingSettings())
                    .mapToLong(settings ->
                            settings.map(Job.DeclaredSettings::sinceNanos).orElse(0L))
                    .min()
                    .orElseThrow());
            from = Math.max(lastRun, sinceSeconds);
        } else if (lastRun == 0) {
            // The rule may be much older than these checks, so the schedule counts from their first start.
            from = checks.stream()
                    .flatMap(check -> check.startedRuns().firstStart().stream())
                    .mapToLong(start -> Math.max(start.getEpochSecond(), appliedAt))
                    .min()
                    .orElse(from);
        }
        if (schedule == null
                || from == 0
                || checks.stream().map(CheckRuns::check).noneMatch(Check::exists)) {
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
                checks, latestCheck, isPerCheck, policy::schedule, deadlineOf(due, checks), sinceSeconds));
    }

    /**
     * Returns the expected runs of checks without a declared schedule. The interval is learned from the whole job's
     * history, so one check can become overdue while the others keep running.
     */
    private static List<ExpectedRun> fromLearnedInterval(
            List<CheckRuns> checks, JobSnapshot job, boolean isWholeJob, Instant now) {
        List<ExpectedRun> expectedRuns = new ArrayList<>();
        List<CheckRuns> jobWideChecks = new ArrayList<>();
        boolean isJobActive = job.learnedDueTime()
                .filter(due -> !isWholeJob || !due.isOverdue(now))
                .isPresent();
        for (CheckRuns check : checks) {
            fromGroupHistory(check)
                    .or(() -> isJobActive && job.checks().size() > 1
                            ? findMissedInActiveJob(check, job, now)
                            : Optional.empty())
                    .ifPresentOrElse(expectedRuns::add, () -> jobWideChecks.add(check));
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

    private static Optional<ExpectedRun> fromGroupHistory(CheckRuns check) {
        return check.check()
                .latestGroup()
                .group()
                .runs()
                .pushTimes()
                .filter(any -> check.policy().eachGroup())
                .flatMap(LearnedSchedule::of)
                .map(schedule -> forSingleCheck(check, schedule, 0));
    }

    /**
     * Returns the run that a check has missed while the rest of its job keeps running. The check is not overdue until
     * its longest past gap between runs has elapsed.
     */
    private static Optional<ExpectedRun> findMissedInActiveJob(CheckRuns check, JobSnapshot job, Instant now) {
        OptionalLong notBefore = check.deadlineAfterLongestGap();
        if (notBefore.isEmpty()
                || notBefore.getAsLong() > now.getEpochSecond()
                || check.isOneOff()
                || (!check.check().hasGroupWith(GroupRuns.Presence.STORED)
                        && toSeconds(check.lastRunNanos() + JobReader.EXPIRED_RETENTION_NANOS)
                                < now.getEpochSecond())) {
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
                        notBefore.getAsLong()))
                .filter(expected -> expected.due.isOverdue(now));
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
