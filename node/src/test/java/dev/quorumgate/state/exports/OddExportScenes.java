package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogramPoint;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios with OTLP exports of unusual order or content. {@code RecordFormats} records their logs as compatibility
 * fixtures; they are not regular tests.
 */
class OddExportScenes {
    private final ExportingJob etl = new ExportingJob();

    @Test
    void delayedExportFailsOneOfSeveralConcurrentRuns() {
        etl.setRule("failed_when: 'errors_total > 0'");
        export("id=a", 0, 60, counter("rows", CUMULATIVE, 1));
        export("id=b", 1, 60, counter("rows", CUMULATIVE, 1));
        export("id=c", 2, 60, counter("rows", CUMULATIVE, 1));
        export("id=b", 1, 30, counter("errors", CUMULATIVE, point(1, "n=1"), point(2, "n=2")));
        export("id=a", 0, 90, counter("rows", CUMULATIVE, 2));
        export("id=c", 2, 90, counter("rows", CUMULATIVE, 2));
    }

    @Test
    void forkedProcessExportsMetricThatParentLacks() {
        export("id=parent", 0, 60, counter("rows", CUMULATIVE, 1));
        export("id=child pod=a", 0, 70, counter("other", CUMULATIVE, 1));
        export("pod=b", 0, 80, counter("other", CUMULATIVE, 1));
    }

    @Test
    void bucketDecreasesWhileHistogramCountIncreases() {
        export("id=p", 0, 60, histogram("step", CUMULATIVE, histogramPoint(List.of(5.0), List.of(1))));
        export("id=p", 0, 70, histogram("step", CUMULATIVE, histogramPoint(List.of(5.0), List.of(7, 8))));
    }

    @Test
    void format7SeriesResumesAfterProcessExportsInNewestFormat() {
        etl.node.replica.useFormat(LogFormat.BOUNDED_WORK);
        export("id=p pod=a", 0, 60, counter("rows", CUMULATIVE, 1));
        etl.node.replica.useFormat(LogFormat.NEWEST);
        export("id=p", 0, 70, counter("other", CUMULATIVE, 1));
        export("id=p pod=a", 0, 80, counter("rows", CUMULATIVE, 2));
    }

    @Test
    void exportsDataPointWhoseTimestampEqualsStartTime() {
        export("id=a", 0, 0, counter("rows", CUMULATIVE, 0));
        etl.export("id=b", TestExports.START, TestExports.START, counter("rows", CUMULATIVE, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"last", "max", "sum"})
    void anonymousSenderExportsLateInfiniteAndEmptyGauges(String mode) {
        etl.setRule("aggregate: true, failed_when: 'depth > 1', gauges: " + mode);
        Metric.Builder noValue = gauge("depth", 0);
        noValue.getGaugeBuilder().getDataPointsBuilder(0).setFlags(1);
        export("", 0, 60, gauge("depth", 1));
        export("", 0, 50, gauge("depth", 2));
        export("", 0, 70, gauge("depth", Double.POSITIVE_INFINITY));
        export("", 0, 80, noValue);
        export("", 1, 90, upDownCounter("depth", CUMULATIVE, 1));
    }

    @Test
    void retriesGaugeExportBeforeAndAfterGroupDeletion() {
        export("id=p", 0, 60, gauge("depth", 1));
        export("id=p", 0, 60, gauge("depth", 1));
        etl.node.replica.run(new Command.Delete(GroupingKey.ofJob("etl")));
        export("id=p", 0, 60, gauge("depth", 1));
    }

    @Test
    void counterDecreasesInLaterChunkOfExport() {
        export("id=p", 0, 60, counter("z", CUMULATIVE, 5));
        Metric.Builder largeCounter = counter("a", CUMULATIVE, 1);
        IntStream.range(0, 1000).forEach(i -> largeCounter.getSumBuilder().addDataPoints(point(1, "n=" + i)));
        export("id=p", 0, 70, largeCounter, counter("z", CUMULATIVE, 4));
    }

    private void export(String process, int startSecond, int second, Metric.Builder... metrics) {
        long baseNanos = TestReplica.START_NANOS + 1;
        etl.export(
                process,
                baseNanos + startSecond * ExportingJob.SECOND,
                baseNanos + second * ExportingJob.SECOND,
                metrics);
    }
}
