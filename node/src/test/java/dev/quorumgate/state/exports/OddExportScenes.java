package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.buckets;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.histogram;
import static dev.quorumgate.metrics.parse.otlp.TestExports.point;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDown;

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
    void aLateExportFailsItsRunBesideOthers() {
        etl.rule("failed_when: 'errors_total > 0'");
        export("id=a", 0, 60, counter("rows", CUMULATIVE, 1));
        export("id=b", 1, 60, counter("rows", CUMULATIVE, 1));
        export("id=c", 2, 60, counter("rows", CUMULATIVE, 1));
        export("id=b", 1, 30, counter("errors", CUMULATIVE, point(1, "n=1"), point(2, "n=2")));
        export("id=a", 0, 90, counter("rows", CUMULATIVE, 2));
        export("id=c", 2, 90, counter("rows", CUMULATIVE, 2));
    }

    @Test
    void aForkHasAStreamOfItsOwn() {
        export("id=parent", 0, 60, counter("rows", CUMULATIVE, 1));
        export("id=child pod=a", 0, 70, counter("other", CUMULATIVE, 1));
        export("pod=b", 0, 80, counter("other", CUMULATIVE, 1));
    }

    @Test
    void aBucketFallsWhileItsCountGrows() {
        export("id=p", 0, 60, histogram("step", CUMULATIVE, buckets(List.of(5.0), List.of(1))));
        export("id=p", 0, 70, histogram("step", CUMULATIVE, buckets(List.of(5.0), List.of(7, 8))));
    }

    @Test
    void aStreamIsOlderThanWhatIsKnownOfItsProcess() {
        etl.node.replica.useFormat(LogFormat.BOUNDED_WORK);
        export("id=p pod=a", 0, 60, counter("rows", CUMULATIVE, 1));
        etl.node.replica.useFormat(LogFormat.NEWEST);
        export("id=p", 0, 70, counter("other", CUMULATIVE, 1));
        export("id=p pod=a", 0, 80, counter("rows", CUMULATIVE, 2));
    }

    @Test
    void aValueIsAsOldAsItsStart() {
        export("id=a", 0, 0, counter("rows", CUMULATIVE, 0));
        etl.export("id=b", TestExports.START, TestExports.START, counter("rows", CUMULATIVE, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"last", "max", "sum"})
    void levelsComeWithoutANameOrAValue(String mode) {
        etl.rule("aggregate: true, failed_when: 'depth > 1', gauges: " + mode);
        Metric.Builder ended = gauge("depth", 0);
        ended.getGaugeBuilder().getDataPointsBuilder(0).setFlags(1);
        export("", 0, 60, gauge("depth", 1));
        export("", 0, 50, gauge("depth", 2));
        export("", 0, 70, gauge("depth", Double.POSITIVE_INFINITY));
        export("", 0, 80, ended);
        export("", 1, 90, upDown("depth", CUMULATIVE, 1));
    }

    @Test
    void aLevelIsRepeatedBeforeAndAfterItsDeletion() {
        export("id=p", 0, 60, gauge("depth", 1));
        export("id=p", 0, 60, gauge("depth", 1));
        etl.node.replica.run(new Command.Delete(GroupingKey.ofJob("etl")));
        export("id=p", 0, 60, gauge("depth", 1));
    }

    @Test
    void aValueFallsInALaterPartOfAnExport() {
        export("id=p", 0, 60, counter("z", CUMULATIVE, 5));
        Metric.Builder many = counter("a", CUMULATIVE, 1);
        IntStream.range(0, 1000).forEach(i -> many.getSumBuilder().addDataPoints(point(1, "n=" + i)));
        export("id=p", 0, 70, many, counter("z", CUMULATIVE, 4));
    }

    private void export(String process, int startSecond, int second, Metric.Builder... metrics) {
        long zero = TestReplica.START_NANOS + 1;
        etl.export(process, zero + startSecond * ExportingJob.SECOND, zero + second * ExportingJob.SECOND, metrics);
    }
}
