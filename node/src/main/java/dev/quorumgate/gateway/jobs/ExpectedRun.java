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
 * A run that is expected of one check, or of any of several.
 *
 * @param checks a run of any of them meets it
 * @param latest the one of them that has run last, with the policy by which the run is expected
 * @param isOwn whether it is that of a check that is judged alone
 * @param since when the schedule began to apply, in Unix seconds; 0 if it always did
 */
record ExpectedRun(
        List<CheckRuns> checks,
        CheckRuns latest,
        boolean isOwn,
        Supplier<Optional<Schedule>> schedule,
        DueTime due,
        long since) {
    /** Returns one for each set of checks that meet a schedule together. */
    static List<ExpectedRun> of(List<CheckRuns> checks, JobSnapshot job, Instant now, boolean isWholeJob) {
        Map<JobPolicy.Plan, List<CheckRuns>> byPlan = new LinkedHashMap<>();
        List<CheckRuns> learning = new ArrayList<>();
        checks.forEach(check -> (check.policy().isLearned()
                        ? learning
                        : byPlan.computeIfAbsent(check.policy().plan(), any -> new ArrayList<>()))
                .add(check));
        List<ExpectedRun> all = new ArrayList<>();
        for (List<CheckRuns> alike : byPlan.values()) {
            List<CheckRuns> alone =
                    alike.stream().filter(ExpectedRun::isJudgedAlone).toList();
            int before = all.size();
            alone.forEach(check -> stated(List.of(check), /* isOwn= */ true).ifPresent(all::add));
            boolean hasLasting = all.size() > before;

            Optional<ExpectedRun> ofAny = alone.size() == alike.size() ? Optional.empty() : stated(alike, false);
            if (ofAny.filter(any -> alike.size() > 1 && (hasLasting || !any.due.isOverdue(now)))
                    .isPresent()) {
                all.addAll(withoutRule(alike, job, now));
                CheckRuns.byFamily(alike).forEach((family, its) -> all.addAll(leftBehind(family, its, now)));
            }
            // Beside lasting checks, it is overdue only when they are, and needs no alert of its own.
            ofAny.filter(any -> !hasLasting).ifPresent(all::add);
        }
        learning.removeIf(check -> !check.check().exists());
        if (!learning.isEmpty()) {
            all.addAll(learned(learning, job, isWholeJob && all.isEmpty(), now));
        }
        return all;
    }

    /** A check that has missed the schedule of its rule is judged as if there were no rule, although others have met it. */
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

    /** Returns the overdue one-offs of a family's last run, unless groups that run once keep coming. */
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

    /** Returns the run that all of these checks have missed. */
    static Optional<ExpectedRun> missed(List<CheckRuns> checks, Instant now) {
        return checks.isEmpty() ? Optional.empty() : stated(checks, true).filter(each -> each.due.isOverdue(now));
    }

    private static boolean isJudgedAlone(CheckRuns check) {
        return !check.policy().isShared()
                && check.check().latest().presence() != GroupRuns.Presence.AWAITED
                && !check.isOneOff();
    }

    /** Returns the next run of checks with the same plan; empty if none of them is expected. */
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
        long since = isOfPing
                ? seconds(statedAt)
                : schedule instanceof CronSchedule || (isAwaited && last == 0)
                        ? policy.plan().appliedAt()
                        : 0;
        long from = isOfPing || isAwaited || last == 0 ? Math.max(last, since) : last;
        if (schedule == null || !exists || from == 0) {
            return Optional.empty();
        }
        DueTime due = schedule.after(from);
        if (due.expected() <= since) {
            // The crontab may have changed together with the rule, so an earlier run counts for the nearest time.
            DueTime following = schedule.after(due.expected());
            due = 2 * (due.expected() - from) < following.expected() - due.expected() ? following : due;
        }
        return Optional.of(new ExpectedRun(checks, latest, isOwn, policy::schedule, allowing(due, checks), since));
    }

    /** The history is that of the whole job. While others keep it going, a check can fall behind. */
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

    /** A check is not overdue before its own longest pause has passed. */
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

    /** Allows for the grace, and for runs that have started. */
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
