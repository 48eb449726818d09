package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.RequestBurst;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: all growing data structures and buffers fit into a small heap together.
 *
 * <p>Method: three members with 256 MiB each receive all kinds of load at once.
 */
@ClusterTest
@Tag("long")
class SmallHeapTest {
    private static final String RULES = "rules: [{match: '{job=\"sums\"}', aggregate: true}]\n";
    private static final String BODY_450_KB = IntStream.range(0, 4500)
            .mapToObj(i -> "file_bytes{path=\"/" + "x".repeat(72) + i + "\"} 1\n")
            .collect(Collectors.joining());
    private static final String BODY_7_MB = BODY_450_KB.repeat(16);

    private final AtomicBoolean isStopping = new AtomicBoolean();

    @Test
    void nodesSurviveCombinedLoadAndAcceptAllSmallPushes(TestRun run) throws Exception {
        TestCluster cluster = BurstFixtures.clusterBuilderWith256Mib(run, 3).start();
        cluster.cli().applyRules(RULES);
        fillHeapBudgets(run, cluster);
        ClusterNode laggingNode = cluster.followers().get(0);
        List<ClusterNode> others = cluster.nodesExcept(laggingNode);
        assertThat(laggingNode.process().stop()).isZero();
        for (int i = 0; i < 100; i++) {
            Response response = others.get(i % 2).gateway().push("/job/large", BODY_450_KB);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
        }
        List<Socket> connections = openKeepAliveConnections(run, BurstFixtures.addresses(others), 2000);
        ExecutorService threads = Executors.newCachedThreadPool();
        run.addCleanup(threads::shutdownNow);
        List<Future<Integer>> loads = new ArrayList<>();
        for (ClusterNode node : others) {
            loads.add(threads.submit(() -> scrapeUntilStopped(node)));
            loads.add(threads.submit(() -> sendLargeBodiesUntilStopped(node)));
        }

        laggingNode.start();
        BurstFixtures.assertAllGet200(
                run, BurstFixtures.addresses(others), 3000, BurstFixtures::pushPingOrExportRequest);
        pushOverEach(connections);
        TestCluster.awaitReady(laggingNode);
        BurstFixtures.assertAllGet200(
                run, BurstFixtures.addresses(cluster.allNodes()), 3000, BurstFixtures::pushPingOrExportRequest);
        isStopping.set(true);

        for (Future<Integer> load : loads) {
            assertThat(load.get()).isPositive();
        }
        pushOverEach(connections);
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.isRunning()).isTrue();
            assertThat(node.log().contains("NOMEMORY")).isFalse();
        }
        assertThat(cluster.cli().run("doctor", "--all").out()).contains("estimated usage: ", "OTLP senders");
    }

    /**
     * The leader has the default heap, so only the heap size that the small member reports can limit the replicated
     * tables.
     */
    @Test
    void evictsSendersBeforeRejectingPushesWhenSmallestHeapFills(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .nodeFlags("n3", "--otlp.sender-memory=16MiB")
                .commandPrefix("n3", BurstFixtures.SMALL_HEAP)
                .start();
        ClusterNode small = cluster.node("n3");
        if (cluster.leader().equals(small)) {
            cluster.cli().runChecked("leader", "transfer", "n1");
        }
        assertThat(small.log().contains("--otlp.sender-memory does not fit")).isTrue();
        cluster.cli().applyRules(RULES);
        fillHeapBudgets(run, cluster);
        double peakSenderBytes = usedHeapBytes(small, "senders");

        String body = "big{v=\"" + "x".repeat(20_000) + "\"} 1\n";
        Response response;
        int group = 0;
        do {
            response = cluster.node("n1").gateway().push("/job/fill/group/" + group++, body);
        } while (response.status() == 200 && usedHeapBytes(small, "senders") > peakSenderBytes / 2);

        assertThat(response.status()).as(response.text()).isEqualTo(200);
        while (response.status() == 200) {
            response = cluster.node("n1").gateway().push("/job/fill/group/" + group++, body);
        }
        assertThat(response.status()).as(response.text()).isEqualTo(507);
        small.log().awaitMessage("estimated usage");
        assertThat(small.log().lines())
                .anyMatch(line -> line.matches(".*estimated usage: .*groups [0-9.]+ MiB.*delete groups.*"));
    }

    @Test
    void addingSmallHeapMemberWarnsAndLowersTrashBudget(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .commandPrefix("n2", BurstFixtures.SMALL_HEAP)
                .start();
        Cli cli = cluster.cli();
        ClusterNode large = cluster.node("n1");
        double before = trashBudgetBytes(large);
        ClusterNode small = cluster.addJoiningNode("n2");
        String member = small.address().toMemberSpec("n2");
        String warning = "warning: n2 has a heap of only";
        small.start();

        Await.until(
                "a dry run warns",
                () -> cli.runChecked("member", "replace", "n1", member, "--dry-run")
                        .err()
                        .contains(warning));
        assertThat(cli.runChecked("member", "add", member).err()).containsOnlyOnce(warning);

        TestCluster.awaitReady(small);
        Await.untilAsserted("both show the smaller share", () -> {
            large.gateway().push("/job/any", "m 1\n");
            assertThat(trashBudgetBytes(large)).isLessThan(before).isEqualTo(trashBudgetBytes(small));
        });
    }

    private static double trashBudgetBytes(ClusterNode node) throws Exception {
        return node.gateway()
                .nodeMetrics()
                .value("quorumgate_heap_share_bytes{instance=\"" + node.name() + "\",part=\"trash\"}");
    }

    /**
     * Sends more idempotency keys, OTLP senders and deleted groups than fit into the heap budgets of n3, the smallest
     * node.
     */
    private static void fillHeapBudgets(TestRun run, TestCluster cluster) throws Exception {
        List<InetSocketAddress> nodes = BurstFixtures.addresses(cluster.allNodes());
        for (int round = 1; round <= 4; round++) {
            int first = 4000 * round;
            BurstFixtures.assertAllGet200(run, nodes, 600, client -> BurstFixtures.exportRequest(first + client, 50));
            BurstFixtures.assertAllGet200(
                    run,
                    nodes,
                    3500,
                    client -> RequestBurst.buildRequest(
                            "POST", "/metrics/job/sums", "runs_total 1\n", "Idempotency-Key: " + (first + client)));
        }
        for (int i = 0; i < 10; i++) {
            cluster.node("n1").gateway().push("/job/gone" + i, BODY_450_KB);
            cluster.node("n1").gateway().delete("/job/gone" + i);
        }
        ClusterNode small = cluster.node("n3");
        Await.until("the last node has applied all", () -> usedHeapBytes(small, "trash") > 0);
        Exposition metrics = small.gateway().nodeMetrics();
        for (String component : List.of("keys", "senders", "trash")) {
            double budget = metrics.value("quorumgate_heap_share_bytes{instance=\"n3\",part=\"" + component + "\"}");
            assertThat(usedHeapBytes(small, component)).as(component).isBetween(budget / 2, budget);
        }
    }

    private static double usedHeapBytes(ClusterNode node, String component) throws Exception {
        return node.gateway()
                .nodeMetrics()
                .value("quorumgate_heap_used_bytes{instance=\"" + node.name() + "\",part=\"" + component + "\"}");
    }

    /**
     * Opens keep-alive connections, and sends two requests on each, because Jetty would allocate a header cache on the
     * second request.
     */
    private static List<Socket> openKeepAliveConnections(TestRun run, List<InetSocketAddress> nodes, int count)
            throws IOException {
        List<Socket> connections = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Socket socket = new Socket();
            run.addCleanup(socket::close);
            socket.connect(nodes.get(i % nodes.size()));
            socket.setSoTimeout(60_000);
            connections.add(socket);
        }
        pushOverEach(connections);
        pushOverEach(connections);
        return connections;
    }

    /**
     * Pushes over all connections at once. During a burst, a node closes those that have been idle for two minutes,
     * which one push after another can take.
     */
    private static void pushOverEach(List<Socket> connections) throws IOException {
        for (Socket socket : connections) {
            socket.getOutputStream()
                    .write(RequestBurst.buildPush(0, "User-Agent: a client library", "Accept: text/plain"));
        }
        byte[] response = new byte[1024];
        for (Socket socket : connections) {
            int length = Math.max(0, socket.getInputStream().read(response));
            assertThat(new String(response, 0, length, StandardCharsets.ISO_8859_1))
                    .startsWith("HTTP/1.1 200")
                    .doesNotContain("close");
        }
    }

    private int scrapeUntilStopped(ClusterNode node) throws Exception {
        int scrapes = 0;
        for (; !isStopping.get(); scrapes++) {
            Response scrape = node.gateway().scrape();
            assertThat(scrape.status()).as("a scrape").isEqualTo(200);
        }
        return scrapes;
    }

    private int sendLargeBodiesUntilStopped(ClusterNode node) throws Exception {
        int rounds = 0;
        for (; !isStopping.get(); rounds++) {
            List<CompletableFuture<Response>> tooLarge = IntStream.range(0, 8)
                    .mapToObj(i -> node.gateway().pushAsync("/job/huge", BODY_7_MB))
                    .toList();
            assertThat(node.gateway().push("/job/large", BODY_450_KB).status()).isEqualTo(200);
            assertThat(node.gateway().send("POST", "/ping/job/huge", BODY_7_MB).text())
                    .contains("the ping was stored without its output");
            assertThat(tooLarge.stream().map(CompletableFuture::join))
                    .allMatch(response ->
                            response.status() == 413 && response.text().contains("more memory"));
        }
        return rounds;
    }
}
