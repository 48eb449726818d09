package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.attributes;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDownCounter;
import static dev.quorumgate.state.exports.ExportingJob.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import io.opentelemetry.proto.metrics.v1.Metric;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a sender whose clock is ahead hides no later values, while delayed exports still change nothing. */
class FastClockTest {
    private static final long LEAD = 240 * SECOND;

    private final ExportingJob etl = new ExportingJob();
    private int runs;

    @ParameterizedTest
    @CsvSource({
        "id=%s, 240, 8",
        "id=%s, 240, 237",
        "id=%s, 20, 8",
        "id=stable, 240, 8",
        "id=stable, 1200, 8",
        "team=data, 240, 8",
        "host.name=h process.pid=1, 240, 8"
    })
    void nextRunReplacesGauge(String resource, long leadSeconds, long pauseSeconds) {
        run(resource, leadSeconds * SECOND, gauge("ok", 1));
        etl.advanceClock(pauseSeconds);

        run(resource, 0, gauge("ok", 0));

        assertThat(etl.metricValue("ok")).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=%s", "id=stable", "team=data", "host.name=h process.pid=1"})
    void nextRunReplacesUpDownCounter(String resource) {
        run(resource, LEAD, upDownCounter("busy", CUMULATIVE, 5));
        etl.advanceClock(8);

        run(resource, 0, upDownCounter("busy", CUMULATIVE, 2));

        assertThat(etl.metricValue("busy")).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"last_run, id=%s", "last_run, id=stable", "replace, id=%s", "replace, id=stable"})
    void nextRunsRemoveOlderSeries(String mode, String resource) {
        etl.setRule("aggregate: true, gauges: " + mode);
        for (int run = 1; run <= 3; run++) {
            Metric.Builder size = gauge("size", run);
            size.getGaugeBuilder().getDataPointsBuilder(0).addAllAttributes(attributes("table=t" + run));
            etl.advanceClock(8);

            run(resource, run == 1 ? LEAD : 0, size, counter("rows", CUMULATIVE, 1));

            assertThat(etl.node.latestView().family(GroupingKey.ofJob("etl"), "size"))
                    .hasValueSatisfying(
                            family -> assertThat(family.metricCount()).isEqualTo(1));
            assertThat(etl.metricValue("size")).isEqualTo(run);
        }
    }

    @Test
    void processWhoseClockIsCorrectedKeepsUpdatingItsGauge() {
        long start = etl.advanceClock(0) + LEAD;
        etl.export("id=p", start, etl.advanceClock(10) + LEAD, gauge("ok", 1), counter("rows", CUMULATIVE, 1));

        etl.export("id=p", start, etl.advanceClock(10), gauge("ok", 0), counter("rows", CUMULATIVE, 2));

        assertThat(etl.metricValue("ok")).isZero();
        assertThat(etl.metricValue("rows_total")).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=p", "team=data", "host.name=h process.pid=1"})
    void retryThatMakesTheClockLookCorrectIsStillLate(String resource) {
        long start = etl.advanceClock(0) + 10 * SECOND;
        long flush = etl.advanceClock(5) + 10 * SECOND;
        etl.advanceClock(1);
        etl.export(resource, start, flush + SECOND, gauge("ok", 1), upDownCounter("busy", CUMULATIVE, 0));
        etl.advanceClock(8);

        etl.export(resource, start, flush, gauge("ok", 0), upDownCounter("busy", CUMULATIVE, 3));

        assertThat(etl.metricValue("ok")).isEqualTo(1);
        assertThat(etl.metricValue("busy")).isZero();
    }

    @Test
    void exportFromBeforeTheFastRunIsStillLate() {
        run("id=%s", LEAD, gauge("ok", 1));

        run("id=%s", -60 * SECOND, gauge("ok", 0));

        assertThat(etl.metricValue("ok")).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"id=%s", "id=stable"})
    void delayedExportIsLateIfTheClustersClockIsBehind(String resource) {
        run(resource, LEAD, gauge("ok", 1));

        run(resource, LEAD - 60 * SECOND, gauge("ok", 0));

        assertThat(etl.metricValue("ok")).isEqualTo(1);
    }

    /** Exports from a new process that has run for a second. A {@code %s} in the resource becomes a random ID. */
    private void run(String resource, long leadNanos, Metric.Builder... metrics) {
        UUID id = new UUID(0x4000, runs++);
        etl.export(resource.formatted(id), etl.advanceClock(0) + leadNanos, etl.advanceClock(1) + leadNanos, metrics);
    }
}
