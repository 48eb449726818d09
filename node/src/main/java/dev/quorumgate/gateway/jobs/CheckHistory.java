package dev.quorumgate.gateway.jobs;

import com.google.common.collect.Lists;
import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.gateway.jobs.groups.RunResult;
import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.FailedRun;
import dev.quorumgate.state.runs.FailureHistory;
import dev.quorumgate.state.runs.GroupFailures;
import dev.quorumgate.state.runs.Run;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads what a check's earlier runs say about it: its latest failures, and how long it usually takes. */
record CheckHistory(CheckRuns check) {
    /**
     * Returns the latest failures, newest first. The check's own runs add those that the failure history lacks, such as
     * unfinished runs, which only the passing of time makes failures. Rejections that have made room stay out.
     *
     * @param groups the keys of the check's groups
     */
    List<PastRun> findFailures(List<GroupingKey> groups, FailureHistory history) {
        Comparator<Map.Entry<GroupingKey, FailedRun>> newestFirst =
                Comparator.comparingLong(each -> -each.getValue().run().timeNanos());
        TopK<Map.Entry<GroupingKey, FailedRun>> latest = new TopK<>(newestFirst, GroupFailures.RUNS_MAX);
        for (GroupingKey key : groups) {
            history.ofGroup(key).visibleRuns().forEach(failure -> latest.offer(Map.entry(key, failure)));
        }
        List<RunResult> kept = latest.toSortedList().stream()
                .map(each -> toResult(each.getKey(), each.getValue()))
                .toList();
        Stream<RunResult> others = check.results().stream()
                .filter(result -> result.isFailure()
                        && (kept.isEmpty() || !result.isRejected())
                        && kept.stream()
                                .noneMatch(each -> each.timeNanos() == result.timeNanos()
                                        && each.key().equals(result.key())));
        return Stream.concat(kept.stream(), others)
                .sorted(RunResult.OLDEST_FIRST.reversed())
                .limit(GroupFailures.RUNS_MAX)
                .map(result -> RunTimeline.toPastRun(List.of(result)))
                .toList();
    }

    private RunResult toResult(GroupingKey key, FailedRun failure) {
        Run run = failure.run();
        FailureCause cause =
                FailureCause.of(key, run, failure.output()).redact(check.job().redactor());
        return new RunResult(RunResult.Source.PING, key, run.startNanos(), run.timeNanos(), run.host(), cause, true);
    }

    /**
     * Returns the median duration of the latest successful runs. Exports end before their process, so pings take
     * precedence.
     */
    Optional<Duration> findUsualDuration() {
        return findMedianDuration(RunResult.Source.PING).or(() -> findMedianDuration(RunResult.Source.PROCESS));
    }

    private Optional<Duration> findMedianDuration(RunResult.Source source) {
        List<Duration> durations = Lists.reverse(check.results()).stream()
                .filter(result -> result.source() == source && !result.isFailure() && result.startNanos() != 0)
                .limit(RunTimeline.LENGTH)
                .map(result -> Duration.ofNanos(result.timeNanos() - result.startNanos()))
                .sorted()
                .toList();
        return durations.isEmpty() ? Optional.empty() : Optional.of(durations.get((durations.size() - 1) / 2));
    }
}
