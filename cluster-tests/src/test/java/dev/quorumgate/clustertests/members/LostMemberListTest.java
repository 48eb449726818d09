package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.storage.FileCorruption;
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
class LostMemberListTest {
    private static final int CANNOT_START = 1;
    private static final String MEMBERS_FILE = "raft-meta.conf";
    private static final String MEMBERS_COPY_FILE = "members.conf";

    @Test
    void firstNodeWithoutMemberListRejoinsOrFailsToStart(TestRun run) throws Exception {
        TestCluster cluster = startSingleNode(run.cluster());
        ClusterNode first = cluster.node("n1");
        growToThreeVoters(cluster);

        purgeLogAndKill(first);
        Files.write(findRaftFile(first, MEMBERS_FILE), new byte[0]);
        first.start();
        assertNoSplitBrain(cluster);

        purgeLogAndKill(first);
        eraseMemberList(first);
        assertThat(startExpectingError(first)).contains("copy that file from the leader");
        for (ClusterNode node : cluster.runningNodes()) {
            eraseMemberList(node);
        }
        cluster.cli().runChecked("leader", "step-down");
        for (ClusterNode node : cluster.runningNodes()) {
            Await.until(node + " has rewritten its file", () -> Files.size(findRaftFile(node, MEMBERS_FILE)) > 0);
        }
        Files.write(
                findRaftFile(first, MEMBERS_FILE), Files.readAllBytes(findRaftFile(cluster.leader(), MEMBERS_FILE)));
        first.start();
        assertNoSplitBrain(cluster);
    }

    @Test
    void commandInStartupErrorRecoversSingleNode(TestRun run) throws Exception {
        TestCluster cluster = startSingleNode(run.cluster());
        ClusterNode node = cluster.node("n1");
        purgeLogAndKill(node);
        eraseMemberList(node);

        String advice = startExpectingError(node).replaceFirst(".*quorumgate (recover apply)", "$1");
        String start = Cli.of(run, List.of(node.address().admin()))
                .runChecked((advice + " --yes -o json").split(" "))
                .json()
                .get("start_command")
                .getAsString();

        NodeProcess recovered =
                run.newNode("recovered", Stream.of(start.split(" ")).skip(2).toList());
        recovered.start();
        Await.until("the recovered node is ready", node.gateway()::isReady);
        assertThat(node.gateway().scrapePushed().text()).contains("job=\"filler\"");
    }

    /** Two leaders can arise only if an operator restores outdated files. */
    @Test
    void twoLeadersRaiseAlarmAndFailHealthChecks(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = startSingleNode(run.cluster().network(network));
        ClusterNode first = cluster.node("n1");
        byte[] singleMemberList = Files.readAllBytes(findRaftFile(first, MEMBERS_FILE));
        growToThreeVoters(cluster);
        purgeLogAndKill(first);
        ClusterNode second = cluster.leader();
        Files.delete(findRaftFile(first, MEMBERS_COPY_FILE));
        Files.write(findRaftFile(first, MEMBERS_FILE), singleMemberList);

        // The first node would follow a leader that reached it before it elected itself.
        network.isolate(first);
        first.start();
        Await.until("the first node leads", first.gateway()::isLeader);
        assertThat(first.gateway().push("/job/minority", "m 1\n").status()).isEqualTo(200);
        assertThat(second.gateway().push("/job/majority", "m 1\n").status()).isEqualTo(200);
        network.heal();

        Await.until(
                "the status names both leaders",
                () -> cli(run, second)
                        .run("status")
                        .out()
                        .contains("n1 and " + second + " are leaders at the same time"));
        assertThat(cli(run, second).run("doctor").out()).contains("are leaders at the same time");
        assertThat(cli(run, second).run("health").exitCode()).isNotZero();
        for (ClusterNode node : List.of(first, second)) {
            Await.until(
                    node + " is not healthy",
                    () -> node.gateway().get("/-/healthy").status() == 503);
            assertThat(cli(run, node).runChecked("status").out()).contains("TWO_LEADERS on " + node);
            assertThat(cli(run, node).run("health").exitCode()).isNotZero();
            assertThat(node.gateway().scrape().text()).contains("kind=\"two_leaders\"");
        }

        // The runbook's mitigation.
        assertThat(cli(run, first).runChecked("status", "-o", "json").json().getAsJsonArray("members"))
                .hasSize(1);
        assertThat(first.process().stop()).isZero();
        Await.until("the alarm clears", () -> second.gateway().get("/-/healthy").status() == 200);
        Directories.deleteContents(first.storage());
        cluster.unregister(first);
        cluster.addJoiningNodeAt(first.address(), first.storage(), "n1").start();
        cli(run, second).runChecked("member", "replace", "n1", "--wait=60s");
        assertNoSplitBrain(cluster);
        cluster.cli().runChecked("verify");
        assertThat(second.gateway().scrapePushed().text())
                .contains("job=\"majority\"")
                .doesNotContain("job=\"minority\"");
    }

    private static TestCluster startSingleNode(TestCluster.Builder builder) throws Exception {
        return builder.nodes(1).flags("--raft.snapshot-log-size=256KiB").start();
    }

    private static void growToThreeVoters(TestCluster cluster) throws Exception {
        for (String name : List.of("n2", "n3")) {
            Cli members = cluster.cli();
            ClusterNode newNode = cluster.addJoiningNode(name);
            newNode.start();
            members.runChecked(
                    "member", "add", newNode.address().toMemberSpec(name), "--promote", "--wait=30s", "--timeout=60s");
        }
        cluster.awaitAllReady();
    }

    /**
     * Pushes until all of the node's current log segments, and with them the member list entries, are purged. Then
     * kills the node.
     */
    private static void purgeLogAndKill(ClusterNode node) throws Exception {
        long appliedIndex = Long.parseLong(node.gateway().scrapePushed().header("Quorumgate-Applied-Index"));
        String body = "m{padding=\"" + "x".repeat(30_000) + "\"} 1\n";
        Path current = findRaftFile(node, MEMBERS_FILE).resolveSibling("");
        Await.until("the log of " + node + " begins after entry " + appliedIndex, () -> {
            node.gateway().push("/job/filler", body);
            try (Stream<Path> files = Files.list(current)) {
                return files.map(each -> each.getFileName().toString())
                        .filter(name -> name.startsWith("log_"))
                        .allMatch(name -> Long.parseLong(name.replaceFirst("\\D+(\\d+).*", "$1")) > appliedIndex);
            }
        });
        node.kill();
    }

    /** Truncates the member list file and deletes its copy, which older versions did not keep. */
    private static void eraseMemberList(ClusterNode node) throws Exception {
        Files.delete(findRaftFile(node, MEMBERS_COPY_FILE));
        Files.write(findRaftFile(node, MEMBERS_FILE), new byte[0]);
    }

    private static String startExpectingError(ClusterNode node) throws Exception {
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        return node.log().lastLines(1).get(0);
    }

    private static void assertNoSplitBrain(TestCluster cluster) throws Exception {
        cluster.awaitAllReady();
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.gateway().push("/job/" + node, "m 1\n").status()).isEqualTo(200);
        }
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.gateway().scrapePushed().text()).contains("job=\"n1\"", "job=\"n2\"", "job=\"n3\"");
        }
        cluster.awaitEqualStates();
    }

    private static Cli cli(TestRun run, ClusterNode node) {
        return Cli.of(run, List.of(node.address().admin()));
    }

    private static Path findRaftFile(ClusterNode node, String name) throws Exception {
        return FileCorruption.findNewestFile(node.storage().resolve("raft"), name);
    }
}
