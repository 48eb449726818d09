package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.config.ListenAddress;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.SharedServer;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.webconfig.WebConfigFile;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests HTTP protocol handling: malformed and unusual requests, and the connection lifecycle. */
@Tag("slow")
class ProtocolTest extends SharedServer {
    private static final String GROUP = "/metrics/job/a";
    private static final String PUSH = RawConnection.requestHead("PUT", GROUP, "Content-Length: 4") + "m 1\n";
    private static final String HEALTHY = RawConnection.requestHead("GET", "/-/healthy");

    static Stream<Arguments> malformedRequests() {
        String push = "PUT /metrics/job/a HTTP/1.1\r\nHost: a\r\n";
        return Stream.of(
                arguments("words", "hello\r\n\r\n", 400, "400 Bad Request: No URI"),
                arguments(
                        "no version",
                        "PUT /metrics/job/a\r\n\r\n",
                        505,
                        "505 HTTP Version Not Supported: HTTP/0.9 not supported"),
                arguments(
                        "a version to come",
                        "GET / HTTP/3.7\r\nHost: a\r\n\r\n",
                        505,
                        "505 HTTP Version Not Supported: Unknown Version"),
                arguments(
                        "a blank in the path",
                        "PUT /metrics/job/a b HTTP/1.1\r\nHost: a\r\n\r\n",
                        400,
                        "400 Bad Request: "),
                arguments(
                        "TLS",
                        "\u0016\u0003\u0001\u0002\u0000\u0001\u0000\u0001",
                        400,
                        "400 Bad Request: Illegal character CNTL=0x16"),
                arguments("no Host", "PUT /metrics/job/a HTTP/1.1\r\n\r\n", 400, "400 Bad Request: No Host"),
                arguments("two hosts", push + "Host: b\r\n\r\n", 400, "400 Bad Request: "),
                arguments(
                        "a host that is none",
                        "GET / HTTP/1.1\r\nHost: <script>\r\n\r\n",
                        400,
                        "400 Bad Request: Bad HostPort"),
                arguments(
                        "a header without a colon",
                        push + "foo\r\n\r\n",
                        400,
                        "400 Bad Request: Illegal character EOL=0xa"),
                arguments(
                        "a blank in a header name",
                        push + "Content-Length : 4\r\n\r\nm 1\n",
                        400,
                        "400 Bad Request: Illegal character SPACE=' '"),
                arguments("a header in two lines", push + "X: a\r\n b\r\n\r\n", 400, "400 Bad Request: "),
                arguments(
                        "two lengths",
                        push + "Content-Length: 4\r\nContent-Length: 5\r\n\r\nm 1\n",
                        400,
                        "400 Bad Request: Multiple Content-Lengths"),
                arguments(
                        "a transfer that is unknown",
                        push + "Transfer-Encoding: gzip\r\n\r\n",
                        400,
                        "400 Bad Request: Bad Transfer-Encoding, chunked not last"),
                arguments(
                        "long headers",
                        push + "X: " + "x".repeat(2 << 20) + "\r\n\r\n",
                        431,
                        "431 Request Header Fields Too Large: request line and headers are limited to 1048576 bytes "
                                + "in total"),
                arguments(
                        "many headers",
                        push + "X: y\r\n".repeat(400_000) + "\r\n",
                        431,
                        "431 Request Header Fields Too Large: request line and headers are limited to 1048576 bytes "
                                + "in total"),
                arguments(
                        "a long path",
                        "PUT /metrics/job/" + "x".repeat(2 << 20) + " HTTP/1.1\r\nHost: a\r\n\r\n",
                        414,
                        "414 URI Too Long: request line and headers are limited to 1048576 bytes in total"));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("malformedRequests")
    void rejectsMalformedRequestInPlainTextAndClosesConnection(String name, String request, int status, String message)
            throws IOException {
        try (RawConnection connection = server.connect()) {
            sendIgnoringErrors(connection, request);

            Reply reply = connection.receive();
            assertThat(reply.status()).isEqualTo(status);
            assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
            assertThat(reply.text()).startsWith(message).endsWith("\n").doesNotContain("<html", "org.", "Exception");
            assertThat(connection.isClosedByServer()).isTrue();
        }
        assertThat(server.log.commands()).isEmpty();
    }

    /**
     * Sends a request and ignores write errors, because the server may respond and close the connection before a long
     * request is fully sent.
     */
    private static void sendIgnoringErrors(RawConnection connection, String request) {
        try {
            connection.send(request);
        } catch (IOException e) {
            // The caller checks the response, which shows whether the server closed early on purpose.
        }
    }

    /**
     * A proxy that honors Content-Length would expect the next request at a different offset, so the connection is not
     * reused.
     */
    @Test
    void prefersChunksToContentLengthAndClosesTheConnection() throws IOException {
        try (RawConnection connection = server.connect()) {
            connection.send(RawConnection.requestHead(
                            "PUT", "/metrics/job/a", "Content-Length: 3", "Transfer-Encoding: chunked")
                    + "4\r\nm 1\n\r\n0\r\n\r\n");

            assertThat(connection.receive().status()).isEqualTo(200);
            assertThat(connection.isClosedByServer()).isTrue();
        }
        assertThat(server.get("/metrics?collect[]=pushed").text()).contains("m{instance=\"\",job=\"a\"} 1\n");
    }

    @Test
    void respondsToPipelinedRequestsInOrder() throws IOException {
        server.log.holdCommandsAndReads();
        try (RawConnection connection = server.connect()) {
            connection.send(PUSH
                    + HEALTHY
                    + RawConnection.requestHead("GET", "/nope")
                    + RawConnection.requestHead("GET", "/metrics?collect[]=pushed"));
            await().until(() -> server.log.pendingCount() == 1);
            server.log.release();

            assertThat(connection.receive().text()).isEmpty();
            assertThat(connection.receive().text()).isEqualTo("OK");
            assertThat(connection.receive().status()).isEqualTo(404);
            assertThat(connection.receive().text()).contains("m{instance=\"\",job=\"a\"} 1\n");
        }
    }

    @Test
    void supportsHttp10Clients() throws IOException {
        try (RawConnection connection = server.connect()) {
            connection.send("PUT /metrics/job/a HTTP/1.0\r\nContent-Length: 4\r\n\r\nm 1\n");
            assertThat(connection.receive().status()).isEqualTo(200);
            assertThat(connection.isClosedByServer()).isTrue();
        }
        try (RawConnection connection = server.connect()) {
            for (int i = 0; i < 2; i++) {
                connection.send("GET /group?job=a HTTP/1.0\r\nConnection: keep-alive\r\n\r\n");
                // Without a Host header, the server uses the address that the client connected to.
                assertThat(connection.receive().text())
                        .contains("http://127.0.0.1:" + server.port() + "/metrics/job/a<");
            }
            // HTTP/1.0 has no chunked encoding, so closing the connection ends the response.
            connection.send("GET /metrics?collect[]=pushed HTTP/1.0\r\n\r\n");
            Reply scrape = connection.receive();
            assertThat(scrape.hasHeader("Transfer-Encoding")).isFalse();
            assertThat(scrape.text()).contains("m{instance=\"\",job=\"a\"} 1\n").endsWith("\n");
        }
    }

    @Test
    void acceptsAsteriskTargetOnlyForOptions() throws IOException {
        Reply reply = server.request("OPTIONS", "*", "");

        assertThat(reply.status()).isEqualTo(200);
        assertThat(reply.header("Content-Length")).isEqualTo("0");
        assertThat(server.request("GET", "*", "").status()).isEqualTo(400);
    }

    @Test
    void ignoresMethodOverridesAndSessions() throws IOException {
        Reply reply = server.get(GROUP, "X-HTTP-Method-Override: DELETE", "Cookie: JSESSIONID=a; =; ,");

        assertThat(reply.status()).isEqualTo(405);
        assertThat(reply.hasHeader("Set-Cookie")).isFalse();
        assertThat(server.get("/-/healthy").hasHeader("Server")).isFalse();
    }

    /** A request path can be a megabyte long, so caching paths could fill the heap. */
    @Test
    void doesNotRetainPathsOfCompletedRequests() throws IOException {
        List<WeakReference<String>> paths = new CopyOnWriteArrayList<>();
        try (HttpServer recording = server.serveWithExtraRoute(
                "/long/*", ctx -> paths.add(new WeakReference<>(ctx.req().getPathInfo())))) {
            for (String path : List.of("/long/first", "/long/second")) {
                try (RawConnection connection =
                        RawConnection.open(recording.addresses().get(0).port())) {
                    assertThat(connection
                                    .send(RawConnection.requestHead("GET", path))
                                    .receive()
                                    .status())
                            .isEqualTo(200);
                }
            }

            await().until(() -> {
                System.gc();
                return paths.get(0).get() == null;
            });
        }
    }

    @Test
    void ignoresProtocolUpgrades() throws IOException {
        Reply reply =
                server.get("/-/healthy", "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c", "HTTP2-Settings: ");

        assertThat(reply.statusLine()).isEqualTo("HTTP/1.1 200 OK");
    }

    @Test
    void formatsIpv6ClientAddressInBrackets() throws IOException {
        byte[] address = new byte[16];
        address[15] = 1;
        InetAddress loopback = InetAddress.getByAddress(address);

        try (TestServer ipv6Server = TestServer.builder().host("::1").start();
                RawConnection connection = RawConnection.open(new InetSocketAddress(loopback, ipv6Server.port()))) {
            connection.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 6") + "m 1 5\n");
            assertThat(connection.receive().status()).isEqualTo(400);

            assertThat(ipv6Server.log.commands())
                    .singleElement()
                    .isInstanceOfSatisfying(
                            Command.RecordFailure.class,
                            failure -> assertThat(failure.source()).matches("\\[::1]:\\d+|\\[0:0:0:0:0:0:0:1]:\\d+"));
        }
    }

    @Test
    void shutdownFinishesInFlightRequestsAndRejectsNewConnections() throws Exception {
        TestServer stopping = TestServer.builder().start();
        int port = stopping.port();
        stopping.log.holdCommandsAndReads();
        try (RawConnection idle = stopping.connect();
                RawConnection push = stopping.connect();
                RawConnection scrape = stopping.connect()) {
            assertThat(idle.send(HEALTHY).receive().status()).isEqualTo(200);
            push.send(PUSH);
            await().until(() -> stopping.log.pendingCount() == 1);
            scrape.send(RawConnection.requestHead("GET", "/metrics?collect[]=pushed"));
            await().until(() -> stopping.log.pendingCount() == 2);

            CompletableFuture<Void> stopped = CompletableFuture.runAsync(stopping::stop);
            await().untilAsserted(() ->
                    assertThatThrownBy(() -> RawConnection.open(port)).isInstanceOf(ConnectException.class));
            assertThat(stopped).isNotDone();
            stopping.log.release();

            assertThat(push.receive().status()).isEqualTo(200);
            assertThat(scrape.receive().text()).contains("m{instance=\"\",job=\"a\"} 1\n");
            assertThat(push.isClosedByServer()).isTrue();
            assertThat(idle.isClosedByServer()).isTrue();
            stopped.get();
        }
        stopping.close();
    }

    @Test
    void toleratesAClientThatDisconnectsDuringAScrape() throws IOException {
        for (int i = 0; i < 16; i++) {
            // The total exceeds the socket buffers, so that the server is still writing at the disconnect.
            server.put(GROUP + "/i/" + i, "m{v=\"" + "x".repeat(900_000) + "\"} 1\n");
        }
        try (LogCapture logs = LogCapture.open(Level.DEBUG, RequestFailureHandler.class);
                RawConnection narrow = RawConnection.openWithSmallBuffer(server.port())) {
            narrow.send(RawConnection.requestHead("GET", "/metrics?collect[]=pushed"));
            narrow.reset();

            await().until(() -> !logs.events().isEmpty());
            assertThat(logs.events()).singleElement().satisfies(event -> {
                assertThat(event.getLevel()).isEqualTo(Level.DEBUG);
                assertThat(event.getFormattedMessage()).startsWith("the client at ");
            });
        }
        assertThat(server.get("/-/healthy").status()).isEqualTo(200);
    }

    @Test
    void toleratesAClientThatDisconnectsBeforeTheResponse() throws IOException {
        // On a busy machine, the push would otherwise count as late, and be dropped.
        try (TestServer patient = TestServer.builder()
                        .pauseDetector(new PauseDetector(() -> new SuspendAwareInstant(0, 0)))
                        .lateRequestThreshold(Duration.ofHours(1))
                        .start();
                LogCapture logs = LogCapture.open()) {
            patient.log.holdCommandsAndReads();
            try (RawConnection connection = patient.connect()) {
                connection.send(PUSH);
                await().until(() -> patient.log.pendingCount() == 1);
                connection.reset();
            }
            patient.log.release();

            await().untilAsserted(() ->
                    assertThat(patient.get("/metrics").text()).contains("m{instance=\"\",job=\"a\"} 1\n"));
            assertThat(logs.events()).isEmpty();
        }
    }

    /** This test waits for the full shutdown timeout of 20 seconds. */
    @Tag("long")
    @Test
    void abortsRequestsAfterShutdownTimeout() throws IOException {
        TestServer stopping = TestServer.builder().start();
        stopping.log.holdCommandsAndReads();
        try (LogCapture logs = LogCapture.open();
                RawConnection push = stopping.connect()) {
            push.send(PUSH);
            await().until(() -> stopping.log.pendingCount() == 1);

            stopping.stop();

            assertThat(logs.events())
                    .extracting(ILoggingEvent::getFormattedMessage)
                    .contains("HTTP server stopped; requests that took longer than 20 s were aborted");
        } finally {
            stopping.log.release();
            stopping.close();
        }
    }

    @Test
    void closesConnectionsThatStallDuringRequest() throws IOException {
        try (LogCapture logs = LogCapture.open();
                TestServer impatient = TestServer.builder()
                        .idleTimeout(Duration.ofSeconds(3))
                        .minBodyRate(Duration.ofSeconds(4), 1 << 30)
                        .start();
                RawConnection head = impatient.connect();
                RawConnection body = impatient.connect()) {
            head.send("PUT /metrics/job/a HTTP/1.1\r\nHost:");
            body.send(RawConnection.requestHead("PUT", GROUP, "Content-Length: 100") + "m 1\n");

            Reply reply = body.receive();
            assertThat(reply.status()).isEqualTo(408);
            assertThat(reply.text()).isEqualTo("the body arrived too slowly; nothing was stored\n");
            assertThat(body.isClosedByServer()).isTrue();
            assertThat(head.isClosedByServer()).isTrue();
            assertThat(impatient.log.commands()).isEmpty();
            assertThat(logs.events()).isEmpty();
        }
    }

    @Test
    void requestWaitingForRaftLogSurvivesIdleTimeout() throws IOException {
        try (TestServer impatient =
                        TestServer.builder().idleTimeout(Duration.ofSeconds(3)).start();
                RawConnection push = impatient.connect()) {
            impatient.log.holdCommandsAndReads();
            push.send(PUSH);
            await().until(() -> impatient.log.pendingCount() == 1);
            awaitIdleTimeout(impatient);
            awaitIdleTimeout(impatient);
            impatient.log.release();

            assertThat(push.receive().status()).isEqualTo(200);
        }
    }

    @Test
    void keepsConnectionsOpenBetweenRequests() throws IOException {
        try (TestServer impatient =
                        TestServer.builder().idleTimeout(Duration.ofSeconds(1)).start();
                RawConnection unused = impatient.connect();
                RawConnection client = impatient.connect()) {
            client.send(PUSH);
            assertThat(client.receive().status()).isEqualTo(200);

            awaitIdleTimeout(impatient);
            awaitIdleTimeout(impatient);

            for (RawConnection connection : List.of(client, unused)) {
                connection.send(PUSH);
                assertThat(connection.receive().status()).isEqualTo(200);
            }
        }
    }

    @Test
    void disablesKeepAliveWhenTooManyConnectionsAreOpen() throws IOException {
        try (TestServer crowded = TestServer.builder()
                        .idleTimeout(Duration.ofSeconds(1))
                        .keepAliveConnectionsMax(1)
                        .start();
                RawConnection unused = crowded.connect();
                RawConnection client = crowded.connect()) {
            Reply reply = client.send(PUSH).receive();

            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.header("Connection")).isEqualTo("close");
            assertThat(client.isClosedByServer()).isTrue();
            assertThat(unused.isClosedByServer()).isTrue();
        }
    }

    @Test
    void closesConnectionAfterRequestWithLongHeaders() throws IOException {
        try (RawConnection client = server.connect()) {
            Reply reply = client.send(RawConnection.requestHead("GET", "/-/healthy", "Cookie: " + "x".repeat(5000)))
                    .receive();

            assertThat(reply.status()).isEqualTo(200);
            assertThat(reply.header("Connection")).isEqualTo("close");
        }
    }

    @Test
    void closesLingeringConnectionAfterFinalResponse() throws IOException {
        try (TestServer impatient =
                        TestServer.builder().idleTimeout(Duration.ofSeconds(1)).start();
                RawConnection client = impatient.connect()) {
            client.send(RawConnection.requestHead("GET", "/-/healthy", "Connection: close"));
            assertThat(client.receive().status()).isEqualTo(200);

            await().until(() -> impatient.connectionCount() == 0);
        }
    }

    /**
     * Waits for one idle timeout, by opening a new connection that stalls in mid-request until the server closes it.
     */
    private static void awaitIdleTimeout(TestServer server) throws IOException {
        try (RawConnection head = server.connect()) {
            head.send("PUT /metrics/job/a HTTP/1.1\r\nHost:");
            assertThat(head.isClosedByServer()).isTrue();
        }
    }

    @Test
    void suggestsRemedyWhenPortIsInUse() throws IOException {
        WebConfigFile noConfig = WebConfigFile.open(Optional.empty());
        NodeConfig.Web web = NodeConfig.Web.withDefaults(List.of(new ListenAddress("localhost", server.port())));
        assertThatThrownBy(() -> HttpServer.start(
                        noRoutes -> {}, web, noConfig, ServerLimits.of(HeapBudgets.ofThisProcess(), 1 << 20, false)))
                .isInstanceOf(IOException.class)
                .hasMessageMatching(
                        "--web.listen-address: cannot listen on \\[localhost:\\d+]: .*; stop the process that"
                                + " uses the port, or choose another address, for example with "
                                + "--web\\.listen-address=localhost:\\d+\\. If a"
                                + " Pushgateway uses it, 'quorumgate import http://localhost:\\d+' can then "
                                + "copy its groups");
    }

    @Test
    void rejectsLongHeadersWhileHeaderMemoryIsExhausted() throws Exception {
        String partialRequest = "PUT /metrics/job/a HTTP/1.1\r\nHost: a\r\nX: " + "x".repeat(1_000_000);
        String header = "X: " + "x".repeat(400_000);
        try (TestServer dedicated = TestServer.builder().start()) {
            List<RawConnection> slow = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                slow.add(dedicated.connect().send(partialRequest));
            }
            await().until(() -> dedicated.headers.usedBytes() > 15_800_000);

            Reply refused = dedicated.put("/metrics/job/a", "m 1\n", header);
            assertThat(refused.status()).isEqualTo(503);
            assertThat(refused.text()).contains("memory reserved for long headers");
            assertThat(dedicated.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);

            for (RawConnection connection : slow) {
                connection.close();
            }
            await().until(() -> dedicated.headers.usedBytes() == 0);
            assertThat(dedicated.put("/metrics/job/a", "m 1\n", header).status())
                    .isEqualTo(200);
        }
    }
}
