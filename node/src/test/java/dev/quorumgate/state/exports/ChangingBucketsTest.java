package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that histogram totals adapt when senders change their bucket bounds, and that no bucket grows by more than the
 * actual observations.
 */
class ChangingBucketsTest {
    private static final List<List<Double>> BOUNDS =
            List.of(List.of(5.0, 10.0), List.of(0.5, 1.0, 5.0, 10.0), List.of(-2.0, 7.0, 30.0));

    private final ExportingJob etl = new ExportingJob();

    private List<Warning.Kind> observe(List<Double> bounds, int value) {
        return etl.exportNewRun(histogram("step", CUMULATIVE, histogramPoint(bounds, List.of(value))));
    }

    private void observeNative(Integer... values) {
        etl.exportNewRun(exponentialHistogram("step", CUMULATIVE, exponentialPoint(List.of(values))));
    }

    private Histogram total() {
        return etl.node.total("etl", "step").getHistogram();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(ints = {1, 2, 3})
    void bucketCountsAreMonotonicAndNeverOvercount(int seed) {
        Random random = new Random(seed);
        List<Integer> observed = new ArrayList<>();
        Map<Double, long[]> lastSeen = new HashMap<>();
        for (int i = 0; i < 150; i++) {
            etl.advanceClock(random.nextInt(4) == 0 ? 4000 : 10);
            observed.add(random.nextInt(40) - 5);
            observe(BOUNDS.get(random.nextInt(BOUNDS.size())), observed.get(i));

            assertThat(total().getSampleCount()).isEqualTo(observed.size());
            assertThat(total().getBucketList())
                    .extracting(Bucket::getCumulativeCount)
                    .isSorted();
            for (Bucket bucket : total().getBucketList()) {
                long[] current = {
                    bucket.getCumulativeCount(),
                    observed.stream()
                            .filter(value -> value <= bucket.getUpperBound())
                            .count()
                };
                long[] before = lastSeen.getOrDefault(bucket.getUpperBound(), new long[2]);
                assertThat(current[0] - before[0]).isBetween(0L, current[1] - before[1]);
                lastSeen.put(bucket.getUpperBound(), current);
            }
        }
        assertThat(etl.evaluateJob().failure()).isEmpty();
    }

    @Test
    void addsNewBoundsImmediatelyAndDropsStaleBoundsAfterOneHour() {
        observe(List.of(), 3);
        observe(List.of(5.0), 3);
        assertThat(observe(List.of(4.0), 3)).containsExactly(Warning.Kind.OTHER_BUCKETS);
        assertThat(total().getBucketList())
                .extracting(Bucket::getCumulativeCount)
                .containsExactly(1L, 3L, 3L);

        etl.advanceClock(3600);
        assertThat(observe(List.of(4.0), 3)).isEmpty();
        assertThat(total().getBucketList())
                .extracting(Bucket::getUpperBound)
                .containsExactly(4.0, Double.POSITIVE_INFINITY);
    }

    @Test
    void aggregatesClassicAndExponentialHistogramsTogether() {
        observe(BOUNDS.get(0), -7);
        observe(BOUNDS.get(0), 70);
        observeNative(0, 3, 7, -4);
        observe(BOUNDS.get(0), 7);

        assertThat(total().getBucketList())
                .extracting(Bucket::getCumulativeCount)
                .containsExactly(4L, 6L, 7L);
        long[] counts = total().getPositiveDeltaList().stream()
                .mapToLong(delta -> delta)
                .toArray();
        Arrays.parallelPrefix(counts, Long::sum);
        assertThat(LongStream.of(counts).sum() + total().getZeroCount() + total().getNegativeDelta(0))
                .isEqualTo(7);
    }

    @Test
    void resetsToHighResolutionOneHourAfterLastCoarseExport() {
        observeNative(1, 2_000_000_000);
        observeNative(3);
        Histogram coarse = total();
        assertThat(coarse).returns(2, Histogram::getSchema).returns(3L, Histogram::getSampleCount);

        etl.advanceClock(3600);
        observeNative(3);
        assertThat(total()).returns(8, Histogram::getSchema).returns(1L, Histogram::getSampleCount);
        assertThat(total().getCreatedTimestamp()).isNotEqualTo(coarse.getCreatedTimestamp());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void summaryAndHistogramOfDifferentJobsCanShareName(boolean isSummaryFirst) {
        Metric.Builder bucketless = histogram("step", CUMULATIVE, histogramPoint(List.of(), List.of(100)));
        etl.export(
                "service.name=other",
                etl.advanceClock(0),
                etl.advanceClock(1),
                isSummaryFirst ? ExportingJob.summary("step") : bucketless);

        assertThat(etl.exportNewRun(isSummaryFirst ? bucketless : ExportingJob.summary("step")))
                .isEmpty();
        assertThat(total().getSampleSum()
                        + etl.node.total("etl", "step").getSummary().getSampleSum())
                .isEqualTo(100);
        assertThat(observe(BOUNDS.get(0), 1)).hasSize(isSummaryFirst ? 1 : 0);
        assertThat(etl.evaluateJob().failure()).isEmpty();
    }

    @Test
    void summaryBecomesHistogramWhenItsOnlyJobSendsBuckets() {
        etl.exportNewRun(ExportingJob.summary("step"));
        observe(BOUNDS.get(0), 1);

        assertThat(total().getBucketList())
                .extracting(Bucket::getCumulativeCount)
                .containsExactly(1L, 1L, 2L);
    }
}
