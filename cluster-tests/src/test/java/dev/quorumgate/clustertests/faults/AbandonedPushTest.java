package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    private static final Duration ALL_TRIES = Duration.ofSeconds(15 + 2);

    private static final int CURL_GAVE_UP = 28;
    private static final String GROUP = "/job/a";
    private static final String SERIES = "m{instance=\"\",job=\"a\"}";

    @BeforeAll
    static void requireCurl() {
        assumeTrue(Shell.has("curl"), "skipped: the program 'curl' is missing");
    }

    @Test
    void aFrozenFollowerDropsPushesAndDeletions(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        follower.process().pause();

        giveUp(follower, "-XPUT", "--data-binary", "m 1\n");
        giveUp(follower, "-XDELETE");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        follower.process().resume();

        awaitAnswered(follower, 2);
        assertShowsTheNewerPush(cluster);
        assertThat(dropped(follower)).isEqualTo(1);
    }

    @Tag("long")
    @Test
    void aFrozenLeaderDropsThem(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        leader.process().pause();

        giveUp(leader, "-XPUT", "--data-binary", "m 1\n");
        ClusterNode next = TestCluster.leaderAmong(cluster.except(leader));
        assertThat(next.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        leader.process().resume();

        awaitAnswered(leader, 1);
        assertShowsTheNewerPush(cluster);
    }

    /** The first attempt is already in flight to the leader, and the operating system retransmits its lost packets. */
    @Tag("long")
    @Test
    void anIsolatedFollowerDropsThem(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        // Opens the follower's connection to the leader.
        assertThat(follower.gateway().push(GROUP, "m 0\n").status()).isEqualTo(200);
        network.isolate(follower);

        Instant begun = Instant.now();
        giveUp(follower, "-XPUT", "--data-binary", "m 1\n");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        network.heal();

        awaitAnswered(follower, 2);
        Waiting.until("the time of all tries is over", () -> Instant.now().isAfter(begun.plus(ALL_TRIES)));
        assertShowsTheNewerPush(cluster);
    }

    @Tag("long")
    @Test
    void aRestartingFollowerDropsThem(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        follower.kill();
        network.isolate(follower); // stalls its startup for as long as the test needs
        follower.start();
        Waiting.until(follower + " listens", () -> isListening(follower));

        giveUp(follower, "-XPUT", "--data-binary", "m 1\n");
        assertThat(leader.gateway().push(GROUP, "m 2\n").status()).isEqualTo(200);
        network.heal();

        awaitAnswered(follower, 1);
        assertShowsTheNewerPush(cluster);
        assertThat(dropped(follower)).isEqualTo(1);
    }

    private static void giveUp(ClusterNode node, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of("curl", "-s", "-m", "2"));
        command.addAll(List.of(options));
        command.add(node.gateway().url() + "/metrics" + GROUP);
        assertThat(Shell.run(command).exitCode()).isEqualTo(CURL_GAVE_UP);
    }

    /** Waits until the node has completed the given number of pushes and deletions, with any status. */
    private static void awaitAnswered(ClusterNode node, int requests) {
        Waiting.until(
                node + " has answered " + requests + " requests",
                () -> node.gateway().nodeMetrics().samples().entrySet().stream()
                                .filter(each -> each.getKey().startsWith("pushgateway_http_requests_total")
                                        && each.getKey().matches(".*handler=\"(push|delete)\".*"))
                                .mapToDouble(each -> each.getValue())
                                .sum()
                        == requests);
    }

    private static void assertShowsTheNewerPush(TestCluster cluster) {
        cluster.awaitAllReady();
        assertThat(Exposition.parse(cluster.awaitEqualStates().text()).value(SERIES))
                .isEqualTo(2);
    }

    private static double dropped(ClusterNode node) throws Exception {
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
