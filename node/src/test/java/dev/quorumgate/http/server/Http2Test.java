package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.Http2Client;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: HTTP/2 requests on one connection do not interfere with each other.
 *
 * <p>Method: a client opens several streams, and cancels or stalls some of them.
 */
@Tag("slow")
class Http2Test {
    private static final String GROUP = "/metrics/job/a";

    @TempDir
    private Path directory;

    @Test
    void cancelledStreamDoesNotAffectOtherStreams() throws Exception {
        try (TestServer server = start(TestServer.builder());
                Http2Client client = new Http2Client(server);
                LogCapture logs = LogCapture.open()) {
            Http2Client.Exchange unaffected = client.startRequest("PUT", GROUP, true);
            unaffected.send("m 1\n", false);
            Http2Client.Exchange cancelled = client.startRequest("PUT", "/metrics/job/b", true);
            cancelled.send("m 1\n", false);
            await().until(() -> server.bodies.memory().awaitingClientCount() == 2);
            cancelled.cancel();
            await().until(() -> server.bodies.memory().awaitingClientCount() == 1);

            unaffected.send("n 2\n", true);
            assertThat(unaffected.awaitStatus()).isEqualTo(200);
            assertThat(client.startRequest("GET", "/-/healthy", false).awaitStatus())
                    .isEqualTo(200);
            assertThat(logs.events()).isEmpty();
            assertThat(server.log.commands()).hasSize(1);
        }
    }

    @Test
    void chargesLongHeadersToTheirBudget() throws Exception {
        String longPath = "/-/healthy?" + "a".repeat(20_000);
        try (TestServer server = start(TestServer.builder());
                Http2Client client = new Http2Client(server)) {
            assertThat(client.startRequest("GET", longPath, false).awaitStatus())
                    .isEqualTo(200);
            server.exhaustHeaderMemory();

            assertThat(client.startRequest("GET", longPath, false).awaitStatus())
                    .isEqualTo(503);
            assertThat(client.startRequest("GET", "/-/healthy", false).awaitStatus())
                    .isEqualTo(200);
        }
    }

    @Test
    void pausedStreamsDoNotBlockActiveStream() throws Exception {
        try (TestServer server =
                        start(TestServer.builder().inboundBodyMemory(1).slowBodyThreshold(Duration.ofDays(1)));
                Http2Client client = new Http2Client(server)) {
            List<Http2Client.Exchange> pushes = new ArrayList<>();
            for (int i = 0; i < 30; i++) {
                pushes.add(client.startRequest("PUT", GROUP, true));
            }
            await().until(() -> server.bodies.memory().pausedCount() == 29);

            pushes.forEach(push -> push.send("#".repeat(200_000) + "\n", true));

            for (Http2Client.Exchange push : pushes) {
                assertThat(push.awaitStatus()).isEqualTo(200);
            }
        }
    }

    @ParameterizedTest(name = "{0} {1}, connection closed: {4}")
    @CsvSource({
        "PUT, /metrics/job/a, push, 503, false",
        "PUT, /metrics/job/a, push, 503, true",
        "DELETE, /metrics/job/a, delete, 503, false",
        "GET, /api/v2/groups, api/v2/groups, 200, false",
        "GET, /api/v1/metrics, api/v1/metrics, 200, true"
    })
    @SuppressWarnings("try") // the client closes its connection early
    void countsCancelledPendingRequestWithoutLoggingError(
            String method, String path, String handler, int status, boolean closes) throws Exception {
        try (TestServer server = start(TestServer.builder().lateRequestThreshold(Duration.ZERO));
                Http2Client client = new Http2Client(server);
                LogCapture logs = LogCapture.open()) {
            server.log.holdCommandsAndReads();
            Http2Client.Exchange request = client.startRequest(method, path, false);
            await().until(() -> server.log.pendingCount() == 1);
            if (closes) {
                client.close();
                await().until(() -> server.connectionCount() == 0);
            } else {
                request.cancel();
                assertThat(client.startRequest("GET", "/-/healthy", false).awaitStatus())
                        .isEqualTo(200);
            }
            server.log.release();

            await().untilAsserted(() -> assertThat(scrapeNodeMetrics(server))
                    .contains("pushgateway_http_requests_total{code=\"" + status + "\",handler=\"" + handler + "\""));
            assertThat(server.refusals.entries()).hasSize(method.equals("PUT") ? 1 : 0);
            // The test's TLS client logs a warning that it trusts any certificate.
            assertThat(logs.events()).allMatch(event -> event.getLoggerName().contains("SslContextFactory"));
        }
    }

    private static String scrapeNodeMetrics(TestServer server) throws Exception {
        try (RawConnection connection = RawConnection.openTls(server.port())) {
            return connection
                    .send(RawConnection.requestHead("GET", "/metrics?collect[]=node"))
                    .receive()
                    .text();
        }
    }

    @Test
    void resetsOnlyStreamWithUnreadResponse() throws Exception {
        try (TestServer server = start(TestServer.builder().limitScrapes(1, Duration.ZERO));
                Http2Client client = new Http2Client(server)) {
            Http2Client.Exchange push = client.startRequest("PUT", GROUP, true);
            push.send("m{v=\"" + "x".repeat(900_000) + "\"} 1\n", true); // exceeds the client's window
            assertThat(push.awaitStatus()).isEqualTo(200);
            Http2Client.Exchange stuck = client.startRequest("GET", "/metrics", false);
            assertThat(stuck.awaitStatus()).isEqualTo(200);

            // The first response counts as slow only once the server has filled the client's window.
            await().until(() -> client.startRequest("GET", "/metrics", false).awaitStatus() == 200);

            stuck.awaitReset();
            assertThat(client.startRequest("GET", "/-/healthy", false).awaitStatus())
                    .isEqualTo(200);
        }
    }

    @ParameterizedTest
    @CsvSource({"/-/healthy, 200", "/nope, 404", "/api/v2/status, 200", "/api/v2/openapi.json, 200"})
    void unreadSmallResponsesDoNotBlockThreads(String path, int status) throws Exception {
        try (TestServer server = start(TestServer.builder());
                Http2Client first = new Http2Client(server, 0);
                Http2Client second = new Http2Client(server, 0);
                Http2Client third = new Http2Client(server, 0)) {
            for (Http2Client client : List.of(first, second, third)) {
                for (int i = 0; i < 100; i++) { // in total, more than the thread pool size
                    assertThat(client.startRequest("GET", path, false).awaitStatus())
                            .isEqualTo(status);
                }
            }
        }
    }

    /** curl 7.88 resets finished streams. By default, Jetty allows only 128 resets per second. */
    @Test
    void keepsConnectionWhenClientResetsFinishedStreams() throws Exception {
        try (TestServer server = start(TestServer.builder());
                Http2Client client = new Http2Client(server)) {
            List<Http2Client.Exchange> finished = new ArrayList<>();
            for (int i = 0; i < 150; i++) {
                Http2Client.Exchange push = client.startRequest("PUT", GROUP, false);
                assertThat(push.awaitStatus()).isEqualTo(200);
                finished.add(push);
            }

            client.reset(finished);
            client.reset(finished); // simulates the server's reset of a stream with an unread body

            Http2Client.Exchange last = client.startRequest("GET", "/-/healthy", false);
            assertThat(last.awaitStatus()).isEqualTo(200);
            client.reset(Collections.nCopies(150, last));
            assertThat(client.awaitGoAway()).isEqualTo("invalid_rst_stream_frame_rate");
        }
    }

    @Test
    void closesConnectionWhenClientResetsManyInFlightStreams() throws Exception {
        try (TestServer server = start(TestServer.builder());
                Http2Client client = new Http2Client(server)) {
            List<Http2Client.Exchange> inFlight = new ArrayList<>();
            for (int i = 0; i < 100; i++) {
                // Responses to other requests must not exempt these resets from the rate limit.
                assertThat(client.startRequest("PUT", GROUP, false).awaitStatus())
                        .isEqualTo(200);
                Http2Client.Exchange push = client.startRequest("PUT", GROUP, true);
                inFlight.addAll(List.of(push, push));
            }

            client.reset(inFlight);

            assertThat(client.awaitGoAway()).isEqualTo("invalid_rst_stream_frame_rate");
        }
    }

    private TestServer start(TestServer.Builder setup) throws IOException {
        return setup.webConfig(Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("ec")))
                .start();
    }
}
