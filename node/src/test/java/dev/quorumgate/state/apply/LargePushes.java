package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.model.PushedFamily;
import dev.quorumgate.metrics.model.PushedMetric;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/** Builds test pushes with many groups, metric names, series or buckets. */
public final class LargePushes {
    private LargePushes() {}

    /** Returns one push with a single gauge for each of {@code count} groups. */
    public static List<Command> groupPushes(int count, IntFunction<GroupingKey> key) {
        return groupPushes(count, key, gauge("m", 1));
    }

    static List<Command> groupPushes(int count, IntFunction<GroupingKey> key, PushedFamily... families) {
        return IntStream.range(0, count)
                .mapToObj(i -> TestPushes.put(key.apply(i), families))
                .toList();
    }

    static PushedFamily gauge(String name, int series) {
        return gauge(name, series, "series");
    }

    static PushedFamily gauge(String name, int series, String label) {
        return family(name, MetricType.GAUGE, series, label, gaugeValue());
    }

    static PushedFamily[] gaugeFamilies(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> gauge(prefix + i, 1)).toArray(PushedFamily[]::new);
    }

    static PushedFamily counter(String name, int series) {
        Metric.Builder value = Metric.newBuilder();
        value.getCounterBuilder().setValue(1);
        return family(name, MetricType.COUNTER, series, "series", value);
    }

    /** Returns a native histogram family with one observation in each bucket. */
    static PushedFamily nativeHistogram(String name, int series, int buckets) {
        Metric.Builder value = Metric.newBuilder();
        value.getHistogramBuilder()
                .setSchema(8)
                .setSampleCount(buckets)
                .addPositiveSpanBuilder()
                .setLength(buckets);
        for (int i = 0; i < buckets; i++) {
            value.getHistogramBuilder().addPositiveDelta(i == 0 ? 1 : 0);
        }
        return family(name, MetricType.HISTOGRAM, series, "series", value);
    }

    static PushedFamily classicHistogram(String name, int series, int buckets) {
        Metric.Builder value = Metric.newBuilder();
        for (int i = 0; i < buckets; i++) {
            value.getHistogramBuilder()
                    .setSampleCount(i)
                    .addBucketBuilder()
                    .setUpperBound(i)
                    .setCumulativeCount(i);
        }
        return family(name, MetricType.HISTOGRAM, series, "series", value);
    }

    private static Metric.Builder gaugeValue() {
        Metric.Builder value = Metric.newBuilder();
        value.getGaugeBuilder().setValue(1);
        return value;
    }

    private static PushedFamily family(String name, MetricType type, int series, String label, Metric.Builder value) {
        byte[] bytes = value.build().toByteArray();
        return TestPushes.family(
                name,
                type,
                IntStream.range(0, series)
                        .mapToObj(i ->
                                new PushedMetric(List.of(new Label(label, "s" + i)), bytes, Optional.empty(), true))
                        .toArray(PushedMetric[]::new));
    }
}
