package dev.quorumgate.gateway.jobs;

import com.google.common.base.Suppliers;
import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.Schedule;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.select.SelectorMatcher;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A check's runs as of a given instant. The instant matters because a started run becomes a failure once it exceeds its
 * time limit. Times are Unix nanoseconds.
 */
final class CheckRuns {
    /** While a job's interval is unknown, reports within this duration count as one run. */
    static final Duration DEFAULT_RUN_WINDOW = Duration.ofHours(1);

    /**
     * One more than the number of successful runs that clears a flapping alert, because the latest group may still be
     * running.
     */
    private static final int RECENT_GROUPS = 4;

    private final Check check;
    private final JobSnapshot job;
    private final Instant now;
    private final long nowNanos;
    private final Supplier<Duration> defaultLimit;

    /** The results that depend on the clock: unfinished runs, and the age of {@code last_success}. */
    private final List<RunResult> timeDependentResults = new ArrayList<>();

    private final StartedRuns startedRuns;

    /** All run results. Built lazily, because the state of most checks can be determined without them. */
    private @Nullable List<RunResult> results;

    private boolean isFailureFree = true;
    private long firstRunNanos = Long.MAX_VALUE;
    private long lastRunNanos;
    private long longestGapSeconds;

    CheckRuns(Check check, JobSnapshot job, Instant now) {
        this(check, job, now, Suppliers.memoize(() -> StartedRuns.learnLimit(check, job)));
    }

    /** Creates the runs of part of a check, whose default time limit is learned from the whole check. */
    CheckRuns(Check check, JobSnapshot job, Instant now, Supplier<Duration> defaultLimit) {
        this.defaultLimit = defaultLimit;
        this.check = check;
        this.job = job;
        this.now = now;
        this.nowNanos = ChronoUnit.NANOS.between(Instant.EPOCH, now);
        this.startedRuns = new StartedRuns(check, job, nowNanos, defaultLimit);
        int remaining = check.groups().size();
        for (GroupRuns runs : check.groups()) {
            if (!runs.groupPolicy().isFailureFree()) {
                isFailureFree = false;
                timeDependentResults.addAll(startedRuns.addStarts(runs));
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
                .filter(due -> successSeconds != 0 && due.isOverdue(now))
                .map(due -> TimeUnit.SECONDS.toNanos((successSeconds + due.expected()) / 2))
                .filter(from -> group.pushTimeNanos() >= from);
        FailureCause failure = successSeconds == 0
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
                RunResult.Source.LAST_SUCCESS, unsuccessfulFrom.orElse(0L), group.pushTimeNanos(), "", failure);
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

    JobPolicy policy() {
        return check.policy();
    }

    /**
     * Returns the run results of all the check's groups, oldest first. Every failure that a client is shown comes from
     * here, so this is where failures are redacted.
     */
    List<RunResult> results() {
        if (results == null) {
            List<RunResult> allResults = new ArrayList<>();
            check.groups().forEach(each -> allResults.addAll(each.collectResults(nowNanos)));
            allResults.addAll(timeDependentResults);
            allResults.replaceAll(result -> result.redact(job.redactor()));
            allResults.sort(RunResult.OLDEST_FIRST);
            results = allResults;
        }
        return results;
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
                : new CheckRuns(new Check(check.key(), policy(), check.pingSettings(), kept), job, now, defaultLimit);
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
        return !equals(other)
                && ((!hasRecords && firstRunNanos <= time && time <= lastRunNanos)
                        || LongStream.concat(successTimesNanos(), LongStream.of(firstRunNanos))
                                .anyMatch(runNanos -> Math.abs(runNanos - time) <= runWindowNanos()));
    }

    private LongStream successTimesNanos() {
        return results().stream()
                .filter(each -> each.source().countsAsRun() && !each.isFailure())
                .mapToLong(RunResult::timeNanos);
    }

    OptionalLong deadlineAfterLongestGap() {
        return Deadline.afterLongestGap(firstRunNanos, lastRunNanos, longestGapSeconds, policy().eachGroup());
    }

    private Optional<Schedule> schedule() {
        return policy().usesLearnedInterval() ? job.learnedSchedule().get() : policy().schedule();
    }

    /**
     * Returns the run window, which is half the job's interval. Reports at least this far apart belong to different
     * runs.
     */
    long runWindowNanos() {
        return policy().schedule().isPresent()
                ? policy().interval().toNanos() / 2
                : job.learnedSchedule()
                        .get()
                        .map(learned -> learned.interval().dividedBy(2))
                        .orElse(DEFAULT_RUN_WINDOW)
                        .toNanos();
    }

    /**
     * Returns whether this check has run at most once, so that automatic grouping lets newer checks supersede it. The
     * single run may include several pushes and retries.
     */
    boolean isOneOff() {
        // Each stage of a run may send a ping, and the run may last longer than a learned interval.
        if (!policy().usesAutomaticGrouping() || check.hasSeveralSuccessfulGroups()) {
            return false;
        }
        List<RunResult> allResults = results();
        long first = allResults.isEmpty()
                ? firstRunNanos
                : Math.min(firstRunNanos, allResults.get(0).timeNanos());
        long last = allResults.isEmpty()
                ? lastRunNanos
                : Math.max(lastRunNanos, allResults.get(allResults.size() - 1).timeNanos());
        long span = Math.max(0, last - first);
        return span == 0 || span < oneOffWindowNanos();
    }

    private long oneOffWindowNanos() {
        boolean isBuild = policy().usesLearnedInterval()
                && !policy().buildNumberOf(check.latestGroup().key()).isEmpty();
        return Math.max(runWindowNanos(), isBuild ? DEFAULT_RUN_WINDOW.toNanos() : 0);
    }

    /** Returns whether the given group of this check has run only once, and can therefore supersede a one-off. */
    boolean hasRunOnce(GroupRuns group) {
        return !GroupRuns.mayHaveMultipleRuns(group.group(), Math.max(1, oneOffWindowNanos()));
    }

    /**
     * Indexes checks by the schedule, team and environment of the one-offs that they can supersede. A one-off without a
     * team or environment can be superseded from any team or environment.
     */
    static Map<ScheduleScope, List<CheckRuns>> groupByScheduleScope(List<CheckRuns> checks) {
        Map<ScheduleScope, List<CheckRuns>> checksByScope = new LinkedHashMap<>();
        checks.forEach(check -> Stream.of(
                        check.scheduleScope(), new ScheduleScope(check.policy().scheduleKey(), List.of()))
                .distinct()
                .forEach(scope -> checksByScope
                        .computeIfAbsent(scope, any -> new ArrayList<>())
                        .add(check)));
        return checksByScope;
    }

    Optional<List<Label>> ciPipelineLabels() {
        return policy().scheduleKey().ruleNumber().isEmpty() && isOneOff()
                ? KeyPatterns.findPipelineLabels(check.key().labels())
                : Optional.empty();
    }

    CheckRuns withPolicy(JobPolicy policy, Optional<Job.DeclaredSettings> pingSettings) {
        return new CheckRuns(new Check(check.key(), policy, pingSettings, check.groups()), job, now);
    }

    ScheduleScope scheduleScope() {
        return new ScheduleScope(
                policy().scheduleKey(),
                KeyPatterns.teamAndEnvironmentLabels(check.key().labels()));
    }

    /**
     * Identifies the checks that share a schedule, team and environment, and can therefore supersede each other's
     * one-offs.
     */
    record ScheduleScope(JobPolicy.ScheduleKey scheduleKey, List<Label> scopeLabels) {}
}
