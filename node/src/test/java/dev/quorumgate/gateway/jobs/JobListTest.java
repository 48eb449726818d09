package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.StateView;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JobListTest {
    @Test
    void paginatesAtLargeOffsets() {
        List<Command> pushes = IntStream.range(100_000, 121_000)
                .mapToObj(i -> TestPushes.put(TestPushes.key("j" + i)))
                .toList();
        StateView view = TestReplica.viewWith(pushes);

        JobList jobs = JobList.of(
                TestJobs.evaluator(view, Permissions.ALL, Instant.EPOCH), any -> true, JobOrder.PROBLEMS_FIRST);

        assertThat(jobs.size()).isEqualTo(21_000);
        assertThat(jobs.page(9_999, 2)).extracting(Job::name).containsExactly("j109999", "j110000");
        assertThat(jobs.page(20_998, 5)).extracting(Job::name).containsExactly("j120998", "j120999");
        assertThat(jobs.page(21_000, 5)).isEmpty();
    }
}
