package dev.quorumgate.http.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Level;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.webconfig.WebConfigFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: unauthorized clients get the same responses as from a Pushgateway, for every path.
 *
 * <p>Method: the tests use real HTTP requests and real bcrypt hashes.
 */
class RouteGuardTest {
    /** The bcrypt hash of "secret", at the lowest cost factor. */
    private static final String HASH = "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge";

    private static final String USERS = "basic_auth_users:\n  alice: " + HASH + "\n";
    private static final String GROUP = "/metrics/job/a";
    private static final String ALICE = basicAuthHeader("alice:secret");

    @TempDir
    private Path directory;

    @ParameterizedTest(name = "{0} {1}, {2}")
    @MethodSource("unauthenticatedRequests")
    void returns401WithoutValidCredentials(String method, String target, String header) throws IOException {
        try (TestServer server = startServer(USERS + "http_server_config: {headers: {X-Frame-Options: deny}}\n")) {
            Reply reply = server.request(method, target, "", header);

            assertThat(reply.status()).as(reply.toString()).isEqualTo(401);
            assertThat(reply.header("WWW-Authenticate")).isEqualTo("Basic");
            assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
            assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
            assertThat(reply.header("X-Frame-Options")).isEqualTo("deny");
            assertThat(reply.text()).isEqualTo("Unauthorized\n");
            assertThat(server.log.commands()).isEmpty();
        }
    }

    static Stream<Arguments> unauthenticatedRequests() {
        return Stream.of(
                arguments("PUT", GROUP, "X: no credentials"),
                arguments("PUT", GROUP, basicAuthHeader("alice:wrong")),
                arguments("PUT", GROUP, basicAuthHeader("bob:secret")),
                arguments("PUT", GROUP, basicAuthHeader("alice:")),
                arguments("PUT", GROUP, basicAuthHeader("alice")),
                arguments("PUT", GROUP, "Authorization: Bearer secret"),
                arguments("PUT", GROUP, "Authorization: Basic ***"),
                arguments("GET", "/metrics", "X: y"),
                arguments("GET", "/-/healthy", "X: y"),
                arguments("GET", "/nowhere", "X: y"),
                arguments("OPTIONS", "*", "X: y"));
    }

    @Test
    void countsWrongPasswordsAndWarnsOnce() throws IOException {
        try (TestServer server = startServer(USERS);
                LogCapture logs = LogCapture.open()) {
            for (String guess : List.of("alice:a", "alice:b", "bob:c")) {
                server.get("/", basicAuthHeader(guess));
            }

            assertThat(server.get("/metrics", ALICE).text()).contains("quorumgate_auth_failures_total 3\n");
            assertThat(logs.events())
                    .singleElement()
                    .satisfies(event ->
                            assertThat(event.getKeyValuePairs().toString()).contains("alice", "127.0.0.1"));
        }
    }

    @Test
    void rejectsCrossSitePushDespiteValidCredentials() throws IOException {
        try (TestServer server = startServer(USERS)) {
            assertThat(server.post(GROUP, "m 1\n", ALICE, "Sec-Fetch-Site: cross-site")
                            .status())
                    .isEqualTo(403);
            assertThat(server.post(GROUP, "m 1\n", ALICE, "Origin: http://other.example")
                            .status())
                    .isEqualTo(403);
            assertThat(server.log.commands()).isEmpty();
            assertThat(server.post(GROUP, "m 1\n", ALICE, "Origin: http://test").status())
                    .isEqualTo(200);
        }
    }

    /** The admin and lifecycle APIs are enabled, because their routes otherwise reject every request. */
    @ParameterizedTest(name = "{0} {1}")
    @CsvSource(delimiter = '|', textBlock = """
            PUT    | /metrics/job/a                 | ''
            POST   | /metrics/job/a                 | ''
            DELETE | /metrics/job/a                 | ''
            GET    | /ping/job/a                    | ''
            POST   | /ping/job/a                    | ''
            PUT    | /ping/job/a                    | ''
            POST   | /v1/metrics                    | {}
            PUT    | /api/v1/admin/wipe             | ''
            POST   | /api/v2/push                   | {"pushes":[{"labels":{"job":"a"},"method":"PUT","body":""}]}
            DELETE | /api/v2/groups?all=true        | ''
            DELETE | /api/v2/groups/job/a           | ''
            DELETE | /api/v2/series/job/a?match=m   | ''
            POST   | /api/v2/jobs/retire?job=a      | ''
            POST   | /api/v2/trash/restore?all=true | ''
            PUT    | /-/quit                        | ''
            POST   | /-/quit                        | ''
            """)
    void acceptsAuthenticatedWriteOnlyFromSameOrigin(String method, String target, String body) throws IOException {
        try (TestServer server = TestServer.builder()
                .webConfig(Files.writeString(directory.resolve("web.yml"), USERS))
                .enableAdminApi()
                .enableLifecycleApi()
                .start()) {
            server.put(GROUP, "m 1\n", ALICE);
            String type = "Content-Type: " + (body.isEmpty() ? "text/plain" : "application/json");

            Reply rejected = server.request(method, target, body, ALICE, type, "Sec-Fetch-Site: cross-site");

            assertThat(rejected.status()).isEqualTo(403);
            assertThat(rejected.text()).contains("comes from a page on another site");
            assertThat(server.log.commands()).hasSize(1);

            Reply accepted = server.request(method, target, body, ALICE, type, "Sec-Fetch-Site: same-origin");

            assertThat(accepted.status()).as(accepted.text()).isIn(200, 202);
        }
    }

    @Test
    void escapesLabelsOfOtherGroupsInErrors() throws IOException {
        try (TestServer server = startServer(USERS)) {
            server.put("/metrics/job/%1B%C2%9B", "# TYPE m gauge\nm 1\n", ALICE);

            assertThat(server.put(GROUP, "# TYPE m counter\nm 1\n", ALICE).text())
                    .contains("job=\"\\u001b\\u009b\"");
        }
    }

    @Test
    void acceptsCorrectPassword() throws IOException {
        try (TestServer server = startServer(USERS)) {
            for (int i = 0; i < 2; i++) {
                assertThat(server.put(GROUP, "m 1\n", ALICE).status()).isEqualTo(200);
            }
            assertThat(server.get("/-/healthy", ALICE.replace("Basic", "bAsIc")).text())
                    .isEqualTo("OK");
        }
    }

    @Test
    void drainsBodyOfUnauthorizedRequest() throws IOException {
        try (TestServer server = startServer(USERS);
                RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 8000000") + "m");
            assertThat(connection.receive().status()).isEqualTo(401);
            connection.send("x".repeat(8_000_000 - 1));
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 4", ALICE) + "m 1\n");

            assertThat(connection.receive().status()).isEqualTo(200);
        }
    }

    @Test
    void returns401InsteadOf100Continue() throws IOException {
        try (TestServer server = startServer(USERS);
                RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 4", "Expect: 100-continue"));

            assertThat(connection.receive().status()).isEqualTo(401);
        }
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("healthPaths")
    void publicHealthExemptsOnlyHealthChecksFromAuth(String method, String target, int status) throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), USERS);
        try (TestServer server = TestServer.builder()
                .webConfig(file)
                .publicHealthChecks()
                .routePrefix("/p")
                .start()) {
            assertThat(server.request(method, target, "").status()).isEqualTo(status);
        }
    }

    static Stream<Arguments> healthPaths() {
        return Stream.of(
                arguments("GET", "/p/-/healthy", 200),
                arguments("HEAD", "/p/-/healthy", 200),
                arguments("GET", "/p/-/ready", 200),
                arguments("GET", "/p/-/leader", 200),
                arguments("POST", "/p/-/healthy", 401),
                arguments("GET", "/-/healthy", 401),
                arguments("GET", "/p/-/healthy/../metrics", 401),
                arguments("GET", "/p/-/quit", 401),
                arguments("GET", "/p/metrics", 401),
                arguments("GET", "/p/api/v1/status", 401));
    }

    @Test
    void returns429AboveRateLimit() throws IOException {
        try (TestServer server = startServer(USERS
                + "rate_limit: {interval: 1h, burst: 2}\n"
                + "http_server_config: {headers: {X-Frame-Options: deny}}\n")) {
            assertThat(server.get("/-/healthy").status()).isEqualTo(401);
            assertThat(server.get("/-/healthy", ALICE).status()).isEqualTo(200);

            Reply reply = server.put(GROUP, "m 1\n", ALICE);

            assertThat(reply.status()).isEqualTo(429);
            assertThat(reply.text()).isEqualTo("Too Many Requests\n");
            assertThat(reply.hasHeader("X-Frame-Options")).isFalse();
        }
    }

    @Test
    void reloadsWebConfigAndKeepsLastValidVersion() throws IOException {
        Path file = Files.writeString(directory.resolve("web.yml"), USERS);
        try (TestServer server = TestServer.builder().webConfig(file).start();
                LogCapture logs = LogCapture.open(Level.WARN, WebConfigFile.class)) {
            assertThat(server.get("/-/healthy", ALICE).status()).isEqualTo(200);

            Files.writeString(file, USERS.replace("alice", "carol"));
            await().until(() -> server.get("/-/healthy", ALICE).status() == 401);
            assertThat(server.get("/-/healthy", basicAuthHeader("carol:secret")).status())
                    .isEqualTo(200);

            Files.writeString(file, USERS + "unknown: 1\n");
            await().until(() -> logs.events().toString().contains("keeps the last valid one"));
            assertThat(server.put(GROUP, "m 1\n", basicAuthHeader("carol:secret"))
                            .status())
                    .isEqualTo(200);
            assertThat(server.put(GROUP, "m 1\n", ALICE).status()).isEqualTo(401);

            Files.writeString(file, USERS);
            await().until(() -> server.get("/-/healthy", ALICE).status() == 200);

            Files.writeString(file, "");
            await().until(() -> logs.events().toString().contains("no users any more"));
            assertThat(server.put(GROUP, "m 1\n", ALICE).status()).isEqualTo(200);
            assertThat(server.put(GROUP, "m 1\n").status()).isEqualTo(401);
            await().untilAsserted(() -> assertThat(logs.events())
                    .filteredOn(event -> !event.getLoggerName().endsWith("FailedLogins"))
                    .hasSize(2)
                    .allSatisfy(event -> assertThat(event.getLevel()).isEqualTo(Level.ERROR))
                    .extracting(Object::toString)
                    .noneMatch(text -> text.contains(HASH) || text.contains("secret")));
        }
    }

    private static String basicAuthHeader(String credentials) {
        return "Authorization: Basic "
                + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8));
    }

    private TestServer startServer(String config) throws IOException {
        return TestServer.builder()
                .webConfig(Files.writeString(directory.resolve("web.yml"), config))
                .start();
    }
}
