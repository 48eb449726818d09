package dev.quorumgate.http.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: request bodies wait for memory instead of being rejected.
 *
 * <p>Method: clients start more bodies than fit into the budget, and delay sending the rest.
 */
@Tag("slow")
class BodyMemoryBudgetTest {
    private static final String GROUP = "/metrics/job/a";
    private static final String PART = "#".repeat(39_999) + "\n";
    private static final String CHUNK = Integer.toHexString(PART.length()) + "\r\n" + PART + "\r\n";
    private static final String CHUNKED = RawConnection.requestHead("PUT", GROUP, "Transfer-Encoding: chunked");
    private static final String TWO_PARTS =
            RawConnection.requestHead("PUT", GROUP, "Content-Length: " + 2 * PART.length());
    private static final int MEMORY = 400_000;

    private final List<RawConnection> clients = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (RawConnection client : clients) {
            client.close();
        }
    }

    @ParameterizedTest(name = "chunked: {0}")
    @ValueSource(booleans = {false, true})
    void pausedBodiesAllCompleteAndDoNotBlockSmallBody(boolean isChunked) throws IOException {
        try (TestServer server = withoutStallDetection().start()) {
            BodyMemoryBudget memory = server.bodies.memory();
            for (int i = 0; i < 40; i++) {
                send(server, isChunked ? CHUNKED + CHUNK : TWO_PARTS + PART);
            }
            await().until(() -> memory.pausedCount() + memory.awaitingClientCount() == 40);
            assertThat(memory.usedBytes()).isLessThan(MEMORY + 2L * PART.length());
            assertThat(server.put(GROUP, "m 1\n").status()).isEqualTo(200);

            for (RawConnection client : clients) {
                client.send(isChunked ? CHUNK + "0\r\n\r\n" : PART);
            }

            for (RawConnection client : clients) {
                assertThat(client.receive().status()).isEqualTo(200);
            }
            assertThat(memory.usedBytes()).isZero();
        }
    }

    @ParameterizedTest(name = "{0} MiB are reserved")
    @ValueSource(longs = {0, 12})
    void chunkedBodiesLeaveHeadroomForSmallBody(long reserved) {
        BodyMemoryBudget memory = new BodyMemoryBudget(16 << 20, RequestBodies.MinDataRate.DEFAULT);
        List<BodyMemoryBudget.Reservation> reservations =
                Stream.generate(memory::newReservation).limit(1000).toList();
        assertThat(memory.newReservation().growTo(reserved << 20, reserved << 20))
                .isDone();
        assertThat(reservations.stream().map(reservation -> reservation.growTo(0, BodyMemoryBudget.UNKNOWN_LENGTH)))
                .anyMatch(grant -> !grant.isDone());

        assertThat(memory.newReservation().growTo(100_000, 100_000)).isDone();

        reservations.forEach(BodyMemoryBudget.Reservation::close);
    }

    @Test
    void newBodyOvertakesQueueOfStalledBodies() throws IOException {
        try (TestServer server = TestServer.builder().inboundBodyMemory(MEMORY).start()) {
            for (int i = 0; i < 100; i++) {
                send(server, TWO_PARTS + PART);
            }
            await().until(() -> server.bodies.memory().pausedCount() > 80);

            assertThat(server.put(GROUP, PART + PART).status()).isEqualTo(200);

            assertThat(server.bodies.memory().pausedCount()).isGreaterThan(50);
            close();
            await().until(() -> server.bodies.memory().usedBytes() == 0);
        }
    }

    @Test
    void waitForMemoryDoesNotCountTowardTimeouts() throws IOException {
        try (TestServer server = withoutStallDetection()
                .minBodyRate(Duration.ofSeconds(2), 1 << 30)
                .idleTimeout(Duration.ofSeconds(2))
                .start()) {
            BodyMemoryBudget.Reservation reservation = reserveMemory(server, MEMORY / 16 * 13);
            RawConnection client = send(server, CHUNKED + CHUNK + "0\r\n\r\n");
            await().during(Duration.ofSeconds(3))
                    .until(() -> server.bodies.memory().pausedCount() == 1 && server.queue.waitingCount() == 0);

            reservation.close();

            assertThat(client.receive().status()).isEqualTo(200);
        }
    }

    /** The push must be dropped, because the client may have sent newer values to another node. */
    @Test
    void dropsBodyIfClientDisconnectsDuringLongWaitForMemory() throws IOException {
        try (TestServer server = withoutStallDetection().start()) {
            BodyMemoryBudget.Reservation reservation = reserveMemory(server, MEMORY);
            RawConnection client = send(server, TWO_PARTS + PART + PART);
            client.shutdownOutput();
            await().during(Duration.ofMillis(1100))
                    .until(() -> server.bodies.memory().pausedCount() == 1);

            reservation.close();

            assertThat(client.receive().status()).isEqualTo(503);
            assertThat(server.log.latestView().byKey().size()).isZero();
        }
    }

    private static TestServer.Builder withoutStallDetection() {
        return TestServer.builder().inboundBodyMemory(MEMORY).slowBodyThreshold(Duration.ofDays(1));
    }

    private static BodyMemoryBudget.Reservation reserveMemory(TestServer server, long bytes) {
        BodyMemoryBudget.Reservation reservation = server.bodies.memory().newReservation();
        reservation.growTo(bytes, bytes).join();
        return reservation;
    }

    private RawConnection send(TestServer server, String text) throws IOException {
        RawConnection client = server.connect();
        clients.add(client);
        return client.send(text);
    }
}
