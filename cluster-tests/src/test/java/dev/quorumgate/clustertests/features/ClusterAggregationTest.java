package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientSettings;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.history.IncrementLoad;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: aggregated counters are exact through failures, and Prometheus computes the true increase. */
@ClusterTest
@Tag("long")
class ClusterAggregationTest {
    private static final String RULES = "rules: [{match: '{}', aggregate: true}]";
    private static final int PUSHES_PER_PHASE = 400;

    private enum Fault {
        KILL_LEADER,
        STEP_DOWN,
        SNAPSHOT_AND_KILL_ALL,
        REPLACE_MEMBER
    }

    @Test
    void totalIsExactAfterEachFault(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--raft.snapshot-entries=200").start();
        cluster.cli().applyRules(RULES);
        Prometheus prometheus =
                Prometheus.start(run, cluster.node("n1").address().http(), "pushed");
        cluster.leader().gateway().push("/job/functions", "# TYPE calls_total counter\ncalls_total 0\n");
        awaitValue(prometheus, 0);
        long total = 0;
        long deduplicated = 0;

        for (Fault fault : Fault.values()) {
            try (IncrementLoad load = new IncrementLoad(
                    () -> cluster.allNodes().stream().map(ClusterNode::gateway).toList())) {
                load.awaitMorePushes(PUSHES_PER_PHASE);
                inject(fault, cluster);
                cluster.startAll();
                cluster.awaitAllReady();
                load.awaitMorePushes(PUSHES_PER_PHASE);
                total += load.finish();
                deduplicated += load.deduplicatedRetries();
            }
            assertThat(cluster.awaitEqualStates().text())
                    .as("after %s", fault)
                    .contains(IncrementLoad.SERIES + " " + total + "\n");
        }

        awaitValue(prometheus, total);
        System.out.println(total + " increments, " + deduplicated + " recognized retries");
        assertThat(deduplicated).isPositive();
        assertThat(prometheus.queryValue("resets(calls_total[1h])")).isZero();
        assertThat(prometheus.queryValue(buildIncreaseQuery(prometheus, "calls_total", "calls_total")))
                .isCloseTo((double) total, within(1.0));
    }

    @Test
    void aggregatesPushesFromOfficialClients(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        cluster.cli().applyRules(RULES);
        ClusterNode node = cluster.leader();
        ClientSettings access = ClientSettings.ofPlainHttp(node.gateway().url());
        pushWithEachClient(access);
        Prometheus prometheus =
                Prometheus.start(run, node.address().http(), "pushed", "--enable-feature=native-histograms");
        prometheus.awaitAllTargetsUp();

        pushWithEachClient(access);
        pushWithEachClient(access);
        prometheus.awaitScrapes(2);

        Map<String, Integer> increases = Map.of(
                "py_records_total",
                6,
                "node_requests_total",
                6,
                "go_records_total",
                6,
                "java_records_total",
                6,
                "py_size_bytes_bucket{le=~\"100(.0)?\"}",
                2,
                "node_size_bucket{le=~\"100(.0)?\"}",
                2,
                "go_size_bytes_bucket{le=~\"100(.0)?\"}",
                2,
                "py_duration_seconds_sum",
                12);
        increases.forEach(
                (series, expected) -> assertThat(prometheus.queryValue(buildIncreaseQuery(prometheus, series, series)))
                        .as(series)
                        .isCloseTo(expected, within(0.01)));
        assertThat(prometheus.queryValue("histogram_count("
                        + buildIncreaseQuery(prometheus, "java_native_bytes", "java_records_total") + ")"))
                .isCloseTo(6, within(0.01));
    }

    @Test
    void totalsMatchReferenceModelInEachScrapeFormat(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--raft.snapshot-entries=50").start();
        cluster.cli()
                .applyRules("rules: [{match: '{}', aggregate: true, drop_labels: session, expire_series_after: 1h}]");
        ClusterNode node = cluster.leader();
        Random random = new Random(1);
        Map<String, Double> model = new TreeMap<>();
        for (int i = 0; i < 200; i++) {
            String page = String.valueOf(random.nextInt(60));
            String labels = "page=\"" + page + "\",session=\"" + i + "\"" + (random.nextBoolean() ? ",code=\"\"" : "");
            int count = random.nextInt(9);
            boolean isFaulty = random.nextInt(10) == 0;
            String body = (random.nextBoolean() ? "# TYPE h histogram\n" : "")
                    + "c_total{#} N\nh_bucket{#,le=\"1\"} L\nh_bucket{#,le=\"+Inf\"} N\nh_sum{#} N\n"
                            .replace("#", labels)
                            .replace("N", "" + count)
                            .replace("L", "" + (isFaulty ? count + 1 : count));
            assertThat(node.gateway().push("/job/pages", body).status()).isEqualTo(isFaulty ? 400 : 200);
            if (!isFaulty) {
                model.merge(page, (double) count, Double::sum);
            }
        }
        node.kill();
        cluster.startAll();
        cluster.awaitAllReady();

        for (String protocol : List.of("PrometheusText0.0.4", "OpenMetricsText1.0.0", "PrometheusProto")) {
            Prometheus prometheus =
                    Prometheus.startWithProtocol(run, node.address().http(), protocol);
            prometheus.awaitAllTargetsUp();
            for (String series : List.of("c_total", "h_count", "h_sum", "h_bucket{le!=\"+Inf\"}")) {
                assertThat(prometheus.query(series).stream()
                                .collect(Collectors.toMap(
                                        each -> each.labels().get("page"),
                                        each -> each.samples().get(0).value())))
                        .as("%s in %s", series, protocol)
                        .isEqualTo(model);
            }
        }
    }

    @Test
    void seriesExpireOnAllNodesAndRetriedCliPushCountsOnce(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        cluster.cli().applyRules("rules: [{match: '{}', aggregate: true, expire_series_after: 10s}]");
        Gateway gateway = cluster.followers().get(0).gateway();
        gateway.push("/job/pages", "views_total{release=\"1.0\"} 1\n");
        AtomicInteger pushes = new AtomicInteger();

        Await.until("the old release has expired", () -> {
            assertThat(gateway.push("/job/pages", "views_total{release=\"1.1\"} 1\n")
                            .status())
                    .isEqualTo(200);
            pushes.incrementAndGet();
            return !gateway.get("/metrics").text().contains("release=\"1.0\"");
        });

        assertThat(cluster.awaitEqualStates().text()).contains("release=\"1.1\"} " + pushes + "\n");
        ClusterNode leader = cluster.leader();
        assertThat(leader.gateway()
                        .nodeMetrics()
                        .value("quorumgate_series_expired_total{instance=\"" + leader.name() + "\"}"))
                .isEqualTo(1);
        cluster.cli().applyRules(RULES);
        Path file = Files.writeString(run.directory("push").resolve("runs.prom"), "runs_total 1\n");
        for (String key : List.of("a", "a", "b")) {
            cluster.cli().runChecked("push", file.toString(), "--job", "cli", "--idempotency-key", key);
        }
        assertThat(cluster.awaitEqualStates().text()).contains("runs_total{instance=\"\",job=\"cli\"} 2\n");
    }

    private static void inject(Fault fault, TestCluster cluster) throws Exception {
        switch (fault) {
            case KILL_LEADER -> cluster.leader().kill();
            case STEP_DOWN -> cluster.cli().runChecked("leader", "step-down");
            case SNAPSHOT_AND_KILL_ALL -> {
                cluster.cli().runChecked("snapshot", "create");
                for (ClusterNode node : cluster.allNodes()) {
                    node.kill();
                }
            }
            case REPLACE_MEMBER -> {
                ClusterNode old = cluster.node("n3");
                old.kill();
                cluster.unregister(old);
                ClusterNode replacement = cluster.addJoiningNode("n4");
                replacement.start();
                cluster.cli()
                        .runChecked(
                                "member", "replace", "n3", replacement.address().toMemberSpec("n4"), "--wait=60s");
                assertThat(cluster.allNodes().stream().flatMap(node -> node.log().lines().stream()))
                        .anyMatch(line ->
                                line.contains("action=members user=(anonymous) source=") && line.contains("127.0.0.1"));
            }
        }
    }

    private static void pushWithEachClient(ClientSettings access) throws Exception {
        assertThat(List.of(
                        ClientTools.runPythonClient("python-new", access, "push"),
                        ClientTools.runNodeJsClient(access, "push"),
                        ClientTools.runGoClient(access, "protobuf", "push"),
                        ClientTools.runJavaClient("exporter", "Exporter", access, "PROMETHEUS_PROTOBUF", "push")))
                .allMatch(Shell.Result::succeeded);
    }

    private static void awaitValue(Prometheus prometheus, long value) {
        Await.until(
                "Prometheus has seen " + value,
                () -> !prometheus.query("calls_total == " + value).isEmpty());
    }

    /**
     * Builds an {@code increase} query whose range spans exactly the samples of {@code rangeSeries}, so that Prometheus
     * does not extrapolate.
     */
    private static String buildIncreaseQuery(Prometheus prometheus, String series, String rangeSeries) {
        List<Prometheus.Sample> samples =
                prometheus.queryHistory(rangeSeries).get(0).samples();
        long last = samples.get(samples.size() - 1).millis();
        return "increase(" + series + "[" + (last - samples.get(0).millis() + 1) + "ms] @ "
                + BigDecimal.valueOf(last, 3) + ")";
    }
}
