package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: an operator sees which senders are locked out, and sees neither their credentials nor other senders. */
class UnauthorizedPushesTest {
    private static final String USERS =
            "basic_auth_users: {alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}";
    private static final String ALICE = authHeader("alice:secret");
    private static final String COUNTER = "quorumgate_pushes_refused_total{reason=\"unauthorized\"} ";

    private TestServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        server = TestServer.builder()
                .webConfig(Files.writeString(directory.resolve("web.yml"), USERS))
                .start()
                .useRealTime();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource({
        "PUT, /metrics/job/etl/instance/a, etl",
        "POST, /metrics/job@base64/ZXRs, etl",
        "POST, /metrics/job/etl/odd, etl",
        "PUT, /metrics/job/, ''",
        "GET, /ping/job/etl/instance/a/1, etl",
        "POST, /ping/job/etl/nonsense, etl",
        "GET, /ping/job/, ''",
        "GET, /ping/5f1c0de2-7a3b-4c1d-9e8f-0a1b2c3d4e5f/2, 5f1c0de2-7a3b-4c1d-9e8f-0a1b2c3d4e5f",
        "POST, /ping/fqOOd6-F4MMNuCEnzTU01w/etl/2, etl",
        "POST, /api/v2/push, ''",
        "POST, /v1/metrics, ''",
        "POST, /api/v1/otlp/v1/metrics, ''"
    })
    void wrongPasswordIsListedAndCountedButChangesNoJob(String method, String path, String job) throws IOException {
        assertThat(server.request(method, path, "", authHeader("alice:old")).status())
                .isEqualTo(401);

        assertThat(server.refusals.entries())
                .extracting(RefusedPush::status, RefusedPush::job, RefusedPush::request, RefusedPush::sourceHost)
                .containsExactly(
                        tuple(401, job, method + " " + path.replace("fqOOd6-F4MMNuCEnzTU01w", "KEY"), "127.0.0.1"));
        assertThat(server.get("/metrics", ALICE).text()).contains(COUNTER + "1\n");
        assertThat(server.log.commands()).isEmpty();
        assertThat(server.refusals.countsByJob().topJobs(1)).isEmpty();
    }

    @Test
    void otherRequestsAreNoPushes() throws IOException {
        String wrong = authHeader("alice:old");
        server.get("/metrics/job/etl", wrong);
        server.delete("/metrics/job/etl", wrong);
        server.post("/v1/traces", "", wrong);
        server.post("/login.php", "", wrong);

        assertThat(server.refusals.entries()).isEmpty();
    }

    @Test
    void showsNoCredentials() throws IOException {
        try (LogCapture logs = LogCapture.open(Level.DEBUG, PushMonitor.class)) {
            server.put("/metrics/job/etl?token=hunter2", "", authHeader("hunter2:hunter2"));
            server.put("/metrics/job/etl", "", authHeader("alice:hunter2"));
            server.put("/metrics/job/etl", "", authHeader("hunter2"));

            assertThat(logs.events().stream().map(event -> event + " " + event.getKeyValuePairs()))
                    .noneMatch(line -> line.contains("hunter2"))
                    .anyMatch(line -> line.contains("/metrics/job/etl"));
        }
        for (String path : List.of("/refused", "/api/v2/refused-pushes")) {
            assertThat(server.get(path, ALICE).text()).contains("etl", "401").doesNotContain("hunter2");
        }
    }

    @Test
    void missingPasswordIsListedUnlessTheSameClientRetries() throws IOException {
        for (String path : List.of("/metrics/job/retries", "/ping/job/retries/log", "/api/v2/push")) {
            server.post(path, "invalid");
            server.post(path, "invalid", ALICE);
        }
        server.post("/metrics/job/old", "");
        server.post("/metrics/job/old", "", authHeader("alice:old"));
        server.post("/v1/metrics", "", "X-Forwarded-For: 192.0.2.1");
        server.post("/v1/metrics", "", "X-Forwarded-For: 192.0.2.2", ALICE);
        server.post("/metrics/job/none", "", "User-Agent: one");
        server.post("/metrics/job/none", "", "User-Agent: another", ALICE);

        await().untilAsserted(() -> {
            server.refusals.challenges().settle(fingerprints -> List.of());
            assertThat(server.refusals.entries())
                    .filteredOn(push -> push.status() == 401)
                    .extracting(RefusedPush::request, RefusedPush::count)
                    .containsExactly(
                            tuple("POST /metrics/job/old", 1L),
                            tuple("POST /v1/metrics", 1L),
                            tuple("POST /metrics/job/none", 1L));
        });
        assertThat(server.get("/metrics", ALICE).text()).contains(COUNTER + "1\n");
    }

    private static String authHeader(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }
}
