package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.FreePorts;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    private static final int OF_EACH = 3;

    private static Gateway haProxy(TestRun run, List<StubNode> nodes) throws Exception {
        return balancer(run, nodes).gateway();
    }

    private static Balancer balancer(TestRun run, List<StubNode> nodes) throws Exception {
        return balancer(run, nodes, "");
    }

    private static Balancer balancer(TestRun run, List<StubNode> nodes, String prefix) throws Exception {
        Balancer balancer = Balancers.startHaProxy(run, "haproxy", addresses(nodes), prefix, List.of());
        Waiting.until("HAProxy passes requests on", balancer.gateway()::isReady);
        return balancer;
    }

    private static List<String> addresses(List<StubNode> nodes) {
        return nodes.stream().map(StubNode::address).toList();
    }

    private static Gateway nginx(TestRun run, List<StubNode> nodes) throws Exception {
        Gateway balancer = Balancers.startNginx(run, "nginx", addresses(nodes), text -> text);
        Waiting.until("nginx passes requests on", balancer::isReady);
        return balancer;
    }

    private static List<StubNode> nodes(TestRun run, int... statuses) throws IOException {
        List<StubNode> nodes = new ArrayList<>();
        for (int status : statuses) {
            nodes.add(StubNode.start(run, status));
        }
        return nodes;
    }

    @Tag("long")
    @Test
    void aSingleNodeGetsPushesOnlyIfItIsTheOnlyNode(TestRun run) throws Exception {
        String address = "127.0.0.1:" + FreePorts.take();
        run.node(
                        "single",
                        List.of(
                                "--web.listen-address=" + address,
                                "--storage.path=" + run.directory("single"),
                                "--cluster.listen-address=127.0.0.1:" + FreePorts.take(),
                                "--admin.listen-address=127.0.0.1:" + FreePorts.take()))
                .start();
        Gateway single = new Gateway(URI.create("http://" + address));
        Waiting.until("the single node is ready", single::isReady);
        List<String> amongMembers = new ArrayList<>(addresses(nodes(run, 200, 200)));
        amongMembers.add(0, address);

        for (Gateway balancer : List.of(
                Balancers.startHaProxy(run, "haproxy", amongMembers, "", List.of())
                        .gateway(),
                Balancers.startNginx(run, "nginx", amongMembers, text -> text))) {
            Waiting.until("the balancer passes requests on", balancer::isReady);
            for (int i = 0; i < 2 * OF_EACH; i++) {
                assertThat(balancer.push("/job/x", "m 1\n").status()).isEqualTo(200);
            }
        }
        assertThat(single.scrapePushed().text()).isEmpty();

        Gateway alone = Balancers.startHaProxy(run, "alone", List.of(address), "", List.of())
                .gateway();
        Waiting.until("HAProxy uses the single node", alone::isReady);
        assertThat(alone.push("/job/x", "m 1\n").status()).isEqualTo(200);
    }

    @Test
    void retriesIdempotentRequestsOnAnotherNode(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, StubNode.DIES, 503, 200);
        Gateway balancer = haProxy(run, nodes);

        for (int i = 0; i < OF_EACH; i++) {
            assertThat(balancer.push("/job/x", "m 1\n").status()).isEqualTo(200);
            assertThat(balancer.pushAdd("/job/x", "m 1\n").status()).isEqualTo(200);
            assertThat(balancer.delete("/job/x").status()).isEqualTo(200);
            assertThat(balancer.scrape().status()).isEqualTo(200);
        }
        assertThat(nodes.get(0).requests()).isNotEmpty();
        assertThat(nodes.get(1).requests()).isNotEmpty();
        assertThat(nodes.get(2).requests()).hasSize(4 * OF_EACH);
        balancer.pushWithKey("/job/x", "", "own", Duration.ofMinutes(1));
        assertThat(nodes.get(2).idempotencyKeys())
                .hasSize(4 * OF_EACH + 1)
                .doesNotHaveDuplicates()
                .containsAll(nodes.get(0).idempotencyKeys())
                .endsWith("own");
    }

    @Tag("long")
    @Test
    void bothRetryThePreflightOfABrowser(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, StubNode.DIES, 503, 200);

        for (Gateway balancer : List.of(haProxy(run, nodes), nginx(run, nodes))) {
            for (String path : List.of("/metrics/job/x", "/api/v2/push")) {
                for (int i = 0; i < OF_EACH; i++) {
                    assertThat(balancer.send("OPTIONS", path, "").status()).isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).requests()).containsOnly("OPTIONS /metrics/job/x", "OPTIONS /api/v2/push");
    }

    @Tag("long")
    @Test
    void bothRetryAPingWithEachMethod(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, StubNode.DIES, 503, 200);

        for (Gateway balancer : List.of(haProxy(run, nodes), nginx(run, nodes))) {
            for (String method : List.of("GET", "HEAD", "POST", "PUT")) {
                for (int i = 0; i < OF_EACH; i++) {
                    assertThat(balancer.send(method, "/ping/job/x/1", "").status())
                            .as(method)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).requests()).hasSize(2 * 4 * OF_EACH);
    }

    @Test
    void bothRetryAnExportWithTheSameKey(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, StubNode.DIES, 503, 200);

        for (Gateway balancer : List.of(haProxy(run, nodes), nginx(run, nodes))) {
            for (String path : List.of("/v1/metrics", "/api/v1/otlp/v1/metrics")) {
                for (int i = 0; i < OF_EACH; i++) {
                    assertThat(balancer.post(path, "application/json", "{}").status())
                            .as(path)
                            .isEqualTo(200);
                }
            }
        }
        assertThat(nodes.get(2).idempotencyKeys())
                .hasSize(2 * 2 * OF_EACH)
                .doesNotHaveDuplicates()
                .containsAll(nodes.get(0).idempotencyKeys());
    }

    @Test
    void retriesNothingElse(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, StubNode.DIES, 503, 200);
        Gateway balancer = haProxy(run, nodes);
        for (int i = 0; i < OF_EACH; i++) {
            sendWhateverComesOfIt(balancer, "PUT", "/api/v1/admin/wipe");
            sendWhateverComesOfIt(balancer, "POST", "/-/quit");
        }

        assertThat(nodes.stream().flatMap(node -> node.requests().stream())).hasSize(2 * OF_EACH);
    }

    /**
     * Sends a request, and tolerates any status or a closed connection. HAProxy closes a reused connection without a
     * response, so that the client can decide whether to retry.
     */
    private static void sendWhateverComesOfIt(Gateway balancer, String method, String path)
            throws InterruptedException {
        try {
            balancer.send(method, path, "");
        } catch (IOException e) {
            assertThat(e).hasMessageContaining("received no bytes");
        }
    }

    @Test
    void checksAndRetriesBelowARoutePrefix(TestRun run) throws Exception {
        List<StubNode> nodes = new ArrayList<>();
        for (int status : List.of(StubNode.DIES, 503, 200)) {
            nodes.add(StubNode.start(run, "/gateway", status));
        }
        Balancer balancer = balancer(run, nodes, "/gateway");

        for (int i = 0; i < OF_EACH; i++) {
            assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
        }
        for (int i = 0; i < OF_EACH; i++) {
            assertThat(balancer.gateway().send("POST", "/v1/metrics", "{}").status())
                    .isEqualTo(200);
        }
        Waiting.untilAsserted(
                "the first check of each backend has passed",
                () -> assertThat(balancer.metrics().get("/metrics").text())
                        .contains("haproxy_server_check_code{proxy=\"ready\",server=\"n1\"} 200\n")
                        .contains("haproxy_server_check_code{proxy=\"alive\",server=\"n1\"} 200\n"));
    }

    @Test
    void haProxyServesSimpleAndIdleClients(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, 200, 200, 200);

        assertServesSimpleAndIdleClients(haProxy(run, nodes), nodes);
    }

    @Test
    void nginxServesSimpleAndIdleClients(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, 200, 200, 200);

        assertServesSimpleAndIdleClients(nginx(run, nodes), nodes);
    }

    /**
     * Checks only the configuration text: the HAProxy versions that need {@code no option abortonclose} are not in
     * Debian 12, and the metrics port may be in use.
     */
    @Test
    void haProxyKeepsHalfClosedRequestsAndItsMetricsLocal() throws Exception {
        assertThat(Files.readAllLines(Build.root().resolve("docker/haproxy.cfg")))
                .contains("  no option abortonclose", "  presetenv BALANCER_METRICS 127.0.0.1:8405");
    }

    private static void assertServesSimpleAndIdleClients(Gateway balancer, List<StubNode> nodes) throws Exception {
        URI address = URI.create(balancer.url());
        List<Socket> idle = new ArrayList<>();
        try {
            for (int i = 0; i < 1_200; i++) {
                idle.add(new Socket(address.getHost(), address.getPort()));
            }
            for (int i = 0; i < 10; i++) {
                assertThat(pushAndCloseHalf(address, "HTTP/1.1\r\nHost: gateway"))
                        .contains(" 200 ");
                assertThat(pushAndCloseHalf(address, "HTTP/1.0")).contains(" 200 ");
            }
            assertThat(pushAndCloseHalf(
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
    private static String pushAndCloseHalf(URI address, String versionAndHeaders) throws IOException {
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
    void bothVerifyTheAuthorityAndTheNameOfANode(TestRun run) throws Exception {
        assumeTrue(Shell.has("curl"), "skipped: the program 'curl' is missing");
        Path directory = run.directory("tls");
        NodeAddress address = NodeAddress.onLoopback();
        String grpc = "127.0.0.1:" + FreePorts.take();
        startNodeWithTls(run, directory, address, grpc);
        List<String> nodes = List.of(address.http(), address.http(), address.http());
        Path client = directory.resolve("clients/balancer");
        record Setting(String title, String ca, String name, boolean hasCertificate, boolean works) {}

        for (Setting setting : List.of(
                new Setting("right", "nodes", "quorumgate", true, true),
                new Setting("own-name", "nodes", "host1", true, true),
                new Setting("wrong-authority", "clients", "quorumgate", true, false),
                new Setting("wrong-name", "nodes", "host2", true, false),
                new Setting("no-certificate", "nodes", "quorumgate", false, false))) {
            Path ca = directory.resolve(setting.ca()).resolve("ca.crt");
            List<String> variables = new ArrayList<>(List.of("NODES_CA=" + ca, "QUORUMGATE_GRPC_1=" + grpc));
            if (!setting.name().equals("quorumgate")) {
                variables.add("NODES_NAME=" + setting.name());
            }
            if (setting.hasCertificate()) {
                variables.add("NODES_CLIENT_CERTIFICATE=" + client.resolve("tls.crt"));
            }
            Balancer haProxy = Balancers.startHaProxy(run, "haproxy-" + setting.title(), nodes, "", variables);
            String nginxGrpc = "127.0.0.1:" + FreePorts.take();
            Gateway nginx = Balancers.startNginx(
                    run,
                    "nginx-" + setting.title(),
                    nodes,
                    text -> text.replaceAll(setting.hasCertificate() ? "#(tls|client) " : "#tls ", "")
                            .replace("/etc/nginx/quorumgate/ca.crt", ca.toString())
                            .replace("/etc/nginx/quorumgate", client.toString())
                            .replace("_ssl_name quorumgate", "_ssl_name " + setting.name())
                            .replace("listen 4317", "listen " + nginxGrpc)
                            .replaceAll("quorumgate-\\d:4317", grpc));

            String checked = setting.works()
                    ? "haproxy_server_check_code{proxy=\"ready\",server=\"n1\"} 200\n"
                    : "haproxy_backend_active_servers{proxy=\"alive\"} 0\n";
            Waiting.until(
                    "HAProxy has checked the node: " + setting,
                    () -> curl(haProxy.metrics().url() + "/metrics", "")
                            .output()
                            .contains(checked));
            Waiting.until(
                    "nginx listens", () -> curl(nginx.url() + "/-/ready", "").succeeded());
            assertThat(haProxy.gateway().push("/job/x", "m 1\n").status())
                    .as("%s", setting)
                    .isEqualTo(setting.works() ? 200 : 503);
            assertThat(nginx.push("/job/x", "m 1\n").status()).as("%s", setting).isEqualTo(setting.works() ? 200 : 502);
            assertThat(nginx.isReady()).as("%s", setting).isEqualTo(setting.works());
            for (String url : List.of(haProxy.gateway().url(), "http://" + nginxGrpc)) {
                String response = exportNothing(url);
                assertThat(response.contains("grpc-status: 0"))
                        .as("%s: %s", setting, response)
                        .isEqualTo(setting.works());
            }
        }
    }

    private static void startNodeWithTls(TestRun run, Path directory, NodeAddress address, String grpc)
            throws Exception {
        Cli cli = Cli.of(run, List.of(address.admin()));
        cli.require("tls", "init", "--dir=" + directory.resolve("nodes"));
        cli.require("tls", "node", "host1", "--dir=" + directory.resolve("nodes"));
        cli.require("tls", "init", "--dir=" + directory.resolve("clients"));
        cli.require("tls", "operator", "balancer", "--dir=" + directory.resolve("clients"));
        Path config = Files.writeString(directory.resolve("web.yml"), """
                tls_server_config:
                  cert_file: nodes/host1/tls.crt
                  key_file: nodes/host1/tls.key
                  client_auth_type: RequireAndVerifyClientCert
                  client_ca_file: clients/ca.crt
                  client_allowed_sans: [balancer]
                """);
        NodeProcess node = run.node(
                "n1",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--cluster.initial-members=" + address.member("n1"), // the balancers skip a standalone node
                        "--otlp.grpc-listen-address=" + grpc,
                        "--storage.path=" + run.directory("data"),
                        "--web.config.file=" + config));
        node.start();
        node.log().awaitSaying("is ready");
    }

    /** Sends an empty OTLP export over gRPC, and returns the headers and trailers of the response. */
    private static String exportNothing(String url) throws Exception {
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
    void retriesOnAHealthyNodeWhenTheLastReadyOneFails(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, 503, 200, 200);
        nodes.subList(1, 3).forEach(StubNode::unready);
        Balancer balancer = balancer(run, nodes);
        awaitReady(balancer, 1);
        nodes.get(0).beforeAnswer(() -> {
            nodes.get(0).unready();
            awaitReady(balancer, 0);
        });

        assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
        assertThat(nodes.get(0).requests()).isNotEmpty();
    }

    private static void awaitReady(Balancer balancer, int count) {
        String line = "haproxy_backend_active_servers{proxy=\"ready\"} " + count + "\n";
        Waiting.until(line, () -> balancer.metrics().get("/metrics").text().contains(line));
    }

    /** Simulates a leader election, during which no node is ready but the nodes queue requests. */
    @Test
    void fallsBackToHealthyNodesWhenNoneIsReady(TestRun run) throws Exception {
        List<StubNode> nodes = nodes(run, 200, 200, 200);
        Balancer balancer = balancer(run, nodes);
        nodes.forEach(StubNode::unready);

        // The health checks take a few seconds to notice. Requests must succeed before, during and after that time.
        Waiting.until("nobody is ready for HAProxy", () -> {
            assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
            return balancer.metrics()
                    .get("/metrics")
                    .text()
                    .contains("haproxy_backend_active_servers{proxy=\"ready\"} 0\n");
        });

        assertThat(balancer.gateway().push("/job/x", "m 1\n").status()).isEqualTo(200);
    }
}
