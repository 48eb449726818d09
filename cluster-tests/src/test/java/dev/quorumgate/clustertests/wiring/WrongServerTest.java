package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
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
        assertThat(cli.runChecked("import", node.gateway().url()).err()).contains("leads to this cluster");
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
    @ValueSource(strings = {"doctor", "health", "verify"})
    void failsForEndpointsOfTwoClusters(String command) {
        String own = node.address().admin();

        Cli.Result mixed = run(command, own + "," + stranger.address().admin());
        Cli.Result same = run(command, own + "," + own.replace("127.0.0.1", "localhost"));

        assertThat(mixed.exitCode()).as("%s", mixed).isEqualTo(1);
        assertThat(mixed.toString()).contains("different clusters");
        assertThat(same.toString()).doesNotContain("different clusters");
    }

    private static Cli.Result run(String command, String endpoints) {
        return InProcessCli.OFFLINE.run(command, "--endpoints=" + endpoints, "--timeout=" + Cli.TIMEOUT);
    }
}
