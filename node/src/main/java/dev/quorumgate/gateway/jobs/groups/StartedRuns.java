package dev.quorumgate.gateway.jobs.groups;

import com.google.common.collect.Comparators;
import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.gateway.schedule.CronSchedule;
import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.select.SelectorMatcher;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A check's runs that have started but not ended. Each is active until its time limit, and then a failure. */
public final class StartedRuns {
    private final Check check;
    private final JobSnapshot job;
    private final EvaluationClock clock;
    private final Supplier<Duration> defaultLimit;
    private final List<Deadline.ActiveRun> activeRuns = new ArrayList<>(0);
    private @Nullable Instant runningSince;
    private @Nullable Instant firstStart;

    public StartedRuns(Check check, JobSnapshot job, EvaluationClock clock, Supplier<Duration> defaultLimit) {
        this.check = check;
        this.job = job;
        this.clock = clock;
        this.defaultLimit = defaultLimit;
    }

    /** Adds a group's start pings, and returns a failure for each run that has exceeded its time limit. */
    public List<RunResult> addStarts(GroupRuns group) {
        List<RunResult> failures = new ArrayList<>();
        PingHistory pings = group.pings();
        for (PingHistory.Start start : pings.openStarts()) {
            if (pings.hasArrivedAfterEnd(start)) {
                continue;
            }
            Instant time = Instant.ofEpochSecond(0, start.timeNanos());
            firstStart = earlier(firstStart, time);
            Duration limit = limitOf(group);
            if (clock.isAfter(start.timeNanos() + limit.toNanos())) {
                FailureCause cause = FailureCause.forUnfinishedRun(group.key(), start, limit, pings.logOf(start));
                failures.add(group.createResult(RunResult.Source.PING, 0, start.timeNanos(), start.host(), cause));
            } else if (group.retainsFailures() && pings.isInProgress(start)) {
                runningSince = earlier(runningSince, time);
                activeRuns.add(new Deadline.ActiveRun(time.getEpochSecond(), limit));
            }
        }
        return failures;
    }

    /** Adds a group's OTLP processes, which are active until they stop exporting. */
    public void addProcesses(GroupRuns group) {
        for (Run run : group.group().runs().processes().runs()) {
            if (run.startNanos() != 0) {
                activeRuns.add(Deadline.ActiveRun.ofProcess(run));
            }
        }
    }

    /**
     * Returns a failure for each of a group's OTLP processes that hangs. In a job that sends pings, only they are runs.
     */
    public List<RunResult> findHungProcesses(GroupRuns group) {
        List<RunResult> failures = new ArrayList<>();
        for (Run run : job.runCounters().hasPinged()
                ? List.<Run>of()
                : group.group().runs().processes().runs()) {
            findHang(group.key(), run, check.policy())
                    .ifPresent(cause -> failures.add(group.createResult(
                            RunResult.Source.PROCESS, run.startNanos(), run.timeNanos(), run.host(), cause)));
        }
        return failures;
    }

    /**
     * Returns why an OTLP process counts as hung, if it does. Without {@code max_duration}, the process may be a
     * service, which hangs only if none of its values changes when a cron schedule expects work.
     */
    static Optional<FailureCause> findHang(GroupingKey key, Run process, JobPolicy policy) {
        if (process.kind() == Run.Kind.EXPORTED_FAILURE) {
            return Optional.empty();
        }
        Optional<Duration> limit = policy.ruleSettings().maxDuration();
        if (limit.isPresent()) {
            return limit.filter(max -> process.duration().orElse(Duration.ZERO).compareTo(max) > 0)
                    .map(max -> FailureCause.forHungProcess(
                            key, process, "did not finish within " + Quantities.formatShortDuration(max)));
        }
        long exported = TimeUnit.NANOSECONDS.toSeconds(process.timeNanos());
        long progress = process.isFailure()
                ? TimeUnit.NANOSECONDS.toSeconds(process.startOrEndNanos())
                : process.progressSeconds();
        return policy.schedule()
                .filter(schedule -> schedule instanceof CronSchedule
                        && progress != 0
                        && exported - progress > JobRunCounters.FIRST_RUN_LIMIT.toSeconds()
                        && Deadline.of(schedule.nextDueTime(progress), policy.grace(), List.of())
                                        .overdue()
                                < exported)
                .map(any -> FailureCause.forHungProcess(
                        key,
                        process,
                        "keeps exporting, but has made no progress since " + Instant.ofEpochSecond(progress)));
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
    public static Duration learnLimit(Check check, JobSnapshot job) {
        List<PingHistory> pings = check.groups().stream().map(GroupRuns::pings).toList();
        Optional<Duration> longest = PingHistory.findLongestRecentSuccess(pings.stream());
        if (longest.isEmpty()
                && pings.stream().anyMatch(history -> !history.finishedRuns().isEmpty())) {
            return JobRunCounters.FIRST_RUN_LIMIT;
        }
        return longest.isEmpty() && job.hasSeveralChecks()
                ? limitForNewCheck(job.runCounters())
                : job.runCounters().learnLimit(longest);
    }

    /** Returns the time limit of a check's first run. The job's other checks may be much shorter tasks. */
    static Duration limitForNewCheck(JobRunCounters counters) {
        return Comparators.max(counters.learnLimit(Optional.empty()), JobRunCounters.FIRST_RUN_LIMIT);
    }

    public List<Deadline.ActiveRun> activeRuns() {
        return activeRuns;
    }

    /** Returns the oldest start ping of an active run. */
    public Optional<Instant> runningSince() {
        return Optional.ofNullable(runningSince);
    }

    public Optional<Instant> firstStart() {
        return Optional.ofNullable(firstStart);
    }

    private static Instant earlier(@Nullable Instant known, Instant time) {
        return known == null || time.isBefore(known) ? time : known;
    }
}
