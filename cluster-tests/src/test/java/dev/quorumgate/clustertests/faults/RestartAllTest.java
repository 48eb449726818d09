package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: acknowledged pushes are on disk, not only in memory.
 *
 * <p>Method: terminates all three nodes at once under load, with SIGKILL or SIGTERM, and then restarts them.
 */
@ClusterTest
class RestartAllTest {
    private static final int PUSHES = 150;

    @Test
    void acknowledgedPushesSurviveCrashOfAllNodes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.allNodes());
        load.awaitMorePushes(PUSHES);

        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        load.stop();
        cluster.startAll();
        cluster.awaitAllReady();

        scenario.startLoad(cluster.allNodes()).awaitMorePushes(PUSHES / 10);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void acknowledgedPushesSurviveShutdownOfAllNodes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.allNodes());
        load.awaitMorePushes(PUSHES);

        for (ClusterNode node : cluster.allNodes()) {
            node.process().terminate();
        }
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.process().awaitExit()).as("exit code of %s", node).isZero();
        }
        load.stop();
        cluster.startAll();
        cluster.awaitAllReady();

        scenario.startLoad(cluster.allNodes()).awaitMorePushes(PUSHES / 10);
        scenario.stopAndVerify();
    }
}
