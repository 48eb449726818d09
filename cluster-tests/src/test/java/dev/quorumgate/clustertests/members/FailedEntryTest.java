package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.FaultyBuild;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: after a state machine bug has stopped all nodes, the manual's recovery procedure restores the data and reports
 * the skipped commands.
 *
 * <p>Method: the nodes and {@code recover} run a {@link FaultyBuild}, before and after the recovery.
 */
@ClusterTest
class FailedEntryTest {
    private static final int REFUSED = 6;
    private static final int CANNOT_APPLY = 10;
    private static final String THROWS = "if (next.hasJob(\"bad\")) throw new IllegalStateException(\"a bug\");";
    private static final String AGING_FAILS = """
            if (view.hasJob("old") && next.position().timeNanos() > view.position().timeNanos()) {
                throw new StackOverflowError();
            }
            """;
    private static final String WRONG_HASH = """
            if (next.hasJob("bad") && !view.hasJob("bad")) {
                try {
                    var at = next.position();
                    var field = StateView.class.getDeclaredField("position");
                    field.setAccessible(true);
                    field.set(next, new StateView.Position(at.appliedIndex(), at.sequence(), at.timeNanos(), 1));
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError("StateView has changed", e);
                }
            }
            """;

    @Tag("long")
    @Test
    void recoverySkipsFailedPushOnlyWithSkipFailedFlag(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(run, THROWS);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        String directory = node.storage().toString();
        push(node, "before");
        Instant sent = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        crashNodeWithPush(node, "bad");
        assertThat(node.log().lines()).last().asString().contains("a bug", "quorumgate recover plan " + directory);

        Cli.Result refused = build.run("recover", "apply", directory, "--yes");
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
        assertThat(refused.out()).containsPattern("push +\\{job=\"bad\"} +127.0.0.1:.*a bug");
        assertThat(refused.err()).contains("nothing was changed", "--skip-failed");
        JsonObject skipped = singleSkippedCommand(recover(build, node));

        assertThat(node.log().contains("cannot apply log entry " + skipped.get("index") + ":"))
                .isTrue();
        assertThat(Instant.parse(skipped.get("time").getAsString())).isBetween(sent, Instant.now());
        assertThat(skipped.get("kind").getAsString()).isEqualTo("push");
        assertThat(skipped.get("groups").getAsString()).isEqualTo("{job=\"bad\"}");
        assertThat(skipped.get("error").getAsString()).isEqualTo("java.lang.IllegalStateException: a bug");
        startAndAssertServesJobs(cluster, "before");
    }

    @Tag("long")
    @Test
    void recoversClusterAgainAfterClientRetriesFailingPush(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(run, THROWS);
        TestCluster cluster = run.cluster().program(build).start();
        for (String job : List.of("first", "second")) {
            ClusterNode leader = cluster.leader();
            push(leader, job);
            crashNodeWithPush(leader, "bad");
            for (ClusterNode node : cluster.allNodes()) {
                node.process().killIfRunning();
            }
            Cli.Result plan = runDocumentedCommand("recover plan", build, cluster, leader);
            assertThat(plan.err())
                    .contains("cannot be applied", "--skip-failed")
                    .doesNotContain("start these nodes again");

            assertThat(runDocumentedCommand("recover apply", build, cluster, leader)
                            .out())
                    .contains("{job=\"bad\"}");
            for (ClusterNode other : cluster.nodesExcept(leader)) {
                Directories.delete(other.storage());
                Files.copy(
                        recoveredBackupPath(leader), recoveredBackupPath(other), StandardCopyOption.REPLACE_EXISTING);
                runDocumentedCommand("backup restore", build, cluster, other);
            }

            startAndAssertServesJobs(cluster, "first", job);
        }
    }

    @Tag("long")
    @Test
    void recoverySkipsPushThatCorruptsStateAndKeepsLaterPushes(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(run, WRONG_HASH);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        for (String job : List.of("before", "bad", "later")) {
            push(node, job);
        }
        assertThat(node.process().stop()).isZero();
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(1);
        assertThat(node.log().contains("quorumgate recover plan")).isTrue();
        String clusterId = clusterId(build, node);

        assertThat(build.run("recover", "apply", node.storage().toString(), "--yes", "--force", clusterId)
                        .exitCode())
                .isEqualTo(REFUSED);
        JsonObject skipped = singleSkippedCommand(recover(build, node, "--force", clusterId));

        assertThat(skipped.get("groups").getAsString()).isEqualTo("{job=\"bad\"}");
        startAndAssertServesJobs(cluster, "before", "later");
    }

    @Tag("long")
    @Test
    void groupsCanBeImportedIntoNewClusterIfEveryEntryFails(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(run, AGING_FAILS);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        push(node, "old");
        crashNodeWithPush(node, "innocent");

        Cli.Result refused = build.run("recover", "apply", node.storage().toString(), "--yes", "--skip-failed");
        assertThat(refused.exitCode()).isEqualTo(REFUSED);
        assertThat(refused.err()).contains("would stop again", "StackOverflowError");
        JsonObject report = recover(build, node, "--force", clusterId(build, node));

        assertThat(singleSkippedCommand(report).get("kind").getAsString()).isEqualTo("entry_time");
        startAndAssertServesJobs(cluster, "old", "innocent");
        NodeAddress address = NodeAddress.onLoopback();
        run.newNode(
                        "empty",
                        List.of(
                                "--web.listen-address=" + address.http(),
                                "--cluster.listen-address=" + address.raft(),
                                "--admin.listen-address=" + address.admin(),
                                "--storage.path=" + run.directory("empty")))
                .start();
        Gateway empty = new Gateway(address.httpUri());
        Await.until("the new cluster is ready", empty::isReady);
        Cli.of(run, List.of(address.admin()))
                .runChecked("import", node.gateway().url());
        assertThat(empty.scrapePushed().text()).contains(sampleLine("old"), sampleLine("innocent"));
    }

    @Tag("long")
    @Test
    void restartWithLargerStackAppliesEntryThatOverflowed(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(run, """
    class Deep { int down(int n) { return n == 0 ? 0 : 1 + down(n - 1); } }
    if (next.hasJob("deep")) new Deep().down(100_000);
    """);
        ClusterNode node = run.cluster().nodes(1).program(build).start().node("n1");
        crashNodeWithPush(node, "deep");

        List<String> command = new ArrayList<>(node.process().command());
        command.add(command.indexOf("-cp"), "-Xss16m");
        run.newProcess("larger", command).start();

        Await.until("the node is ready", node.gateway()::isReady);
        assertThat(node.gateway().scrapePushed().text()).contains(sampleLine("deep"));
    }

    @Tag("long")
    @Test
    void recoversFromFailingExpiryByRestoringWithoutRules(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.compile(
                run, "if (view.hasJob(\"old\") && !next.hasJob(\"old\")) throw new IllegalStateException();");
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        cluster.cli().applyRules("rules: [{match: '{}', expire_after: 2s, keep_push_time: 0s}]");
        push(node, "old");
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_APPLY);
        assertThat(singleSkippedCommand(recover(build, node)).get("kind").getAsString())
                .isEqualTo("expire");

        Directories.delete(node.storage());
        Cli.Result restored = build.run(
                "backup",
                "restore",
                recoveredBackupPath(node).toString(),
                "--storage.path=" + node.storage(),
                "--node=n1",
                "--members=" + cluster.memberSpecs(),
                "--without-rules");
        assertThat(restored.exitCode()).as("%s", restored).isZero();

        startAndAssertServesJobs(cluster, "old");
        cluster.cli().applyRules("rules: [{match: '{job!=\"old\"}', expire_after: 2s, keep_push_time: 0s}]");
        push(node, "other");
        Await.untilAsserted(
                "only the other group expires",
                () -> assertThat(node.gateway().scrapePushed().text())
                        .contains(sampleLine("old"))
                        .doesNotContain(sampleLine("other")));
    }

    /** Runs a command from the manual's recovery procedure, substituting the paths and addresses of the given node. */
    private static Cli.Result runDocumentedCommand(
            String command, FaultyBuild build, TestCluster cluster, ClusterNode node) throws Exception {
        String procedure = Files.readString(Build.root().resolve("docs/reference/recovery.md"))
                .split("## An entry cannot be applied", 2)[1];
        String line = procedure
                .lines()
                .map(each -> each.strip().replaceFirst("^sudo ", ""))
                .filter(each -> each.startsWith("quorumgate " + command))
                .findFirst()
                .orElseThrow();
        Map<String, String> substitutions = Map.of(
                "/var/lib/quorumgate",
                node.storage().toString(),
                "quorumgate.recovered.qgb",
                recoveredBackupPath(node).toString(),
                "host2",
                node.name(),
                "host1,host2,host3",
                cluster.memberSpecs());
        String[] arguments = Stream.of(line.split(" "))
                .skip(1)
                .map(word -> substitutions.getOrDefault(word, word))
                .toArray(String[]::new);
        assertThat(arguments).noneMatch(word -> word.contains("host1"));
        Cli.Result result = build.run(arguments);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result;
    }

    private static Path recoveredBackupPath(ClusterNode node) {
        return Path.of(node.storage() + ".recovered.qgb");
    }

    private static void push(ClusterNode node, String job) throws Exception {
        assertThat(node.gateway().push("/job/" + job, "m 1\n").status()).isEqualTo(200);
    }

    private static void crashNodeWithPush(ClusterNode node, String job) throws Exception {
        CompletableFuture<Response> response = node.gateway().pushAsync("/job/" + job, "m 1\n");
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_APPLY);
        assertThat(response.thenApply(Response::status)
                        .exceptionally(failure -> 0)
                        .get())
                .isNotEqualTo(200);
    }

    private static String clusterId(FaultyBuild build, ClusterNode node) throws Exception {
        return build.run("recover", "plan", node.storage().toString(), "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
    }

    private static JsonObject recover(FaultyBuild build, ClusterNode node, String... flags) throws Exception {
        Cli.Result result = build.run(Stream.concat(
                        Stream.of(
                                "recover", "apply", node.storage().toString(), "--skip-failed", "--yes", "-o", "json"),
                        Stream.of(flags))
                .toArray(String[]::new));
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result.json();
    }

    private static JsonObject singleSkippedCommand(JsonObject report) {
        assertThat(report.getAsJsonArray("skipped")).hasSize(1);
        return report.getAsJsonArray("skipped").get(0).getAsJsonObject();
    }

    private static void startAndAssertServesJobs(TestCluster cluster, String... jobs) throws IOException {
        cluster.startAll();
        cluster.awaitAllReady();
        assertThat(cluster.awaitEqualStates().text())
                .contains(Stream.of(jobs).map(FailedEntryTest::sampleLine).toList())
                .doesNotContain("job=\"bad\"");
    }

    private static String sampleLine(String job) {
        return "m{instance=\"\",job=\"" + job + "\"} 1\n";
    }
}
