package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import java.time.Instant;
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
                .forEach(each -> addMissedPeriods(each, evaluation.now(), periods));
        int checkCount = evaluation.expectedCheckCount();
        return runs.stream()
                .map(run -> {
                    long time = run.time().getEpochSecond();
                    List<MissedPeriod> matching = periods.stream()
                            .filter(each -> time >= each.from && time < each.until)
                            .toList();
                    return matching.isEmpty() || run.result() != PastRun.Result.OK
                            ? run
                            : PastRun.missed(
                                    run.time(),
                                    matching.size() + " of " + checkCount + " groups did not run",
                                    Optional.of(matching.get(0).check));
                })
                .toList();
    }

    private static void addMissedPeriods(ExpectedRun expected, Instant now, List<MissedPeriod> periods) {
        CheckRuns check = expected.latestCheck();
        GroupingKey key = check.check().key().labels();
        long runWindow = TimeUnit.NANOSECONDS.toSeconds(check.runWindowNanos());
        if (expected.due().isOverdue(now)) {
            periods.add(new MissedPeriod(key, expected.due().expected() - runWindow, Long.MAX_VALUE));
        }
        if (check.check().groups().size() > RunTimeline.LENGTH && check.longestGapSeconds() < 3 * runWindow) {
            return; // no gap between the check's latest runs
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
