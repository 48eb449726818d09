package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorumgate.gateway.audit.AuditLog;
import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.Logs;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.view.Views;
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
    private final JobScene scene;
    private final TestServer server;

    RetireTest() throws IOException {
        scene = new JobScene(TestServer.with());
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
    void anUndoBringsBackWhatWasRetired(String title, int format, String state, String steps) throws IOException {
        server.log.useFormat(format);
        play(steps);
        List<String> before = facts();
        assertThat(scene.job("j").get("state").asText()).isEqualTo(state);

        Reply retired = retire("");
        assertThat(scene.states()).isEmpty();
        assertThat(scene.samples("quorumgate_job_problem")).isEmpty();
        undo(retired);
        assertThat(facts()).isEqualTo(before);

        for (String id : checks()) {
            List<String> others = new ArrayList<>(checks());
            others.remove(id);
            retired = retire(check(id));
            assertThat(checks()).containsExactlyInAnyOrderElementsOf(others);
            undo(retired);
            assertThat(facts()).as(id).isEqualTo(before);
        }
    }

    @Test
    void metricsThatWereInTheTrashStayThere() throws IOException {
        play("a:hourly a:pushes a:deletes b:refused");
        undo(retire(""));
        assertThat(server.log.latest().byKey().size()).isZero();
        server.post("/api/v2/trash/restore?all=true", "");
        assertThat(scene.samples("m{")).hasSize(1);
    }

    @Test
    void theStoreKeepsAllThatAnUndoNeeds(@TempDir Path directory) throws IOException {
        server.log.useFormat(LogFormat.FITTING_KEYS);
        play("a:hourly b:fails b:expires c:pings c:deletes d:refused");
        assertThat(retire("").text()).contains("\"deleted\":4");
        try (GroupStore store = GroupStore.open(directory.resolve("live"), "c")) {
            store.load();
            store.checkpoint(server.log.latest(), 1, directory.resolve("snapshot"));
        }
        try (GroupStore store = GroupStore.open(directory.resolve("snapshot"), "c")) {
            assertThat(Views.dump(store.load().groups())).isEqualTo(Views.dump(server.log.latest()));
        }
    }

    @Test
    void errorsSayWhatThereIs() throws IOException {
        assertThat(retire("").text()).contains("404", "there is no job");
        play("a:pings b:pings");
        assertThat(json(retire(check("{}"))).get("detail").asText())
                .contains("no check {job=\"j\"}", "{host=\"a\",job=\"j\"}", "{host=\"b\",job=\"j\"}");
        for (String wrong : List.of("", "a", "{host=~\"a\"}", "{host=\"a\",job=\"k\"}", "{host=\"a\",host=\"b\"}")) {
            assertThat(retire(check(wrong)).text()).as(wrong).contains("400", "a check ID");
        }
        server.rules("rules: [{match: 'job=\"j\"', expected_every: 1h}]");
        assertThat(retire(check("{host=\"a\"}")).text()).contains("\"warnings\":[]");
        assertThat(retire("").text()).contains("a rule still expects");
        assertThat(retire("").text()).contains("404", "only a rule expects");
    }

    @Test
    void aClientRetiresWhatItMayDeleteAndLearnsWhatItMayScrape() throws IOException {
        play("a:hourly a:deletes b:hourly b:expires secret:refused");
        List<String> before = facts();
        try (Logs logs = Logs.open(Level.INFO, AuditLog.class)) {
            server.rules("access: [{user: '*', may: [push, scrape]}]");
            assertThat(retire("").status()).isEqualTo(403);
            server.rules("access: [{user: '*', may: [delete]}]");
            assertThat(retire("&dry_run=true").status()).isEqualTo(403);
            assertThat(retire("&expected_count=7").status()).isEqualTo(403);
            assertThat(retire(check("{}")).text()).doesNotContain("secret");
            undo(retire(""));

            server.rules(
                    "access: [{user: '*', may: [delete], match: 'host=\"a\"'}, {user: '*', may: [scrape], match: 'host=~\"a|b\"'}]");
            assertThat(retire(check("{host=\"b\"}")).status()).isEqualTo(403);
            assertThat(retire(check("{host=\"secret\"}")).status()).isEqualTo(404);
            assertThat(retire(check("{}")).text()).doesNotContain("secret");
            Reply retired = retire("");
            assertThat(retired.text())
                    .contains("\"deleted\":1", "some groups were not deleted")
                    .doesNotContain("secret");
            assertThat(checks()).containsExactly("{host=\"b\",job=\"j\"}");
            undo(retired);
            assertThat(logs.events().stream()
                            .map(event -> event.getKeyValuePairs().toString())
                            .filter(line -> line.contains("retire"))
                            .map(line -> line.contains("denied")))
                    .containsExactly(true, false, true, false);
        }
        server.rules("rules: []");
        assertThat(facts()).isEqualTo(before);
    }

    @Test
    void theCommandAsksBeforeSeveralGroupsAndSaysHowToUndoIt() throws IOException {
        play("j-29001440-x7k2p:fails j-29001500-q4wzn:fails a%22b:pings");
        List<String> before = facts();
        JobScene.Printed asked = scene.command("job", "retire", "j", "-g", "host=j-*");
        assertThat(asked.exitCode()).isEqualTo(6);
        assertThat(asked.err()).contains("--expect=2");
        String advice = scene.command("job", "retire", "j", "-g", "host=j-*", "--expect=2")
                .err();
        assertThat(checks()).hasSize(1);
        scene.command(advice.replaceAll("(?s).*'quorumgate (.*)'.*", "$1").split(" ", -1));
        assertThat(facts()).isEqualTo(before);

        assertThat(scene.command("job", "retire", "j", "-g", "host=a\"b").exitCode())
                .isZero();
        assertThat(scene.command("job", "retire", "j", "--job=k").exitCode()).isEqualTo(2);
        assertThat(scene.command("job", "retire", "j", "--check=", "--yes").exitCode())
                .isEqualTo(2);
    }

    private void play(String steps) throws IOException {
        int minutes = 300;
        for (String step : steps.split(" ", -1)) {
            String[] parts = step.split(":", 2);
            String path = "/job/j/host/" + parts[0];
            minutes -= 10;
            scene.ago(minutes + "M");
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
        scene.ago("0S").log.useFormat(LogFormat.NEWEST);
    }

    private void expire(String host, String keptFor) {
        GroupingKey key = GroupingKey.of(Map.of("job", "j", "host", host));
        server.rules("rules: [{match: '{}', expire_after: 1s, keep_push_time: " + keptFor + "}]");
        for (int step = 0; step < 3; step++) {
            long clock = server.log.latest().rules().clock().nowNanos();
            server.log
                    .append(new Command.Expire(clock, Duration.ofSeconds(1).toNanos(), List.of(key)))
                    .join();
        }
        assertThat(server.log.latest().history().trash().byKey().get(key)).isNotNull();
    }

    private List<String> facts() throws IOException {
        JsonNode job = scene.get("jobs?job=j").at("/jobs/0");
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

    private List<String> checks() throws IOException {
        return scene.get("jobs?job=j").findValuesAsText("id");
    }

    private static String check(String id) {
        return "&check=" + URLEncoder.encode(id, StandardCharsets.UTF_8);
    }

    private Reply retire(String more) throws IOException {
        return server.post("/api/v2/jobs/retire?job=j" + more, "");
    }

    private void undo(Reply retired) throws IOException {
        assertThat(retired.status()).as(retired.text()).isEqualTo(200);
        assertThat(server.post("/api/v2/trash/restore?deletion=" + json(retired).get("deletion"), "")
                        .text())
                .contains("\"restored\":" + json(retired).get("deleted") + ",");
    }

    private static JsonNode json(Reply reply) throws IOException {
        return new ObjectMapper().readTree(reply.text());
    }
}
