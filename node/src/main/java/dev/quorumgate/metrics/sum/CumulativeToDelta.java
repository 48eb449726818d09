package dev.quorumgate.metrics.sum;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import dev.quorumgate.proto.client.Summary;
import java.util.Optional;
import java.util.function.LongConsumer;

/** Computes the delta between two cumulative values from the same OTLP sender. Counts are integers, as in OTLP. */
public final class CumulativeToDelta {
    private CumulativeToDelta() {}

    /**
     * Returns whether {@code value} has a higher count than another value of the same stream. Timestamps cannot order
     * the values, because two exports can have the same timestamp.
     */
    public static boolean hasHigherCount(Metric value, Metric other) {
        return cumulativeCount(value) > cumulativeCount(other);
    }

    public static boolean hasPositiveCount(Metric value) {
        return cumulativeCount(value) > 0;
    }

    /** Returns the value of a counter, or the number of observations. */
    public static double cumulativeCount(Metric value) {
        return value.hasCounter()
                ? value.getCounter().getValue()
                : (double) (value.getHistogram().getSampleCount()
                        + value.getSummary().getSampleCount());
    }

    /**
     * Returns {@code value} with the sum of {@code earlier} if it is a histogram or summary without a sum, or else
     * unchanged.
     */
    public static Metric fillMissingSum(Metric value, Metric earlier) {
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

    /** Returns the delta of only the count and the sum, for two histograms whose buckets are inconsistent. */
    public static Metric countAndSumDelta(Metric earlier, Metric later) {
        return Metric.newBuilder()
                .setHistogram(Histogram.newBuilder()
                        .setSampleCount(later.getHistogram().getSampleCount()
                                - earlier.getHistogram().getSampleCount())
                        .setSampleSum(later.getHistogram().getSampleSum()
                                - earlier.getHistogram().getSampleSum()))
                .build();
    }

    /** Decodes a metric value that a node has serialized. Returns an empty metric if the bytes are invalid. */
    public static Metric decodeValue(byte[] fields) {
        try {
            return Metric.parseFrom(fields);
        } catch (InvalidProtocolBufferException e) {
            return Metric.getDefaultInstance();
        }
    }

    /**
     * Returns a value without its exemplars and bucket bounds, which {@link #computeDelta} does not need from the
     * earlier value.
     */
    public static Metric stripForStorage(Metric value) {
        Metric.Builder stripped = value.toBuilder();
        if (value.hasCounter()) {
            stripped.getCounterBuilder().clearExemplar();
        } else if (value.hasHistogram()) {
            stripped.getHistogramBuilder()
                    .clearExemplars()
                    .getBucketBuilderList()
                    .forEach(bucket -> bucket.clearUpperBound().clearExemplar());
        }
        return stripped.build();
    }

    /** Adds a delta to an earlier cumulative value, and returns the new cumulative value. */
    public static Metric addDelta(MetricType type, Optional<Metric> earlier, Metric delta, LongConsumer work)
            throws NotAddableException {
        BucketMergePolicy mergePolicy = new BucketMergePolicy(false, kind -> {}, work);
        Metric.Builder sum = new SeriesSum(type, GaugeMode.SUM, Increment.Origin.EXPORT, 0, Optional.of(mergePolicy))
                .add(earlier, delta).toBuilder();
        if (sum.hasCounter()) {
            sum.getCounterBuilder().clearCreatedTimestamp();
        }
        return sum.build();
    }

    /** Adds two encoded values of the same series and time. */
    public static byte[] addParts(MetricType type, byte[] first, byte[] second) throws NotAddableException {
        Metric none = Metric.getDefaultInstance();
        return addDelta(
                        type,
                        Optional.of(fillMissingSum(decodeValue(first), none)),
                        fillMissingSum(decodeValue(second), none),
                        steps -> {})
                .toByteArray();
    }

    /** Returns {@code later} minus {@code earlier}, keeping only the exemplars of values that have increased. */
    public static Metric computeDelta(Metric earlier, Metric later) throws NotAddableException {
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
            throw new NotAddableException(Reason.of("it has other buckets than in the previous export of its sender"));
        }
        long previousCount = 0;
        for (int i = 0; i < delta.getBucketCount(); i++) {
            Bucket.Builder bucket = delta.getBucketBuilder(i);
            bucket.setCumulativeCount(
                    bucket.getCumulativeCount() - earlier.getBucket(i).getCumulativeCount());
            if (bucket.getCumulativeCount() < previousCount) {
                throw bucketDecreasedError();
            }
            if (bucket.getCumulativeCount() == previousCount) {
                bucket.clearExemplar();
            }
            previousCount = bucket.getCumulativeCount();
        }
        if (delta.hasSchema()) {
            subtractNative(earlier, delta);
        }
    }

    /**
     * Subtracts native buckets at the lower of the two resolutions, because a sender lowers its resolution as its
     * observations spread out.
     */
    private static void subtractNative(Histogram earlier, Histogram.Builder delta) throws NotAddableException {
        Histogram later = delta.build();
        int schema = Math.min(earlier.getSchema(), later.getSchema());
        NativeBucketSum negative = NativeBucketSum.ofNegativeBuckets(later, schema);
        NativeBucketSum positive = NativeBucketSum.ofPositiveBuckets(later, schema);
        if (later.getZeroCount() < earlier.getZeroCount()
                || !negative.subtract(NativeBucketSum.ofNegativeBuckets(earlier, schema))
                || !positive.subtract(NativeBucketSum.ofPositiveBuckets(earlier, schema))) {
            throw bucketDecreasedError();
        }
        delta.setSchema(schema)
                .setZeroCount(later.getZeroCount() - earlier.getZeroCount())
                .clearNegativeSpan()
                .clearNegativeDelta()
                .clearPositiveSpan()
                .clearPositiveDelta()
                .addAllNegativeSpan(negative.toSpans())
                .addAllPositiveSpan(positive.toSpans());
        negative.forEachDelta(delta::addNegativeDelta);
        positive.forEachDelta(delta::addPositiveDelta);
    }

    private static NotAddableException bucketDecreasedError() {
        return new NotAddableException(
                Reason.of(
                        "a bucket has less than in the previous export of its sender; give each process its own service.instance.id"));
    }
}
