package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.runs.PingHistory;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a job that reports only through pings, as with plain curl, gets the correct state, runs and metrics. */
class PingTest {
    private static final String PING = "/ping/job/backup";
    private static final String GAUGES = "quorumgate_last_run_";

    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.atTime(Instant.EPOCH.plusSeconds(1))
                .grantAdminToEveryone()
                .useRealTime();
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            GET  |                          | backup new
            HEAD | /                        | backup new
            POST | /0?create=1              | backup new
            PUT  | /instance/fail/0           | backup new
            GET  | /instance/1/             | backup new
            GET  | /instance/db-1/2         | backup failing, exit_code: exit code 2
            GET  | /path@base64/L3Zhcg/137  | backup failing, exit_code: exit code 137 (SIGKILL)
            HEAD | /3221225477              | backup failing, exit_code: exit code -1073741819
            POST | /fail                    | backup failing, exit_code: the job reported a failure
            POST | /start                   | backup new
            POST | /log                     | backup new
            """)
    void unpairedLastPathSegmentSetsRunResult(String method, @Nullable String urlSuffix, String state)
            throws IOException {
        Reply reply = server.request(method, PING + Objects.toString(urlSuffix, ""), "");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header("Cache-Control")).isEqualTo("no-store");
        assertThat(scene.jobStates()).containsExactly(state);
    }

    @ParameterizedTest
    @CsvSource({
        "?status=down&msg=disk+full&ping=, '', disk full",
        "/1?msg=%1B%5B31mred%00&msg=second, '', red",
        "/1?msg=ignored, body, body",
        "?status=up&msg=OK, '', ''"
    })
    void usesMsgParameterAsOutputWhenBodyIsEmpty(String urlSuffix, String body, String output) throws IOException {
        assertThat(server.request(body.isEmpty() ? "GET" : "POST", PING + urlSuffix, body)
                        .status())
                .isEqualTo(200);

        assertThat(scene.fetchJob("backup").at("/last_output/text").asText()).isEqualTo(output);
    }

    @Test
    void acceptsAnyMsgParameterAndKeepsItsTail() throws IOException {
        for (String message : List.of("", "100%", "%FF%ED%A0%80", "x".repeat(PingHistory.OUTPUT_LENGTH_MAX) + "end")) {
            assertThat(server.get(PING + "/1?msg=" + message).status()).isEqualTo(200);
        }

        assertThat(scene.fetchJob("backup").at("/last_output/text").asText())
                .hasSize(PingHistory.OUTPUT_LENGTH_MAX)
                .endsWith("xend");
    }

    @ParameterizedTest
    @CsvSource({
        "/ping/backup/0, job name is required",
        "/ping/, job name is required",
        "/ping/job/backup/__a/b/0, improper label name",
        "/ping/job/, job name is required"
    })
    void rejectsMalformedPath(String path, String cause) throws IOException {
        Reply reply = server.get(path);

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text()).contains(cause);
        assertThat(server.log.commands()).singleElement().isInstanceOf(Command.SetRules.class);
    }

    @Test
    void suggestsCorrectPathWhenJobSegmentIsMissing() throws IOException {
        assertThat(server.get("/ping/backup/0").text()).contains("a ping goes to /ping/job/JOB");
    }

    @Test
    void lastRunGaugesTrackPingsAndSurvivePut() throws IOException {
        scene.atTime(Instant.ofEpochSecond(100)).get(PING + "/start");
        scene.atTime(Instant.ofEpochSecond(160)).get(PING + "/0");
        scene.atTime(Instant.ofEpochSecond(200)).get(PING + "/start");
        scene.atTime(Instant.ofEpochSecond(210)).put("/metrics/job/backup", "backup_bytes 1\n");
        scene.atTime(Instant.ofEpochSecond(230)).get(PING + "/3");
        server.put("/metrics/job/backup", "other 1\n");

        assertThat(scrapeLastRunGauges())
                .containsExactly(
                        "duration_seconds 30",
                        "end_time_seconds 230",
                        "exit_code 3",
                        "start_time_seconds 200",
                        "success_time_seconds 160");
        assertThat(scene.scrapeSamples("backup_bytes")).isEmpty();
        assertThat(scene.jobStates()).containsExactly("backup failing, exit_code: exit code 3");

        scene.atTime(Instant.ofEpochSecond(300)).get(PING);
        assertThat(scrapeLastRunGauges())
                .containsExactly(
                        "end_time_seconds 300", "exit_code 0", "start_time_seconds 200", "success_time_seconds 300");
        assertThat(scene.scrapeSamples("other")).hasSize(1);
    }

    @Test
    void pushedCopyOfGroupDoesNotOverwriteLastRunGauges() throws IOException {
        server.get(PING + "/0");
        String copy = server.get("/group.txt?job=backup").text();
        server.get(PING + "/3");

        assertThat(server.put("/metrics/job/backup", copy).status()).isEqualTo(200);
        assertThat(copy).contains("exit_code");
        assertThat(scrapeLastRunGauges()).contains("exit_code 3");
    }

    @Test
    void runIdSeparatesOverlappingRunsAndDeduplicatesRetries() throws IOException {
        scene.backdate("50M").get(PING + "/start?rid=a");
        scene.backdate("40M").get(PING + "/start?rid=b");
        scene.backdate("39M").get(PING + "/start?rid=b");
        scene.backdate("30M").get(PING + "/1?rid=a");
        scene.backdate("29M").get(PING + "/1?rid=a");
        scene.backdate("10M").get(PING + "/0?rid=b");

        assertThat(scene.runTimeline("backup")).isEqualTo("failed:1200 ok:1800");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void laterRunCanReuseRunId() throws IOException {
        scene.backdate("3H").get(PING + "?rid=1");
        scene.backdate("2H").get(PING + "?rid=1");
        scene.backdate("1H59M").get(PING + "/start?rid=1");
        scene.backdate("1H58M").get(PING + "?rid=1");
        scene.backdate("1H57M").get(PING + "/1?rid=1");

        assertThat(scene.runTimeline("backup")).isEqualTo("ok ok ok:60 failed");
    }

    @Test
    void retryWithSameIdempotencyKeyCountsOnce() throws IOException {
        scene.backdate("3M").get(PING + "/start", "Idempotency-Key: a");
        scene.backdate("2M").get(PING + "/1", "Idempotency-Key: b");
        scene.backdate("1M").get(PING + "/1", "Idempotency-Key: b");

        assertThat(scene.runTimeline("backup")).isEqualTo("failed:60");
    }

    @Test
    void unfinishedRunFailsJobUntilNextSuccess() throws IOException {
        scene.backdate("26H").get(PING + "/start");
        scene.backdate("25H50M").get(PING);
        scene.backdate("2H").get(PING + "/start");
        scene.backdate("1H59M").post(PING + "/log", "copying /var");

        assertThat(scene.jobStates()).containsExactly("backup failing, unfinished: the run did not finish within 1h");
        assertThat(scene.fetchJob("backup").at("/last_output/text").asText()).isEqualTo("copying /var");
        assertThat(scene.scrapeSamples("quorumgate_job_failing"))
                .singleElement()
                .asString()
                .contains("cause=\"unfinished\"", "pushed_job=\"backup\"");

        scene.backdate("10M").get(PING + "/start");
        scene.backdate("5M").get(PING);
        assertThat(scene.jobStates()).containsExactly("backup new");
        assertThat(scene.runTimeline("backup")).isEqualTo("ok:600 failed ok:300");
    }

    @Test
    void gracePeriodLimitsRunDuration() throws IOException {
        scene.backdate("3H").get(PING + "/start");
        assertThat(scene.jobStates()).containsExactly("backup new");
        assertThat(scene.fetchJob("backup").get("running_since").isNull()).isFalse();

        server.applyRules("rules: [{match: '{}', grace: 2h}]");
        assertThat(scene.jobStates()).containsExactly("backup failing, unfinished: the run did not finish within 2h");
    }

    @Test
    void learnedIntervalIgnoresStartPings() throws IOException {
        for (int hours = 30; hours > 0; hours--) {
            scene.backdate(hours + "H").get(PING + "/start");
            scene.backdate(hours + "H-25M").get(PING);
        }

        assertThat(scene.fetchJob("backup").at("/schedule/interval_seconds").asInt())
                .isEqualTo(3600);
        assertThat(scene.runTimeline("backup").split(" ")).hasSize(20).containsOnly("ok:1500");
    }

    @Test
    void keepsSanitizedTailOfLastFailureOutput() throws IOException {
        server.post(PING + "/fail", "x".repeat(100_000) + "\r\n\u001b[31m<script>disk full\u001b[0m\0");
        server.post(PING, "all is well");

        assertThat(scene.fetchJob("backup").at("/last_output/text").asText())
                .hasSize(PingHistory.OUTPUT_LENGTH_MAX)
                .endsWith("x\n<script>disk full");
        assertThat(server.get("/job?name=backup").text())
                .contains("&lt;script&gt;disk full")
                .doesNotContain("all is well");
    }

    @Test
    void recordsFailureDespiteUnreadableBody() throws IOException {
        Reply reply = server.post(PING + "/fail", "this is no gzip", "Content-Encoding: gzip");

        assertThat(reply.status()).isEqualTo(400);
        assertThat(reply.text()).contains("stored without its output");
        assertThat(scene.jobStates()).containsExactly("backup failing, exit_code: the job reported a failure");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Sec-Fetch-Site: cross-site",
                "Accept-Language: en-US,en;q=0.5",
                "Accept-Language: ",
                "Accept-Language: *\r\nUser-Agent: Mozilla/5.0"
            })
    void rejectsCrossSitePingFromBrowser(String header) throws IOException {
        assertThat(server.get(PING + "/fail", header).status()).isEqualTo(403);
        assertThat(server.request("HEAD", PING + "/fail", "", header).status()).isEqualTo(403);
        assertThat(scene.jobStates()).isEmpty();
    }

    @Test
    void successPingDoesNotHideRefusedPush() throws IOException {
        server.put("/metrics/job/backup", "backup_bytes 1,5\n");
        server.get(PING + "/0");

        assertThat(scene.jobStates()).singleElement().asString().startsWith("backup failing, refused: ");
        server.put("/metrics/job/backup", "backup_bytes 1.5\n");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void lastRunGaugesAreNotAggregated() throws IOException {
        server.applyRules("rules: [{match: '{}', aggregate: true, gauges: sum, drop_labels: [pod]}]");

        server.get(PING + "/pod/a/2");
        server.put("/metrics/job/backup/pod/b", "files_total 1\n");
        server.get(PING + "/pod/b/2");

        assertThat(scrapeLastRunGauges()).contains("exit_code 2");
        assertThat(scene.fetchJob("backup").get("group_count").asInt()).isEqualTo(1);
    }

    @Test
    void enforcesMaxGroupsRule() throws IOException {
        server.applyRules("rules: [{match: '{}', max_groups: 1}]");

        assertThat(server.get(PING + "/i/1/log").status()).isEqualTo(200);
        assertThat(server.get(PING + "/i/1/start").status()).isEqualTo(200);
        assertThat(server.get(PING + "/i/2/start").status()).isEqualTo(429);
        assertThat(server.get(PING + "/i/3/log").status()).isEqualTo(429);
        assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
        assertThat(scene.jobStates()).singleElement().asString().contains("a ping could not create its group");

        server.applyRules("rules: []").get(PING + "/i/2");
        server.get(PING + "/i/3");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void recordsFailureEvenIfGaugesExceedSeriesLimit() throws IOException {
        server.applyRules("rules: [{match: '{}', max_series: 1}]").put("/metrics/job/backup", "m 1\n");

        assertThat(server.get(PING + "/2").status()).isEqualTo(413);
        assertThat(scene.jobStates()).containsExactly("backup failing, exit_code: exit code 2");
        assertThat(scrapeLastRunGauges()).isEmpty();
    }

    @Test
    void enforcesLabelLimit() throws IOException {
        try (TestServer strict = TestServer.builder()
                .limits(new NodeConfig.Limits(9, 99, 9, 3, 9, 9))
                .start()) {
            assertThat(strict.get(PING + "/a/1/b/2").text()).contains("--limit.labels");
            assertThat(strict.log.commands()).isEmpty();
        }
    }

    @Test
    void groupWithOnlyStartPingDoesNotExpireImmediately() throws IOException {
        server.get(PING + "/start");
        server.applyRules("rules: [{match: '{}', expire_after: 1h}]");

        assertThat(Instant.parse(
                        scene.getJson("groups").at("/groups/0/expiry_time").asText()))
                .isAfter(Instant.now().plusSeconds(3000));
    }

    @Test
    void restoreFromTrashRecoversRunHistory() throws IOException {
        server.post(PING + "/7", "disk full");
        JsonNode before = scene.fetchJob("backup");

        server.delete("/metrics/job/backup");
        assertThat(scrapeLastRunGauges()).isEmpty();
        server.post("/api/v2/trash/restore?all=true", "");

        assertThat(scene.fetchJob("backup")).isEqualTo(before);
        assertThat(scrapeLastRunGauges()).contains("exit_code 7");
    }

    @Test
    void scrapeHasNoJobMetricsWithoutPingsOrFailures() throws IOException {
        server.put("/metrics/job/a", "m 1\n");

        assertThat(server.get("/metrics").text()).doesNotContain(GAUGES, "quorumgate_job_", "\"ping\"");
    }

    private List<String> scrapeLastRunGauges() throws IOException {
        return scene.scrapeSamples(GAUGES).stream()
                .map(line -> line.replace(GAUGES, "").replaceAll("\\{.*}", ""))
                .toList();
    }
}
