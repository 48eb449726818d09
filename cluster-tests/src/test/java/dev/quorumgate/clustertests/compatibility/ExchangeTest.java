package dev.quorumgate.clustertests.compatibility;

import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.families;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushEveryKind;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.pushed;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.requireOk;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.samples;
import static dev.quorumgate.clustertests.compatibility.PushgatewayContent.times;
import static org.assertj.core.api.Assertions.assertThat;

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
import dev.quorumgate.clustertests.harness.Waiting;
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
class ExchangeTest {
    @Test
    void servesWhatThePushgatewayServed(TestRun run) throws Exception {
        exchange(run, ClientTools.peer("pushgateway"));
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"bookworm", "trixie"})
    void servesWhatThePushgatewayOfDebianServed(String suite, TestRun run) throws Exception {
        exchange(run, ClientTools.peerOf(suite, "pushgateway"));
    }

    private static void exchange(TestRun run, Path program) throws Exception {
        Path file = run.directory("volume").resolve("pg.data");
        NodeAddress address = NodeAddress.onLoopback();
        Gateway gateway = new Gateway(address.httpUri());
        NodeProcess old = pushgateway(run, program, file, address);
        pushEveryKind(gateway);
        List<String> protobuf = families(gateway);
        List<String> text = pushed(gateway.scrape());
        List<String> times = times(gateway);
        old.stop();
        byte[] written = Files.readAllBytes(file);

        NodeProcess first = node(run, "first", file, address);
        first.start();
        Waiting.until("the node answers a scrape", () -> answers(gateway));

        assertThat(pushed(gateway.scrape())).isEqualTo(text).hasSizeGreaterThan(40);
        assertThat(times(gateway)).isEqualTo(times).hasSize(12);
        assertThat(families(gateway)).isEqualTo(protobuf);

        assertThat(gateway.delete("/job/nothing/in/it").status()).isEqualTo(202);
        first.kill();
        node(run, "second", file, address).start();
        Waiting.until("the node is ready again", gateway::isReady);

        assertThat(pushed(gateway.scrape())).isEqualTo(text);
        assertThat(times(gateway))
                .isEqualTo(
                        times.stream().filter(line -> !line.contains("nothing")).toList());
        assertThat(file).hasBinaryContent(written);
        assertThat(run.directory("first")).isEmptyDirectory();
        assertThat(run.directory("second")).isEmptyDirectory();
    }

    @Tag("long")
    @Test
    void mergesTheFilesOfANewCluster(TestRun run) throws Exception {
        Path volume = run.directory("volume");
        write(run, volume.resolve("n2"), "/job/both", "m 1\nold 1\n", "/job/two", "m 2\n");
        write(run, volume.resolve("n1"), "/job/both", "m 3\n", "/job/one", "m 4\n");
        TestCluster.Builder plan = run.cluster();
        for (String name : List.of("n1", "n2", "n3")) {
            plan.flagsOf(name, "--persistence.file=" + volume.resolve(name));
        }

        TestCluster cluster = plan.start();

        Gateway gateway = cluster.node("n3").gateway();
        assertThat(samples(gateway)).containsExactly(sample("both", 3), sample("one", 4), sample("two", 2));

        // A new member with an old persistence file, as after a disk loss, must not restore deleted groups.
        gateway.delete("/job/two");
        ClusterNode joining = cluster.join("n4", "--persistence.file=" + volume.resolve("n2"));
        joining.start();
        cluster.cli().require("member", "add", joining.address().member("n4"));
        TestCluster.awaitReady(joining);
        assertThat(samples(joining.gateway())).containsExactly(sample("both", 3), sample("one", 4));
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void importsAFile(TestRun run) throws Exception {
        Path file = run.directory("volume").resolve("pg.data");
        write(run, file, "/job/c", "m 1\n", "/job/a", "m 1\n", "/job/b", "m 1\n", "/job/bad", "quorumgate_x 1\n");
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        Cli cli = cluster.cli();

        Cli.Result first = cli.run("import", file.toString());
        assertThat(first.exitCode()).isEqualTo(1);
        assertThat(first.out())
                .containsPattern("stored +3 groups")
                .containsSubsequence("\"a\"", "\"b\"", "\"bad\"", "refused", "\"c\"");
        assertThat(times(gateway)).noneMatch(line -> line.contains("bad"));

        gateway.delete("/job/a");
        assertThat(cli.require("import", file.toString(), "--match=job!=\"bad\"")
                        .out())
                .containsPattern("stored +0 groups")
                .containsPattern("unchanged +2 groups")
                .containsPattern("deleted here since +1 group\\b");
        assertThat(samples(gateway)).containsExactly(sample("b", 1), sample("c", 1));

        byte[] whole = Files.readAllBytes(file);
        Path cut = Files.write(file.resolveSibling("cut"), Arrays.copyOf(whole, whole.length - 1));
        assertThat(cli.run("import", cut.toString(), "--undo-deletions").err()).contains("is truncated");
        assertThat(samples(gateway)).hasSize(2);
        cli.require("import", file.toString(), "--match=job=\"a\"", "--undo-deletions");
        assertThat(samples(gateway)).contains(sample("a", 1));
    }

    /** Runs a Pushgateway to write a persistence file. {@code pushes} alternates between paths and bodies. */
    private static void write(TestRun run, Path file, String... pushes) throws Exception {
        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess process = pushgateway(run, ClientTools.peer("pushgateway"), file, address);
        for (int i = 0; i < pushes.length; i += 2) {
            requireOk(new Gateway(address.httpUri()).push(pushes[i], pushes[i + 1]));
        }
        process.stop();
    }

    private static NodeProcess pushgateway(TestRun run, Path program, Path file, NodeAddress address) throws Exception {
        NodeProcess process = run.process(
                "pushgateway-" + file.getFileName(),
                List.of(program.toString(), "--persistence.file=" + file, "--web.listen-address=" + address.http()));
        process.start();
        Waiting.until("the Pushgateway is ready", new Gateway(address.httpUri())::isReady);
        return process;
    }

    /** Creates a node without {@code --storage.path}, in a separate working directory. */
    private static NodeProcess node(TestRun run, String name, Path file, NodeAddress address) {
        List<String> command = new ArrayList<>(List.of("env", "--chdir=" + run.directory(name)));
        command.addAll(Program.QUORUMGATE.command(run.temporary(name)));
        command.addAll(List.of(
                "--persistence.file=" + file,
                "--web.listen-address=" + address.http(),
                "--cluster.listen-address=" + address.raft(),
                "--admin.listen-address=" + address.admin()));
        return run.process(name, command);
    }

    /**
     * Returns true if a scrape succeeds, and then asserts that it has all groups. Prometheus does not check readiness,
     * so even the first scrape must be complete.
     */
    private static boolean answers(Gateway gateway) throws InterruptedException {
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
