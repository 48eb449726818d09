package dev.quorumgate.app;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the output of {@code job list} includes every field of {@code /api/v2/jobs}, and keeps its existing fields for
 * compatibility.
 */
@Tag("slow")
class JobCommandTest {
    private final JobFixture scene;
    private final TestServer server;

    JobCommandTest() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private void recordBackupJobRuns() throws IOException {
        for (int run = 0; run < 6; run++) {
            scene.backdate((9 - run) + "H").get("/ping/job/backup/db/silent?expected_every=1h&grace=5m");
        }
        for (int run = 0; run < 6; run++) {
            scene.backdate((9 - run) + "M").get("/ping/job/backup/db/flaky/" + (run % 2 == 0 ? 41 : 0));
        }
        scene.backdate("2M").get("/ping/job/backup/db/flaky/start");
        server.get("/ping/job/backup/db/broken/start");
        scene.backdate("1M").post("/ping/job/backup/db/broken/3?host=web-1", "disk <full> ä");
        server.grantAdminToEveryone();
    }

    @Test
    void onlySingleJobQueryIncludesChecksAndRunOutput() throws IOException {
        recordBackupJobRuns();
        JsonNode job = scene.getJson("jobs?job=backup").at("/jobs/0");
        assertThat(job.get("explanation").asText()).isNotEmpty();
        assertThat(job.get("check_count").asInt()).isEqualTo(3);
        assertThat(job.at("/last_failure/host").asText()).isEqualTo("web-1");
        assertThat(job.get("checks").findValuesAsText("state")).startsWith("failing", "overdue");
        assertThat(job.at("/checks/0/id").asText()).isEqualTo("{db=\"broken\",job=\"backup\"}");
        assertThat(job.at("/checks/0/runs/0").toString())
                .contains("\"host\":\"web-1\"", "\"output\":\"disk <full> ä\"");
        assertThat(job.at("/checks/1/schedule").toString()).contains("\"grace_seconds\":300,\"grace_origin\":\"ping\"");
        assertThat(job.at("/checks/2/flaky").asText()).contains("3 of the last 6");
        assertThat(scene.fetchJob("backup").toString()).doesNotContain("\"checks\"", "\"output\"");

        server.applyRules("rules: [{match: 'job=\"backup\"', expected_every: 1h}]");
        assertThat(scene.getJson("jobs?job=backup")
                        .at("/jobs/0/checks/0/schedule")
                        .toString())
                .contains("\"rule\":1,\"grace_origin\":\"default\"");
    }

    /** Fails if a new API field has a name that {@code job list} already uses with a different meaning. */
    @Test
    void jsonOutputIncludesEveryApiField() throws IOException {
        recordBackupJobRuns();
        JsonNode list = new ObjectMapper()
                .readTree(scene.runCli("job", "list", "-o", "json").out());
        scene.getJson("jobs")
                .fieldNames()
                .forEachRemaining(name -> assertThat(list.has(name)).as(name).isTrue());
        assertHasAllApiFields(list.at("/jobs/0"), scene.fetchJob("backup"));
        JsonNode job = scene.fetchJobViaCli("backup");
        assertHasAllApiFields(job, scene.getJson("jobs?job=backup").at("/jobs/0"));

        assertThat(job.fieldNames())
                .toIterable()
                .contains(
                        "groups",
                        "interval_seconds",
                        "due_time",
                        "failure",
                        "failure_cause",
                        "failure_group",
                        "next_time",
                        "cron",
                        "timezone");
        assertThat(job.get("last_output").asText()).isEqualTo("disk <full> ä");
        assertThat(job.at("/overdue_groups/0/db").asText()).isEqualTo("silent");
        assertThat(job.toString()).contains("running_since", "runs have failed", "exit code 41");
    }

    private static void assertHasAllApiFields(JsonNode printed, JsonNode api) {
        api.fieldNames().forEachRemaining(name -> {
            JsonNode value = printed.path(printed.has(name + "_details") ? name + "_details" : name);
            if (name.equals("push_time")) {
                assertThat(Instant.parse(value.asText()))
                        .isEqualTo(Instant.parse(api.get(name).asText()).truncatedTo(ChronoUnit.MILLIS));
            } else {
                assertThat(value.toString()).as(name).isEqualTo(api.get(name).toString());
            }
        });
    }

    @Test
    void singleJobOutputIncludesChecksAndAdvice() throws IOException {
        for (int hours = 12; hours > 4; hours--) {
            scene.backdate(hours + "H").put("/metrics/job/etl/zone/eu", "m 1\n");
        }
        JsonNode job = scene.fetchJobViaCli("etl");
        JobFixture.CliResult printed = scene.runCli("job", "list", "--job=etl");
        assertThat(printed.out()).containsPattern("CHECK +STATE .*\n.job=\"etl\",zone=\"eu\". +overdue .*[.]_");
        assertThat(printed.err()).contains(job.get("explanation").asText(), "expected_every: 1h", "- match: ");
    }

    @Test
    void searchFiltersJobList() throws IOException {
        server.get("/ping/job/etl/team/data");
        server.get("/ping/job/mailer/team/web");
        JobFixture.CliResult printed = scene.runCli("job", "list", "--search=team=data");
        assertThat(printed.out()).contains("etl").doesNotContain("mailer");
    }

    @Test
    void listsAllJobsDespiteVeryLongNames() throws IOException {
        for (int job = 0; job < 5; job++) {
            server.post(
                    "/api/v2/push",
                    "{\"pushes\":[{\"labels\":{\"job\":\"" + job + "x".repeat(400_000)
                            + "\"},\"method\":\"PUT\",\"body\":\"m 1\\n\"}]}",
                    "Content-Type: application/json");
        }
        JobFixture.CliResult printed = scene.runCli("job", "list", "-o", "json", "--limit=5");
        assertThat(new ObjectMapper().readTree(printed.out()).findValues("check_count"))
                .hasSize(5);
    }
}
