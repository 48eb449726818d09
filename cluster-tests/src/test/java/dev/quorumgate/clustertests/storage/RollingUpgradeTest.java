package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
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
import java.nio.file.Files;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Goal: a rolling upgrade from any of the log formats 7 to 11 fails no request, applies each request exactly once, and
 * ends in the newest format.
 *
 * <p>Method: one client per kind of write sends requests round-robin to all nodes, and never retries. Like a load
 * balancer, the test takes each node out of service before stopping it.
 */
@Tag("long")
@ClusterTest
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run builds the older version
class RollingUpgradeTest {
    private static final String LAST_FORMAT_7_REVISION = "c7911ca1";
    private static final String FORMAT_8_REVISION = "86159b39";
    private static final String FORMAT_11_REVISION = "18da7918";
    static final List<String> REVISIONS =
            List.of(LAST_FORMAT_7_REVISION, FORMAT_8_REVISION, "dd6894be", "98b25ce8", FORMAT_11_REVISION);
    private static final String NEWEST_FORMAT = "the cluster uses log format " + LogFormat.NEWEST;
    private static final int REQUESTS_PER_PHASE = 40;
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

    @ParameterizedTest
    @FieldSource("REVISIONS")
    void failsNoRequestAndKeepsExactTotals(String revision, TestRun run) throws Exception {
        TestCluster cluster = startWithRules(run, OlderBuild.of(revision));
        inService = cluster.allNodes();
        run.addCleanup(() -> isStopping = true);
        long start = nowNanos();
        Client pushes = startClient((gateway, n) -> gateway.push("/job/plain", "plain " + n + "\n"));
        Client sums =
                startClient((gateway, n) -> gateway.pushAdd("/job/sum", "# TYPE sum_total counter\nsum_total 1\n"));
        Client pings = startClient((gateway, n) -> gateway.get("/ping/job/cron/" + n % 256));
        Client deltas = startClient((gateway, n) -> export(gateway, "delta", DELTA, 1, nowNanos()));
        Client cumulatives = startClient((gateway, n) -> export(gateway, "cumulative", CUMULATIVE, n, start));

        // These deltas are aggregated before format 9, and are a last-value metric from then on.
        Client hostMetrics = startClient(contiguousDeltaExports("system_cpu_time", start));

        for (ClusterNode node : cluster.allNodes()) {
            inService = cluster.nodesExcept(node);
            awaitMoreRequests();
            ClusterNode upgraded = restart(cluster, node, Program.QUORUMGATE);
            inService = cluster.allNodes();
            awaitMoreRequests();
            // Transfer leadership, so that each version leads followers of the other version.
            cluster.cli().runChecked("leader", "transfer", upgraded.name());
            awaitMoreRequests();
            cluster.cli().runChecked("verify");
        }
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
        // Format 7 does not track processes, so the next format resets this metric.
        if (!revision.equals(LAST_FORMAT_7_REVISION)) {
            assertThat(scrape.valueOf("system_cpu_time_total")).isEqualTo(hostMetrics.acknowledgedCount());
        }
        run.logNote("acknowledged requests of each client: "
                + clients.stream().map(Client::acknowledgedCount).toList());
    }

    @ParameterizedTest
    @FieldSource("REVISIONS")
    void allowsDowngradeUntilLastVoterUpgradesThenRaisesLogFormat(String revision, TestRun run) throws Exception {
        Program older = OlderBuild.of(revision);
        TestCluster cluster = startWithRules(run, older);
        restart(cluster, cluster.node("n1"), Program.QUORUMGATE);
        restart(cluster, cluster.node("n2"), Program.QUORUMGATE);
        cluster.cli().runChecked("leader", "transfer", "n1");
        assertThat(cluster.node("n1").gateway().get("/ping/job/cron").status()).isEqualTo(200);

        if (!revision.equals(FORMAT_11_REVISION)) {
            Cli.Result unsupported = cluster.cli()
                    .runWithInput("rules: [{match: '{}', aggregate: true, gauges: sum_recent}]", "rules", "apply", "-");
            assertThat(unsupported.exitCode()).as("n3 cannot read this mode").isEqualTo(5);
            assertThat(unsupported.err()).contains("a member runs an earlier version");
        }

        restart(cluster, cluster.node("n2"), older);
        cluster.awaitEqualStates();
        restart(cluster, cluster.node("n2"), Program.QUORUMGATE);
        restart(cluster, cluster.node("n3"), Program.QUORUMGATE);

        cluster.allNodes().forEach(node -> node.log().awaitMessage(NEWEST_FORMAT));
        cluster.awaitEqualStates();
    }

    @Test
    void keepsJobWideScheduleForChecksWithoutSchedule(TestRun run) throws Exception {
        TestCluster cluster = startWithFormat8Schedule(run);

        for (ClusterNode node : cluster.allNodes()) {
            ClusterNode upgraded = restart(cluster, node, Program.QUORUMGATE);
            // The old members support neither parameter, so the upgraded members must not store them yet.
            ping(upgraded, "db-2?host=rack-7&run_labels=build");
            assertNextInterval(cluster, 3600);
        }
        cluster.allNodes().forEach(node -> node.log().awaitMessage(NEWEST_FORMAT));
        assertNextInterval(cluster, 3600);

        ping(cluster.node("n2"), "db-2?expected_every=10m");
        assertNextInterval(cluster, 600);
        ping(cluster.node("n2"), "db-2?expected_every=1d");
        assertNextInterval(cluster, 3600); // the interval of db-1, which has not pinged since the upgrade
        cluster.cli().runChecked("verify");
    }

    @Test
    void restoresOldVersionScheduleFromTrashAndBackup(TestRun run) throws Exception {
        TestCluster cluster = startWithFormat8Schedule(run);
        String backup = Files.createDirectories(run.directory("backups"))
                .resolve("old.qgb")
                .toString();
        cluster.cli().runChecked("backup", "save", backup);
        for (ClusterNode node : cluster.allNodes()) {
            restart(cluster, node, Program.QUORUMGATE);
        }
        cluster.allNodes().forEach(node -> node.log().awaitMessage(NEWEST_FORMAT));

        wipe(cluster);
        cluster.cli().runChecked("group", "restore", "--since=10m");
        assertNextInterval(cluster, 3600);

        wipe(cluster);
        cluster.cli().runChecked("import", backup, "--job=backup");
        assertNextInterval(cluster, 3600);
    }

    private static TestCluster startWithFormat8Schedule(TestRun run) throws Exception {
        TestCluster cluster = startWithRules(run, OlderBuild.of(FORMAT_8_REVISION));
        Await.untilAsserted("the old version has stored the schedule", () -> {
            ping(cluster.node("n1"), "db-1?expected_every=1h");
            assertNextInterval(cluster, 3600);
        });
        return cluster;
    }

    private static void wipe(TestCluster cluster) throws Exception {
        String id = cluster.cli()
                .runChecked("status", "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
        cluster.cli().runChecked("wipe", "--cluster-id=" + id);
    }

    private static void ping(ClusterNode node, String instanceAndQuery) throws Exception {
        assertThat(node.gateway()
                        .get("/ping/job/backup/instance/" + instanceAndQuery)
                        .text())
                .startsWith("OK");
    }

    /** Asserts the job's schedule interval on every node. A job reports the schedule of the check that is due first. */
    private static void assertNextInterval(TestCluster cluster, int seconds) throws Exception {
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.allNodes()) {
            JsonObject job = JsonParser.parseString(
                            node.gateway().get("/api/v2/jobs?job=backup").text())
                    .getAsJsonObject()
                    .getAsJsonArray("jobs")
                    .get(0)
                    .getAsJsonObject();
            assertThat(job.get("schedule").toString())
                    .as("on %s", node)
                    .contains("\"origin\":\"ping\"", "\"interval_seconds\":" + seconds + ",");
        }
    }

    private static TestCluster startWithRules(TestRun run, Program program) throws Exception {
        TestCluster cluster = run.cluster().program(program).start();
        Await.until(
                "the cluster takes pings",
                () -> cluster.node("n1").gateway().get("/ping/job/cron").status() == 200);
        cluster.cli().applyRules("rules: [{match: 'job=\"sum\"', aggregate: true}]");
        return cluster;
    }

    private static ClusterNode restart(TestCluster cluster, ClusterNode node, Program program) throws Exception {
        assertThat(node.process().stop()).isZero();
        ClusterNode restarted = cluster.replaceProgram(node, program);
        restarted.start();
        TestCluster.awaitReady(restarted);
        return restarted;
    }

    private static Response export(Gateway gateway, String name, int temporality, int value, long startNanos)
            throws Exception {
        return gateway.post(
                "/v1/metrics", "application/json", EXPORT.formatted(name, temporality, value, startNanos, nowNanos()));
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
            }
            return acknowledged.get();
        });
        new Thread(task, "client").start();
        Client client = new Client(acknowledged, task);
        clients.add(client);
        return client;
    }

    private void awaitMoreRequests() throws Exception {
        for (Client client : clients) {
            int targetCount = client.acknowledgedCount() + REQUESTS_PER_PHASE;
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
