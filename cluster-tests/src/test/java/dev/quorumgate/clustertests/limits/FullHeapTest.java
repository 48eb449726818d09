package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node can serve all data that it has acknowledged, and reads do not cause pushes to be rejected.
 *
 * <p>Method: a small heap is filled with random data until the first 507. {@code -Dshapes.seed=11} runs only the given
 * seed.
 */
@ClusterTest
@Tag("long")
class FullHeapTest {
    /** Selects a small heap and the launcher's garbage collector. {@code _JAVA_OPTIONS} overrides the command line. */
    private static final String SMALL_HEAP = "_JAVA_OPTIONS=-Xmx96m -XX:-UseSerialGC -XX:+UseG1GC";

    private static final int HALF_A_HEAP_GROUPS = 360;

    static LongStream seeds() {
        Long seed = Long.getLong("shapes.seed");
        return seed == null ? LongStream.range(0, DataShapes.Shape.values().length) : LongStream.of(seed);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void allReadsSucceedWithFullHeap(long seed, TestRun run) throws Exception {
        TestCluster cluster = startSmallHeapNode(run);
        ClusterNode node = cluster.node("n1");
        DataShapes data = new DataShapes(seed);
        Response response = data.pushNext(node.gateway());
        while (response.status() == 200) {
            response = data.pushNext(node.gateway());
        }
        run.logNote("seed " + seed + ": " + data.seriesCount() + " series, mainly " + data.mainShape());
        assertThat(response.status()).as(response.text()).isEqualTo(507);
        ReadWorkload reads = new ReadWorkload(node.gateway());

        reads.scrapeInAllFormats();
        assertThat(reads.countScrapedSeries()).isEqualTo(data.seriesCount());
        reads.readApiAndWebUi(data.jobOfLargestGroup());
        node.kill(); // before the backup, so that startup replays the log
        node.start();
        TestCluster.awaitReady(node);
        ReadWorkload.runReadCommands(
                cluster.cli(), data.jobOfLargestGroup(), run.directory("backup").resolve("full.qgb"));
        node.kill();
        node.start();
        TestCluster.awaitReady(node);

        assertThat(reads.countScrapedSeries()).isEqualTo(data.seriesCount());
        assertCommandsWork(cluster, data.jobOfLargestGroup());
    }

    /** Either push fits into the empty heap, but parsing the second one does not fit beside the first. */
    @Test
    void largePushDoesNotBorrowMemoryOfStoredGroups(TestRun run) throws Exception {
        ClusterNode node = startSmallHeapNode(run).node("n1");
        List<Integer> statuses = new ArrayList<>();
        for (String prefix : List.of("a", "b", "c", "d")) {
            String body = IntStream.range(0, 90_000)
                    .mapToObj(i -> prefix + Integer.toString(i, 36) + " 1\n")
                    .collect(Collectors.joining());
            statuses.add(node.gateway().push("/job/" + prefix, body).status());
        }

        assertThat(statuses).startsWith(200).endsWith(507).containsOnly(200, 507);
        assertThat(node.isRunning()).isTrue();
    }

    /**
     * If {@code run_labels} omits a per-run label, each old run becomes an overdue check, and the job page lists
     * thousands of checks.
     */
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void servesJobWhoseOverdueChecksFillHeap(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .commandPrefix("n1", List.of("env", SMALL_HEAP.replace("96m", "64m")))
                .start();
        Gateway gateway = cluster.node("n1").gateway();
        cluster.cli().applyRules("rules: [{match: '{}', expected_every: 1s, grace: 1s, run_labels: []}]");
        Response response = gateway.push("/job/dag", "rows 1\n");
        for (int id = 0; response.status() == 200; id++) {
            response = pushTasks(gateway, id);
        }
        assertThat(response.status()).as(response.text()).isEqualTo(507);

        ReadWorkload reads = new ReadWorkload(gateway);
        reads.readConcurrently(6, List.of("/job?name=dag", "/api/v2/jobs?job=dag", "/", "/metrics"));
        reads.readApiAndWebUi("dag");

        assertThat(gateway.get("/api/v2/jobs?job=dag").text()).contains("\"state\":\"overdue\"");
    }

    private static Response pushTasks(Gateway gateway, int runId) throws Exception {
        String push = """
                {"labels": {"job": "dag", "task": "t%d", "run_id": "%d"}, "method": "PUT", "body": "rows 1\\n"}""";
        return gateway.post(
                "/api/v2/push",
                "application/json",
                IntStream.range(0, 200)
                        .mapToObj(task -> push.formatted(task, runId))
                        .collect(Collectors.joining(",", "{\"pushes\": [", "]}")));
    }

    /**
     * Asserts that a rule change, a deletion and a wipe succeed on a full heap. {@code RandomWorkloadTest} in the
     * {@code node} module measures the work per log entry for these commands.
     */
    private static void assertCommandsWork(TestCluster cluster, String job) throws Exception {
        Gateway gateway = cluster.node("n1").gateway();
        cluster.cli()
                .applyRules(IntStream.range(0, 100)
                        .mapToObj(i -> "- {match: '{job=~\".*" + i + "\"}', max_series: 100000000}\n")
                        .collect(Collectors.joining("", "rules:\n", "")));
        cluster.cli().runChecked("group", "delete", "--yes", "--match={job=~\"" + job + "|small1.*|job-1.*\"}");
        assertThat(gateway.send("PUT", "/api/v1/admin/wipe", "").status()).isEqualTo(202);

        assertThat(new ReadWorkload(gateway).countScrapedSeries()).isZero();
        Await.until(
                "pushes are accepted again",
                () -> gateway.push("/job/again", "m 1\n").status() == 200);
        assertThat(cluster.node("n1").isRunning()).isTrue();
    }

    /**
     * The old and new state views do not fit into the smaller heap together, and a stalled scrape retains the old view.
     * The larger heap shows that the node aborts the scrape before memory runs low, because a snapshot can fill the
     * heap faster than the node can detect.
     */
    @ParameterizedTest(name = "{0} MiB")
    @ValueSource(ints = {96, 384})
    void followerWithFullHeapInstallsSnapshot(int heapMebibytes, TestRun run) throws Exception {
        TestCluster.Builder builder = run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT);
        // Only one follower gets the small heap, and only later: a full heap would make the cluster reject the pushes.
        Path options = Files.writeString(run.directory("jvm").resolve("options"), "");
        List.of("n1", "n2", "n3")
                .forEach(name ->
                        builder.commandPrefix(name, List.of("env", "_JAVA_OPTIONS=-XX:VMOptionsFile=" + options)));
        TestCluster cluster = builder.start();
        Gateway leader = cluster.leader().gateway();
        ClusterNode follower = cluster.followers().get(0);
        pushAllGroups(leader, 0);
        assertThat(follower.process().stop()).isZero();
        List<ClusterNode> others = cluster.runningNodes();
        Files.writeString(options, "-Xmx" + heapMebibytes + "m -XX:-UseSerialGC -XX:+UseG1GC");
        follower.start();
        TestCluster.awaitReady(follower);
        ReadWorkload reads = new ReadWorkload(follower.gateway());
        InputStream stalled = reads.openResponse(ReadWorkload.PUSHED_METRICS_PATH, ReadWorkload.TEXT, "identity");
        follower.process().pause();

        for (int value = 1; value <= 2; value++) {
            pushAllGroups(leader, value);
            for (ClusterNode node : others) {
                Cli.of(run, List.of(node.address().admin())).runChecked("snapshot", "create", node.name());
            }
        }
        follower.process().resume();
        TestCluster.awaitReady(follower);

        follower.log().awaitMessage("installed a snapshot");
        assertThat(reads.countScrapedSeries()).isEqualTo(new ReadWorkload(leader).countScrapedSeries());
        assertThatThrownBy(() -> ReadWorkload.checksum(stalled)).isInstanceOf(IOException.class);
    }

    /** The old and the new values of the groups do not fit into the heap together. */
    @Test
    void stalledScrapesDoNotCauseRejectedPushes(TestRun run) throws Exception {
        TestCluster cluster = startSmallHeapNode(run);
        Gateway gateway = cluster.node("n1").gateway();
        ReadWorkload reads = new ReadWorkload(gateway);
        pushAllGroups(gateway, 0);
        long before = ReadWorkload.checksum(
                reads.openResponse(ReadWorkload.PUSHED_METRICS_PATH, ReadWorkload.TEXT, "identity"));

        InputStream slowScrape = reads.openResponse(ReadWorkload.PUSHED_METRICS_PATH, ReadWorkload.TEXT, "identity");
        InputStream staleScrape = reads.openResponse(ReadWorkload.PUSHED_METRICS_PATH, ReadWorkload.TEXT, "identity");
        assertThat(gateway.push("/job/big0", "m 1\n").status()).isEqualTo(200);
        assertThat(ReadWorkload.checksum(slowScrape)).isEqualTo(before);
        cluster.cli().runChecked("verify"); // also retains a state view
        pushAllGroups(gateway, 1);
        pushAllGroups(gateway, 2);

        assertThatThrownBy(() -> ReadWorkload.checksum(staleScrape)).isInstanceOf(IOException.class);
        assertThat(cluster.node("n1").log().contains("NOMEMORY")).isFalse();
    }

    private static TestCluster startSmallHeapNode(TestRun run) throws Exception {
        return run.cluster()
                .nodes(1)
                .flags(DataShapes.UTF8_NAMES_FLAG, "--web.enable-admin-api")
                .commandPrefix("n1", List.of("env", SMALL_HEAP))
                .start();
    }

    private static void pushAllGroups(Gateway gateway, int value) throws Exception {
        String body = IntStream.range(0, 2000)
                .mapToObj(i -> "requests_total{path=\"/p/" + i + "\",code=\"200\"} " + value + "\n")
                .collect(Collectors.joining());
        for (int group = 0; group < HALF_A_HEAP_GROUPS; group++) {
            Response response = gateway.push("/job/big" + group, body);
            assertThat(response.status()).as(response.text()).isEqualTo(200);
        }
    }
}
