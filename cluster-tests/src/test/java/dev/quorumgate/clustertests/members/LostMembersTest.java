package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.storage.DamagedFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node that was bootstrapped alone and later gained peers never leads a second cluster after losing its member
 * list. If there are two leaders anyway, all health checks fail.
 *
 * <p>Method: the test pushes until the log segments with the member list are purged, and then corrupts the first node's
 * files as a full disk would.
 */
@ClusterTest
@Tag("long")
class LostMembersTest {
    private static final int CANNOT_START = 1;
    private static final String MEMBERS = "raft-meta.conf";
    private static final String COPY = "members.conf";

    @Test
    void aGrownNodeReturnsAsAMemberOrNotAtAll(TestRun run) throws Exception {
        TestCluster cluster = alone(run.cluster());
        ClusterNode first = cluster.node("n1");
        grow(cluster);

        killWithoutMembersInItsLog(first);
        Files.write(file(first, MEMBERS), new byte[0]);
        first.start();
        assertIsOneCluster(cluster);

        killWithoutMembersInItsLog(first);
        loseMembers(first);
        assertThat(refusal(first)).contains("copy that file from the leader");
        for (ClusterNode node : cluster.running()) {
            loseMembers(node);
        }
        cluster.cli().require("leader", "step-down");
        for (ClusterNode node : cluster.running()) {
            Waiting.until(node + " has rewritten its file", () -> Files.size(file(node, MEMBERS)) > 0);
        }
        Files.write(file(first, MEMBERS), Files.readAllBytes(file(cluster.leader(), MEMBERS)));
        first.start();
        assertIsOneCluster(cluster);
    }

    @Test
    void aSingleNodeIsRecoveredAsItsMessageSays(TestRun run) throws Exception {
        TestCluster cluster = alone(run.cluster());
        ClusterNode only = cluster.node("n1");
        killWithoutMembersInItsLog(only);
        loseMembers(only);

        String advice = refusal(only).replaceFirst(".*quorumgate (recover apply)", "$1");
        String start = Cli.of(run, List.of(only.address().admin()))
                .require((advice + " --yes -o json").split(" "))
                .json()
                .get("start_command")
                .getAsString();

        NodeProcess recovered =
                run.node("recovered", Stream.of(start.split(" ")).skip(2).toList());
        recovered.start();
        Waiting.until("the recovered node is ready", only.gateway()::isReady);
        assertThat(only.gateway().scrapePushed().text()).contains("job=\"filler\"");
    }

    /** Two leaders can arise only if an operator restores outdated files. */
    @Test
    void twoLeadersAreNotHealthy(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = alone(run.cluster().network(network));
        ClusterNode first = cluster.node("n1");
        byte[] alone = Files.readAllBytes(file(first, MEMBERS));
        grow(cluster);
        killWithoutMembersInItsLog(first);
        ClusterNode second = cluster.leader();
        Files.delete(file(first, COPY));
        Files.write(file(first, MEMBERS), alone);

        // The first node would follow a leader that reached it before it elected itself.
        network.isolate(first);
        first.start();
        Waiting.until("the first node leads", first.gateway()::isLeader);
        assertThat(first.gateway().push("/job/minority", "m 1\n").status()).isEqualTo(200);
        assertThat(second.gateway().push("/job/majority", "m 1\n").status()).isEqualTo(200);
        network.heal();

        Waiting.until(
                "the status names both leaders",
                () -> cli(run, second)
                        .run("status")
                        .out()
                        .contains("n1 and " + second + " are leaders at the same time"));
        assertThat(cli(run, second).run("doctor").out()).contains("are leaders at the same time");
        assertThat(cli(run, second).run("health").exitCode()).isNotZero();
        for (ClusterNode node : List.of(first, second)) {
            Waiting.until(
                    node + " is not healthy",
                    () -> node.gateway().get("/-/healthy").status() == 503);
            assertThat(cli(run, node).require("status").out()).contains("TWO_LEADERS on " + node);
            assertThat(cli(run, node).run("health").exitCode()).isNotZero();
            assertThat(node.gateway().scrape().text()).contains("kind=\"two_leaders\"");
        }

        // The runbook's mitigation.
        assertThat(cli(run, first).require("status", "-o", "json").json().getAsJsonArray("members"))
                .hasSize(1);
        assertThat(first.process().stop()).isZero();
        Waiting.until(
                "the alarm clears", () -> second.gateway().get("/-/healthy").status() == 200);
        Directories.empty(first.storage());
        cluster.forget(first);
        cluster.joinAt(first.address(), first.storage(), "n1").start();
        cli(run, second).require("member", "replace", "n1", "--wait=60s");
        assertIsOneCluster(cluster);
        cluster.cli().require("verify");
        assertThat(second.gateway().scrapePushed().text())
                .contains("job=\"majority\"")
                .doesNotContain("job=\"minority\"");
    }

    private static TestCluster alone(TestCluster.Builder plan) throws Exception {
        return plan.nodes(1).flags("--raft.snapshot-log-size=256KiB").start();
    }

    private static void grow(TestCluster cluster) throws Exception {
        for (String name : List.of("n2", "n3")) {
            Cli members = cluster.cli();
            ClusterNode coming = cluster.join(name);
            coming.start();
            members.require("member", "add", coming.address().member(name), "--promote", "--wait=30s", "--timeout=60s");
        }
        cluster.awaitAllReady();
    }

    /**
     * Pushes until all of the node's current log segments, and with them the member list entries, are purged. Then
     * kills the node.
     */
    private static void killWithoutMembersInItsLog(ClusterNode node) throws Exception {
        long now = Long.parseLong(node.gateway().scrapePushed().header("Quorumgate-Applied-Index"));
        String body = "m{padding=\"" + "x".repeat(30_000) + "\"} 1\n";
        Path current = file(node, MEMBERS).resolveSibling("");
        Waiting.until("the log of " + node + " begins after entry " + now, () -> {
            node.gateway().push("/job/filler", body);
            try (Stream<Path> files = Files.list(current)) {
                return files.map(each -> each.getFileName().toString())
                        .filter(name -> name.startsWith("log_"))
                        .allMatch(name -> Long.parseLong(name.replaceFirst("\\D+(\\d+).*", "$1")) > now);
            }
        });
        node.kill();
    }

    /** Truncates the member list file and deletes its copy, which older versions did not keep. */
    private static void loseMembers(ClusterNode node) throws Exception {
        Files.delete(file(node, COPY));
        Files.write(file(node, MEMBERS), new byte[0]);
    }

    private static String refusal(ClusterNode node) throws Exception {
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        return node.log().lastLines(1).get(0);
    }

    private static void assertIsOneCluster(TestCluster cluster) throws Exception {
        cluster.awaitAllReady();
        for (ClusterNode node : cluster.all()) {
            assertThat(node.gateway().push("/job/" + node, "m 1\n").status()).isEqualTo(200);
        }
        for (ClusterNode node : cluster.all()) {
            assertThat(node.gateway().scrapePushed().text()).contains("job=\"n1\"", "job=\"n2\"", "job=\"n3\"");
        }
        cluster.awaitEqualStates();
    }

    private static Cli cli(TestRun run, ClusterNode node) {
        return Cli.of(run, List.of(node.address().admin()));
    }

    private static Path file(ClusterNode node, String name) throws Exception {
        return DamagedFiles.newest(node.storage().resolve("raft"), name);
    }
}
