package dev.quorumgate.state.apply;

import static dev.quorumgate.state.apply.TestPushes.key;
import static dev.quorumgate.state.apply.TotalsReplica.post;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Scenarios in which metric names and value magnitudes determine how pushes are aggregated. {@code RecordFormats}
 * records their logs as compatibility fixtures; they are not regular tests.
 */
class AggregationScenes {
    private static final GroupingKey JOB = key("etl");

    private final ScenarioReplica stage = new ScenarioReplica();

    @ParameterizedTest
    @ValueSource(strings = {"1", "-.5", "+1.e-3", "1e1000", "0x1p3", "1d", "inf", "+Infinity", "-Inf"})
    void aggregatesUntypedBucketsWithVariousBoundNotations(String bound) {
        stage.setRule("aggregate: true");
        stage.run(post(JOB, "step_bucket{le=\"" + bound + "\"} 1;step_sum 1;step_count 1"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s_sum{quantile=\"1\"} 1;s_count{quantile=\"1\"} 1",
                "process_cpu_total 1;process_files 1",
                "m{clearmode=\"family\"} 1"
            })
    void aggregatesMetricsWithSpecialNamesOrLabels(String text) {
        stage.setRule("aggregate: true, gauges: {'process_*': max}");
        stage.run(post(JOB, text), post(JOB, text));
    }

    @BoundaryOffsets
    void pushesCreatedGaugeAtBoundsOfTimestampRange(int offset) {
        stage.setRule("aggregate: true");
        for (long time : List.of(1_000_000_000L, 10_000_000_000L)) {
            stage.run(
                    post(JOB, "# TYPE c_total counter;c_total 1;# TYPE c_created gauge;c_created " + (time + offset)));
        }
    }

    @Test
    void incrementsHugeTotalNearPrecisionLossLimit() {
        stage.setRule("aggregate: true");
        stage.run(
                post(JOB, "c_total " + ((1L << 53) - 1)),
                post(JOB, "c_total 1"),
                post(JOB, "c_total 99"),
                post(JOB, "c_total 101"));
    }
}
