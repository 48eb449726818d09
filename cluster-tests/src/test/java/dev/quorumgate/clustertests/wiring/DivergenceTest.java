package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.awaitAlarm;
import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.requireOk;
import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.storage.WrongValue;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Goal: the members find divergence by themselves, and a member stops serving only if a quorum contradicts it.
 *
 * <p>Method: one member gets a {@link WrongValue} and the leadership while another is down, which then returns.
 */
@ClusterTest
class DivergenceTest {
    private static final String REASON = "its data differs from that of a quorum";

    @Test
    void memberStopsServingOnceQuorumContradictsIt(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--scrape.max-staleness=1h").start();
        ClusterNode right = cluster.leader();
        ClusterNode wrong = cluster.followers().get(0);
        ClusterNode absent = cluster.followers().get(1);
        InProcessCli cli = InProcessCli.of(right);
        WrongValue.pushRightValue(cluster);
        absent.kill();
        WrongValue.restartWithWrongValue(run, wrong);

        awaitAlarm(right, Alarm.Kind.DIVERGED);
        awaitAlarm(wrong, Alarm.Kind.DIVERGED);
        assertThat(scrape(right)).contains(WrongValue.RIGHT_SAMPLE);
        assertThat(scrape(wrong)).contains(WrongValue.WRONG_SAMPLE);

        cli.runChecked("leader", "transfer", wrong.name());
        absent.start();
        Await.until("the diverged member has given up leadership", () -> {
            right.gateway().push("/job/load", "m 1\n");
            return right.gateway().isLeader() || absent.gateway().isLeader();
        });
        assertServesNoData(run, wrong);
        Await.untilAsserted(
                "the Cluster page",
                () -> assertThat(requireOk(wrong.gateway().get("/cluster")))
                        .contains("Degraded: 2 of 3 members up.")
                        .doesNotContain("No leader"));
        push(wrong, "/job/forwarded", "m 1\n");
        Await.untilAsserted(
                "only the diverged member has an alarm",
                () -> assertThat(cli.runChecked("status").out())
                        .contains("no: DIVERGED on " + wrong.name() + "\n", "3 voters, 2 healthy"));

        absent.kill();
        wrong.kill();
        wrong.start();
        wrong.log().awaitMessage("caught up with the log");
        assertServesNoData(run, wrong);
        Await.until(
                "the diverged member completes the quorum",
                () -> right.gateway().push("/job/a", "m 2\n").status() == 200);

        absent.start();
        cluster.awaitAllReady();
        assertThat(scrape(wrong)).contains("m{instance=\"\",job=\"a\"} 2\n");
        cli.runChecked("health", "--wait=30s");
    }

    private static void assertServesNoData(TestRun run, ClusterNode node) throws Exception {
        for (String path : List.of("/metrics", "/api/v1/metrics", "/api/v2/groups", "/-/ready", "/", "/groups")) {
            Response response = node.gateway().get(path);
            assertThat(response.status()).as("%s", response).isEqualTo(503);
            assertThat(response.text()).contains(REASON);
        }
        assertThat(node.gateway().nodeMetrics().valueOf("quorumgate_alarm")).isEqualTo(1);
        Cli.Result backup = InProcessCli.of(node)
                .run(
                        "backup",
                        "save",
                        "--allow-stale",
                        "--from",
                        node.name(),
                        run.directory("backups").resolve("all.qgb"));
        assertThat(backup.exitCode()).isNotZero();
        assertThat(backup.err()).contains(REASON);
    }
}
