package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.CronSchedule;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The next run that a schedule expects, either from a single check or from any of several checks.
 *
 * @param checks the checks whose runs satisfy the schedule
 * @param latest the check that ran last, with the policy that expects the run
 * @param isOwn true if the check is evaluated separately, so that only its runs satisfy the schedule
 * @param since when the schedule took effect, in Unix seconds, or 0 if it has always applied
 */
record ExpectedRun(
        List<CheckRuns> checks,
        CheckRuns latest,
        boolean isOwn,
        Supplier<Optional<Schedule>> schedule,
        DueTime due,
        long since) {
    /** Returns one expected run for each set of checks that satisfy a schedule together. */
    static List<ExpectedRun> of(List<CheckRuns> checks, JobSnapshot job, Instant now, boolean isWholeJob) {
        Map<JobPolicy.Plan, List<CheckRuns>> byPlan = new LinkedHashMap<>();
        List<CheckRuns> learning = new ArrayList<>();
        for (CheckRuns check : checks) {
if (check.policy().isLearned()) {
learning.add(check);
} else {
byPlan.computeIfAbsent(check.policy().plan(), any -> new ArrayList<>()).add(check);
}
}
        List<ExpectedRun> all = new ArrayList<>();
        byPlan.values().forEach(sameSchedule -> all.addAll(findForSchedule(sameSchedule, job, now)));
        learning.removeIf(check -> !check.check().exists());
        if (!learning.isEmpty()) {
            all.addAll(learned(learning, job, isWholeJob && all.isEmpty(), now));
        }
        return all;
    }

    /** Returns the expected runs of checks that have the same declared schedule. */
    private static List<ExpectedRun> findForSchedule(List<CheckRuns> checks, JobSnapshot job, Instant now) {
        List<CheckRuns> separate = checks.stream().filter(ExpectedRun::isJudgedAlone).toList();
        List<ExpectedRun> runs = new ArrayList<>();
        separate.forEach(check -> stated(List.of(check), /* isOwn= */ true).ifPresent(runs::add));
        Optional<ExpectedRun> shared = separate.size() == checks.size() ? Optional.empty() : stated(checks, false);
        if (shared.isEmpty()) {
            return runs;
        }
        boolean hasPerCheckRuns = !runs.isEmpty();
        if (checks.size() > 1 && (hasPerCheckRuns || !shared.get().due.isOverdue(now))) {
            runs.addAll(withoutRule(checks, job, now));
            CheckRuns.byFamily(checks).forEach((family, peers) -> runs.addAll(leftBehind(family, peers, now)));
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
    private static List<ExpectedRun> withoutRule(List<CheckRuns> checks, JobSnapshot job, Instant now) {
        IdentityHashMap<JobPolicy, JobPolicy> policies = new IdentityHashMap<>();
        Map<CheckRuns, CheckRuns> originals = new LinkedHashMap<>();
        checks.stream().filter(each -> each.policy().isShared()).forEach(each -> {
            JobPolicy policy = policies.computeIfAbsent(each.policy(), JobPolicy::withoutRule);
            originals.put(each.with(policy, each.check().stated()), each);
        });
        List<ExpectedRun> missed = new ArrayList<>();
        for (ExpectedRun each : of(List.copyOf(originals.keySet()), job, now, /* isWholeJob= */ false)) {
            List<CheckRuns> its = each.checks.stream().map(originals::get).toList();
            if (each.due.isOverdue(now) && missed(its, now).isPresent()) {
                missed.add(new ExpectedRun(its, each.latest, each.isOwn, each.schedule, each.due, each.since));
            }
        }
        return missed;
    }

    /**
     * Returns the missed runs of the most recent one-offs in a team and environment, or nothing while new single-run
     * groups keep satisfying the schedule.
     */
    private static List<ExpectedRun> leftBehind(CheckRuns.Family family, List<CheckRuns> checks, Instant now) {
        List<CheckRuns> once = checks.stream()
                .filter(check ->
                        check.isOneOff() || check.hasRunOnce(check.check().latest()))
                .toList();
        long last = once.stream()
                .mapToLong(check -> check.check().latest().latestNanos())
                .max()
                .orElse(0);
        return missed(once, now).stream()
                .flatMap(any -> once.stream())
                .filter(check -> last - check.check().latest().latestNanos() < check.gapNanos())
                .filter(check -> check.family().equals(family)
                        && check.isOneOff()
                        && !check.policy().isShared())
                .flatMap(check -> missed(List.of(check), now).stream())
                .toList();
    }

    /** Returns the run that all the given checks have missed, or empty if no run is overdue. */
    static Optional<ExpectedRun> missed(List<CheckRuns> checks, Instant now) {
        return checks.isEmpty() ? Optional.empty() : stated(checks, true).filter(each -> each.due.isOverdue(now));
    }

    private static boolean isJudgedAlone(CheckRuns check) {
        return !check.policy().isShared()
                && check.check().latest().presence() != GroupRuns.Presence.AWAITED
                && !check.isOneOff();
    }

    /**
     * Returns the next run of checks that share a schedule from a rule or ping, or empty if none of the checks is
     * expected to run.
     */
    static Optional<ExpectedRun> stated(List<CheckRuns> checks, boolean isOwn) {
        CheckRuns latest = latestOf(checks);
        JobPolicy policy = latest.policy();
        boolean exists = false;
        boolean isAwaited = false;
        long statedAt = Long.MAX_VALUE;
        for (CheckRuns each : checks) {
            exists |= each.check().exists();
            isAwaited |= each.check().latest().presence() == GroupRuns.Presence.AWAITED;
            statedAt = Math.min(
                    statedAt,
                    each.check().stated().map(Job.Description::sinceNanos).orElse(0L));
        }
        Schedule schedule = policy.schedule().orElse(null);
        long last = seconds(latest.lastRunNanos());
        boolean isOfPing = policy.origin() == Job.Origin.PING;
        long since = 0;
if (isOfPing) {
since = seconds(statedAt);
} else if (schedule instanceof CronSchedule || (isAwaited && last == 0)) {
since = policy.plan().appliedAt();
}
        long from = isOfPing || isAwaited || last == 0 ? Math.max(last, since) : last;
        if (schedule == null || !exists || from == 0) {
            return Optional.empty();
        }
        DueTime due = schedule.after(from);
        if (due.expected() <= since) {
            // The crontab may have changed together with the rule, so an earlier run counts for the nearest scheduled
            // time.
            DueTime following = schedule.after(due.expected());
            due = 2 * (due.expected() - from) < following.expected() - due.expected() ? following : due;
        }
        return Optional.of(new ExpectedRun(checks, latest, isOwn, policy::schedule, allowing(due, checks), since));
    }

    /**
     * Returns the expected runs of checks without a declared schedule. The interval is learned from the whole job's
     * history, so one check can become overdue while the others keep running.
     */
    private static List<ExpectedRun> learned(List<CheckRuns> checks, JobSnapshot job, boolean isWholeJob, Instant now) {
        List<ExpectedRun> all = new ArrayList<>();
        List<CheckRuns> together = new ArrayList<>();
        boolean goesOn = job.learnedDue()
                .filter(due -> !isWholeJob || !due.isOverdue(now))
                .isPresent();
        for (CheckRuns check : checks) {
            byOwnHistory(check)
                    .or(() -> goesOn && job.checks().size() > 1 ? behindItsJob(check, job, now) : Optional.empty())
                    .ifPresentOrElse(all::add, () -> together.add(check));
        }
        if (isWholeJob && !together.isEmpty()) {
            job.learnedDue()
                    .ifPresent(due -> all.add(new ExpectedRun(
                            together, latestOf(together), false, job.learned(), allowing(due, together), 0)));
        }
        return all;
    }

    private static Optional<ExpectedRun> byOwnHistory(CheckRuns check) {
        return check.check()
                .latest()
                .group()
                .runs()
                .times()
                .filter(any -> check.policy().eachGroup())
                .flatMap(LearnedSchedule::of)
                .map(schedule -> own(check, schedule, 0));
    }

    /**
     * Returns the run that a check has missed while the rest of its job keeps running. The check is not overdue until
     * its longest past gap between runs has elapsed.
     */
    private static Optional<ExpectedRun> behindItsJob(CheckRuns check, JobSnapshot job, Instant now) {
        if (check.silentAt() > now.getEpochSecond()
                || check.isOneOff()
                || (!check.check().has(GroupRuns.Presence.STORED)
                        && seconds(check.lastRunNanos() + JobReader.UNEXPECTED_NANOS) < now.getEpochSecond())) {
            return Optional.empty();
        }
        Duration pause = Duration.ofSeconds(check.longestPauseSeconds());
        return job.learned()
                .get()
                .map(ofJob -> own(
                        check,
                        ofJob.interval().multipliedBy(4).compareTo(pause) < 0 ? new IntervalSchedule(pause) : ofJob,
                        check.silentAt()))
                .filter(own -> own.due.isOverdue(now));
    }

    private static ExpectedRun own(CheckRuns check, Schedule schedule, long notBefore) {
        DueTime due = allowing(schedule.after(seconds(check.lastRunNanos())), List.of(check))
                .notBefore(notBefore);
        return new ExpectedRun(List.of(check), check, true, () -> Optional.of(schedule), due, 0);
    }

    /** Extends a deadline by the grace period, and by the time left for runs in progress. */
    private static DueTime allowing(DueTime due, List<CheckRuns> checks) {
        DueTime later = due.with(latestOf(checks).policy().grace());
        for (CheckRuns check : checks) {
            later = later.notBefore(seconds(check.endsByNanos()));
        }
        return later;
    }

    private static CheckRuns latestOf(List<CheckRuns> checks) {
        return Collections.max(checks, Comparator.comparingLong(CheckRuns::lastRunNanos));
    }

    private static long seconds(long nanos) {
        return TimeUnit.NANOSECONDS.toSeconds(nanos);
    }
}
