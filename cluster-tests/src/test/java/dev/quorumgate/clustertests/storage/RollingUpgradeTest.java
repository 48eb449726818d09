package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.state.command.LogFormat;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a rolling upgrade from the previous release, with a rollback before the last member, fails no request, applies
 * each request exactly once, and ends in the newest log format.
 *
 * <p>Method: one client per kind of write sends requests round-robin to all nodes, and never retries. Like a load
 * balancer, the test takes each node out of service before stopping it.
 */
@Tag("long")
@ClusterTest
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run builds the previous release
class RollingUpgradeTest {
    private static final String NEWEST_FORMAT = "the cluster uses log format " + LogFormat.NEWEST;
    private static final int REQUESTS_PER_PHASE = 40;

    /** Leaves processor time for the nodes that start. */
    private static final Duration REQUEST_INTERVAL = Duration.ofMillis(50);

    private static final int DELTA = 1;
    private static final int CUMULATIVE = 2;
    private static final String EXPORT = """
            {"resourceMetrics": [{
              "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "%1$s"}}]},
              "scopeMetrics": [{"metrics": [{"name": "%1$s", "sum": {
                "isMonotonic": true, "aggregationTemporality": %2$d,
                "dataPoints": [{"asInt": "%3$d", "startTimeUnixNano": "%4$d", "timeUnixNano": "%5$d"}]}}]}]}]}
            """;

    private final List<Client> clients = new ArrayList<>();

    private volatile List<ClusterNode> inService = List.of();
    private volatile boolean isStopping;

    @ParameterizedTest(name = "with TLS and a password: {0}")
    @ValueSource(booleans = {false, true})
    void failsNoRequestAndKeepsExactTotals(boolean isSecured, TestRun run) throws Exception {
        Program previous = OlderBuild.previousRelease();
        TestCluster.Builder builder = run.cluster().program(previous);
        TestCluster cluster = (isSecured ? builder.secured() : builder).start();
        Cli cli = cluster.cli();
        cli.applyRules(
                "rules: [{match: 'job=\"sum\"', aggregate: true}, {match: 'job=\"gauge\"', aggregate: true, gauges: sum}]");
        inService = cluster.allNodes();
        run.addCleanup(() -> isStopping = true);
        long start = nowNanos();
        Client pushes = startClient((gateway, n) -> gateway.push("/job/plain", "plain " + n + "\n"));
        Client sums =
                startClient((gateway, n) -> gateway.pushAdd("/job/sum", "# TYPE sum_total counter\nsum_total 1\n"));
        Client pings = startClient((gateway, n) -> gateway.get("/ping/job/cron/" + n % 256));
        Client deltas = startClient((gateway, n) -> export(gateway, "delta", DELTA, 1, nowNanos()));
        Client cumulatives = startClient((gateway, n) -> export(gateway, "cumulative", CUMULATIVE, n, start));
        Client hostMetrics = startClient(contiguousDeltaExports("system_cpu_time", start));
        Client upDowns = startClient((gateway, n) -> exportUpDown(gateway, "up_down", n, start + n % 2));
        Client gaugeSums = startClient((gateway, n) -> exportUpDown(gateway, "gauge", n, start + n % 2));

        restartAndLead(cluster, cli, Program.QUORUMGATE, "n1", "n2");
        // Members of both versions must apply the rules that a new node has parsed.
        String oldRules = cli.runChecked("rules", "get").out().strip();
        cluster.cliFor(List.of(cluster.node("n2")))
                .applyRules(oldRules.replace("[", "[{match: 'job=\"none\"', expire_after: 1d},"));
        restartAndLead(cluster, cli, previous, "n2", "n1");
        restartAndLead(cluster, cli, Program.QUORUMGATE, "n1", "n2", "n3");
        cluster.allNodes().forEach(node -> node.log().awaitMessage(NEWEST_FORMAT));
        awaitMoreRequests();
        isStopping = true;
        for (Client client : clients) {
            client.task().get();
        }

        Exposition scrape = Exposition.parse(cluster.awaitEqualStates().text());
        assertThat(scrape.valueOf("plain")).isEqualTo(pushes.acknowledgedCount());
        assertThat(scrape.valueOf("sum_total")).isEqualTo(sums.acknowledgedCount());
        assertThat(scrape.valueOf("quorumgate_last_run_exit_code")).isEqualTo(pings.acknowledgedCount() % 256);
        assertThat(scrape.valueOf("delta_total")).isEqualTo(deltas.acknowledgedCount());
        assertThat(scrape.valueOf("cumulative_total")).isEqualTo(cumulatives.acknowledgedCount());
        assertThat(scrape.valueOf("system_cpu_time_total")).isEqualTo(hostMetrics.acknowledgedCount());
        // Two processes take turns, so each sum has the last two values.
        assertThat(scrape.valueOf("up_down")).isEqualTo(2 * upDowns.acknowledgedCount() - 1);
        assertThat(scrape.valueOf("gauge")).isEqualTo(2 * gaugeSums.acknowledgedCount() - 1);
        run.logNote("acknowledged requests of each client: "
                + clients.stream().map(Client::acknowledgedCount).toList());
    }

    /** Restarts each node with the program and makes it the leader, so that each version leads the other. */
    private void restartAndLead(TestCluster cluster, Cli cli, Program program, String... names) throws Exception {
        for (String name : names) {
            ClusterNode node = cluster.node(name);
            inService = cluster.nodesExcept(node);
            awaitMoreRequests();
            cli.runChecked("snapshot", "create", name); // the other version must open this version's store
            assertThat(node.process().stop()).isZero();
            ClusterNode restarted = cluster.replaceProgram(node, program);
            restarted.start();
            TestCluster.awaitReady(restarted);
            inService = cluster.allNodes();
            awaitMoreRequests();
            cli.runChecked("leader", "transfer", name);
            awaitMoreRequests();
            cli.runChecked("verify");
        }
    }

    private static Response export(Gateway gateway, String name, int temporality, int value, long startNanos)
            throws Exception {
        return gateway.post(
                "/v1/metrics", "application/json", EXPORT.formatted(name, temporality, value, startNanos, nowNanos()));
    }

    private static Response exportUpDown(Gateway gateway, String name, int value, long startNanos) throws Exception {
        String counter = EXPORT.formatted(name, CUMULATIVE, value, startNanos, nowNanos());
        return gateway.post("/v1/metrics", "application/json", counter.replace("true", "false"));
    }

    /**
     * Returns a request that exports contiguous deltas, as a single process does: each starts when the previous delta
     * ended.
     */
    private static Request contiguousDeltaExports(String name, long startNanos) {
        long[] end = {startNanos};
        return (gateway, n) -> {
            long start = end[0];
            end[0] = nowNanos();
            return gateway.post("/v1/metrics", "application/json", EXPORT.formatted(name, DELTA, 1, start, end[0]));
        };
    }

    private static long nowNanos() {
        return ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
    }

    private interface Request {
        Response send(Gateway gateway, int number) throws Exception;
    }

    private record Client(AtomicInteger acknowledged, Future<?> task) {
        int acknowledgedCount() {
            return acknowledged.get();
        }
    }

    private Client startClient(Request request) {
        AtomicInteger acknowledged = new AtomicInteger();
        FutureTask<Integer> task = new FutureTask<>(() -> {
            for (int number = 1; !isStopping; number++) {
                List<ClusterNode> nodes = inService;
                Response response =
                        request.send(nodes.get(number % nodes.size()).gateway(), number);
                assertThat(response.status()).as("%s", response).isEqualTo(200);
                assertThat(response.text()).doesNotContain("rejectedDataPoints");
                acknowledged.set(number);
                LockSupport.parkNanos(REQUEST_INTERVAL.toNanos());
            }
            return acknowledged.get();
        });
        new Thread(task, "client").start();
        Client client = new Client(acknowledged, task);
        clients.add(client);
        return client;
    }

    private void awaitMoreRequests() throws Exception {
        List<Integer> counts = clients.stream().map(Client::acknowledgedCount).toList();
        for (int i = 0; i < clients.size(); i++) {
            Client client = clients.get(i);
            int targetCount = counts.get(i) + REQUESTS_PER_PHASE;
            Await.until(
                    "more requests are acknowledged",
                    () -> client.acknowledgedCount() >= targetCount
                            || client.task().isDone());
            if (client.task().isDone()) {
                client.task().get(); // rethrows the client's failure
            }
        }
    }
}
