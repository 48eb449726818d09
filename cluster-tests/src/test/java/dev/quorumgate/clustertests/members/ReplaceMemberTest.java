package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: failures during a member replacement lose no acknowledged push, and rerunning the command completes the
 * replacement.
 *
 * <p>Method: under load, the test kills the leader or partitions the network as soon as a given step is logged. A final
 * check of all acknowledged pushes would reveal a split brain, because one side would lose its pushes.
 */
@ClusterTest
class ReplaceMemberTest {
    private static final int REMOVED = 12;
    private static final int PUSHES_EACH_PHASE = 50;
    private static final int ATTEMPTS_MAX = 10;
    private static final String CHANGE_STARTED = "changing the members";

    @Tag("long")
    @Test
    void rerunCompletesReplacementInterruptedTwice(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode oldNode = cluster.followers().get(0);
        ClusterNode newNode = startJoiningNode(cluster, "n4");
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.nodesExcept(newNode));

        for (String step : List.of("adding n4", "promoting n4")) {
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            killLeaderAfterStep(step, cluster, oldNode, newNode);
        }
        Cli.Result result = replaceWithRetries(cluster, oldNode, newNode);

        assertThat(result.json().get("member").getAsString()).isEqualTo("n4");
        assertThat(oldNode.process().awaitExit()).isEqualTo(REMOVED);
        assertThat(voters(cluster))
                .containsExactlyInAnyOrderElementsOf(cluster.nodesExcept(oldNode).stream()
                        .map(ClusterNode::name)
                        .toList());
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        scenario.stopAndVerify();
    }

    /**
     * When the name is reused, the old member is removed first, so only the rerun command indicates that the new member
     * should become a voter.
     */
    @Tag("long")
    @Test
    void rerunCompletesInterruptedReplacementWithSameName(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode oldNode = cluster.followers().get(0);
        oldNode.kill();
        cluster.unregister(oldNode);
        ClusterNode newNode = cluster.addJoiningNodeAt(oldNode.address(), run.directory("empty"), oldNode.name());
        newNode.start();
        newNode.log().awaitMessage("quorumgate member replace " + oldNode.name());
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.nodesExcept(newNode));
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        killLeaderAfterStep("removing the old member", cluster, oldNode, newNode);
        replaceWithRetries(cluster, oldNode, newNode);

        assertThat(voters(cluster)).containsExactlyInAnyOrder("n1", "n2", "n3");
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void partitionDuringReplacementLeavesAtMostOneLeader(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode oldNode = cluster.followers().get(0);
        ClusterNode newNode = startJoiningNode(cluster, "n4");
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.nodesExcept(newNode));

        for (String step : List.of(CHANGE_STARTED, "adding n4", "promoting n4")) {
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            CompletableFuture<Cli.Result> replacing = replaceAsync(cluster, oldNode, newNode);
            Optional<ClusterNode> found = awaitNodeLoggingStep(step, cluster, replacing);
            if (found.isEmpty()) {
                break; // completed by the majority in an earlier partition
            }
            ClusterNode leader = found.get();
            List<ClusterNode> half = List.of(
                    leader,
                    leader.equals(newNode) ? cluster.nodesExcept(newNode).get(0) : newNode);
            for (ClusterNode isolated : half) {
                for (ClusterNode other : cluster.allNodes()) {
                    if (!half.contains(other)) {
                        network.cutBetween(isolated, other);
                    }
                }
            }
            replacing.join(); // times out, or succeeds on the majority side
            int leaders = 0;
            for (ClusterNode node : cluster.runningNodes()) {
                leaders += node.gateway().isLeader() ? 1 : 0;
            }
            assertThat(leaders).as("leaders that a majority confirms").isLessThanOrEqualTo(1);
            network.heal();
        }
        replaceWithRetries(cluster, oldNode, newNode);

        load.awaitMorePushes(PUSHES_EACH_PHASE);
        scenario.stopAndVerify();
    }

    private static ClusterNode startJoiningNode(TestCluster cluster, String name)
            throws IOException, InterruptedException {
        ClusterNode newNode = cluster.addJoiningNode(name);
        newNode.start();
        newNode.log().awaitMessage("quorumgate member add " + name);
        return newNode;
    }

    /**
     * Starts a replacement, and kills and restarts the leader once it logs the given step. Asserts that an interrupted
     * command advises a rerun.
     */
    private static void killLeaderAfterStep(String step, TestCluster cluster, ClusterNode oldNode, ClusterNode newNode)
            throws Exception {
        CompletableFuture<Cli.Result> replacing = replaceAsync(cluster, oldNode, newNode);
        ClusterNode leader = awaitNodeLoggingStep(step, cluster, replacing).orElseThrow();
        leader.kill();
        Cli.Result result = replacing.join();
        if (result.exitCode() != 0) { // the last step may complete before the kill
            assertThat(result.err()).contains("run the same command again");
        }
        leader.start();
        TestCluster.awaitReady(leader);
    }

    /**
     * Waits for a node to log the given replacement step, and returns the node. Returns empty if the command succeeds
     * without that step.
     */
    private static Optional<ClusterNode> awaitNodeLoggingStep(
            String step, TestCluster cluster, CompletableFuture<Cli.Result> replacing) {
        List<ClusterNode> found = new ArrayList<>();
        Await.until("a leader has logged '" + step + "'", () -> {
            cluster.runningNodes().stream()
                    .filter(node ->
                            node.log().linesSinceStartup().stream().anyMatch(line -> isLogLineForStep(step, line)))
                    .forEach(found::add);
            return !found.isEmpty() || replacing.isDone();
        });
        if (found.isEmpty()) {
            Cli.Result result = replacing.join();
            assertThat(result.exitCode()).as("before '%s': %s", step, result).isZero();
        }
        return found.stream().findFirst();
    }

    private static boolean isLogLineForStep(String step, String line) {
        return line.contains(step) && (step.equals(CHANGE_STARTED) || line.contains("changed the members"));
    }

    /** Retries {@code member replace} until it succeeds, because it can fail during or just after a leader change. */
    private static Cli.Result replaceWithRetries(TestCluster cluster, ClusterNode oldNode, ClusterNode newNode) {
        Cli.Result result = replaceAsync(cluster, oldNode, newNode).join();
        for (int i = 1; i < ATTEMPTS_MAX && result.exitCode() != 0; i++) {
            result = replaceAsync(cluster, oldNode, newNode).join();
        }
        assertThat(result.exitCode()).as("%s", result).isZero();
        TestCluster.awaitReady(newNode);
        return result;
    }

    private static CompletableFuture<Cli.Result> replaceAsync(
            TestCluster cluster, ClusterNode oldNode, ClusterNode newNode) {
        Cli cli = cliWithJoiningNodeFirst(cluster, newNode);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        List<String> line = new ArrayList<>(List.of("member", "replace", oldNode.name()));
                        // A node at the old address need not be named.
                        if (!newNode.name().equals(oldNode.name())) {
                            line.add(newNode.address().toMemberSpec(newNode.name()));
                        }
                        line.addAll(List.of("--wait=20s", "--timeout=20s", "-o", "json"));
                        return cli.run(line.toArray(String[]::new));
                    } catch (IOException | InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                },
                task -> new Thread(task).start());
    }

    /**
     * Returns a CLI whose first endpoint is the joining node. That node does not know the leader yet, so the CLI has to
     * fall back to a member.
     */
    private static Cli cliWithJoiningNodeFirst(TestCluster cluster, ClusterNode newNode) {
        return cluster.cli()
                .withEnv(
                        "QUORUMGATE_ENDPOINTS",
                        String.join(
                                ",",
                                Stream.concat(Stream.of(newNode), cluster.runningNodes().stream())
                                        .map(node -> node.address().admin())
                                        .distinct()
                                        .toList()));
    }

    private static List<String> voters(TestCluster cluster) throws IOException, InterruptedException {
        String text = cluster.leader().gateway().get("/api/v2/cluster").text();
        List<String> voters = new ArrayList<>();
        for (JsonElement element :
                JsonParser.parseString(text).getAsJsonObject().getAsJsonArray("members")) {
            JsonObject member = element.getAsJsonObject();
            if (member.get("votes").getAsBoolean()) {
                voters.add(member.get("name").getAsString());
            }
        }
        return voters;
    }
}
