package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: stopping a drained node fails no request. A drained node is avoided by load balancers and gives up leadership,
 * but still serves direct requests. The last ready node cannot be drained by accident.
 *
 * <p>Method: drains the leader under load and kills the next leader. Other tests drain all nodes.
 */
@ClusterTest
class DrainTest {
    private static final int PUSHES = 60;

    private static final int EXIT_NOT_FOUND = 3;
    private static final int EXIT_REFUSED = 6;

    @Tag("long")
    @Test
    void drainedNodeGivesUpLeadershipAndKeepsServing(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode drained = cluster.leader();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(drained));
        load.awaitMorePushes(PUSHES);

        Cli.Result drain = cluster.cli().run("drain", drained.name(), "-o", "json");

        assertThat(drain.exitCode()).as(drain.toString()).isZero();
        assertThat(drain.json().get("drained").getAsBoolean()).isTrue();
        assertThat(drain.json().get("was_drained").getAsBoolean()).isFalse();
        assertThat(drain.json().get("leader").getAsString()).isNotEqualTo(drained.name());
        Response ready = drained.gateway().send("GET", "/-/ready", "");
        assertThat(ready.status()).isEqualTo(503);
        assertThat(ready.text()).contains("an operator has drained this node");
        assertThat(drained.gateway().push("/job/late", "m 1\n").status()).isEqualTo(200);
        assertThat(drained.gateway().scrapePushed().status()).isEqualTo(200);
        assertThat(cluster.cli().runChecked("status").out()).contains("drained");
        Cli.Result transfer = cluster.cli().run("leader", "transfer", drained.name());
        assertThat(transfer.exitCode()).isEqualTo(EXIT_REFUSED);
        assertThat(transfer.err()).contains("it is drained");
        load.awaitMorePushes(PUSHES);

        // Only the drained node has the last push, so it must win the election. It then transfers leadership.
        ClusterNode leader = TestCluster.leaderAmong(cluster.nodesExcept(drained));
        ClusterNode other = cluster.nodesExcept(drained).stream()
                .filter(node -> !node.equals(leader))
                .findFirst()
                .orElseThrow();
        load.setTargets(List.of(other));
        load.pause();
        other.kill();
        assertThat(leader.gateway().push("/job/last", "m 1\n").status()).isEqualTo(200);
        leader.kill();
        other.start();
        Await.until(other + " leads", () -> other.gateway().isLeader());
        load.resume();
        load.awaitMorePushes(PUSHES);
        leader.start();
        TestCluster.awaitReady(leader);

        Cli.Result undrain = cluster.cli().runChecked("undrain", drained.name(), "-o", "json");
        assertThat(undrain.json().get("was_drained").getAsBoolean()).isTrue();
        TestCluster.awaitReady(drained);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void rejectsDrainOfLastReadyNodeUnlessForced(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.cli().runChecked("drain", "n1");
        cluster.cli().runChecked("drain", "n2");

        Cli.Result last = cluster.cli().run("drain", "n3");
        Cli.Result unknown = cluster.cli().run("drain", "n7");

        assertThat(last.exitCode()).as(last.toString()).isEqualTo(EXIT_REFUSED);
        assertThat(last.err()).contains("n3 is the last ready member that is not drained", "--force=");
        assertThat(cluster.node("n3").gateway().isReady()).isTrue();
        assertThat(unknown.exitCode()).as(unknown.toString()).isEqualTo(EXIT_NOT_FOUND);

        String clusterId = cluster.cli()
                .runChecked("status", "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
        cluster.cli().runChecked("drain", "n3", "--force=" + clusterId);
        assertThat(cluster.node("n3").gateway().isReady()).isFalse();
        // Even if all nodes are drained, there must be a leader.
        assertThat(cluster.node("n3").gateway().push("/job/all", "m 1\n").status())
                .isEqualTo(200);

        ClusterNode restarted = cluster.node("n1");
        assertThat(restarted.process().stop()).isZero();
        restarted.start();
        TestCluster.awaitReady(restarted);
    }

    /** Kubernetes also runs {@code drain --wait} for a node that has failed its liveness probe. */
    @Tag("long")
    @Test
    void drainWithLongWaitFailsFastIfNodeIsFrozen(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        cluster.node("n1").process().pause();

        Cli.Result result = cluster.cli().run("drain", "n1", "--wait=86340s");

        assertThat(result.exitCode()).isNotZero();
        assertThat(result.err()).contains("no connection within");
    }

    /** Covers {@code drain --wait}, which Kubernetes and operators run before they stop a node. */
    @Tag("long")
    @Test
    void drainWaitsWhileNodeIsNeededForQuorum(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode lost = cluster.node("n1");
        ClusterNode staying = cluster.node("n2");
        lost.kill();

        // Both commands wait longer than the 30 s after which a node without a quorum may stop.
        CompletableFuture<Cli.Result> other = CompletableFuture.supplyAsync(() -> drain(cluster, "n2", "--wait=38s"));
        Cli.Result needed = drain(cluster, "n3", "--wait=38s", "--allow-full-stop");

        assertThat(other.get().exitCode()).as(other.get().toString()).isEqualTo(EXIT_REFUSED);
        assertThat(needed.exitCode()).as(needed.toString()).isEqualTo(EXIT_REFUSED);
        assertThat(needed.err()).contains("not ready: n1", "do not stop n3");
        assertThat(staying.gateway().push("/job/any", "m 1\n").status()).isEqualTo(200);
        assertThat(cluster.node("n3").gateway().isReady()).isFalse();

        lost.start();
        cluster.cli().runChecked("drain", "n3", "--wait=60s");
        assertThat(lost.gateway().isReady()).isTrue();

        CompletableFuture<Cli.Result> second =
                CompletableFuture.supplyAsync(() -> drain(cluster, "n2", "--wait=3m", "--allow-full-stop"));
        assertThat(drain(cluster, "n1", "--wait=3m", "--allow-full-stop").exitCode())
                .isZero();
        assertThat(second.get().exitCode()).as(second.get().toString()).isZero();
    }

    @Tag("long")
    @Test
    void nodeClearedToStopBlocksOtherDrainsAndRemovals(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.cli().runChecked("drain", "n3", "--wait=60s");

        Cli.Result removal = cluster.cli().run("member", "remove", "n1", "--dry-run");
        assertThat(removal.exitCode()).as(removal.toString()).isEqualTo(EXIT_REFUSED);
        assertThat(removal.err()).contains("n3 may stop at any moment", "quorumgate undrain n3");
        for (String name : List.of("n2", "n1")) {
            Cli.Result next = cluster.cli().run("drain", name, "--wait=3s");
            assertThat(next.exitCode()).as(next.toString()).isEqualTo(EXIT_REFUSED);
            assertThat(next.err()).contains("n3 may stop at any moment", "quorumgate undrain n3");
        }

        cluster.cli().runChecked("undrain", "n3");
        cluster.cli().runChecked("drain", "n2", "--wait=60s");
    }

    @Tag("long")
    @Test
    void concurrentlyDrainedNodesRestartSequentially(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode staying = cluster.followers().get(0);
        List<ClusterNode> leaving = cluster.nodesExcept(staying);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(List.of(staying));

        List<CompletableFuture<Cli.Result>> drains = leaving.stream()
                .map(node -> CompletableFuture.supplyAsync(
                        () -> drain(cluster, node.name(), "--wait=3m"), task -> new Thread(task).start()))
                .toList();
        Await.until("one node may stop", () -> drains.stream().anyMatch(CompletableFuture::isDone));
        int first = drains.get(0).isDone() ? 0 : 1;
        int second = 1 - first;
        assertThat(drains.get(first).get().exitCode()).isZero();
        load.awaitMorePushes(PUSHES);
        assertThat(leaving.get(first).process().stop()).isZero();
        load.awaitMorePushes(PUSHES);
        assertThat(drains.get(second)).isNotDone();

        load.pause();
        leaving.get(first).start();
        assertThat(drains.get(second).get().exitCode()).isZero();
        load.resume();
        assertThat(leaving.get(second).process().stop()).isZero();
        load.awaitMorePushes(PUSHES);
        load.pause();
        leaving.get(second).start();
        cluster.awaitAllReady();
        load.resume();
        scenario.stopAndVerify();
    }

    private static Cli.Result drain(TestCluster cluster, String... arguments) {
        try {
            return cluster.cli()
                    .run(Stream.concat(Stream.of("drain"), Stream.of(arguments)).toArray(String[]::new));
        } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
        }
    }
}
