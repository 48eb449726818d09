package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.state.command.LogFormat;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a new cluster has all features, even if it loses a member before its first write.
 *
 * <p>Method: kill -9 of a member as soon as one node is ready, then requests that need a recent log format.
 */
@ClusterTest
class NewClusterTest {
    @Tag("long")
    @Test
    void hasAllFeaturesAfterLeaderLoss(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().build();
        startAndAwaitAnyNodeReady(cluster);

        cluster.leader().kill();

        assertAllFeatures(cluster);
    }

    @Tag("long")
    @Test
    void hasAllFeaturesAfterFollowerLossAndRestart(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().build();
        startAndAwaitAnyNodeReady(cluster);

        cluster.followers().get(0).kill();
        for (ClusterNode node : cluster.runningNodes()) {
            TestCluster.awaitReady(node);
            assertThat(node.process().stop()).isZero();
            node.start();
        }

        assertAllFeatures(cluster);
    }

    @Tag("long")
    @Test
    void hasAllFeaturesWhenRestoredFromOldBackup(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().build();
        for (ClusterNode node : cluster.allNodes()) {
            cluster.restore(node, Build.root().resolve("node/src/test/resources/formats/v0.1/backup.qgb"));
        }
        startAndAwaitAnyNodeReady(cluster);

        cluster.leader().kill();

        assertAllFeatures(cluster);
    }

    @Tag("long")
    @Test
    void singleNodeRecordsLogFormatOnlyAtFirstStartup(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.node("n1");
        node.log().awaitMessage("the cluster uses log format " + LogFormat.NEWEST);
        String hash = cluster.awaitEqualStates().header("Quorumgate-State-Hash");

        assertThat(node.process().stop()).isZero();
        node.start();

        cluster.awaitAllReady();
        assertThat(cluster.awaitEqualStates().header("Quorumgate-State-Hash")).isEqualTo(hash);
    }

    private static void startAndAwaitAnyNodeReady(TestCluster cluster) throws IOException {
        cluster.startAll();
        Await.until("a node is ready", () -> {
            for (ClusterNode node : cluster.allNodes()) {
                if (node.gateway().isReady()) {
                    return true;
                }
            }
            return false;
        });
    }

    private static void assertAllFeatures(TestCluster cluster) throws Exception {
        Gateway gateway = cluster.leader().gateway();
        assertThat(gateway.push("/job/gone", "gone 1\n").status()).isEqualTo(200);
        assertThat(gateway.delete("/job/gone").status()).isEqualTo(202);
        Response ping = gateway.get("/ping/job/cron");
        assertThat(ping.status()).as("%s", ping).isEqualTo(200);
        cluster.cli().runChecked("group", "restore", "--match={job=\"gone\"}");
        assertThat(cluster.awaitEqualStates().text()).contains("gone{instance=\"\",job=\"gone\"} 1\n");
    }
}
