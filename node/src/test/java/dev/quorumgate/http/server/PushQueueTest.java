package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Goal: pushes wait for a permit in arrival order, and do not block other requests.
 *
 * <p>Method: the queue has a single permit, and the log blocks the push that holds it.
 */
class PushQueueTest {
    private final List<RawConnection> clients = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (RawConnection client : clients) {
            client.close();
        }
    }

    @Test
    void storesPushesInArrivalOrder() throws IOException {
        try (TestServer server = TestServer.builder().serialPushQueue(10).start()) {
            enqueuePushes(server, "a", "b", "c", "d", "e");
            assertThat(server.log.pendingCount()).isOne();

            server.log.release();

            for (RawConnection client : clients) {
                assertThat(client.receive().status()).isEqualTo(200);
            }
            assertThat(server.log.commandKeys()).extracting(GroupingKey::job).containsExactly("a", "b", "c", "d", "e");
            await().until(() -> server.queue.usedBytes() == 0);
        }
    }

    @Test
    void fullQueueRejectsWritesButServesReads() throws IOException {
        try (TestServer server = TestServer.builder().serialPushQueue(2).start()) {
            enqueuePushes(server, "a", "b", "c");

            for (Reply refused : List.of(
                    server.put("/metrics/job/d", "m 1\n"),
                    server.get("/ping/job/d"),
                    server.delete("/metrics/job/d"))) {
                assertThat(refused.status()).isEqualTo(503);
                assertThat(refused.header("Retry-After")).isEqualTo("1");
                assertThat(refused.text())
                        .isEqualTo("2 other pushes are waiting on this node; nothing was stored, try again soon\n");
            }
            assertThat(server.get("/-/ready").status()).isEqualTo(200);
            assertThat(server.get("/metrics").text())
                    .contains("quorumgate_pushes_refused_total{reason=\"unavailable\"} 2");
            server.log.release();
        }
    }

    @Test
    void slowBodyAndRejectedRequestDoNotBlockOtherPushes() throws IOException {
        try (TestServer server = TestServer.builder().serialPushQueue(10).start()) {
            RawConnection slow = connect(server);
            slow.send(RawConnection.requestHead("PUT", "/metrics/job/slow", "Content-Length: 4") + "m 1");
            RawConnection refused = connect(server);
            refused.send(RawConnection.requestHead("PUT", "/nope", "Content-Length: 4") + "m 1");
            assertThat(refused.receive().status()).isEqualTo(404);
            await().until(() -> server.bodies.memory().awaitingClientCount() == 1);

            assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
            assertThat(slow.send("\n").receive().status()).isEqualTo(200);
            refused.send("\n");
        }
    }

    @Test
    void rejectsWrongPasswordWithoutQueuing(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(
                directory.resolve("web.yml"),
                "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}\n");
        try (TestServer server =
                TestServer.builder().serialPushQueue(10).webConfig(config).start()) {
            server.log.holdCommands();
            RawConnection authenticated = connect(server);
            authenticated.send(
                    RawConnection.requestHead("PUT", "/metrics/job/a", "Authorization: Basic ZXRsOnNlY3JldA=="));
            await().until(() -> server.log.pendingCount() == 1);

            assertThat(server.put("/metrics/job/b", "", "Authorization: Basic ZXRsOndyb25n")
                            .status())
                    .isEqualTo(401);

            server.log.release();
            assertThat(authenticated.receive().status()).isEqualTo(200);
        }
    }

    /** Queued pushes must survive the idle timeout, because shutdown shortens it to half a second. */
    @Test
    void queuedPushSurvivesIdleTimeout() throws IOException {
        try (TestServer server = TestServer.builder()
                .serialPushQueue(10)
                .idleTimeout(Duration.ofSeconds(1))
                .start()) {
            enqueuePushes(server, "a", "b");
            try (RawConnection stalled = server.connect()) {
                assertThat(stalled.send("PUT /").isClosedByServer()).isTrue();
            }

            server.log.release();

            assertThat(clients.get(1).receive().status()).isEqualTo(200);
        }
    }

    private void enqueuePushes(TestServer server, String... jobs) throws IOException {
        server.log.holdCommands();
        for (String job : jobs) {
            connect(server)
                    .send(RawConnection.requestHead("PUT", "/metrics/job/" + job, "Content-Length: 4") + "m 1\n");
            await().until(() -> server.log.pendingCount() == 1 && server.queue.waitingCount() == clients.size() - 1);
        }
    }

    private RawConnection connect(TestServer server) throws IOException {
        RawConnection client = server.connect();
        clients.add(client);
        return client;
    }
}
