package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialHistogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.exponentialPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.request;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.push.ExportResult;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.Arrays;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a job which outgrows the memory for senders stays within it, and harms no other job. */
@Tag("slow")
class SenderSharesTest {
    private static final int RESERVED_BYTES = 8_000;
    private static final int BYTES_MAX = 160_000;
    private static final int WORKERS = 40;

    private final ExportingJob etl = new ExportingJob(RESERVED_BYTES);
    private final long start = etl.advanceClock(0);
    private long now = start;

    SenderSharesTest() {
        etl.node.lendToSenders(BYTES_MAX);
    }

    @ParameterizedTest
    @ValueSource(strings = {"counters", "gauges", "up-down counters", "buckets"})
    void growingProcessesAreRejectedAndOtherJobsAreNot(String growth) {
        int rejected = 0;
        for (int round = 1; round <= 12; round++) {
            rejected += exportRound(createMetrics(growth, round < 3 ? 1 : 20 * round, round));

            assertThat(senderBytes()).isLessThanOrEqualTo(BYTES_MAX);
            assertThat(tryExport(
                            "service", 0, counter("m" + round, CUMULATIVE, 1), counter("calls", CUMULATIVE, round)))
                    .isPresent();
            assertThat(tryExport("cron", round, counter("runs", CUMULATIVE, 1))).isPresent();
        }

        assertThat(rejected).isPositive();
        assertThat(total("service", "calls_total")).isEqualTo(12);
        assertThat(total("cron", "runs_total")).isEqualTo(12);
    }

    @Test
    void rejectedProcessKeepsCountingAndCatchesUpOnceThereIsRoom() {
        assertThat(growUntilRejected()).isTrue();

        for (int round = 1; round <= 5; round++) {
            assertThat(exportRound(createMetrics("counters", 220, 100 + round))).isPositive();
            assertThat(etl.metricValue("c0_total")).isEqualTo(WORKERS * (100 + round));
        }
        etl.node.lendToSenders(4 * BYTES_MAX);

        assertThat(exportRound(createMetrics("counters", 220, 200))).isZero();
        assertThat(etl.metricValue("c0_total")).isEqualTo(WORKERS * 200);
        assertThat(etl.metricValue("c219_total")).isEqualTo(WORKERS * 200);
    }

    @Test
    void processWhoseWholeExportIsRejectedIsNotEvicted() {
        growUntilRejected();
        Metric.Builder[] newMetrics = Arrays.copyOfRange(createMetrics("counters", 400, 1), 300, 400);
        for (int round = 1; round <= 10; round++) {
            assertThat(exportRound(newMetrics)).isGreaterThan(WORKERS / 2);
        }

        assertThat(exportRound(counter("c0", CUMULATIVE, 500))).isZero();
        assertThat(etl.metricValue("c0_total")).isEqualTo(WORKERS * 500);
    }

    @Test
    void deltasAreStoredAndOnlyNewGaugesAreReportedAsRejected() {
        growUntilRejected();

        ExportResult result = tryExport(
                        "etl", 0, counter("c0", CUMULATIVE, 1), counter("sent", DELTA, 3), gauge("new", 1))
                .orElseThrow();

        assertThat(etl.metricValue("sent_total")).isEqualTo(3);
        assertThat(result.refusedPoints().count()).isEqualTo(1);
        assertThat(result.refusedPoints().toReason().text()).contains("more than its share");
    }

    @Test
    void fleetThatStartsAtOnceLeavesRoomForOtherJobs() {
        for (int round = 1; round <= 4; round++) {
            now = etl.advanceClock(60);
            for (int worker = 0; worker < 500; worker++) {
                tryExport("etl", worker, counter("rows", CUMULATIVE, round));
            }

            assertThat(tryExport("service", 0, counter("calls", CUMULATIVE, round)))
                    .isPresent();
            assertThat(etl.node.latestView().history().senders().shares().total())
                    .isLessThan(BYTES_MAX);
        }

        assertThat(etl.metricValue("rows_total")).isBetween(4.0 * 200, 4.0 * 500);
        assertThat(tryExport("etl", 999, counter("rows", CUMULATIVE, 1))).isEmpty();
        assertThat(tryExport("cron", 0, counter("runs", CUMULATIVE, 1))).isPresent();
    }

    @Test
    void mediumJobKeepsReplacingItsProcessesBesideOneThatGrows() {
        Metric.Builder[] metrics = createMetrics("counters", 100, 1);
        int rejected = 0;
        for (int round = 0; round < 30; round++) {
            now = etl.advanceClock(60);
            for (int worker = 0; worker < 3 * round; worker++) {
                rejected += tryExport("etl", worker, metrics).isEmpty() ? 1 : 0;
            }
            for (int process = round / 3; process < round / 3 + 10; process++) {
                assertThat(tryExport("service", process, metrics)).isPresent();
            }
        }

        assertThat(rejected).isPositive();
    }

    @Test
    void smallJobKeepsItsShareWhenGroupsTakeTheMemory() {
        growUntilRejected();
        etl.node.lendToSenders(BYTES_MAX / 2);
        etl.node.replica.restart();

        for (int round = 1; round <= 3; round++) {
            exportRound(counter("c0", CUMULATIVE, 100));
            assertThat(tryExport("service", 0, counter("m" + round, CUMULATIVE, 1)))
                    .isPresent();
        }
        assertThat(tryExport("etl", 999, counter("c0", CUMULATIVE, 1))).isEmpty();
    }

    @Test
    void endedProcessesMakeRoomForTheirJob() {
        growUntilRejected();

        now = etl.advanceClock(200);

        assertThat(tryExport("etl", 999, createMetrics("counters", 100, 1))).isPresent();
    }

    /** Lets the workers add counters, and returns whether all of them were finally rejected. */
    private boolean growUntilRejected() {
        return IntStream.rangeClosed(1, 10)
                .anyMatch(round -> exportRound(createMetrics("counters", 20 * round, 1)) == WORKERS);
    }

    /** Exports from each worker, and returns the number of rejected exports. */
    private int exportRound(Metric.Builder... metrics) {
        now = etl.advanceClock(60);
        return (int) IntStream.range(0, WORKERS)
                .filter(worker -> tryExport("etl", worker, metrics).isEmpty())
                .count();
    }

    private Optional<ExportResult> tryExport(String job, int process, Metric.Builder... metrics) {
        ExportingJob.setTimes(start + 2L * process, now + SECOND, metrics);
        return etl.node.tryExport(
                request(resource("service.name=" + job + " service.instance.id=p" + process, metrics)));
    }

    private static Metric.Builder[] createMetrics(String kind, int size, int value) {
        Stream<Metric.Builder> metrics = switch (kind) {
            case "counters" -> IntStream.range(0, size).mapToObj(i -> counter("c" + i, CUMULATIVE, value));
            case "gauges" ->
                Stream.concat(
                        Stream.of(counter("c0", CUMULATIVE, value)),
                        IntStream.range(0, size).mapToObj(i -> gauge("g" + i, value)));
            case "up-down counters" ->
                IntStream.range(0, size / 4 + 1).mapToObj(i -> upDownCounter("u" + i, CUMULATIVE, value));
            default ->
                IntStream.range(0, 25)
                        .mapToObj(i -> exponentialHistogram(
                                "h" + i,
                                CUMULATIVE,
                                exponentialPoint(
                                        IntStream.rangeClosed(1, size).boxed().toList())));
        };
        return metrics.toArray(Metric.Builder[]::new);
    }

    private double total(String job, String name) {
        return etl.node.total(job, name).getCounter().getValue();
    }

    private long senderBytes() {
        return etl.node.latestView().history().senders().bytes();
    }
}
