package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: with default flags and the Helm chart's heap size, three nodes accept a 32 MiB push every ten seconds while
 * small pushes continue.
 *
 * <p>Method: the body has the labels of a Flink worker. The large pushes go to the nodes round-robin, and each is
 * followed by a scrape.
 */
@ClusterTest
@Tag("long")
class LargeWorkerTest {
    private static final int BODY_BYTES = 32 << 20;
    private static final int METRICS = 70;
    private static final int ROUNDS = 9;
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private volatile boolean isStopping;

    @Test
    void accepts32MibPushesConcurrentlyWithSmallPushes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .program(Program.withHeap("512m"))
                .useProductionDefaults()
                .start();
        List<ClusterNode> nodes = cluster.allNodes();
        String leader = cluster.leader().name();
        run.addCleanup(() -> isStopping = true);
        FutureTask<List<Long>> smallPushes = new FutureTask<>(() -> sendSmallPushes(nodes));
        new Thread(smallPushes, "small pushes").start();

        List<Long> largeLatencies = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            String body = buildFlinkBody(round);
            long startNanos = System.nanoTime();
            Response response =
                    nodes.get(round % 3).gateway().push("/job/flink-a30fb05a9ac18e05110b6380aabfea80", body);
            largeLatencies.add(Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
            assertThat(response.status()).as(response.text()).isEqualTo(200);
            assertThat(nodes.get((round + 1) % 3)
                            .gateway()
                            .scrapePushed()
                            .text()
                            .lines()
                            .filter(line -> line.startsWith("flink_")))
                    .hasSize((int)
                            body.lines().filter(line -> !line.startsWith("#")).count())
                    .allMatch(line -> line.endsWith("} " + (largeLatencies.size() - 1)));
            Awaitility.await("the next report is due")
                    .atMost(INTERVAL.multipliedBy(2))
                    .until(() -> System.nanoTime() - startNanos > INTERVAL.toNanos());
        }
        isStopping = true;

        List<Long> latencies = smallPushes.get().stream().sorted().toList();
        run.logNote("large pushes in ms: " + largeLatencies + "; " + latencies.size() + " small ones, median "
                + latencies.get(latencies.size() / 2) + " ms, slowest " + latencies.get(latencies.size() - 1) + " ms");
        assertThat(cluster.leader().name()).isEqualTo(leader);
        ClusterNode killed = nodes.get(0);
        killed.kill();
        killed.start();
        cluster.awaitAllReady();
        cluster.cli().runChecked("verify");
    }

    @Test
    void rejectsPushTooLargeForMemberWithSmallestHeap(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().program(Program.withHeap("512m")).start();
        ClusterNode old = cluster.node("n3");
        assertThat(old.process().stop()).isZero();
        cluster.replaceProgram(old, Program.withHeap("51m")).start();
        cluster.awaitAllReady();
        cluster.cli().runChecked("leader", "transfer", "n3");

        Response response = cluster.node("n1").gateway().push("/job/flink", buildFlinkBody(1));

        assertThat(response.status()).isEqualTo(503);
        assertThat(response.text()).contains("the member with the least memory");
        assertThat(cluster.node("n3").gateway().push("/job/small", "m 1\n").status())
                .isEqualTo(200);
    }

    /** Sends small pushes until stopped, and returns their latencies in milliseconds. */
    private List<Long> sendSmallPushes(List<ClusterNode> nodes) {
        List<Long> latencies = new ArrayList<>();
        Awaitility.await("the large pushes have ended")
                .atMost(Duration.ofMinutes(10))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(50))
                .until(() -> {
                    long startNanos = System.nanoTime();
                    Response response = nodes.get(latencies.size() % 3)
                            .gateway()
                            .push("/job/small", "m " + latencies.size() + "\n");
                    assertThat(response.status()).as(response.text()).isEqualTo(200);
                    latencies.add(
                            Duration.ofNanos(System.nanoTime() - startNanos).toMillis());
                    return isStopping;
                });
        return latencies;
    }

    private static String buildFlinkBody(int value) {
        StringBuilder body = new StringBuilder(BODY_BYTES + (1 << 20));
        for (int metric = 0; metric < METRICS; metric++) {
            String name = "flink_taskmanager_job_task_operator_metric" + metric;
            body.append("# TYPE ").append(name).append(" gauge\n");
            for (int subtask = 0; body.length() < (long) BODY_BYTES * (metric + 1) / METRICS; subtask++) {
                body.append(name)
                        .append(
                                "{job_id=\"e68ca7f851a96a1fa30dc1523a4e15d6\",task_id=\"cbc357ccb763df2852fee8c4fc7d55f2\",")
                        .append("task_attempt_id=\"245c40685bb8e4fdacaa2907737a564c_cbc357ccb763df2852fee8c4fc7d55f2_")
                        .append(subtask)
                        .append(
                                "_0\",host=\"worker_1\",operator_id=\"570f707193e0fe32f4d86d067aba243b\",operator_name=\"count\",")
                        .append(
                                "task_name=\"Source:_Sequence_Source____count____Sink:_Writer\",task_attempt_num=\"0\",job_name=\"etl\",")
                        .append("tm_id=\"ea591b58_c598_48bb_a589_3ea3752c2339\",subtask_index=\"")
                        .append(subtask)
                        .append("\",} ")
                        .append(value)
                        .append(".0\n");
            }
        }
        return body.toString();
    }
}
