package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.address.KeyPatterns;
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
    private static final int RELAPSES_MIN = 3;

    /** The number of consecutive successful runs that clears the flapping alert. */
    private static final int RECOVERY_RUNS = 3;

    private final Map<CheckRuns.Family, List<CheckRuns>> families;
    private final Map<List<?>, Neighbours> neighbours = new HashMap<>();
    private final Set<CheckRuns> superseded = new HashSet<>();

    /**
     * An unresolved failure of a check.
     *
     * @param isOneOff true if successful runs of new groups can clear the failure
     */
    record Failure(FailureCause fault, RunResult.Source source, boolean isOneOff) {}

    /** The first run that a group or host has reported. */
    private record Arrival(GroupingKey key, long timeNanos) {
        /**
         * Returns whether this report belongs to a later job run than {@code other}. Being newer is not enough, because
         * the hosts of a new fleet all report within one run.
         */
        boolean isOfALaterRunThan(Arrival other, long gapNanos) {
            return timeNanos > other.timeNanos
                    && (timeNanos - other.timeNanos >= gapNanos
                            || !KeyPatterns.runNumber(key).equals(KeyPatterns.runNumber(other.key)));
        }
    }

    /**
     * The results of related checks that determine whether a failed one-off is still failing.
     *
     * @param secondNewest the earlier of the last two successful runs of new groups
     */
    private record Neighbours(Optional<Arrival> secondNewest, int failuresInARow) {}

    ActiveFailures(List<CheckRuns> checks) {
        this.families = checks.stream().allMatch(CheckRuns::isCalm) ? Map.of() : CheckRuns.byFamily(checks);
    }

    /**
     * Returns the check's latest failure that no later run of the check has cleared, ignoring {@code fail_after} and
     * other checks.
     */
    static Optional<FailureCause> last(CheckRuns check) {
        return failedSeries(check).stream()
                .flatMap(runs -> Stream.ofNullable(runs.get(runs.size() - 1).fault()))
                .reduce(FailureCause::later);
    }

    Optional<Failure> of(CheckRuns check) {
        Failure latest = null;
        for (List<RunResult> runs : failedSeries(check)) {
            RunResult last = runs.get(runs.size() - 1);
            FailureCause fault = last.fault();
            if (fault != null && (latest == null || fault.timeNanos() > latest.fault.timeNanos())) {
                boolean isOneOff = hostOf(last, check).isEmpty()
                        ? check.isOneOff()
                        : runs.size() == 1 && check.policy().isAutomatic();
                latest = counts(check, runs, isOneOff) ? new Failure(fault, last.source(), isOneOff) : latest;
            }
        }
        return Optional.ofNullable(latest);
    }

    /** Returns whether {@link #of} has dismissed a failure of the check because newer one-offs have succeeded. */
    boolean isSuperseded(CheckRuns check) {
        return superseded.contains(check);
    }

    private boolean counts(CheckRuns check, List<RunResult> runs, boolean isOneOff) {
        RunResult last = runs.get(runs.size() - 1);
        int inARow = failuresInARow(runs);
        List<CheckRuns> family = families.getOrDefault(check.family(), List.of());
        if (isOneOff && (family.size() > 1 || last.source() == RunResult.Source.PROCESS)) {
            Neighbours others = neighbours.computeIfAbsent(
                    List.of(check.family(), last.source()), any -> neighbours(family, last.source(), check.policy()));
            if (others.secondNewest
                    .filter(good -> good.isOfALaterRunThan(new Arrival(last.key(), last.timeNanos()), check.gapNanos()))
                    .isPresent()) {
                superseded.add(check);
                return false;
            }
            inARow = Math.max(inARow, others.failuresInARow);
        }
        return !last.source().hasRuns() || inARow >= check.policy().failAfter();
    }

    private static Neighbours neighbours(List<CheckRuns> checks, RunResult.Source source, JobPolicy policy) {
        List<Arrival> good = new ArrayList<>();
        List<RunResult> ofOneOffs = new ArrayList<>();
        for (CheckRuns check : checks) {

            List<RunResult> reports = check.reports().stream()
                    .filter(each -> each.source() == source && each.counts())
                    .toList();
            good.addAll(goodArrivals(check, reports));
            ofOneOffs.addAll(source == RunResult.Source.PROCESS || check.isOneOff() ? reports : List.of());
        }
        good.sort(Comparator.comparingLong(each -> -each.timeNanos));
        ofOneOffs.sort(RunResult.OLDEST_FIRST);
        return new Neighbours(good.stream().skip(1).findFirst(), failuresInARow(RunResult.runs(ofOneOffs, policy)));
    }

    private static List<Arrival> goodArrivals(CheckRuns check, List<RunResult> reports) {
        Set<GroupingKey> once = check.check().groups().stream()
                .filter(check::hasRunOnce)
                .map(GroupRuns::key)
                .collect(Collectors.toSet());
        return split(reports, each -> List.of(each.key(), hostOf(each, check))).stream()
                .filter(own -> !own.get(own.size() - 1).isFailure())
                .filter(own -> hostOf(own.get(0), check).isEmpty()
                        ? once.contains(own.get(0).key())
                        : own.size() == 1)
                .map(own -> new Arrival(own.get(0).key(), own.get(0).beginNanos()))
                .toList();
    }

    /**
     * Returns the check's recent failure count if the check is flapping, that is, alternating between failure and
     * success.
     */
    static Optional<Job.Flaky> flaky(CheckRuns check) {
        for (List<RunResult> runs :
                check.policy().failAfter() == 1 ? failedSeries(check) : List.<List<RunResult>>of()) {
            List<Boolean> latestFirst = new ArrayList<>();
            for (int i = runs.size() - 1; i >= 0 && latestFirst.size() < RECENT_RUNS; i--) {
                if (i == runs.size() - 1 || !isRetry(runs.get(i + 1), runs.get(i), check.policy())) {
                    latestFirst.add(runs.get(i).isFailure());
                }
            }
            long relapses = IntStream.range(0, latestFirst.size())
                    .filter(i -> latestFirst.get(i) && (i == 0 || !latestFirst.get(i - 1)))
                    .count();
            if (runs.get(0).source().hasRuns()
                    && relapses >= RELAPSES_MIN
                    && latestFirst.indexOf(true) < RECOVERY_RUNS) {
                return Optional.of(new Job.Flaky(
                        check.check().key().labels(), Collections.frequency(latestFirst, true), latestFirst.size()));
            }
        }
        return Optional.empty();
    }

    private static boolean isRetry(RunResult later, RunResult earlier, JobPolicy policy) {
        String number =
                earlier.isFailure() && !later.key().equals(earlier.key()) ? policy.runNumber(earlier.key()) : "";
        return !number.isEmpty() && number.equals(policy.runNumber(later.key()));
    }

    /**
     * Returns {@link #allFailedSeries}, or an empty list if the latest groups alone show that the check has recovered.
     */
    private static List<List<RunResult>> failedSeries(CheckRuns check) {
        if (check.isCalm()) {
            return List.of();
        }
        CheckRuns abridged = check.abridged();
        return !abridged.equals(check) && allFailedSeries(abridged).stream().allMatch(ActiveFailures::hasRecovered)
                ? List.of()
                : allFailedSeries(check);
    }

    private static boolean hasRecovered(List<RunResult> runs) {
        return runs.stream().skip(Math.max(0, runs.size() - RECOVERY_RUNS)).noneMatch(RunResult::isFailure);
    }

    /**
     * Returns the run history of each result source (such as pings) that has had a failure. OTLP processes on several
     * hosts share a group, so each host gets a separate history.
     */
    private static List<List<RunResult>> allFailedSeries(CheckRuns check) {
        Set<RunResult.Source> failed = EnumSet.noneOf(RunResult.Source.class);
        for (RunResult each : check.reports()) {
            if (each.isFailure()) {
                failed.add(each.source());
            }
        }
        List<List<RunResult>> series = new ArrayList<>();
        for (RunResult.Source source : failed) {
            List<RunResult> reports = new ArrayList<>(check.reports());
            reports.removeIf(each -> each.source() != source || !each.counts());
            // A process recorded before log format 9 or restored from a backup has no host, so any later process
            // supersedes it.
            long lastWithHost = reports.stream()
                    .filter(each -> !hostOf(each, check).isEmpty())
                    .mapToLong(RunResult::beginNanos)
                    .max()
                    .orElse(0);
            reports.removeIf(each -> each.host().isEmpty() && each.timeNanos() < lastWithHost);
            split(reports, each -> hostOf(each, check))
                    .forEach(own -> series.add(RunResult.runs(sideBySide(own, check), check.policy())));
        }
        return series;
    }

    /**
     * Extends each result's start back to the previous report of the same container, because a container runs for as
     * long as it exists. A healthy replica therefore overlaps a failed replica, and does not count as its retry until
     * it has reported twice.
     */
    private static List<RunResult> sideBySide(List<RunResult> reports, CheckRuns check) {
        if (!check.check().hasContainers()) {
            return reports;
        }
        Map<GroupingKey, Long> previous = new HashMap<>();
        for (GroupRuns runs : check.check().groups()) {
            // Successful pushes are not recorded, but the longest gap gives the earliest possible time of the previous
            // push.
            long pause = TimeUnit.SECONDS.toNanos(runs.group().pace().longestPauseSeconds() + 1); if (!runs.group().pace().isEmpty()) { previous.put(runs.key(), Math.max(runs.group().pace().firstNanos(), runs.group().lastRunNanos() - pause));
            }
        }
        List<RunResult> widened = new ArrayList<>();
        for (RunResult each : reports) {
            Long since = previous.put(each.key(), each.timeNanos() + 1);
            widened.add(
                    since == null || since >= each.beginNanos()
                            ? each
                            : new RunResult(
                                    each.source(),
                                    each.key(),
                                    since,
                                    each.timeNanos(),
                                    each.host(),
                                    each.fault(),
                                    true));
        }
        return widened;
    }

    private static Collection<List<RunResult>> split(List<RunResult> reports, Function<RunResult, Object> by) {
        Map<Object, List<RunResult>> parts = new LinkedHashMap<>();
        reports.forEach(each ->
                parts.computeIfAbsent(by.apply(each), any -> new ArrayList<>()).add(each));
        return parts.values();
    }

    private static String hostOf(RunResult report, CheckRuns check) {
        if (report.source() != RunResult.Source.PROCESS) {
            return "";
        }
        return check.policy()
                        .runLabels()
                        .filter(names -> names.contains(JobSettings.HOST))
                        .isPresent()
                ? ""
                : KeyPatterns.lastingPart(new Label(JobSettings.HOST, report.host()));
    }

    private static int failuresInARow(List<RunResult> runs) {
        int count = 0;
        while (count < runs.size() && runs.get(runs.size() - 1 - count).isFailure()) {
            count++;
        }
        return count;
    }
}
