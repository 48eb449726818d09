package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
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
class JobAlertEdgeCasesTest {
    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.backdate("999H");
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private String ping(String ago, String path) throws IOException {
        return scene.backdate(ago).get("/ping/job/" + path).text();
    }

    private List<String> scrapeAlerts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_problem_time_seconds");
    }

    @Test
    void unfinishedBuildsFailJobAndSuccessfulBuildsClearFailure() throws IOException {
        for (int i = 1; i <= 14; i++) {
            String ago = 10 * (14 - i) + "M";
            ping(ago, "dies/build/" + i + "/start");
            ping(ago, "dies/build/" + i + (i <= 6 ? "/0" : "/log"));
            ping(ago, "healed/build/" + i + (i == 3 ? "/1" : "/0"));
        }

        assertThat(scrapeAlerts())
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(alert).contains("pushed_job=\"dies\"", "not finish within 1h"));
    }

    @Test
    void raisesSeparateAlertForEachFailingHostOfNewJob() throws IOException {
        server.applyRules("rules: [{match: '{}', labels: {severity: page}}]");
        for (int i = 1; i <= 6; i++) {
            ping(10 - i + "M", "dump/team/pay/instance/db-" + i + (i < 3 ? "/113" : "/0"));
        }

        assertThat(scrapeAlerts())
                .hasSize(2)
                .allSatisfy(alert -> assertThat(alert)
                        .contains("team=\"pay\"", "severity=\"page\"", "pushed_instance=\"db-", "exit code 113"));
    }

    @Test
    void scrapeContainsOnlyAlertsOfPermittedJobs() throws IOException {
        ping("1M", "a/1");
        ping("1M", "b/1");
        server.applyRules("access: [{user: '*', match: '{job=\"a\"}', may: scrape}]");

        assertThat(scrapeAlerts()).hasSize(1);
        assertThat(server.get("/metrics?collect[]=jobs").text())
                .contains("quorumgate_job_runs_total{pushed_job=\"a\",result=\"failed\"} 1")
                .doesNotContain("\"b\"", "push_time_seconds");
    }

    @Test
    void expectedEveryMakesJobWithoutGroupsOverdue() throws IOException {
        server.applyRules(
                "rules: [{match: '{job=\"a\"}', expected_every: 1h}, {match: '{job=\"unborn\"}', expected_every: 1h, labels: {team: x}}]");
        scene.backdate("2H").put("/metrics/job/a", "rows 1\n");
        server.delete("/metrics/job/a");

        assertThat(scene.jobStates()).containsExactlyInAnyOrder("a overdue", "unborn overdue");
        assertThat(scrapeAlerts()).anyMatch(alert -> alert.contains("team=\"x\""));
    }

    @Test
    void failedWhenMatchesSummaryCountByLabels() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'job_seconds_count{status=~\"FAILED|ABANDONED\"} > 0'}]");
        for (String status : List.of("COMPLETED", "FAILED")) {
            scene.backdate("1M")
                    .put(
                            "/metrics/job/" + status,
                            "# TYPE job_seconds summary\njob_seconds_count{status=\"" + status + "\"} 1\n");
        }

        assertThat(scrapeAlerts()).singleElement().asString().contains("pushed_job=\"FAILED\"");
    }

    @Test
    void staleLastSuccessTimestampFailsJob() throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1d, last_success: done}]");
        scene.backdate("49H")
                .post(
                        "/metrics/job/a",
                        "done " + Instant.now().minus(Duration.ofHours(49)).getEpochSecond() + "\n");
        scene.backdate("25H").post("/metrics/job/a", "took 3\n");
        scene.backdate("1H").post("/metrics/job/a", "took 3\n");
        assertThat(scene.runTimeline("a")).isEqualTo("ok failed failed");
        assertThat(scrapeAlerts()).singleElement().asString().contains("its last success was at");

        server.post("/metrics/job/a", "done " + System.currentTimeMillis() + "\n");
        assertThat(scene.jobStates()).containsExactly("a ok");
    }

    @Test
    void failurePingDoesNotUpdatePushTime() throws IOException {
        scene.backdate("25H").post("/metrics/job/a", "ok 1\n");
        List<String> before = scene.scrapeSamples("push_time_seconds");
        ping("1H", "a/1");

        assertThat(scene.scrapeSamples("push_time_seconds")).isEqualTo(before);
    }

    @Test
    void flappingJobKeepsAlertAndCountsAllRuns() throws IOException {
        ping("2H", "a/start?rid=lost&max_duration=1m");
        for (int i = 11; i >= 0; i--) {
            ping(i + "M", "a/" + i % 2 + "?rid=1");
        }

        assertThat(scrapeAlerts()).singleElement().asString().contains("5 of the last 10 runs have failed");
        assertThat(server.get("/").text()).contains("Fails often");
        assertThat(scene.scrapeSamples("quorumgate_job_runs_total"))
                .extracting(line -> line.replaceFirst(".*result=", ""))
                .containsExactly("\"failed\"} 6", "\"ok\"} 6", "\"unfinished\"} 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"db-1", "a-2900000%d-x7k2p"})
    void failAfterRequiresConsecutiveFailures(String host) throws IOException {
        server.applyRules("rules: [{match: '{}', fail_after: 3, expected_every: never}]");
        for (int i = 0; i < 6; i++) {
            assertThat(scrapeAlerts()).isEmpty();
            ping(9 - i + "M", "a/instance/" + host.replace("%d", "" + i) + (i == 2 ? "/0" : "/1"));
        }

        assertThat(scrapeAlerts()).hasSize(1);
    }

    @Test
    void singleBurstOfPushesDoesNotMakeJobOverdue() throws IOException {
        for (int i = 0; i < 8; i++) {
            scene.backdate(90 - i + "M").put("/metrics/job/once", "records 5\n");
        }

        assertThat(scene.jobStates()).containsExactly("once new");
    }

    @Test
    void hungRunRaisesSingleAlert() throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1d, grace: 1h, max_duration: 6h}]");
        ping("34H", "hung");
        ping("10H", "hung/start");

        assertThat(scrapeAlerts()).singleElement().asString().contains("within 6h");
        assertThat(server.get("/").text()).contains("it started").doesNotContain("Did not run");
    }

    @Test
    void timelineShowsMissedRunIfAnyHostDidNotRun() throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1d, each_group: true}]");
        for (int night = 4; night >= 0; night--) {
            for (String host : night == 4 || night == 2 ? List.of("a", "b") : List.of("a")) {
                ping(24 * night + 5 + "H", "hosts/instance/" + host);
            }
        }

        assertThat(scene.runTimeline("hosts")).isEqualTo("ok missed ok missed missed");
        assertThat(server.get("/job?name=hosts").text())
                .containsPattern(">missed<(?s:.*)1 of 2 groups did not run</td>");
    }

    @Test
    void lateJobShowsMissedRunsDuringGracePeriod() throws IOException {
        scene.backdate("38M").applyRules("rules: [{match: '{}', schedule: '*/5 * * * *'}]");
        ping("38M", "late");

        assertThat(scene.runTimeline("late")).matches("ok( missed){7,8}");
        assertThat(server.get("/").text()).contains("Late, but not yet overdue");
    }

    @Test
    void runsOfOneTeamDoNotHideOverdueCheckOfAnotherTeam() throws IOException {
        server.applyRules(
                "rules: [{match: '{job=\"a\",team=\"x\"}', expected_every: 1h}, {match: '{job=\"a\",team=\"y\"}', expected_every: 1h}]");
        ping("1M", "a/team/x");
        server.delete("/metrics/job/a/team/x");

        assertThat(scrapeAlerts()).singleElement().asString().contains("team=\"y\"", "overdue");
    }

    @Test
    void successfulPodClearsFailureEvenIfItsGroupIsDeleted() throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1h}]");
        ping("3H", "a/instance/a-29000000-x7k2p/1");
        ping("1M", "a/instance/a-29000180-b4n8q");
        server.delete("/metrics/job/a/instance/a-29000180-b4n8q");

        assertThat(scene.jobStates()).containsExactly("a ok");
    }
}
