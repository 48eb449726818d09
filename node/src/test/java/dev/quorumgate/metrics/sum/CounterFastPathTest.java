package dev.quorumgate.metrics.sum;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Metric;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CounterFastPathTest {
    @ParameterizedTest
    @CsvSource({
        "value: 2, true",
        "value: 2 created_timestamp {seconds: 9}, true",
        "value: 2 exemplar {value: 1}, false",
        "value: -1, false",
        "'', false"
    })
    void matchesGeneralAggregationOrReturnsNull(String counter, boolean usesFastPath) throws Exception {
        Metric stored = TextFormat.parse("counter {value: 1.5 created_timestamp {seconds: 5}}", Metric.class);
        Metric pushed = TextFormat.parse("counter {" + counter + "}", Metric.class);

        assertThat(CounterFastPath.tryAdd(family(stored), family(pushed), Increment.Origin.PUSH))
                .isEqualTo(
                        usesFastPath
                                ? family(new SeriesSum(
                                                MetricType.COUNTER,
                                                GaugeMode.LAST,
                                                Increment.Origin.PUSH,
                                                0,
                                                Optional.empty())
                                        .add(Optional.of(stored), pushed))
                                : null);
    }

    private static MetricFamily family(Metric metric) {
        return new MetricFamily.Builder()
                .add(List.of(new Label("job", "a")), metric.toByteArray())
                .build(FamilyMetadata.of("c", MetricType.COUNTER));
    }
}
