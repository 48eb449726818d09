package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * Goal: members can be added, moved and removed during pushes and scrapes. No push to a remaining node fails, all
 * scrapes are linearizable, a removed node logs the reason, and changes that endanger the quorum are rejected.
 *
 * <p>Method: the CLI changes the membership of real nodes, under load from clients that never retry.
 */
@ClusterTest
class MembershipTest {
    private static final int REMOVED = 12;
    private static final int NO_QUORUM = 5;
    private static final int REFUSED = 6;
    private static final int UNKNOWN = 8;
    private static final int PUSHES_EACH_PHASE = 50;

    @Tag("long")
    @Test
    void addedNodeCatchesUpAndIsPromotedToVoter(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        ClusterNode newNode = cluster.addJoiningNode("n4");
        Cli.Result addBeforeStart = runCli(cluster, "member", "add", formatMember(newNode), "--wait=1s");
        assertThat(addBeforeStart.exitCode()).as("%s", addBeforeStart).isEqualTo(3);
        assertThat(addBeforeStart.toString())
                .contains("quorumgate serve --cluster.node-id=n4 --cluster.join=")
                .contains(newNode.address().raft());

        newNode.start();
        Await.until(
                "n4 says what it waits for",
                () -> newNode.isRunning()
                        && !newNode.gateway().isReady()
                        && newNode.log().contains("quorumgate member add " + formatMember(newNode)));
        assertThat(Cli.of(run, List.of(newNode.address().admin()))
                        .runChecked("status")
                        .out())
                .containsPattern("healthy +no: this node is not in a cluster yet");
        runCliChecked(cluster, "member", "add", formatMember(newNode), "--wait=30s");
        TestCluster.awaitReady(newNode);
        scenario.scrapeMonitor().add(newNode);
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        assertThat(voterStatusByMember(cluster.leader()))
                .containsEntry("n4", false)
                .hasSize(4);
        runCliChecked(cluster, "member", "add", formatMember(newNode)); // adding is idempotent
        runCliChecked(cluster, "member", "promote", "n4");
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        assertThat(voterStatusByMember(newNode)).containsEntry("n4", true).hasSize(4);
        assertThat(runCliChecked(cluster, "member", "promote", "n4").exitCode()).isZero();
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void removedNodeExitsWithReasonWhileClusterKeepsServing(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(5).start();
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);
        ClusterNode dead = cluster.followers().get(1);
        ClusterNode nonVoter = cluster.addJoiningNode("n6");
        nonVoter.start();
        runCliChecked(cluster, "member", "add", formatMember(nonVoter), "--wait=30s");
        List<ClusterNode> remaining = cluster.allNodes().stream()
                .filter(node -> !List.of(leader, follower, dead, nonVoter).contains(node))
                .toList();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(remaining);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        runCliChecked(cluster, "member", "remove", "n6");
        awaitRemoved(nonVoter);
        runCliChecked(cluster, "member", "remove", follower.name());
        awaitRemoved(follower);
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        dead.kill();
        runCliChecked(cluster, "member", "remove", dead.name());
        Cli.Result refused = runCli(cluster, "member", "remove", leader.name());
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
        assertThat(refused.err())
                .contains("removing " + leader.name() + " leaves 2 voters (")
                .contains("tolerance 1")
                .contains("tolerance 0: the next failure stops the cluster");
        runCliChecked(cluster, "member", "remove", leader.name(), "--force=" + clusterId(cluster));
        awaitRemoved(leader);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        assertThat(voterStatusByMember(remaining.get(0)).keySet())
                .containsExactlyElementsOf(
                        remaining.stream().map(ClusterNode::name).toList());
        follower.start();
        awaitRemoved(follower);
        dead.start();
        awaitRemoved(dead);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void replacesLostMemberWithSameNameAndAddress(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode lostNode = cluster.leader();
        List<ClusterNode> others = cluster.nodesExcept(lostNode);
        lostNode.kill();
        ClusterNode leader = TestCluster.leaderAmong(others);
        cluster.unregister(lostNode);
        ClusterNode newNode = cluster.addJoiningNodeAt(lostNode.address(), run.directory("empty"), lostNode.name());
        newNode.start();
        newNode.log().awaitMessage("quorumgate member replace " + lostNode.name());
        newNode.log().awaitMessage("loaded the store"); // its Raft server is running
        assertEmptyNodeNotInQuorum(cluster, leader, others);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(others);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        Cli.Result duplicateAdd = runCli(cluster, "member", "add", formatMember(newNode));
        assertThat(duplicateAdd.exitCode()).as("%s", duplicateAdd).isEqualTo(1);
        assertThat(duplicateAdd.err()).contains("member replace " + lostNode.name());
        runCliChecked(cluster, "member", "replace", lostNode.name(), formatMember(newNode), "--wait=30s");
        TestCluster.awaitReady(newNode);
        scenario.scrapeMonitor().add(newNode);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        // The new member's vote counts, so the cluster tolerates the loss of another member.
        ClusterNode restarted = others.get(0);
        load.setTargets(List.of(others.get(1)));
        restarted.kill();
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        restarted.start();
        TestCluster.awaitReady(restarted);
        scenario.stopAndVerify();
    }

    /** Asserts that an empty node at a lost member's address does not count towards the quorum. */
    private static void assertEmptyNodeNotInQuorum(TestCluster cluster, ClusterNode leader, List<ClusterNode> survivors)
            throws IOException, InterruptedException {
        NodeProcess other =
                survivors.get(leader.equals(survivors.get(0)) ? 1 : 0).process();
        other.pause();
        CompletableFuture<Response> push = leader.gateway().pushAsync("/job/lonely", "lonely 1\n");
        Cli.Result health = cluster.cli()
                .withEnv("QUORUMGATE_ENDPOINTS", leader.address().admin())
                .run("health", "--timeout=4s");
        assertThat(health.exitCode()).as("%s", health).isIn(NO_QUORUM, UNKNOWN);
        assertThat(push).isNotDone();
        other.resume();
    }

    @Tag("long")
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "needs a second loopback address")
    void movesMemberWithDataToNewAddress(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode original = cluster.followers().get(0);
        assertThat(cluster.leader().gateway().push("/job/before", "before 1\n").status())
                .isEqualTo(200);
        original.process().stop();
        NodeAddress address =
                new NodeAddress("127.0.0.2", FreePorts.allocate(), FreePorts.allocate(), FreePorts.allocate());
        NodeProcess misconfigured = run.newNode(
                "mistaken",
                List.of(
                        "--cluster.node-id=" + original.name(),
                        "--cluster.initial-members=" + memberListAfterMove(cluster, original, address),
                        "--web.listen-address=" + address.http(),
                        "--storage.path=" + original.storage()));
        misconfigured.start();
        assertThat(misconfigured.awaitExit()).isEqualTo(1);
        assertThat(misconfigured.log().lines())
                .last()
                .asString()
                .contains("the other members know node '" + original.name() + "' at ")
                .contains("quorumgate member replace " + original.name());

        // A member from the clustering guide has these flags too.
        ClusterNode moved = cluster.addJoiningNodeAt(
                address,
                original.storage(),
                original.name(),
                "--cluster.auto-join",
                "--cluster.initial-members=" + memberListAfterMove(cluster, original, address));
        cluster.unregister(original);
        moved.start();
        // Nothing is written meanwhile.
        runCliChecked(cluster, "member", "replace", original.name(), formatMember(moved), "--wait=30s");
        TestCluster.awaitReady(moved);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(moved));
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        moved.process().stop();
        moved.start();
        TestCluster.awaitReady(moved);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        assertThat(raftAddressesByMember(cluster.leader())).containsEntry(original.name(), address.raft());
        scenario.stopAndVerify();
    }

    @Test
    @Tag("long")
    void concurrentMemberAddsSucceedAfterLeaderFailover(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode fourth = cluster.addJoiningNode("n4");
        ClusterNode fifth = cluster.addJoiningNode("n5");
        Cli cli = cli(cluster);
        Scenario scenario = Scenario.start(run, cluster);
        CompletableFuture<Integer> adding = runCliAsync(cli, "member", "add", formatMember(fourth), "--wait=60s");
        ClusterNode killed = cluster.leader();
        PushLoad load = scenario.startLoad(cluster.allNodes().stream()
                .filter(node -> !List.of(killed, fourth, fifth).contains(node))
                .toList());
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        killed.kill();
        fourth.start();
        fifth.start();
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        adding.join(); // may have failed with the leader; retried below
        CompletableFuture<Integer> first = addMemberWithRetries(cli, formatMember(fourth));
        CompletableFuture<Integer> second = addMemberWithRetries(cli, formatMember(fifth));
        assertThat(first.join()).isZero();
        assertThat(second.join()).isZero();
        killed.start();
        TestCluster.awaitReady(killed);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        assertThat(voterStatusByMember(cluster.leader()))
                .isEqualTo(Map.of("n1", true, "n2", true, "n3", true, "n4", false, "n5", false));
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void nodeWithDataCannotJoinAnotherCluster(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        NodeAddress address = NodeAddress.onLoopback();
        Path data = run.directory("lone");
        NodeProcess standalone = run.newNode(
                "lone",
                List.of(
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--storage.path=" + data));
        standalone.start();
        Await.until("it is ready", new Gateway(address.httpUri())::isReady);
        standalone.stop();

        ClusterNode joining = cluster.addJoiningNodeAt(address, data, "n1");
        joining.start();

        assertThat(joining.process().awaitExit()).isEqualTo(1);
        assertThat(joining.log().lines())
                .last()
                .asString()
                .contains("this node cannot join the cluster at ")
                .contains("its data directory belongs to cluster ")
                .contains("give it an empty --storage.path");
    }

    private static Cli.Result runCliChecked(TestCluster cluster, String... arguments)
            throws IOException, InterruptedException {
        return cli(cluster).runChecked(withLongTimeout(arguments));
    }

    private static Cli.Result runCli(TestCluster cluster, String... arguments)
            throws IOException, InterruptedException {
        return cli(cluster).run(withLongTimeout(arguments));
    }

    /** Returns a CLI that connects only to members, because a joining node does not know the leader. */
    private static Cli cli(TestCluster cluster) {
        List<String> endpoints = new ArrayList<>();
        for (ClusterNode node : cluster.runningNodes()) {
            if (node.log().contains(" is ready: node ")) {
                endpoints.add(node.address().admin());
            }
        }
        return cluster.cli().withEnv("QUORUMGATE_ENDPOINTS", String.join(",", endpoints));
    }

    /** Appends a long timeout to CLI arguments, so that tests also pass on a busy machine. */
    private static String[] withLongTimeout(String... arguments) {
        return Stream.concat(Arrays.stream(arguments), Stream.of("--timeout=60s"))
                .toArray(String[]::new);
    }

    private static CompletableFuture<Integer> addMemberWithRetries(Cli cli, String member) {
        return CompletableFuture.supplyAsync(
                () -> {
                    for (int i = 0; i < 5; i++) {
                        if (runCliAsync(cli, "member", "add", member, "--wait=20s")
                                        .join()
                                == 0) {
                            return 0;
                        }
                    }
                    return 1;
                },
                task -> new Thread(task).start());
    }

    private static CompletableFuture<Integer> runCliAsync(Cli cli, String... arguments) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return cli.run(withLongTimeout(arguments)).exitCode();
                    } catch (IOException | InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    private static void awaitRemoved(ClusterNode node) throws InterruptedException {
        assertThat(node.process().awaitExit()).as("exit code of %s", node).isEqualTo(REMOVED);
        assertThat(node.log().contains("this node, " + node.name() + ", was removed from cluster "))
                .isTrue();
        assertThat(node.log().linesSinceStartup())
                .filteredOn(line -> line.contains("this node stops: "))
                .hasSizeLessThanOrEqualTo(1);
        assertThat(node.log().contains("' is kept. To rejoin, give it an empty --storage.path"))
                .isTrue();
    }

    private static String formatMember(ClusterNode node) {
        NodeAddress address = node.address();
        return node.name() + "=" + address.raft() + ":" + address.adminPort();
    }

    private static String memberListAfterMove(TestCluster cluster, ClusterNode moving, NodeAddress to) {
        return String.join(
                ",",
                cluster.allNodes().stream()
                        .map(node -> node.equals(moving)
                                ? node.name() + "=" + to.raft() + ":" + to.adminPort()
                                : formatMember(node))
                        .toList());
    }

    private static String clusterId(TestCluster cluster) throws IOException, InterruptedException {
        return runCliChecked(cluster, "status", "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
    }

    /** Maps each member name to true for a voter, or false for a non-voter. */
    private static Map<String, Boolean> voterStatusByMember(ClusterNode node) throws IOException, InterruptedException {
        Map<String, Boolean> votes = new TreeMap<>();
        for (JsonElement member : fetchMembers(node)) {
            JsonObject fields = member.getAsJsonObject();
            votes.put(fields.get("name").getAsString(), fields.get("votes").getAsBoolean());
        }
        return votes;
    }

    private static Map<String, String> raftAddressesByMember(ClusterNode node)
            throws IOException, InterruptedException {
        Map<String, String> addresses = new TreeMap<>();
        for (JsonElement member : fetchMembers(node)) {
            JsonObject fields = member.getAsJsonObject();
            addresses.put(
                    fields.get("name").getAsString(), fields.get("raft_address").getAsString());
        }
        return addresses;
    }

    private static Iterable<JsonElement> fetchMembers(ClusterNode node) throws IOException, InterruptedException {
        String cluster = node.gateway().get("/api/v2/cluster").text();
        return JsonParser.parseString(cluster).getAsJsonObject().getAsJsonArray("members");
    }
}
