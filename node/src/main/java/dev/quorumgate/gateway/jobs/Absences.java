package dev.quorumgate.gateway.jobs;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.Group;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Marks the runs of a job that some of its groups have missed, if each is judged by itself. For one use. */
final class Absences {
    private final JobJudge judge;
    private final List<PastRun> runs;
    private final int[] absent;
    private final @Nullable GroupingKey[] first;
    private int groups;

    Absences(JobJudge judge, List<PastRun> runs) {
        this.judge = judge;
        this.runs = runs;
        this.absent = new int[runs.size()];
        this.first = new GroupingKey[runs.size()];
    }

    /** @param interval that of the job, so that only a group with a long pause needs its own schedule */
    void add(Group group, JobTally.Expected expected, Duration interval) {
        groups++;
        long slack = interval.toSeconds() / 2;
        if (expected.due().isOverdue(judge.now())) {
            mark(group.key(), expected.due().expected() - slack, Long.MAX_VALUE);
        }
        for (PushHistory.Pause pause :
                group.runs().times().map(PushHistory::pauses).orElse(List.of())) {
            if (pause.seconds() > 3 * slack) {
                expected.schedule()
                        .get()
                        .map(schedule -> schedule.after(pause.start()))
                        .ifPresent(due -> mark(group.key(), due.expected() - slack, pause.end() - slack));
            }
        }
    }

    private void mark(GroupingKey key, long from, long until) {
        for (int i = 0; i < absent.length; i++) {
            long time = runs.get(i).time().getEpochSecond();
            if (time >= from && time < until && absent[i]++ == 0) {
                first[i] = key;
            }
        }
    }

    List<PastRun> runs() {
        return IntStream.range(0, absent.length)
                .mapToObj(i -> absent[i] == 0 || runs.get(i).result() != PastRun.Result.OK
                        ? runs.get(i)
                        : new PastRun(
                                PastRun.Result.MISSED,
                                runs.get(i).time(),
                                Optional.empty(),
                                absent[i] + " of " + groups + " groups did not run",
                                Optional.ofNullable(first[i])))
                .toList();
    }
}
