package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.server.AccessLog;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a Healthchecks client works after a change of its base URL. */
class HealthchecksUrlTest {
    private static final String UUID = "5f1c0de2-7a3b-4c1d-9e8f-0a1b2c3d4e5f";
    private static final String KEY = "fqOOd6-F4MMNuCEnzTU01w";
    private static final String OTHER_KEY = "fqOOd6-F4MMNuCEnzTU01A";

    /** The start of the SHA-256 digest of {@link #KEY}. */
    private static final String PROJECT = "2fd8201ea50697ee";

    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @ParameterizedTest
    @CsvSource({
        UUID + ", '', " + UUID,
        UUID + "/, '', " + UUID,
        KEY + "/db-backup, ?create=1, db-backup",
        KEY + "/db-backup, %0D, db-backup",
        "-_OOd6xF4MMNuCEnzTU01w/backup, /0, backup"
    })
    void recordsStartFailureAndSuccessInOneCheck(String path, String success, String job) throws IOException {
        scene.backdate("4M").get("/ping/" + path + "/start");
        assertThat(scene.backdate("3M")
                        .post("/ping/" + path + "/2", "disk full")
                        .text())
                .isEqualTo("OK");
        assertThat(scene.jobStates()).containsExactly(job + " failing, exit_code: exit code 2");

        scene.backdate("1M").request("HEAD", "/ping/" + path + success, "");
        assertThat(scene.jobStates()).containsExactly(job + " new");
        assertThat(scene.runTimeline(job)).isEqualTo("failed:60 ok");
    }

    @Test
    void twoKeysWithOneSlugAreTwoChecksThatDoNotShowTheirKeys() throws IOException {
        scene.backdate("3H").get("/ping/" + KEY + "/backup/fail");
        scene.backdate("1M").get("/ping/" + OTHER_KEY + "/backup");

        assertThat(scene.jobStates()).singleElement().asString().startsWith("backup failing");
        assertThat(server.get("/metrics").text())
                .contains("project=\"" + PROJECT + "\"")
                .doesNotContain(KEY);
    }

    @ParameterizedTest
    @CsvSource({
        KEY + "/payroll, KEY/payroll, 403",
        KEY + ", KEY, 400",
        "/" + KEY + "/payroll, /KEY/payroll, 400",
        "job/nightly-database-dumps/0, job/nightly-database-dumps/0, 403"
    })
    void refusedPushesAndLogsHideKeyButNotJobOfSameLength(String path, String shown, int status) throws IOException {
        server.applyRules("access: [{user: '*', may: scrape}]");

        try (LogCapture logs = LogCapture.open(Level.INFO, AccessLog.class)) {
            assertThat(server.get("/ping/" + path).status()).isEqualTo(status);

            await().untilAsserted(() -> assertThat(logs.events())
                    .anyMatch(event -> String.valueOf(event.getKeyValuePairs()).contains("/ping/" + shown)));
        }
        assertThat(server.get("/api/v2/refused-pushes").text())
                .contains("GET /ping/" + shown)
                .doesNotContain(KEY);
    }

    @Test
    void accessLogHidesKeyIfBaseUrlLacksPing() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.INFO, AccessLog.class)) {
            server.get("/" + KEY + "/without-ping");

            await().untilAsserted(() -> assertThat(logs.events())
                    .anyMatch(event -> String.valueOf(event.getKeyValuePairs()).contains("/KEY/without-ping")));
        }
    }

    @Test
    void accessRulesMatchSlugAndProject() throws IOException {
        server.applyRules("access: [{user: '*', match: '{job=\"backup\", project=\"" + PROJECT + "\"}', may: push}]");

        assertThat(server.get("/ping/" + KEY + "/backup").status()).isEqualTo(200);
        assertThat(server.get("/ping/" + KEY + "/payroll").status()).isEqualTo(403);
        assertThat(server.get("/ping/" + OTHER_KEY + "/backup").status()).isEqualTo(403);
        assertThat(server.get("/ping/" + UUID).status()).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(strings = {"nightly-database-dumps", "exportOrdersToBigQuery", KEY})
    void segmentAfterJobIsAlwaysTheJob(String job) throws IOException {
        assertThat(job).hasSameSizeAs(KEY);
        server.get("/ping/job/" + job + "/aborted");

        assertThat(scene.jobStates()).singleElement().asString().startsWith(job + " failing");
    }

    @ParameterizedTest
    @CsvSource({
        "/ping/" + KEY + ", 400",
        "/ping/" + KEY + "/fail, 400",
        "/ping/" + KEY + "x/backup, 400",
        "/" + KEY + "/backup, 404",
        "/" + UUID + ", 404"
    })
    void namesBothFormsIfUrlHasNeither(String path, int status) throws IOException {
        Reply reply = server.get(path);

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text()).contains("/ping/UUID or /ping/KEY/SLUG");
        assertThat(scene.jobStates()).isEmpty();
    }
}
