package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.proxy.LoadBalancer;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: clients do not notice a rolling restart.
 *
 * <p>Method: follows the documented procedure while all nodes are scraped. Non-retrying clients push through a load
 * balancer that polls {@code /-/ready}.
 */
@ClusterTest
class RollingRestartTest {
    private static final int PUSHES_PER_PHASE = 80;

    @Tag("long")
    @Test
    void noPushFailsAndNoScrapeIsStale(TestRun run) throws Exception {
        // No shutdown delay, because draining alone must keep clients away.
        TestCluster cluster = run.cluster().flags("--shutdown.delay=0s").start();
        Scenario scenario = Scenario.start(run, cluster);
        LoadBalancer balancer = LoadBalancer.startRoundRobin(run, cluster.allNodes());
        PushLoad load = scenario.startLoad(balancer.gateway());
        load.awaitMorePushes(PUSHES_PER_PHASE);

        for (ClusterNode node : cluster.allNodes()) {
            cluster.cli().runChecked("drain", node.name());
            Await.until("the balancer leaves out " + node, () -> !balancer.prefers(node));
            assertThat(node.process().stop()).isZero();
            load.awaitMorePushes(PUSHES_PER_PHASE);
            node.start();
            cluster.cli().runChecked("health", "--wait=60s");
            TestCluster.awaitReady(node);
            load.awaitMorePushes(PUSHES_PER_PHASE);
        }

        scenario.stopAndVerify();
    }
}
