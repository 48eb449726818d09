package dev.quorumgate.state.apply;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.gateway.scrape.ScrapeCache;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that when the gauge {@code batch.count} and the histogram {@code batch} are exported together, the response
 * names the rejected metric.
 */
class CollidingExportsTest {
    private static final ExportMetricsServiceRequest COLLIDING_EXPORT = TestExports.ofProcess(
            "p",
            TestExports.gauge("batch.count", 7),
            TestExports.histogram("batch", TestExports.DELTA, TestExports.histogramPoint(List.of(1.0), List.of(1, 2))));
    private static final String COUNT = "batch_count{instance=\"\",job=\"etl\"}";

    private final ExportReplica node = new ExportReplica(1 << 20);

    @Test
    void storesHistogramAndRejectsCollidingGauge() throws IOException {
        RefusedPoints refused = node.export(COLLIDING_EXPORT).refusedPoints();

        assertThat(refused.count()).isOne();
        assertThat(refused.toReason().text())
                .contains("\"batch_count\" collides with previously collected histogram named \"batch\"");
        assertThat(node.latestView().withheldCount()).isZero();
        assertThat(Samples.fromScrape(node.latestView(), new ScrapeCache(0))).containsEntry(COUNT, 2.0);
    }

    /**
     * Covers the case where the exported gauge assigns a type to the stored metric while the histogram is being checked
     * for name collisions.
     */
    @Test
    void rejectsHistogramCollidingWithStoredUntypedMetric() throws IOException {
        node.replica.run(TestRules.put(TestPushes.key("etl"), "batch_count 1\n"));

        RefusedPoints refused = node.export(COLLIDING_EXPORT).refusedPoints();

        assertThat(refused.count()).isOne();
        assertThat(refused.toReason().text())
                .contains("\"batch\" collides with previously collected metric named \"batch_count\"");
        assertThat(Samples.fromScrape(node.latestView(), new ScrapeCache(0))).containsEntry(COUNT, 7.0);
    }
}
