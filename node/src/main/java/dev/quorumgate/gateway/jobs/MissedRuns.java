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
    private record Absence(GroupingKey check, long from, long until) {}

    private MissedRuns() {}

    static List<PastRun> mark(List<PastRun> runs, JobEvaluation verdict) {
        List<Absence> all = new ArrayList<>();
        verdict.expectations().stream().filter(ExpectedRun::isOwn).forEach(each -> add(each, verdict.now(), all));
        int checks = verdict.expectedCount();
        return runs.stream()
                .map(run -> {
                    long time = run.time().getEpochSecond();
                    List<Absence> absent = all.stream()
                            .filter(each -> time >= each.from && time < each.until)
                            .toList();
                    return absent.isEmpty() || run.result() != PastRun.Result.OK
                            ? run
                            : PastRun.missed(
                                    run.time(),
                                    absent.size() + " of " + checks + " groups did not run",
                                    Optional.of(absent.get(0).check));
                })
                .toList();
    }

    private static void add(ExpectedRun expected, Instant now, List<Absence> all) {
        CheckRuns check = expected.latest();
        GroupingKey key = check.check().key().labels();
        long slack = TimeUnit.NANOSECONDS.toSeconds(check.gapNanos());
        if (expected.due().isOverdue(now)) {
            all.add(new Absence(key, expected.due().expected() - slack, Long.MAX_VALUE));
        }
        if (check.check().groups().size() > RunTimeline.LENGTH && check.longestPauseSeconds() < 3 * slack) {
            return; // no gap between the check's latest runs
        }
        for (PushHistory.Pause pause :
                RunTimeline.historyOf(check).map(PushHistory::pauses).orElse(List.of())) {
            if (pause.seconds() > 3 * slack) {
                expected.schedule()
                        .get()
                        .ifPresent(schedule -> all.add(new Absence(
                                key, schedule.after(pause.start()).expected() - slack, pause.end() - slack)));
            }
        }
    }
}
