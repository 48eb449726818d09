package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A check's runs that have started but not ended. Each is active until its time limit, and then a failure. */
final class StartedRuns {
    private final Check check;
    private final JobSnapshot job;
    private final long nowNanos;
    private final Supplier<Duration> defaultLimit;
    private final List<Deadline.ActiveRun> activeRuns = new ArrayList<>(0);
    private @Nullable Instant runningSince;
    private @Nullable Instant firstStart;

    StartedRuns(Check check, JobSnapshot job, long nowNanos, Supplier<Duration> defaultLimit) {
        this.check = check;
        this.job = job;
        this.nowNanos = nowNanos;
        this.defaultLimit = defaultLimit;
    }

    /** Adds a group's start pings, and returns a failure for each run that has exceeded its time limit. */
    List<RunResult> addStarts(GroupRuns group) {
        List<RunResult> failures = new ArrayList<>();
        PingHistory pings = group.pings();
        for (PingHistory.Start start : pings.openStarts()) {
            if (pings.hasArrivedAfterEnd(start)) {
                continue;
            }
            Instant time = Instant.ofEpochSecond(0, start.timeNanos());
            firstStart = earlier(firstStart, time);
            Duration limit = limitOf(group);
            if (nowNanos > start.timeNanos() + limit.toNanos()) {
                FailureCause cause = FailureCause.forUnfinishedRun(group.key(), start, limit, pings.log());
                failures.add(group.createResult(RunResult.Source.PING, 0, start.timeNanos(), start.host(), cause));
            } else if (group.presence() != GroupRuns.Presence.DELETED && pings.isInProgress(start)) {
                runningSince = earlier(runningSince, time);
                activeRuns.add(new Deadline.ActiveRun(time.getEpochSecond(), limit));
            }
        }
        return failures;
    }

    /** Adds a group's OTLP processes, which are active until they stop exporting. */
    void addProcesses(GroupRuns group) {
        for (Run run : group.group().runs().processes().runs()) {
            if (run.startNanos() != 0) {
                activeRuns.add(Deadline.ActiveRun.ofProcess(run));
            }
        }
    }

    private Duration limitOf(GroupRuns group) {
        JobPolicy policy = check.policy();
        return JobRunCounters.findConfiguredLimit(
                        group.key(), policy.pingSettings(), job.rules(), SelectorMatcher.DIRECT)
                // A check may have merged groups that do different work.
                .or(() -> PingHistory.findLongestRecentSuccess(Stream.of(group.pings()))
                        .map(longest -> job.runCounters().learnLimit(Optional.of(longest))))
                .orElseGet(defaultLimit);
    }

    /** Returns the time limit of a check that has none configured. */
    static Duration learnLimit(Check check, JobSnapshot job) {
        List<PingHistory> pings = check.groups().stream().map(GroupRuns::pings).toList();
        Optional<Duration> longest = PingHistory.findLongestRecentSuccess(pings.stream());
        Duration limit = job.runCounters().learnLimit(longest);
        if (longest.isEmpty()
                && pings.stream().anyMatch(history -> !history.finishedRuns().isEmpty())) {
            return JobRunCounters.FIRST_RUN_LIMIT;
        }
        // The job's other checks may be much shorter tasks. Only a one-off is assumed to be another run of the same.
        boolean isOneOff = check.policy().usesAutomaticGrouping()
                && check.latestGroup().group().runIntervals().isEmpty();
        return longest.isPresent() || job.checks().size() == 1 || isOneOff
                ? limit
                : Collections.max(List.of(limit, JobRunCounters.FIRST_RUN_LIMIT));
    }

    List<Deadline.ActiveRun> activeRuns() {
        return activeRuns;
    }

    /** Returns the oldest start ping of an active run. */
    Optional<Instant> runningSince() {
        return Optional.ofNullable(runningSince);
    }

    /** Returns the oldest start ping, or the epoch if the job has had nothing but unfinished runs. */
    Optional<Instant> firstStart() {
        // A job that deletes its group before each run keeps only the latest start, but its run counter remains.
        boolean neverFinishes =
                job.history().isEmpty() && job.runCounters().count(JobRunCounters.Result.UNFINISHED, nowNanos) > 0;
        return Optional.ofNullable(firstStart).map(start -> neverFinishes ? Instant.EPOCH : start);
    }

    private static Instant earlier(@Nullable Instant known, Instant time) {
        return known == null || time.isBefore(known) ? time : known;
    }
}
