package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.common.concurrent.PauseDetector;
import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.http.Http2Client;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestCertificates;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Goal: a late request (one that has waited too long for the Raft log) is dropped if its client has disconnected, and
 * all other requests get their response.
 *
 * <p>Method: the log blocks requests, which count as late immediately, while their clients send more data, half-close
 * or disconnect.
 */
@Tag("slow")
class ClientDisconnectTest {
    private static final String PUSH = pushRequest("a");
    private static final String NEXT = pushRequest("b");

    @TempDir
    private Path directory;

    /** The transport that carries HTTP/1.1. */
    enum Transport {
        PLAIN,
        TLS
    }

    @ParameterizedTest
    @EnumSource
    void dropsDelayedPushAfterClientDisconnects(Transport transport) throws Exception {
        try (TestServer server = start(transport, withZeroLateThreshold())) {
            try (RawConnection client = connect(transport, server)) {
                sendAndBlockInLog(server, client, PUSH);
                assertThat(server.log.abandonedCount()).isZero();
            }
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();

            if (transport == Transport.PLAIN) {
                await().untilAsserted(() -> assertThat(
                                server.get("/metrics?collect[]=node").text())
                        .contains("quorumgate_pushes_refused_total{reason=\"abandoned\"} 1\n"));
            }
            assertThat(server.log.latestView().byKey().size()).isZero();
        }
    }

    @ParameterizedTest
    @EnumSource
    void detectsDisconnectAfterPipelinedRequests(Transport transport) throws Exception {
        try (TestServer server = start(transport, withZeroLateThreshold())) {
            try (RawConnection client = connect(transport, server)) {
                sendAndBlockInLog(server, client, PUSH);
                client.send(NEXT);
            }
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();
        }
    }

    @ParameterizedTest
    @EnumSource
    void handlesPipelinedRequestsInOrder(Transport transport) throws Exception {
        String large = RawConnection.requestHead("PUT", "/metrics/job/large", "Content-Length: 100000") + "m 1\n" + "#"
                + "x".repeat(99_994) + "\n"; // exceeds the read-ahead buffer
        try (TestServer server = start(transport, withZeroLateThreshold());
                RawConnection client = connect(transport, server)) {
            sendAndBlockInLog(server, client, PUSH);
            client.send(NEXT);
            assertThat(server.log.abandonedCount()).isZero();
            client.send(large).send(NEXT);
            assertThat(server.log.abandonedCount()).isZero();
            server.log.release();

            for (int i = 0; i < 4; i++) {
                assertThat(client.receive().status()).isEqualTo(200);
            }
            assertThat(client.send(PUSH).receive().status()).isEqualTo(200);
            assertThat(server.log.commandKeys())
                    .extracting(key -> key.job())
                    .containsExactly("a", "b", "large", "b", "a");
        }
    }

    /** The body of a DELETE is ignored, and stays in the socket until the response is written. */
    @Test
    void readsNextRequestAfterBufferedDeleteBody() throws Exception {
        try (TestServer server = withZeroLateThreshold().start();
                RawConnection client = server.connect()) {
            sendAndBlockInLog(
                    server, client, RawConnection.requestHead("DELETE", "/metrics/job/a", "Content-Length: 40000"));
            client.send("x".repeat(20_000));
            assertThat(server.log.abandonedCount()).isZero();
            client.send("x".repeat(20_000)).send(NEXT);
            server.log.release();

            assertThat(client.receive().status()).isEqualTo(202);
            assertThat(client.receive().status()).isEqualTo(200);
        }
    }

    /** {@code nc -N} half-closes its connection after sending, and then waits for the response. */
    @ParameterizedTest
    @EnumSource
    void storesTimelyPushOfHalfClosedClient(Transport transport) throws Exception {
        TestServer.Builder neverLate = TestServer.builder()
                .pauseDetector(new PauseDetector(() -> new SuspendAwareInstant(0, 0)))
                .lateRequestThreshold(Duration.ofHours(1));
        try (TestServer server = start(transport, neverLate);
                RawConnection client = connect(transport, server)) {
            client.send(PUSH).shutdownOutput();

            assertThat(client.receive().status()).isEqualTo(200);
        }
    }

    @Test
    void returns503ToHalfClosedClientWhosePushIsDropped() throws Exception {
        try (TestServer server = withZeroLateThreshold().start();
                RawConnection client = server.connect()) {
            sendAndBlockInLog(server, client, PUSH);
            client.shutdownOutput();
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();

            Reply reply = client.receive();
            assertThat(reply.status()).isEqualTo(503);
            assertThat(reply.text())
                    .isEqualTo("not stored, it is safe to send it again: the client closed its connection before the"
                            + " request could be appended to the Raft log\n");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "DELETE, /metrics/job/a, ''",
        "PUT, /api/v1/admin/wipe, ''",
        "DELETE, /api/v2/groups/job/a, ''",
        "DELETE, /api/v2/groups?match=job%3D%22a%22, ''",
        "POST, /api/v2/push, '{\"pushes\":[{\"labels\":{\"job\":\"a\"},\"method\":\"PUT\",\"body\":\"m 2\\n\"}]}'"
    })
    void dropsDelayedDeleteWipeAndMultiPushAfterDisconnect(String method, String target, String body) throws Exception {
        try (TestServer server = withZeroLateThreshold().enableAdminApi().start()) {
            assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
            long before = server.log.latestView().position().appliedIndex();
            server.log.holdCommands();
            try (RawConnection client = server.connect()) {
                sendAndBlockInLog(
                        server,
                        client,
                        RawConnection.requestHead(
                                        method,
                                        target,
                                        "Content-Type: application/json",
                                        "Content-Length: " + body.length())
                                + body);
            }
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();

            assertThat(server.put("/metrics/job/b", "m 1\n").status()).isEqualTo(200);
            assertThat(server.log.latestView().position().appliedIndex()).isEqualTo(before + 1);
        }
    }

    /** A request that is read right after a process pause may have waited in the socket for the whole pause. */
    @Test
    void dropsPushOfHalfClosedClientAfterProcessPause() throws Exception {
        AtomicReference<SuspendAwareInstant> now = new AtomicReference<>(new SuspendAwareInstant(0, 0));
        PauseDetector pauses = new PauseDetector(now::get);
        try (TestServer server = TestServer.builder().pauseDetector(pauses).start()) {
            now.set(new SuspendAwareInstant(0, 10_000));
            try (RawConnection client = server.connect()) {
                client.send(PUSH).shutdownOutput();
                assertThat(client.receive().status()).isEqualTo(503);
            }
            assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
        }
    }

    @Test
    void detectsACancelledHttp2Request() throws Exception {
        try (TestServer server = start(Transport.TLS, withZeroLateThreshold());
                Http2Client client = new Http2Client(server)) {
            server.log.holdCommandsAndReads();
            Http2Client.Exchange cancelled = client.startRequest("PUT", "/metrics/job/a", true);
            cancelled.send("m 1\n", true);
            Http2Client.Exchange other = client.startRequest("PUT", "/metrics/job/b", true);
            other.send("m 1\n", true);
            await().until(() -> server.log.pendingCount() == 2);
            assertThat(server.log.abandonedCount()).isZero();

            cancelled.cancel();
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();

            assertThat(other.awaitStatus()).isEqualTo(200);
            assertThat(server.log.latestView().byKey().size()).isEqualTo(1);
        }
    }

    @Test
    void detectsAClosedHttp2Connection() throws Exception {
        try (TestServer server = start(Transport.TLS, withZeroLateThreshold())) {
            server.log.holdCommandsAndReads();
            try (Http2Client client = new Http2Client(server)) {
                client.startRequest("DELETE", "/metrics/job/a", false);
                await().until(() -> server.log.pendingCount() == 1);
            }
            await().until(() -> server.log.abandonedCount() == 1);
            server.log.release();
        }
    }

    private static TestServer.Builder withZeroLateThreshold() {
        return TestServer.builder().lateRequestThreshold(Duration.ZERO);
    }

    private static void sendAndBlockInLog(TestServer server, RawConnection client, String request) throws IOException {
        server.log.holdCommands();
        client.send(request);
        await().until(() -> server.log.pendingCount() == 1);
    }

    private TestServer start(Transport transport, TestServer.Builder setup) throws IOException {
        return transport == Transport.PLAIN
                ? setup.start()
                : setup.webConfig(
                                Files.writeString(directory.resolve("web.yml"), TestCertificates.serverTlsConfig("ec")))
                        .start();
    }

    private static RawConnection connect(Transport transport, TestServer server) throws Exception {
        return transport == Transport.PLAIN ? server.connect() : RawConnection.openTls(server.port());
    }

    private static String pushRequest(String job) {
        return RawConnection.requestHead("PUT", "/metrics/job/" + job, "Content-Length: 4") + "m 1\n";
    }
}
