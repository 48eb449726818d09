package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.RequestBurst;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.TlsDirectory;
import dev.quorumgate.clustertests.harness.machine.MemoryLimit;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a healthy cluster returns 200 to each of thousands of simultaneous clients.
 *
 * <p>Method: a {@link RequestBurst} is the first load on new nodes, so the JIT has not warmed up.
 * {@code scripts/bench --burst} measures the burst duration.
 */
@ClusterTest
@Tag("long")
class BurstTest {
    private static final int CLIENTS = 3000;
    private static final String USERS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}\n";
    private static final String AUTH_HEADER = "Authorization: Basic ZXRsOnNlY3JldA==";

    /** The number of clients exceeds the connection limit for the small heap. */
    @Test
    void singleNodeWithBasicAuthAndSmallHeapAcceptsBurst(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(writeWebConfig(run, USERS), "--web.public-health")
                .commandPrefix("n1", BurstFixtures.SMALL_HEAP)
                .start();

        BurstFixtures.assertAllGet200(
                run,
                BurstFixtures.addresses(cluster.allNodes()),
                1800,
                client -> RequestBurst.buildPush(client, AUTH_HEADER));
    }

    /** Every hundredth client sends a health check or a scrape instead of a push. */
    @ParameterizedTest(name = "{0} nodes, {1} clients")
    @CsvSource({"3, 3000", "3, 10000", "1, 10000"})
    void acceptsBurstWithDefaultMemoryWithoutElection(int nodes, int clients, TestRun run) throws Exception {
        TestCluster cluster = BurstFixtures.clusterBuilder(run, nodes).start();
        double term = currentRaftTerm(cluster);

        BurstFixtures.assertAllGet200(
                run,
                BurstFixtures.addresses(cluster.allNodes()),
                clients,
                client -> client % 100 != 99
                        ? RequestBurst.buildPush(client)
                        : RequestBurst.buildRequest("GET", client % 500 == 99 ? "/metrics" : "/-/healthy", ""));

        assertThat(currentRaftTerm(cluster)).isEqualTo(term);
        assertThat(cluster.awaitEqualStates().text().lines().filter(line -> line.startsWith("batch_metric_0{")))
                .hasSize(clients / 100 * 99);
    }

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void acceptsBurstOfPushesPingsAndExportsIn256Mib(int nodes, TestRun run) throws Exception {
        TestCluster cluster = BurstFixtures.clusterBuilderWith256Mib(run, nodes).start();

        BurstFixtures.assertAllGet200(
                run, BurstFixtures.addresses(cluster.allNodes()), CLIENTS, BurstFixtures::pushPingOrExportRequest);

        assertThat(cluster.awaitEqualStates().text()).containsPattern("rows_total\\{.*} " + CLIENTS / 3 + "\n");
    }

    @ParameterizedTest(name = "{0}, TLS to the nodes: {1}")
    @CsvSource({"haproxy, false", "haproxy, true", "nginx, false", "nginx, true"})
    void acceptsBurstThroughLoadBalancer(String program, boolean hasTls, TestRun run) throws Exception {
        sendBurstThroughBalancer(program, hasTls, Duration.ZERO, run);
    }

    /** HAProxy's health checks and first TLS handshakes time out, as they would with CPU-starved nodes. */
    @Test
    void acceptsBurstThroughHaProxyDespiteSlowHandshakes(TestRun run) throws Exception {
        sendBurstThroughBalancer("haproxy", true, Duration.ofSeconds(12), run);
    }

    /**
     * Sends a burst through a load balancer, and asserts that all pushes succeed.
     *
     * @param pause how long the node processes are suspended at the start of the burst
     */
    private static void sendBurstThroughBalancer(String program, boolean hasTls, Duration pause, TestRun run)
            throws Exception {
        TlsDirectory tls = TlsDirectory.create(run);
        String config = writeWebConfig(run, USERS + (hasTls ? tls.webConfig() : ""));
        TestCluster cluster = BurstFixtures.clusterBuilder(run, 3)
                .flags(config, "--web.public-health")
                .build();
        cluster.startAll();
        cluster.allNodes().forEach(node -> node.log().awaitMessage("is ready"));
        List<String> nodes =
                cluster.allNodes().stream().map(node -> node.address().http()).toList();
        Path ca = tls.node().resolve("ca.crt");
        Gateway balancer = program.equals("haproxy")
                ? Balancers.startHaProxy(run, program, nodes, "", hasTls ? List.of("NODES_CA=" + ca) : List.of())
                        .gateway()
                : Balancers.startNginx(
                        run,
                        program,
                        nodes,
                        text -> text.replace("/etc/nginx/quorumgate/ca.crt", ca.toString())
                                .replace("#tls ", hasTls ? "" : "#"));
        Await.until(program + " passes requests on", balancer::isReady);
        if (!pause.isZero()) {
            StringBuilder resume = new StringBuilder("sleep " + pause.toSeconds() + "; kill -CONT");
            for (ClusterNode node : cluster.allNodes()) {
                node.process().pause();
                resume.append(' ').append(node.process().pid());
            }
            run.newProcess("resume", List.of("bash", "-c", resume + "; exec sleep infinity"))
                    .start();
        }

        BurstFixtures.assertAllGet200(
                run,
                List.of(BurstFixtures.address(balancer)),
                CLIENTS,
                client -> RequestBurst.buildPush(client, AUTH_HEADER));
    }

    /**
     * Uses curl as the client, because its TLS handshakes take few resources from the node. Each curl process opens up
     * to 300 connections.
     */
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"--http1.1", "--http2"})
    void acceptsTlsBurstIn256Mib(String protocol, TestRun run) throws Exception {
        TlsDirectory tls = TlsDirectory.create(run);
        TestCluster cluster = BurstFixtures.clusterBuilderWith256Mib(run, 1)
                .flags(writeWebConfig(run, tls.webConfig()))
                .build();
        cluster.startAll();
        ClusterNode node = cluster.node("n1");
        node.log().awaitMessage("is ready");
        List<String> command = new ArrayList<>(
                List.of("bash", "-c", """
                for part in {0..9}; do
                  curl -sS --no-progress-meter -Z --parallel-immediate --parallel-max 300 -w '%{http_code}\\n' "$@" \\
                    "$0/metrics/job/batch/instance/$part-[1-300]" &
                done; wait
                """, "https://" + node.address().http()));
        command.addAll(List.of(
                protocol,
                "--curves",
                "X25519",
                "--cacert",
                tls.node().resolve("ca.crt").toString(),
                "--data-binary",
                RequestBurst.tenGaugesBody()));

        Shell.Result responses = Shell.run(command, Map.of(), "");

        assertThat(responses.output().lines()).hasSize(CLIENTS).containsOnly("200");
    }

    /** TLS engines take memory outside the heap. {@code -Dhandshakes=1000000} runs the test for twenty minutes. */
    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void survivesHandshakeFloodIn512Mib(TestRun run) throws Exception {
        MemoryLimit limit = MemoryLimit.of(run, "n1", 512);
        TestCluster cluster = BurstFixtures.clusterBuilder(run, 1)
                .commandPrefix("n1", limit.commandPrefix())
                .flags(writeWebConfig(run, USERS + TlsDirectory.create(run).webConfig()))
                .build();
        cluster.startAll();
        cluster.node("n1").log().awaitMessage("is ready");

        long anonymousMibMax = 0;
        for (int sent = 0; sent < Integer.getInteger("handshakes", 20 * CLIENTS); sent += CLIENTS) {
            RequestBurst burst = RequestBurst.runOverTls(
                    BurstFixtures.addresses(cluster.allNodes()),
                    CLIENTS,
                    client -> RequestBurst.buildPush(client, AUTH_HEADER));
            assertThat(burst.responseCounts()).isEqualTo(Map.of("200", CLIENTS));
            anonymousMibMax = Math.max(anonymousMibMax, limit.anonymousMib());
            run.logNote("after " + (sent + CLIENTS) + " handshakes: " + limit.anonymousMib() + " MiB apart from files");
        }

        assertThat(anonymousMibMax).isLessThan(460);
    }

    /** Each host sends 500 kB at 4 Mbit/s. The heap sizes are the Docker Compose default and the minimum. */
    @ParameterizedTest(name = "{0} MiB, chunked: {1}")
    @CsvSource({"258, false", "258, true", "51, false"})
    void acceptsFortyConcurrentSlowUploads(int heapMib, boolean isChunked, TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .commandPrefix("n1", List.of("env", "_JAVA_OPTIONS=-Xmx" + heapMib + "m"))
                .start();
        Path body = Files.write(
                run.directory("body").resolve("metrics"),
                IntStream.range(0, 5000)
                        .mapToObj(i -> "rows{table=\"%083d\"} 1".formatted(i))
                        .toList());
        String hosts = """
                for host in {1..40}; do
                  curl -sS --limit-rate 500000 -w '%{http_code}\\n' -H "$2" --data-binary "@$1" "$0/metrics/job/batch" &
                done; wait
                """;
        String header = isChunked ? "Transfer-Encoding: chunked" : "Accept: */*";
        long startNanos = System.nanoTime();

        Shell.Result responses = Shell.run(
                List.of("bash", "-c", hosts, cluster.node("n1").gateway().url(), body.toString(), header),
                Map.of(),
                "");

        run.logNote("the last answer came after "
                + Duration.ofNanos(System.nanoTime() - startNanos).toMillis() + " ms");
        assertThat(responses.output().lines()).hasSize(40).containsOnly("200");
    }

    /** Queued pushes must time out together, not one after another. */
    @Test
    void allPushesFailAfterSingleTimeoutWithoutQuorum(TestRun run) throws Exception {
        TestCluster.Builder builder = run.cluster();
        List.of("n1", "n2", "n3").forEach(name -> builder.commandPrefix(name, BurstFixtures.SMALL_HEAP));
        TestCluster cluster = builder.flags("--push.timeout=6s").start();
        ClusterNode survivor = cluster.leader();
        for (ClusterNode other : cluster.nodesExcept(survivor)) {
            other.kill();
        }

        RequestBurst burst =
                RequestBurst.run(BurstFixtures.addresses(List.of(survivor)), 1400, RequestBurst::buildPush);

        run.logNote("a burst: " + burst);
        assertThat(burst.responseCounts().keySet()).allMatch(response -> response.matches("(?s)50[34] .*"));
        assertThat(burst.maxLatency()).isLessThan(Duration.ofSeconds(2 * 6));
    }

    private static double currentRaftTerm(TestCluster cluster) throws Exception {
        return cluster.leader().gateway().nodeMetrics().valueOf("quorumgate_raft_term");
    }

    private static String writeWebConfig(TestRun run, String text) throws Exception {
        return "--web.config.file=" + Files.writeString(run.directory("web").resolve("web.yml"), text);
    }
}
