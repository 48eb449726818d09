package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.awaitAlarm;
import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node starts its monitors.
 *
 * <p>Method: causes one real fault for each monitor.
 */
@ClusterTest
class MonitorsTest {
    @Test
    void fullHeapRejectsPushes(TestRun run) throws Exception {
        ClusterNode node = run.cluster().program(Program.withHeap("64m")).startSingle("n1");
        String body = "m{text=\"" + "x".repeat(256 << 10) + "\"} 1\n";
        AtomicInteger groups = new AtomicInteger();

        Await.until(
                "a push is rejected",
                () -> node.gateway()
                        .push("/job/j" + groups.incrementAndGet(), body)
                        .text()
                        .contains("the memory of n1 is nearly full"));

        assertThat(groups).hasValueGreaterThan(10);
    }

    /** The groups take the half of the heap that senders could borrow, so that a few processes fill the rest. */
    @Test
    void repeatingSendersThatFillTheirMemoryRaiseAlarm(TestRun run) throws Exception {
        ClusterNode node = run.cluster()
                .program(Program.withHeap("64m"))
                .flags("--otlp.sender-memory=64KiB")
                .startSingle("n1");
        for (int i = 0; i < 15; i++) {
            push(node, "/job/j" + i, "m{text=\"" + "x".repeat(1 << 20) + "\"} 1\n");
        }
        AtomicInteger admitted = new AtomicInteger();

        Await.until("a new process is rejected", () -> {
            long second = Instant.now().getEpochSecond();
            Await.until(
                    "the next second, because exports within one count as a single export",
                    () -> Instant.now().getEpochSecond() > second);
            for (int process = 0; process < admitted.get(); process++) {
                assertThat(export(node, process).text()).isEqualTo("{}");
            }
            return export(node, admitted.getAndIncrement()).status() == 503;
        });

        awaitAlarm(node, Alarm.Kind.SENDERS_FULL);
        assertThat(export(node, admitted.get()).text()).contains("more than its share of the memory");
        assertThat(node.gateway().scrapePushed().text()).contains("shard=\"0\"} " + (admitted.get() - 1) + "\n");
    }

    private static Response export(ClusterNode node, int process) throws Exception {
        String points = IntStream.range(0, 500)
                .mapToObj(shard -> """
                        {"asInt": 1, "startTimeUnixNano": 1001, "timeUnixNano": %d000001,
                         "attributes": [{"key": "shard", "value": {"intValue": %d}}]}""".formatted(System.currentTimeMillis(), shard))
                .collect(Collectors.joining(","));
        return node.gateway().post("/v1/metrics", "application/json", """
                {"resourceMetrics": [{"resource": {"attributes": [{"key": "service.instance.id", "value": {"intValue": %d}}]},
                 "scopeMetrics": [{"metrics": [{"name": "rows", "sum":
                  {"aggregationTemporality": 2, "isMonotonic": true, "dataPoints": [%s]}}]}]}]}""".formatted(process, points));
    }

    @Test
    void lowDiskSpaceRejectsPushesAndCompactsLog(TestRun run) throws Exception {
        long freeBytes = Files.getFileStore(run.directory("disk")).getUsableSpace();
        ClusterNode node = run.cluster()
                .flags("--storage.reserve=" + (freeBytes * 3 / 2 / (1 << 20)) + "MiB")
                .startSingle("n1");

        awaitAlarm(node, Alarm.Kind.NOSPACE);

        Await.until(
                "a push is rejected",
                () -> node.gateway().push("/job/a", "m 1\n").status() == 507);
        node.log().awaitMessage("deleted the log before the newest snapshot");
    }

    @Test
    void slowAndHungDisksRaiseAlarms(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        ClusterNode node = disks.installIn(run.cluster()).startSingle("n1");

        disks.slowDown(node, Duration.ofMillis(110));
        for (int i = 0; i < 20; i++) {
            push(node, "/job/a", "m 1\n");
        }
        awaitAlarm(node, Alarm.Kind.SLOW_DISK);

        disks.heal(node);
        disks.hang(node);
        CompletableFuture<Response> blocked = node.gateway().pushAsync("/job/a", "m 2\n");
        awaitAlarm(node, Alarm.Kind.IMPAIRED);
        blocked.cancel(true);
    }

    @Test
    void reportsWhyMemberExited(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(2).start();
        ClusterNode failed = cluster.node("n2");

        Directories.delete(failed.storage());
        failed.process().awaitExit();

        assertThat(InProcessCli.of(cluster.node("n1"))
                        .runChecked("status", "-o", "json")
                        .out())
                .contains("was deleted while this node was running");
    }

    /** Both voters are running, but the one with a hung disk cannot store its vote. */
    @Test
    void failingElectionMakesNodeUnhealthy(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        TestCluster cluster = disks.installIn(run.cluster().nodes(2)).start();
        ClusterNode node = cluster.leader();

        disks.hang(cluster.nodesExcept(node).get(0));
        node.kill();
        node.start();

        awaitAlarm(node, Alarm.Kind.NO_LEADER);
        Await.until(
                "the node is unhealthy", () -> node.gateway().get("/-/healthy").status() == 503);
        assertThat(node.gateway().nodeMetrics().valueOf("quorumgate_raft_leaderless_reachable_voters"))
                .isEqualTo(2);
    }

    /** Without periodic reads, an idle node's last confirmation would be older than the limit. */
    @Test
    void idleNodeServesStaleScrapeAfterLosingQuorum(TestRun run) throws Exception {
        int stalenessSeconds = 8;
        TestCluster cluster = run.cluster()
                .nodes(2)
                .flags("--scrape.max-staleness=" + stalenessSeconds + "s", "--scrape.timeout=1s")
                .start();
        Await.until(Instant.now().plusSeconds(stalenessSeconds));

        cluster.node("n2").kill();

        Response scrape = cluster.node("n1").gateway().scrapePushed();
        Nodes.requireOk(scrape);
        assertThat(scrape.header("Quorumgate-Stale")).isEqualTo("1");
    }
}
