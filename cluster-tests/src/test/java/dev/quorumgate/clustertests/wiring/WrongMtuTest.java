package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static java.util.stream.Collectors.joining;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Goal: pushes succeed although the network between the members silently drops packets that fit their interfaces.
 *
 * <p>Method: a follower gets a push of several packets, which thus passes the leader's admin port and a Raft port.
 */
@ClusterTest
class WrongMtuTest {
    private static final int IPV6_MTU_MIN = 1280;

    @Test
    void storesPushThatExceedsTheNetworksMtu(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster()
                .network(network)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode follower = cluster.followers().get(0);
        String incompressible = new Random(1)
                .longs(500)
                .mapToObj("rows{table=\"%x\"} 1\n"::formatted)
                .collect(joining());

        for (ClusterNode node : cluster.allNodes()) {
            network.dropPacketsAbove(node, IPV6_MTU_MIN);
        }

        push(follower, "/job/a", incompressible);
    }
}
