package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: commands that affect many thousands of groups do not block pushes, and complete even if the leader crashes.
 *
 * <p>Method: the test acts when only some of the groups have been deleted, which is possible only if the deletion spans
 * several log entries.
 */
@ClusterTest
class LargeCommandsTest {
    private static final int GROUPS = 20_000;
    private static final String LAST_GROUP_PATH = ManyGroups.path("ci", GROUPS - 1);

    @Tag("long")
    @Test
    void deletionSurvivesLeaderFailoverAndIsRestorableBySingleId(TestRun run) throws Exception {
        TestCluster cluster = startPopulatedCluster(run);
        ClusterNode leader = cluster.leader();
        ClusterNode follower = cluster.followers().get(0);

        CompletableFuture<Response> deletion = ManyGroups.delete(follower.gateway(), "ci");
        awaitPartlyDeleted(follower);
        assertThat(follower.gateway().push(LAST_GROUP_PATH, "spared 1\n").status())
                .isEqualTo(200);
        leader.kill();
        assertThat(deletion).isNotDone();

        JsonObject response = JsonParser.parseString(deletion.get().text()).getAsJsonObject();
        assertThat(response.get("deleted").getAsInt()).isEqualTo(GROUPS - 1);
        // The trash of these small nodes has capacity for several steps of the deletion, but not for all.
        int restorable = GROUPS - 1 - response.get("not_restorable").getAsInt();
        assertThat(restorable).isGreaterThan(GROUPS / 4);
        assertThat(cluster.awaitEqualStates().text()).contains("spared{").doesNotContain("metric_0");
        JsonObject listed = cluster.cli()
                .runChecked("group", "restore", "--dry-run", "-o", "json")
                .json();
        assertThat(listed.getAsJsonArray("deletions")).hasSize(1);
        String id = listed.getAsJsonArray("deletions")
                .get(0)
                .getAsJsonObject()
                .get("id")
                .getAsString();
        assertThat(cluster.cli()
                        .runChecked("group", "restore", "--deletion=" + id)
                        .out())
                .containsPattern("restored +" + restorable + "\n");
        leader.start();
        cluster.awaitAllReady();
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void deletionCompletesAfterAllNodesAreKilled(TestRun run) throws Exception {
        TestCluster cluster = startPopulatedCluster(run);
        ClusterNode leader = cluster.leader();

        CompletableFuture<Response> deletion = ManyGroups.delete(leader.gateway(), "ci");
        awaitPartlyDeleted(leader);
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        Await.until("the client has lost its connection", deletion::isCompletedExceptionally);
        cluster.startAll();
        cluster.awaitAllReady();

        Await.until("all groups are gone", () -> groupCount(leader) == 0);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void appliesManyRulesAndExpiresAllGroups(TestRun run) throws Exception {
        TestCluster cluster = startPopulatedCluster(run);
        Cli cli = cluster.cli();
        ClusterNode node = cluster.followers().get(0);
        String limits = IntStream.range(0, 100)
                .mapToObj(i -> "- {match: '{instance=~\".*%02d\"}', max_groups: %d}\n".formatted(i, GROUPS / 100))
                .collect(Collectors.joining("", "rules:\n", ""));

        cli.applyRules(limits);
        assertThat(node.gateway().push(ManyGroups.path("ci", GROUPS), "").status())
                .isEqualTo(429);
        cli.applyRules(limits + "- {match: '{job=\"ci\"}', expire_after: 1s, keep_push_time: 0s}\n");

        Await.until("all groups have expired", () -> groupCount(node) == 0);
        assertThat(node.gateway().push(ManyGroups.path("new", GROUPS), "").status())
                .isEqualTo(200);
        cluster.awaitEqualStates();
        double longest = readNodeMetric(node, "quorumgate_raft_longest_apply_seconds");
        assertThat(longest).isPositive();
        run.logNote("the longest entry took %.3f s".formatted(longest));
    }

    private static TestCluster startPopulatedCluster(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ManyGroups.push(cluster.leader().gateway(), "ci", GROUPS);
        // A lagging follower would look as if the deletion had already started.
        for (ClusterNode node : cluster.allNodes()) {
            Await.until("each node has all groups", () -> groupCount(node) == GROUPS);
        }
        return cluster;
    }

    private static void awaitPartlyDeleted(ClusterNode node) throws Exception {
        Await.until("the deletion has begun", () -> groupCount(node) < GROUPS);
        assertThat(groupCount(node)).as("groups that are left").isPositive();
    }

    private static double groupCount(ClusterNode node) throws IOException, InterruptedException {
        return readNodeMetric(node, "quorumgate_store_groups");
    }

    private static double readNodeMetric(ClusterNode node, String name) throws IOException, InterruptedException {
        return node.gateway().nodeMetrics().value(name + "{instance=\"" + node.name() + "\"}");
    }
}
