package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that restoring a deleted job from the trash also restores its runs and ping settings. */
class JobRestoreTest {
    private static final String NIGHTLY = "/ping/job/backup/instance/db/0?expected_every=1h&grace=1m";

    private final JobFixture scene = new JobFixture(new TestServer.Builder().enableAdminApi());

    JobRestoreTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    private void restoreFromTrash() throws IOException {
        assertThat(scene.backdate("0S")
                        .request("POST", "/api/v2/trash/restore?search=backup", "")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /api/v2/groups?match=job=%22backup%22", "PUT, /api/v1/admin/wipe"})
    void restoresScheduleAndRunsOfJobThatRanAfterDeletion(String method, String deletion) throws IOException {
        scene.backdate("5H").get(NIGHTLY.replace("/0?", "/3?"));
        scene.backdate("4H").request(method, deletion, "");
        scene.backdate("3H59M").get("/ping/job/backup/instance/db/0");
        assertThat(scene.jobStates()).doesNotContain("backup overdue");

        restoreFromTrash();

        assertThat(scene.fetchJob("backup").get("state").asText()).isEqualTo("overdue");
        assertThat(scene.runTimeline("backup")).startsWith("failed ok");
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /api/v2/groups?match=job=%22backup%22", "PUT, /api/v1/admin/wipe"})
    void restoresCheckWithoutStoredGroup(String method, String deletion) throws IOException {
        scene.backdate("5H").get(NIGHTLY);
        scene.backdate("5H").request("DELETE", "/metrics/job/backup/instance/db", "");
        scene.backdate("1M").get("/ping/job/backup/instance/web/0");
        scene.backdate("30S").request(method, deletion, "");
        assertThat(scene.jobStates()).isEmpty();

        restoreFromTrash();

        assertThat(scene.jobStates()).containsExactly("backup overdue");
    }

    @Test
    void restoresPingSettingsWithoutOverwritingNewerValues() throws IOException {
        scene.backdate("5H").get(NIGHTLY);
        scene.backdate("4H").request("DELETE", "/api/v2/groups?match=job=%22backup%22", "");
        scene.backdate("3H").get("/ping/job/backup/instance/db/0?grace=10h");

        restoreFromTrash();

        assertThat(scene.jobStates()).containsExactly("backup ok");
        assertThat(scene.fetchJob("backup").toString()).contains("3600");
    }
}
