package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node runs each step of a graceful shutdown.
 *
 * <p>Method: no result depends on how long a step takes, only on the order of the steps.
 */
@ClusterTest
class ShutdownStepsTest {
    @Test
    void quitRequestTransfersLeadershipAndStopsNode(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(2)
                .flags("--web.enable-lifecycle", TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.leader();

        Nodes.requireOk(leader.gateway().send("POST", "/-/quit", ""));

        assertThat(leader.process().awaitExit()).isZero();
        assertThat(leader.log().lines()).anyMatch(line -> line.contains("transferred leadership to"));
    }

    @Test
    void leaderTransfersLeadershipDuringShutdownDelay(TestRun run) throws Exception {
        ClusterNode leader = run.cluster()
                .nodes(2)
                .flags("--shutdown.delay=6s", TestCluster.LONG_ELECTION_TIMEOUT)
                .start()
                .leader();

        leader.process().terminate();

        // The transfer after the delay logs a different message.
        leader.log().awaitMessage("msg=\"transferring leadership\"");
    }

    @Test
    void stoppingNodeIsUnreadyButServesWhileItsSuccessorWaits(TestRun run) throws Exception {
        ClusterNode node =
                run.cluster().nodes(2).flags("--shutdown.delay=1m").start().node("n1");
        NodeProcess successor = run.newProcess("successor", node.process().command());

        node.process().terminate();
        node.log().awaitMessage("stopping: marked not ready, still serving");
        successor.start();

        successor.log().awaitMessage("waiting for process " + node.process().pid() + " to stop");
        assertThat(node.gateway().get("/-/ready").text()).contains("this node is stopping");
        push(node, "/job/late", "m 1\n");
    }
}
