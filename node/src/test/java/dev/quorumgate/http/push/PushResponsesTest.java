package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import ch.qos.logback.classic.Level;
import dev.quorumgate.cluster.log.CommandTooLargeException;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.server.HttpServer;
import java.io.EOFException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the responses and log lines of push requests, mainly when replication fails or an internal error occurs. */
class PushResponsesTest {
    private static final String GROUP = "/metrics/job/a";
    private static final String SECRET = "do not tell";

    private TestServer server;
    private LogCapture logs;

    @BeforeEach
    void start() throws IOException {
        server = TestServer.builder().start();
        logs = LogCapture.open();
    }

    @AfterEach
    void stop() {
        logs.close();
        server.close();
    }

    @Test
    void acceptedPushReturnsEmpty200() throws IOException {
        Reply reply = server.put(GROUP, "m 1\n");

        assertThat(reply.statusLine()).isEqualTo("HTTP/1.1 200 OK");
        assertThat(reply.headers().stream().map(Reply.Header::name))
                .containsExactlyInAnyOrder("Date", "Content-Length");
        assertThat(reply.body()).isEmpty();
    }

    static Stream<Arguments> appendFailures() {
        return Stream.of(
                arguments(
                        new NotAppendedException("no leader for 15s"),
                        503,
                        "1",
                        "not stored, it is safe to send it again: no leader for 15s\n"),
                arguments(
                        new StoreFullException("the disk of n1 is nearly full"),
                        507,
                        "10",
                        "not stored: the disk of n1 is nearly full\n"),
                arguments(
                        new OutcomeUnknownException("no response from n2"),
                        504,
                        "",
                        "may or may not have been stored: no response from n2\n"),
                arguments(
                        new CommandTooLargeException("9 bytes, 8 are possible"),
                        413,
                        "",
                        "the push is too large: 9 bytes, 8 are possible; push less at a time, or raise"
                                + " --push.max-body-size\n"));
    }

    @ParameterizedTest(name = "{1} {3}")
    @MethodSource("appendFailures")
    void appendFailureResponseShowsWhetherRetryIsSafe(
            RuntimeException failure, int status, String retryAfter, String message) throws IOException {
        for (RuntimeException wrapped : List.of(failure, new CompletionException(failure))) {
            server.log.failAppends(wrapped);
            for (Reply reply : List.of(server.put(GROUP, "m 1\n"), server.post(GROUP, "m 1\n"), server.delete(GROUP))) {
                assertThat(reply.status()).isEqualTo(status);
                assertThat(reply.header("Retry-After")).isEqualTo(retryAfter);
                assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
                assertThat(reply.text()).isEqualTo(message);
            }
        }
        assertThat(logs.events())
                .as("audit lines of deletions")
                .hasSize(status == 504 ? 2 : 0)
                .allMatch(event -> event.getKeyValuePairs().toString().contains("result=\"unknown\""));
    }

    @Test
    void errorWithIdempotencyKeyRefersOnlyToCurrentAttempt() throws IOException {
        server.log.failAppends(new NotAppendedException("no leader"));

        assertThat(server.put(GROUP, "m 1\n", "Idempotency-Key: k").text()).startsWith("not stored by this attempt");
    }

    @Test
    void returns503WithoutLeaderEvenIfConsistencyCheckIsOff() throws IOException {
        try (TestServer unchecked =
                TestServer.builder().disableConsistencyCheck().start()) {
            unchecked.log.failAppends(new NotAppendedException("no leader"));

            assertThat(unchecked.put(GROUP, "m 1\n").status()).isEqualTo(503);
        }
    }

    @Test
    void countsResponsesAndReasonsOfRefusedPushes() throws IOException {
        server.put(GROUP, "m 1\n");
        server.put(GROUP, "m\n");
        server.put(GROUP, "m 1 5\n");
        server.put(GROUP + "/x", "m 1\n");
        server.delete(GROUP + "/x");
        server.get("/metrics?collect[]=x");
        server.log.failAppends(new NotAppendedException("no leader"));
        server.post(GROUP, "m 1\n");
        server.delete(GROUP);

        // The response may arrive before the counter is updated.
        await().untilAsserted(() -> assertThat(
                        server.get("/metrics?collect[]=node").text().lines())
                .filteredOn(line -> line.startsWith("pushgateway_http_requests_total")
                        || line.startsWith("quorumgate_pushes_refused_total"))
                .containsExactlyInAnyOrder(
                        "pushgateway_http_requests_total{code=\"200\",handler=\"push\",method=\"put\"} 1",
                        "pushgateway_http_requests_total{code=\"400\",handler=\"push\",method=\"put\"} 3",
                        "pushgateway_http_requests_total{code=\"400\",handler=\"delete\",method=\"delete\"} 1",
                        "pushgateway_http_requests_total{code=\"503\",handler=\"push\",method=\"post\"} 1",
                        "pushgateway_http_requests_total{code=\"503\",handler=\"delete\",method=\"delete\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"malformed\"} 2",
                        "quorumgate_pushes_refused_total{reason=\"inconsistent\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"unavailable\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"limit\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"timeout\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"unknown\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"unauthorized\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"forbidden\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"abandoned\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"no_space\"} 0"));
    }

    @Test
    void logsARefusedPushWithItsSourceAndReason() throws IOException {
        server.put(GROUP, "m 1 5\n");

        assertThat(logs.events()).singleElement().satisfies(event -> {
            assertThat(event.getLevel()).isEqualTo(Level.ERROR);
            assertThat(event.getFormattedMessage())
                    .isEqualTo("pushed metrics are invalid or inconsistent with existing metrics");
            assertThat(event.getKeyValuePairs().toString())
                    .contains("method=\"PUT\"", "source=\"127.0.0.1:", "err=\"pushed metrics must not have timestamps");
        });
    }

    @Test
    void returnsPlainText500OnUnexpectedAppendError() throws IOException {
        server.log.failAppends(new IllegalStateException(SECRET));

        assertInternalError(server.put(GROUP, "m 1\n", "Accept: application/json"));
        await().untilAsserted(() -> assertThat(
                        server.get("/metrics?collect[]=node").text())
                .contains("pushgateway_http_requests_total{code=\"500\",handler=\"push\",method=\"put\"} 1\n"));
    }

    @Test
    void returnsPlainText500OnUnexpectedReadError() throws IOException {
        server.log.failReads(new IllegalStateException(SECRET));

        assertInternalError(server.get("/metrics"));
    }

    @Test
    void errorBeforeFirstByteDiscardsScrapeHeaders() throws IOException {
        server.metrics.registerStoreMetrics(() -> {
            throw new IllegalStateException(SECRET);
        });

        Reply reply = server.get("/metrics", "Accept-Encoding: gzip");

        assertInternalError(reply);
        assertThat(reply.hasHeader("Content-Encoding")).isFalse();
        assertThat(reply.hasHeader("Quorumgate-Node")).isFalse();
    }

    @Test
    void returnsPlainText500WhenHandlerThrows() throws IOException {
        try (HttpServer faulty = server.serveWithExtraRoute("/faulty", ctx -> {
            throw new StackOverflowError(SECRET);
        })) {
            assertInternalError(get(faulty));
        }
    }

    @Test
    void returnsPlainText500WhenFutureSupplierThrows() throws IOException {
        try (HttpServer faulty = server.serveWithExtraRoute(
                "/faulty",
                ctx -> ctx.future(() -> {
                    throw new StackOverflowError(SECRET);
                }))) {
            assertInternalError(get(faulty));
        }
    }

    @Test
    void abortsConnectionOnErrorAfterResponseStarts() throws IOException {
        try (HttpServer faulty = server.serveWithExtraRoute("/faulty", ctx -> {
            ctx.res().getOutputStream().write(new byte[1 << 20]);
            throw new IllegalStateException(SECRET);
        })) {
            // Ending the chunked response normally would make a partial scrape look complete.
            assertThatThrownBy(() -> get(faulty)).isInstanceOf(EOFException.class);
            assertThat(logs.events())
                    .singleElement()
                    .satisfies(event ->
                            assertThat(event.getThrowableProxy().getMessage()).isEqualTo(SECRET));
        }
    }

    private void assertInternalError(Reply reply) {
        assertThat(reply.status()).isEqualTo(500);
        assertThat(reply.header("Content-Type")).isEqualTo("text/plain; charset=utf-8");
        assertThat(reply.text())
                .isEqualTo("internal error; see this node's log for details. It is unknown whether "
                        + "the request had an effect\n");
        assertThat(logs.events()).singleElement().satisfies(event -> {
            assertThat(event.getLevel()).isEqualTo(Level.ERROR);
            assertThat(event.getKeyValuePairs().toString()).contains("method=", "path=", "source=");
            assertThat(event.getThrowableProxy().getStackTraceElementProxyArray())
                    .isNotEmpty();
        });
    }

    private static Reply get(HttpServer faulty) throws IOException {
        try (RawConnection connection =
                RawConnection.open(faulty.addresses().get(0).port())) {
            return connection.send(RawConnection.requestHead("GET", "/faulty")).receive();
        }
    }
}
