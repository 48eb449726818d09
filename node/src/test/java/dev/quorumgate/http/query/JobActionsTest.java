package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies the retirement of a host, display names, and the filter for problems. */
class JobActionsTest {
    private static final String HOST = "{instance=\"web-3\"}";
    private static final String UUID = "5bf66975-d4c7-4bf5-bcc8-b8d8a82ea278";

    private final JobFixture scene = new JobFixture(new TestServer.Builder());
    private final TestServer server = scene.server;

    JobActionsTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    @Test
    void retiresAHostInAllJobsAfterAPreviewAndUndoesIt() throws IOException {
        scene.backdate("3H").get("/ping/job/certs/instance/web-3/0?expected_every=1h");
        server.delete("/metrics/job/certs/instance/web-3");
        scene.backdate("0S").get("/ping/job/backup/instance/web-3/3?expected_every=1d");
        server.get("/ping/job/backup/instance/web-1/0?expected_every=1d");
        server.get("/ping/job/pool/instance/web-3/0?expected_every=1d&run_labels=instance");
        List<String> before = scene.jobStates();

        JobFixture.CliResult preview = scene.runCli("job", "retire", "--match", HOST);

        assertThat(preview.exitCode()).isEqualTo(6);
        assertThat(preview.out()).contains("certs", "backup").doesNotContain("web-1", "pool");
        assertThat(scene.jobStates()).isEqualTo(before);

        String undo = scene.runCli("job", "retire", "--match", HOST, "--expect=2")
                .err()
                .replaceAll("(?s).*--deletion (\\d+).*", "$1");

        assertThat(scene.jobStates()).containsExactlyInAnyOrder("backup ok", "pool ok");
        scene.runCli("group", "restore", "--deletion", undo);
        assertThat(scene.jobStates()).isEqualTo(before);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {}                 | select nearly all checks
            {instance!="web-3"} | select nearly all checks
            {instance="web-4"} | no check matches
            """)
    void rejectsMatchersThatSelectAllOrNothing(String matchers, String message) throws IOException {
        server.get("/ping/job/backup/instance/web-1/0");

        assertThat(scene.runCli("job", "retire", "--yes", "--match", matchers).err())
                .contains(message);
        assertThat(scene.jobStates()).hasSize(1);
    }

    @Test
    void warnsOfARuleThatStillExpectsTheHost() throws IOException {
        server.applyRules("rules: [{match: '{job=\"backup\",instance=\"web-3\"}', expected_every: 1d}]");
        server.get("/ping/job/backup/instance/web-3/0");

        assertThat(scene.runCli("job", "retire", "--match", HOST).err())
                .contains("a rule still expects the job \"backup\"");
    }

    @Test
    void aUuidInAnyCaseIsOneJobWithItsDisplayName() throws IOException {
        server.applyRules("rules: [{match: 'job=\"" + UUID + "\"', labels: {display_name: Mail queue}}]");
        server.get("/ping/" + UUID);
        server.get("/ping/" + UUID.toUpperCase(Locale.ROOT) + "/fail");

        assertThat(scene.jobStates()).singleElement().asString().startsWith(UUID + " failing");
        assertThat(scene.getJson("jobs?search=mail").at("/jobs/0/display_name").asText())
                .isEqualTo("Mail queue");
        assertThat(server.get("/").text()).contains(">Mail queue</a>");
        assertThat(server.get("/job?name=" + UUID).text()).contains("<h1>Mail queue", "job=" + UUID);
        assertThat(scene.runCli("job", "list").out()).contains("(Mail queue)");
        assertThat(scene.scrapeSamples("quorumgate_job_problem_time_seconds{"))
                .singleElement()
                .asString()
                .contains("display_name=\"Mail queue\"");
    }

    @Test
    void oneFilterListsFailingAndOverdueJobs() throws IOException {
        scene.backdate("3H").get("/ping/job/late/0?expected_every=1h");
        scene.backdate("0S").get("/ping/job/broken/1");
        server.get("/ping/job/fine/0?expected_every=1h");

        assertThat(scene.getJson("jobs?state=problem").get("jobs").findValuesAsText("state"))
                .containsExactly("failing", "overdue");
        assertThat(scene.runCli("job", "list", "--state=problem").out())
                .contains("late", "broken")
                .doesNotContain("fine");
        assertThat(server.get("/?state=problem").text())
                .contains("2 failing or overdue", "3 jobs", "name=late")
                .doesNotContain("name=fine");
    }
}
