package dev.quorumgate.http.otlp;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.log.StoreFullException;
import dev.quorumgate.cluster.model.RefusedPush;
import dev.quorumgate.common.tls.PemFiles;
import dev.quorumgate.common.tls.TestCa;
import dev.quorumgate.http.Bytes;
import dev.quorumgate.http.RawConnection;
import dev.quorumgate.http.TestServer;
import io.grpc.ChannelCredentials;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.TlsChannelCredentials;
import io.grpc.stub.MetadataUtils;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import io.opentelemetry.proto.collector.trace.v1.ExportTraceServiceRequest;
import io.opentelemetry.proto.collector.trace.v1.TraceServiceGrpc;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests OTLP over gRPC, including the basic auth, TLS and limits that it shares with the HTTP server. */
@Tag("slow")
class OtlpGrpcTest {
    /** A web configuration with the user alice, whose password is "secret". */
    private static final String USERS =
            "basic_auth_users: {alice: $2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge}\n";

    private static final ExportMetricsServiceRequest ROWS = ofProcess("a", counter("rows", DELTA, 2));

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private int port;

    @TempDir
    private Path directory;

    @AfterEach
    void close() throws Exception {
        while (!resources.isEmpty()) {
            resources.pop().close();
        }
    }

    @Test
    void deduplicatesGzippedRetryAndReportsPartialSuccess() throws IOException {
        TestServer server = startServer(TestServer.builder());
        var stub = newStub(InsecureChannelCredentials.create());

        assertThat(stub.export(ROWS).hasPartialSuccess()).isFalse();
        assertThat(stub.withCompression("gzip").export(ROWS).hasPartialSuccess())
                .isFalse();
        assertThat(stub.export(ofProcess("b", counter("rows", DELTA, point(1, ""), point(-1, ""))))
                        .getPartialSuccess()
                        .getRejectedDataPoints())
                .isOne();

        assertThat(server.get("/metrics").text()).contains("rows_total{instance=\"\",job=\"etl\"} 3\n");
        assertThat(server.refusals.entries())
                .singleElement()
                .matches(refused -> refused.request().startsWith("gRPC /opentelemetry"));
    }

    @Test
    void returnsRetryableStatusOnlyForTemporaryFailure() throws IOException {
        TestServer server = startServer(TestServer.builder());
        var stub = newStub(InsecureChannelCredentials.create());
        ExportMetricsServiceRequest large = ofProcess("x".repeat(TestServer.BODY_BYTES_MAX), gauge("g", 1));

        for (int i = 0; i < 5; i++) {
            assertThatThrownBy(() -> stub.export(large))
                    .hasMessageStartingWith("INVALID_ARGUMENT: the body has more than");
            assertThatThrownBy(() -> stub.withCompression("gzip").export(large))
                    .hasMessageStartingWith("INVALID_ARGUMENT: the body has more than");
        }
        assertThatThrownBy(() -> TraceServiceGrpc.newBlockingStub(stub.getChannel())
                        .export(ExportTraceServiceRequest.getDefaultInstance()))
                .hasMessageStartingWith("UNIMPLEMENTED")
                .hasMessageContaining("OTEL_TRACES_EXPORTER=none");
        server.log.failAppends(new StoreFullException("the disk is full"));
        assertThatThrownBy(() -> stub.export(ROWS)).hasMessage("UNAVAILABLE: not stored: the disk is full");
    }

    @Test
    void singleNodeRejectsExportThatExpectsClusterMember() throws IOException {
        TestServer server = startServer(TestServer.builder());
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("Quorumgate-Expect", Metadata.ASCII_STRING_MARSHALLER), "member");
        var stub = newStub(InsecureChannelCredentials.create())
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));

        server.isSingleNode = true;
        assertThatThrownBy(() -> stub.export(ROWS))
                .hasMessageStartingWith("UNAVAILABLE: not stored: this is a single node");
        await().until(() -> server.queue.usedBytes() == 0);
        assertThat(server.get("/metrics").text()).doesNotContain("rows_total");

        server.isSingleNode = false;
        assertThat(stub.export(ROWS).hasPartialSuccess()).isFalse();
    }

    @Test
    void oversizedMessageIsRecordedAndKeepsConnectionOpen() throws IOException {
        TestServer server = startServer(TestServer.builder());
        var stub = newStub(InsecureChannelCredentials.create());

        assertThatThrownBy(() -> stub.export(ofProcess("x".repeat(17 << 20), gauge("g", 1))))
                .hasMessageStartingWith("INVALID_ARGUMENT: the body has more than");
        stub.export(ofProcess("a", counter("rows", DELTA, -1)));

        assertThat(server.refusals.entries())
                .hasSize(2)
                .extracting(refused -> refused.source())
                .containsOnly(server.refusals.entries().get(0).source());
    }

    @Test
    void exportsWaitInPushQueue() throws Exception {
        TestServer server = startServer(TestServer.builder().serialPushQueue(1));
        var stub = newStub(InsecureChannelCredentials.create());
        server.log.holdCommands();
        try (RawConnection push = server.connect()) {
            push.send(RawConnection.requestHead("PUT", "/metrics/job/a"));
            await().until(() -> server.log.pendingCount() == 1);
            Future<?> export =
                    MetricsServiceGrpc.newFutureStub(stub.getChannel()).export(ROWS);
            await().until(() -> server.queue.waitingCount() == 1);

            assertThatThrownBy(() -> stub.export(ROWS)).hasMessageStartingWith("UNAVAILABLE: 1 other pushes");
            server.log.release();

            assertThat(export).succeedsWithin(Duration.ofMinutes(1));
            await().until(() -> server.queue.usedBytes() == 0);
        }
    }

    @Test
    void idleCallsAreEvictedFromFullQueue() throws IOException {
        TestServer server = startServer(TestServer.builder().serialPushQueue(30));
        var stub = newStub(InsecureChannelCredentials.create());
        stub.export(ROWS);
        // Use a streaming call, because the client does not flush the headers of a unary call on their own.
        var method = MetricsServiceGrpc.getExportMethod().toBuilder()
                .setType(MethodDescriptor.MethodType.CLIENT_STREAMING)
                .build();
        CompletableFuture<Status> firstCloseStatus = new CompletableFuture<>();
        for (int i = 0; i < 30; i++) {
            stub.getChannel()
                    .newCall(method, stub.getCallOptions())
                    .start(
                            new ClientCall.Listener<>() {
                                @Override
                                public void onClose(Status status, Metadata trailers) {
                                    firstCloseStatus.complete(status);
                                }
                            },
                            new Metadata());
        }
        await().until(() -> server.queue.waitingCount() == 30);
        var large = ROWS.toBuilder();
        large.getResourceMetricsBuilder(0).setSchemaUrl("x".repeat(100_000));

        assertThat(server.put("/metrics/job/a", "m 1\n").status()).isEqualTo(200);
        assertThat(stub.export(large.build()).hasPartialSuccess()).isFalse();

        assertThat(firstCloseStatus.join().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
    }

    @Test
    void largeExportsWaitForMemoryWhileSmallExportsProceed() throws Exception {
        TestServer server =
                startServer(TestServer.builder().inboundBodyMemory(1 << 20).slowBodyThreshold(Duration.ofDays(1)));
        var stub = newStub(InsecureChannelCredentials.create());
        var large = ROWS.toBuilder();
        large.getResourceMetricsBuilder(0).setSchemaUrl("x".repeat(300_000));
        try (RawConnection slow = server.connect()) {
            slow.send(
                    RawConnection.requestHead("PUT", "/metrics/job/a", "Content-Length: 900001") + "#".repeat(900_000));
            await().until(() -> server.bodies.memory().usedBytes() > 900_000);
            List<Future<?>> exports = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                exports.add(MetricsServiceGrpc.newFutureStub(stub.getChannel()).export(large.build()));
            }
            await().until(() -> server.bodies.memory().pausedCount() == 20);
            exports.remove(0).cancel(true);
            await().until(() -> server.queue.waitingCount() == 19);

            assertThat(stub.export(ROWS).hasPartialSuccess()).isFalse();
            assertThat(slow.send("\n").receive().status()).isEqualTo(200);

            exports.forEach(export -> assertThat(export).succeedsWithin(Duration.ofMinutes(1)));
            assertThat(server.bodies.memory().usedBytes()).isZero();
        }
    }

    @Test
    void connectionsCountTowardHttpConnectionLimit() throws IOException {
        startServer(TestServer.builder().keepAliveConnectionsMax(2));
        newStub(InsecureChannelCredentials.create()).export(ROWS);
        newStub(InsecureChannelCredentials.create()).export(ROWS);

        // The client may see the closed connection before it reads the reason.
        assertThatThrownBy(() -> newStub(InsecureChannelCredentials.create()).export(ROWS))
                .hasMessageFindingMatch("too many connections|^UNAVAILABLE");
    }

    @Test
    void exportRequiresPasswordAndPushPermission() throws IOException {
        TestServer server =
                startServer(TestServer.builder().webConfig(Files.writeString(directory.resolve("web.yml"), USERS)));
        server.applyRules("access: [{user: alice, match: '{job=\"etl\"}', may: push}]");
        var stub = newStub(InsecureChannelCredentials.create());

        assertThatThrownBy(() -> stub.export(ROWS)).hasMessageStartingWith("UNAUTHENTICATED");
        assertThatThrownBy(() -> withBasicAuth("alice:wrong", stub).export(ROWS))
                .hasMessageStartingWith("UNAUTHENTICATED");
        assertThat(server.refusals.entries()).singleElement().satisfies(push -> {
            assertThat(push.status()).isEqualTo(401);
            assertThat(push.count()).isEqualTo(2);
            assertThat(push.request()).startsWith("gRPC ");
        });
        assertThatThrownBy(() -> withBasicAuth("alice:secret", stub)
                        .export(request(resource("service.name=other", gauge("g", 1)))))
                .hasMessageStartingWith("PERMISSION_DENIED");
        assertThat(server.log.latestView().byKey().size()).isZero();
        withBasicAuth("alice:secret", stub).export(ROWS);
        assertThat(server.log.latestView().byKey().size()).isOne();
        assertThat(server.post("/v1/metrics", "{}", "Content-Type: application/json")
                        .text())
                .isEqualTo("{\"message\":\"Unauthorized\"}");
    }

    @Test
    void exportWithoutPasswordHasOnlyTheAnonymousGrant() throws IOException {
        TestServer server =
                startServer(TestServer.builder().webConfig(Files.writeString(directory.resolve("web.yml"), USERS)));
        server.applyRules("access: [{user: (anonymous), match: '{job=\"etl\"}', may: push}, {user: '*', may: admin}]");
        var stub = newStub(InsecureChannelCredentials.create());

        assertThatThrownBy(() -> stub.export(request(resource("service.name=other", gauge("g", 1)))))
                .hasMessageStartingWith("UNAUTHENTICATED");
        assertThat(server.refusals.entries()).extracting(RefusedPush::status).containsExactly(401);
        assertThatThrownBy(() -> withBasicAuth("alice:wrong", stub).export(ROWS))
                .hasMessageStartingWith("UNAUTHENTICATED");
        assertThat(server.log.latestView().byKey().size()).isZero();
        stub.export(ROWS);
        assertThat(server.log.latestView().byKey().size()).isOne();
    }

    @Test
    void authenticatesByCertificateAndReloadsCertificates() throws IOException {
        TestCa first = new TestCa(directory.resolve("first")).issueCertificates(1, "localhost", "alice");
        TestCa second = new TestCa(directory.resolve("second")).issueCertificates(1, "localhost", "alice");
        Path file = Files.writeString(directory.resolve("web.yml"), tlsConfig("first"));
        TestServer server = startServer(TestServer.builder().webConfig(file));
        server.applyRules("access: [{user: alice, may: push}]");

        assertThat(newStub(credentials(first, "alice")).export(ROWS).hasPartialSuccess())
                .isFalse();
        assertThatThrownBy(() -> newStub(credentials(first, "localhost")).export(ROWS))
                .hasMessageStartingWith("PERMISSION_DENIED");
        assertThatThrownBy(() -> newStub(TlsChannelCredentials.newBuilder()
                                .trustManager(first.caCerts().toFile())
                                .build())
                        .export(ROWS))
                .hasMessageStartingWith("UNAVAILABLE");

        Files.writeString(file, tlsConfig("second"));
        await().ignoreExceptions()
                .until(() -> !newStub(credentials(second, "alice")).export(ROWS).hasPartialSuccess());
    }

    private static String tlsConfig(String directory) {
        return "tls_server_config: {cert_file: F/localhost.crt, key_file: F/localhost.key, client_ca_file: F/ca.crt, client_auth_type: RequireAndVerifyClientCert}"
                .replace("F/", directory + "/");
    }

    private static ChannelCredentials credentials(TestCa ca, String name) throws IOException {
        PemFiles files = ca.pemFiles(name);
        return TlsChannelCredentials.newBuilder()
                .trustManager(ca.caCerts().toFile())
                .keyManager(files.certificate().toFile(), files.key().toFile())
                .build();
    }

    private TestServer startServer(TestServer.Builder setup) throws IOException {
        TestServer server = setup.start();
        resources.push(server);
        OtlpGrpcServer grpc = server.serveOtlp();
        resources.push(grpc);
        port = grpc.port();
        return server;
    }

    private MetricsServiceGrpc.MetricsServiceBlockingStub newStub(ChannelCredentials credentials) {
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress("localhost", port, credentials).build();
        resources.push(channel::shutdownNow);
        return MetricsServiceGrpc.newBlockingStub(channel).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    private static MetricsServiceGrpc.MetricsServiceBlockingStub withBasicAuth(
            String login, MetricsServiceGrpc.MetricsServiceBlockingStub stub) {
        Metadata headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Basic " + Base64.getEncoder().encodeToString(Bytes.utf8(login)));
        return stub.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers));
    }
}
