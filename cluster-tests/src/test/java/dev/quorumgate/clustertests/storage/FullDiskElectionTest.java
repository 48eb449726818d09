package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: during an election on a full disk, nodes lose no term or vote, and report themselves unhealthy. The election
 * completes without intervention once space is freed.
 *
 * <p>Method: three nodes share a small file system, which a thread keeps full while the leader is frozen.
 */
@ClusterTest
@Tag("long")
class FullDiskElectionTest {
    private static final int DISK_MEGABYTES = 128;

    @Test
    void clusterRecoversOnceSpaceIsFreed(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--storage.reserve=24MiB").build();
        SmallDisk disk = SmallDisk.mountShared(run, cluster.allNodes(), DISK_MEGABYTES);
        cluster.startAll();
        cluster.awaitAllReady();
        ClusterNode leader = cluster.leader();
        List<ClusterNode> others = cluster.nodesExcept(leader);
        Cli cli = Cli.of(run, List.of(others.get(0).address().admin()));
        assertThat(leader.gateway().push("/job/before", "m 1\n").status()).isEqualTo(200);
        cluster.awaitEqualStates();

        disk.keepFull();
        leader.process().pause();

        for (ClusterNode node : others) {
            Await.until(
                    node + " is not healthy",
                    () -> node.gateway().get("/-/healthy").status() == 503);
            assertThat(node.gateway().get("/-/healthy?scope=process").status()).isEqualTo(200);
            assertThat(findVoteFile(node)).content().contains("term=");
        }
        assertThat(others).anyMatch(node -> node.log().contains("cannot write term"));
        assertThat(cli.runChecked("status").out()).contains("NO_LEADER on " + others.get(1), "0 healthy");
        assertThat(cli.run("doctor").out()).contains("NO_LEADER");
        leader.process().resume();

        disk.free();

        cluster.awaitAllReady();
        cluster.cli().runChecked("health", "--wait=30s");
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.gateway().push("/job/after", "m 1\n").status()).isEqualTo(200);
            assertThat(node.gateway().get("/-/healthy").status()).isEqualTo(200);
        }
        assertThat(cluster.awaitEqualStates().text()).contains("job=\"before\"", "job=\"after\"");
    }

    /** Earlier versions could leave the vote file empty on a full disk. */
    @Test
    void membersRestartWithEmptyVoteFiles(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader().gateway().push("/job/before", "m 1\n").status())
                .isEqualTo(200);

        restartWithEmptyVoteFiles(cluster.followers().subList(0, 1), cluster);
        restartWithEmptyVoteFiles(cluster.allNodes(), cluster);

        assertThat(cluster.awaitEqualStates().text()).contains("job=\"before\"");
    }

    private static void restartWithEmptyVoteFiles(List<ClusterNode> nodes, TestCluster cluster) throws Exception {
        for (ClusterNode node : nodes) {
            node.kill();
            Files.write(findVoteFile(node), new byte[0]);
        }
        cluster.startAll();
        cluster.awaitAllReady();
        assertThat(nodes).allMatch(node -> node.log().contains("so that it cannot vote twice"));
    }

    private static Path findVoteFile(ClusterNode node) throws Exception {
        return FileCorruption.findNewestFile(node.storage().resolve("raft"), "raft-meta");
    }
}
