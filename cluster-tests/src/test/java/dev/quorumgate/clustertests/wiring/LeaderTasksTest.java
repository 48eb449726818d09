package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.WrongClock;
import dev.quorumgate.gateway.jobs.RunPruner;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/**
 * Goal: the leader runs its periodic tasks without any request.
 *
 * <p>Method: the tests share one node, whose clock jumps ahead where a task would otherwise take minutes.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeaderTasksTest {
    private static final int PODS = 45;
    private static final String GAUGE_EXPORT = """
            {"resourceMetrics": [{
              "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "workers"}}]},
              "scopeMetrics": [{"metrics": [{"name": "busy", "gauge": {
                "dataPoints": [{"asInt": "3", "timeUnixNano": "1700000000000000000"}]}}]}]}]}
            """;

    private WrongClock clock;
    private ClusterNode node;
    private InProcessCli cli;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        clock = WrongClock.create(run);
        node = run.cluster().commandPrefix("n1", clock.commandPrefix()).startSingle("n1");
        cli = InProcessCli.of(node);
    }

    @Test
    void expiresGroups(TestRun run) throws Exception {
        push(node, "/job/brief", "brief_metric 1\n");
        assertThat(scrape(node)).contains("brief_metric");

        cli.applyRules(run, "rules: [{match: 'job=\"brief\"', expire_after: 1s}]");

        Await.until("the group has expired", () -> !scrape(node).contains("brief_metric"));
        Await.until(
                "the group is counted",
                () -> node.gateway().nodeMetrics().valueOf("quorumgate_groups_expired_total") > 0);
    }

    @Test
    void mergesTotalsThatDifferInEmptyLabel(TestRun run) throws Exception {
        push(node, "/job/shop", "orders_total{region=\"\"} 2\n");
        assertThat(scrape(node)).contains("region=\"\"");

        cli.applyRules(run, "rules: [{match: 'job=\"shop\"', aggregate: true}]");

        Await.until("the label is gone", () -> scrape(node).contains("orders_total{instance=\"\",job=\"shop\"} 2\n"));
    }

    @Test
    void removesInactiveProcessFromGaugeSum(TestRun run) throws Exception {
        cli.applyRules(run, "rules: [{match: 'job=\"workers\"', aggregate: true, gauges: sum_recent}]");
        requireOk(node.gateway().post("/v1/metrics", "application/json", GAUGE_EXPORT));
        assertThat(Exposition.parse(scrape(node)).valueOf("busy")).isEqualTo(3);

        clock.setAhead();

        Await.until("the sum is 0", () -> Exposition.parse(scrape(node)).valueOf("busy") == 0);
    }

    /** Runs last, because the task runs only once a minute. */
    @Test
    @Order(Integer.MAX_VALUE)
    void prunesRunHistoryOfExpiredPods(TestRun run) throws Exception {
        Path backup = run.directory("backups").resolve("state.qgb");
        cli.applyRules(
                run, "rules: [{match: 'job=\"pods\"', run_labels: [pod], expire_after: 1s, keep_push_time: 0s}]");
        for (int i = 0; i < PODS; i++) {
            requireOk(node.gateway().get("/ping/job/pods/pod/p" + i));
        }
        Await.until("the pods have expired", () -> !scrape(node).contains("job=\"pods\""));

        Awaitility.await("only the latest pods have tombstones")
                .atMost(Duration.ofMillis(3 * RunPruner.INTERVAL_MILLIS))
                .pollInterval(Duration.ofSeconds(2))
                .untilAsserted(() -> {
                    cli.runChecked("backup", "save", backup, "--overwrite");
                    assertThat(BackupFile.readGroups(backup, group -> {}).rest().tombstones())
                            .filteredOn(group -> group.key().job().equals("pods"))
                            .hasSizeBetween(1, PODS - 1);
                });
    }
}
