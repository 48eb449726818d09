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
import dev.quorumgate.clustertests.storage.FileCorruption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/**
 * Goal: every view of the cluster's health reports a voter that responds, but lacks a few entries and cannot get them.
 *
 * <p>Method: the voter needs a snapshot, and a directory in place of a temporary file makes it discard each one.
 */
@ClusterTest
class StuckMemberTest {
    private static final int REFUSED = 6;
    private static final int DEGRADED = 9;
    private static final String PROBLEM = "it is more than 10 s behind the log";
    private static final String LAG = "quorumgate_raft_follower_lag_entries{instance=\"%s\",member=\"%s\"}";

    @Test
    void stuckVoterIsUnhealthyUntilItCatchesUp(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags("--raft.snapshot-log-size=256KiB", TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.followers().get(0);
        ClusterNode stuck = cluster.followers().get(1);
        ClusterNode other = cluster.leader();
        InProcessCli cli = InProcessCli.of(leader);
        stuck.kill();
        cli.runChecked("leader", "transfer", leader); // the new term's configuration must be stored with the snapshot
        Await.untilAsserted(
                "the new leader reports a lag only for the member that it has heard from",
                () -> assertThat(leader.gateway().nodeMetrics().samples())
                        .containsKey(LAG.formatted(leader, other))
                        .doesNotContainKey(LAG.formatted(leader, stuck)));
        for (int i = 0; i < 2; i++) {
            push(leader, "/job/a", "m " + i + "\n");
            cli.runChecked("snapshot", "create", leader);
        }
        Path obstacle = Files.createDirectory(
                FileCorruption.findNewestFile(stuck.storage(), "members.conf").resolveSibling("members.conf.next"));

        stuck.start();

        Awaitility.await("status shows the problem")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> cli.runChecked("status", "-o", "json").out().contains(PROBLEM));
        assertThat(cli.runChecked("status").out())
                .contains("no: " + stuck + " is not replicating", "2 healthy: the next failure stops the cluster");
        assertThat(cli.run("doctor", "-o", "json").out()).contains("it is not replicating: " + PROBLEM);
        assertThat(new InProcessCli(List.of("--endpoints=" + leader.address().admin()))
                        .run("health")
                        .exitCode())
                .isEqualTo(DEGRADED);
        assertThat(requireOk(other.gateway().get("/cluster"))).contains("Degraded", PROBLEM);
        assertThat(leader.gateway().nodeMetrics().valueOf("quorumgate_raft_tolerance"))
                .isZero();
        Cli.Result removal = cli.run("member", "remove", other);
        assertThat(removal.exitCode()).isEqualTo(REFUSED);
        assertThat(removal.err()).contains("of which 1 is healthy");

        Files.delete(obstacle);

        Await.until(
                "the member is healthy", () -> cli.runChecked("status").out().contains("1 more may fail"));
        other.kill();
        push(leader, "/job/a", "m 2\n");
    }
}
