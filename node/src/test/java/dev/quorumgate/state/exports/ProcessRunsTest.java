package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.resource;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.client.Histogram;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that all exports of a process form one run, whose failure conditions are evaluated on the process's accumulated
 * values.
 */
class ProcessRunsTest {
    private final ExportingJob etl = new ExportingJob();

    /** Simulates a process that exports one of the given metrics each minute. */
    private void simulateProcess(String resource, Metric.Builder... exports) {
        long start = etl.advanceClock(1);
        for (Metric.Builder metric : exports) {
            long time = etl.advanceClock(60);
            etl.export(resource, start, time, metric);
            start = metric.getSum().getAggregationTemporality() == DELTA ? time : start;
        }
    }

    @Test
    void periodicExportsFormSingleRunWithoutLearnedInterval() {
        simulateProcess(
                "",
                IntStream.range(0, 8)
                        .mapToObj(i -> counter("rows", CUMULATIVE, i))
                        .toArray(Metric.Builder[]::new));
        etl.advanceClock(3600);

        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.NEW);
        assertThat(etl.evaluateJob().runs())
                .extracting(run -> run.duration().orElseThrow().toMinutes())
                .containsExactly(8L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "id=p", "process.pid=7 host.name=a"})
    void evaluatesFailureConditionsOnAllDeltasOfRun(String resource) {
        etl.setRule("failed_when: ['rows_total < 1000', 'errors_total > 0']");
        simulateProcess(resource, counter("errors", DELTA, 3), counter("rows", DELTA, 5000));
        assertThat(etl.evaluateJob().failure().orElseThrow().reason()).contains("3", "errors_total > 0");

        etl.advanceClock(3600);
        simulateProcess(resource, counter("rows", DELTA, 5000), counter("rows", DELTA, 30));
        etl.advanceClock(3600);
        assertThat(etl.evaluateJob().failure()).isEmpty();
        assertThat(etl.evaluateJob().runs())
                .extracting(PastRun::result)
                .containsExactly(PastRun.Result.FAILED, PastRun.Result.OK);
    }

    @Test
    void lowerThresholdFailsRunOnlyAfterProcessStopsExporting() {
        etl.setRule("failed_when: 'rows_total < 1000'");
        simulateProcess("id=p", counter("rows", CUMULATIVE, 400));
        assertThat(etl.evaluateJob().failure()).isEmpty();

        etl.advanceClock(160);
        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void backToBackRunsBelowThresholdFailJob() {
        etl.setRule("failed_when: 'rows_total < 1000'");
        IntStream.range(0, 200).forEach(i -> etl.exportNewRun(counter("rows", CUMULATIVE, 1)));

        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void toleratesMalformedDataPointsWithoutFailingJob() {
        Metric.Builder nan = gauge("share", 0);
        nan.getGaugeBuilder().getDataPointsBuilder(0).clearValue();
        Supplier<HistogramDataPoint.Builder> newPoint = () -> histogramPoint(List.of(100.0), List.of(9));
        etl.exportNewRun(nan, histogram("item", CUMULATIVE, newPoint.get().setCount(0)));
        etl.exportNewRun(
                histogram("item", CUMULATIVE, newPoint.get().clearBucketCounts().addBucketCounts(1)));
        etl.exportNewRun(histogram("item", CUMULATIVE, newPoint.get().setSum(Double.NaN)), counter("bad", DELTA, -1));

        assertThat(etl.metricValue("share")).isNaN();
        assertThat(etl.node.total("etl", "item").getHistogram())
                .returns(3L, Histogram::getSampleCount)
                .returns(18.0, Histogram::getSampleSum);
        assertThat(etl.evaluateJob().failure()).isEmpty();
        assertThat(etl.evaluateJob().warnings())
                .extracting(each -> each.warning().kind())
                .containsExactly(Warning.Kind.NO_SUM, Warning.Kind.INVALID);
    }

    @Test
    void prefixesReservedMetricAndLabelNames() {
        etl.exportNewRun(
                counter("done", DELTA, point(1, "job=a"), point(2, "job=b __x=1")), gauge("push.time.seconds", 5));

        MetricCursor first = etl.node
                .latestView()
                .family(GroupingKey.ofJob("etl"), "done_total")
                .orElseThrow()
                .family()
                .cursor();
        assertThat(first.nextMetric()).isTrue();
        assertThat(first.labels()).contains(new Label("exported_job", "a"), new Label("job", "etl"));
        assertThat(first.nextMetric()).isTrue();
        assertThat(etl.metricValue("exported_push_time_seconds")).isEqualTo(5);
    }

    @Test
    void treatsMissingCounterAsZeroAfterProcessExits() {
        etl.setRule("failed_when: ['rows_total < 1000', 'ok == 0']");
        etl.exportNewRun(gauge("took", 1));
        assertThat(etl.evaluateJob().failure()).isEmpty();

        etl.advanceClock(160);
        assertThat(etl.evaluateJob().failure().orElseThrow().reason()).contains("has reported 0", "rows_total");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 30})
    void successfulShardsDoNotClearFailureOfConcurrentShard(int successfulShards) {
        etl.setRule("failed_when: 'errors_total > 0'");
        long start = etl.advanceClock(1);
        for (int shard = 0; shard <= successfulShards; shard++) {
            etl.export(
                    "id=s" + shard,
                    start + 2L * shard,
                    etl.advanceClock(2),
                    counter("errors", CUMULATIVE, shard == 0 ? 1 : 0));
        }

        assertThat(etl.evaluateJob().state()).isEqualTo(Job.State.FAILING);
    }
}
