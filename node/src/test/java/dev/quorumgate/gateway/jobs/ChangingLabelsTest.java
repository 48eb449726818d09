package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that an alert that a changing label causes names that label, and that the advice clears the alert. */
@Tag("slow")
class ChangingLabelsTest {
    private static final String RULE = "rules: [{match: '{}', expected_every: 1h, %s}]";

    private final JobFixture scene = new JobFixture(TestServer.builder());
    private final TestServer server = scene.backdate("9999H");

    ChangingLabelsTest() throws IOException {}

    @AfterEach
    void stop() {
        scene.close();
    }

    private List<String> alerts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_problem");
    }

    private void pushRunsWithRandomIds(String labels, int runs, int lastHoursAgo) throws IOException {
        for (int hours = runs - 1; hours >= 0; hours--) {
            scene.backdate(lastHoursAgo + hours + "H")
                    .put("/metrics/job/a" + labels + "/id/" + new UUID(hours, 7), "m 1\n");
        }
    }

    @Test
    void randomIdsAlertOnlyWithScheduleAndThenOnce(@TempDir Path directory) throws IOException {
        pushRunsWithRandomIds("/shard/x", 30, 0);
        assertThat(scene.jobStates()).containsExactly("a ok");
        assertThat(alerts()).isEmpty();

        Path file = Files.writeString(directory.resolve("rules.yml"), RULE.formatted(""));
        assertThat(scene.runCli("rules", "diff", file.toString()).err()).contains("the job \"a\"", "run_labels: [id]");
        assertThat(alerts()).isEmpty();

        server.applyRules(RULE.formatted(""));
        assertThat(alerts())
                .singleElement()
                .asString()
                .contains("ran only once", "run_labels: [id]", "shard=\"x\"")
                .doesNotContain(",id=\"");
        assertThat(server.get("/job?name=a").text()).contains("run_labels: [id]");

        Files.writeString(file, RULE.formatted("run_labels: [id]"));
        assertThat(scene.runCli("rules", "apply", file.toString()).err()).doesNotContain("run_labels");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void rejectedPushOfOldRunEndsAfterDayWithoutSchedule() throws IOException {
        scene.backdate("40H").put("/metrics/job/a/id/old", "m 1\n");
        scene.backdate("39H59M").put("/metrics/job/a/id/old", "m one\n");
        assertThat(alerts()).hasSize(1);

        pushRunsWithRandomIds("", 30, 0);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void oldRunsHideNeitherStoppedHostNorOtherTeam() throws IOException {
        server.applyRules(RULE.formatted(""));
        pushRunsWithRandomIds("/team/x", 1200, 10);
        scene.backdate("9H").put("/metrics/job/a/instance/db", "m 1\n");
        scene.backdate("8H").put("/metrics/job/a/instance/db", "m 1\n");
        scene.backdate("7H").put("/metrics/job/a/team/y", "m 1\n");

        assertThat(alerts())
                .hasSize(3)
                .anyMatch(alert -> alert.contains("pushed_instance=\"db\""))
                .anyMatch(alert -> alert.contains("team=\"y\""));
    }

    /**
     * Each sender has a label and one outcome per hour: {@code .} succeeds, {@code X} fails, {@code _} does not run.
     */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        instance/3f9a0c17be21 ....X___; instance/c04d9e6b1a77 _____...       | instance
        instance/a-SLOT-x7k2p ........; instance/laptop ___X____             | instance
        ds/2026-03-1HOUR .....X..                                            | ds
        agent/x/build/HOUR ._._X___; agent/y/build/HOUR _._._...             | agent, build
        instance/db-1 ....____; instance/db-2 ........                       |
        instance/db-1 _______X; instance/db-2 _______.                       |
        instance/db-1 ___.____; instance/db-2 ___.____                       |
        env/prod ___.____; env/staging ___.____                              |
        project/a ..X_____; project/b _____...                               |
        env/prod ...X____; env/staging ____....                              |
        """)
    void alertNamesLabelOnlyIfMergingHidesNoOtherWork(String senders, String labels) throws IOException {
        server.applyRules(RULE.formatted(""));
        for (int hour = 0; hour < 8; hour++) {
            for (String sender : senders.split("; ", -1)) {
                String[] parts = sender.split(" ", -1);
                String path =
                        parts[0].replace("SLOT", "" + (29_000_000 + 60 * hour)).replace("HOUR", "" + hour);
                if (parts[1].charAt(hour) != '_') {
                    scene.backdate(7 - hour + "H")
                            .get("/ping/job/a/" + path + (parts[1].charAt(hour) == '.' ? "/0" : "/1"));
                }
            }
        }

        if (labels == null) {
            assertThat(alerts()).isNotEmpty().noneMatch(alert -> alert.contains("run_labels"));
            return;
        }
        String setting = "run_labels: [" + labels + "]";
        assertThat(alerts()).isNotEmpty().allMatch(alert -> alert.contains(setting));
        assertThat(server.get("/job?name=a").text()).contains(setting);
        server.applyRules(RULE.formatted(setting));
        assertThat(alerts()).isEmpty();
    }
}
