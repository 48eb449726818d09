package dev.quorumgate.clustertests.compatibility;

import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushAllMetricTypes;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushedLines;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.requireOk;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapeProtobufSeries;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapePushTimes;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.scrapeSamples;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: an operator who replaces only the Pushgateway binary with Quorumgate loses no data.
 *
 * <p>Method: real Pushgateways write persistence files, and nodes start with the same flags.
 */
@ClusterTest
@Tag("long")
class DropInReplacementTest {
    @Test
    void servesSameMetricsAfterReplacingPushgateway(TestRun run) throws Exception {
        assertLosslessTakeover(run, ClientTools.fetchProgram("pushgateway"));
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"bookworm", "trixie"})
    void servesSameMetricsAfterReplacingDebianPushgateway(String suite, TestRun run) throws Exception {
        assertLosslessTakeover(run, ClientTools.fetchDebianProgram(suite, "pushgateway"));
    }

    private static void assertLosslessTakeover(TestRun run, Path program) throws Exception {
        Path file = run.directory("volume").resolve("pg.data");
        NodeAddress address = NodeAddress.onLoopback();
        Gateway gateway = new Gateway(address.httpUri());
        NodeProcess pushgateway = startPushgateway(run, program, file, address);
        pushAllMetricTypes(gateway);
        List<String> protobuf = scrapeProtobufSeries(gateway);
        List<String> text = pushedLines(gateway.scrape());
        List<String> times = scrapePushTimes(gateway);
        pushgateway.stop();
        byte[] written = Files.readAllBytes(file);

        NodeProcess first = createNode(run, "first", file, address);
        first.start();
        Await.until("the node answers a scrape", () -> servesCompleteScrape(gateway));

        assertThat(pushedLines(gateway.scrape())).isEqualTo(text).hasSizeGreaterThan(40);
        assertThat(scrapePushTimes(gateway)).isEqualTo(times).hasSize(12);
        assertThat(scrapeProtobufSeries(gateway)).isEqualTo(protobuf);

        assertThat(gateway.delete("/job/nothing/in/it").status()).isEqualTo(202);
        first.kill();
        createNode(run, "second", file, address).start();
        Await.until("the node is ready again", gateway::isReady);

        assertThat(pushedLines(gateway.scrape())).isEqualTo(text);
        assertThat(scrapePushTimes(gateway))
                .isEqualTo(
                        times.stream().filter(line -> !line.contains("nothing")).toList());
        assertThat(file).hasBinaryContent(written);
        assertThat(run.directory("first")).isEmptyDirectory();
        assertThat(run.directory("second")).isEmptyDirectory();
    }

    @Test
    void newClusterMergesPersistenceFilesOfItsNodes(TestRun run) throws Exception {
        Path volume = run.directory("volume");
        writePersistenceFile(run, volume.resolve("n2"), "/job/both", "m 1\nold 1\n", "/job/two", "m 2\n");
        writePersistenceFile(run, volume.resolve("n1"), "/job/both", "m 3\n", "/job/one", "m 4\n");
        TestCluster.Builder builder = run.cluster();
        for (String name : List.of("n1", "n2", "n3")) {
            builder.nodeFlags(name, "--persistence.file=" + volume.resolve(name));
        }

        TestCluster cluster = builder.start();

        Gateway gateway = cluster.node("n3").gateway();
        assertThat(scrapeSamples(gateway)).containsExactly(sample("both", 3), sample("one", 4), sample("two", 2));

        // A new member with an old persistence file, as after a disk loss, must not restore deleted groups.
        gateway.delete("/job/two");
        ClusterNode joining = cluster.addJoiningNode("n4", "--persistence.file=" + volume.resolve("n2"));
        joining.start();
        cluster.cli().runChecked("member", "add", joining.address().toMemberSpec("n4"));
        TestCluster.awaitReady(joining);
        assertThat(scrapeSamples(joining.gateway())).containsExactly(sample("both", 3), sample("one", 4));
        cluster.awaitEqualStates();
    }

    @Test
    void importsPersistenceFileWithCli(TestRun run) throws Exception {
        Path file = run.directory("volume").resolve("pg.data");
        writePersistenceFile(
                run, file, "/job/c", "m 1\n", "/job/a", "m 1\n", "/job/b", "m 1\n", "/job/bad", "quorumgate_x 1\n");
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        Cli cli = cluster.cli();

        Cli.Result first = cli.run("import", file.toString());
        assertThat(first.exitCode()).isEqualTo(1);
        assertThat(first.out())
                .containsPattern("stored +3 groups")
                .containsSubsequence("\"a\"", "\"b\"", "\"bad\"", "refused", "\"c\"");
        assertThat(scrapePushTimes(gateway)).noneMatch(line -> line.contains("bad"));

        gateway.delete("/job/a");
        assertThat(cli.runChecked("import", file.toString(), "--match=job!=\"bad\"")
                        .out())
                .containsPattern("stored +0 groups")
                .containsPattern("unchanged +2 groups")
                .containsPattern("deleted here since +1 group\\b");
        assertThat(scrapeSamples(gateway)).containsExactly(sample("b", 1), sample("c", 1));

        byte[] content = Files.readAllBytes(file);
        Path truncated = Files.write(file.resolveSibling("cut"), Arrays.copyOf(content, content.length - 1));
        assertThat(cli.run("import", truncated.toString(), "--undo-deletions").err())
                .contains("is truncated");
        assertThat(scrapeSamples(gateway)).hasSize(2);
        cli.runChecked("import", file.toString(), "--match=job=\"a\"", "--undo-deletions");
        assertThat(scrapeSamples(gateway)).contains(sample("a", 1));
    }

    /** Runs a Pushgateway to write a persistence file. {@code pushes} alternates between paths and bodies. */
    private static void writePersistenceFile(TestRun run, Path file, String... pushes) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess process = startPushgateway(run, ClientTools.fetchProgram("pushgateway"), file, address);
        for (int i = 0; i < pushes.length; i += 2) {
            requireOk(new Gateway(address.httpUri()).push(pushes[i], pushes[i + 1]));
        }
        process.stop();
    }

    private static NodeProcess startPushgateway(TestRun run, Path program, Path file, NodeAddress address)
            throws Exception {
        NodeProcess process = run.newProcess(
                "pushgateway-" + file.getFileName(),
                List.of(program.toString(), "--persistence.file=" + file, "--web.listen-address=" + address.http()));
        process.start();
        Await.until("the Pushgateway is ready", new Gateway(address.httpUri())::isReady);
        return process;
    }

    /** Creates a node without {@code --storage.path}, in a separate working directory. */
    private static NodeProcess createNode(TestRun run, String name, Path file, NodeAddress address) {
        List<String> command = new ArrayList<>(List.of("env", "--chdir=" + run.directory(name)));
        command.addAll(Program.QUORUMGATE.command(run.tempDirectory(name)));
        command.addAll(List.of(
                "--persistence.file=" + file,
                "--web.listen-address=" + address.http(),
                "--cluster.listen-address=" + address.raft(),
                "--admin.listen-address=" + address.admin()));
        return run.newProcess(name, command);
    }

    /**
     * Returns true if a scrape succeeds, and then asserts that it has all groups. Prometheus does not check readiness,
     * so even the first scrape must be complete.
     */
    private static boolean servesCompleteScrape(Gateway gateway) throws InterruptedException {
        try {
            Response scrape = gateway.scrapePushed();
            if (scrape.status() == 200) {
                assertThat(scrape.text().lines().filter(line -> line.startsWith("push_time")))
                        .hasSize(6);
            }
            return scrape.status() == 200;
        } catch (IOException e) {
            return false;
        }
    }

    private static String sample(String job, int value) {
        return "m{instance=\"\",job=\"" + job + "\"} " + value;
    }
}
