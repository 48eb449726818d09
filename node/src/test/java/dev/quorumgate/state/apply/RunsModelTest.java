package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a restarted replica has the same state and job statuses as a replica that kept running. */
@Tag("slow")
class RunsModelTest {
    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    void restartPreservesStateAndJobStatuses(int seed) {
        StateView running = StateView.EMPTY;
        StateView restarted = StateView.EMPTY;
        for (Batch batch : new RandomRunLog(seed).generateBatches(200)) {
            running = CommandExecutor.apply(running, batch).next();
            restarted = TestStateViews.rebuild(
                    CommandExecutor.apply(restarted, batch).next());

            Instant now = Instant.ofEpochSecond(100, running.position().timeNanos());
            List<Job> jobs = evaluateJobs(running, now);
            assertThat(TestStateViews.dump(restarted)).isEqualTo(TestStateViews.dump(running));
            assertThat(evaluateJobs(restarted, now)).hasToString(jobs.toString());
            assertThat(TestJobs.problems(running, now).failing())
                    .containsExactlyInAnyOrderElementsOf(
                            jobs.stream().flatMap(job -> job.failure().stream()).toList());
        }
    }

    @Test
    void reportsMissedRunAsSoonAsJobIsOverdue() {
        TestReplica replica = new TestReplica();
        replica.run(TestRules.set("rules: [{match: 'job=\"a\"', schedule: '@daily'}]"));
        Instant overdue = evaluateJobs(replica.view(), Instant.EPOCH)
                .get(0)
                .expectation()
                .orElseThrow()
                .due()
                .overdueAt();

        assertThat(evaluateJobs(replica.view(), overdue).get(0).runs()).isEmpty();
        Job job = evaluateJobs(replica.view(), overdue.plusMillis(1)).get(0);
        assertThat(job.state()).isEqualTo(Job.State.OVERDUE);
        assertThat(job.runs()).extracting(PastRun::result).containsExactly(PastRun.Result.MISSED);
    }

    private static List<Job> evaluateJobs(StateView view, Instant now) {
        return JobList.of(
                        TestJobs.evaluator(view, Permissions.ALL.withoutDetails(), now),
                        name -> true,
                        JobOrder.PROBLEMS_FIRST)
                .page(0, 10);
    }
}
