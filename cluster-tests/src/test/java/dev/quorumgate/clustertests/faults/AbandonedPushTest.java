package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a request whose client has timed out does not undo a newer push.
 *
 * <p>Method: curl sends a request to a node that cannot respond, and times out after two seconds. Then another node
 * stores a push to the same group, and the first node recovers.
 */
@ClusterTest
class AbandonedPushTest {
    /** The default {@code --push.timeout}, plus the last attempt that may start within that timeout. */
    private static final Duration RETRY_WINDOW = Duration.ofSeconds(15 + 2);

    private static final int CURL_TIMED_OUT = 28;
    private static final String GROUP = "/job/a";
    private static final String SERIES = "m{instance=\"\",job=\"a\"}";

    @BeforeAll
    static void requireCurl() {
        assumeTrue(Shell.isOnPath("curl"), "skipped: the program 'curl' is missing");
    }

    @Test
    void frozenFollowerDropsAbandonedPushAndDeletion(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        follower.process().pause();

        sendAndAbandon(follower, "-XPUT", "--data-binary", "m 1\n");
        sendAndAbandon(follower, "-XDELETE");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        follower.process().resume();

        awaitCompletedWrites(follower, 2);
        assertNewerPushIsStored(cluster);
        assertThat(countAbandonedPushes(follower)).isEqualTo(1);
    }

    @Tag("long")
    @Test
    void frozenLeaderDropsAbandonedPush(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        leader.process().pause();

        sendAndAbandon(leader, "-XPUT", "--data-binary", "m 1\n");
        ClusterNode next = TestCluster.leaderAmong(cluster.nodesExcept(leader));
        assertThat(next.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        leader.process().resume();

        awaitCompletedWrites(leader, 1);
        assertNewerPushIsStored(cluster);
    }

    /** The first attempt is already in flight to the leader, and the operating system retransmits its lost packets. */
    @Tag("long")
    @Test
    void isolatedFollowerDropsAbandonedPush(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        // Opens the follower's connection to the leader.
        assertThat(follower.gateway().push(GROUP, "m 0\n").status()).isEqualTo(200);
        network.isolate(follower);

        Instant start = Instant.now();
        sendAndAbandon(follower, "-XPUT", "--data-binary", "m 1\n");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        network.heal();

        awaitCompletedWrites(follower, 2);
        Await.until("the time of all tries is over", () -> Instant.now().isAfter(start.plus(RETRY_WINDOW)));
        assertNewerPushIsStored(cluster);
    }

    @Tag("long")
    @Test
    void restartingFollowerDropsAbandonedPush(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        follower.kill();
        network.isolate(follower); // stalls its startup for as long as the test needs
        follower.start();
        Await.until(follower + " listens", () -> isListening(follower));

        sendAndAbandon(follower, "-XPUT", "--data-binary", "m 1\n");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        network.heal();

        awaitCompletedWrites(follower, 1);
        assertNewerPushIsStored(cluster);
        assertThat(countAbandonedPushes(follower)).isEqualTo(1);
    }

    private static void sendAndAbandon(ClusterNode node, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("curl", "-s", "-m", "2"));
        command.addAll(List.of(options));
        command.add(node.gateway().url() + "/metrics" + GROUP);
        assertThat(Shell.run(command).exitCode()).isEqualTo(CURL_TIMED_OUT);
    }

    /** Waits until the node has completed the given number of pushes and deletions, with any status. */
    private static void awaitCompletedWrites(ClusterNode node, int requests) {
        Await.until(
                node + " has answered " + requests + " requests",
                () -> node.gateway().nodeMetrics().samples().entrySet().stream()
                                .filter(each -> each.getKey().startsWith("pushgateway_http_requests_total")
                                        && each.getKey().matches(".*handler=\"(push|delete)\".*"))
                                .mapToDouble(each -> each.getValue())
                                .sum()
                        == requests);
    }

    private static void assertNewerPushIsStored(TestCluster cluster) {
        cluster.awaitAllReady();
        assertThat(Exposition.parse(cluster.awaitEqualStates().text()).value(SERIES))
                .isEqualTo(2);
    }

    private static double countAbandonedPushes(ClusterNode node) throws Exception {
        return node.gateway().nodeMetrics().samples().entrySet().stream()
                .filter(each -> each.getKey().startsWith("quorumgate_pushes_refused_total")
                        && each.getKey().contains("reason=\"abandoned\""))
                .mapToDouble(each -> each.getValue())
                .sum();
    }

    private static boolean isListening(ClusterNode node) throws InterruptedException {
        try {
            return node.gateway().get("/-/healthy").status() == 200;
        } catch (IOException e) {
            return false;
        }
    }
}
