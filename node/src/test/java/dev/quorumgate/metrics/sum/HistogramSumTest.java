package dev.quorumgate.metrics.sum;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.TextFormat;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HistogramSumTest {
    @Test
    void nativeHistogramSumEqualsHistogramOfAllObservations() throws NotAddableException {
        Random random = new Random(1);
        for (int round = 0; round < 200; round++) {
            List<Double> observations =
                    random.doubles(30, -6, 6).map(Math::exp).boxed().toList();
            int first = random.nextInt(8) - 2;
            int second = random.nextInt(8) - 2;

            Histogram sum = HistogramSum.of(
                            Optional.of(nativeHistogramOf(observations.subList(0, 10), first)),
                            nativeHistogramOf(observations.subList(10, 30), second))
                    .build();

            assertThat(sum).isEqualTo(nativeHistogramOf(observations, Math.min(first, second)));
        }
    }

    @Test
    void fractionalCountsMakeTheSumFractional() throws Exception {
        assertThat(HistogramSum.of(
                                Optional.of(
                                        parse(
                                                "sample_count: 3 zero_count: 1 negative_span {offset: 1 length: 1} negative_delta: 2")),
                                parse(
                                        "sample_count_float: 0.5 negative_span {offset: 1 length: 1} negative_count: 0.5"))
                        .build())
                .isEqualTo(
                        parse(
                                "sample_count_float: 3.5 sample_sum: 0 schema: 0 zero_threshold: 0 zero_count_float: 1 negative_span {offset: 1 length: 1} negative_count: 2.5"));
    }

    @ParameterizedTest
    @CsvSource({
        "zero_threshold: 2, zero threshold",
        "sample_count: 1, only the stored histogram has native",
        "zero_threshold: 1 sample_count: 9007199254740992, 2^53",
        "zero_threshold: 1 positive_span {offset: 2000000000 length: 1} positive_delta: 1, out of range"
    })
    void rejectsIncompatibleHistograms(String pushed, String reason) {
        assertThatThrownBy(() -> HistogramSum.of(Optional.of(parse("zero_threshold: 1")), parse(pushed)))
                .hasMessageContaining(reason);
    }

    @Test
    void totalUsesFirstPushTimeAsCreatedTimestamp() throws Exception {
        Metric pushed = Metric.newBuilder()
                .setHistogram(parse("created_timestamp {seconds: 1}"))
                .build();
        Metric first = new SeriesSum(
                        MetricType.HISTOGRAM, GaugeMode.LAST, Increment.Origin.PUSH, 5_000_000_000L, Optional.empty())
                .add(Optional.empty(), pushed);

        Metric second = new SeriesSum(
                        MetricType.HISTOGRAM, GaugeMode.LAST, Increment.Origin.PUSH, 9_000_000_000L, Optional.empty())
                .add(Optional.of(first), pushed);

        assertThat(second.getHistogram().getCreatedTimestamp().getSeconds()).isEqualTo(5);
    }

    private static Histogram nativeHistogramOf(List<Double> values, int schema) {
        Map<Integer, Long> counts = new TreeMap<>();
        values.forEach(value ->
                counts.merge((int) Math.ceil(Math.scalb(Math.log(value) / Math.log(2), schema)), 1L, Long::sum));
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSampleCount(values.size())
                .setSampleSum(0)
                .setSchema(schema)
                .setZeroThreshold(0)
                .setZeroCount(0);
        int end = 0;
        long previousCount = 0;
        for (Map.Entry<Integer, Long> bucket : counts.entrySet()) {
            int index = bucket.getKey();
            if (!counts.containsKey(index - 1)) {
                int length = (int) IntStream.iterate(index, counts::containsKey, i -> i + 1)
                        .count();
                histogram.addPositiveSpanBuilder().setOffset(index - end).setLength(length);
                end = index + length;
            }
            histogram.addPositiveDelta(bucket.getValue() - previousCount);
            previousCount = bucket.getValue();
        }
        return histogram.build();
    }

    private static Histogram parse(String text) throws IOException {
        return TextFormat.parse(text, Histogram.class);
    }
}
