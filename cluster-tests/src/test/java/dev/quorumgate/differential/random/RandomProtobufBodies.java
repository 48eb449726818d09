package dev.quorumgate.differential.random;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import com.google.protobuf.UnknownFieldSet;
import dev.quorumgate.differential.wire.ProtobufFamilies;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Gauge;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.LabelPair;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.MetricFamily;
import dev.quorumgate.proto.client.MetricType;
import dev.quorumgate.proto.client.Quantile;
import dev.quorumgate.proto.client.Summary;
import dev.quorumgate.proto.client.Untyped;
import java.util.ArrayList;
import java.util.List;

/** Generates delimited protobuf bodies with all metric types, native histograms, and occasional invalid content. */
final class RandomProtobufBodies {
    private static final int FAMILIES_MAX = 3;
    private static final int UNKNOWN_FIELD = 99;
    private static final List<String> NAMES = List.of("m", "n", "h", "s", "h", "h_count", "nat", "nat", "c_total", "g");
    private static final List<String> UNUSUAL_NAMES = List.of("", "1 x", "m.n", "caf\u00e9", "a b", "m\n1");
    private static final List<Double> VALUES = List.of(
            0.0,
            -0.0,
            1.0,
            2.5,
            -1.0,
            1e6,
            1e300,
            Double.MIN_VALUE,
            Double.NaN,
            Double.POSITIVE_INFINITY,
            Double.NEGATIVE_INFINITY);
    private static final List<String> LABEL_VALUES = List.of("1", "2", "", "\u00fc", "a\"b\\c\nd", "\ud83d\ude00");

    private final SeededRandom random;

    RandomProtobufBodies(SeededRandom random) {
        this.random = random;
    }

    ByteString nextBody() {
        List<MetricFamily> families = new ArrayList<>();
        int count = random.oneIn(20) ? 0 : 1 + random.nextInt(FAMILIES_MAX);
        for (int i = 0; i < count; i++) {
            families.add(randomFamily());
        }
        return ProtobufFamilies.write(families);
    }

    private MetricFamily randomFamily() {
        String name = random.oneIn(25) ? random.pick(UNUSUAL_NAMES) : random.pick(NAMES);
        MetricFamily.Builder family = MetricFamily.newBuilder().setName(name);
        MetricType type = randomType(name);
        if (!random.oneIn(30)) {
            family.setType(type);
        }
        if (random.oneIn(3)) {
            family.setHelp(random.pick("Some help.", "Other help", "", "a\\b\nc"));
        }
        if (random.oneIn(15)) {
            family.setUnit("seconds");
        }
        int metrics = random.oneIn(25) ? 0 : 1 + random.nextInt(3);
        for (int i = 0; i < metrics; i++) {
            family.addMetric(
                    randomMetric(random.oneIn(40) ? random.pick(List.of(MetricType.values())) : type, name, i));
        }
        if (random.oneIn(40)) {
            family.setUnknownFields(unknownFields());
        }
        return family.build();
    }

    private MetricType randomType(String name) {
        if (random.oneIn(12)) {
            return random.pick(List.of(MetricType.values()));
        }
        return switch (name) {
            case "h", "nat" -> random.oneIn(6) ? MetricType.GAUGE_HISTOGRAM : MetricType.HISTOGRAM;
            case "s" -> MetricType.SUMMARY;
            case "c_total" -> MetricType.COUNTER;
            case "g" -> MetricType.GAUGE;
            default -> random.pick(List.of(MetricType.UNTYPED, MetricType.GAUGE));
        };
    }

    private Metric randomMetric(MetricType type, String name, int number) {
        Metric.Builder metric = Metric.newBuilder();
        if (number > 0) {
            metric.addLabel(label("n", Integer.toString(number)));
        }
        if (random.oneIn(3)) {
            metric.addLabel(label(random.pick("x", "y", "instance", "job"), random.pick(LABEL_VALUES)));
        }
        if (random.oneIn(40)) {
            metric.addLabel(label(random.pick("", "a-b", "__x", "le", "quantile", "n", "caf\u00e9"), "1"));
        }
        if (random.oneIn(60)) {
            metric.setTimestampMs(random.nextInt(2));
        }
        switch (type) {
            case COUNTER -> metric.setCounter(randomCounter());
            case GAUGE -> metric.setGauge(Gauge.newBuilder().setValue(randomValue()));
            case SUMMARY -> metric.setSummary(randomSummary());
            case UNTYPED -> metric.setUntyped(Untyped.newBuilder().setValue(randomValue()));
            default -> metric.setHistogram(name.equals("nat") ? randomNativeHistogram() : randomClassicHistogram());
        }
        if (random.oneIn(50)) {
            metric.setGauge(Gauge.newBuilder().setValue(7));
        }
        if (random.oneIn(50)) {
            metric.setUnknownFields(unknownFields());
        }
        return metric.build();
    }

    private Counter randomCounter() {
        Counter.Builder counter = Counter.newBuilder().setValue(randomValue());
        if (random.oneIn(4)) {
            counter.setExemplar(randomExemplar());
        }
        if (random.oneIn(4)) {
            counter.setCreatedTimestamp(fixedTimestamp());
        }
        return counter.build();
    }

    private Summary randomSummary() {
        Summary.Builder summary = Summary.newBuilder();
        int quantiles = random.nextInt(3);
        for (int i = 0; i < quantiles; i++) {
            double quantile = random.oneIn(25) ? random.pick(VALUES) : i / 4.0;
            summary.addQuantile(Quantile.newBuilder().setQuantile(quantile).setValue(randomValue()));
        }
        if (!random.oneIn(5)) {
            summary.setSampleCount(random.nextInt(100)).setSampleSum(randomValue());
        }
        if (random.oneIn(4)) {
            summary.setCreatedTimestamp(fixedTimestamp());
        }
        return summary.build();
    }

    private Histogram randomClassicHistogram() {
        Histogram.Builder histogram = Histogram.newBuilder();
        boolean floats = random.oneIn(5);
        int buckets = random.nextInt(4);
        for (int i = 0; i < buckets; i++) {
            Bucket.Builder bucket = Bucket.newBuilder();
            bucket.setUpperBound(random.oneIn(25) ? random.pick(VALUES) : i == 3 ? Double.POSITIVE_INFINITY : i);
            if (floats) {
                bucket.setCumulativeCountFloat(i + 0.5);
            } else {
                bucket.setCumulativeCount(i);
            }
            if (random.oneIn(5)) {
                bucket.setExemplar(randomExemplar());
            }
            histogram.addBucket(bucket);
        }
        if (floats) {
            histogram.setSampleCountFloat(buckets + 0.5);
        } else if (!random.oneIn(8)) {
            histogram.setSampleCount(buckets + random.nextInt(2));
        }
        if (!random.oneIn(5)) {
            histogram.setSampleSum(randomValue());
        }
        if (random.oneIn(5)) {
            histogram.setCreatedTimestamp(fixedTimestamp());
        }
        return histogram.build();
    }

    /**
     * Returns a native histogram that is occasionally invalid, because Quorumgate validates native histograms and the
     * Pushgateway does not.
     */
    private Histogram randomNativeHistogram() {
        boolean isInvalid = random.oneIn(10);
        Histogram.Builder histogram = Histogram.newBuilder().setSchema(random.nextInt(12) - 3 - (isInvalid ? 4 : 0));
        int length = 1 + random.nextInt(4);
        int zeros = random.nextInt(3);
        histogram.setZeroThreshold(0.001).setSampleSum(randomValue());
        histogram.addPositiveSpan(span(random.nextInt(5) - 2, length + (isInvalid && random.oneIn(2) ? 1 : 0)));
        if (random.oneIn(4)) {
            double total = zeros;
            for (int i = 0; i < length; i++) {
                histogram.addPositiveCount(i + 0.5);
                total += i + 0.5;
            }
            histogram.setZeroCountFloat(zeros).setSampleCountFloat(total);
        } else {
            long total = zeros;
            for (int i = 0; i < length; i++) {
                histogram.addPositiveDelta(i == 0 ? 1 : isInvalid ? -2 : i);
                total += 1 + i * (i + 1) / 2;
            }
            if (random.oneIn(3)) {
                histogram.addNegativeSpan(span(0, 1)).addNegativeDelta(2);
                total += 2;
            }
            histogram.setZeroCount(zeros).setSampleCount(total);
        }
        if (random.oneIn(4)) {
            histogram.addExemplars(randomExemplar());
        }
        if (random.oneIn(4)) {
            histogram.addBucket(Bucket.newBuilder().setUpperBound(1).setCumulativeCount(1));
        }
        return histogram.build();
    }

    private static BucketSpan span(int offset, int length) {
        return BucketSpan.newBuilder().setOffset(offset).setLength(length).build();
    }

    private Exemplar randomExemplar() {
        Exemplar.Builder exemplar =
                Exemplar.newBuilder().addLabel(label("trace_id", "abc")).setValue(0.5);
        return random.oneIn(2) ? exemplar.setTimestamp(fixedTimestamp()).build() : exemplar.build();
    }

    private static Timestamp fixedTimestamp() {
        return Timestamp.newBuilder().setSeconds(1_700_000_000).setNanos(5).build();
    }

    private double randomValue() {
        return random.pick(VALUES);
    }

    private static LabelPair label(String name, String value) {
        return LabelPair.newBuilder().setName(name).setValue(value).build();
    }

    private static UnknownFieldSet unknownFields() {
        return UnknownFieldSet.newBuilder()
                .addField(
                        UNKNOWN_FIELD,
                        UnknownFieldSet.Field.newBuilder().addVarint(1).build())
                .build();
    }
}
