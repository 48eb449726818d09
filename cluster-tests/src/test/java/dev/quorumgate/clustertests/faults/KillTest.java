package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeLog;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Goal: losing one of three nodes at any time fails no push, loses no acknowledged push, and causes no incorrect
 * scrape.
 *
 * <p>Method: kills one node with SIGKILL while non-retrying clients push to the other two and all nodes are scraped.
 * Then restarts the node, and verifies the history and the final states.
 */
@ClusterTest
@Isolated("a node must catch up while the load goes on")
class KillTest {
    private static final int PUSHES_PER_PHASE = 100;

    @Tag("quick")
    @Test
    void noPushFailsWhenLeaderIsKilled(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();

        killAndRestart(run, cluster, cluster.leader());
    }

    @Tag("long")
    @Test
    void noPushFailsWhenFollowerIsKilled(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();

        killAndRestart(run, cluster, cluster.followers().get(0));
    }

    @Tag("long")
    @Test
    void leaderLogsDeadMemberWithoutRatisWarnings(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        NodeLog log = cluster.leader().log();
        ClusterNode member = cluster.followers().get(0);

        member.kill();
        Await.until(
                "the leader warns of the member",
                () -> lastReachabilityLine(log).contains("does not respond"));
        member.start();
        Await.until(
                "the leader reports its return", () -> lastReachabilityLine(log).contains("is responding again"));

        assertThat(log.linesSinceStartup())
                .noneMatch(line -> line.contains("Follower failed") || line.contains("Connection refused: "));
    }

    private static String lastReachabilityLine(NodeLog log) {
        return log.lines().stream()
                .filter(line -> line.contains("caller=UnreachableMemberLogger"))
                .reduce("", (earlier, later) -> later);
    }

    /** RocksDB's native library is 17 MB, so a node that is killed often must not fill the disk with copies. */
    @Tag("long")
    @Test
    void killedNodeLeavesNoNativeLibraryCopy(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.node("n1");

        node.kill();

        assertThat(findNativeLibraries(run.directory("n1.tmp"))).isEmpty();
        assertThat(findNativeLibraries(node.storage())).isEmpty();
    }

    private static List<Path> findNativeLibraries(Path directory) throws IOException {
        return Directories.listRecursively(directory).stream()
                .filter(each -> each.toString().endsWith(".so"))
                .toList();
    }

    private static void killAndRestart(TestRun run, TestCluster cluster, ClusterNode victim) throws Exception {
        List<ClusterNode> others = cluster.nodesExcept(victim);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(others);
        load.awaitMorePushes(PUSHES_PER_PHASE);

        victim.kill();
        load.awaitMorePushes(PUSHES_PER_PHASE);
        victim.start();
        TestCluster.awaitReady(victim);
        load.awaitMorePushes(PUSHES_PER_PHASE);

        scenario.stopAndVerify();
        assertThat(scenario.scrapeMonitor().successCount(victim)).isPositive();
    }
}
