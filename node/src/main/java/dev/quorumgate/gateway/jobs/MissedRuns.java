package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Marks a run in a job's timeline as missed if some of the job's checks did not take part in it. Times are Unix
 * seconds.
 */
final class MissedRuns {
    private record SkippedPeriod(GroupingKey check, long from, long until) {}

    private MissedRuns() {}

    /**
     * Marks the runs that an overdue check lacks, or that a check has skipped.
     *
     * @param shown the checks whose earlier gaps to consider
     */
    static List<PastRun> markMissed(List<PastRun> runs, JobEvaluation evaluation, Collection<CheckRuns> shown) {
        List<CheckSummary> troubled = evaluation.troubled();
        long[] missedFrom = new long[troubled.size()];
        Arrays.setAll(missedFrom, i -> missedFromSeconds(troubled.get(i), evaluation));
        List<SkippedPeriod> skipped = new ArrayList<>();
        shown.forEach(check -> evaluation
                .expectedRunOf(check)
                .filter(ExpectedRun::isPerCheck)
                .ifPresent(expected -> addSkippedPeriods(check, expected, skipped)));
        return runs.stream()
                .map(run -> {
                    long time = run.time().getEpochSecond();
                    Supplier<IntStream> lacking = () -> IntStream.range(0, missedFrom.length)
                            .filter(i -> missedFrom[i] != 0 && time >= missedFrom[i]);
                    List<GroupingKey> skipping = skipped.stream()
                            .filter(each -> time >= each.from && time < each.until)
                            .map(SkippedPeriod::check)
                            .toList();
                    long count =
                            run.result() == PastRun.Result.OK ? lacking.get().count() + skipping.size() : 0;
                    return count == 0
                            ? run
                            : PastRun.missed(
                                    run.time(),
                                    count + " of " + evaluation.expectedCheckCount() + " groups did not run",
                                    lacking.get()
                                            .boxed()
                                            .findFirst()
                                            .map(i -> evaluation.keyOf(troubled.get(i)))
                                            .or(() -> skipping.stream().findFirst()));
                })
                .toList();
    }

    /** Returns the time from which the job's runs lack a check, or 0 if it is not overdue. */
    private static long missedFromSeconds(CheckSummary check, JobEvaluation evaluation) {
        return evaluation
                .learnedRunOf(check)
                .filter(ExpectedRun::isPerCheck)
                .map(run -> missedFromSeconds(run, evaluation.snapshot().learnedRunWindowNanos()))
                .orElse(check.trouble().missedFromSeconds());
    }

    /** Returns the time from which the job's runs lack an overdue check. */
    static long missedFromSeconds(ExpectedRun overdue, long runWindowNanos) {
        return overdue.due().expected() - TimeUnit.NANOSECONDS.toSeconds(runWindowNanos);
    }

    static boolean mayHaveSkippedRun(CheckRuns check) {
        return check.longestGapSeconds() >= 3 * TimeUnit.NANOSECONDS.toSeconds(check.runWindowNanos());
    }

    private static void addSkippedPeriods(CheckRuns check, ExpectedRun expected, List<SkippedPeriod> periods) {
        GroupingKey key = check.check().key().labels();
        long runWindow = TimeUnit.NANOSECONDS.toSeconds(check.runWindowNanos());
        if (check.check().groups().size() > RunTimeline.LENGTH && !mayHaveSkippedRun(check)) {
            return;
        }
        for (PushHistory.Gap gap :
                RunTimeline.pushHistoryOf(check).map(PushHistory::gaps).orElse(List.of())) {
            if (gap.seconds() > 3 * runWindow && !check.wasPausedBetween(gap.start(), gap.end())) {
                expected.schedule()
                        .get()
                        .ifPresent(schedule -> periods.add(new SkippedPeriod(
                                key, schedule.nextDueTime(gap.start()).expected() - runWindow, gap.end() - runWindow)));
            }
        }
    }
}
