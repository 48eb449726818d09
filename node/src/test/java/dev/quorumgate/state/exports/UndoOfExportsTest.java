package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.DELTA;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.StoreLimits;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that after a deleted group is restored, every kind of OTLP metric has the value it would have had without the
 * deletion.
 */
class UndoOfExportsTest {
    private static final GroupingKey KEY = GroupingKey.ofJob("etl");

    private final ExportingJob etl = new ExportingJob();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "grace: 1h",
                "aggregate: true, gauges: {inflight: sum}",
                "aggregate: true, gauges: {inflight: sum_recent}",
                "aggregate: true, gauges: replace"
            })
    void restoreAddsTotalsAndKeepsNewerGaugeValues(String rule) {
        etl.setRule(rule);
        long start = etl.advanceClock(0);
        etl.exportNewRun(
                counter("rows", DELTA, 100),
                counter("errors", DELTA, 7),
                upDownCounter("queued", DELTA, 100),
                gauge("fill", 9),
                counter("system.cpu.time", CUMULATIVE, 3800));
        etl.export("id=p", start, etl.advanceClock(1), upDownCounter("inflight", CUMULATIVE, 128));
        etl.node.replica.run(new Command.Delete(KEY));
        etl.exportNewRun(
                counter("rows", DELTA, 5),
                upDownCounter("queued", DELTA, -5),
                gauge("fill", 1),
                counter("system.cpu.time", CUMULATIVE, 3801));
        etl.export("id=p", start, etl.advanceClock(1), upDownCounter("inflight", CUMULATIVE, 120));

        assertThat(etl.node.replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));

        assertThat(Stream.of("rows_total", "errors_total", "queued", "fill", "system_cpu_time_total", "inflight")
                        .map(etl::metricValue))
                .containsExactly(105.0, 7.0, 95.0, 1.0, 3801.0, 120.0);
        assertThat(etl.node.latestView().history().trash().byKey().size()).isZero();
    }

    @Test
    void undoesTwoDeletionsAfterPlainPushRecreatedTheGroup() {
        List<Long> deletions = new ArrayList<>();
        for (int rows : List.of(100, 8)) {
            etl.exportNewRun(counter("rows", DELTA, rows));
            etl.node.replica.run(new Command.Delete(KEY));
            deletions.add(etl.node.latestView().position().sequence());
        }
        etl.advanceClock(1);
        etl.node.replica.run(TestRules.put(KEY, "# TYPE level gauge\nlevel 1\n"));

        etl.node.replica.run(new Command.Restore(List.of(KEY, KEY), deletions, true, StoreLimits.UNLIMITED));

        assertThat(Stream.of("rows_total", "level").map(etl::metricValue)).containsExactly(108.0, 1.0);
    }

    @Test
    void restoreKeepsLatestValueOfCumulativeUpDownCounter() {
        etl.exportNewRun(upDownCounter("queued", DELTA, 3));
        etl.exportNewRun(upDownCounter("queued", CUMULATIVE, 7));
        etl.node.replica.run(new Command.Delete(KEY));
        etl.exportNewRun(upDownCounter("queued", CUMULATIVE, 7));

        etl.node.replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED));

        assertThat(etl.metricValue("queued")).isEqualTo(7);
    }

    @Test
    void manySeriesAreRestoredIncrementallyAndAddedToNewTotals() {
        NumberDataPoint.Builder[] points = IntStream.range(0, 20_000)
                .mapToObj(i -> TestExports.point(1, "i=" + i))
                .toArray(NumberDataPoint.Builder[]::new);
        etl.exportNewRun(counter("rows", DELTA, points));
        etl.node.replica.run(new Command.Delete(KEY));
        etl.exportNewRun(counter("rows", DELTA, points));
        int entries = etl.node.replica.log().size();

        assertThat(etl.node.replica.run(new Command.Restore(List.of(KEY), true, StoreLimits.UNLIMITED)))
                .isEqualTo(new Outcome.Restored(1, 0, Reason.NONE));

        assertThat(etl.node.replica.log().size() - entries).isGreaterThan(10);
        MetricFamily rows =
                etl.node.latestView().family(KEY, "rows_total").orElseThrow().family();
        assertThat(rows.metricCount()).isEqualTo(20_000);
        for (MetricCursor series = rows.cursor(); series.nextMetric(); ) {
            assertThat(CumulativeToDelta.decodeValue(series.value())
                            .getCounter()
                            .getValue())
                    .isEqualTo(2);
        }
    }
}
