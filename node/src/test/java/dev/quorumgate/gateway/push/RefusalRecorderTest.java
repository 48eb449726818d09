package dev.quorumgate.gateway.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.gateway.jobs.JobProblems;
import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.view.Views;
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
    private JobScene scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobScene(TestServer.with());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void aMalformedPushIsInTheStateButNotInTheScrape() throws IOException {
        server.put("/metrics/job/old", "m 1\n");
        String scrape = server.get("/metrics?collect[]=pushed").text();

        server.put("/metrics/job/old", "m 1,5\n");
        server.put("/metrics/job/new", "m one\n");

        assertThat(JobProblems.of(Views.restored(server.log.latest()), Instant.now())
                        .failing())
                .extracting(fault -> fault.key().job())
                .containsExactly("new", "old");
        assertThat(server.get("/metrics?collect[]=pushed").text()).isEqualTo(scrape);
    }

    @Test
    void aRepeatedRefusalIsRecordedOnce() throws IOException {
        for (int i = 0; i < 20; i++) {
            server.put("/metrics/job/a", "m one\n");
        }
        assertThat(server.log.refusalCount()).isEqualTo(1);

        server.put("/metrics/job/a", "m 1\n");
        server.put("/metrics/job/a", "m one\n");
        assertThat(scene.job("a").get("state").asText()).isEqualTo("failing");
    }

    @Test
    void aFloodOfOneJobIsLimitedAndHidesNoOtherFailure() throws IOException {
        server.put("/metrics/job/before", "m one\n");
        long begin = System.nanoTime();
        for (int i = 0; i < 300; i++) {
            server.put("/metrics/job/flood/instance/" + i, "m one\n");
        }
        server.put("/metrics/job/after", "m one\n");

        assertThat(server.log.refusalCount())
                .isLessThan(105
                        + 2 * (int) Duration.ofNanos(System.nanoTime() - begin).toSeconds());
        assertThat(scene.get("jobs?state=failing").findValuesAsText("failing_group_count"))
                .containsExactly("1", "20", "1");
    }

    @Test
    void aFloodOfInventedJobsDisplacesOnlyItself() {
        TestReplica replica = new TestReplica();
        replica.run(refusalBy("pay", "payroll"));
        for (int i = 0; i < 2 * RefusedGroups.ENTRIES_MAX; i++) {
            replica.run(refusalBy("guest", "job-" + i));
        }

        RefusedGroups refused = replica.view().history().refused();
        assertThat(refused.byKey().size()).isEqualTo(RefusedGroups.ENTRIES_MAX);
        assertThat(refused.ofJob("payroll")).hasSize(1);
    }

    @Test
    void aJobWithoutAGroupStopsFailingAfterADay() throws IOException {
        scene.ago("30H").put("/metrics/job/stored", "m 1\n");
        scene.ago("25H").put("/metrics/job/stored", "m one\n");
        scene.ago("25H").put("/metrics/job/typo", "m one\n");

        assertThat(scene.states()).singleElement().asString().startsWith("stored failing");
    }

    @Test
    void theAnswerDoesNotDependOnAQuorum() throws IOException {
        server.log.failAppends(new NotAppendedException("no leader"));

        assertThat(server.put("/metrics/job/a", "m one\n").status()).isEqualTo(400);
    }

    private static Command refusalBy(String user, String job) {
        return new Command.Request(
                new Command.NoteRefusal(GroupingKey.ofJob(job), "malformed", ""), List.of(user), Optional.empty());
    }
}
