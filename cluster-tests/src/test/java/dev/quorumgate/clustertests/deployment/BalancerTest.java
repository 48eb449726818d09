package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.proxy.StubNode;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import dev.quorumgate.clustertests.harness.shipped.Balancers.Balancer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code docker/haproxy.cfg} retries a request on another node if a node dies while handling it, but only if the
 * request is idempotent. Both that file and {@code docker/nginx.conf} accept the same requests as a node, forward the
 * client's address, and verify the certificates of nodes that use TLS.
 *
 * <p>Method: a real HAProxy balances three stub nodes: one drops every request, one returns 503, and one works.
 * Requests are repeated so that each stub is tried first. {@link ComposeTest} covers the same setup with real nodes.
 */
@ClusterTest
class BalancerTest {
    private static final int REPETITIONS = 3;

    private static Gateway startHaProxyGateway(TestRun run, List<StubNode> nodes) throws Exception {
        return startHaProxy(run, nodes).gateway();
    }

    private static Balancer startHaProxy(TestRun run, List<StubNode> nodes) throws Exception {
        return startHaProxy(run, nodes, "");
    }

    private static Balancer startHaProxy(TestRun run, List<StubNode> nodes, String prefix) throws Exception {
        Balancer balancer = Balancers.startHaProxy(run, "haproxy", addresses(nodes), prefix, List.of());
        Await.until("HAProxy passes requests on", balancer.gateway()::isReady);
        return balancer;
    }

    private static List<String> addresses(List<StubNode> nodes) {
        return nodes.stream().map(StubNode::address).toList();
    }

    private static Gateway startNginx(TestRun run, List<StubNode> nodes) throws Exception {
        Gateway balancer = Balancers.startNginx(run, "nginx", addresses(nodes), text -> text);
        Await.until("nginx passes requests on", balancer::isReady);
        return balancer;
    }

    private static List<StubNode> startStubNodes(TestRun run, int... statuses) throws IOException {
        List<StubNode> nodes = new ArrayList<>();
        for (int status : statuses) {
            nodes.add(StubNode.start(run, status));
        }
        return nodes;
    }

    @Tag("long")
    @Test
    void routesToStandaloneNodeOnlyAsSoleBackend(TestRun run) throws Exception {
        String address = "127.0.0.1:" + FreePorts.allocate();
        run.newNode(
                        "single",
                        List.of(
                                "--web.listen-address=" + address,
                                "--storage.path=" + run.directory("single"),
                                "--cluster.listen-address=127.0.0.1:" + FreePorts.allocate(),
                                "--admin.listen-address=127.0.0.1:" + FreePorts.allocate()))
                .start();
        Gateway single = new Gateway(URI.create("http://" + address));
        Await.until("the single node is ready", single::isReady);
        List<String> backends = new ArrayList<>(addresses(startStubNodes(run, 200, 200)));
        backends.add(0, address);

        for (Gateway balancer : List.of(
                Balancers.startHaProxy(run, "haproxy", backends, "", List.of()).gateway(),
                Balancers.startNginx(run, "nginx", backends, text -> text))) {
            Await.until("the balancer passes requests on", balancer::isReady);
            for (int i = 0; i < 2 * REPETITIONS; i++) {
                assertThat(balancer.push("/job/x", "m 1\n").status()).isEqualTo(200);
            }
        }
        assertThat(single.scrapePushed().text()).isEmpty();

        Gateway soleBackendProxy = Balancers.startHaProxy(run, "alone", List.of(address), "", List.of())
                .gateway();
        Await.until("HAProxy uses the single node", soleBackendProxy::isReady);
        assertThat(soleBackendProxy.push("/job/x", "m 1\n").status()).isEqualTo(200);
    }

    @Test
    void retriesIdempotentRequestsOnAnotherNode(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, StubNode.NO_RESPONSE, 503, 200);
        Gateway balancer = startHaProxyGateway(run, nodes);

        for (int i = 0; i < REPETITIONS; i++) {
            assertThat(balancer.push("/job/x", "m 1\n").status()).isEqualTo(200);
            assertThat(balancer.pushAdd("/job/x", "m 1\n").status()).isEqualTo(200);
            assertThat(balancer.delete("/job/x").status()).isEqualTo(200);
            assertThat(balancer.scrape().status()).isEqualTo(200);
        }
        assertThat(nodes.get(0).requests()).isNotEmpty();
        assertThat(nodes.get(1).requests()).isNotEmpty();
        assertThat(nodes.get(2).requests()).hasSize(4 * REPETITIONS);
        balancer.pushWithKey("/job/x", "", "own", Duration.ofMinutes(1));
        assertThat(nodes.get(2).idempotencyKeys())
                .hasSize(4 * REPETITIONS + 1)
                .doesNotHaveDuplicates()
                .containsAll(nodes.get(0).idempotencyKeys())
                .endsWith("own");
    }

    @Tag("long")
    @Test
    void haProxyAndNginxRetryCorsPreflight(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, StubNode.NO_RESPONSE, 503, 200);

        for (Gateway balancer : List.of(startHaProxyGateway(run, nodes), startNginx(run, nodes))) {
            for (String path : List.of("/metrics/job/x", "/api/v2/push")) {
                for (int i = 0; i < REPETITIONS; i++) {
                    assertThat(balancer.send("OPTIONS", path, "").status()).isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).requests()).containsOnly("OPTIONS /metrics/job/x", "OPTIONS /api/v2/push");
    }

    @Tag("long")
    @Test
    void haProxyAndNginxRetryPingsWithAnyMethod(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, StubNode.NO_RESPONSE, 503, 200);

        for (Gateway balancer : List.of(startHaProxyGateway(run, nodes), startNginx(run, nodes))) {
            for (String method : List.of("GET", "HEAD", "POST", "PUT")) {
                for (int i = 0; i < REPETITIONS; i++) {
                    assertThat(balancer.send(method, "/ping/job/x/1", "").status())
                            .as(method)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).requests()).hasSize(2 * 4 * REPETITIONS);
    }

    @Test
    void haProxyAndNginxRetryOtlpExportWithSameIdempotencyKey(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, StubNode.NO_RESPONSE, 503, 200);

        for (Gateway balancer : List.of(startHaProxyGateway(run, nodes), startNginx(run, nodes))) {
            for (String path : List.of("/v1/metrics", "/api/v1/otlp/v1/metrics")) {
                for (int i = 0; i < REPETITIONS; i++) {
                    assertThat(balancer.post(path, "application/json", "{}").status())
                            .as(path)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).idempotencyKeys())
                .hasSize(2 * 2 * REPETITIONS)
                .doesNotHaveDuplicates()
                .containsAll(nodes.get(0).idempotencyKeys());
    }

    @Test
    void doesNotRetryWipeOrQuitRequests(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, StubNode.NO_RESPONSE, 503, 200);
        Gateway balancer = startHaProxyGateway(run, nodes);
        for (int i = 0; i < REPETITIONS; i++) {
            sendIgnoringOutcome(balancer, "PUT", "/api/v1/admin/wipe");
            sendIgnoringOutcome(balancer, "POST", "/-/quit");
        }

        assertThat(nodes.stream().flatMap(node -> node.requests().stream())).hasSize(2 * REPETITIONS);
    }

    /**
     * Sends a request, and tolerates any status or a closed connection. HAProxy closes a reused connection without a
     * response, so that the client can decide whether to retry.
     */
    private static void sendIgnoringOutcome(Gateway balancer, String method, String path) throws InterruptedException {
        try {
            balancer.send(method, path, "");
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("received no bytes");
        }
    }

    @Test
    void healthChecksAndRetriesWorkWithRoutePrefix(TestRun run) throws Exception {
        List<StubNode> nodes = new ArrayList<>();
        for (int status : List.of(StubNode.NO_RESPONSE, 503, 200)) {
            nodes.add(StubNode.start(run, "/gateway", status));
        }
        Balancer balancer = startHaProxy(run, nodes, "/gateway");

        for (int i = 0; i < REPETITIONS; i++) {
            assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
        }
        for (int i = 0; i < REPETITIONS; i++) {
            assertThat(balancer.gateway().send("POST", "/v1/metrics", "{}").status())
                    .isEqualTo(200);
        }
        Await.untilAsserted(
                "the first check of each backend has passed",
                () -> assertThat(balancer.metrics().get("/metrics").text())
                        .contains("haproxy_server_check_code{proxy=\"ready\",server=\"n1\"} 200\n")
                        .contains("haproxy_server_check_code{proxy=\"alive\",server=\"n1\"} 200\n"));
    }

    @Test
    void haProxyServesHalfClosedRequestsDespiteIdleConnections(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, 200, 200, 200);

        assertServesHalfClosedPushes(startHaProxyGateway(run, nodes), nodes);
    }

    @Test
    void nginxServesHalfClosedRequestsDespiteIdleConnections(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, 200, 200, 200);

        assertServesHalfClosedPushes(startNginx(run, nodes), nodes);
    }

    /**
     * Checks only the configuration text: the HAProxy versions that need {@code no option abortonclose} are not in
     * Debian 12, and the metrics port may be in use.
     */
    @Test
    void haProxyConfigAllowsHalfCloseAndBindsMetricsToLoopback() throws Exception {
        assertThat(Files.readAllLines(Build.root().resolve("docker/haproxy.cfg")))
                .contains("  no option abortonclose", "  presetenv BALANCER_METRICS 127.0.0.1:8405");
    }

    private static void assertServesHalfClosedPushes(Gateway balancer, List<StubNode> nodes) throws Exception {
        URI address = URI.create(balancer.url());
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 1_200; i++) {
                idle.add(new Socket(address.getHost(), address.getPort()));
            }
            for (int i = 0; i < 10; i++) {
                assertThat(pushAndHalfClose(address, "HTTP/1.1\r\nHost: gateway"))
                        .contains(" 200 ");
                assertThat(pushAndHalfClose(address, "HTTP/1.0")).contains(" 200 ");
            }
            assertThat(pushAndHalfClose(
                            address, "HTTP/1.0\r\nX-Forwarded-For: 192.0.2.1\r\nX-Forwarded-For: 192.0.2.2"))
                    .contains(" 200 ");
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
        assertThat(nodes.stream().flatMap(node -> node.forwardedFor().stream()))
                .hasSize(21)
                .containsOnly("127.0.0.1", "192.0.2.1, 192.0.2.2, 127.0.0.1");
    }

    /** Sends a push and half-closes the socket, as {@code nc -N} does. Returns the response. */
    private static String pushAndHalfClose(URI address, String versionAndHeaders) throws IOException {
        try (Socket socket = new Socket(address.getHost(), address.getPort())) {
            socket.setSoTimeout(20_000);
            String request = "PUT /metrics/job/x " + versionAndHeaders + "\r\nContent-Length: 4\r\n\r\nm 1\n";
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Uses a real node that has certificates from {@code quorumgate tls} and requires a client certificate. */
    @Tag("long")
    @Test
    void haProxyAndNginxVerifyCaAndNameOfNodeCertificate(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
        Path directory = run.directory("tls");
        NodeAddress address = NodeAddress.onLoopback();
        String grpc = "127.0.0.1:" + FreePorts.allocate();
        startNodeWithTls(run, directory, address, grpc);
        List<String> nodes = List.of(address.http(), address.http(), address.http());
        Path client = directory.resolve("clients/balancer");
        record TlsCase(String title, String ca, String name, boolean hasCertificate, boolean works) {}

        for (TlsCase tlsCase : List.of(
                new TlsCase("right", "nodes", "quorumgate", true, true),
                new TlsCase("own-name", "nodes", "host1", true, true),
                new TlsCase("wrong-authority", "clients", "quorumgate", true, false),
                new TlsCase("wrong-name", "nodes", "host2", true, false),
                new TlsCase("no-certificate", "nodes", "quorumgate", false, false))) {
            Path ca = directory.resolve(tlsCase.ca()).resolve("ca.crt");
            List<String> variables = new ArrayList<>(List.of("NODES_CA=" + ca, "QUORUMGATE_GRPC_1=" + grpc));
            if (!tlsCase.name().equals("quorumgate")) {
                variables.add("NODES_NAME=" + tlsCase.name());
            }
            if (tlsCase.hasCertificate()) {
                variables.add("NODES_CLIENT_CERTIFICATE=" + client.resolve("tls.crt"));
            }
            Balancer haProxy = Balancers.startHaProxy(run, "haproxy-" + tlsCase.title(), nodes, "", variables);
            String nginxGrpc = "127.0.0.1:" + FreePorts.allocate();
            Gateway nginx = Balancers.startNginx(
                    run,
                    "nginx-" + tlsCase.title(),
                    nodes,
                    text -> text.replaceAll(tlsCase.hasCertificate() ? "#(tls|client) " : "#tls ", "")
                            .replace("/etc/nginx/quorumgate/ca.crt", ca.toString())
                            .replace("/etc/nginx/quorumgate", client.toString())
                            .replace("_ssl_name quorumgate", "_ssl_name " + tlsCase.name())
                            .replace("listen 4317", "listen " + nginxGrpc)
                            .replaceAll("quorumgate-\\d:4317", grpc));

            String expectedMetric = tlsCase.works()
                    ? "haproxy_server_check_code{proxy=\"ready\",server=\"n1\"} 200\n"
                    : "haproxy_backend_active_servers{proxy=\"alive\"} 0\n";
            Await.until(
                    "HAProxy has checked the node: " + tlsCase,
                    () -> curl(haProxy.metrics().url() + "/metrics", "")
                            .output()
                            .contains(expectedMetric));
            Await.until(
                    "nginx listens", () -> curl(nginx.url() + "/-/ready", "").succeeded());
            assertThat(haProxy.gateway().push("/job/x", "m 1\n").status())
                    .as("%s", tlsCase)
                    .isEqualTo(tlsCase.works() ? 200 : 503);
            assertThat(nginx.push("/job/x", "m 1\n").status()).as("%s", tlsCase).isEqualTo(tlsCase.works() ? 200 : 502);
            assertThat(nginx.isReady()).as("%s", tlsCase).isEqualTo(tlsCase.works());
            for (String url : List.of(haProxy.gateway().url(), "http://" + nginxGrpc)) {
                String response = sendEmptyGrpcExport(url);
                assertThat(response.contains("grpc-status: 0"))
                        .as("%s: %s", tlsCase, response)
                        .isEqualTo(tlsCase.works());
            }
        }
    }

    private static void startNodeWithTls(TestRun run, Path directory, NodeAddress address, String grpc)
            throws Exception {
        Cli cli = Cli.of(run, List.of(address.admin()));
        cli.runChecked("tls", "init", "--dir=" + directory.resolve("nodes"));
        cli.runChecked("tls", "node", "host1", "--dir=" + directory.resolve("nodes"));
        cli.runChecked("tls", "init", "--dir=" + directory.resolve("clients"));
        cli.runChecked("tls", "operator", "balancer", "--dir=" + directory.resolve("clients"));
        Path config = Files.writeString(directory.resolve("web.yml"), """
                tls_server_config:
                  cert_file: nodes/host1/tls.crt
                  key_file: nodes/host1/tls.key
                  client_auth_type: RequireAndVerifyClientCert
                  client_ca_file: clients/ca.crt
                  client_allowed_sans: [balancer]
                """);
        NodeProcess node = run.newNode(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--cluster.initial-members="
                                + address.toMemberSpec("n1"), // the balancers skip a standalone node
                        "--otlp.grpc-listen-address=" + grpc,
                        "--storage.path=" + run.directory("data"),
                        "--web.config.file=" + config));
        node.start();
        node.log().awaitMessage("is ready");
    }

    /** Sends an empty OTLP export over gRPC, and returns the headers and trailers of the response. */
    private static String sendEmptyGrpcExport(String url) throws Exception {
        return curl(
                        url + "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export",
                        "\0".repeat(5),
                        "--http2-prior-knowledge",
                        "-HContent-Type: application/grpc",
                        "-HTE: trailers",
                        "-D-",
                        "--data-binary",
                        "@-")
                .output();
    }

    private static Shell.Result curl(String url, String input, String... options) throws Exception {
        return Shell.run(
                Stream.concat(Stream.of("curl", "-sS", "-m30", url), Stream.of(options))
                        .toList(),
                Map.of(),
                input);
    }

    @Test
    void retriesOnHealthyNodeWhenLastReadyNodeFails(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, 503, 200, 200);
        nodes.subList(1, 3).forEach(StubNode::markUnready);
        Balancer balancer = startHaProxy(run, nodes);
        awaitReadyNodeCount(balancer, 1);
        nodes.get(0).runBeforeResponse(() -> {
            nodes.get(0).markUnready();
            awaitReadyNodeCount(balancer, 0);
        });

        assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
        assertThat(nodes.get(0).requests()).isNotEmpty();
    }

    private static void awaitReadyNodeCount(Balancer balancer, int count) {
        String line = "haproxy_backend_active_servers{proxy=\"ready\"} " + count + "\n";
        Await.until(line, () -> balancer.metrics().get("/metrics").text().contains(line));
    }

    /** Simulates a leader election, during which no node is ready but the nodes queue requests. */
    @Test
    void fallsBackToHealthyNodesWhenNoneIsReady(TestRun run) throws Exception {
        List<StubNode> nodes = startStubNodes(run, 200, 200, 200);
        Balancer balancer = startHaProxy(run, nodes);
        nodes.forEach(StubNode::markUnready);

        // The health checks take a few seconds to notice. Requests must succeed before, during and after that time.
        Await.until("nobody is ready for HAProxy", () -> {
            assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
            return balancer.metrics()
                    .get("/metrics")
                    .text()
                    .contains("haproxy_backend_active_servers{proxy=\"ready\"} 0\n");
        });

        assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
    }
}
