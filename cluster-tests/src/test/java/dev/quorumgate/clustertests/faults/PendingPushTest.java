package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a push during an election waits and gets 200, and is applied only once despite retries between nodes.
 *
 * <p>Method: sends pushes while there is no leader, or drops the response between two nodes. A push that was applied
 * twice would have a push time later than its response, or consume an extra log index.
 */
@ClusterTest
class PendingPushTest {
    /** The default {@code --push.timeout}. */
    private static final Duration PUSH_TIMEOUT = Duration.ofSeconds(15);

    private static final int PUSHES_PER_NODE = 10;
    private static final double NANOS_PER_SECOND = 1e9;
    /** The tolerance for timestamps. Current Unix time as a double has a resolution of a quarter of a microsecond. */
    private static final double RESOLUTION = 1e-6;

    @Tag("long")
    @Test
    void pushesWaitForElectionWhenLeaderIsKilled(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        leader.kill();

        // There is no leader now, and the followers have not noticed yet.
        List<PendingPush> pending = pushToEachNode(cluster.nodesExcept(leader));

        assertEachAppliedOnce(pending, cluster);
        leader.start();
        TestCluster.awaitReady(leader);
        assertEachAppliedOnce(pending, cluster);
    }

    @Tag("long")
    @Test
    void pushesWaitForElectionWhenLeaderFreezes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode leader = cluster.leader();
        leader.process().pause();

        // These pushes reach the frozen leader, which reads them only after it resumes.
        List<PendingPush> pending = pushToEachNode(cluster.nodesExcept(leader));
        for (PendingPush push : pending) {
            push.response.join();
        }
        leader.process().resume();

        TestCluster.awaitReady(leader);
        assertEachAppliedOnce(pending, cluster);
    }

    @Tag("long")
    @Test
    void appliesPushOnceWhenLeaderResponseIsLost(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster()
                .network(network)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT, "--push.timeout=30s") // outlasts the partition
                .start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        assertThat(follower.gateway().push("/job/held", "held 1\n").status()).isEqualTo(200);
        long before = appliedIndex(cluster.awaitEqualStates());
        double term = leader.gateway().nodeMetrics().valueOf("quorumgate_raft_term");

        // Otherwise the third node would forward the push, and return the response.
        network.cutOneWay(cluster.followers().get(1), follower);
        network.cutOneWay(leader, follower);
        CompletableFuture<Response> push = follower.gateway().pushAsync("/job/held", "held 2\n");
        Await.until(
                "the leader has applied the push", () -> scrapeValue(leader, "held{instance=\"\",job=\"held\"}") == 2);
        assertThat(push).as("the answer, which cannot have arrived").isNotDone();
        // The scrape blocks until its timeout, which outlasts one push attempt. After that, the response to the first
        // attempt is ignored even if it arrives.
        assertThat(follower.gateway().scrapePushed().status()).isEqualTo(503);
        assertThat(push).as("the answer, which cannot have arrived").isNotDone();
        network.heal();

        assertThat(push.join().status()).isEqualTo(200);
        cluster.awaitAllReady();
        assertThat(leader.gateway().nodeMetrics().valueOf("quorumgate_raft_term"))
                .as("term, which a new leader would have begun with a log entry")
                .isEqualTo(term);
        assertThat(appliedIndex(cluster.awaitEqualStates())).as("log index").isEqualTo(before + 1);
    }

    private record PendingPush(
            String job, Instant sent, CompletableFuture<Response> response, CompletableFuture<Instant> completed) {
        static PendingPush send(ClusterNode node, String job) {
            Instant sent = Instant.now();
            CompletableFuture<Response> response = node.gateway().pushAsync("/job/" + job, "held 1\n");
            return new PendingPush(job, sent, response, response.thenApply(any -> Instant.now()));
        }
    }

    private static List<PendingPush> pushToEachNode(List<ClusterNode> nodes) {
        List<PendingPush> pending = new ArrayList<>();
        for (ClusterNode node : nodes) {
            for (int i = 0; i < PUSHES_PER_NODE; i++) {
                pending.add(PendingPush.send(node, "held-" + node + "-" + i));
            }
        }
        return pending;
    }

    private static void assertEachAppliedOnce(List<PendingPush> pushes, TestCluster cluster) {
        assertThat(pushes).allSatisfy(pending -> {
            Response response = pending.response.join();
            assertThat(response.status()).as(response.toString()).isEqualTo(200);
            assertThat(response.latency()).isLessThan(PUSH_TIMEOUT);
        });
        Exposition scrape = Exposition.parse(cluster.awaitEqualStates().text());
        assertThat(pushes).allSatisfy(pending -> {
            String labels = "{instance=\"\",job=\"" + pending.job + "\"}";
            assertThat(scrape.value("held" + labels)).isEqualTo(1);
            assertThat(scrape.value("push_time_seconds" + labels))
                    .isBetween(
                            toEpochSeconds(pending.sent) - RESOLUTION,
                            toEpochSeconds(pending.completed.join()) + RESOLUTION);
        });
    }

    private static double scrapeValue(ClusterNode node, String series) throws Exception {
        return Exposition.parse(node.gateway().scrapePushed().text()).value(series);
    }

    private static long appliedIndex(Response scrape) {
        return Long.parseLong(scrape.header("Quorumgate-Applied-Index"));
    }

    private static double toEpochSeconds(Instant instant) {
        return instant.getEpochSecond() + instant.getNano() / NANOS_PER_SECOND;
    }
}
