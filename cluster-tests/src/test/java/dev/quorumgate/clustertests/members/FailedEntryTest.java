package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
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
import dev.quorumgate.clustertests.harness.Waiting;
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
                    var field = Groups.class.getDeclaredField("position");
                    field.setAccessible(true);
                    field.set(next, new Groups.Position(at.appliedIndex(), at.sequence(), at.timeNanos(), 1));
                } catch (ReflectiveOperationException e) {
                    throw new LinkageError("Groups has changed", e);
                }
            }
            """;

    @Tag("long")
    @Test
    void skipsTheFailedPushOnlyWithConsent(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(run, THROWS);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        String directory = node.storage().toString();
        push(node, "before");
        Instant sent = Instant.now().truncatedTo(ChronoUnit.MILLIS);
        stopWithAPush(node, "bad");
        assertThat(node.log().lines()).last().asString().contains("a bug", "quorumgate recover plan " + directory);

        Cli.Result refused = build.run("recover", "apply", directory, "--yes");
        assertThat(refused.exitCode()).as("%s", refused).isEqualTo(REFUSED);
        assertThat(refused.out()).containsPattern("push +\\{job=\"bad\"} +127.0.0.1:.*a bug");
        assertThat(refused.err()).contains("nothing was changed", "--skip-failed");
        JsonObject skipped = onlySkipped(recover(build, node));

        assertThat(node.log().says("cannot apply log entry " + skipped.get("index") + ":"))
                .isTrue();
        assertThat(Instant.parse(skipped.get("time").getAsString())).isBetween(sent, Instant.now());
        assertThat(skipped.get("kind").getAsString()).isEqualTo("push");
        assertThat(skipped.get("groups").getAsString()).isEqualTo("{job=\"bad\"}");
        assertThat(skipped.get("error").getAsString()).isEqualTo("java.lang.IllegalStateException: a bug");
        assertServes(cluster, "before");
    }

    @Tag("long")
    @Test
    void recoversThreeMembersAgainAfterTheClientRepeatsItsPush(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(run, THROWS);
        TestCluster cluster = run.cluster().program(build).start();
        for (String job : List.of("first", "second")) {
            ClusterNode leader = cluster.leader();
            push(leader, job);
            stopWithAPush(leader, "bad");
            for (ClusterNode node : cluster.all()) {
                node.process().end();
            }
            Cli.Result plan = runFromTheManual("recover plan", build, cluster, leader);
            assertThat(plan.err())
                    .contains("cannot be applied", "--skip-failed")
                    .doesNotContain("start these nodes again");

            assertThat(runFromTheManual("recover apply", build, cluster, leader).out())
                    .contains("{job=\"bad\"}");
            for (ClusterNode other : cluster.except(leader)) {
                Directories.delete(other.storage());
                Files.copy(backupOf(leader), backupOf(other), StandardCopyOption.REPLACE_EXISTING);
                runFromTheManual("backup restore", build, cluster, other);
            }

            assertServes(cluster, "first", job);
        }
    }

    @Tag("long")
    @Test
    void skipsAPushWhoseStateCannotBeLoadedAndKeepsLaterOnes(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(run, WRONG_HASH);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        for (String job : List.of("before", "bad", "later")) {
            push(node, job);
        }
        assertThat(node.process().stop()).isZero();
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(1);
        assertThat(node.log().says("quorumgate recover plan")).isTrue();
        String clusterId = clusterId(build, node);

        assertThat(build.run("recover", "apply", node.storage().toString(), "--yes", "--force", clusterId)
                        .exitCode())
                .isEqualTo(REFUSED);
        JsonObject skipped = onlySkipped(recover(build, node, "--force", clusterId));

        assertThat(skipped.get("groups").getAsString()).isEqualTo("{job=\"bad\"}");
        assertServes(cluster, "before", "later");
    }

    @Tag("long")
    @Test
    void theGroupsCanBeImportedIfEachEntryFails(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(run, AGING_FAILS);
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        push(node, "old");
        stopWithAPush(node, "innocent");

        Cli.Result refused = build.run("recover", "apply", node.storage().toString(), "--yes", "--skip-failed");
        assertThat(refused.exitCode()).isEqualTo(REFUSED);
        assertThat(refused.err()).contains("would stop again", "StackOverflowError");
        JsonObject done = recover(build, node, "--force", clusterId(build, node));

        assertThat(onlySkipped(done).get("kind").getAsString()).isEqualTo("entry_time");
        assertServes(cluster, "old", "innocent");
        NodeAddress address = NodeAddress.onLoopback();
        run.node(
                        "empty",
                        List.of(
                                "--web.listen-address=" + address.http(),
                                "--cluster.listen-address=" + address.raft(),
                                "--admin.listen-address=" + address.admin(),
                                "--storage.path=" + run.directory("empty")))
                .start();
        Gateway empty = new Gateway(address.httpUri());
        Waiting.until("the new cluster is ready", empty::isReady);
        Cli.of(run, List.of(address.admin())).require("import", node.gateway().url());
        assertThat(empty.scrapePushed().text()).contains(series("old"), series("innocent"));
    }

    @Tag("long")
    @Test
    void aLargerStackAppliesTheEntry(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(run, """
    class Deep { int down(int n) { return n == 0 ? 0 : 1 + down(n - 1); } }
    if (next.hasJob("deep")) new Deep().down(100_000);
    """);
        ClusterNode node = run.cluster().nodes(1).program(build).start().node("n1");
        stopWithAPush(node, "deep");

        List<String> command = new ArrayList<>(node.process().command());
        command.add(command.indexOf("-cp"), "-Xss16m");
        run.process("larger", command).start();

        Waiting.until("the node is ready", node.gateway()::isReady);
        assertThat(node.gateway().scrapePushed().text()).contains(series("deep"));
    }

    @Tag("long")
    @Test
    void aFailingExpiryIsRecoveredWithoutRules(TestRun run) throws Exception {
        FaultyBuild build = FaultyBuild.with(
                run, "if (view.hasJob(\"old\") && !next.hasJob(\"old\")) throw new IllegalStateException();");
        TestCluster cluster = run.cluster().nodes(1).program(build).start();
        ClusterNode node = cluster.node("n1");
        cluster.cli().applyRules("rules: [{match: '{}', expire_after: 2s, keep_push_time: 0s}]");
        push(node, "old");
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_APPLY);
        assertThat(onlySkipped(recover(build, node)).get("kind").getAsString()).isEqualTo("expire");

        Directories.delete(node.storage());
        Cli.Result restored = build.run(
                "backup",
                "restore",
                backupOf(node).toString(),
                "--storage.path=" + node.storage(),
                "--node=n1",
                "--members=" + cluster.members(),
                "--without-rules");
        assertThat(restored.exitCode()).as("%s", restored).isZero();

        assertServes(cluster, "old");
        cluster.cli().applyRules("rules: [{match: '{job!=\"old\"}', expire_after: 2s, keep_push_time: 0s}]");
        push(node, "other");
        Waiting.untilAsserted(
                "only the other group expires",
                () -> assertThat(node.gateway().scrapePushed().text())
                        .contains(series("old"))
                        .doesNotContain(series("other")));
    }

    /** Runs a command from the manual's recovery procedure, substituting the paths and addresses of the given node. */
    private static Cli.Result runFromTheManual(String command, FaultyBuild build, TestCluster cluster, ClusterNode node)
            throws Exception {
        String procedure = Files.readString(Build.root().resolve("docs/operating/recovery.md"))
                .split("## An entry cannot be applied", 2)[1];
        String line = procedure
                .lines()
                .map(each -> each.strip().replaceFirst("^sudo ", ""))
                .filter(each -> each.startsWith("quorumgate " + command))
                .findFirst()
                .orElseThrow();
        Map<String, String> here = Map.of(
                "/var/lib/quorumgate",
                node.storage().toString(),
                "quorumgate.recovered.qgb",
                backupOf(node).toString(),
                "host2",
                node.name(),
                "host1,host2,host3",
                cluster.members());
        String[] arguments = Stream.of(line.split(" "))
                .skip(1)
                .map(word -> here.getOrDefault(word, word))
                .toArray(String[]::new);
        assertThat(arguments).noneMatch(word -> word.contains("host1"));
        Cli.Result result = build.run(arguments);
        assertThat(result.exitCode()).as("%s", result).isZero();
        return result;
    }

    private static Path backupOf(ClusterNode node) {
        return Path.of(node.storage() + ".recovered.qgb");
    }

    private static void push(ClusterNode node, String job) throws Exception {
        assertThat(node.gateway().push("/job/" + job, "m 1\n").status()).isEqualTo(200);
    }

    private static void stopWithAPush(ClusterNode node, String job) throws Exception {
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

    private static JsonObject onlySkipped(JsonObject report) {
        assertThat(report.getAsJsonArray("skipped")).hasSize(1);
        return report.getAsJsonArray("skipped").get(0).getAsJsonObject();
    }

    private static void assertServes(TestCluster cluster, String... jobs) throws IOException {
        cluster.startAll();
        cluster.awaitAllReady();
        assertThat(cluster.awaitEqualStates().text())
                .contains(Stream.of(jobs).map(FailedEntryTest::series).toList())
                .doesNotContain("job=\"bad\"");
    }

    private static String series(String job) {
        return "m{instance=\"\",job=\"" + job + "\"} 1\n";
    }
}
