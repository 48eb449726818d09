package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.checks.KeyPatterns;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.state.rules.JobSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the unresolved failures among a job's checks. A check's state follows from its last run, except that newer
 * checks can supersede a failed one-off. Single-use.
 */
final class ActiveFailures {

    private static final int RECENT_RUNS = 10;
    private static final int FLAPS_MIN = 3;

    /** The number of consecutive successful runs that clears the flapping alert. */
    private static final int RECOVERY_RUNS = 3;

    private final Map<CheckRuns.ScheduleScope, List<CheckRuns>> checksByScope;
    private final Map<List<?>, PeerResults> peerResults = new HashMap<>();
    private final Set<CheckRuns> superseded = new HashSet<>();

    /**
     * An unresolved failure of a check.
     *
     * @param isOneOff true if successful runs of new groups can clear the failure
     */
    record Failure(FailureCause cause, RunResult.Source source, boolean isOneOff) {}

    /** The first run that a group or host has reported. */
    private record FirstReport(GroupingKey key, long timeNanos) {
        /**
         * Returns whether this report belongs to a later job run than {@code other}. Being newer is not enough, because
         * the hosts of a new fleet all report within one run.
         */
        boolean belongsToLaterRun(FirstReport other, long runWindowNanos) {
            return timeNanos > other.timeNanos
                    && (timeNanos - other.timeNanos >= runWindowNanos
                            || !KeyPatterns.extractBuildNumber(key).equals(KeyPatterns.extractBuildNumber(other.key)));
        }
    }

    /**
     * The results of related checks that determine whether a failed one-off is still failing.
     *
     * @param secondLastSuccess the earlier of the last two successful runs of new groups
     */
    private record PeerResults(Optional<FirstReport> secondLastSuccess, int trailingFailures) {}

    ActiveFailures(List<CheckRuns> checks) {
        this.checksByScope =
                checks.stream().allMatch(CheckRuns::isFailureFree) ? Map.of() : CheckRuns.groupByScheduleScope(checks);
    }

    /**
     * Returns the check's latest failure that no later run of the check has cleared, ignoring {@code fail_after} and
     * other checks.
     */
    static Optional<FailureCause> findLastFailure(CheckRuns check) {
        return recentFailedHistories(check).stream()
                .flatMap(runs -> Stream.ofNullable(runs.get(runs.size() - 1).failure()))
                .reduce(FailureCause::mostRecent);
    }

    Optional<Failure> findFailure(CheckRuns check) {
        Failure latest = null;
        for (List<RunResult> runs : recentFailedHistories(check)) {
            RunResult last = runs.get(runs.size() - 1);
            FailureCause cause = last.failure();
            if (cause != null && (latest == null || cause.timeNanos() > latest.cause.timeNanos())) {
                boolean isOneOff = hostOf(last, check).isEmpty()
                        ? check.isOneOff()
                        : runs.size() == 1 && check.policy().usesAutomaticGrouping();
                latest = isFailureActive(check, runs, isOneOff) ? new Failure(cause, last.source(), isOneOff) : latest;
            }
        }
        return Optional.ofNullable(latest);
    }

    /**
     * Returns whether {@link #findFailure} has dismissed a failure of the check because newer one-offs have succeeded.
     */
    boolean isSuperseded(CheckRuns check) {
        return superseded.contains(check);
    }

    private boolean isFailureActive(CheckRuns check, List<RunResult> runs, boolean isOneOff) {
        RunResult last = runs.get(runs.size() - 1);
        int failureCount = countTrailingFailures(runs);
        List<CheckRuns> peers = checksByScope.getOrDefault(check.scheduleScope(), List.of());
        if (isOneOff && (peers.size() > 1 || last.source() == RunResult.Source.PROCESS)) {
            PeerResults summary = peerResults.computeIfAbsent(
                    List.of(check.scheduleScope(), last.source()),
                    any -> summarizePeers(peers, last.source(), check.policy()));
            if (summary.secondLastSuccess
                    .filter(success -> success.belongsToLaterRun(
                            new FirstReport(last.key(), last.timeNanos()), check.runWindowNanos()))
                    .isPresent()) {
                superseded.add(check);
                return false;
            }
            failureCount = Math.max(failureCount, summary.trailingFailures);
        }
        return !last.source().countsAsRun()
                || failureCount >= check.policy().failAfter()
                || check.check().groups().stream().anyMatch(group -> isCrashLoop(group, last))
                || countWithDeleted(check, last) >= check.policy().failAfter();
    }

    /** Returns whether a group starts so often that its history drops the failures before they can be counted. */
    private static boolean isCrashLoop(GroupRuns group, RunResult last) {
        return last.isUnfinished()
                && group.key().equals(last.key())
                && group.pings().hasOnlyUnfinishedStarts();
    }

    /** Counts consecutive failures including those of deleted groups, which a job may delete before each run. */
    private static int countWithDeleted(CheckRuns check, RunResult last) {
        Set<GroupingKey> deleted = check.check().groups().stream()
                .filter(group -> group.presence() == GroupRuns.Presence.DELETED)
                .map(GroupRuns::key)
                .collect(Collectors.toSet());
        if (deleted.isEmpty()) {
            return 0;
        }
        List<RunResult> results = check.results().stream()
                .filter(each -> each.affectsState() || deleted.contains(each.key()))
                .filter(each ->
                        each.source() == last.source() && hostOf(each, check).equals(hostOf(last, check)))
                .toList();
        return countTrailingFailures(RunResult.mergeOverlapping(extendContainerRuns(results, check), check.policy()));
    }

    private static PeerResults summarizePeers(List<CheckRuns> checks, RunResult.Source source, JobPolicy policy) {
        List<FirstReport> successes = new ArrayList<>();
        List<RunResult> oneOffResults = new ArrayList<>();
        for (CheckRuns check : checks) {

            List<RunResult> results = check.results().stream()
                    .filter(each -> each.source() == source && each.affectsState())
                    .toList();
            successes.addAll(findFirstRunSuccesses(check, results));
            oneOffResults.addAll(source == RunResult.Source.PROCESS || check.isOneOff() ? results : List.of());
        }
        successes.sort(Comparator.comparingLong(each -> -each.timeNanos));
        oneOffResults.sort(RunResult.OLDEST_FIRST);
        return new PeerResults(
                successes.stream().skip(1).findFirst(),
                countTrailingFailures(RunResult.mergeOverlapping(oneOffResults, policy)));
    }

    private static List<FirstReport> findFirstRunSuccesses(CheckRuns check, List<RunResult> results) {
        Set<GroupingKey> singleRunKeys = check.check().groups().stream()
                .filter(check::hasRunOnce)
                .map(GroupRuns::key)
                .collect(Collectors.toSet());
        return groupBy(results, each -> List.of(each.key(), hostOf(each, check))).stream()
                .filter(hostResults -> !hostResults.get(hostResults.size() - 1).isFailure())
                .filter(hostResults -> hostOf(hostResults.get(0), check).isEmpty()
                        ? singleRunKeys.contains(hostResults.get(0).key())
                        : hostResults.size() == 1)
                .map(hostResults -> new FirstReport(
                        hostResults.get(0).key(), hostResults.get(0).startOrEndNanos()))
                .toList();
    }

    /**
     * Returns the check's recent failure count if the check is flapping, that is, alternating between failure and
     * success.
     */
    static Optional<Job.FlappingCheck> detectFlapping(CheckRuns check) {
        for (List<RunResult> runs :
                check.policy().failAfter() == 1 ? recentFailedHistories(check) : List.<List<RunResult>>of()) {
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
            groupBy(results, result -> hostOf(result, check))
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

    private static Collection<List<RunResult>> groupBy(
            List<RunResult> results, Function<RunResult, Object> classifier) {
        Map<Object, List<RunResult>> grouped = new LinkedHashMap<>();
        results.forEach(each -> grouped.computeIfAbsent(classifier.apply(each), any -> new ArrayList<>())
                .add(each));
        return grouped.values();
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
                : KeyPatterns.maskGeneratedName(new Label(JobSettings.HOST, result.host()));
    }

    private static int countTrailingFailures(List<RunResult> runs) {
        int count = 0;
        while (count < runs.size() && runs.get(runs.size() - 1 - count).isFailure()) {
            count++;
        }
        return count;
    }
}
