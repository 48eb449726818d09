package dev.quorumgate.metrics.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class MetricCursorTest {
    /** The label values to test. The longest needs a two-byte length prefix. */
    private static final List<String> VALUES = List.of("", "a", "v".repeat(200));

    @Test
    void labelComparisonIgnoresSampleValues() {
        Random random = new Random(1);
        int equal = 0;
        for (int i = 0; i < 5000; i++) {
            List<List<Label>> a = List.of(randomLabels(random), randomLabels(random));
            List<List<Label>> b = List.of(randomLabels(random), randomLabels(random));
            equal += a.equals(b) ? 1 : 0;

            assertThat(MetricCursor.haveSameLabels(encodeMetrics(a, random), encodeMetrics(b, random)))
                    .isEqualTo(a.equals(b));
        }

        assertThat(equal).isPositive();
    }

    private static List<Label> randomLabels(Random random) {
        List<Label> labels = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            labels.add(new Label("l" + labels.size(), VALUES.get(random.nextInt(VALUES.size()))));
        }
        return labels;
    }

    private static byte[] encodeMetrics(List<List<Label>> series, Random random) {
        MetricFamily.Builder family = new MetricFamily.Builder();
        series.forEach(labels -> family.add(labels, new byte[random.nextInt(300)]));
        return family.build(FamilyMetadata.of("m", MetricType.GAUGE)).metrics();
    }
}
