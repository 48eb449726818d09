package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Burst;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a healthy cluster returns 200 to each of thousands of simultaneous clients.
 *
 * <p>Method: a {@link Burst} is the first load on new nodes, so the JIT has not warmed up.
 * {@code scripts/bench --burst} measures the burst duration.
 */
@ClusterTest
class BurstTest {
    private static final int CLIENTS = 3000;
    private static final String USERS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}\n";
    private static final String PASSWORD = "Authorization: Basic ZXRsOnNlY3JldA==";

    /** The number of clients exceeds the connection limit for the small heap. */
    @Test
    void oneNodeWithAPasswordAndASmallHeap(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(webConfig(run, USERS), "--web.public-health")
                .prefixOf("n1", Midnight.SMALL_HEAP)
                .start();

        Midnight.assertAllGet200(run, Midnight.addresses(cluster.all()), 1800, client -> Burst.push(client, PASSWORD));
    }

    /** Every hundredth client sends a health check or a scrape instead of a push. */
    @Tag("long")
    @ParameterizedTest(name = "{0} nodes, {1} clients")
    @CsvSource({"3, 3000", "3, 10000", "1, 10000"})
    void withDefaultMemoryAndNoElection(int nodes, int clients, TestRun run) throws Exception {
        TestCluster cluster = Midnight.launched(run, nodes).start();
        double term = term(cluster);

        Midnight.assertAllGet200(
                run,
                Midnight.addresses(cluster.all()),
                clients,
                client -> client % 100 != 99
                        ? Burst.push(client)
                        : Burst.request("GET", client % 500 == 99 ? "/metrics" : "/-/healthy", ""));

        assertThat(term(cluster)).isEqualTo(term);
        assertThat(cluster.awaitEqualStates().text().lines().filter(line -> line.startsWith("batch_metric_0{")))
                .hasSize(clients / 100 * 99);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void pushesPingsAndExportsIn256Mib(int nodes, TestRun run) throws Exception {
        TestCluster cluster = Midnight.launchedIn256Mib(run, nodes).start();

        Midnight.assertAllGet200(run, Midnight.addresses(cluster.all()), CLIENTS, Midnight::anyKind);

        assertThat(cluster.awaitEqualStates().text()).containsPattern("rows_total\\{.*} " + CLIENTS / 3 + "\n");
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}, TLS to the nodes: {1}")
    @CsvSource({"haproxy, false", "haproxy, true", "nginx, false", "nginx, true"})
    void throughABalancer(String program, boolean hasTls, TestRun run) throws Exception {
        burstThrough(program, hasTls, Duration.ZERO, run);
    }

    /** HAProxy's health checks and first TLS handshakes time out, as they would with CPU-starved nodes. */
    @Tag("long")
    @Test
    void throughHaProxyWithLateHandshakes(TestRun run) throws Exception {
        burstThrough("haproxy", true, Duration.ofSeconds(12), run);
    }

    /**
     * Sends a burst through a load balancer, and asserts that all pushes succeed.
     *
     * @param pause how long the node processes are suspended at the start of the burst
     */
    private static void burstThrough(String program, boolean hasTls, Duration pause, TestRun run) throws Exception {
        Path tls = run.directory("tls");
        String config = webConfig(run, USERS + (hasTls ? certificates(run, tls) : ""));
        TestCluster cluster =
                Midnight.launched(run, 3).flags(config, "--web.public-health").build();
        cluster.startAll();
        cluster.all().forEach(node -> node.log().awaitSaying("is ready"));
        List<String> nodes =
                cluster.all().stream().map(node -> node.address().http()).toList();
        Path ca = tls.resolve("ca.crt");
        Gateway balancer = program.equals("haproxy")
                ? Balancers.startHaProxy(run, program, nodes, "", hasTls ? List.of("NODES_CA=" + ca) : List.of())
                        .gateway()
                : Balancers.startNginx(
                        run,
                        program,
                        nodes,
                        text -> text.replace("/etc/nginx/quorumgate/ca.crt", ca.toString())
                                .replace("#tls ", hasTls ? "" : "#"));
        Waiting.until(program + " passes requests on", balancer::isReady);
        if (!pause.isZero()) {
            StringBuilder resume = new StringBuilder("sleep " + pause.toSeconds() + "; kill -CONT");
            for (ClusterNode node : cluster.all()) {
                node.process().pause();
                resume.append(' ').append(node.process().pid());
            }
            run.process("resume", List.of("bash", "-c", resume + "; exec sleep infinity"))
                    .start();
        }

        Midnight.assertAllGet200(
                run, List.of(Midnight.address(balancer)), CLIENTS, client -> Burst.push(client, PASSWORD));
    }

    /**
     * Uses curl as the client, because its TLS handshakes take few resources from the node. Each curl process opens up
     * to 300 connections.
     */
    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"--http1.1", "--http2"})
    void withTlsIn256Mib(String protocol, TestRun run) throws Exception {
        Path tls = run.directory("tls");
        TestCluster cluster = Midnight.launchedIn256Mib(run, 1)
                .flags(webConfig(run, certificates(run, tls)))
                .build();
        cluster.startAll();
        ClusterNode node = cluster.node("n1");
        node.log().awaitSaying("is ready");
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
                tls.resolve("ca.crt").toString(),
                "--data-binary",
                Burst.tenGauges()));

        Shell.Result responses = Shell.run(command, Map.of(), "");

        assertThat(responses.output().lines()).hasSize(CLIENTS).containsOnly("200");
    }

    /** Each host sends 500 kB at 4 Mbit/s. The heap sizes are the Docker Compose default and the minimum. */
    @Tag("long")
    @ParameterizedTest(name = "{0} MiB, chunked: {1}")
    @CsvSource({"258, false", "258, true", "51, false"})
    void fortyHostsOnSlowLines(int heapMib, boolean isChunked, TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .prefixOf("n1", List.of("env", "_JAVA_OPTIONS=-Xmx" + heapMib + "m"))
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
        long begun = System.nanoTime();

        Shell.Result responses = Shell.run(
                List.of("bash", "-c", hosts, cluster.node("n1").gateway().url(), body.toString(), header),
                Map.of(),
                "");

        run.note("the last answer came after "
                + Duration.ofNanos(System.nanoTime() - begun).toMillis() + " ms");
        assertThat(responses.output().lines()).hasSize(40).containsOnly("200");
    }

    /** Queued pushes must time out together, not one after another. */
    @Tag("long")
    @Test
    void withoutAMajorityAllFailAfterOneTimeout(TestRun run) throws Exception {
        TestCluster.Builder plan = run.cluster();
        List.of("n1", "n2", "n3").forEach(name -> plan.prefixOf(name, Midnight.SMALL_HEAP));
        TestCluster cluster = plan.flags("--push.timeout=6s").start();
        ClusterNode left = cluster.leader();
        for (ClusterNode other : cluster.except(left)) {
            other.kill();
        }

        Burst burst = Burst.run(Midnight.addresses(List.of(left)), 1400, Burst::push);

        run.note("a burst: " + burst);
        assertThat(burst.answers().keySet()).allMatch(response -> response.matches("(?s)50[34] .*"));
        assertThat(burst.slowest()).isLessThan(Duration.ofSeconds(2 * 6));
    }

    private static double term(TestCluster cluster) throws Exception {
        return cluster.leader().gateway().nodeMetrics().valueOf("quorumgate_raft_term");
    }

    private static String webConfig(TestRun run, String text) throws Exception {
        return "--web.config.file=" + Files.writeString(run.directory("web").resolve("web.yml"), text);
    }

    /** Generates certificates, and returns the TLS section of a web configuration that uses them. */
    private static String certificates(TestRun run, Path directory) throws Exception {
        Cli cli = Cli.of(run, List.of("localhost:1"));
        cli.require("tls", "init", "--dir=" + directory);
        cli.require("tls", "node", "host1", "--dir=" + directory);
        return "tls_server_config: {cert_file: %1$s/host1/tls.crt, key_file: %1$s/host1/tls.key}\n"
                .formatted(directory);
    }
}
