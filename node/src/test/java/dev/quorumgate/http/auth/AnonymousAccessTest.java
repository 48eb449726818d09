package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Grant;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: senders move to passwords one team at a time, and a client without credentials gets only its own entry. */
class AnonymousAccessTest {
    private static final String USERS = "basic_auth_users: {etl: H, ops: H}"
            .replace("H", "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge");
    private static final String RULES = """
            access:
              - {user: (anonymous), match: '{job!~"etl-.*"}', may: push}
              - {user: etl, match: '{job=~"etl-.*"}', may: push}
              - {user: '*', may: scrape}
            """;
    private static final String ETL = authHeader("etl:secret");
    private static final String OPS = authHeader("ops:secret");

    private Path webConfig;
    private TestServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        webConfig = Files.writeString(directory.resolve("web.yml"), USERS);
        server = TestServer.builder()
                .webConfig(webConfig)
                .enableAdminApi()
                .start()
                .useRealTime()
                .applyRules(RULES);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    @Test
    void anonymousReaderCanLogIn() throws IOException {
        server.applyRules(RULES + "  - {user: (anonymous), may: scrape}\n");

        assertThat(server.get("/").text()).contains("href=\"login\"");
        assertThat(server.get("/login").status()).isEqualTo(401);
        assertThat(server.get("/login").header("WWW-Authenticate")).isEqualTo("Basic");
        assertThat(server.get("/login", OPS).header("Location")).isEqualTo("./");
        assertThat(server.get("/", OPS).text()).doesNotContain("href=\"login\"");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            PUT  | /metrics/job/JOB | ''
            GET  | /ping/job/JOB/0  | ''
            POST | /api/v2/push     | {"pushes": [{"labels": {"job": "JOB"}, "method": "PUT", "body": "m 1\\n"}]}
            POST | /v1/metrics      | {"resourceMetrics": [{"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "JOB"}}]}, "scopeMetrics": [{"metrics": [{"name": "g", "gauge": {"dataPoints": [{"asInt": "1", "timeUnixNano": "NOW"}]}}]}]}]}
            """)
    void pushBeyondAnonymousEntryIsChallenged(String method, String path, String template) throws IOException {
        String body = template.replace("NOW", System.currentTimeMillis() + "000000");
        String type = body.isEmpty() ? "Accept: */*" : "Content-Type: application/json";
        String etlPath = path.replace("JOB", "etl-1");
        String etlBody = body.replace("JOB", "etl-1");

        Reply legacy = server.request(method, path.replace("JOB", "legacy"), body.replace("JOB", "legacy"), type);
        assertThat(legacy.status()).as(legacy.text()).isEqualTo(200);
        assertThat(legacy.text()).doesNotContain("rejected");
        Reply challenge = server.request(method, etlPath, etlBody, type);
        assertThat(server.log.latestView().byKey().size()).isOne();
        Reply retry = server.request(method, etlPath, etlBody, type, ETL);

        assertThat(List.of(challenge, retry)).extracting(Reply::status).containsExactly(401, 200);
        assertThat(challenge.header("WWW-Authenticate")).isEqualTo("Basic");
        server.refusals.challenges().settle(fingerprints -> List.of());
        assertThat(server.refusals.entries()).isEmpty();
        assertThat(server.get("/metrics", OPS).text().lines())
                .filteredOn(line -> line.startsWith("quorumgate_anonymous_push_time_seconds"))
                .singleElement()
                .asString()
                .contains("{pushed_job=\"legacy\"}");
    }

    @Test
    void senderWithoutPasswordIsListedAsLockedOut() throws IOException {
        server.put("/metrics/job/etl-1", "m 1\n");

        await().untilAsserted(() -> {
            server.refusals.challenges().settle(fingerprints -> List.of());
            assertThat(server.refusals.entries())
                    .extracting(RefusedPush::job, RefusedPush::status)
                    .containsExactly(tuple("etl-1", 401));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"Basic ZXRsOndyb25n", "Basic KGFub255bW91cyk6", "Basic ?", "Bearer token"})
    void wrongCredentialsAreNeverAnonymous(String authorization) throws IOException {
        assertThat(server.put("/metrics/job/legacy", "m 1\n", "Authorization: " + authorization)
                        .status())
                .isEqualTo(401);
    }

    @Test
    void anonymousClientAndUsersDoNotShareTheirEntries() throws IOException {
        server.put("/metrics/job/legacy", "m 1\n");

        for (String path : List.of("/metrics", "/", "/rules", "/cluster", "/-/ready", "/api/v2/groups", "/nonsense")) {
            assertThat(server.get(path).status()).as(path).isEqualTo(401);
        }
        assertThat(server.delete("/metrics/job/legacy").status()).isEqualTo(401);
        assertThat(server.put("/api/v1/admin/wipe", "").status()).isEqualTo(401);
        assertThat(server.put("/metrics/job/legacy", "m 1\n", OPS).status()).isEqualTo(403);
    }

    @Test
    void anonymousReaderSeesOnlyItsGroupsAndNoOutput() throws IOException {
        server.applyRules(RULES.replaceFirst("may: push", "may: [push, scrape]"));
        server.post("/ping/job/legacy/1", "hunter2");
        server.put("/metrics/job/etl-1", "m 1\n", ETL);

        for (String path : List.of("/metrics", "/", "/job?name=legacy", "/api/v2/jobs")) {
            assertThat(server.get(path).text()).as(path).contains("legacy").doesNotContain("etl-1", "hunter2");
        }
        for (String path : List.of("/status", "/cluster", "/api/v2/cluster", "/metrics?collect[]=node")) {
            assertThat(server.get(path).status()).as(path).isEqualTo(401);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rules: []", "access: [{user: '*', may: admin}]"})
    void everyClientNeedsPasswordWithoutTheEntry(String rules) throws IOException {
        server.applyRules(rules);

        assertThat(server.put("/metrics/job/legacy", "m 1\n").status()).isEqualTo(401);
        // The entry may also disappear while an admitted push is on its way.
        Command push = TestRules.put(GroupingKey.ofJob("legacy"), "m 1\n");
        assertThat(server.log
                        .append(new Command.Request(push, Grant.UNAUTHENTICATED, Optional.empty()))
                        .join())
                .matches(Outcome.Rejected::isPermissionDenied);
    }

    @Test
    void entryAlsoAppliesBeforeTheFirstPassword() throws IOException {
        try (TestServer open = TestServer.builder().start().applyRules(RULES)) {
            assertThat(open.put("/metrics/job/legacy", "m 1\n").status()).isEqualTo(200);
            assertThat(open.put("/metrics/job/etl-1", "m 1\n").status()).isEqualTo(403);
            assertThat(open.get("/metrics").text()).contains("legacy").doesNotContain("anonymous_push_time_seconds{");
        }
    }

    @ParameterizedTest
    @CsvSource({"(anonymous), 200", "etl, 401"})
    void pushToStartingNodeWaitsForTheRules(String user, int status) throws Exception {
        try (TestServer starting =
                TestServer.builder().webConfig(webConfig).starting().start()) {
            starting.log.holdReads();
            FutureTask<Reply> push = new FutureTask<>(() -> starting.put("/metrics/job/legacy", "m 1\n"));
            new Thread(push).start();
            await().until(() -> starting.log.pendingCount() == 1);

            starting.applyRules("access: [{user: " + user + ", may: push}]");
            starting.log.release();

            assertThat(push.get().status()).isEqualTo(status);
        }
    }

    @Test
    void startingNodeWithoutQuorumAsksSendersToRetryAndOperatorsToLogIn() throws IOException {
        try (TestServer starting =
                TestServer.builder().webConfig(webConfig).starting().start()) {
            starting.log.failReads(new ReadUnavailableException("no leader"));

            Reply push = starting.put("/metrics/job/legacy", "m 1\n");

            assertThat(push.status()).isEqualTo(503);
            assertThat(push.header("Retry-After")).isEqualTo("1");
            assertThat(starting.get("/cluster").status()).isEqualTo(401);
            starting.readiness.markReady();
            assertThat(starting.put("/metrics/job/legacy", "m 1\n").status()).isEqualTo(401);
        }
    }

    private static String authHeader(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }
}
