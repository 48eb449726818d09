package dev.quorumgate.state.apply;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.attributes;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.ofProcess;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.Seeds;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.push.ExportReplica;
import dev.quorumgate.gateway.push.ExportResult;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.RefusedPoints;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that every observation exported over OTLP is either counted exactly once or reported as lost, even after a
 * deletion and restore.
 */
@Tag("slow")
class ExportsModelTest {
    private static final long SECOND = 1_000_000_000;

    private final ExportReplica node = new ExportReplica(20_000);
    private int processes;

    static IntStream seeds() {
        return IntStream.range(0, Seeds.count(4, 100));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void totalsMatchReferenceModel(int seed) {
        boolean isMemoryTight = seed % 2 == 1;
        RandomExports exports = new RandomExports(seed, isMemoryTight);
        for (int i = 0; i < 300; i++) {
            exports.runRandomAction();
            exports.assertTotals();
        }

        assertThat(exports.forgottenPoints > 0).isEqualTo(isMemoryTight);
        assertThat(exports.undosAfterAnExport).isPositive();
        StateView replayed = StateView.EMPTY;
        for (Batch batch : exports.node.replica.log()) {
            replayed = CommandExecutor.apply(replayed, batch).next();
        }
        assertThat(TestStateViews.dump(replayed)).isEqualTo(TestStateViews.dump(exports.node.latestView()));
    }

    @Test
    void busyJobStaysWithinMemoryLimitAndEvictsOnlyItsSenders() {
        long start = now();
        node.export(exportRequest("quiet", "q", start, now(), 5));
        node.export(exportRequest("busy", "b", start, now(), 5));

        floodWithSenders("busy");

        assertThat(node.latestView().history().senders().bytes()).isBetween(19_000L, 20_000L);
        assertThat(node.export(exportRequest("quiet", "q", start, now(), 7)).evictedSenderPoints())
                .isZero();
        assertThat(total("quiet")).isEqualTo(7);
        assertThat(node.export(exportRequest("busy", "b", start, now(), 7)).evictedSenderPoints())
                .isOne();
        node.export(exportRequest("busy", "b", start, now(), 10));
        assertThat(total("busy")).isEqualTo(5 + processes + 3);
    }

    @Test
    void senderInactiveForAnHourIsEvictedFirst() {
        long start = now();
        node.export(exportRequest("quiet", "q", start, now(), 5));
        node.replica.advanceTime(Duration.ofMinutes(63));

        floodWithSenders("busy");

        assertThat(node.export(exportRequest("quiet", "q", start, now(), 7))
                        .refusedPoints()
                        .toReason()
                        .text())
                .contains("--otlp.sender-memory");
        assertThat(total("quiet")).isEqualTo(5);
    }

    @Test
    void senderClockSkewNeitherDoubleCountsNorBlocksOtherSenders() {
        long ahead = Duration.ofDays(400).toNanos();
        long start = now();
        node.export(exportRequest("a", "fast", start + ahead, now() + ahead, 5));

        floodWithSenders("a");
        node.export(exportRequest("a", "fast", start + ahead, now() + ahead, 6));

        assertThat(total("a")).isEqualTo(5 + processes);
    }

    @Test
    void storesLargeExportWithinWorkLimitAndIgnoresRetry() {
        ExportReplica largeNode = new ExportReplica(16 << 20);
        List<Double> bounds = IntStream.range(0, 15).mapToObj(i -> (double) i).toList();
        ExportMetricsServiceRequest large = ofProcess(
                "a",
                counter(
                        "c",
                        CUMULATIVE,
                        IntStream.range(0, 12_000)
                                .mapToObj(i -> point(1, "i=" + i))
                                .toArray(NumberDataPoint.Builder[]::new)),
                histogram(
                        "h",
                        DELTA,
                        IntStream.range(0, 2000)
                                .mapToObj(
                                        i -> histogramPoint(bounds, List.of(3)).addAllAttributes(attributes("i=" + i)))
                                .toArray(HistogramDataPoint.Builder[]::new)));

        assertThat(largeNode.export(large).refusedPoints()).isEqualTo(RefusedPoints.NONE);
        assertThat(largeNode.export(large).refusedPoints()).isEqualTo(RefusedPoints.NONE);

        assertThat(largeNode.latestView().seriesCount()).isEqualTo(14_002);
        assertThat(largeNode.total("etl", "c_total").getCounter().getValue()).isOne();
        assertThat(largeNode.total("etl", "h").getHistogram().getSampleCount()).isOne();
    }

    @Test
    void storesValidMetricDespiteManyRejectedMetrics() {
        node.replica.run(TestRules.put(
                GroupingKey.ofJob("other"),
                IntStream.range(0, 990)
                        .mapToObj(i -> "# TYPE m" + i + " counter\nm" + i + " 1\n")
                        .collect(Collectors.joining())));
        var metrics = Stream.concat(
                IntStream.range(0, 990).mapToObj(i -> gauge("m" + i, 1)), Stream.of(counter("c", DELTA, 4)));

        ExportResult result =
                node.export(ofProcess("a", metrics.toArray(io.opentelemetry.proto.metrics.v1.Metric.Builder[]::new)));

        assertThat(result.refusedPoints().count()).isEqualTo(990);
        assertThat(total("etl")).isEqualTo(4);
    }

    @Test
    void rejectsOnlyInvalidSeriesOfLargeExport() {
        IntFunction<HistogramDataPoint.Builder> series = i -> histogramPoint(List.of(2.0), List.of(1))
                .setSum(i < 0 ? 1e300 : 1)
                .addAllAttributes(attributes("i=" + Math.abs(i)));
        node.export(ofProcess(
                "a",
                histogram(
                        "h",
                        DELTA,
                        IntStream.rangeClosed(1, 20)
                                .mapToObj(i -> series.apply(-49 * i))
                                .toArray(HistogramDataPoint.Builder[]::new))));

        ExportResult result = node.export(ofProcess(
                "b",
                histogram(
                        "h",
                        DELTA,
                        IntStream.range(0, 1000).mapToObj(series).toArray(HistogramDataPoint.Builder[]::new))));

        assertThat(result.refusedPoints().count()).isEqualTo(20);
    }

    @Test
    void aggregatesInstrumentsThatDifferOnlyInDescription() {
        node.export(ofProcess(
                "a",
                counter("c", CUMULATIVE, 5).setDescription("one"),
                counter("c", CUMULATIVE, 3).setDescription("two")));

        assertThat(total("etl")).isEqualTo(8);
    }

    @Test
    void laterChunkOfExportDoesNotClearJobFailure() {
        node.replica.run(TestRules.set("rules: [{match: '{}', failed_when: 'errors_total > 0'}]"));

        node.export(ofProcess(
                "a",
                counter("errors", DELTA, 1),
                counter(
                        "c",
                        DELTA,
                        IntStream.range(0, 1500)
                                .mapToObj(i -> point(1, "i=" + i))
                                .toArray(NumberDataPoint.Builder[]::new))));

        assertThat(TestJobs.problems(node.latestView(), Instant.EPOCH).failing())
                .hasSize(1);
    }

    @Test
    void downscalesNativeHistogramTotalWithTooManyBuckets() {
        for (int i = 1; i <= 600; i++) {
            node.export(ofProcess("p" + i, exponentialHistogram("e", DELTA, exponentialPoint(List.of(i * i)))));
        }

        Histogram total = node.total("etl", "e").getHistogram();
        assertThat(total.getSampleCount()).isEqualTo(600);
        assertThat(total.getPositiveDeltaCount()).isBetween(160, 320);
    }

    private void floodWithSenders(String job) {
        for (; processes < 300; processes++) {
            node.replica.advanceTime(Duration.ofSeconds(2));
            assertThat(node.export(exportRequest(job, "p" + processes, now() - SECOND, now(), 1))
                            .evictedSenderPoints())
                    .isZero();
        }
    }

    private long now() {
        node.replica.applyEntry(List.of());
        return node.latestView().position().timeNanos();
    }

    private double total(String job) {
        return node.total(job, "c_total").getCounter().getValue();
    }

    private static ExportMetricsServiceRequest exportRequest(
            String job, String instance, long start, long time, int value) {
        return request(resource(
                "telemetry.sdk.name=any service.name=" + job + " service.instance.id=" + instance,
                counter(
                        "c",
                        CUMULATIVE,
                        point(value, "").setStartTimeUnixNano(start).setTimeUnixNano(time))));
    }
}
