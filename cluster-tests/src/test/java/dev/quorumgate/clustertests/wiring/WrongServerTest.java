package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a command notices that an address leads to another server than the operator thinks. */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class WrongServerTest {
    private ClusterNode node;
    private ClusterNode stranger;
    private InProcessCli cli;

    @BeforeAll
    void startNodes(TestRun run) throws Exception {
        node = run.cluster().startSingle("n1");
        stranger = run.cluster().startSingle("stranger");
        cli = InProcessCli.of(node);
        InProcessCli.of(stranger).runChecked("status");
    }

    @Test
    void importFromOwnClusterAddsNothing(TestRun run) throws Exception {
        cli.applyRules(run, "rules: [{match: '{}', aggregate: true}]");
        Nodes.push(node, "/job/a", "calls_total 2\n");
        Nodes.push(stranger, "/job/a", "calls_total 5\n");

        assertThat(cli.run("import", node.gateway().url(), "--add-to-totals").exitCode())
                .isEqualTo(6);
        Cli.Result own = cli.run("import", node.gateway().url());
        assertThat(own.exitCode()).isEqualTo(6);
        assertThat(own.err()).contains("leads to this cluster");
        for (String dryRun : List.of("--dry-run=true", "--dry-run=false")) {
            Cli.Result plain = cli.run("import", stranger.gateway().url(), dryRun);
            assertThat(plain.exitCode()).as(plain.toString()).isEqualTo(1);
            assertThat(plain.out()).contains("--add-to-totals");
        }
        cli.runChecked("import", stranger.gateway().url(), "--add-to-totals");

        assertThat(Nodes.scrape(node)).contains("calls_total{instance=\"\",job=\"a\"} 7\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "http://ann:secret@old:9091",
                "ann:secret@old",
                "http://ann:se/secret@a_b",
                "http://old?key=secret"
            })
    void importPrintsNoPassword(String url) {
        Cli.Result result = cli.run("import", url);

        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("***").doesNotContain("secret");
    }

    @Test
    void doctorWarnsOfPushgateway(TestRun run) throws Exception {
        assertThat(cli.run("doctor", "--http", Pushgateway.start(run).url()).out())
                .contains("Pushgateway");
        assertThat(cli.run("doctor", "--http", node.gateway().url()).out()).doesNotContain("Pushgateway");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "doctor",
                "health",
                "health --wait=1h",
                "verify",
                "status",
                "group list",
                "rules get",
                "snapshot create",
                "drain n1 --wait=1h"
            })
    void failsForEndpointsOfTwoClusters(String command) {
        String own = node.address().admin();

        Cli.Result mixed = run(command, own + "," + stranger.address().admin());

        assertThat(mixed.exitCode()).as("%s", mixed).isEqualTo(1);
        assertThat(mixed.toString()).contains("different clusters");
    }

    @ParameterizedTest
    @ValueSource(strings = {"doctor", "health", "verify", "status"})
    void acceptsTwoEndpointsOfOneCluster(String command) {
        String own = node.address().admin();

        Cli.Result same = run(command, own + "," + own.replace("127.0.0.1", "localhost"));

        assertThat(same.toString()).doesNotContain("different clusters");
    }

    @Test
    void keepsBackupIfEndpointsBelongToTwoClusters(TestRun run) throws Exception {
        Path file = Files.copy(Fixtures.BACKUP, run.directory("backups").resolve("good.qgb"));

        Cli.Result result = run(
                "backup save --overwrite " + file,
                stranger.address().admin() + "," + node.address().admin());

        assertThat(result.err()).contains("different clusters");
        assertThat(file).hasSameBinaryContentAs(Fixtures.BACKUP);
    }

    @Test
    void ignoresDeadFrozenAndInvalidEndpoints() throws Exception {
        try (ServerSocket frozen = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
            String own = node.address().admin();
            String silent = "127.0.0.1:" + frozen.getLocalPort() + ",127.0.0.1:" + FreePorts.allocate();

            assertThat(run("status", own + "," + silent + ",not valid").exitCode())
                    .isZero();
            assertThat(run("status", silent + "," + own).exitCode()).isZero();
            assertThat(run(
                                    "status",
                                    own + "," + silent + ","
                                            + stranger.address().admin())
                            .err())
                    .contains("different clusters");
        }
    }

    private static Cli.Result run(String command, String endpoints) {
        return new InProcessCli(List.of("--endpoints=" + endpoints, "--timeout=" + Cli.TIMEOUT))
                .run((Object[]) command.split(" "));
    }
}
