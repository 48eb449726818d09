package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.jobs.groups.GroupRuns;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.policy.JobPolicy;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.RunHistory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Finds a check's unresolved failures. Only a later success of the same check resolves a failure. */
final class ActiveFailures {

    private static final int RECENT_RUNS = 10;
    private static final int FLAPS_MIN = 3;

    /** The number of consecutive successful runs that clears the flapping alert. */
    private static final int RECOVERY_RUNS = 3;

    /**
     * An unresolved failure of a check.
     *
     * @param sinceNanos the first of the consecutive failures, or 0 if the history no longer has it
     */
    record Failure(FailureCause cause, RunResult.Source source, long sinceNanos) {}

    private ActiveFailures() {}

    /**
     * Returns the check's latest failure that no later run of the check has cleared, ignoring {@code fail_after}.
     */
    static Optional<FailureCause> findLastFailure(CheckRuns check) {
        return recentFailedHistories(check).stream()
                .flatMap(runs -> Stream.ofNullable(runs.get(runs.size() - 1).failure()))
                .reduce(FailureCause::mostRecent);
    }

    /** Returns the check's latest failed run that has output, even if the check has since recovered. */
    static Optional<FailureCause> findLastOutput(CheckRuns check) {
        return check.isFailureFree()
                ? Optional.empty()
                : check.withoutOldSuccesses().results().stream()
                        .filter(RunResult::affectsState)
                        .flatMap(report -> Stream.ofNullable(report.failure()))
                        .filter(cause -> !cause.output().isEmpty() && cause.cause() == FailureCause.Cause.EXIT_CODE)
                        .reduce(FailureCause::mostRecent);
    }

    static Optional<Failure> findFailure(CheckRuns check) {
        Failure latest = null;
        for (List<RunResult> runs : recentFailedHistories(check)) {
            RunResult last = runs.get(runs.size() - 1);
            FailureCause cause = last.failure();
            if (cause != null
                    && (latest == null || cause.timeNanos() > latest.cause.timeNanos())
                    && isFailureActive(check, runs)) {
                int count = countTrailingFailures(runs);
                latest = new Failure(
                        cause,
                        last.source(),
                        count < RunHistory.RUNS_MAX
                                ? runs.get(runs.size() - count).startOrEndNanos()
                                : 0);
            }
        }
        return Optional.ofNullable(latest).or(() -> findInvalidSchedule(check));
    }

    private static boolean isFailureActive(CheckRuns check, List<RunResult> runs) {
        RunResult last = runs.get(runs.size() - 1);
        if (last.source() == RunResult.Source.REFUSAL) {
            return !isRefusalOfOldRun(check, last);
        }
        // The exports of a hung process meet the schedule, so nothing else would report it.
        return !last.source().countsAsRun()
                || (last.source() == RunResult.Source.PROCESS && last.isUnfinished())
                || countTrailingFailures(runs) >= check.policy().failAfter()
                || check.check().groups().stream().anyMatch(group -> isCrashLoop(group, last));
    }

    /**
     * Returns whether a rejected push is a day old, and belongs to the only run of a group in an unmonitored job that
     * has run since. Such a group is probably named after its run, so no later push could clear the failure.
     */
    private static boolean isRefusalOfOldRun(CheckRuns check, RunResult refusal) {
        return check.clock().isAfter(refusal.timeNanos() + RefusedGroups.RETENTION.toNanos())
                && check.policy().usesLearnedInterval()
                && !check.job().runCounters().hasPinged()
                && check.hasRunOnce()
                && check.job()
                        .history()
                        .filter(pushes -> TimeUnit.SECONDS.toNanos(pushes.lastPushSeconds()) > refusal.timeNanos())
                        .isPresent();
    }

    /** Returns a failure if the check has no schedule, although a ping tried to state one. */
    private static Optional<Failure> findInvalidSchedule(CheckRuns check) {
        if (check.isFailureFree() || !check.policy().usesLearnedInterval()) {
            return Optional.empty();
        }
        return check.check().groups().stream()
                .flatMap(runs -> GroupRuns.findScheduleError(runs.group())
                        .map(error -> FailureCause.forInvalidSchedule(runs.key(), error))
                        .stream())
                .reduce(FailureCause::mostRecent)
                .map(cause ->
                        new Failure(cause.redact(check.job().redactor()), RunResult.Source.PING, cause.timeNanos()));
    }

    /** Returns whether a group starts so often that its history drops the failures before they can be counted. */
    private static boolean isCrashLoop(GroupRuns group, RunResult last) {
        return last.isUnfinished()
                && group.key().equals(last.key())
                && group.pings().hasOnlyUnfinishedStarts();
    }

    /**
     * Returns the check's recent failure count if the check is not failing but flapping, that is, alternating between
     * failure and success.
     */
    static Optional<Job.FlappingCheck> detectFlapping(CheckRuns check) {
        if (check.policy().failAfter() > 1 || check.failure().isPresent() || !check.isListed()) {
            return Optional.empty();
        }
        for (List<RunResult> runs : recentFailedHistories(check)) {
            List<Boolean> latestFirst = new ArrayList<>();
            for (int i = runs.size() - 1; i >= 0 && latestFirst.size() < RECENT_RUNS; i--) {
                if (i == runs.size() - 1 || !isRetry(runs.get(i + 1), runs.get(i), check.policy())) {
                    latestFirst.add(runs.get(i).isFailure());
                }
            }
            long flaps = IntStream.range(0, latestFirst.size())
                    .filter(i -> latestFirst.get(i) && (i == 0 || !latestFirst.get(i - 1)))
                    .count();
            if (runs.get(0).source().countsAsRun() && flaps >= FLAPS_MIN && latestFirst.indexOf(true) < RECOVERY_RUNS) {
                return Optional.of(new Job.FlappingCheck(
                        check.check().key().labels(), Collections.frequency(latestFirst, true), latestFirst.size()));
            }
        }
        return Optional.empty();
    }

    private static boolean isRetry(RunResult later, RunResult earlier, JobPolicy policy) {
        String buildNumber =
                earlier.isFailure() && !later.key().equals(earlier.key()) ? policy.buildNumberOf(earlier.key()) : "";
        return !buildNumber.isEmpty() && buildNumber.equals(policy.buildNumberOf(later.key()));
    }

    /**
     * Returns {@link #allFailedHistories}, or an empty list if the latest groups alone show that the check has
     * recovered.
     */
    private static List<List<RunResult>> recentFailedHistories(CheckRuns check) {
        if (check.isFailureFree()) {
            return List.of();
        }
        CheckRuns trimmed = check.withoutOldSuccesses();
        return !trimmed.equals(check) && allFailedHistories(trimmed).stream().allMatch(ActiveFailures::hasRecovered)
                ? List.of()
                : allFailedHistories(check);
    }

    private static boolean hasRecovered(List<RunResult> runs) {
        return runs.stream().skip(Math.max(0, runs.size() - RECOVERY_RUNS)).noneMatch(RunResult::isFailure);
    }

    /**
     * Returns the run history of each result source (such as pings) that has had a failure. OTLP processes on several
     * hosts share a group, so each host gets a separate history.
     */
    private static List<List<RunResult>> allFailedHistories(CheckRuns check) {
        Set<RunResult.Source> failedSources = EnumSet.noneOf(RunResult.Source.class);
        for (RunResult result : check.results()) {
            if (result.isFailure()) {
                failedSources.add(result.source());
            }
        }
        List<List<RunResult>> histories = new ArrayList<>();
        for (RunResult.Source source : failedSources) {
            List<RunResult> results = new ArrayList<>(check.results());
            results.removeIf(result -> result.source() != source || !result.affectsState());
            // A process recorded before log format 9 or restored from a backup has no host, so any later process
            // supersedes it.
            long lastWithHost = results.stream()
                    .filter(result -> !hostOf(result, check).isEmpty())
                    .mapToLong(RunResult::startOrEndNanos)
                    .max()
                    .orElse(0);
            results.removeIf(result -> result.host().isEmpty() && result.timeNanos() < lastWithHost);
            results.stream()
                    .collect(Collectors.groupingBy(
                            result -> hostOf(result, check), LinkedHashMap::new, Collectors.toList()))
                    .values()
                    .forEach(hostResults -> histories.add(
                            RunResult.mergeOverlapping(extendContainerRuns(hostResults, check), check.policy())));
        }
        return histories;
    }

    /**
     * Extends each result's start back to the previous report of the same container, because a container runs for as
     * long as it exists. A healthy replica therefore overlaps a failed replica, and does not count as its retry until
     * it has reported twice.
     */
    private static List<RunResult> extendContainerRuns(List<RunResult> results, CheckRuns check) {
        if (!check.check().hasAutoMergedGroups()) {
            return results;
        }
        Map<GroupingKey, Long> previousReportNanos = new HashMap<>();
        for (GroupRuns runs : check.check().groups()) {
            // Successful pushes are not recorded, but the longest gap gives the earliest possible time of the previous
            // push.
            long longestGapNanos =
                    TimeUnit.SECONDS.toNanos(runs.group().runIntervals().longestGapSeconds() + 1);
            if (!runs.group().runIntervals().isEmpty()) {
                previousReportNanos.put(
                        runs.key(),
                        Math.max(
                                runs.group().runIntervals().firstNanos(),
                                runs.group().lastRunNanos() - longestGapNanos));
            }
        }
        List<RunResult> widened = new ArrayList<>();
        for (RunResult result : results) {
            Long since = previousReportNanos.put(result.key(), result.timeNanos() + 1);
            widened.add(
                    since == null || since >= result.startOrEndNanos()
                            ? result
                            : new RunResult(
                                    result.source(),
                                    result.key(),
                                    since,
                                    result.timeNanos(),
                                    result.host(),
                                    result.failure(),
                                    true));
        }
        return widened;
    }

    private static String hostOf(RunResult result, CheckRuns check) {
        if (result.source() != RunResult.Source.PROCESS) {
            return "";
        }
        return check.policy()
                        .runLabels()
                        .filter(names -> names.contains(JobSettings.HOST))
                        .isPresent()
                ? ""
                : KeyPatterns.maskHostName(result.host());
    }

    private static int countTrailingFailures(List<RunResult> runs) {
        int count = 0;
        while (count < runs.size() && runs.get(runs.size() - 1 - count).isFailure()) {
            count++;
        }
        return count;
    }
}
