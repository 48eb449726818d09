package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Marks a run in a job's timeline as missed if some of the job's checks did not take part in it. Times are Unix
 * seconds.
 */
final class MissedRuns {
    private record MissedPeriod(GroupingKey check, long from, long until) {}

    private MissedRuns() {}

    static List<PastRun> markMissed(List<PastRun> runs, JobEvaluation evaluation) {
        List<MissedPeriod> periods = new ArrayList<>();
        evaluation.expectedRuns().stream()
                .filter(ExpectedRun::isPerCheck)
                .forEach(each -> addMissedPeriods(each, periods));
        int checkCount = evaluation.expectedCheckCount();
        return runs.stream()
                .map(run -> {
                    long time = run.time().getEpochSecond();
                    List<MissedPeriod> matching = periods.stream()
                            .filter(each -> time >= each.from && time < each.until)
                            .toList();
                    long omitted = evaluation.snapshot().omitted().missedFromSeconds().stream()
                            .filter(from -> time >= from)
                            .count();
                    return matching.isEmpty() || run.result() != PastRun.Result.OK
                            ? run
                            : PastRun.missed(
                                    run.time(),
                                    (matching.size() + omitted) + " of " + checkCount + " groups did not run",
                                    Optional.of(matching.get(0).check));
                })
                .toList();
    }

    /** Returns the time from which the job's runs lack an overdue check. */
    static long missedFromSeconds(ExpectedRun overdue) {
        return overdue.due().expected()
                - TimeUnit.NANOSECONDS.toSeconds(overdue.latestCheck().runWindowNanos());
    }

    static boolean mayHaveSkippedRun(CheckRuns check) {
        return check.longestGapSeconds() >= 3 * TimeUnit.NANOSECONDS.toSeconds(check.runWindowNanos());
    }

    private static void addMissedPeriods(ExpectedRun expected, List<MissedPeriod> periods) {
        CheckRuns check = expected.latestCheck();
        GroupingKey key = check.check().key().labels();
        long runWindow = TimeUnit.NANOSECONDS.toSeconds(check.runWindowNanos());
        if (check.clock().isOverdue(expected.due())) {
            periods.add(new MissedPeriod(key, missedFromSeconds(expected), Long.MAX_VALUE));
        }
        if (check.check().groups().size() > RunTimeline.LENGTH && !mayHaveSkippedRun(check)) {
            return;
        }
        for (PushHistory.Gap gap :
                RunTimeline.pushHistoryOf(check).map(PushHistory::gaps).orElse(List.of())) {
            if (gap.seconds() > 3 * runWindow) {
                expected.schedule()
                        .get()
                        .ifPresent(schedule -> periods.add(new MissedPeriod(
                                key, schedule.nextDueTime(gap.start()).expected() - runWindow, gap.end() - runWindow)));
            }
        }
    }
}
