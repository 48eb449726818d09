package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    private static final Duration CUT = Duration.ofSeconds(14);

    @Tag("long")
    @Test
    void aMemberReturnsSoonAfterItsNetworkRecovers(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(cluster.all());
        ClusterNode follower = cluster.followers().get(0);
        load.sendTo(cluster.except(follower));

        cut(network, follower);
        Instant healed = Instant.now();
        TestCluster.awaitReady(follower);
        Duration away = Duration.between(healed, Instant.now());
        run.note("back after " + away.toMillis() + " ms");
        load.sendTo(cluster.all());
        load.awaitMore(50);

        scenario.endAndCheck();
        assertThat(away).isLessThan(CUT.dividedBy(2));
    }

    @Tag("long")
    @Test
    void survivesTheDeathOfTheLeaderRightAfterwards(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(cluster.all());
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        load.sendTo(cluster.except(follower));

        cut(network, follower);
        TestCluster.awaitReady(follower);
        load.sendTo(cluster.except(leader));
        Instant killed = Instant.now();
        leader.kill();
        load.awaitMore(1);
        Duration without = Duration.between(killed, Instant.now());
        run.note("pushes go on after " + without.toMillis() + " ms");
        load.awaitMore(50);
        leader.start();
        Instant restarted = Instant.now();
        TestCluster.awaitReady(leader);
        run.note("the killed one is ready after "
                + Duration.between(restarted, Instant.now()).toMillis() + " ms");

        scenario.endAndCheck();
        assertThat(without).isLessThan(CUT.dividedBy(2));
    }

    @Tag("long")
    @Test
    void aNodeThatReachesAMajorityButNotTheLeaderAcceptsPushes(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(List.of(follower));
        load.awaitMore(10);

        network.cutBetween(leader, follower);
        load.awaitMore(500);
        network.heal();
        TestCluster.awaitReady(follower);

        assertThat(load.slowest()).isLessThan(Duration.ofSeconds(5));
        scenario.endAndCheck();
    }

    @Tag("long")
    @Test
    void theMemberThatReachesAllOthersLeads(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        ClusterNode between = cluster.followers().get(1);
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(cluster.all());

        network.cutBetween(leader, follower);
        Waiting.until(between + " leads", between.gateway()::isLeader);
        cluster.awaitAllReady();
        load.awaitMore(50);

        scenario.endAndCheck();
    }

    /** Simulates a recreated pod: its host name resolves to a new address, and the old address does not respond. */
    @Tag("long")
    @Test
    void findsAMemberWhoseDnsNameChanged(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        Map<String, NodeProcess> nodes = new TreeMap<>();
        for (String host : List.of("host1", "host2", "host3")) {
            network.join(host);
            List<String> command = new ArrayList<>(network.commandPrefix(host));
            command.addAll(Program.QUORUMGATE.command(run.temporary(host)));
            command.addAll(
                    List.of("--cluster.initial-members=host1,host2,host3", "--storage.path=" + run.directory(host)));
            nodes.put(host, run.process(host, command));
        }
        network.publishNames();
        for (NodeProcess node : nodes.values()) {
            node.start();
        }
        nodes.keySet().forEach(host -> whenReady(network, host));

        for (NodeProcess node : nodes.values()) {
            String host = node.name();
            node.kill();
            network.move(host);
            network.publishNames();
            Instant started = Instant.now();
            node.start();
            Gateway moved = whenReady(network, host);
            run.note(host + " is ready after "
                    + Duration.between(started, Instant.now()).toMillis() + " ms");
            assertThat(moved.push("/job/" + host, "moved 1\n").status()).isEqualTo(200);
        }

        for (String host : nodes.keySet()) {
            assertThat(whenReady(network, host).scrapePushed().text())
                    .contains("job=\"host1\"} 1\n", "job=\"host2\"} 1\n", "job=\"host3\"} 1\n");
        }
    }

    private static Gateway whenReady(NamespaceNetwork network, String host) {
        Gateway gateway = new Gateway(network.address(host).httpUri());
        Waiting.until(host + " is ready", gateway::isReady);
        return gateway;
    }

    private static void cut(NamespaceNetwork network, ClusterNode follower) throws Exception {
        network.isolate(follower);
        Instant end = Instant.now().plus(CUT);
        Waiting.until("the cut has lasted for " + CUT, () -> Instant.now().isAfter(end));
        network.heal();
    }
}
