package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.OutcomeUnknownException;
import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.config.NodeConfig;
import dev.quorumgate.gateway.push.PushMonitor;
import dev.quorumgate.gateway.telemetry.RefusalCounts;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.Reply;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how refused pushes are counted and logged, on both push endpoints. */
class RefusedPushesTest {
    private static final NodeConfig.Limits LIMITS = new NodeConfig.Limits(2, 1000, 2, 1000, 1000, 1000);

    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        server = TestServer.builder()
                .limits(LIMITS)
                .bodyMemory(256 << 10)
                .idleTimeout(Duration.ofSeconds(3))
                .start();
    }

    @AfterEach
    void stop() {
        server.close();
    }

    /** The push endpoints: {@code /metrics/job/…} for one group, and {@code /api/v2/push} for several groups. */
    enum Endpoint {
        GROUP {
            @Override
            String target(String job) {
                return "/metrics/job/" + job;
            }

            @Override
            String body(String job, String metrics) {
                return metrics;
            }
        },
        SEVERAL {
            @Override
            String target(String job) {
                return "/api/v2/push";
            }

            @Override
            String body(String job, String metrics) {
                return "{\"pushes\":[{\"labels\":{\"job\":\"" + job + "\"},\"method\":\"PUT\",\"body\":\""
                        + metrics.replace("\n", "\\n") + "\"}]}";
            }
        };

        abstract String target(String job);

        abstract String body(String job, String metrics);
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void countsRefusedPushesByReason(Endpoint endpoint) throws IOException {
        assertThat(push(endpoint, "a", "x\n").status()).isEqualTo(400);
        assertThat(push(endpoint, "a", "a 1\nb 1\nc 1\n").status()).isEqualTo(400);
        assertThat(push(endpoint, "a", "#" + "x".repeat(50_000) + "\n").status())
                .isEqualTo(413);
        assertThat(push(endpoint, "a", "m 1 1\n").status()).isEqualTo(400);
        push(endpoint, "a", "m 1\n");
        push(endpoint, "b", "m 1\n");
        assertThat(push(endpoint, "c", "m 1\n").status()).isEqualTo(400);
        server.log.failAppends(new NotAppendedException("no leader"));
        assertThat(push(endpoint, "a", "m 1\n").status()).isEqualTo(503);
        server.log.failAppends(new OutcomeUnknownException("no majority"));
        assertThat(push(endpoint, "a", "m 1\n").status()).isEqualTo(504);
        server.log.failAppends(new StoreFullException("the disk of n1 is nearly full"));
        assertThat(push(endpoint, "a", "m 1\n").status()).isEqualTo(507);
        assertThat(sendStalledPush(endpoint).status()).isEqualTo(408);

        await().untilAsserted(() -> assertThat(
                        server.get("/metrics?collect[]=node").text().lines())
                .filteredOn(line -> line.startsWith("quorumgate_pushes_refused_total"))
                .containsExactlyInAnyOrder(
                        "quorumgate_pushes_refused_total{reason=\"malformed\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"limit\"} 3",
                        "quorumgate_pushes_refused_total{reason=\"inconsistent\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"unavailable\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"unknown\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"unauthorized\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"forbidden\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"abandoned\"} 0",
                        "quorumgate_pushes_refused_total{reason=\"no_space\"} 1",
                        "quorumgate_pushes_refused_total{reason=\"timeout\"} 1"));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void countsRefusedPushesByJob(Endpoint endpoint) throws IOException {
        push(endpoint, "etl", "x\n");
        push(endpoint, "etl", "a 1\nb 1\nc 1\n");
        push(endpoint, "etl", "m 1 1\n");
        push(endpoint, "other", "x\n");
        server.log.failAppends(new NotAppendedException("no leader"));
        push(endpoint, "other", "m 1\n");

        assertThat(server.refusals.countsByJob().topJobs(10))
                .extracting(RefusalCounts.Entry::job, RefusalCounts.Entry::refused)
                .containsExactly(tuple("etl", 3L), tuple("other", 1L));
        assertThat(server.refusals.countsByJob().topJobs(1).get(0).lastReason())
                .startsWith(Outcome.Rejected.MESSAGE_PREFIX);
    }

    @Test
    void countsOversizedPushUnderItsJob() throws IOException {
        assertThat(server.put("/metrics/job/large", "#" + "x".repeat(9 << 20)).status())
                .isEqualTo(413);

        assertThat(server.refusals.countsByJob().topJobs(10))
                .extracting(RefusalCounts.Entry::job, RefusalCounts.Entry::refused)
                .containsExactly(tuple("large", 1L));
    }

    @ParameterizedTest(name = "{0}")
    @EnumSource
    void logsRefusedPushesWithMethodSourceAndError(Endpoint endpoint) throws IOException {
        try (LogCapture logs = LogCapture.open(Level.DEBUG, PushMonitor.class)) {
            push(endpoint, "a", "x\n");
            push(endpoint, "a", "m 1 1\n");

            assertThat(logs.events())
                    .hasSize(2)
                    .allSatisfy(event -> assertThat(event.getKeyValuePairs().toString())
                            .contains("method=", "source=\"127.0.0.1:", "err="));
            assertThat(logs.events().stream().map(event -> event.getLevel()))
                    .isEqualTo(List.of(Level.DEBUG, Level.ERROR));
        }
    }

    @Test
    void dryRunsDoNotCountAsRefusedPushes() throws IOException {
        server.post(
                Endpoint.SEVERAL.target("a") + "?dry_run=true",
                Endpoint.SEVERAL.body("a", "x\n"),
                "Content-Type: application/json");

        assertThat(server.get("/metrics?collect[]=node").text())
                .doesNotContainPattern("quorumgate_pushes_refused_total\\{.*} [1-9]");
    }

    private Reply push(Endpoint endpoint, String job, String metrics) throws IOException {
        return server.post(endpoint.target(job), endpoint.body(job, metrics), contentTypeHeader(endpoint));
    }

    private Reply sendStalledPush(Endpoint endpoint) throws IOException {
        try (RawConnection connection = server.connect()) {
            String head = RawConnection.requestHead(
                    "POST", endpoint.target("a"), contentTypeHeader(endpoint), "Content-Length: 100");
            return connection.send(head + "m").receive();
        }
    }

    private static String contentTypeHeader(Endpoint endpoint) {
        return endpoint == Endpoint.SEVERAL ? "Content-Type: application/json" : "Content-Type: text/plain";
    }
}
