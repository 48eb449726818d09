package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Sample;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Series;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.collector.metrics.v1.MetricsServiceGrpc;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.net.URI;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: {@code docker/compose.yaml} starts a cluster that stays available while nodes are killed, drained and stopped.
 * {@link ClusterLifecycleTest} adds upgrades, replacements and alerts.
 *
 * <p>Method: run the compose file's services, including a real HAProxy, nginx and Prometheus with the shipped
 * configurations, under load from clients that never retry.
 */
@ClusterTest
class ComposeTest {
    private static final int PUSHES_EACH_PHASE = 80;
    private static final int SCRAPES_EACH_PHASE = 4;
    private static final String PUSHED_METRIC = "load_value";
    private static final int EXPORTS_EACH_PHASE = 6;
    private static final String EXPORTED_METRIC = "runs_total";

    @Tag("long")
    @Test
    void pushesAndScrapesSurviveNodeLossBehindHaProxy(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.start(run);
        TestCluster cluster = compose.cluster();
        Gateway balancer = compose.startHaProxy();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(balancer);
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        Prometheus prometheus = compose.startPrometheus();
        prometheus.awaitScrapes(SCRAPES_EACH_PHASE);

        String grpc = URI.create(balancer.url()).getAuthority();
        exportOverGrpc(grpc);

        killAndRestart(cluster.followers().get(0), load, grpc);
        killAndRestart(cluster.leader(), load, grpc);
        drainStopAndRestart(compose, cluster.leader(), load);
        prometheus.awaitScrapes(SCRAPES_EACH_PHASE);

        scenario.stopAndVerify();
        assertThat(prometheus.queryValue("count(up{job=\"quorumgate\"})")).isEqualTo(3);
        assertThat(prometheus.query("quorumgate_raft_has_leader"))
                .extracting(series -> series.labels().get("instance"))
                .containsExactlyInAnyOrder("n1", "n2", "n3");
        assertNoGapAndNoReset(run, prometheus);
        assertThat(prometheus.queryHistory(EXPORTED_METRIC).get(0).samples())
                .extracting(Sample::value)
                .as("a zero before the first increment, and each export once")
                .startsWith(0.0)
                .endsWith(3.0 * EXPORTS_EACH_PHASE);
        // Clients other than the balancer and Prometheus also scraped nodes that briefly had no quorum.
        assertThat(prometheus.alertsFiredSince(0))
                .allSatisfy(alert -> assertThat(alert).startsWith("QuorumgateScrapesFail{"));
    }

    @Test
    @Tag("long")
    void requestsSurviveNodeLossBehindNginx(TestRun run) throws Exception {
        ComposedCluster compose = ComposedCluster.start(run);
        TestCluster cluster = compose.cluster();
        Scenario scenario = Scenario.start(run, cluster);
        Gateway balancer = compose.startNginx();
        PushLoad load = scenario.startLoad(balancer);
        load.awaitMorePushes(PUSHES_EACH_PHASE);

        ClusterNode killed = cluster.leader();
        killed.kill();
        exportOverGrpc(URI.create(balancer.url()).getHost() + ":4317");
        assertThat(balancer.scrapePushed().text())
                .containsPattern("(?m)^" + EXPORTED_METRIC + "\\{.*} " + EXPORTS_EACH_PHASE + "$");
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        for (int i = 0; i < 2 * cluster.allNodes().size(); i++) {
            assertThat(balancer.get("/api/v1/metrics").status()).isEqualTo(200);
        }
        startAndAwaitPushes(killed, load);
        drainStopAndRestart(compose, cluster.leader(), load);

        scenario.stopAndVerify();
    }

    /**
     * Sends OTLP exports that each add 1 to a counter, without retries. The balancer distributes them round-robin over
     * the nodes.
     */
    private static void exportOverGrpc(String address) {
        ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .disableRetry()
                .build();
        try {
            for (int i = 0; i < EXPORTS_EACH_PHASE; i++) {
                assertThat(MetricsServiceGrpc.newBlockingStub(channel)
                                .withDeadlineAfter(1, TimeUnit.MINUTES)
                                .export(buildIncrementExport())
                                .hasPartialSuccess())
                        .isFalse();
            }
        } finally {
            channel.shutdownNow();
        }
    }

    private static ExportMetricsServiceRequest buildIncrementExport() {
        long now = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());
        ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
        ResourceMetrics.Builder resource = request.addResourceMetricsBuilder();
        resource.getResourceBuilder()
                .addAttributesBuilder()
                .setKey("service.name")
                .getValueBuilder()
                .setStringValue("short");
        resource.addScopeMetricsBuilder()
                .addMetricsBuilder()
                .setName("runs")
                .getSumBuilder()
                .setIsMonotonic(true)
                .setAggregationTemporality(AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA)
                .addDataPointsBuilder()
                .setStartTimeUnixNano(now - 1)
                .setTimeUnixNano(now)
                .setAsInt(1);
        return request.build();
    }

    private static void killAndRestart(ClusterNode node, PushLoad load, String grpc) throws Exception {
        node.kill();
        exportOverGrpc(grpc);
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        startAndAwaitPushes(node, load);
    }

    private static void drainStopAndRestart(ComposedCluster compose, ClusterNode node, PushLoad load) throws Exception {
        compose.execChecked("drain", node.name());
        assertThat(node.process().stop()).isZero();
        load.awaitMorePushes(PUSHES_EACH_PHASE);
        startAndAwaitPushes(node, load);
    }

    private static void startAndAwaitPushes(ClusterNode node, PushLoad load) throws Exception {
        node.start();
        TestCluster.awaitReady(node);
        load.awaitMorePushes(PUSHES_EACH_PHASE);
    }

    private static void assertNoGapAndNoReset(TestRun run, Prometheus prometheus) {
        List<Sample> scrapes =
                prometheus.queryHistory("up{job=\"pushed\"}").get(0).samples();
        run.logNote(scrapes.size() + " scrapes through HAProxy");
        assertThat(scrapes).allSatisfy(scrape -> assertThat(scrape.value()).isEqualTo(1));
        assertThat(prometheus.queryValue("sum(resets(" + PUSHED_METRIC + "[1h]))"))
                .isZero();
        List<Long> times = scrapes.stream().map(Sample::millis).toList();
        long last = times.get(times.size() - 1);
        for (Series series : prometheus.queryHistory(PUSHED_METRIC)) {
            // Ignore the samples of any scrape that ran between the two queries.
            assertThat(series.samples().stream().map(Sample::millis).filter(time -> time <= last))
                    .as("%s: a sample of each scrape", series.labels())
                    .containsExactlyElementsOf(times);
        }
    }
}
