package dev.quorumgate.gateway.jobs.groups;

import dev.quorumgate.gateway.jobs.cache.EvaluationClock;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.LastSuccess;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The runs of one group, whether the group is stored, expired or deleted. Converts the group's recorded pings, pushes
 * and OTLP processes into {@link RunResult}s. Times are Unix nanoseconds.
 *
 * @param lastActivityNanos the time of the group's last run, start ping or rejected push
 */
public record GroupRuns(Group group, Presence presence, GroupPolicy groupPolicy, long lastActivityNanos) {
    public static final Comparator<GroupRuns> OLDEST_FIRST =
            (left, right) -> left.lastActivityNanos != right.lastActivityNanos
                    ? Long.compare(left.lastActivityNanos, right.lastActivityNanos)
                    : left.key().compareTo(right.key());

    public enum Presence {
        STORED,
        EXPIRED,
        DELETED,
        /** The group is only in the trash. Its runs appear in the timeline, but affect no state. */
        TRASHED,
        /** The push that would have created the group was rejected. */
        NEVER_STORED,
        /** The group is a placeholder for a job that a schedule expects, but that has no matching group. */
        AWAITED
    }

    public GroupRuns(Group group, Presence presence, GroupPolicy groupPolicy) {
        this(group, presence, groupPolicy, lastActivityNanosOf(group));
    }

    static boolean hasOnlySuccesses(Group group, JobPolicy policy) {
        RunHistory runs = group.runs();
        return group.isLastPushSuccessful()
                && runs.pings().openStarts().isEmpty()
                && areAllSuccessful(runs.pings().finishedRuns())
                && areAllSuccessful(runs.pushes())
                && areAllSuccessful(runs.processes().runs())
                && runs.processes().runs().stream()
                        .allMatch(run ->
                                StartedRuns.findHang(group.key(), run, policy).isEmpty())
                && (!policy.usesLearnedInterval() || findScheduleError(group).isEmpty());
    }

    public static Optional<RunHistory.RecordedWarning> findScheduleError(Group group) {
        return group.runs().warnings().stream()
                .filter(each -> each.warning().kind() == Warning.Kind.SCHEDULE && !group.isDeletedBySelector())
                .findAny();
    }

    private static boolean areAllSuccessful(List<Run> runs) {
        return runs.isEmpty() || runs.stream().noneMatch(Run::isFailure);
    }

    /**
     * Returns when a group's first run ended, 1 if it ended at an unknown time before log format 9, or 0 if the group
     * has never run.
     */
    public static long firstRunNanos(Group group) {
        List<Run> pings = group.runs().pings().finishedRuns();
        long first = group.runIntervals().isEmpty()
                ? group.lastRunNanos()
                : group.runIntervals().firstNanos();
        if (!pings.isEmpty()) {
            return Math.min(first, pings.get(0).timeNanos());
        }
        boolean isUnknown = group.runIntervals().isEmpty()
                && group.pushSequence() > group.createdSequence()
                && group.runs().pings().openStarts().isEmpty();
        return isUnknown ? Math.min(first, 1) : first;
    }

    public GroupingKey key() {
        return group.key();
    }

    public boolean isDeleted() {
        return presence == Presence.DELETED || presence == Presence.TRASHED;
    }

    /** Returns whether the group's failures and unfinished runs count. */
    public boolean retainsFailures() {
        return presence == Presence.DELETED ? group.retainsFailures() : presence != Presence.TRASHED;
    }

    /**
     * Returns whether a push at the given time may be part of one of the group's runs that has not reported its end.
     */
    public boolean isInUnfinishedRun(long timeNanos) {
        return pings().openStarts().stream()
                .anyMatch(start -> start.timeNanos() <= timeNanos
                        && !pings().hasArrivedAfterEnd(start)
                        && pings().finishedRuns().stream()
                                .noneMatch(run -> run.startOrEndNanos() > start.timeNanos()
                                        && run.startOrEndNanos() <= timeNanos));
    }

    private static long lastActivityNanosOf(Group group) {
        List<PingHistory.Start> openStarts = group.runs().pings().openStarts();
        List<Run> pushes = group.runs().pushes();
        return Math.max(
                Math.max(group.lastRunNanos(), group.failure().timeNanos()),
                Math.max(
                        openStarts.isEmpty()
                                ? 0
                                : openStarts.get(openStarts.size() - 1).timeNanos(),
                        pushes.isEmpty() ? 0 : pushes.get(pushes.size() - 1).timeNanos()));
    }

    public PingHistory pings() {
        return group.runs().pings();
    }

    /** Returns the time of the last success recorded in this group, or 0 if there is none. */
    public long lastSuccessNanos() {
        if (groupPolicy.lastSuccessSeconds().isPresent()) {
            return TimeUnit.SECONDS.toNanos(groupPolicy.lastSuccessSeconds().get());
        }
        if (groupPolicy.conditionFailure() != null) {
            return 0;
        }
        List<Run> runs =
                pings().finishedRuns().isEmpty() ? group.runs().processes().runs() : pings().finishedRuns();
        if (groupPolicy.isFailureFree()
                || (runs.isEmpty() && pings().openStarts().isEmpty())) {
            return group.lastRunNanos();
        }
        // The gauge keeps the time after the run has been evicted from the history.
        return runs.stream()
                .filter(run -> !run.isFailure()
                        && (run.isPing()
                                || StartedRuns.findHang(key(), run, groupPolicy.jobPolicy())
                                        .isEmpty()))
                .mapToLong(Run::timeNanos)
                .max()
                .orElseGet(
                        () -> TimeUnit.SECONDS.toNanos(LastSuccess.readSeconds(group, PingGauges.SUCCESS.metricName())
                                .orElse(0L)));
    }

    /**
     * Returns the time before which runs have been evicted from the group's history, or 0 if the history is complete.
     */
    public long evictedBeforeNanos() {
        return Stream.of(
                        pings().finishedRuns(),
                        group.runs().pushes(),
                        group.runs().processes().runs())
                .filter(runs -> runs.size() == RunHistory.RUNS_MAX)
                .mapToLong(runs -> runs.get(0).isExport()
                        ? runs.get(0).startOrEndNanos()
                        : runs.get(0).timeNanos())
                .max()
                .orElse(0);
    }

    /**
     * Returns the results of the group's finished runs. An OTLP process whose counters are still too low has no result
     * until it stops exporting.
     */
    public List<RunResult> collectResults(EvaluationClock clock) {
        List<RunResult> results = new ArrayList<>();
        if (presence == Presence.AWAITED) {
            return results;
        }
        long lastFailureNanos = 0;
        for (Run run : pings().finishedRuns()) {
            lastFailureNanos = run.isFailure() ? run.timeNanos() : lastFailureNanos;
        }
        for (Run run : pings().finishedRuns()) {
            results.add(createResult(
                    RunResult.Source.PING, run, run.timeNanos() == lastFailureNanos ? pings().output() : "", true));
        }
        for (Run run : group.runs().processes().runs()) {
            if (run.kind() != Run.Kind.EXPORTED_TOO_LITTLE || clock.isAfter(ProcessHistory.inactiveAtNanos(run) - 1)) {
                results.add(createResult(
                        RunResult.Source.PROCESS,
                        run,
                        "",
                        groupPolicy.conditions().stream()
                                .anyMatch(condition -> condition.text().equals(run.detail()))));
            }
        }
        addPushResults(results);
        return results;
    }

    /**
     * Adds the results of the group's pushes. The history records only failures and recoveries, so the last push's
     * result is derived from the group's current state.
     */
    private void addPushResults(List<RunResult> results) {
        List<Run> pushes = group.runs().pushes();
        Run problem = group.runs().lastPushFailure().orElse(null);
        for (Run run : pushes.subList(0, pushes.size() - (problem == null ? 0 : 1))) {
            FailureCause failure = run.isFailure() ? FailureCause.of(key(), run, "") : null;
            boolean isRefusal = failure != null && failure.cause() == FailureCause.Cause.REFUSED;
            results.add(createPushResult(RunResult.Source.REFUSAL, run.timeNanos(), isRefusal ? failure : null));
            if (!isRefusal) {
                results.add(createPushResult(RunResult.Source.CONDITION, run.timeNanos(), failure));
            }
        }
        long lastRecordedNanos =
                pushes.isEmpty() ? 0 : pushes.get(pushes.size() - 1).timeNanos();
        long lastAcceptedNanos = pings().finishedRuns().isEmpty() ? group.lastRunNanos() : group.metricsPushNanos();
        FailureCause refusal = findRefusal(problem);
        if (refusal != null || problem != null || lastAcceptedNanos > lastRecordedNanos) {
            results.add(createPushResult(
                    RunResult.Source.REFUSAL,
                    Math.max(lastRecordedNanos, refusal == null ? lastAcceptedNanos : refusal.timeNanos()),
                    refusal));
        }
        FailureCause conditionFailure = groupPolicy.conditionFailure();
        if (conditionFailure != null) {
            results.add(createPushResult(
                    RunResult.Source.CONDITION,
                    Math.max(lastRecordedNanos, conditionFailure.timeNanos()),
                    conditionFailure));
        } else if (problem != null && problem.kind() == Run.Kind.CONDITION_MET) {
            // The rule has changed, which also clears the earlier failures.
            results.add(createResult(RunResult.Source.CONDITION, problem, "", false));
            results.replaceAll(each -> each.source() == RunResult.Source.CONDITION && each.isFailure()
                    ? new RunResult(each.source(), key(), 0, each.timeNanos(), "", each.failure(), false)
                    : each);
        } else if (lastAcceptedNanos > lastRecordedNanos
                && group.runs().processes().runs().isEmpty()) {
            results.add(createPushResult(RunResult.Source.CONDITION, lastAcceptedNanos, null));
        }
    }

    private @Nullable FailureCause findRefusal(@Nullable Run problem) {
        FailureCause groupFailure = group.isLastPushSuccessful() ? null : FailureCause.of(key(), group.failure());
        if (problem == null || problem.kind() == Run.Kind.CONDITION_MET) {
            return groupFailure;
        }
        // Only the group stores the reason for a partially rejected export.
        return problem.detail().isEmpty() && group.failure().timeNanos() != 0
                ? FailureCause.of(key(), group.failure())
                : FailureCause.mostRecent(groupFailure, FailureCause.of(key(), problem, ""));
    }

    /** Creates the result of a push. A push between a start ping and its end ping gets that run's start time. */
    private RunResult createPushResult(RunResult.Source source, long timeNanos, @Nullable FailureCause failure) {
        long start = 0;
        for (Run run : pings().finishedRuns()) {
            start = run.startOrEndNanos() <= timeNanos && timeNanos <= run.timeNanos() ? run.startNanos() : start;
        }
        return createResult(source, start, timeNanos, "", failure);
    }

    public RunResult createResult(
            RunResult.Source source, long startNanos, long timeNanos, String host, @Nullable FailureCause failure) {
        return new RunResult(source, key(), startNanos, timeNanos, host, failure, failure == null || retainsFailures());
    }

    private RunResult createResult(RunResult.Source source, Run run, String output, boolean isFailureActive) {
        return new RunResult(
                source,
                key(),
                run.startNanos(),
                run.timeNanos(),
                run.host(),
                run.isFailure() ? FailureCause.of(key(), run, output) : null,
                !run.isFailure() || (isFailureActive && retainsFailures()));
    }
}
