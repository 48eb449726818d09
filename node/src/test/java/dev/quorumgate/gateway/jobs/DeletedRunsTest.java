package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that deleting a group removes its metrics, but neither its runs nor its failures. */
class DeletedRunsTest {
    private static final String BY_PATH = "/metrics/job/a";
    private static final String BY_SELECTOR = "/api/v2/groups?match=job=%22a%22";
    private static final String FAILING = "a failing, exit_code: exit code 1";

    private final JobFixture scene = new JobFixture(TestServer.builder());
    private final TestServer server = scene.backdate("999H");

    DeletedRunsTest() throws IOException {}

    @AfterEach
    void stop() {
        scene.close();
    }

    private void ping(String ago, String path) throws IOException {
        assertThat(scene.backdate(ago).get("/ping/job/a" + path).status()).isEqualTo(200);
    }

    private void retire() throws IOException {
        assertThat(server.request("POST", "/api/v2/jobs/retire?job=a", "").status())
                .isEqualTo(200);
    }

    private void undo() throws IOException {
        assertThat(server.request("POST", "/api/v2/trash/restore?search=a", "").status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_PATH, BY_SELECTOR})
    void failureOutlivesGroupAndTrashUntilRetirement(String deletion) throws IOException {
        ping("900H", "/1");
        server.delete(deletion);
        server.delete(deletion);
        scene.backdate("1H").put("/metrics/job/other", "m 1\n");

        assertThat(server.log.latestView().byKey().size()).isOne();
        assertThat(scene.jobStates()).contains(FAILING);
        assertThat(scene.getJson("jobs?job=a").at("/jobs/0/checks/0/state").asText())
                .isEqualTo("failing");
        assertThat(scene.scrapeSamples("quorumgate_job_problem")).hasSize(1);

        retire();
        assertThat(scene.jobStates()).containsExactly("other new");

        undo();
        assertThat(scene.jobStates()).contains(FAILING);
    }

    @ParameterizedTest
    @ValueSource(strings = {BY_PATH, BY_SELECTOR})
    void failuresBetweenDeletionsAddUpUntilSuccess(String deletion) throws IOException {
        for (int hours = 4; hours > 1; hours--) {
            server.delete(deletion);
            ping(hours + "H", "/1?fail_after=3");
        }
        assertThat(scene.jobStates()).containsExactly(FAILING);

        server.delete(deletion);
        ping("1H", "/0");

        assertThat(scene.jobStates()).containsExactly("a new");
        assertThat(scene.runTimeline("a")).isEqualTo("failed failed failed ok");
    }

    @Test
    void deletionBySelectorEndsScheduleAndRevivesNoResolvedFailure() throws IOException {
        server.applyRules("rules: [{match: 'job=~\"a.*\"', expected_every: 1h}]");
        ping("9H", "/build/1/1");
        ping("8H", "/build/2/0");

        server.delete(BY_SELECTOR);
        assertThat(scene.jobStates()).isEmpty();

        undo();
        assertThat(scene.jobStates()).containsExactly("a overdue");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "failed_when: 'done < 5' |" + BY_PATH,
                "failed_when: 'done < 5' |" + BY_SELECTOR,
                "last_success: done, expected_every: 1h |" + BY_PATH,
                "last_success: done, expected_every: 1h |" + BY_SELECTOR
            })
    void failureThatOnlyMetricsShowOutlivesGroup(String setting, String deletion) throws IOException {
        scene.backdate("3M").put(BY_PATH, "done 1\n");
        server.applyRules("rules: [{match: '{}', " + setting + "}]");
        scene.backdate("2M").put(BY_PATH, "done one\n");
        server.delete(deletion);
        assertThat(scene.jobStates()).singleElement().asString().startsWith("a failing, condition");

        scene.backdate("1M").post(BY_PATH, "done " + Instant.now().getEpochSecond() + "\n");
        assertThat(scene.scrapeSamples("quorumgate_job_problem")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "false, /metrics/job/%s",
        "true, /metrics/job/%s",
        "false, /api/v2/groups?match=job=%%22%s%%22",
        "true, /api/v2/groups?match=job=%%22%s%%22"
    })
    void deletionClearsRejectedPushOnlyWithoutPings(boolean sendsPings, String deletion) throws IOException {
        for (String job : sendsPings ? List.of("stored", "first") : List.of("stored")) {
            if (job.equals("stored")) {
                scene.backdate("4M").put("/metrics/job/" + job, "m 1\n");
            }
            scene.backdate("3M").put("/metrics/job/" + job, "m one\n");
            if (sendsPings) {
                scene.backdate("2M").get("/ping/job/" + job);
            }
            server.delete(deletion.formatted(job));
        }

        assertThat(scene.scrapeSamples("quorumgate_job_problem")).hasSize(sendsPings ? 2 : 0);
    }

    @Test
    void historyOmitsRunWhoseResultWasDiscarded() throws IOException {
        ping("3H", "/1?expected_every=1h");
        retire();
        ping("2H", "/0?expected_every=1h");
        retire();
        undo();

        assertThat(scene.runTimeline("a")).isEqualTo("ok missed");
    }

    @Test
    void undoKeepsFailedPushInHistory() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'ok == 0', expected_every: 1h}]");
        scene.backdate("2H").put(BY_PATH, "ok 1\n");
        scene.backdate("1H").put(BY_PATH, "ok 0\n");
        retire();
        scene.backdate("1M").put(BY_PATH, "ok 1\n");
        undo();

        assertThat(scene.runTimeline("a")).isEqualTo("ok failed ok");
        assertThat(scene.jobStates()).containsExactly("a ok");
    }
}
