package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: in unusual job scenarios, no failure looks like a success, and each cause raises exactly one alert. */
class HardJobsTest {
    private JobScene scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobScene(TestServer.with());
        server = scene.ago("999H");
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private String ping(String ago, String path) throws IOException {
        return scene.ago(ago).get("/ping/job/" + path).text();
    }

    private List<String> alerts() throws IOException {
        return scene.samples("quorumgate_job_problem_time_seconds");
    }

    @Test
    void podsThatDieFailTheirJobAndGoodOnesHealIt() throws IOException {
        for (int i = 1; i <= 14; i++) {
            String ago = 10 * (14 - i) + "M";
            ping(ago, "dies/instance/pod-" + i + "/start");
            ping(ago, "dies/instance/pod-" + i + (i <= 6 ? "/0" : "/log"));
            ping(ago, "healed/instance/pod-" + i + (i == 3 ? "/1" : "/0"));
        }

        assertThat(alerts())
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(alert).contains("pushed_job=\"dies\"", "not finish within 1h"));
    }

    @Test
    void eachFailingHostOfANewFleetHasItsOwnAlert() throws IOException {
        server.rules("rules: [{match: '{}', labels: {severity: page}}]");
        for (int i = 1; i <= 6; i++) {
            ping(10 - i + "M", "dump/team/pay/instance/db-" + i + (i < 3 ? "/113" : "/0"));
        }

        assertThat(alerts())
                .hasSize(2)
                .allSatisfy(alert -> assertThat(alert)
                        .contains("team=\"pay\"", "severity=\"page\"", "pushed_instance=\"db-", "exit code 113"));
    }

    @Test
    void aTeamScrapesTheProblemsOfItsOwnJobs() throws IOException {
        ping("1M", "a/1");
        ping("1M", "b/1");
        server.rules("access: [{user: '*', match: '{job=\"a\"}', may: scrape}]");

        assertThat(alerts()).hasSize(1);
        assertThat(server.get("/metrics?collect[]=jobs").text())
                .contains("quorumgate_job_runs_total{pushed_job=\"a\",result=\"failed\"} 1")
                .doesNotContain("\"b\"", "push_time_seconds");
    }

    @Test
    void anIntervalExpectsItsJobWithoutGroups() throws IOException {
        server.rules(
                "rules: [{match: '{job=\"a\"}', expected_every: 1h}, {match: '{job=\"unborn\"}', expected_every: 1h, labels: {team: x}}]");
        scene.ago("2H").put("/metrics/job/a", "rows 1\n");
        server.delete("/metrics/job/a");

        assertThat(scene.states()).containsExactlyInAnyOrder("a overdue", "unborn overdue");
        assertThat(alerts()).anyMatch(alert -> alert.contains("team=\"x\""));
    }

    @Test
    void aConditionNamesLabelsAndTheCountOfASummary() throws IOException {
        server.rules("rules: [{match: '{}', failed_when: 'job_seconds_count{status=~\"FAILED|ABANDONED\"} > 0'}]");
        for (String status : List.of("COMPLETED", "FAILED")) {
            scene.ago("1M")
                    .put(
                            "/metrics/job/" + status,
                            "# TYPE job_seconds summary\njob_seconds_count{status=\"" + status + "\"} 1\n");
        }

        assertThat(alerts()).singleElement().asString().contains("pushed_job=\"FAILED\"");
    }

    @Test
    void anOldTimeOfTheLastSuccessIsAFailure() throws IOException {
        server.rules("rules: [{match: '{}', expected_every: 1d, last_success: done}]");
        scene.ago("49H")
                .post(
                        "/metrics/job/a",
                        "done " + Instant.now().minus(Duration.ofHours(49)).getEpochSecond() + "\n");
        scene.ago("25H").post("/metrics/job/a", "took 3\n");
        scene.ago("1H").post("/metrics/job/a", "took 3\n");
        assertThat(scene.strip("a")).isEqualTo("ok failed failed");
        assertThat(alerts()).singleElement().asString().contains("its last success was at");

        server.post("/metrics/job/a", "done " + System.currentTimeMillis() + "\n");
        assertThat(scene.states()).containsExactly("a ok");
    }

    @Test
    void aFailedPingLeavesThePushTime() throws IOException {
        scene.ago("25H").post("/metrics/job/a", "ok 1\n");
        List<String> before = scene.samples("push_time_seconds");
        ping("1H", "a/1");

        assertThat(scene.samples("push_time_seconds")).isEqualTo(before);
    }

    @Test
    void aJobThatFailsEverySecondRunKeepsItsAlertAndAllRunsCount() throws IOException {
        ping("2H", "a/start?rid=lost&max_duration=1m");
        for (int i = 11; i >= 0; i--) {
            ping(i + "M", "a/" + i % 2 + "?rid=1");
        }

        assertThat(alerts()).singleElement().asString().contains("5 of the last 10 runs have failed");
        assertThat(server.get("/").text()).contains("Fails often");
        assertThat(scene.samples("quorumgate_job_runs_total"))
                .extracting(line -> line.replaceFirst(".*result=", ""))
                .containsExactly("\"failed\"} 6", "\"ok\"} 6", "\"unfinished\"} 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"db-1", "a-2900000%d-x7k2p"})
    void aJobCanFailOnlyAfterSeveralFailuresInARow(String host) throws IOException {
        server.rules("rules: [{match: '{}', fail_after: 3, expected_every: never}]");
        for (int i = 0; i < 6; i++) {
            assertThat(alerts()).isEmpty();
            ping(9 - i + "M", "a/instance/" + host.replace("%d", "" + i) + (i == 2 ? "/0" : "/1"));
        }

        assertThat(alerts()).hasSize(1);
    }

    @Test
    void oneStretchOfPushesRaisesNoLastingAlert() throws IOException {
        for (int i = 0; i < 8; i++) {
            scene.ago(90 - i + "M").put("/metrics/job/once", "records 5\n");
        }

        assertThat(scene.states()).containsExactly("once new");
    }

    @Test
    void aRunThatHangsHasOneCause() throws IOException {
        server.rules("rules: [{match: '{}', expected_every: 1d, grace: 1h, max_duration: 6h}]");
        ping("34H", "hung");
        ping("10H", "hung/start");

        assertThat(alerts()).singleElement().asString().contains("within 6h");
        assertThat(server.get("/").text()).contains("it started").doesNotContain("Did not run");
    }

    @Test
    void aNightWithSilentHostsIsNotGreen() throws IOException {
        server.rules("rules: [{match: '{}', expected_every: 1d, each_group: true}]");
        for (int night = 4; night >= 0; night--) {
            for (String host : night == 4 || night == 2 ? List.of("a", "b") : List.of("a")) {
                ping(24 * night + 5 + "H", "hosts/instance/" + host);
            }
        }

        assertThat(scene.strip("hosts")).isEqualTo("ok missed ok missed missed");
        assertThat(server.get("/job?name=hosts").text())
                .containsPattern(">missed<(?s:.*)1 of 2 groups did not run</td>");
    }

    @Test
    void aLateJobShowsItsMissedRunsWithinTheGrace() throws IOException {
        scene.ago("38M").rules("rules: [{match: '{}', schedule: '*/5 * * * *'}]");
        ping("38M", "late");

        assertThat(scene.strip("late")).matches("ok( missed){7,8}");
        assertThat(server.get("/").text()).contains("Late, but not yet overdue");
    }

    @Test
    void theRunsOfOneTeamDoNotHideTheSilenceOfAnother() throws IOException {
        server.rules(
                "rules: [{match: '{job=\"a\",team=\"x\"}', expected_every: 1h}, {match: '{job=\"a\",team=\"y\"}', expected_every: 1h}]");
        ping("1M", "a/team/x");
        server.delete("/metrics/job/a/team/x");

        assertThat(alerts()).singleElement().asString().contains("team=\"y\"", "overdue");
    }

    @Test
    void podsThatDeleteTheirGroupsMakeUpForAFailedOne() throws IOException {
        server.rules("rules: [{match: '{}', expected_every: 1h}]");
        ping("3H", "a/instance/a-29000000-x7k2p/1");
        ping("1M", "a/instance/a-29000180-b4n8q");
        server.delete("/metrics/job/a/instance/a-29000180-b4n8q");

        assertThat(scene.states()).containsExactly("a ok");
    }
}
