package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Goal: a node reports the loss of quorum within its timeouts, and names the missing members. The node stays alive,
 * serves stale data only if configured to, and needs no restart when the members return.
 *
 * <p>Method: kills two of three nodes with SIGKILL, sends requests to the third, and then restarts both.
 */
@ClusterTest
@Isolated("it measures how long answers take")
class QuorumLossTest {
    private static final String[] SHORT_TIMEOUTS = {"--push.timeout=3s", "--scrape.timeout=2s"};
    private static final Duration PUSH_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SCRAPE_TIMEOUT = Duration.ofSeconds(2);
    /** The extra latency that is tolerated on a busy machine. */
    private static final Duration SLACK = Duration.ofSeconds(5);

    private static final String GROUP = "/job/backup";
    private static final String SERIES = "last_success{instance=\"\",job=\"backup\"}";

    @Test
    void followerWithoutQuorumRejectsPushWithRetryable503(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SHORT_TIMEOUTS).start();
        ClusterNode survivor = cluster.followers().get(0);
        assertThat(survivor.gateway().push(GROUP, "last_success 1\n").status()).isEqualTo(200);
        killAllBut(survivor, cluster);
        // An earlier push might be forwarded to the former leader, which would leave its outcome unknown.
        Await.until(
                "it has no known leader",
                () -> survivor.gateway().nodeMetrics().valueOf("quorumgate_raft_has_leader") == 0);

        Response push = survivor.gateway().push(GROUP, "last_success 2\n");

        assertThat(push.status()).isEqualTo(503);
        assertThat(push.header("Retry-After")).isNotEmpty();
        assertThat(push.text())
                .contains("not stored, it is safe to send it again")
                .containsAnyOf("this node has no known leader", "did not respond");
        assertThat(push.latency()).isLessThan(PUSH_TIMEOUT.plus(SLACK));
        assertReportsQuorumLoss(survivor, cluster);

        restartKilledNodes(cluster);
        assertThat(scrapeValueFromEachNode(cluster)).containsOnly(1.0);
        assertThat(survivor.gateway().push(GROUP, "last_success 3\n").status()).isEqualTo(200);
        assertThat(scrapeValueFromEachNode(cluster)).containsOnly(3.0);
    }

    @Tag("long")
    @Test
    void leaderWithoutQuorumReturns504ForPush(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(SHORT_TIMEOUTS)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode survivor = cluster.leader();
        assertThat(survivor.gateway().push(GROUP, "last_success 1\n").status()).isEqualTo(200);
        killAllBut(survivor, cluster);

        Response push = survivor.gateway().push(GROUP, "last_success 2\n");

        // The push is already in the leader's log, and may be replicated when the followers return.
        assertThat(push.status()).isEqualTo(504);
        assertThat(push.text()).contains("may or may not have been stored");
        assertThat(push.latency()).isLessThan(PUSH_TIMEOUT.plus(SLACK));
        assertReportsQuorumLoss(survivor, cluster);

        restartKilledNodes(cluster);
        assertThat(scrapeValueFromEachNode(cluster)).first().isIn(1.0, 2.0);
        assertThat(survivor.gateway().push(GROUP, "last_success 3\n").status()).isEqualTo(200);
        assertThat(scrapeValueFromEachNode(cluster)).containsOnly(3.0);
    }

    @Tag("long")
    @Test
    void servesScrapesMarkedStaleIfMaxStalenessIsSet(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(SHORT_TIMEOUTS)
                .flags("--scrape.max-staleness=1h")
                .start();
        ClusterNode survivor = cluster.followers().get(0);
        assertThat(survivor.gateway().push(GROUP, "last_success 1\n").status()).isEqualTo(200);
        // The response came from the leader. A follower is ready once it has applied everything that was stored before
        // the request.
        TestCluster.awaitReady(survivor);
        killAllBut(survivor, cluster);

        // The survivor has never been scraped, like a node behind a load balancer.
        assertMarkedAsStale(survivor, true);
        assertThat(survivor.gateway().get("/-/ready").status()).isEqualTo(503);

        restartKilledNodes(cluster);
        Await.until(
                "a majority confirms what it serves",
                () -> survivor.gateway().scrape().header("Quorumgate-Stale").isEmpty());
        assertMarkedAsStale(survivor, false);
    }

    private static void killAllBut(ClusterNode survivor, TestCluster cluster) throws Exception {
        for (ClusterNode node : cluster.nodesExcept(survivor)) {
            node.kill();
        }
    }

    private static void restartKilledNodes(TestCluster cluster) throws Exception {
        cluster.startAll();
        cluster.awaitAllReady();
    }

    private static void assertReportsQuorumLoss(ClusterNode survivor, TestCluster cluster) throws Exception {
        String missing =
                cluster.nodesExcept(survivor).stream().map(ClusterNode::name).collect(Collectors.joining(", "));

        Response scrape = survivor.gateway().scrape();

        assertThat(scrape.status()).isEqualTo(503);
        assertThat(scrape.text()).contains("no majority confirmed", "no response from " + missing);
        assertThat(scrape.latency()).isLessThan(SCRAPE_TIMEOUT.plus(SLACK));
        assertThat(survivor.gateway().get("/-/healthy").status()).isEqualTo(200);
        assertThat(survivor.gateway().get("/-/ready").status()).isEqualTo(503);
        assertThat(survivor.gateway().get("/-/leader").status()).isEqualTo(503);
    }

    private static void assertMarkedAsStale(ClusterNode node, boolean stale) throws Exception {
        Response scrape = node.gateway().scrape();

        assertThat(scrape.status()).isEqualTo(200);
        Exposition exposition = Exposition.parse(scrape.text());
        assertThat(exposition.value(SERIES)).isEqualTo(1);
        assertThat(scrape.header("Quorumgate-Stale")).isEqualTo(stale ? "1" : "");
        assertThat(exposition.valueOf("quorumgate_scrape_stale")).isEqualTo(stale ? 1 : 0);
    }

    private static List<Double> scrapeValueFromEachNode(TestCluster cluster) throws Exception {
        List<Double> values = new ArrayList<>();
        for (ClusterNode node : cluster.allNodes()) {
            TestCluster.awaitReady(node); // the leader may have been lost while the last node started
            values.add(Exposition.parse(node.gateway().scrapePushed().text()).value(SERIES));
        }
        return values;
    }
}
