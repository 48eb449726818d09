package dev.quorumgate.clustertests.compatibility;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Sample;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Series;
import dev.quorumgate.clustertests.harness.proxy.LoadBalancer;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: a Prometheus that is configured for a Pushgateway can scrape a different node each time, and its series have
 * neither gaps nor resets.
 *
 * <p>Method: a real Prometheus 3 scrapes through a load balancer that switches between nodes, while a counter increases
 * and the scraped node is killed. Each sample is compared with the pushes acknowledged by then.
 */
@ClusterTest
class PrometheusTest {
    private static final String COUNTER = "work_done_total";
    private static final String PUSHED_ONLY = "pushed";
    private static final String ALL = "";
    private static final String PROTOBUF =
            "application/vnd.google.protobuf; proto=io.prometheus.client.MetricFamily; encoding=delimited";
    private static final int SCRAPES_EACH_PHASE = 3;

    /** Killing a node may fail the scrape in flight, and a second scrape may time out during the leader election. */
    private static final int SCRAPES_LOST_PER_KILL = 2;

    /**
     * To save space, Prometheus stores a scrape under its scheduled time if the scrape started at most this much later.
     */
    private static final long TIMESTAMP_TOLERANCE_MILLIS = 2;

    private static final String ALL_TYPES = """
            # HELP batch_last_success_timestamp_seconds When it last succeeded.
            # TYPE batch_last_success_timestamp_seconds gauge
            batch_last_success_timestamp_seconds 1.5e9
            # HELP batch_records_total Records read, by kind.
            # TYPE batch_records_total counter
            batch_records_total{kind="a\\"b\\\\c\\nd"} 3
            batch_records_total{kind="Zürich"} +Inf
            # HELP batch_duration_seconds How long it took.
            # TYPE batch_duration_seconds histogram
            batch_duration_seconds_bucket{le="1"} 10
            batch_duration_seconds_bucket{le="2"} 30
            batch_duration_seconds_bucket{le="+Inf"} 40
            batch_duration_seconds_sum 70
            batch_duration_seconds_count 40
            # HELP batch_size_bytes Sizes of files.
            # TYPE batch_size_bytes summary
            batch_size_bytes{quantile="0.5"} 7
            batch_size_bytes_sum 21
            batch_size_bytes_count 3
            # HELP batch_temperature_celsius Of unknown type.
            batch_temperature_celsius NaN
            """;

    @Tag("long")
    @Test
    void switchingScrapedNodeCausesNoGapsOrCounterResets(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        LoadBalancer balancer = LoadBalancer.start(run, cluster.allNodes());
        CounterPusher pusher = CounterPusher.start(run, cluster.allNodes());
        Prometheus prometheus = Prometheus.start(run, balancer.address(), PUSHED_ONLY);

        for (ClusterNode node : cluster.allNodes()) {
            scrapeFrom(node, balancer, prometheus);
        }
        List<ClusterNode> victims = List.of(cluster.followers().get(0), cluster.leader());
        for (ClusterNode victim : victims) {
            pusher.sendTo(cluster.nodesExcept(victim));
            scrapeFrom(victim, balancer, prometheus);
            victim.kill();
            prometheus.awaitScrapes(SCRAPES_EACH_PHASE);
            Await.until("another node answers", () -> !balancer.lastResponder().equals(victim.name()));
            victim.start();
            TestCluster.awaitReady(victim);
        }
        pusher.stop();
        prometheus.awaitScrapes(2);

        assertThat(prometheus.queryValue(COUNTER)).isEqualTo((double) pusher.lastAckedValue());
        assertThat(prometheus.queryValue("resets(" + COUNTER + "[1h])")).isZero();
        assertThat(prometheus.queryValue("resets(push_time_seconds[1h])")).isZero();
        assertThat(prometheus.queryValue("changes(" + COUNTER + "[1h])"))
                .isGreaterThan(victims.size() * SCRAPES_EACH_PHASE);
        List<Sample> upSamples = prometheus.queryHistory("up").get(0).samples();
        long failedScrapes = upSamples.stream().filter(up -> up.value() == 0).count();
        run.logNote("%d scrapes, %d of them failed while %d nodes were killed"
                .formatted(upSamples.size(), failedScrapes, victims.size()));
        assertThat(failedScrapes)
                .as("scrapes that failed")
                .isLessThanOrEqualTo((long) victims.size() * SCRAPES_LOST_PER_KILL);
        Series counter = prometheus.queryHistory(COUNTER).get(0);
        assertThat(counter.labels()).isEqualTo(Map.of("__name__", COUNTER, "job", "batch"));
        assertThat(counter.samples().stream().map(Sample::millis))
                .as("times of samples: those of all scrapes that succeeded")
                .containsExactlyElementsOf(upSamples.stream()
                        .filter(up -> up.value() == 1)
                        .map(Sample::millis)
                        .toList());
        assertThat(counter.samples())
                .allSatisfy(sample -> assertThat(sample.value())
                        .as("at %d", sample.millis())
                        .isBetween(
                                (double) pusher.lastValueAckedBefore(sample.millis() - TIMESTAMP_TOLERANCE_MILLIS),
                                (double) pusher.lastAckedValue()));
    }

    @Test
    void storesAllMetricTypesWithPushedLabels(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        assertThat(gateway.push("/job/types/instance/host", ALL_TYPES).status()).isEqualTo(200);
        assertThat(gateway.push("/job/native", PROTOBUF, nativeHistogram()).status())
                .isEqualTo(200);

        Prometheus prometheus =
                Prometheus.start(run, cluster.leader().address().http(), ALL, "--enable-feature=native-histograms");
        prometheus.awaitAllTargetsUp();

        assertThat(prometheus.queryValue("batch_last_success_timestamp_seconds{job=\"types\",instance=\"host\"}"))
                .isEqualTo(1.5e9);
        assertThat(prometheus.query("batch_records_total").stream()
                        .collect(toMap(
                                each -> each.labels().get("kind"),
                                each -> each.samples().get(0).value())))
                .isEqualTo(Map.of("a\"b\\c\nd", 3.0, "Zürich", Double.POSITIVE_INFINITY));
        assertThat(prometheus.queryValue("histogram_quantile(0.5, batch_duration_seconds_bucket)"))
                .isEqualTo(1.5);
        assertThat(prometheus.queryValue("batch_size_bytes{quantile=\"0.5\"}")).isEqualTo(7);
        assertThat(prometheus.queryValue("batch_temperature_celsius")).isNaN();
        assertThat(prometheus.queryValue("histogram_count(work_seconds)")).isEqualTo(5);
        assertThat(prometheus.queryValue("histogram_sum(work_seconds)")).isEqualTo(9.5);
        assertThat(prometheus.query("work_seconds").get(0).labels())
                .isEqualTo(Map.of("__name__", "work_seconds", "job", "native"));
        // The node's own metrics are stored too, with the labels of the scrape target.
        assertThat(prometheus.query("quorumgate_raft_term").get(0).labels()).containsEntry("job", "gateway");
        for (String name : List.of(
                "pushgateway_http_push_duration_seconds_count",
                "quorumgate_raft_commit_seconds_count",
                "quorumgate_raft_elections_total",
                "quorumgate_raft_log_syncs_total",
                "quorumgate_raft_log_sync_p99_seconds",
                "quorumgate_scrapes_total",
                "quorumgate_store_withheld_families",
                "quorumgate_store_bytes")) {
            assertThat(prometheus.query(name)).as(name).isNotEmpty();
        }
    }

    @Test
    void storesClassicAndNativeHistogramsOfOneName(TestRun run) throws Exception {
        ClusterNode node =
                run.cluster().nodes(1).flags("--push.enable-utf8-names").start().leader();
        // Each letter is a series, classic or native. Names with a dot are escaped for this Prometheus.
        for (String kinds : List.of("c", "cnc", "n", "ncn")) {
            ByteArrayOutputStream body = new ByteArrayOutputStream();
            histograms("plain", "x", kinds).writeDelimitedTo(body);
            histograms("dotted.name", "x", kinds).writeDelimitedTo(body);
            histograms("dotted_label", "x.y", kinds).writeDelimitedTo(body);
            assertThat(node.gateway()
                            .push("/job/" + kinds, PROTOBUF, body.toByteArray())
                            .status())
                    .isEqualTo(200);
        }

        Prometheus prometheus =
                Prometheus.start(run, node.address().http(), PUSHED_ONLY, "--enable-feature=native-histograms");
        prometheus.awaitAllTargetsUp();

        for (String name : List.of("plain", "dotted.name", "dotted.label")) {
            assertThat(prometheus.queryValue("sum(histogram_count({__name__=~'" + name + "'}))"))
                    .as(name)
                    .isEqualTo(4 * 5);
            assertThat(prometheus.queryValue("sum({__name__=~'" + name + "_bucket',le='1.0'})"))
                    .as(name)
                    .isEqualTo(4 * 3);
        }
    }

    private static MetricFamily histograms(String name, String label, String kinds) {
        MetricFamily.Builder family = MetricFamily.newBuilder().setName(name).setType(MetricType.HISTOGRAM);
        for (int i = 0; i < kinds.length(); i++) {
            Metric.Builder metric = family.addMetricBuilder();
            metric.addLabelBuilder().setName(label).setValue("v" + i);
            Histogram.Builder histogram = metric.getHistogramBuilder().setSampleCount(5);
            if (kinds.charAt(i) == 'n') {
                histogram
                        .setSchema(0)
                        .addPositiveDelta(5)
                        .addPositiveSpanBuilder()
                        .setOffset(0)
                        .setLength(1);
            } else {
                histogram.addBucketBuilder().setUpperBound(1).setCumulativeCount(3);
            }
        }
        return family.build();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("collectors")
    void promtoolAcceptsScrape(String collector, String family, TestRun run) throws Exception {
        String promtool = ClientTools.fetchProgram("promtool").toString();
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        assertThat(gateway.push("/job/types", ALL_TYPES).status()).isEqualTo(200);
        assertThat(gateway.push("/job/failed", "m 1 1234\n").status()).isEqualTo(400);

        Response scrape = gateway.get("/metrics?collect%5B%5D=" + collector);

        assertThat(scrape.text()).contains("# TYPE " + family + " ");
        Shell.Result check = Shell.run(List.of(promtool, "check", "metrics"), Map.of(), scrape.text());
        assertThat(check.output()).isEmpty();
        assertThat(check.exitCode()).isZero();
    }

    static Stream<Arguments> collectors() {
        return Stream.of(
                Arguments.of("pushed", "batch_duration_seconds"), Arguments.of("node", "pushgateway_build_info"));
    }

    private static void scrapeFrom(ClusterNode node, LoadBalancer balancer, Prometheus prometheus) {
        balancer.prefer(node);
        Await.until(node + " is scraped", () -> balancer.lastResponder().equals(node.name()));
        prometheus.awaitScrapes(SCRAPES_EACH_PHASE);
    }

    private static byte[] nativeHistogram() throws Exception {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        MetricFamily.newBuilder()
                .setName("work_seconds")
                .setType(MetricType.HISTOGRAM)
                .addMetric(Metric.newBuilder()
                        .setHistogram(Histogram.newBuilder()
                                .setSampleCount(5)
                                .setSampleSum(9.5)
                                .setSchema(0)
                                .setZeroThreshold(0.001)
                                .setZeroCount(1)
                                .addPositiveSpan(
                                        BucketSpan.newBuilder().setOffset(0).setLength(2))
                                .addPositiveDelta(3)
                                .addPositiveDelta(-2)))
                .build()
                .writeDelimitedTo(body);
        return body.toByteArray();
    }

    /** A client that sequentially pushes an increasing counter, and records when each push was acknowledged. */
    private static final class CounterPusher {
        private final TreeMap<Long, Long> valuesByAckMillis = new TreeMap<>();
        private volatile List<ClusterNode> targets;
        private volatile boolean stopping;
        private final Thread thread = new Thread(this::run, "counter");

        private CounterPusher(List<ClusterNode> targets) {
            this.targets = targets;
        }

        /** Starts pushing, and waits until the first push is acknowledged. */
        static CounterPusher start(TestRun run, List<ClusterNode> targets) {
            CounterPusher pusher = new CounterPusher(targets);
            pusher.thread.start();
            run.addCleanup(pusher::stop);
            Await.until("a push is acknowledged", () -> pusher.lastAckedValue() > 0);
            return pusher;
        }

        /** Directs pushes to the given nodes, and waits until no push to any other node is in flight. */
        void sendTo(List<ClusterNode> nodes) {
            targets = nodes;
            long initialValue = lastAckedValue();
            Await.until("two more pushes are acknowledged", () -> lastAckedValue() >= initialValue + 2);
        }

        void stop() throws InterruptedException {
            stopping = true;
            thread.join();
        }

        synchronized long lastAckedValue() {
            return valuesByAckMillis.isEmpty()
                    ? 0
                    : valuesByAckMillis.lastEntry().getValue();
        }

        /**
         * Returns the last value acknowledged before {@code millis}, which is the minimum for a scrape that starts at
         * that time.
         */
        synchronized long lastValueAckedBefore(long millis) {
            Map.Entry<Long, Long> last = valuesByAckMillis.lowerEntry(millis);
            return last == null ? 0 : last.getValue();
        }

        private void run() {
            try {
                for (long value = 1; !stopping; value++) {
                    List<ClusterNode> nodes = targets;
                    ClusterNode node = nodes.get((int) (value % nodes.size()));
                    String body = "# HELP " + COUNTER + " Work done.\n# TYPE " + COUNTER + " counter\n" + COUNTER + " "
                            + value + "\n";
                    Response response = node.gateway().push("/job/batch", body);
                    // A failure stops this thread, so the test times out waiting for acknowledgements.
                    assertThat(response.status()).as(response.toString()).isEqualTo(200);
                    synchronized (this) {
                        valuesByAckMillis.put(System.currentTimeMillis(), value);
                    }
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
