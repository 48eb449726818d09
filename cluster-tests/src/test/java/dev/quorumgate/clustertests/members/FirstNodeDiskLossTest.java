package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: if a cluster's first node loses its disk and restarts with its original flags, it does not accept pushes into a
 * new, empty cluster.
 *
 * <p>Method: the node restarts with an empty data directory, and receives a push as soon as it listens.
 */
@ClusterTest
class FirstNodeDiskLossTest {
    private static final String PUSH = "/job/backup";
    private static final int DEGRADED = 9;

    @Tag("long")
    @Test
    void emptyNodeWithOriginalFlagsRejectsPushesAndExplainsRejoin(TestRun run) throws Exception {
        Node first = Node.createStandalone(run, "n1");
        first.start();
        assertThat(first.gateway.push(PUSH, "saved 1\n").status()).isEqualTo(200);
        Node second = Node.startJoining(run, "n2", first);
        String addOutput = second.addAsVoterVia(first);
        Node.startJoining(run, "n3", first).addAsVoterVia(first);

        assertThat(addOutput)
                .contains("n1 was bootstrapped as a single node")
                .contains("Add this flag", "--cluster.join=" + second.address.admin());
        Node lost = first.recreateWithoutData(run, "lost");
        lost.startAndAssertUnavailable();

        lost.process.kill();
        Node rejoining = Node.createJoining(run, "n1", first.address, second.address.admin());
        rejoining.process.start();
        rejoining.process.log().awaitMessage("quorumgate member replace n1");
        Cli.of(run, List.of(second.address.admin()))
                .runChecked("member", "replace", "n1", first.address.toMemberSpec("n1"), "--wait=30s", "--timeout=60s");
        Await.until("the first node is ready", rejoining.gateway::isReady);
        assertThat(rejoining.gateway.scrapePushed().text()).contains("saved{");
    }

    /** One of two voters is not a quorum, so there is no leader to contact the node that lost its disk. */
    @Tag("long")
    @Test
    void emptyNodeRejectsPushesWhenOldClusterHasNoLeader(TestRun run) throws Exception {
        Node first = Node.createStandalone(run, "n1");
        first.start();
        Node.startJoining(run, "n2", first).addAsVoterVia(first);

        first.recreateWithoutData(run, "lost").startAndAssertUnavailable();
    }

    /** Unlike the other tests, this one does not depend on how soon the old cluster contacts the node. */
    @Test
    void emptyNodeWaitsForOldClusterAndThenRejectsRequests(TestRun run) throws Exception {
        Node first = Node.createStandalone(run, "n1");
        first.start();
        assertThat(first.gateway.push(PUSH, "saved 1\n").status()).isEqualTo(200);
        Node.startJoining(run, "n2", first).addAsVoterVia(first);
        Node lost = first.recreateWithoutData(run, "lost");

        lost.process.start();

        lost.process.log().awaitMessage("waiting for members that may already know this node");
        lost.process.log().awaitMessage("this node is rejecting pushes: cluster ");
        lost.assertUnavailable();
    }

    @Test
    void emptyNodeThatOthersMayKnowWaitsBeforeItStartsRaft(TestRun run) throws Exception {
        Node first = Node.createStandalone(run, "n1");

        first.start();

        assertThat(Duration.between(
                        first.timeOfLogLine("waiting for members that may"), first.timeOfLogLine("loaded the store")))
                .isGreaterThan(Duration.ofMillis(1900));
    }

    private record Node(TestRun run, String name, NodeAddress address, NodeProcess process, Gateway gateway) {
        static Node createStandalone(TestRun run, String name) {
            return of(run, name, name, NodeAddress.onLoopback(), List.of());
        }

        static Node startJoining(TestRun run, String name, Node member) throws Exception {
            Node node = createJoining(run, name, NodeAddress.onLoopback(), member.address.admin());
            node.process.start();
            return node;
        }

        static Node createJoining(TestRun run, String name, NodeAddress address, String members) {
            return of(run, name, name + "-joining", address, List.of("--cluster.join=" + members));
        }

        static Node of(TestRun run, String name, String label, NodeAddress address, List<String> extraFlags) {
            List<String> flags = new ArrayList<>(List.of(
                    "--cluster.node-id=" + name,
                    "--web.listen-address=" + address.http(),
                    "--cluster.listen-address=" + address.raft(),
                    "--cluster.advertise-address=" + address.raft(),
                    "--admin.listen-address=" + address.admin(),
                    "--storage.path=" + run.directory(label),
                    "--raft.election-timeout=1000ms",
                    "--shutdown.delay=0s"));
            flags.addAll(extraFlags);
            return new Node(run, name, address, run.newNode(label, flags), new Gateway(address.httpUri()));
        }

        void start() throws Exception {
            process.start();
            Await.until(name + " is ready", gateway::isReady);
        }

        /** Adds this node as a voter through the given member, and returns the CLI's standard error output. */
        String addAsVoterVia(Node member) throws Exception {
            Cli.Result added = Cli.of(run, List.of(member.address.admin()))
                    .runChecked(
                            "member", "add", address.toMemberSpec(name), "--promote", "--wait=30s", "--timeout=60s");
            Await.until(name + " is ready", gateway::isReady);
            return added.err();
        }

        /** Kills this node, and returns an unstarted node with the same flags and an empty data directory. */
        Node recreateWithoutData(TestRun test, String label) throws Exception {
            process.kill();
            return of(test, name, label, address, List.of());
        }

        void startAndAssertUnavailable() throws Exception {
            process.start();
            Await.until(name + " listens", this::isListening);
            assertUnavailable();
        }

        Instant timeOfLogLine(String text) {
            String line = process.log().lines().stream()
                    .filter(each -> each.contains(text))
                    .findFirst()
                    .orElseThrow();
            return Instant.parse(line.substring("ts=".length(), line.indexOf(' ')));
        }

        void assertUnavailable() throws Exception {
            Response push = gateway.push(PUSH, "saved 2\n");
            assertThat(push.status()).as(push.text()).isEqualTo(503);
            assertThat(push.text()).contains("has this node, n1, as a member").contains("--cluster.join=");
            Response scrape = gateway.get("/metrics?collect[]=pushed");
            assertThat(scrape.status()).isEqualTo(503);
            assertThat(scrape.text()).contains("has this node, n1, as a member");
            Response ready = gateway.get("/-/ready");
            assertThat(ready.status()).isEqualTo(503);
            assertThat(ready.text()).contains("has this node, n1, as a member");
            process.log().awaitMessage("this node is rejecting pushes: cluster ");
            Cli cli = Cli.of(run, List.of(address.admin()));
            Await.until("health names the reason", () -> {
                Cli.Result health = cli.run("health");
                return health.exitCode() == DEGRADED && health.out().contains("has this node, n1, as a member");
            });
        }

        private boolean isListening() throws InterruptedException {
            try {
                return gateway.get("/-/healthy").status() == 200;
            } catch (IOException e) {
                return false;
            }
        }
    }
}
