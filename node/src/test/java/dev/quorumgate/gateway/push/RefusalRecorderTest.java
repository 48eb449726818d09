package dev.quorumgate.gateway.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.view.TestStateViews;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Verifies that refused pushes are recorded in the replicated state, and that a flood of them fills neither the Raft
 * log nor the store.
 */
class RefusalRecorderTest {
    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void malformedPushFailsJobWithoutChangingScrape() throws IOException {
        server.put("/metrics/job/old", "m 1\n");
        String scrape = server.get("/metrics?collect[]=pushed").text();

        server.put("/metrics/job/old", "m 1,5\n");
        server.put("/metrics/job/new", "m one\n");

        assertThat(TestJobs.problems(TestStateViews.rebuild(server.log.latestView()), Instant.now())
                        .failing())
                .extracting(failure -> failure.key().job())
                .containsExactly("new", "old");
        assertThat(server.get("/metrics?collect[]=pushed").text()).isEqualTo(scrape);
    }

    @Test
    void repeatedRefusalIsRecordedOnce() throws IOException {
        for (int i = 0; i < 20; i++) {
            server.put("/metrics/job/a", "m one\n");
        }
        assertThat(server.log.refusalCount()).isEqualTo(1);

        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/a", "m one\n");
        assertThat(scene.fetchJob("a").get("state").asText()).isEqualTo("failing");
    }

    @Test
    void floodFromOneJobIsLimitedAndHidesNoOtherFailure() throws IOException {
        server.put("/metrics/job/before", "m one\n");
        long startNanos = System.nanoTime();
        for (int i = 0; i < 300; i++) {
            server.put("/metrics/job/flood/instance/" + i, "m one\n");
        }
        server.put("/metrics/job/after", "m one\n");

        assertThat(server.log.refusalCount())
                .isLessThan(105
                        + 2
                                * (int) Duration.ofNanos(System.nanoTime() - startNanos)
                                        .toSeconds());
        assertThat(scene.getJson("jobs?state=failing").findValuesAsText("failing_group_count"))
                .containsExactly("1", "20", "1");
    }

    @Test
    void floodOfJobNamesDoesNotEvictOtherUsersRefusals() {
        TestReplica replica = new TestReplica();
        replica.run(refusalCommand("pay", "payroll"));
        for (int i = 0; i < 2 * RefusedGroups.ENTRIES_MAX; i++) {
            replica.run(refusalCommand("guest", "job-" + i));
        }

        RefusedGroups refused = replica.view().history().refusedGroups();
        assertThat(refused.byKey().size()).isEqualTo(RefusedGroups.ENTRIES_MAX);
        assertThat(refused.entriesForJob("payroll")).hasSize(1);
    }

    @Test
    void jobWithoutGroupStopsFailingAfterOneDay() throws IOException {
        scene.backdate("30H").put("/metrics/job/stored", "m 1\n");
        scene.backdate("25H").put("/metrics/job/stored", "m one\n");
        scene.backdate("25H").put("/metrics/job/typo", "m one\n");

        assertThat(scene.jobStates()).singleElement().asString().startsWith("stored failing");
    }

    @Test
    void malformedPushReturns400WithoutQuorum() throws IOException {
        server.log.failAppends(new NotAppendedException("no leader"));

        assertThat(server.put("/metrics/job/a", "m one\n").status()).isEqualTo(400);
    }

    private static Command refusalCommand(String user, String job) {
        return new Command.Request(
                new Command.RecordRefusal(GroupingKey.ofJob(job), Reason.of("malformed"), ""),
                List.of(user),
                Optional.empty());
    }
}
