package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: neither many groups nor large pushes crash a node, and large pushes always leave memory for small pushes. Test
 * nodes have a 256 MiB heap.
 */
@ClusterTest
class MemoryTest {
    private static final int SERIES = 30_000;
    private static final int GROUPS_MAX = 400;
    private static final int SENDERS = 4;
    private static final int SMALL_PUSHES = 100;

    /** Without the memory alarm, the node would crash after about a hundred pushes. */
    @Tag("long")
    @Test
    void rejectsPushesBeforeHeapIsFull(TestRun run) throws Exception {
        ClusterNode node = run.cluster().nodes(1).start().node("n1");
        String body = bodyWithSeries(SERIES);

        Response response = node.gateway().push("/job/big0", body);
        int groups = 1;
        while (response.status() == 200 && groups < GROUPS_MAX) {
            response = node.gateway().push("/job/big" + groups, body);
            groups++;
        }

        run.logNote(groups + " pushes of " + SERIES + " series");
        assertThat(response.status()).as(response.text()).isEqualTo(507);
        // A large push may find too little free memory for its parser before the alarm is raised.
        String smaller = bodyWithSeries(SERIES / 10);
        int filled = 0;
        do {
            response = node.gateway().push("/job/smaller" + filled++, smaller);
        } while (response.status() == 200 && filled < GROUPS_MAX);
        assertThat(response.status()).as(response.text()).isEqualTo(507);
        assertThat(response.text()).contains("the memory of n1 is nearly full; delete groups");
        assertThat(node.gateway().get("/metrics?collect%5B%5D=node").status()).isEqualTo(200);
        for (int i = 0; i < groups / 2; i++) {
            assertThat(node.gateway().delete("/job/big" + i).status()).isEqualTo(202);
        }
        Await.until(
                "pushes are taken again",
                () -> node.gateway().push("/job/small", "m 1\n").status() == 200);
    }

    @Tag("long")
    @Test
    void rollingRestartWithLargerHeapClearsAlarm(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .program(Program.withHeap("64m"))
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        Gateway gateway = cluster.leader().gateway();
        String body = bodyWithSeries(2_000).replace("/p/", "/p".repeat(50));
        int stored = 0;
        Response response = gateway.push("/job/big0", body);
        while (response.status() == 200 && ++stored < GROUPS_MAX) {
            response = gateway.push("/job/big" + stored, body);
        }
        assertThat(response.status()).as(response.text()).isEqualTo(507);

        for (ClusterNode node : cluster.allNodes()) {
            cluster.cli().runChecked("drain", node.name(), "--wait", "60s");
            node.process().stop();
            ClusterNode larger = cluster.replaceProgram(node, Program.QUORUMGATE);
            larger.start();
            TestCluster.awaitReady(larger);
        }

        cluster.cli().runChecked("health", "--wait", "60s");
        Await.until(
                "pushes are accepted again",
                () -> gateway.push("/job/more", body).status() == 200);
        assertThat(gateway.scrapePushed().text().lines().filter(line -> line.startsWith("push_time_seconds")))
                .hasSize(stored + 1);
    }

    /** Some large pushes need more memory than is available, and are rejected after their bodies have been read. */
    @Tag("long")
    @Test
    void largePushesLeaveMemoryForSmallPushes(TestRun run) throws Exception {
        Gateway gateway = run.cluster().nodes(1).start().node("n1").gateway();
        String large = "# HELP m " + "x".repeat(7 << 20) + "\nm 1\n";
        AtomicBoolean isStopping = new AtomicBoolean();
        List<Thread> senders = new ArrayList<>();
        for (int i = 0; i < SENDERS; i++) {
            String group = "/job/large" + i;
            Thread sender = new Thread(() -> {
                while (!isStopping.get()) {
                    gateway.pushAsync(group, large)
                            .exceptionally(failure -> null)
                            .join();
                }
            });
            senders.add(sender);
            sender.start();
        }

        List<Response> responses = new ArrayList<>();
        for (int i = 0; i < SMALL_PUSHES; i++) {
            responses.add(gateway.push("/job/small", "m " + i + "\n"));
        }
        isStopping.set(true);
        for (Thread sender : senders) {
            sender.join();
        }

        assertThat(responses).allMatch(response -> response.status() == 200);
    }

    @Tag("long")
    @Test
    void warmsScrapeCacheAtStartupWithManySeries(TestRun run) throws Exception {
        ClusterNode node = run.cluster().nodes(1).start().node("n1");
        ManyGroups.push(node.gateway(), "many", 10_000);
        assertThat(node.log().contains("rendered the first scrape")).isFalse();

        node.kill();
        node.start();

        node.log().awaitMessage("rendered the first scrape");
    }

    /** By default, G1 does not collect in an idle process, so the heap would stay at its peak size. */
    @Tag("long")
    @Test
    void heapShrinksAfterBurst(TestRun run) throws Exception {
        Gateway gateway = run.cluster()
                .nodes(1)
                .commandPrefix("n1", List.of("env", "_JAVA_OPTIONS=-Xms24m -XX:-UseSerialGC -XX:+UseG1GC"))
                .start()
                .node("n1")
                .gateway();
        String body = bodyWithSeries(SERIES);

        Await.until("the heap has grown", () -> {
            assertThat(gateway.push("/job/big", body).status()).isEqualTo(200);
            return heapMebibytes(gateway) > 100;
        });

        Awaitility.await("the heap has shrunk")
                .atMost(Duration.ofMinutes(1))
                .pollInterval(Duration.ofSeconds(3)) // more scrapes would keep the node busy
                .until(() -> heapMebibytes(gateway), mebibytes -> mebibytes < 70);
    }

    private static double heapMebibytes(Gateway gateway) throws Exception {
        return gateway.nodeMetrics().value("jvm_memory_committed_bytes{area=\"heap\",instance=\"n1\"}") / (1 << 20);
    }

    private static String bodyWithSeries(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> "requests_total{path=\"/p/" + i + "\",code=\"200\"} " + i + "\n")
                .collect(Collectors.joining());
    }
}
