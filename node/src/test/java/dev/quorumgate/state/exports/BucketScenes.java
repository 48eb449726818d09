package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.buckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponential;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialBuckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;

import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.apply.AroundTheLimit;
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

    @AroundTheLimit
    void aBucketLeavesTheScrapeAndThenTheStore(int off) {
        classic(Duration.ZERO, 5);
        classic(Duration.ofSeconds(1), 4);
        classic(Duration.ofHours(1).plusNanos(off), 4);
        classic(Duration.ofDays(30).minusHours(1), 4);
        classic(Duration.ofSeconds(1), 5);
    }

    @AroundTheLimit
    void aResetWaitsForAnHour(int off) {
        becomeFine();
        observe(Duration.ofHours(1).plusNanos(off), 3);
    }

    @AroundTheLimit
    void aResetWaitsForAPause(int off) {
        becomeFine();
        observe(Duration.ofMinutes(59), 3);
        observe(Duration.ofMinutes(2).plusNanos(off), 3);
    }

    @Test
    void aResetWaitsForSixHoursAtMost() {
        becomeFine();
        for (int i = 0; i < 199; i++) {
            observe(Duration.ofSeconds(108), 3);
        }
        observe(Duration.ofSeconds(108).minusNanos(1), 3);
        observe(Duration.ofNanos(1), 3);
        observe(Duration.ofNanos(1), 3);
    }

    @Test
    void manyNativeBucketsAreConverted() {
        ExponentialHistogramDataPoint.Builder wide =
                exponentialBuckets(List.of()).setScale(3).setCount(310);
        wide.getPositiveBuilder().addAllBucketCounts(Collections.nCopies(310, 1L));
        etl.run(exponential("step", DELTA, wide));
        classic(Duration.ofSeconds(1), 5);
    }

    @ParameterizedTest
    @ValueSource(strings = {"le=1", "quantile=1"})
    void aSummaryAndAHistogramHaveTheLabelOfTheOther(String label) {
        Metric.Builder summary = ExportingJob.summary("step");
        summary.getSummaryBuilder().getDataPointsBuilder(0).addAllAttributes(TestExports.attributes(label));
        etl.run(summary);
        etl.run(histogram(
                "step", DELTA, buckets(List.of(), List.of(3)).addAllAttributes(TestExports.attributes(label))));
        classic(Duration.ofSeconds(1), 5);
    }

    private void becomeFine() {
        observe(Duration.ZERO, 1, 2_000_000_000);
        observe(Duration.ofSeconds(1), 3);
    }

    private void observe(Duration pause, Integer... values) {
        export(pause, exponential("step", DELTA, exponentialBuckets(List.of(values))));
    }

    private void classic(Duration pause, double bound) {
        export(pause, histogram("step", DELTA, buckets(List.of(bound), List.of(3))));
    }

    private void export(Duration pause, Metric.Builder metric) {
        long start = TestExports.START + etl.node.replica.log().size();
        etl.node.replica.pass(pause);
        etl.export("id=p", start, start + 1, metric);
    }
}
