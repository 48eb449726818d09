package dev.quorumgate.state.exports;

import static dev.quorumgate.metrics.parse.otlp.TestExports.CUMULATIVE;
import static dev.quorumgate.metrics.parse.otlp.TestExports.counter;
import static dev.quorumgate.metrics.parse.otlp.TestExports.gauge;
import static dev.quorumgate.metrics.parse.otlp.TestExports.upDown;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.metrics.model.Warning;
import io.opentelemetry.proto.metrics.v1.Metric;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: a level has the latest value, or the sum over the live processes. */
class LevelsTest {
    private final ExportingJob etl = new ExportingJob();
    private final long start = etl.after(0);

    @Test
    void aRetryNeitherRollsAGaugeBackNorEndsAFailure() {
        etl.rule("failed_when: 'success == 0'");
        etl.export("id=p", 0, start, gauge("success", 1));
        etl.export("id=p", 0, etl.after(60), gauge("success", 0));
        etl.export("id=p", 0, start, gauge("success", 1));

        assertThat(etl.value("success")).isZero();
        assertThat(etl.job().state()).isEqualTo(Job.State.FAILING);
    }

    @Test
    void theRetryOfAnEarlierRunDoesNotReplaceALaterOne() {
        etl.rule("failed_when: 'success == 0'");
        etl.export("id=a", 0, start, gauge("success", 1));
        etl.run(gauge("success", 0));
        etl.export("id=a", 0, start, gauge("success", 1));

        assertThat(etl.value("success")).isZero();
        assertThat(etl.job().state()).isEqualTo(Job.State.FAILING);
    }

    @ParameterizedTest
    @CsvSource({"grace: 1h, 3802, 3", "levels: [seen_total], 11403, 2"})
    void theCountersOfAHostAndThoseOfARuleAreNotAdded(String rule, double cpu, double seen) {
        etl.rule(rule);
        for (int i = 0; i < 3; i++) {
            etl.run(counter("system.cpu.time", CUMULATIVE, 3800 + i), counter("seen", CUMULATIVE, i));
        }

        assertThat(etl.value("system_cpu_time_total")).isEqualTo(cpu);
        assertThat(etl.value("seen_total")).isEqualTo(seen);
    }

    @Test
    void aSumHasTheLastLevelOfEachProcessThatHasExportedRecently() {
        etl.rule("aggregate: true, gauges: sum");
        for (int i = 0; i < 6; i++) {
            etl.export(
                    "id=w" + i % 3, start + i % 3, etl.after(10), upDown("inflight", CUMULATIVE, i % 3 == 2 ? 0 : 128));
        }
        assertThat(etl.value("inflight")).isEqualTo(256);

        etl.node.replica.restart();
        etl.export("id=w0", start, etl.after(200), upDown("inflight", CUMULATIVE, 2));
        assertThat(etl.value("inflight")).isEqualTo(130);
        etl.export("id=w2", start + 2, etl.after(200), upDown("inflight", CUMULATIVE, 1));
        assertThat(etl.value("inflight")).isEqualTo(3);
    }

    @Test
    void aPointWithoutAValueRemovesItsGauge() {
        etl.export("id=p", 0, start, gauge("depth", 7), gauge("other", 1));
        Metric.Builder ended = gauge("depth", 0);
        ended.getGaugeBuilder().getDataPointsBuilder(0).setFlags(1);
        etl.export("id=p", 0, etl.after(1), ended);
        etl.export("id=p", 0, start, gauge("depth", 7));

        assertThat(etl.node.latest().byName().get("depth")).isNull();
        assertThat(etl.value("other")).isOne();
    }

    @Test
    void gaugesThatGetOneNameAreAWarning() {
        assertThat(etl.run(gauge("a.b", 1), gauge("a_b", 2))).containsExactly(Warning.Kind.SAME_SERIES);
    }
}
