package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    void recoversWithTheRemainingData(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader()
                        .gateway()
                        .push("/job/held-by-all", "held 1\n")
                        .status())
                .isEqualTo(200);
        cluster.awaitEqualStates();
        loseAllButOne(run, cluster);
        ClusterNode last = cluster.node("n3");
        Cli cli = cluster.cli();
        String directory = last.storage().toString();

        JsonObject plan =
                cli.require("recover", "plan", directory, "-o", "json").json();
        assertThat(plan.get("node").getAsString()).isEqualTo("n3");
        assertThat(plan.get("voters_here").getAsJsonArray()).hasSize(1);
        assertThat(plan.get("voters_missing").getAsJsonArray()).hasSize(2);
        assertThat(plan.get("lost").getAsString())
                .startsWith("any entries that only n1, n2 had after entry "
                        + plan.get("index").getAsLong());

        Cli.Result unasked = cli.run("recover", "apply", directory);
        assertThat(unasked.exitCode()).isEqualTo(6);
        assertThat(unasked.err()).contains("nothing was changed; to confirm, add --yes");

        String members = cluster.members();
        JsonObject done = cli.require("recover", "apply", directory, "--members", members, "--yes", "-o", "json")
                .json();
        assertEqual(done, plan, "index", "groups", "series", "hash", "cluster_id");
        assertThat(done.get("new_cluster_id").getAsString())
                .isNotEqualTo(plan.get("cluster_id").getAsString());
        assertThat(Path.of(done.get("copy").getAsString())).isDirectory();
        assertThat(done.get("restore_commands").getAsJsonArray()).hasSize(2);

        Cli.Result again = cli.run("recover", "apply", directory, "--members", members, "--yes");
        assertThat(again.exitCode()).isEqualTo(6);
        assertThat(again.err()).contains("was recovered before");

        restoreTheOthers(cluster, done.get("file").getAsString(), members);
        cluster.startAll();
        cluster.awaitAllReady();
        Response served = cluster.awaitEqualStates();
        assertThat(served.header("Quorumgate-State-Hash"))
                .isEqualTo(plan.get("hash").getAsString());
        assertThat(served.text()).contains("held{instance=\"\",job=\"held-by-all\"} 1\n");
        assertThat(last.gateway().push("/job/after", "m 1\n").status()).isEqualTo(200);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void aSurvivorContinuesAloneAndLostMembersStayOut(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        String before = cluster.awaitEqualStates().text();
        for (ClusterNode node : cluster.all()) {
            node.kill();
        }
        ClusterNode last = cluster.node("n3");
        String directory = last.storage().toString();

        JsonObject done = cluster.cli()
                .require("recover", "apply", directory, "--yes", "-o", "json")
                .json();
        String command = done.get("start_command").getAsString();
        NodeProcess alone =
                run.node("alone", List.of(command.split(" ")).stream().skip(2).toList());
        alone.start();
        Waiting.until("the survivor serves alone", () -> last.gateway().isReady());
        assertThat(last.gateway().scrapePushed().text()).isEqualTo(before);
        assertThat(last.gateway().push("/job/b", "m 2\n").status()).isEqualTo(200);

        // The other two members return, form a quorum, and continue without the recovered node.
        ClusterNode dead = cluster.node("n1");
        dead.start();
        cluster.node("n2").start();
        TestCluster.awaitReady(dead);
        assertThat(dead.gateway().scrapePushed().text()).isEqualTo(before);
        assertThat(last.gateway().scrapePushed().text()).contains("job=\"b\"");
    }

    /** A second cluster would accept pushes that the original cluster never receives. */
    @Test
    void refusesASecondClusterBesideAWorkingOne(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        cluster.awaitEqualStates();
        ClusterNode down = cluster.node("n3");
        down.kill();
        cluster.leader();
        Cli cli = cluster.cli();
        String directory = down.storage().toString();

        Cli.Result plan = cli.require("recover", "plan", directory, "-o", "json");
        assertThat(plan.json().get("voters_answering").getAsJsonArray())
                .extracting(JsonElement::getAsString)
                .containsExactly("n1", "n2");
        assertThat(plan.json().get("answers").getAsJsonArray()).hasSize(3);
        assertThat(plan.err()).contains("the cluster is running: n1 answers; n2 answers");

        Cli.Result refused = cli.run("recover", "apply", directory, "--yes");

        assertThat(refused.exitCode()).isEqualTo(6);
        String clusterId = plan.json().get("cluster_id").getAsString();
        assertThat(refused.err()).contains("the cluster is running: n1 answers; n2 answers", "--force " + clusterId);
        down.start();
        TestCluster.awaitReady(down);
        cluster.awaitEqualStates();

        down.kill();
        cli.require("recover", "apply", directory, "--yes", "--force", clusterId);
    }

    @Tag("long")
    @Test
    void treatsUnreachableNodesAsAlive(TestRun run) throws Exception {
        Certificates certificates = Certificates.make(run.directory("certificates"), "node");
        String certificate = certificates.certificate("node").toString();
        String key = certificates.key("node").toString();
        TestCluster cluster = run.cluster()
                .flags(
                        "--cluster.tls-ca-file=" + certificates.ca(),
                        "--cluster.tls-cert-file=" + certificate,
                        "--cluster.tls-key-file=" + key)
                .start();
        ClusterNode down = cluster.node("n3");
        down.kill();
        Cli cli = cluster.cli();
        String directory = down.storage().toString();

        Cli.Result unasked = cli.run("recover", "apply", directory, "--yes");
        assertThat(unasked.exitCode()).isEqualTo(6);
        assertThat(unasked.err())
                .contains("the cluster may be running: n1 is listening, but cannot be queried: ", "pass --tls-ca-file");

        Cli.Result asked = cli.with("QUORUMGATE_TLS_CA_FILE", certificates.ca().toString())
                .with("QUORUMGATE_TLS_CERT_FILE", certificate)
                .with("QUORUMGATE_TLS_KEY_FILE", key)
                .run("recover", "apply", directory, "--yes");
        assertThat(asked.exitCode()).isEqualTo(6);
        assertThat(asked.err()).contains("the cluster is running: n1 answers; n2 answers");
    }

    /** Simulates two members whose machines came back with new disks and started their nodes. */
    @Tag("long")
    @Test
    void refusesEmptyDirectoriesInPlaceOfFormerMembers(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.leader().gateway().push("/job/a", "m 1\n");
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.all()) {
            node.kill();
        }
        for (String name : List.of("n1", "n2")) {
            Directories.delete(cluster.node(name).storage());
            cluster.node(name).start();
        }
        cluster.node("n1").log().awaitSaying("bootstrap is waiting for n3 to respond");

        cluster.cli().require("recover", "apply", cluster.node("n3").storage().toString(), "--yes");
    }

    @Tag("long")
    @Test
    void doesNotTouchARunningNode(TestRun run) throws Exception {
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
    void printsEachDirectoryInEachFormat(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.leader().gateway().push("/job/a", "m 1\n");
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.all()) {
            node.kill();
        }
        Cli cli = cluster.cli();
        List<String> directories =
                cluster.all().stream().map(node -> node.storage().toString()).toList();

        String table = plan(cli, directories, "table").out();
        assertThat(table).contains("best ", "FOLDER ").contains(directories);
        assertThat(plan(cli, directories, "yaml").out()).contains("folders:\n- folder: ");
        Cli.Result json = plan(cli, directories, "json");
        assertThat(json.json().get("folders").getAsJsonArray()).hasSize(3);
        assertThat(json.json().get("lost").getAsString()).startsWith("nothing that was acknowledged");
        assertThat(json.err()).contains("start these nodes again instead of recovering");

        assertThat(cli.run("recover", "plan", "/nowhere").exitCode()).isEqualTo(1);
        assertThat(cli.run("recover", "plan").exitCode()).isEqualTo(2);
        Files.delete(cluster.node("n1").storage().resolve("identity"));
        assertThat(cli.run("recover", "plan", directories.get(0)).exitCode()).isEqualTo(1);
    }

    private static Cli.Result plan(Cli cli, List<String> directories, String format) throws Exception {
        return cli.require(Stream.of(List.of("recover", "plan", "-o", format), directories)
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    /** Kills all nodes under load, and deletes the data directories of n1 and n2. */
    private static void loseAllButOne(TestRun run, TestCluster cluster) throws Exception {
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.recklessLoad(cluster.all());
        load.awaitMore(300);
        for (ClusterNode node : cluster.all()) {
            node.kill();
        }
        scenario.end();
        Directories.delete(cluster.node("n1").storage());
        Directories.delete(cluster.node("n2").storage());
    }

    private static void restoreTheOthers(TestCluster cluster, String file, String members) throws Exception {
        for (String name : List.of("n1", "n2")) {
            cluster.cli()
                    .require(
                            "backup",
                            "restore",
                            file,
                            "--storage.path=" + cluster.node(name).storage(),
                            "--node=" + name,
                            "--members=" + members);
        }
    }

    private static void assertEqual(JsonObject one, JsonObject other, String... keys) {
        for (String key : keys) {
            assertThat(one.get(key)).as(key).isEqualTo(other.get(key));
        }
    }
}
