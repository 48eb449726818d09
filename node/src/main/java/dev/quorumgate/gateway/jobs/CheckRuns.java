package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.groups.Check;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.JobSnapshot;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.groups.StartedRuns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.CheckKey;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.runs.Pause;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A check's runs as of a given instant. The instant matters because a started run becomes a failure once it exceeds its
 * time limit. Times are Unix nanoseconds.
 */
final class CheckRuns {
    /**
     * One more than the number of successful runs that clears a flapping alert, because the latest group may still be
     * running.
     */
    private static final int RECENT_GROUPS = 4;

    private final Check check;
    private final JobSnapshot job;
    private final EvaluationClock clock;
    private final Supplier<Duration> defaultLimit;

    /** The results that depend on the clock: unfinished runs, and the age of {@code last_success}. */
    private final List<RunResult> timeDependentResults = new ArrayList<>();

    private final StartedRuns startedRuns;

    /** All run results. Built lazily, because the state of most checks can be determined without them. */
    private @Nullable List<RunResult> results;

    private final Supplier<Optional<ActiveFailures.Failure>> failure =
            Suppliers.memoize(() -> ActiveFailures.findFailure(this));

    private boolean isFailureFree = true;
    private long firstRunNanos = Long.MAX_VALUE;
    private long lastRunNanos;
    private long longestGapSeconds;

    CheckRuns(Check check, JobSnapshot job, EvaluationClock clock) {
        this(check, job, clock, Suppliers.memoize(() -> StartedRuns.learnLimit(check, job)));
    }

    /** Creates the runs of part of a check, whose default time limit is learned from the whole check. */
    CheckRuns(Check check, JobSnapshot job, EvaluationClock clock, Supplier<Duration> defaultLimit) {
        this.defaultLimit = defaultLimit;
        this.check = check;
        this.job = job;
        this.clock = clock;
        this.startedRuns = new StartedRuns(check, job, clock, defaultLimit);
        int remaining = check.groups().size();
        for (GroupRuns runs : check.groups()) {
            if (!runs.groupPolicy().isFailureFree()) {
                isFailureFree = false;
                timeDependentResults.addAll(startedRuns.addStarts(runs));
                timeDependentResults.addAll(startedRuns.findHungProcesses(runs));
                runs.groupPolicy()
                        .lastSuccessSeconds()
                        .ifPresent(
                                successSeconds -> timeDependentResults.add(evaluateLastSuccess(runs, successSeconds)));
            }
            startedRuns.addProcesses(runs);
            recordRunTimes(runs.group(), --remaining < RunTimeline.LENGTH - 1);
        }
    }

    /**
     * Evaluates a group's {@code last_success} gauge. The group fails if the gauge is missing, or if the next success
     * is overdue and the group has pushed in a later run than its last success.
     */
    private RunResult evaluateLastSuccess(GroupRuns runs, long successSeconds) {
        Group group = runs.group();
        Optional<Long> unsuccessfulFrom = schedule()
                .map(schedule -> Deadline.of(schedule.nextDueTime(successSeconds), policy().grace(), List.of()))
                .filter(due -> successSeconds != 0 && clock.isOverdue(due))
                .map(due -> TimeUnit.SECONDS.toNanos((successSeconds + due.expected()) / 2))
                .filter(from -> group.pushTimeNanos() >= from);
        FailureCause cause = successSeconds == 0
                ? FailureCause.forLastSuccessGauge(
                        group,
                        job.rules()
                                        .findSetting(group.key(), Rule::lastSuccess, SelectorMatcher.DIRECT)
                                        .orElseThrow() + " contains no success timestamp")
                : unsuccessfulFrom
                        .map(any -> FailureCause.forLastSuccessGauge(
                                group, "its last success was at " + Instant.ofEpochSecond(successSeconds)))
                        .orElse(null);
        return runs.createResult(
                RunResult.Source.LAST_SUCCESS, unsuccessfulFrom.orElse(0L), group.pushTimeNanos(), "", cause);
    }

    /**
     * Updates the first run, last run and longest gap with a group's run times.
     *
     * @param followsPrevious true if the group directly follows the previously added group; false for old groups, which
     *     are only sampled
     */
    private void recordRunTimes(Group group, boolean followsPrevious) {
        long last = group.lastRunNanos();
        if (last != 0) {
            long first = GroupRuns.firstRunNanos(group);
            long sincePrevious =
                    lastRunNanos == 0 || !followsPrevious ? 0 : TimeUnit.NANOSECONDS.toSeconds(first - lastRunNanos);
            longestGapSeconds = Math.max(
                    longestGapSeconds,
                    Math.max(sincePrevious, group.runIntervals().longestGapSeconds()));
            firstRunNanos = Math.min(
                    firstRunNanos,
                    group.runIntervals().isEmpty()
                            ? first
                            : group.runIntervals().firstNanos());
            lastRunNanos = Math.max(lastRunNanos, last);
        }
    }

    Check check() {
        return check;
    }

    EvaluationClock clock() {
        return clock;
    }

    JobSnapshot job() {
        return job;
    }

    JobPolicy policy() {
        return check.policy();
    }

    /**
     * Returns the run results of all the check's groups, oldest first. Their failures are redacted for the client.
     */
    List<RunResult> results() {
        if (results == null) {
            List<RunResult> allResults = new ArrayList<>();
            boolean isFailedCronJob = !isFailureFree && check.isCronJob();
            for (GroupRuns group : check.groups()) {
                List<RunResult> own = group.collectResults(clock);
                if (isFailedCronJob && check.isManualRun(group)) {
                    // It may be a dry run, so its success must not clear the failure of a scheduled run.
                    own.replaceAll(result -> result.isFailure() ? result : result.withoutEffect());
                }
                allResults.addAll(own);
            }
            for (RunResult hung : timeDependentResults) {
                if (hung.source() == RunResult.Source.PROCESS) {
                    allResults.removeIf(each -> each.source() == hung.source()
                            && each.timeNanos() == hung.timeNanos()
                            && each.startNanos() == hung.startNanos()
                            && each.key().equals(hung.key()));
                }
            }
            allResults.addAll(timeDependentResults);
            allResults.replaceAll(result -> result.redact(job.redactor()));
            allResults.sort(RunResult.OLDEST_FIRST);
            results = allResults;
        }
        return results;
    }

    /** Returns the failure that makes the check failing. */
    Optional<ActiveFailures.Failure> failure() {
        return failure.get();
    }

    /** Returns the check's latest pause, which may be over. */
    Optional<Pause> latestPause() {
        return job.pauses().findForCheck(check.key().labels());
    }

    Optional<Pause> activePause() {
        return latestPause().filter(pause -> !pause.isResumed() && !clock.isAfter(pause.untilNanos()));
    }

    /** Returns the end of the latest pause in Unix seconds, rounded up, or 0 if there was none. */
    long pausedUntilSeconds() {
        return latestPause()
                .map(pause -> TimeUnit.NANOSECONDS.toSeconds(pause.untilNanos()) + 1)
                .orElse(0L);
    }

    /** Returns whether the check's latest pause overlaps a period, given in Unix seconds. */
    boolean wasPausedBetween(long from, long until) {
        return latestPause()
                .filter(pause ->
                        TimeUnit.NANOSECONDS.toSeconds(pause.sinceNanos()) <= until && from <= pausedUntilSeconds())
                .isPresent();
    }

    /** Returns whether the check is shown. Deleting its groups does not end a failure or a run in progress. */
    boolean isListed() {
        return check.exists()
                || failure().isPresent()
                || startedRuns.runningSince().isPresent();
    }

    /** Returns whether all the check's groups are {@linkplain GroupPolicy#isFailureFree free of failures}. */
    boolean isFailureFree() {
        return isFailureFree;
    }

    /** Returns this check with all its failures, but only its latest successful groups. */
    CheckRuns withoutOldSuccesses() {
        List<GroupRuns> kept = new ArrayList<>();
        int remaining = check.groups().size();
        for (GroupRuns runs : check.groups()) {
            if (--remaining < RECENT_GROUPS || !runs.groupPolicy().isFailureFree()) {
                kept.add(runs);
            }
        }
        return kept.size() == check.groups().size()
                ? this
                : new CheckRuns(new Check(check.key(), policy(), check.pingSettings(), kept), job, clock, defaultLimit);
    }

    /** Returns the stored groups whose own last run has failed, even if another group has since recovered the check. */
    List<GroupingKey> findFailingGroups() {
        if (isFailureFree) {
            return List.of();
        }
        if (check.groups().size() == 1) {
            return check.hasGroupWith(GroupRuns.Presence.STORED)
                            && ActiveFailures.findLastFailure(this).isPresent()
                    ? List.of(check.latestGroup().key())
                    : List.of();
        }
        Map<GroupingKey, List<GroupRuns>> byKey = check.groups().stream()
                .filter(runs -> runs.presence() == GroupRuns.Presence.STORED
                        || runs.presence() == GroupRuns.Presence.NEVER_STORED)
                .collect(Collectors.groupingBy(GroupRuns::key));
        return byKey.values().stream()
                .filter(groups ->
                        !groups.stream().allMatch(runs -> runs.groupPolicy().isFailureFree()))
                .map(groups -> job.toCheck(new CheckKey(groups.get(0).key()), groups))
                .filter(single -> single.hasGroupWith(GroupRuns.Presence.STORED)
                        && ActiveFailures.findLastFailure(new CheckRuns(single, job, clock, defaultLimit))
                                .isPresent())
                .map(single -> single.key().labels())
                .toList();
    }

    long lastRunNanos() {
        return lastRunNanos;
    }

    StartedRuns startedRuns() {
        return startedRuns;
    }

    long longestGapSeconds() {
        return longestGapSeconds;
    }

    /** Returns the time between the check's first and last run. */
    Duration historySpan() {
        return Duration.ofNanos(Math.max(0, lastRunNanos - firstRunNanos));
    }

    /**
     * Returns whether this check may have succeeded in the same job run in which {@code other} last succeeded, or in
     * which it failed if it has never succeeded.
     */
    boolean mayHaveRunConcurrently(CheckRuns other) {
        long time =
                other.successTimesNanos().max().orElse(other.check.latestGroup().lastActivityNanos());
        // Successful pushes are not recorded, and a learned interval mistakes hosts with staggered schedules for a
        // single host.
        boolean hasRecords = !policy().usesLearnedInterval()
                && check.latestGroup().evictedBeforeNanos() == 0
                && !check.latestGroup().pings().finishedRuns().isEmpty();
        // Like the agents of a pool, a check that skips scheduled runs need not have taken part in that one.
        boolean skipsRuns = policy().schedule().isPresent()
                && MissedRuns.mayHaveSkippedRun(this)
                && Math.abs(firstRunNanos - other.firstRunNanos) > runWindowNanos();
        return !equals(other)
                && ((!hasRecords && !skipsRuns && firstRunNanos <= time && time <= lastRunNanos)
                        || LongStream.concat(successTimesNanos(), LongStream.of(firstRunNanos))
                                .anyMatch(runNanos -> Math.abs(runNanos - time) <= runWindowNanos()));
    }

    private LongStream successTimesNanos() {
        return results().stream()
                .filter(each -> each.source().countsAsRun() && !each.isFailure())
                .mapToLong(RunResult::timeNanos);
    }

    OptionalLong deadlineAfterLongestGap() {
        return Deadline.afterLongestGap(firstRunNanos, lastRunNanos, longestGapSeconds);
    }

    private Optional<Schedule> schedule() {
        return policy().usesLearnedInterval() ? job.learnedSchedule().get() : policy().schedule();
    }

    /**
     * Returns the run window, which is half the job's interval. Reports at least this far apart belong to different
     * runs.
     */
    long runWindowNanos() {
        return policy().schedule().isPresent() ? policy().interval().toNanos() / 2 : job.learnedRunWindowNanos();
    }

    /** Returns whether this check has run at most once. The run may include several pushes and retries. */
    boolean hasRunOnce() {
        return historySpan().toNanos() < Math.max(1, runWindowNanos());
    }
}
