package dev.quorumgate.gateway.jobs;

import static dev.quorumgate.http.TestServer.authHeader;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.runs.Pauses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies pauses through the HTTP API and the CLI. {@link AlertGuaranteeTest} combines them with all other settings.
 */
class PauseTest {
    private final JobFixture scene = new JobFixture(new TestServer.Builder());
    private final TestServer server = scene.server;

    PauseTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    private List<String> alerts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_problem_time_seconds{");
    }

    private String state() throws IOException {
        return scene.fetchJob("etl").get("state").asText();
    }

    @Test
    void aPausedJobRecordsRunsAndAlertsOnlyAfterwards() throws IOException {
        server.get("/ping/job/etl/0?expected_every=1h");

        assertThat(scene.runCli("job", "pause", "etl", "--for=3d", "--note=moving <b>")
                        .exitCode())
                .isZero();
        server.get("/ping/job/etl/instance/later/2");

        assertThat(state()).isEqualTo("paused");
        assertThat(alerts()).isEmpty();
        assertThat(scene.scrapeSamples("quorumgate_job_failing{")).isEmpty();
        assertThat(scene.scrapeSamples("quorumgate_job_state{"))
                .singleElement()
                .asString()
                .contains("state=\"paused\"");
        assertThat(scene.runCli("job", "list", "--job=etl").err())
                .containsPattern("the job is paused until .* by \\(anonymous\\) from .*: moving <b>");
        assertThat(server.get("/job?name=etl").text())
                .contains("Paused by", "moving &lt;b&gt;", "exit code 2")
                .doesNotContain("from 127.0.0.1");

        assertThat(scene.runCli("job", "resume", "etl").out()).contains("2");

        assertThat(alerts()).singleElement().asString().contains("exit code 2");
        assertThat(scene.runCli("job", "resume", "etl").err()).contains("nothing was paused");
    }

    @Test
    void aPausedCheckHidesNoOther() throws IOException {
        server.get("/ping/job/etl/instance/a/1");
        server.get("/ping/job/etl/instance/b/1");

        scene.runCli("job", "pause", "etl", "-g", "instance=a", "--for=1h");

        assertThat(alerts()).singleElement().asString().contains("pushed_instance=\"b\"");
        server.get("/ping/job/etl/instance/b/0?expected_every=1h");
        assertThat(state()).isEqualTo("ok");
        assertThat(scene.fetchJob("etl").get("paused_check_count").asInt()).isOne();
    }

    @ParameterizedTest(name = "paused {0} ago for {1}")
    @CsvSource({"9H, 10h, paused, 2", "9H, 8h, ok, 0", "9H, 6h, overdue, -2", "9H, 1h, overdue, -7"})
    void overridesARuleAndExcusesTheRunsUntilItsEnd(String ago, String duration, String state, int dueInHours)
            throws IOException {
        scene.backdate("10H")
                .applyRules("rules: [{match: 'job=\"etl\"', expected_every: 1h}]")
                .get("/ping/job/etl/0");

        scene.backdate(ago).post("/api/v2/jobs/pause?job=etl&for=" + duration, "");

        assertThat(state()).isEqualTo(state);
        assertThat(Instant.parse(scene.fetchJob("etl").at("/schedule/next_time").asText()))
                .isCloseTo(Instant.now().plus(Duration.ofHours(dueInHours)), within(1, ChronoUnit.MINUTES));
    }

    @Test
    void aShortPauseLeavesALaterDeadlineAlone() throws IOException {
        scene.backdate("28H").get("/ping/job/etl/0?expected_every=1d");

        scene.backdate("10H").post("/api/v2/jobs/pause?job=etl&for=1h", "");

        assertThat(state()).isEqualTo("overdue");
    }

    @ParameterizedTest
    @CsvSource({"30h, paused", "20h, ok", "10h, overdue"})
    void excusesALearnedIntervalAndMarksNoRunAsMissed(String duration, String state) throws IOException {
        for (int hours = 30; hours > 20; hours--) {
            scene.backdate(hours + "H").get("/ping/job/etl/instance/a/0");
            server.get("/ping/job/etl/instance/b/0");
        }

        scene.backdate("20H30M").post("/api/v2/jobs/pause?job=etl&for=" + duration, "");

        assertThat(state()).isEqualTo(state);
        assertThat(alerts()).hasSize(state.equals("overdue") ? 1 : 0);
        assertThat(scene.runTimeline("etl").contains("missed")).isEqualTo(state.equals("overdue"));
    }

    @Test
    void pausesAJobThatOnlyARuleExpects() throws IOException {
        scene.backdate("10H").applyRules("rules: [{match: 'job=\"etl\"', expected_every: 1h}]");
        assertThat(alerts()).hasSize(1);

        scene.backdate("0S").post("/api/v2/jobs/pause?job=etl&for=1h", "");

        assertThat(alerts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            pause?job=etl                        | 400 | a pause needs a duration
            pause?job=etl&for=0s                 | 400 | a pause needs a duration
            pause?job=etl&for=366d               | 400 | from 1s to 365d
            pause?job=typo&for=1h                | 404 | there is no job
            pause?job=etl&for=1h&check=a%3D%221%22 | 404 | there is no check
            resume?job=etl&check=%7B%7D          | 400 | the whole job is paused
            """)
    void namesTheCauseOfAnError(String request, int status, String message) throws IOException {
        server.get("/ping/job/etl/1");
        server.post("/api/v2/jobs/pause?job=etl&for=1h", "");

        Reply reply = server.post("/api/v2/jobs/" + request, "");

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text()).contains(message);
    }

    @Test
    void needsAllMembersUpgraded() throws IOException {
        server.log.useFormat(LogFormat.OLDEST_WRITTEN);
        server.get("/ping/job/etl/1");

        assertThat(scene.runCli("job", "pause", "etl", "--for=1h").err()).contains("0.8.0 or later on all members");
        assertThat(server.log.commands()).hasSize(1);
    }

    @Test
    void aTeamPausesOnlyWhatItMayDelete(@TempDir Path directory) throws IOException {
        Path users = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {a: H, b: H, viewer: H, ops: H}"
                        .replace("H", "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge"));
        try (TestServer secured =
                TestServer.builder().webConfig(users).start().useRealTime().applyRules("""
                access:
                  - {user: a, match: '{team="a"}', may: [push, scrape, delete]}
                  - {user: viewer, may: [push, scrape]}
                  - {user: ops, may: admin}
                """)) {
            secured.get("/ping/job/etl/team/a/1", authHeader("ops:secret"));
            secured.get("/ping/job/etl/team/b/1", authHeader("ops:secret"));
            String pause = "/api/v2/jobs/pause?job=etl&for=1h";

            assertThat(secured.post(pause, "", authHeader("viewer:secret")).status())
                    .isEqualTo(403);
            assertThat(secured.post(pause + "&check=team%3D%22b%22", "", authHeader("a:secret"))
                            .status())
                    .isEqualTo(404);
            assertThat(secured.post(pause, "", authHeader("a:secret")).text()).contains("\"checks\":1");
            assertThat(secured.get("/api/v2/jobs?job=etl", authHeader("ops:secret"))
                            .text())
                    .contains("\"state\":\"failing\"", "\"user\":\"a\"", "\"paused_check_count\":1");

            secured.post(pause, "", authHeader("ops:secret"));

            assertThat(secured.post("/api/v2/jobs/resume?job=etl", "", authHeader("a:secret"))
                            .status())
                    .isEqualTo(403);
        }
    }

    @Test
    void aFullTableDropsOnlyPausesThatAreOver() {
        TestReplica replica = new TestReplica();
        List<Command.PausedCheck> checks = IntStream.range(0, Pauses.ENTRIES_MAX)
                .mapToObj(i -> TestPushes.key("a", "i", "" + i))
                .map(key -> new Command.PausedCheck(key, key))
                .toList();
        replica.run(new Command.SetPauses("a", checks, Duration.ofHours(1), "", "", ""));
        Command another = new Command.SetPauses("b", List.of(), Duration.ofHours(1), "", "", "");

        assertThat(replica.run(another)).isInstanceOf(Outcome.Rejected.class);
        replica.advanceTime(Duration.ofHours(2));
        assertThat(replica.run(another)).isEqualTo(Outcome.ACCEPTED);
        assertThat(replica.view().history().pauses().toList()).hasSize(Pauses.ENTRIES_MAX);
    }
}
