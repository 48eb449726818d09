package dev.quorumgate.clustertests.faults;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.proxy.LoadBalancer;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.OutputStream;
import java.net.Socket;
import java.net.URI;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Goal: SIGTERM and {@code /-/quit} shut a node down gracefully. The node transfers leadership, requests to other nodes
 * do not fail, and the node catches up after a restart. The new process may start before the old process has exited.
 *
 * <p>Method: sends SIGTERM to the leader while the followers are under load, and checks its log for the transfer.
 * Another test calls {@code /-/quit} in the middle of a push body.
 */
@ClusterTest
@Isolated("a node must start within the shutdown delay of another")
@Tag("long")
class StopTest {
    private static final int PUSHES_PER_PHASE = 60;
    private static final String HEAD = """
            PUT /metrics/job/slow HTTP/1.1\r
            Host: x\r
            Content-Length: 4\r
            Expect: 100-continue\r
            \r
            """;

    private static final String CONTINUE = "HTTP/1.1 100 Continue\r\n\r\n";

    @Test
    void leaderTransfersLeadershipBeforeStopping(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();
        ClusterNode leader = cluster.leader();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(leader));
        load.awaitMorePushes(PUSHES_PER_PHASE);

        long startNanos = System.nanoTime();
        int exitCode = leader.process().stop();
        run.logNote("stopped in %d ms".formatted((System.nanoTime() - startNanos) / 1_000_000));
        load.awaitMorePushes(PUSHES_PER_PHASE);

        assertThat(exitCode).isZero();
        assertThat(leader.log().linesSinceStartup())
                .anyMatch(line -> line.matches(".*transferred leadership to n\\d.*"))
                .last()
                .asString()
                .contains("msg=stopped");
        leader.start();
        TestCluster.awaitReady(leader);
        scenario.stopAndVerify();
    }

    @Test
    void nodeIsUnreadyButServesDuringShutdownDelay(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags("--shutdown.delay=5s", TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.leader();
        Gateway gateway = leader.gateway();

        long pid = leader.process().pid();
        leader.process().terminate();
        Await.until("it says that it is not ready", () -> !gateway.isReady());
        NodeProcess successor = run.newProcess("successor", leader.process().command());
        successor.start();
        Response ready = gateway.send("GET", "/-/ready", "");
        Response push = gateway.push("/job/late", "m 1\n");
        Response scrape = gateway.scrapePushed();

        assertThat(ready.status()).isEqualTo(503);
        assertThat(ready.text()).contains("this node is stopping");
        assertThat(push.status()).isEqualTo(200);
        assertThat(scrape.status()).isEqualTo(200);
        assertThat(scrape.text()).contains("m{instance=\"\",job=\"late\"} 1\n");
        assertThat(leader.process().awaitExit()).isZero();
        assertThat(leader.log().linesSinceStartup())
                .anyMatch(line -> line.matches(".*transferring leadership.* to=n\\d result=done.*"));
        assertThat(successor.log().lines()).anyMatch(line -> line.contains("waiting for process " + pid + " to stop"));
        Await.until("the successor is ready", gateway::isReady);
    }

    @Test
    void noPushFailsThroughLoadBalancerDuringRollingRestart(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--shutdown.delay=3s").start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(
                LoadBalancer.startRoundRobin(run, cluster.allNodes()).gateway());
        load.awaitMorePushes(PUSHES_PER_PHASE);

        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.process().stop()).isZero();
            load.awaitMorePushes(PUSHES_PER_PHASE);
            node.start();
            TestCluster.awaitReady(node);
            load.awaitMorePushes(PUSHES_PER_PHASE);
        }

        scenario.stopAndVerify();
    }

    @Test
    void quitEndpointCompletesInFlightRequests(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--web.enable-lifecycle").start();
        ClusterNode node = cluster.leader();
        URI http = URI.create(node.gateway().url());
        try (Socket slow = new Socket(http.getHost(), http.getPort())) {
            OutputStream out = slow.getOutputStream();
            out.write(HEAD.getBytes(US_ASCII));
            // After 100 Continue, the node is handling the request.
            String interimResponse = new String(slow.getInputStream().readNBytes(CONTINUE.length()), US_ASCII);
            assertThat(interimResponse).isEqualTo(CONTINUE);
            out.write("m ".getBytes(US_ASCII));

            Response response = node.gateway().send("POST", "/-/quit", "");
            node.log().awaitMessage("received termination request via web service, exiting gracefully...");
            out.write("1\n".getBytes(US_ASCII));
            String pushResponse = new String(slow.getInputStream().readAllBytes(), US_ASCII);

            assertThat(response.status()).isEqualTo(200);
            assertThat(response.text()).isEqualTo("Requesting termination... Goodbye!");
            assertThat(pushResponse).startsWith("HTTP/1.1 200 ");
        }
        assertThat(node.process().awaitExit()).isZero();
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().scrapePushed().text()).contains("m{instance=\"\",job=\"slow\"} 1\n");
    }
}
