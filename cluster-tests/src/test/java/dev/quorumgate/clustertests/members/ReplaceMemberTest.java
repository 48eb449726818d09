package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    private static final int TRIES = 10;
    private static final String BEGINNING = "changing the members";

    @Tag("long")
    @Test
    void repeatingTheCommandFinishesTwoInterruptedChanges(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode old = cluster.followers().get(0);
        ClusterNode coming = waiting(cluster, "n4");
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.recklessLoad(cluster.except(coming));

        for (String step : List.of("adding n4", "promoting n4")) {
            load.awaitMore(PUSHES_EACH_PHASE);
            killLeaderAfter(step, cluster, old, coming);
        }
        Cli.Result done = replacedAtLast(cluster, old, coming);

        assertThat(done.json().get("member").getAsString()).isEqualTo("n4");
        assertThat(old.process().awaitExit()).isEqualTo(REMOVED);
        assertThat(voters(cluster))
                .containsExactlyInAnyOrderElementsOf(
                        cluster.except(old).stream().map(ClusterNode::name).toList());
        load.awaitMore(PUSHES_EACH_PHASE);
        scenario.endAndCheck();
    }

    /**
     * When the name is reused, the old member is removed first, so only the rerun command indicates that the new member
     * should become a voter.
     */
    @Tag("long")
    @Test
    void repeatingTheCommandFinishesAReplacementWithTheSameName(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode old = cluster.followers().get(0);
        old.kill();
        cluster.forget(old);
        ClusterNode coming = cluster.joinAt(old.address(), run.directory("empty"), old.name());
        coming.start();
        coming.log().awaitSaying("quorumgate member replace " + old.name());
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.recklessLoad(cluster.except(coming));
        load.awaitMore(PUSHES_EACH_PHASE);

        killLeaderAfter("removing the old member", cluster, old, coming);
        replacedAtLast(cluster, old, coming);

        assertThat(voters(cluster)).containsExactlyInAnyOrder("n1", "n2", "n3");
        load.awaitMore(PUSHES_EACH_PHASE);
        scenario.endAndCheck();
    }

    @Tag("long")
    @Test
    void aPartitionDuringAChangeHasAtMostOneMajority(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster().network(network).start();
        ClusterNode old = cluster.followers().get(0);
        ClusterNode coming = waiting(cluster, "n4");
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.recklessLoad(cluster.except(coming));

        for (String step : List.of(BEGINNING, "adding n4", "promoting n4")) {
            load.awaitMore(PUSHES_EACH_PHASE);
            CompletableFuture<Cli.Result> replacing = replace(cluster, old, coming);
            Optional<ClusterNode> found = whoSays(step, cluster, replacing);
            if (found.isEmpty()) {
                break; // completed by the majority in an earlier partition
            }
            ClusterNode leader = found.get();
            List<ClusterNode> half = List.of(
                    leader, leader.equals(coming) ? cluster.except(coming).get(0) : coming);
            for (ClusterNode one : half) {
                for (ClusterNode other : cluster.all()) {
                    if (!half.contains(other)) {
                        network.cutBetween(one, other);
                    }
                }
            }
            replacing.join(); // times out, or succeeds on the majority side
            int leaders = 0;
            for (ClusterNode node : cluster.running()) {
                leaders += node.gateway().isLeader() ? 1 : 0;
            }
            assertThat(leaders).as("leaders that a majority confirms").isLessThanOrEqualTo(1);
            network.heal();
        }
        replacedAtLast(cluster, old, coming);

        load.awaitMore(PUSHES_EACH_PHASE);
        scenario.endAndCheck();
    }

    private static ClusterNode waiting(TestCluster cluster, String name) throws IOException, InterruptedException {
        ClusterNode coming = cluster.join(name);
        coming.start();
        coming.log().awaitSaying("quorumgate member add " + name);
        return coming;
    }

    /**
     * Starts a replacement, and kills and restarts the leader once it logs the given step. Asserts that an interrupted
     * command advises a rerun.
     */
    private static void killLeaderAfter(String step, TestCluster cluster, ClusterNode old, ClusterNode coming)
            throws Exception {
        CompletableFuture<Cli.Result> replacing = replace(cluster, old, coming);
        ClusterNode leader = whoSays(step, cluster, replacing).orElseThrow();
        leader.kill();
        Cli.Result broken = replacing.join();
        if (broken.exitCode() != 0) { // the last step may complete before the kill
            assertThat(broken.err()).contains("run the same command again");
        }
        leader.start();
        TestCluster.awaitReady(leader);
    }

    /**
     * Waits for a node to log the given replacement step, and returns the node. Returns empty if the command succeeds
     * without that step.
     */
    private static Optional<ClusterNode> whoSays(
            String step, TestCluster cluster, CompletableFuture<Cli.Result> replacing) {
        List<ClusterNode> found = new ArrayList<>();
        Waiting.until("a leader has logged '" + step + "'", () -> {
            cluster.running().stream()
                    .filter(node -> node.log().linesOfThisLife().stream().anyMatch(line -> isAbout(step, line)))
                    .forEach(found::add);
            return !found.isEmpty() || replacing.isDone();
        });
        if (found.isEmpty()) {
            Cli.Result ended = replacing.join();
            assertThat(ended.exitCode()).as("before '%s': %s", step, ended).isZero();
        }
        return found.stream().findFirst();
    }

    private static boolean isAbout(String step, String line) {
        return line.contains(step) && (step.equals(BEGINNING) || line.contains("changed the members"));
    }

    /** Retries {@code member replace} until it succeeds, because it can fail during or just after a leader change. */
    private static Cli.Result replacedAtLast(TestCluster cluster, ClusterNode old, ClusterNode coming) {
        Cli.Result result = replace(cluster, old, coming).join();
        for (int i = 1; i < TRIES && result.exitCode() != 0; i++) {
            result = replace(cluster, old, coming).join();
        }
        assertThat(result.exitCode()).as("%s", result).isZero();
        TestCluster.awaitReady(coming);
        return result;
    }

    private static CompletableFuture<Cli.Result> replace(TestCluster cluster, ClusterNode old, ClusterNode coming) {
        Cli cli = members(cluster, coming);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        List<String> line = new ArrayList<>(List.of("member", "replace", old.name()));
                        // A node at the old address need not be named.
                        if (!coming.name().equals(old.name())) {
                            line.add(coming.address().member(coming.name()));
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
    private static Cli members(TestCluster cluster, ClusterNode coming) {
        return cluster.cli()
                .with(
                        "QUORUMGATE_ENDPOINTS",
                        String.join(
                                ",",
                                Stream.concat(Stream.of(coming), cluster.running().stream())
                                        .map(node -> node.address().admin())
                                        .distinct()
                                        .toList()));
    }

    private static List<String> voters(TestCluster cluster) throws IOException, InterruptedException {
        String text = cluster.leader().gateway().get("/api/v2/cluster").text();
        List<String> voters = new ArrayList<>();
        for (JsonElement each : JsonParser.parseString(text).getAsJsonObject().getAsJsonArray("members")) {
            JsonObject member = each.getAsJsonObject();
            if (member.get("votes").getAsBoolean()) {
                voters.add(member.get("name").getAsString());
            }
        }
        return voters;
    }
}
