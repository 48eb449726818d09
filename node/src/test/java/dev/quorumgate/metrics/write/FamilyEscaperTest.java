package dev.quorumgate.metrics.write;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FamilyEscaperTest {
    @ParameterizedTest(name = "{0} at a time")
    @ValueSource(ints = {7, 1000})
    void dropsSameDuplicateSeriesRegardlessOfBatchSize(int comparedMax) {
        List<MetricFamily> groups = List.of(family("a.b", 0, 60), family("a-b", 40, 100), family("a_b", 20, 30));
        FamilyEscaper escaper = new FamilyEscaper(groups::forEach, Escaping.UNDERSCORES, comparedMax);

        List<Integer> values = new ArrayList<>();
        escaper.forEachEscaped(series -> {
            MetricCursor metric = series.cursor();
            metric.nextMetric();
            values.add(Integer.parseInt(metric.labels().get(0).value()));
        });

        assertThat(values)
                .isEqualTo(IntStream.concat(
                                IntStream.range(0, 100).filter(i -> i < 20 || i >= 30), IntStream.range(20, 30))
                        .boxed()
                        .toList());
    }

    private static MetricFamily family(String label, int from, int to) {
        MetricFamily.Builder family = new MetricFamily.Builder();
        IntStream.range(from, to).forEach(i -> family.add(List.of(new Label(label, Integer.toString(i))), new byte[0]));
        return family.build(new FamilyMetadata("m", MetricType.GAUGE, Optional.empty(), Optional.empty()));
    }
}
