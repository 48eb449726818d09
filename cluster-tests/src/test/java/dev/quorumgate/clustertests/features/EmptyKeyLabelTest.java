package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a total whose grouping key has an empty label causes no duplicate series, and no difference between a loaded
 * and a replayed state.
 *
 * <p>Method: repeats, on a new cluster, the pushes and restarts that crashed all members at revision c7911ca1.
 */
@Tag("long")
@ClusterTest
class EmptyKeyLabelTest {
    private double acknowledged = 1;

    @Test
    void totalWithEmptyGroupingLabelIsConsistentAcrossRestarts(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Gateway gateway = cluster.node("n1").gateway();
        assertThat(gateway.pushAdd("/job/b/instance/", "x 1\n").status()).isEqualTo(200);
        cluster.cli().applyRules("rules: [{match: 'job=\"b\"', aggregate: true}]");

        assertThat(gateway.pushAdd("/job/b/instance/h1", "runs_total 1\n").status())
                .isEqualTo(200);
        pushOverlappingSeries(cluster);
        assertThat(gateway.pushAdd("/job/b/env/test", "z 1\n").status()).isEqualTo(200);
        assertTotal(cluster);

        restart(cluster, cluster.followers().subList(0, 1));
        pushOverlappingSeries(cluster);

        restart(cluster, cluster.allNodes());
        assertThat(gateway.delete("/job/b/env/test").status()).isEqualTo(202);
        pushOverlappingSeries(cluster);
        assertThat(cluster.runningNodes()).hasSize(3);
    }

    private void pushOverlappingSeries(TestCluster cluster) throws Exception {
        Response response = cluster.node("n1").gateway().pushAdd("/job/b", "runs_total{instance=\"h1\"} 5\n");
        assertThat(response.status()).as("%s", response).isIn(200, 400);
        acknowledged += response.status() == 200 ? 5 : 0;
        assertTotal(cluster);
    }

    /** Asserts that the total equals the acknowledged increments, and that no series occurs twice. */
    private void assertTotal(TestCluster cluster) {
        Exposition scrape = Exposition.parse(cluster.awaitEqualStates().text());
        assertThat(scrape.samples().entrySet().stream()
                        .filter(sample -> sample.getKey().startsWith("runs_total{"))
                        .mapToDouble(Map.Entry::getValue)
                        .sum())
                .isEqualTo(acknowledged);
        assertThat(scrape.valueOf("x")).isEqualTo(1);
    }

    private static void restart(TestCluster cluster, List<ClusterNode> nodes) throws Exception {
        for (ClusterNode node : nodes) {
            assertThat(node.process().stop()).isZero();
        }
        cluster.startAll();
        cluster.awaitAllReady();
    }
}
