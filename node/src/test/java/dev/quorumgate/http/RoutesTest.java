package dev.quorumgate.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.quorumgate.cluster.log.ReadUnavailableException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies the response to each combination of path and HTTP method. The expected behavior was recorded from
 * Pushgateway 1.11.2.
 */
class RoutesTest extends SharedServer {
    private static final List<String> METHODS =
            List.of("GET", "HEAD", "PUT", "POST", "DELETE", "OPTIONS", "PATCH", "TRACE", "get", "BEFORE");

    @AfterEach
    void resetReadinessAndLeadership() {
        server.readiness.markReady();
        server.leadership = () -> CompletableFuture.completedFuture(true);
    }

    /** The last column lists the expected status code for each HTTP method in {@link #METHODS}, in order. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            /                               | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /status                         | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /cluster                        | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /static/page.css                | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /metrics                        | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /-/healthy                      | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /-/ready                        | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /-/leader                       | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /api/v1/status                  | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /api/v1/metrics                 | GET, OPTIONS               | 200 200 405 405 405 200 405 405 405 405
            /api/v1/admin/wipe              |                            | 404 404 404 404 404 200 404 404 404 404
            /api/v1/                        |                            | 404 404 404 404 404 200 404 404 404 404
            /api/v1                         |                            | 404 404 404 404 404 404 404 404 404 404
            /metrics/job/a                  | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics/job/a/                 | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics/job/a/b/c              | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics/job/a/b                | DELETE, OPTIONS, POST, PUT | 405 405 400 400 400 200 405 405 405 405
            /metrics/job@base64/YQ          | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics/job@base64/YQ/b/c      | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            //metrics/job/a                 | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            ///metrics/job/a                | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /%2Fmetrics/job/a               | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics%2Fjob%2Fa              | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /m%65trics/job/a                | DELETE, OPTIONS, POST, PUT | 405 405 200 200 202 200 405 405 405 405
            /metrics/job                    |                            | 404 404 404 404 404 404 404 404 404 404
            /metrics/jobs/a                 |                            | 404 404 404 404 404 404 404 404 404 404
            /metrics/job@base65/a           |                            | 404 404 404 404 404 404 404 404 404 404
            /metrics//job/a                 |                            | 404 404 404 404 404 404 404 404 404 404
            /x/metrics/job/a                |                            | 404 404 404 404 404 404 404 404 404 404
            /Metrics                        |                            | 404 404 404 404 404 404 404 404 404 404
            /debug/pprof/                   |                            | 404 404 404 404 404 404 404 404 404 404
            /favicon.ico                    |                            | 404 404 404 404 404 404 404 404 404 404
            """)
    void returnsExpectedStatusForEachPathAndMethod(String path, String allow, String statuses) throws IOException {
        String[] expected = statuses.split(" ", -1);

        for (int i = 0; i < METHODS.size(); i++) {
            String method = METHODS.get(i);
            Reply reply = server.request(method, path, "");
            assertThat(reply.status()).as("%s %s", method, path).isEqualTo(Integer.parseInt(expected[i]));
            if (reply.status() == 405
                    || (method.equals("OPTIONS") && reply.status() == 200 && !path.startsWith("/api/v1/"))) {
                assertThat(reply.header("Allow")).isEqualTo(allow);
            } else {
                assertThat(reply.hasHeader("Allow")).isFalse();
            }
            if (reply.status() >= 400) {
                assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
                assertThat(reply.header("X-Content-Type-Options")).isEqualTo("nosniff");
            }
        }
    }

    @Test
    void usesPushgatewayMessagesFor404And405() throws IOException {
        assertThat(server.get("/nope").text()).isEqualTo("404 page not found\n");
        assertThat(server.get("/metrics/job/a").text())
                .isEqualTo("Method Not Allowed\nthe group is shown at GET /api/v2/groups/job/a\n");
        assertThat(server.request("OPTIONS", "/metrics", "").text()).isEmpty();
    }

    static Stream<Arguments> redirects() {
        return Stream.of(
                arguments("/metrics/", "/metrics"),
                arguments("/metrics///", "/metrics"),
                arguments("/-/healthy/", "/-/healthy"),
                arguments("/api/v1/metrics/", "/api/v1/metrics"),
                arguments("/metrics/?collect[]=pushed&x=%20", "/metrics?collect[]=pushed&x=%20"));
    }

    @ParameterizedTest(name = "GET {0}")
    @MethodSource("redirects")
    void redirectsGetToPathWithoutTrailingSlash(String target, String location) throws IOException {
        Reply reply = server.get(target);

        assertThat(reply.status()).isEqualTo(301);
        assertThat(reply.header("Location")).isEqualTo(location);
        assertThat(reply.body()).isEmpty();
        for (String method : List.of("PUT", "POST", "DELETE")) {
            assertThat(server.request(method, target, "").status()).as(method).isEqualTo(404);
        }
    }

    @Test
    void returns414InsteadOfRedirectingLongQuery() throws IOException {
        Reply reply = server.get("/metrics/?" + "a".repeat(100_000));

        assertThat(reply.status()).isEqualTo(414);
        assertThat(reply.text()).isEqualTo("the query has more than 4096 bytes, too many for a redirect to /metrics\n");
    }

    @Test
    void headResponseMatchesGetWithoutBody() throws IOException {
        server.put("/metrics/job/a", "m 1\n");

        try (RawConnection connection = server.connect()) {
            for (String path : List.of("/metrics", "/-/healthy", "/", "/nope")) {
                Reply head =
                        connection.send(RawConnection.requestHead("HEAD", path)).receiveHeadResponse();
                Reply get =
                        connection.send(RawConnection.requestHead("GET", path)).receive();
                assertThat(head.statusLine()).isEqualTo(get.statusLine());
                assertThat(head.header("Content-Type")).isEqualTo(get.header("Content-Type"));
                assertThat(head.header("Content-Length")).as(path).isEqualTo(get.header("Content-Length"));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/status", "/a//b", "/a/*", "/.a/:b/~c"})
    void servesScrapesAtAnyTelemetryPath(String path) throws IOException {
        try (TestServer customServer = TestServer.builder().telemetryPath(path).start()) {
            assertThat(customServer.get(path).text()).contains("# TYPE pushgateway_build_info gauge");
            assertThat(customServer.get("/a/c").status()).isEqualTo(404);
        }
    }

    @Test
    void telemetryPathAppliesToScrapesButNotPushes() throws IOException {
        try (TestServer customServer =
                TestServer.builder().telemetryPath("/telemetry").start()) {
            assertThat(customServer.get("/telemetry").status()).isEqualTo(200);
            assertThat(customServer.get("/telemetry/").header("Location")).isEqualTo("/telemetry");
            assertThat(customServer.get("/metrics").status()).isEqualTo(404);
            assertThat(customServer.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
            assertThat(customServer.put("/telemetry/job/a", "m 1\n").status()).isEqualTo(404);
        }
    }

    @ParameterizedTest(name = "GET {0}")
    @CsvSource(delimiter = '|', textBlock = """
            /pg/metrics                | 200
            /pg/                       | 200
            /pg/-/ready                | 200
            //pg/metrics               | 200
            /pg//metrics               | 200
            /%70g/metrics              | 200
            /pg/metrics/job/a          | 405
            /                          | 404
            /metrics                   | 404
            /metrics/job/a             | 404
            /-/healthy                 | 404
            /pgx/metrics               | 404
            /pg/pg/metrics             | 404
            """)
    void servesOnlyPathsUnderRoutePrefix(String path, int status) throws IOException {
        try (TestServer prefixed = TestServer.builder().routePrefix("/pg").start()) {
            assertThat(prefixed.get(path).status()).isEqualTo(status);
        }
    }

    @Test
    void addsRoutePrefixToLinksAndRedirects() throws IOException {
        try (TestServer prefixed = TestServer.builder().routePrefix("/pg").start()) {
            assertThat(prefixed.get("/pg").header("Location")).isEqualTo("/pg/");
            assertThat(prefixed.get("/pg?a=b").header("Location")).isEqualTo("/pg/?a=b");
            assertThat(prefixed.get("/pg/metrics/").header("Location")).isEqualTo("/pg/metrics");
            assertThat(prefixed.get("/pg/").text()).contains("@- http://test/pg/metrics/job/some_job<");
            assertThat(prefixed.put("/pg/metrics/job/a", "m 1\n").status()).isEqualTo(200);
            assertThat(prefixed.put("/pg//metrics/job/a", "m 1\n").status()).isEqualTo(200);
        }
    }

    /** Covers reverse proxies that strip the external URL's path, keep the path, or prepend a different path. */
    @ParameterizedTest(name = "{0} with the prefix \"{1}\"")
    @CsvSource(
            delimiter = '|',
            value = {
                "https://x/pg | ''   | https://x/pg",
                "https://x/pg | /pg  | https://x/pg",
                "http://x:80  | /a/b | http://x:80",
                "''           | /a/b | http://test/a/b",
                "''           | ''   | http://test",
            })
    void linksUseExternalUrl(String externalUrl, String prefix, String base) throws IOException {
        try (TestServer proxied = TestServer.builder()
                .externalUrl(externalUrl)
                .routePrefix(prefix)
                .start()) {
            assertThat(proxied.get(prefix + "/").text()).contains("@- " + base + "/metrics/job/some_job<");
        }
    }

    @Test
    void isHealthyButNotReadyWithoutQuorum() throws IOException {
        server.log.failReads(new ReadUnavailableException("n2 and n3 do not answer"));

        assertThat(server.get("/-/healthy").text()).isEqualTo("OK");
        assertUnavailable(server.get("/-/ready"), "n2 and n3 do not answer\n");

        server.log.stopFailingReads();
        assertThat(server.get("/-/ready").text()).isEqualTo("OK");
    }

    @Test
    void isNotReadyIfQuorumConfirmationTimesOut() throws IOException {
        server.log.holdCommandsAndReads();

        Reply reply = server.get("/-/ready");

        assertUnavailable(reply, "no majority has confirmed within 1000 ms that this node is up to date\n");
        server.log.release();
    }

    @Test
    void isNeitherReadyNorLeaderDuringStartup() throws IOException {
        server.readiness.markNotReady("this node waits for n2");

        assertThat(server.get("/-/healthy").status()).isEqualTo(200);
        assertUnavailable(server.get("/-/ready"), "this node waits for n2\n");
        assertUnavailable(server.get("/-/leader"), "this node waits for n2\n");
    }

    @Test
    void isUnhealthyAfterPermanentFailure() throws IOException {
        try (TestServer broken = TestServer.builder().start()) {
            broken.readiness.markUnhealthy("the disk is gone");

            for (String path : List.of("/-/healthy", "/-/ready", "/-/leader")) {
                assertUnavailable(broken.get(path), "the disk is gone\n");
            }
        }
    }

    @Test
    void reportsLeaderOnlyIfQuorumConfirms() throws IOException {
        assertThat(server.get("/-/leader").text()).isEqualTo("OK");

        server.leadership = () -> CompletableFuture.completedFuture(false);
        assertUnavailable(server.get("/-/leader"), "this node is not the leader\n");

        server.leadership = () -> CompletableFuture.failedFuture(new ReadUnavailableException("n2 does not answer"));
        assertUnavailable(server.get("/-/leader"), "n2 does not answer\n");

        server.leadership = CompletableFuture::new;
        assertUnavailable(
                server.get("/-/leader"), "no majority has confirmed within 1000 ms that this node is the leader\n");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            /metrics                      | 405 | a push goes to /metrics/job/JOB, then /NAME/VALUE for each further label
            /                             | 405 | a push goes to /metrics/job/JOB, then /NAME/VALUE for each further label
            /metrics/instance/a           | 404 | a push needs a job: /metrics/job/JOB/instance/a
            /metrics/metrics/job/a        | 404 | did you mean /metrics/job/a?
            /metrics/team/x/job/a         | 404 | did you mean /metrics/job/a/team/x?
            /job/a%2Fb/instance/c         | 404 | did you mean /metrics/job/a%2Fb/instance/c?
            /metrics//job/a               | 404 | did you mean /metrics/job/a?
            /api/v1/write                 | 404 | remote write is not supported; text goes to /metrics/job/JOB, then /NAME/VALUE for each further label
            """)
    void pushToWrongPathReturnsHintWithCorrectPath(String path, int status, String hint) throws IOException {
        Reply reply = server.post(path, "m 1\n");

        assertThat(reply.status()).isEqualTo(status);
        assertThat(reply.text().lines().skip(1)).containsExactly(hint);
    }

    @Test
    void omitsPushHintForUnrelatedRequests() throws IOException {
        for (String path : List.of("/-/healthy", "/api/v1/admin/wipe", "/static/page.css")) {
            assertThat(server.post(path, "").text().lines()).as(path).hasSize(1);
        }
        assertThat(server.delete("/metrics").text().lines()).hasSize(1);
    }

    private static void assertUnavailable(Reply reply, String message) {
        assertThat(reply.status()).isEqualTo(503);
        assertThat(reply.text()).isEqualTo(message);
    }
}
