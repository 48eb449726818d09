package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: an isolated member recovers soon after a partition of any length heals, and the cluster survives the loss of
 * another member right afterwards.
 *
 * <p>Method: drops the packets to and from a follower while pushes continue, so that TCP backs off exponentially.
 * Existing connections would then stall for about as long as the partition lasted.
 */
@ClusterTest
class LostLinkTest {

    /** Ends between two TCP retransmissions, which occur 12.6 s and 25.4 s after the first transmission. */
    private static final Duration PARTITION_TIME = Duration.ofSeconds(14);

    @Tag("long")
    @Test
    void memberRecoversSoonAfterPartitionHeals(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());
        ClusterNode follower = cluster.followers().get(0);
        load.setTargets(cluster.nodesExcept(follower));

        partitionAndHeal(network, follower);
        Instant healed = Instant.now();
        TestCluster.awaitReady(follower);
        Duration recoveryTime = Duration.between(healed, Instant.now());
        run.logNote("back after " + recoveryTime.toMillis() + " ms");
        load.setTargets(cluster.allNodes());
        load.awaitMorePushes(50);

        scenario.stopAndVerify();
        assertThat(recoveryTime).isLessThan(PARTITION_TIME.dividedBy(2));
    }

    @Tag("long")
    @Test
    void survivesLeaderCrashRightAfterPartitionHeals(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        load.setTargets(cluster.nodesExcept(follower));

        partitionAndHeal(network, follower);
        TestCluster.awaitReady(follower);
        load.setTargets(cluster.nodesExcept(leader));
        Instant killed = Instant.now();
        leader.kill();
        load.awaitMorePushes(1);
        Duration outage = Duration.between(killed, Instant.now());
        run.logNote("pushes go on after " + outage.toMillis() + " ms");
        load.awaitMorePushes(50);
        leader.start();
        Instant restarted = Instant.now();
        TestCluster.awaitReady(leader);
        run.logNote("the killed one is ready after "
                + Duration.between(restarted, Instant.now()).toMillis() + " ms");

        scenario.stopAndVerify();
        assertThat(outage).isLessThan(PARTITION_TIME.dividedBy(2));
    }

    @Tag("long")
    @Test
    void followerPartitionedOnlyFromLeaderAcceptsPushes(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(List.of(follower));
        load.awaitMorePushes(10);

        network.cutBetween(leader, follower);
        load.awaitMorePushes(500);
        network.heal();
        TestCluster.awaitReady(follower);

        assertThat(load.maxLatency()).isLessThan(Duration.ofSeconds(5));
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void fullyConnectedMemberBecomesLeaderInPartialPartition(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        ClusterNode bridge = cluster.followers().get(1);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());

        network.cutBetween(leader, follower);
        Await.until(bridge + " leads", bridge.gateway()::isLeader);
        cluster.awaitAllReady();
        load.awaitMorePushes(50);

        scenario.stopAndVerify();
    }

    /** Simulates a recreated pod: its host name resolves to a new address, and the old address does not respond. */
    @Tag("long")
    @Test
    void reconnectsToMemberWhoseIpAddressChanged(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        Map<String, NodeProcess> nodes = new TreeMap<>();
        for (String host : List.of("host1", "host2", "host3")) {
            network.addNode(host);
            List<String> command = new ArrayList<>(network.commandPrefix(host));
            command.addAll(Program.QUORUMGATE.command(run.tempDirectory(host)));
            command.addAll(List.of(
                    "--cluster.initial-members=host1,host2,host3",
                    "--cluster.insecure",
                    "--storage.path=" + run.directory(host)));
            nodes.put(host, run.newProcess(host, command));
        }
        network.publishNames();
        for (NodeProcess node : nodes.values()) {
            node.start();
        }
        nodes.keySet().forEach(host -> awaitReadyGateway(network, host));

        for (NodeProcess node : nodes.values()) {
            String host = node.name();
            node.kill();
            network.changeAddress(host);
            network.publishNames();
            Instant started = Instant.now();
            node.start();
            Gateway moved = awaitReadyGateway(network, host);
            run.logNote(host + " is ready after "
                    + Duration.between(started, Instant.now()).toMillis() + " ms");
            assertThat(moved.push("/job/" + host, "moved 1\n").status()).isEqualTo(200);
        }

        for (String host : nodes.keySet()) {
            assertThat(awaitReadyGateway(network, host).scrapePushed().text())
                    .contains("job=\"host1\"} 1\n", "job=\"host2\"} 1\n", "job=\"host3\"} 1\n");
        }
    }

    private static Gateway awaitReadyGateway(NamespaceNetwork network, String host) {
        Gateway gateway = new Gateway(network.address(host).httpUri());
        Await.until(host + " is ready", gateway::isReady);
        return gateway;
    }

    private static void partitionAndHeal(NamespaceNetwork network, ClusterNode follower) throws Exception {
        network.isolate(follower);
        Instant end = Instant.now().plus(PARTITION_TIME);
        Await.until(
                "the cut has lasted for " + PARTITION_TIME, () -> Instant.now().isAfter(end));
        network.heal();
    }
}
