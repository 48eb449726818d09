package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Verifies that the web UI and the API show a job's history, and point out where automatic grouping affected its state.
 */
@Tag("slow")
class JobDisplayTest {
    private JobFixture scene;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        scene.backdate("999H");
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void showsMergedGroupsUntilRunLabelsIsSet() throws IOException {
        ping(2, "a/build/1");
        ping(1, "a/build/2");
        assertThat(fetchJobPage("a")).contains("has merged several groups", "set run_labels");

        scene.server.applyRules("rules: [{match: '{}', run_labels: []}]");
        assertThat(fetchJobPage("a")).doesNotContain("set run_labels");
    }

    @ParameterizedTest
    @CsvSource({"ping, 0", "ping, 2", "ping, 25", "fleet, 25", "build, 2", "push, 0", "push, 2", "rejected, 25"})
    void reportsLastSuccessBeforeConsecutiveFailures(String sender, int failures) throws IOException {
        scene.server.applyRules("rules: [{match: '{}', failed_when: 'failed > 0'}]");
        for (int hours = failures + 3; hours >= 0; hours--) {
            int code = hours < failures ? 1 : 0;
            switch (sender) {
                case "push" -> scene.backdate(hours + "H").put("/metrics/job/a", "failed " + code + "\n");
                case "rejected" -> scene.backdate(hours + "H").put("/metrics/job/a", code == 0 ? "m 1\n" : "m x\n");
                case "build" -> ping(hours, "a/build/" + hours + "/" + code);
                default -> ping(hours, "a/instance/x/" + code);
            }
            if (sender.equals("fleet")) {
                ping(hours, "a/instance/y");
            }
        }

        assertThat(hoursSinceSuccess()).isEqualTo(failures);
        assertThat(fetchJobPage("a")).contains("Last success");
    }

    @Test
    void pushCountsAsSuccessUnlessRunLaterFails() throws IOException {
        ping(30, "a?expected_every=1d");
        scene.backdate("3H").put("/metrics/job/a", "m 1\n");
        assertThat(hoursSinceSuccess()).isEqualTo(3);

        ping(1, "a/1");
        assertThat(hoursSinceSuccess()).isEqualTo(30);
    }

    @Test
    void successfulShardOfFailedRunDoesNotCountAsSuccess() throws IOException {
        ping(3, "a/shard/x/start?run_labels=shard");
        ping(3, "a/shard/y/start?run_labels=shard");
        ping(2, "a/shard/x/1");
        ping(1, "a/shard/y/0");

        assertThat(fetchJobPage("a")).contains("No successful run is recorded");
    }

    @Test
    void runLogOfLargeFleetKeepsFailedRun() throws IOException {
        ping(0, "a/instance/broken/1");
        for (int host = 0; host < 120; host++) {
            ping(0, "a/instance/h" + host);
        }

        assertThat(fetchJobPage("a")).contains("99 ok, 1 failed", "No successful run is recorded");
    }

    @Test
    void showsPastDueTimeForMissedRun() throws IOException {
        ping(97, "a?expected_every=1d");

        assertThat(scene.server.get("/").text()).containsPattern("class=\"next\"><time[^>]*>3.d ago");
    }

    @Test
    void jobPageExplainsExtraGraceForWeekends() throws IOException {
        Instant monday = Instant.now()
                .atZone(ZoneOffset.UTC)
                .minusWeeks(1)
                .with(DayOfWeek.MONDAY)
                .withHour(3)
                .toInstant();
        for (int day = 0; day < 5; day++) {
            scene.atTime(monday.plus(Duration.ofDays(day))).get("/ping/job/a");
        }

        assertThat(fetchJobPage("a")).containsPattern("3h, by default, plus (2d|4[89]h).* for weekends");
    }

    @ParameterizedTest
    @CsvSource({
        "'', c a B",
        "sort=name, a B c",
        "sort=name&order=desc, c B a",
        "sort=last_run, a c B",
        "sort=last_run&order=asc, B c a"
    })
    void sortsJobListByNameOrLastRun(String query, String names) throws IOException {
        ping(3, "B");
        ping(2, "c/1");
        ping(1, "a");

        assertThat(scene.getJson("jobs?" + query).get("jobs"))
                .extracting(job -> job.get("job").asText())
                .containsExactly(names.split(" ", -1));
        assertThat(scene.server.get("/?" + query).text())
                .containsSubsequence(names.replaceAll("\\w", "job?name=$0").split(" ", -1));
    }

    private void ping(int hoursAgo, String path) throws IOException {
        assertThat(scene.backdate(hoursAgo + "H").get("/ping/job/" + path).text())
                .isEqualTo("OK");
    }

    private long hoursSinceSuccess() throws IOException {
        return Duration.between(
                        Instant.parse(
                                scene.fetchJob("a").get("last_success_time").asText()),
                        Instant.now())
                .toHours();
    }

    private String fetchJobPage(String job) throws IOException {
        return scene.server.get("/job?name=" + job).text();
    }
}
