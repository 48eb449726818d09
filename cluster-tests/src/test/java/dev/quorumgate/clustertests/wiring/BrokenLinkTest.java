package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import org.junit.jupiter.api.Test;

/**
 * Goal: every view of the cluster's health reports a broken link between the followers, and no command relies on it.
 *
 * <p>Method: blocks only their Raft ports, which they do not use while the leader runs.
 */
@ClusterTest
class BrokenLinkTest {
    private static final int REFUSED = 6;
    private static final int DEGRADED = 9;

    @Test
    void clusterToleratesNoFailureUntilLinkIsRepaired(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster()
                .network(network)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.leader();
        ClusterNode first = cluster.followers().get(0);
        ClusterNode second = cluster.followers().get(1);
        int raftPort = first.address().raftPort();
        InProcessCli cli = InProcessCli.of(leader);
        String link = first + " cannot reach the Raft port of " + second;

        network.blockPort(first, second, raftPort);

        awaitStatus(cli, "no: " + link, "3 healthy: the next failure stops the cluster");
        assertNamesLink(cli.run("health"), DEGRADED, link);
        assertThat(cli.run("doctor", "-o", "json").out()).contains(first + " to " + second, "repair the broken links");
        assertThat(requireOk(second.gateway().get("/cluster"))).contains("Degraded: 3 of 3 members up, " + link);
        Await.until(
                "the metric follows", () -> leader.gateway().nodeMetrics().valueOf("quorumgate_raft_tolerance") == 0);
        assertThat(leader.gateway().nodeMetrics().valueOf("quorumgate_raft_link_broken"))
                .isEqualTo(1);

        network.blockPort(second, first, raftPort);
        awaitStatus(cli, second + " cannot reach the Raft port of " + first);
        assertNamesLink(cli.run("member", "remove", leader), REFUSED, link);
        cli.runChecked("drain", first, "--wait=30s");
        cli.runChecked("undrain", first);
        assertNamesLink(cli.run("drain", leader, "--wait=1s"), REFUSED, link);

        network.unblockPort(first, second, raftPort);
        network.unblockPort(second, first, raftPort);
        cli.runChecked("drain", leader, "--wait=60s");
        awaitStatus(cli, "1 more may fail");
        leader.kill();
        push(first, "/job/a", "m 1\n");
    }

    private static void awaitStatus(InProcessCli cli, String... texts) {
        Await.untilAsserted(
                "the status", () -> assertThat(cli.runChecked("status").out()).contains(texts));
    }

    private static void assertNamesLink(Cli.Result result, int exitCode, String link) {
        assertThat(result.exitCode()).as("%s", result).isEqualTo(exitCode);
        assertThat(result.out() + result.err()).contains(link);
    }
}
