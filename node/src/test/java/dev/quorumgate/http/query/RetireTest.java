package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.rocks.GroupStore;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: retiring a job or check removes it, even if its groups have expired or were deleted, and an undo restores its
 * previous state.
 */
@Tag("slow")
class RetireTest {
    private final JobFixture scene;
    private final TestServer server;

    RetireTest() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    /** Each scenario step has the form {@code host:action}, and happens ten minutes after the previous step. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            stored                      | 9 | failing | a:hourly a:fails
            expired                     | 9 | failing | a:hourly a:fails a:expires
            expired with its push time  | 9 | failing | a:hourly a:fails a:fades
            expired, then failed        | 9 | failing | a:hourly a:fades a:fails
            expired, then refused       | 9 | failing | a:hourly a:expires a:refused
            expired, then inconsistent  | 9 | failing | a:hourly a:expires a:inconsistent
            deleted after a failure     | 9 | overdue | a:hourly a:fails a:deletes
            deleted, then refused       | 9 | failing | a:hourly a:deletes a:refused
            deleted, then inconsistent  | 9 | failing | a:hourly a:deletes a:inconsistent
            never stored                | 9 | failing | a:refused
            refused, then pinged        | 9 | failing | a:refused a:hourly
            all of them                 | 9 | failing | a:hourly b:hourly b:fails b:expires c:hourly c:deletes d:refused
            old settings                | 8 | failing | a:hourly b:pings b:fails
            old settings, expired       | 8 | failing | a:hourly a:fails a:expires
            old settings, faded         | 8 | overdue | a:hourly a:fades
            old settings, deleted       | 8 | overdue | b:hourly b:deletes a:pings a:deletes c:pings c:deletes
            old settings without runs   | 8 | overdue | b:hourly b:fails b:deletes a:pings a:deletes
            old settings beside a group | 8 | overdue | a:hourly a:pings a:deletes b:pings
            old settings and new ones   | 8 | overdue | a:hourly b:pings a:upgrades b:graceful
            old pushes                  | 8 | overdue | a:pushes a:pushes b:hourly b:pings
            """)
    void undoRestoresRetiredJobOrCheck(String title, int format, String state, String steps) throws IOException {
        server.log.useFormat(format);
        runScenario(steps);
        List<String> before = describeJobAndChecks();
        assertThat(scene.fetchJob("j").get("state").asText()).isEqualTo(state);

        Reply retired = retire("");
        assertThat(scene.jobStates()).isEmpty();
        assertThat(scene.scrapeSamples("quorumgate_job_problem")).isEmpty();
        undo(retired);
        assertThat(describeJobAndChecks()).isEqualTo(before);

        for (String id : fetchCheckIds()) {
            List<String> others = new ArrayList<>(fetchCheckIds());
            others.remove(id);
            retired = retire(checkQueryParam(id));
            assertThat(fetchCheckIds()).containsExactlyInAnyOrderElementsOf(others);
            undo(retired);
            assertThat(describeJobAndChecks()).as(id).isEqualTo(before);
        }
    }

    @Test
    void undoLeavesPreviouslyDeletedMetricsInTrash() throws IOException {
        runScenario("a:hourly a:pushes a:deletes b:refused");
        undo(retire(""));
        assertThat(server.log.latestView().byKey().size()).isZero();
        server.post("/api/v2/trash/restore?all=true", "");
        assertThat(scene.scrapeSamples("m{")).hasSize(1);
    }

    @Test
    void checkpointPreservesStateNeededForUndo(@TempDir Path directory) throws IOException {
        server.log.useFormat(LogFormat.FITTING_KEYS);
        runScenario("a:hourly b:fails b:expires c:pings c:deletes d:refused");
        assertThat(retire("").text()).contains("\"deleted\":4");
        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            store.load();
            store.checkpoint(server.log.latestView(), 1, directory.resolve("snapshot"));
        }
        try (GroupStore store = GroupStore.open(directory.resolve("snapshot"), "c")) {
            assertThat(TestStateViews.dump(store.load().view()))
                    .isEqualTo(TestStateViews.dump(server.log.latestView()));
        }
    }

    @Test
    void errorsExplainUnknownJobOrCheckAndRemainingRule() throws IOException {
        assertThat(retire("").text()).contains("404", "there is no job");
        runScenario("a:pings b:pings");
        assertThat(parseJson(retire(checkQueryParam("{}"))).get("detail").asText())
                .contains("no check {job=\"j\"}", "{host=\"a\",job=\"j\"}", "{host=\"b\",job=\"j\"}");
        for (String invalidId :
                List.of("", "a", "{host=~\"a\"}", "{host=\"a\",job=\"k\"}", "{host=\"a\",host=\"b\"}")) {
            assertThat(retire(checkQueryParam(invalidId)).text()).as(invalidId).contains("400", "a check ID");
        }
        server.applyRules("rules: [{match: 'job=\"j\"', expected_every: 1h}]");
        assertThat(retire(checkQueryParam("{host=\"a\"}")).text()).contains("\"warnings\":[]");
        assertThat(retire("").text()).contains("a rule still expects");
        assertThat(retire("").text()).contains("404", "only a rule expects");
    }

    @Test
    void retireRespectsDeleteAndScrapePermissions() throws IOException {
        runScenario("a:hourly a:deletes b:hourly b:expires secret:refused");
        List<String> before = describeJobAndChecks();
        try (LogCapture logs = LogCapture.open(Level.INFO, AuditLog.class)) {
            server.applyRules("access: [{user: '*', may: [push, scrape]}]");
            assertThat(retire("").status()).isEqualTo(403);
            server.applyRules("access: [{user: '*', may: [delete]}]");
            assertThat(retire("&dry_run=true").status()).isEqualTo(403);
            assertThat(retire("&expected_count=7").status()).isEqualTo(403);
            assertThat(retire(checkQueryParam("{}")).text()).doesNotContain("secret");
            undo(retire(""));

            server.applyRules(
                    "access: [{user: '*', may: [delete], match: 'host=\"a\"'}, {user: '*', may: [scrape], match: 'host=~\"a|b\"'}]");
            assertThat(retire(checkQueryParam("{host=\"b\"}")).status()).isEqualTo(403);
            assertThat(retire(checkQueryParam("{host=\"secret\"}")).status()).isEqualTo(404);
            assertThat(retire(checkQueryParam("{}")).text()).doesNotContain("secret");
            Reply retired = retire("");
            assertThat(retired.text())
                    .contains("\"deleted\":1", "some groups were not deleted")
                    .doesNotContain("secret");
            assertThat(fetchCheckIds()).containsExactly("{host=\"b\",job=\"j\"}");
            undo(retired);
            assertThat(logs.events().stream()
                            .map(event -> event.getKeyValuePairs().toString())
                            .filter(line -> line.contains("retire"))
                            .map(line -> line.contains("denied")))
                    .containsExactly(true, false, true, false);
        }
        server.applyRules("rules: []");
        assertThat(describeJobAndChecks()).isEqualTo(before);
    }

    @Test
    void cliNeedsConfirmationForSeveralGroupsAndPrintsUndoCommand() throws IOException {
        runScenario("j-29001440-x7k2p:fails j-29001500-q4wzn:fails a%22b:pings");
        List<String> before = describeJobAndChecks();
        JobFixture.CliResult unconfirmed = scene.runCli("job", "retire", "j", "-g", "host=j-*");
        assertThat(unconfirmed.exitCode()).isEqualTo(6);
        assertThat(unconfirmed.err()).contains("--expect=2");
        String advice = scene.runCli("job", "retire", "j", "-g", "host=j-*", "--expect=2")
                .err();
        assertThat(fetchCheckIds()).hasSize(1);
        scene.runCli(advice.replaceAll("(?s).*'quorumgate (.*)'.*", "$1").split(" ", -1));
        assertThat(describeJobAndChecks()).isEqualTo(before);

        assertThat(scene.runCli("job", "retire", "j", "-g", "host=a\"b").exitCode())
                .isZero();
        assertThat(scene.runCli("job", "retire", "j", "--job=k").exitCode()).isEqualTo(2);
        assertThat(scene.runCli("job", "retire", "j", "--check=", "--yes").exitCode())
                .isEqualTo(2);
    }

    private void runScenario(String steps) throws IOException {
        int minutes = 300;
        for (String step : steps.split(" ", -1)) {
            String[] parts = step.split(":", 2);
            String path = "/job/j/host/" + parts[0];
            minutes -= 10;
            scene.backdate(minutes + "M");
            switch (parts[1]) {
                case "hourly" -> server.get("/ping" + path + "?expected_every=1h");
                case "graceful" -> server.get("/ping" + path + "?grace=5m");
                case "pings" -> server.get("/ping" + path);
                case "fails" -> server.post("/ping" + path + "/3", "disk full");
                case "pushes" -> server.put("/metrics" + path, "m 1\n");
                case "refused" -> server.put("/metrics" + path, "m x\n");
                case "inconsistent" -> server.put("/metrics" + path, "m 1 1\n");
                case "deletes" -> server.delete("/metrics" + path);
                case "expires" -> expire(parts[0], "0s");
                case "fades" -> expire(parts[0], "7d");
                case "upgrades" -> server.log.useFormat(LogFormat.NEWEST);
                default -> throw new IllegalArgumentException(step);
            }
        }
        scene.backdate("0S").log.useFormat(LogFormat.NEWEST);
    }

    private void expire(String host, String keptFor) {
        GroupingKey key = GroupingKey.of(Map.of("job", "j", "host", host));
        server.applyRules("rules: [{match: '{}', expire_after: 1s, keep_push_time: " + keptFor + "}]");
        for (int step = 0; step < 3; step++) {
            long clock = server.log.latestView().rules().clock().nowNanos();
            server.log
                    .append(new Command.Expire(clock, Duration.ofSeconds(1).toNanos(), List.of(key)))
                    .join();
        }
        assertThat(server.log.latestView().history().trash().byKey().get(key)).isNotNull();
    }

    private List<String> describeJobAndChecks() throws IOException {
        JsonNode job = scene.getJson("jobs?job=j").at("/jobs/0");
        List<JsonNode> parts = new ArrayList<>(List.of(job));
        job.path("checks").forEach(parts::add);
        List<String> facts = new ArrayList<>();
        for (JsonNode part : parts) {
            for (String name : List.of("id", "state", "group_count", "push_time", "schedule", "last_failure")) {
                facts.add(name + " " + part.path(name));
            }
        }
        return facts;
    }

    private List<String> fetchCheckIds() throws IOException {
        return scene.getJson("jobs?job=j").findValuesAsText("id");
    }

    private static String checkQueryParam(String id) {
        return "&check=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    private Reply retire(String extraQuery) throws IOException {
        return server.post("/api/v2/jobs/retire?job=j" + extraQuery, "");
    }

    private void undo(Reply retired) throws IOException {
        assertThat(retired.status()).as(retired.text()).isEqualTo(200);
        assertThat(server.post(
                                "/api/v2/trash/restore?deletion="
                                        + parseJson(retired).get("deletion"),
                                "")
                        .text())
                .contains("\"restored\":" + parseJson(retired).get("deleted") + ",");
    }

    private static JsonNode parseJson(Reply reply) throws IOException {
        return new ObjectMapper().readTree(reply.text());
    }
}
