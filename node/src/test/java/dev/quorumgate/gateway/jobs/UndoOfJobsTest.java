package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that restoring a deleted job from the trash also restores its runs and ping settings. */
class UndoOfJobsTest {
    private static final String NIGHTLY = "/ping/job/backup/instance/db/0?expected_every=1h&grace=1m";

    private final JobScene scene = new JobScene(new TestServer.Setup().adminApi());

    UndoOfJobsTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    private void undo() throws IOException {
        assertThat(scene.ago("0S")
                        .ask("POST", "/api/v2/trash/restore?search=backup", "")
                        .status())
                .isEqualTo(200);
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /api/v2/groups?match=job=%22backup%22", "PUT, /api/v1/admin/wipe"})
    void aJobThatRanAgainGetsItsScheduleAndItsRunsBack(String method, String deletion) throws IOException {
        scene.ago("5H").get(NIGHTLY.replace("/0?", "/3?"));
        scene.ago("4H").ask(method, deletion, "");
        scene.ago("3H59M").get("/ping/job/backup/instance/db/0");
        assertThat(scene.states()).doesNotContain("backup overdue");

        undo();

        assertThat(scene.job("backup").get("state").asText()).isEqualTo("overdue");
        assertThat(scene.strip("backup")).startsWith("failed ok");
    }

    @ParameterizedTest
    @CsvSource({"DELETE, /api/v2/groups?match=job=%22backup%22", "PUT, /api/v1/admin/wipe"})
    void aCheckWithoutAStoredGroupComesBackToo(String method, String deletion) throws IOException {
        scene.ago("5H").get(NIGHTLY);
        scene.ago("5H").ask("DELETE", "/metrics/job/backup/instance/db", "");
        scene.ago("1M").get("/ping/job/backup/instance/web/0");
        scene.ago("30S").ask(method, deletion, "");
        assertThat(scene.states()).isEmpty();

        undo();

        assertThat(scene.states()).containsExactly("backup overdue");
    }

    @Test
    void aLaterSettingWinsAndTheOthersComeBack() throws IOException {
        scene.ago("5H").get(NIGHTLY);
        scene.ago("4H").ask("DELETE", "/api/v2/groups?match=job=%22backup%22", "");
        scene.ago("3H").get("/ping/job/backup/instance/db/0?grace=10h");

        undo();

        assertThat(scene.states()).containsExactly("backup ok");
        assertThat(scene.job("backup").toString()).contains("3600");
    }
}
