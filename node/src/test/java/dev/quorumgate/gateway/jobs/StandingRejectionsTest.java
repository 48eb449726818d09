package dev.quorumgate.gateway.jobs;

import static dev.quorumgate.http.TestServer.authHeader;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that a job's page and its overdue alert say that its requests are rejected. */
class StandingRejectionsTest {
    private static final String PING = "/ping/job/etl/instance/a/0?expected_every=1h";
    private static final String NOTICE = "A request of this job was rejected";
    private static final String OPS = authHeader("ops:secret");

    private JobFixture scene;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        Path users = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {a: H, b: H, viewer: H, ops: H}"
                        .replace("H", "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge"));
        scene = new JobFixture(TestServer.builder().webConfig(users));
        scene.backdate("4H")
                .applyRules("access: [{user: a, match: '{instance=\"a\"}', may: push}, {user: ops, may: admin}]");
        scene.backdate("3H").get(PING, authHeader("a:secret"));
        scene.backdate("0S");
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private String page(String job) throws IOException {
        return scene.server.get("/job?name=" + job, OPS).text();
    }

    private List<String> alerts() throws IOException {
        return scene.server
                .get("/metrics", OPS)
                .text()
                .lines()
                .filter(line -> line.startsWith("quorumgate_job_problem_time_seconds{"))
                .toList();
    }

    @ParameterizedTest
    @CsvSource({
        "instance/a, a:old, status 401 (a missing or wrong password)",
        "instance/typo, a:secret, status 403 (the user may not push with these labels)",
        "instance/a/in-valid/x, a:secret, status 400 (an invalid label"
    })
    void pageAndAlertNameTheCauseUntilTheNextRun(String labels, String credentials, String cause) throws IOException {
        assertThat(page("etl")).doesNotContain(NOTICE);
        long index = scene.server.log.latestView().position().appliedIndex();

        scene.server.get("/ping/job/etl/" + labels + "/0", authHeader(credentials));

        assertThat(page("etl")).contains(NOTICE, cause);
        assertThat(alerts()).singleElement().asString().contains("a run was due", cause);
        assertThat(scene.server.log.latestView().position().appliedIndex()).isEqualTo(index);

        scene.atTime(Instant.now()).get(PING, authHeader("a:secret"));

        assertThat(page("etl")).doesNotContain(NOTICE);
    }

    @Test
    void anotherHostsRejectionExplainsNoAlert() throws IOException {
        scene.server.get("/ping/job/etl/instance/b/0", OPS);
        scene.server.get("/ping/job/etl/instance/b/0", authHeader("ops:old"));

        assertThat(alerts()).singleElement().asString().doesNotContain("rejected");
    }

    @Test
    void aJobThatWasNeverAdmittedHasTheNoticeToo() throws IOException {
        scene.server.get("/ping/job/new/0", authHeader("a:old"));

        assertThat(page("new")).contains("No such job", NOTICE);
    }
}
