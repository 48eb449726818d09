package dev.quorumgate.metrics.sum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Summary;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Finds what the cumulative value of one sender has gained since an earlier one. Counts are whole numbers, as in OTLP. */
public final class CumulativeToDelta {
    private CumulativeToDelta() {}

    /** Returns whether a value is ahead of another one of its stream. Times cannot decide that, because two exports can have the same. */
    public static boolean isAhead(Metric value, Metric other) {
        return progress(value) > progress(other);
    }

    public static boolean hasCounted(Metric value) {
        return progress(value) > 0;
    }

    private static double progress(Metric value) {
        return value.hasCounter()
                ? value.getCounter().getValue()
                : (double) (value.getHistogram().getSampleCount()
                        + value.getSummary().getSampleCount());
    }

    /** Returns a histogram or a summary with the sum of an earlier one, if it has none. */
    public static Metric withSum(Metric value, Metric earlier) {
        if (value.hasHistogram() && !value.getHistogram().hasSampleSum()) {
            return value.toBuilder()
                    .setHistogram(value.getHistogram().toBuilder()
                            .setSampleSum(earlier.getHistogram().getSampleSum()))
                    .build();
        }
        if (value.hasSummary() && !value.getSummary().hasSampleSum()) {
            return value.toBuilder()
                    .setSummary(value.getSummary().toBuilder()
                            .setSampleSum(earlier.getSummary().getSampleSum()))
                    .build();
        }
        return value;
    }

    /** Returns the gain of the count and the sum, for histograms whose buckets contradict each other. */
    public static Metric withoutBuckets(Metric earlier, Metric later) {
        return Metric.newBuilder()
                .setHistogram(Histogram.newBuilder()
                        .setSampleCount(later.getHistogram().getSampleCount()
                                - earlier.getHistogram().getSampleCount())
                        .setSampleSum(later.getHistogram().getSampleSum()
                                - earlier.getHistogram().getSampleSum()))
                .build();
    }

    /** Returns the value with these fields, which a node has written. */
    public static Metric decode(byte[] fields) {
        try {
            return Metric.parseFrom(fields);
        } catch (InvalidProtocolBufferException e) {
            return Metric.getDefaultInstance();
        }
    }

    /** Returns the part of a value that {@link #between} needs of the earlier one. */
    public static Metric toRemember(Metric value) {
        Metric.Builder kept = value.toBuilder();
        if (value.hasCounter()) {
            kept.getCounterBuilder().clearExemplar();
        } else if (value.hasHistogram()) {
            kept.getHistogramBuilder()
                    .clearExemplars()
                    .getBucketBuilderList()
                    .forEach(bucket -> bucket.clearUpperBound().clearExemplar());
        }
        return kept.build();
    }

    /** Returns the cumulative value after a delta. */
    public static Metric plus(MetricType type, Optional<Metric> earlier, Metric delta, LongConsumer work)
            throws NotAddableException {
        BucketMergePolicy leniency = new BucketMergePolicy(false, kind -> {}, work);
        Metric.Builder sum = new SeriesSum(type, GaugeMode.SUM, Increment.Origin.EXPORT, 0, Optional.of(leniency))
                .add(earlier, delta).toBuilder();
        if (sum.hasCounter()) {
            sum.getCounterBuilder().clearCreatedTimestamp();
        }
        return sum.build();
    }

    /** Returns the difference, with the exemplars of the values that have increased. */
    public static Metric between(Metric earlier, Metric later) throws NotAddableException {
        Metric.Builder delta = later.toBuilder();
        if (later.hasCounter()) {
            Counter.Builder counter = delta.getCounterBuilder();
            counter.setValue(counter.getValue() - earlier.getCounter().getValue());
            if (counter.getValue() == 0) {
                counter.clearExemplar();
            }
        } else if (later.hasSummary()) {
            Summary.Builder summary = delta.getSummaryBuilder();
            summary.setSampleCount(
                            summary.getSampleCount() - earlier.getSummary().getSampleCount())
                    .setSampleSum(summary.getSampleSum() - earlier.getSummary().getSampleSum());
        } else {
            subtract(earlier.getHistogram(), delta.getHistogramBuilder());
        }
        return delta.build();
    }

    private static void subtract(Histogram earlier, Histogram.Builder delta) throws NotAddableException {
        delta.setSampleCount(delta.getSampleCount() - earlier.getSampleCount());
        if (delta.hasSampleSum()) {
            delta.setSampleSum(delta.getSampleSum() - earlier.getSampleSum());
        }
        if (delta.getSampleCount() == 0) {
            delta.clearExemplars();
        }
        if (delta.getBucketCount() != earlier.getBucketCount()) {
            throw new NotAddableException("it has other buckets than in the previous export of its sender");
        }
        long below = 0;
        for (int i = 0; i < delta.getBucketCount(); i++) {
            Bucket.Builder bucket = delta.getBucketBuilder(i);
            bucket.setCumulativeCount(
                    bucket.getCumulativeCount() - earlier.getBucket(i).getCumulativeCount());
            if (bucket.getCumulativeCount() < below) {
                throw shrunk();
            }
            if (bucket.getCumulativeCount() == below) {
                bucket.clearExemplar();
            }
            below = bucket.getCumulativeCount();
        }
        if (delta.hasSchema()) {
            subtractNative(earlier, delta);
        }
    }

    /** The resolution of a process falls as its values spread. */
    private static void subtractNative(Histogram earlier, Histogram.Builder delta) throws NotAddableException {
        Histogram later = delta.build();
        int schema = Math.min(earlier.getSchema(), later.getSchema());
        NativeBucketSum negative = NativeBucketSum.ofNegative(later, schema);
        NativeBucketSum positive = NativeBucketSum.ofPositive(later, schema);
        if (later.getZeroCount() < earlier.getZeroCount()
                || !negative.subtract(NativeBucketSum.ofNegative(earlier, schema))
                || !positive.subtract(NativeBucketSum.ofPositive(earlier, schema))) {
            throw shrunk();
        }
        delta.setSchema(schema)
                .setZeroCount(later.getZeroCount() - earlier.getZeroCount())
                .clearNegativeSpan()
                .clearNegativeDelta()
                .clearPositiveSpan()
                .clearPositiveDelta()
                .addAllNegativeSpan(negative.spans())
                .addAllPositiveSpan(positive.spans());
        negative.forEachDelta(delta::addNegativeDelta);
        positive.forEachDelta(delta::addPositiveDelta);
    }

    private static NotAddableException shrunk() {
        return new NotAddableException(
                "a bucket has less than in the previous export of its sender; give each process its own service.instance.id");
    }
}
