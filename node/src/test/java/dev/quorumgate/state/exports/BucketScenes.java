package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;

import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.apply.BoundaryOffsets;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Boundary scenarios for histogram totals whose OTLP senders change their buckets. {@code RecordFormats} records their
 * logs as compatibility fixtures; they are not regular tests.
 */
class BucketScenes {
    private final ExportingJob etl = new ExportingJob();

    @BoundaryOffsets
    void staleBucketIsHiddenFromScrapeThenRemoved(int offset) {
        exportClassicHistogram(Duration.ZERO, 5);
        exportClassicHistogram(Duration.ofSeconds(1), 4);
        exportClassicHistogram(Duration.ofHours(1).plusNanos(offset), 4);
        exportClassicHistogram(Duration.ofDays(30).minusHours(1), 4);
        exportClassicHistogram(Duration.ofSeconds(1), 5);
    }

    @BoundaryOffsets
    void resolutionResetWaitsOneHour(int offset) {
        exportLowThenHighResolution();
        exportExponential(Duration.ofHours(1).plusNanos(offset), 3);
    }

    @BoundaryOffsets
    void resolutionResetWaitsForGapBetweenExports(int offset) {
        exportLowThenHighResolution();
        exportExponential(Duration.ofMinutes(59), 3);
        exportExponential(Duration.ofMinutes(2).plusNanos(offset), 3);
    }

    @Test
    void resolutionResetWaitsAtMostSixHours() {
        exportLowThenHighResolution();
        for (int i = 0; i < 199; i++) {
            exportExponential(Duration.ofSeconds(108), 3);
        }
        exportExponential(Duration.ofSeconds(108).minusNanos(1), 3);
        exportExponential(Duration.ofNanos(1), 3);
        exportExponential(Duration.ofNanos(1), 3);
    }

    @Test
    void addsClassicHistogramToTotalWithManyNativeBuckets() {
        ExponentialHistogramDataPoint.Builder wide =
                exponentialPoint(List.of()).setScale(3).setCount(310);
        wide.getPositiveBuilder().addAllBucketCounts(Collections.nCopies(310, 1L));
        etl.exportNewRun(exponentialHistogram("step", DELTA, wide));
        exportClassicHistogram(Duration.ofSeconds(1), 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"le=1", "quantile=1"})
    void exportsSummaryAndHistogramWithLeOrQuantileAttribute(String label) {
        Metric.Builder summary = ExportingJob.summary("step");
        summary.getSummaryBuilder().getDataPointsBuilder(0).addAllAttributes(TestExports.attributes(label));
        etl.exportNewRun(summary);
        etl.exportNewRun(histogram(
                "step", DELTA, histogramPoint(List.of(), List.of(3)).addAllAttributes(TestExports.attributes(label))));
        exportClassicHistogram(Duration.ofSeconds(1), 5);
    }

    private void exportLowThenHighResolution() {
        exportExponential(Duration.ZERO, 1, 2_000_000_000);
        exportExponential(Duration.ofSeconds(1), 3);
    }

    private void exportExponential(Duration delay, Integer... values) {
        export(delay, exponentialHistogram("step", DELTA, exponentialPoint(List.of(values))));
    }

    private void exportClassicHistogram(Duration delay, double bound) {
        export(delay, histogram("step", DELTA, histogramPoint(List.of(bound), List.of(3))));
    }

    private void export(Duration delay, Metric.Builder metric) {
        long start = TestExports.START + etl.node.replica.log().size();
        etl.node.replica.advanceTime(delay);
        etl.export("id=p", start, start + 1, metric);
    }
}
