package dev.quorumgate.metrics.sum;

import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Estimates the counts of buckets that a histogram lacks. Each observation is assumed to lie at the upper bound of its
 * bucket, so no new bucket is overcounted, and a quantile stays within the bucket that the sender reported. If the
 * histogram has no buckets, all observations are assumed to equal their mean.
 */
final class Rebucketing {
    private static final double LN_2 = StrictMath.log(2);

    /** The tolerance that keeps a native bucket's bound inside that bucket despite rounding errors. */
    private static final double ROUNDING = 1e-6;

    private Rebucketing() {}

    /** Returns the histogram with a classic bucket added for each of the given bounds that it lacks. */
    static Histogram addMissingBuckets(Histogram histogram, SortedSet<Double> bounds) throws NotAddableException {
        Set<Double> existingBounds = new HashSet<>(HistogramSum.classicBounds(histogram));
        Histogram.Builder extended = histogram.toBuilder();
        NavigableMap<Double, Double> observations = existingBounds.isEmpty() && HistogramSum.isNative(histogram)
                ? nativeCountsByBound(histogram)
                : classicCountsByBound(histogram);
        double cumulative = 0;
        for (double bound : bounds) {
            while (!observations.isEmpty() && observations.firstKey() <= bound) {
                cumulative +=
                        Objects.requireNonNull(observations.pollFirstEntry()).getValue();
            }
            if (!existingBounds.contains(bound)) {
                extended.addBucket(newBucket(bound, cumulative));
            }
        }
        return extended.build();
    }

    static Bucket newBucket(double bound, double count) {
        Bucket.Builder bucket = Bucket.newBuilder().setUpperBound(bound);
        return (count == Math.rint(count)
                        ? bucket.setCumulativeCount((long) count)
                        : bucket.setCumulativeCountFloat(count))
                .build();
    }

    /** Returns the histogram with native buckets that can be added to the native buckets of {@code other}. */
    static Histogram alignNativeBuckets(Histogram histogram, Histogram other) throws NotAddableException {
        boolean isNative = HistogramSum.isNative(histogram);
        if (isNative && histogram.getZeroThreshold() == other.getZeroThreshold()) {
            return histogram;
        }
        int schema = isNative ? histogram.getSchema() : other.getSchema();
        SortedMap<Integer, Double> negative = new TreeMap<>();
        SortedMap<Integer, Double> positive = new TreeMap<>();
        double zeroCount = 0;
        double previous = 0;
        for (Map.Entry<Double, Double> entry :
                (isNative ? nativeCountsByBound(histogram) : classicCountsByBound(histogram)).entrySet()) {
            // As in Prometheus, an observation above all finite bounds is placed at the highest bound.
            double value = Double.isFinite(entry.getKey()) ? entry.getKey() : previous;
            previous = value;
            if (Math.abs(value) <= other.getZeroThreshold() || value == 0) {
                zeroCount += entry.getValue();
            } else {
                double exactIndex = Math.scalb(StrictMath.log(Math.abs(value)) / LN_2, schema);
                (value < 0 ? negative : positive)
                        .merge(
                                (int) Math.ceil(exactIndex - Math.copySign(ROUNDING, value)),
                                entry.getValue(),
                                Double::sum);
            }
        }
        Histogram.Builder result = histogram.toBuilder()
                .setSchema(schema)
                .setZeroThreshold(other.getZeroThreshold())
                .clearZeroCount()
                .clearZeroCountFloat()
                .clearNegativeSpan()
                .clearNegativeDelta()
                .clearNegativeCount()
                .clearPositiveSpan()
                .clearPositiveDelta()
                .clearPositiveCount();
        HistogramSum.writeNativeBuckets(
                result,
                NativeBucketSum.of(schema, negative),
                zeroCount,
                NativeBucketSum.of(schema, positive),
                HistogramSum.hasFractionalCounts(histogram));
        return result.build();
    }

    /** Returns the non-cumulative count of each classic bucket, keyed by upper bound. */
    private static NavigableMap<Double, Double> classicCountsByBound(Histogram histogram) {
        double count = HistogramSum.sampleCount(histogram);
        NavigableMap<Double, Double> observations = new TreeMap<>();
        histogram
                .getBucketList()
                .forEach(bucket ->
                        observations.put(HistogramSum.normalizedBound(bucket), HistogramSum.cumulativeCount(bucket)));
        observations.put(Double.POSITIVE_INFINITY, count);
        if (observations.size() == 1) {
            return new TreeMap<>(Map.of(count == 0 ? 0 : histogram.getSampleSum() / count, count));
        }
        double cumulative = 0;
        for (Map.Entry<Double, Double> bucket : observations.entrySet()) {
            cumulative = bucket.setValue(bucket.getValue() - cumulative);
        }
        return observations;
    }

    private static NavigableMap<Double, Double> nativeCountsByBound(Histogram histogram) throws NotAddableException {
        int schema = histogram.getSchema();
        NavigableMap<Double, Double> observations = new TreeMap<>(
                Map.of(0.0, CheckedArithmetic.selectCount(histogram.getZeroCountFloat(), histogram.getZeroCount())));
        NativeBucketSum.ofNegativeBuckets(histogram, schema)
                .forEach((index, count) -> observations.merge(-upperBound(index - 1, schema), count, Double::sum));
        NativeBucketSum.ofPositiveBuckets(histogram, schema)
                .forEach((index, count) -> observations.merge(upperBound(index, schema), count, Double::sum));
        return observations;
    }

    private static double upperBound(int index, int schema) {
        return Math.min(Double.MAX_VALUE, StrictMath.pow(2, Math.scalb((double) index, -schema)));
    }
}
