package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: when two of three members are permanently lost, the survivor's data directory becomes a new cluster with the
 * data that {@code recover plan} reported.
 *
 * <p>Method: the test kills all three nodes under load, deletes two data directories, and runs the CLI commands as an
 * operator would.
 */
@Tag("long")
@ClusterTest
class RecoverTest {
    @Test
    void recoversClusterFromLastDataDirectory(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader()
                        .gateway()
                        .push("/job/held-by-all", "held 1\n")
                        .status())
                .isEqualTo(200);
        cluster.awaitEqualStates();
        killAllAndWipeTwoNodes(run, cluster);
        ClusterNode survivor = cluster.node("n3");
        Cli cli = cluster.cli();
        String directory = survivor.storage().toString();

        JsonObject plan =
                cli.runChecked("recover", "plan", directory, "-o", "json").json();
        assertThat(plan.get("node").getAsString()).isEqualTo("n3");
        assertThat(plan.get("voters_here").getAsJsonArray()).hasSize(1);
        assertThat(plan.get("voters_missing").getAsJsonArray()).hasSize(2);
        assertThat(plan.get("lost").getAsString())
                .startsWith("any entries that only n1, n2 had after entry "
                        + plan.get("index").getAsLong());

        Cli.Result unconfirmed = cli.run("recover", "apply", directory);
        assertThat(unconfirmed.exitCode()).isEqualTo(6);
        assertThat(unconfirmed.err()).contains("nothing was changed; to confirm, add --yes");

        String members = cluster.memberSpecs();
        JsonObject report = cli.runChecked("recover", "apply", directory, "--members", members, "--yes", "-o", "json")
                .json();
        assertFieldsEqual(report, plan, "index", "groups", "series", "hash", "cluster_id");
        assertThat(report.get("new_cluster_id").getAsString())
                .isNotEqualTo(plan.get("cluster_id").getAsString());
        assertThat(Path.of(report.get("copy").getAsString())).isDirectory();
        assertThat(report.get("restore_commands").getAsJsonArray()).hasSize(2);

        Cli.Result secondApply = cli.run("recover", "apply", directory, "--members", members, "--yes");
        assertThat(secondApply.exitCode()).isEqualTo(6);
        assertThat(secondApply.err()).contains("was recovered before");

        restoreWipedNodes(cluster, report.get("file").getAsString(), members);
        cluster.startAll();
        cluster.awaitAllReady();
        Response served = cluster.awaitEqualStates();
        assertThat(served.header("Quorumgate-State-Hash"))
                .isEqualTo(plan.get("hash").getAsString());
        assertThat(served.text()).contains("held{instance=\"\",job=\"held-by-all\"} 1\n");
        assertThat(survivor.gateway().push("/job/after", "m 1\n").status()).isEqualTo(200);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void recoveredNodeStaysSeparateWhenFormerMembersReturn(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        String before = cluster.awaitEqualStates().text();
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        ClusterNode survivor = cluster.node("n3");
        String directory = survivor.storage().toString();

        JsonObject report = cluster.cli()
                .runChecked("recover", "apply", directory, "--yes", "-o", "json")
                .json();
        String command = report.get("start_command").getAsString();
        NodeProcess recovered = run.newNode(
                "alone", List.of(command.split(" ")).stream().skip(2).toList());
        recovered.start();
        Await.until("the survivor serves alone", () -> survivor.gateway().isReady());
        assertThat(survivor.gateway().scrapePushed().text()).isEqualTo(before);
        assertThat(survivor.gateway().push("/job/b", "m 2\n").status()).isEqualTo(200);

        // The other two members return, form a quorum, and continue without the recovered node.
        ClusterNode formerMember = cluster.node("n1");
        formerMember.start();
        cluster.node("n2").start();
        TestCluster.awaitReady(formerMember);
        assertThat(formerMember.gateway().scrapePushed().text()).isEqualTo(before);
        assertThat(survivor.gateway().scrapePushed().text()).contains("job=\"b\"");
    }

    /** A second cluster would accept pushes that the original cluster never receives. */
    @Test
    void rejectsRecoveryWhileClusterIsRunningUnlessForced(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        cluster.awaitEqualStates();
        ClusterNode stoppedNode = cluster.node("n3");
        stoppedNode.kill();
        cluster.leader();
        Cli cli = cluster.cli();
        String directory = stoppedNode.storage().toString();

        Cli.Result plan = cli.runChecked("recover", "plan", directory, "-o", "json");
        assertThat(plan.json().get("voters_answering").getAsJsonArray())
                .extracting(JsonElement::getAsString)
                .containsExactly("n1", "n2");
        assertThat(plan.json().get("answers").getAsJsonArray()).hasSize(3);
        assertThat(plan.err()).contains("the cluster is running: n1 answers; n2 answers");

        Cli.Result refused = cli.run("recover", "apply", directory, "--yes");

        assertThat(refused.exitCode()).isEqualTo(6);
        String clusterId = plan.json().get("cluster_id").getAsString();
        assertThat(refused.err()).contains("the cluster is running: n1 answers; n2 answers", "--force " + clusterId);
        stoppedNode.start();
        TestCluster.awaitReady(stoppedNode);
        cluster.awaitEqualStates();

        stoppedNode.kill();
        cli.runChecked("recover", "apply", directory, "--yes", "--force", clusterId);
    }

    @Tag("long")
    @Test
    void rejectsRecoveryIfPeersListenButCannotBeQueried(TestRun run) throws Exception {
        Certificates certificates = Certificates.create(run.directory("certificates"), "node");
        String certificate = certificates.certificate("node").toString();
        String key = certificates.key("node").toString();
        TestCluster cluster = run.cluster()
                .flags(
                        "--cluster.tls-ca-file=" + certificates.ca(),
                        "--cluster.tls-cert-file=" + certificate,
                        "--cluster.tls-key-file=" + key)
                .start();
        ClusterNode stoppedNode = cluster.node("n3");
        stoppedNode.kill();
        Cli cli = cluster.cli();
        String directory = stoppedNode.storage().toString();

        Cli.Result withoutTls = cli.run("recover", "apply", directory, "--yes");
        assertThat(withoutTls.exitCode()).isEqualTo(6);
        assertThat(withoutTls.err())
                .contains("the cluster may be running: n1 is listening, but cannot be queried: ", "pass --tls-ca-file");

        Cli.Result withTls = cli.withEnv(
                        "QUORUMGATE_TLS_CA_FILE", certificates.ca().toString())
                .withEnv("QUORUMGATE_TLS_CERT_FILE", certificate)
                .withEnv("QUORUMGATE_TLS_KEY_FILE", key)
                .run("recover", "apply", directory, "--yes");
        assertThat(withTls.exitCode()).isEqualTo(6);
        assertThat(withTls.err()).contains("the cluster is running: n1 answers; n2 answers");
    }

    /** Simulates two members whose machines came back with new disks and started their nodes. */
    @Tag("long")
    @Test
    void allowsRecoveryWhileFormerMembersRunWithEmptyDirectories(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.leader().gateway().push("/job/a", "m 1\n");
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        for (String name : List.of("n1", "n2")) {
            Directories.delete(cluster.node(name).storage());
            cluster.node(name).start();
        }
        cluster.node("n1").log().awaitMessage("bootstrap is waiting for n3 to respond");

        cluster.cli()
                .runChecked("recover", "apply", cluster.node("n3").storage().toString(), "--yes");
    }

    @Tag("long")
    @Test
    void rejectsDirectoryOfRunningNode(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        String directory = cluster.node("n1").storage().toString();

        for (List<String> command : List.of(List.of("recover", "plan"), List.of("recover", "apply", "--yes"))) {
            Cli.Result refused = cluster.cli()
                    .run(Stream.concat(command.stream(), Stream.of(directory)).toArray(String[]::new));
            assertThat(refused.exitCode()).isEqualTo(6);
            assertThat(refused.err())
                    .contains("is in use by process "
                            + cluster.node("n1").process().pid());
        }
        assertThat(cluster.node("n1").gateway().push("/job/a", "m 1\n").status())
                .isEqualTo(200);
    }

    @Tag("long")
    @Test
    void planListsDirectoriesInEveryOutputFormat(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.leader().gateway().push("/job/a", "m 1\n");
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        Cli cli = cluster.cli();
        List<String> directories = cluster.allNodes().stream()
                .map(node -> node.storage().toString())
                .toList();

        String table = runRecoverPlan(cli, directories, "table").out();
        assertThat(table).contains("best ", "FOLDER ").contains(directories);
        assertThat(runRecoverPlan(cli, directories, "yaml").out()).contains("folders:\n- folder: ");
        Cli.Result json = runRecoverPlan(cli, directories, "json");
        assertThat(json.json().get("folders").getAsJsonArray()).hasSize(3);
        assertThat(json.json().get("lost").getAsString()).startsWith("nothing that was acknowledged");
        assertThat(json.err()).contains("start these nodes again instead of recovering");

        assertThat(cli.run("recover", "plan", "/nowhere").exitCode()).isEqualTo(1);
        assertThat(cli.run("recover", "plan").exitCode()).isEqualTo(2);
        Files.delete(cluster.node("n1").storage().resolve("identity"));
        assertThat(cli.run("recover", "plan", directories.get(0)).exitCode()).isEqualTo(1);
    }

    private static Cli.Result runRecoverPlan(Cli cli, List<String> directories, String format) throws Exception {
        return cli.runChecked(Stream.of(List.of("recover", "plan", "-o", format), directories)
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    /** A container's volume cannot be renamed, so the recovery must swap its contents. */
    @Test
    void recoversDataDirectoryThatIsMountPoint(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--storage.reserve=24MiB").build();
        ClusterNode node = cluster.node("n1");
        SmallDisk.mountFor(run, node, 256);
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        String stored = node.gateway().scrapePushed().text();
        node.kill();

        String directory = node.storage().toString();
        String id = cluster.cli()
                .runChecked("recover", "plan", directory, "-o", "json")
                .json()
                .get("cluster_id")
                .getAsString();
        JsonObject report = cluster.cli()
                .runChecked("recover", "apply", directory, "--force", id, "--yes", "-o", "json")
                .json();
        node.start();
        TestCluster.awaitReady(node);

        assertThat(Path.of(report.get("copy").getAsString()))
                .hasParent(node.storage())
                .isNotEmptyDirectory();
        assertThat(node.gateway().scrapePushed().text()).isEqualTo(stored);
        assertThat(node.gateway().push("/job/b", "m 2\n").status()).isEqualTo(200);
    }

    /** Kills all nodes under load, and deletes the data directories of n1 and n2. */
    private static void killAllAndWipeTwoNodes(TestRun run, TestCluster cluster) throws Exception {
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startBestEffortLoad(cluster.allNodes());
        load.awaitMorePushes(300);
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        scenario.stop();
        Directories.delete(cluster.node("n1").storage());
        Directories.delete(cluster.node("n2").storage());
    }

    private static void restoreWipedNodes(TestCluster cluster, String file, String members) throws Exception {
        for (String name : List.of("n1", "n2")) {
            cluster.cli()
                    .runChecked(
                            "backup",
                            "restore",
                            file,
                            "--storage.path=" + cluster.node(name).storage(),
                            "--node=" + name,
                            "--members=" + members);
        }
    }

    private static void assertFieldsEqual(JsonObject actual, JsonObject expected, String... keys) {
        for (String key : keys) {
            assertThat(actual.get(key)).as(key).isEqualTo(expected.get(key));
        }
    }
}
