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
    static Histogram withBounds(Histogram histogram, SortedSet<Double> bounds) throws NotAddableException {
        Set<Double> own = new HashSet<>(HistogramSum.bounds(histogram));
        Histogram.Builder wider = histogram.toBuilder();
        NavigableMap<Double, Double> observations =
                own.isEmpty() && HistogramSum.isNative(histogram) ? ofNative(histogram) : ofClassic(histogram);
        double below = 0;
        for (double bound : bounds) {
            while (!observations.isEmpty() && observations.firstKey() <= bound) {
                below += Objects.requireNonNull(observations.pollFirstEntry()).getValue();
            }
            if (!own.contains(bound)) {
                wider.addBucket(bucket(bound, below));
            }
        }
        return wider.build();
    }

    static Bucket bucket(double bound, double count) {
        Bucket.Builder bucket = Bucket.newBuilder().setUpperBound(bound);
        return (count == Math.rint(count)
                        ? bucket.setCumulativeCount((long) count)
                        : bucket.setCumulativeCountFloat(count))
                .build();
    }

    /** Returns the histogram with native buckets that can be added to the native buckets of {@code other}. */
    static Histogram withNativeBucketsLike(Histogram histogram, Histogram other) throws NotAddableException {
        boolean isNative = HistogramSum.isNative(histogram);
        if (isNative && histogram.getZeroThreshold() == other.getZeroThreshold()) {
            return histogram;
        }
        int schema = isNative ? histogram.getSchema() : other.getSchema();
        SortedMap<Integer, Double> negative = new TreeMap<>();
        SortedMap<Integer, Double> positive = new TreeMap<>();
        double zeros = 0;
        double previous = 0;
        for (Map.Entry<Double, Double> each : (isNative ? ofNative(histogram) : ofClassic(histogram)).entrySet()) {
            // As in Prometheus, an observation above all finite bounds is placed at the highest bound.
            double value = Double.isFinite(each.getKey()) ? each.getKey() : previous;
            previous = value;
            if (Math.abs(value) <= other.getZeroThreshold() || value == 0) {
                zeros += each.getValue();
            } else {
                double exact = Math.scalb(StrictMath.log(Math.abs(value)) / LN_2, schema);
                (value < 0 ? negative : positive)
                        .merge((int) Math.ceil(exact - Math.copySign(ROUNDING, value)), each.getValue(), Double::sum);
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
        HistogramSum.writeNative(
                result,
                NativeBucketSum.of(schema, negative),
                zeros,
                NativeBucketSum.of(schema, positive),
                HistogramSum.hasFractionalCounts(histogram));
        return result.build();
    }

    /** Returns the non-cumulative count of each classic bucket, keyed by upper bound. */
    private static NavigableMap<Double, Double> ofClassic(Histogram histogram) {
        double count = HistogramSum.count(histogram);
        NavigableMap<Double, Double> observations = new TreeMap<>();
        histogram
                .getBucketList()
                .forEach(bucket -> observations.put(HistogramSum.bound(bucket), HistogramSum.count(bucket)));
        observations.put(Double.POSITIVE_INFINITY, count);
        if (observations.size() == 1) {
            return new TreeMap<>(Map.of(count == 0 ? 0 : histogram.getSampleSum() / count, count));
        }
        double below = 0;
        for (Map.Entry<Double, Double> bucket : observations.entrySet()) {
            below = bucket.setValue(bucket.getValue() - below);
        }
        return observations;
    }

    private static NavigableMap<Double, Double> ofNative(Histogram histogram) throws NotAddableException {
        int schema = histogram.getSchema();
        NavigableMap<Double, Double> observations = new TreeMap<>(
                Map.of(0.0, CheckedArithmetic.count(histogram.getZeroCountFloat(), histogram.getZeroCount())));
        NativeBucketSum.ofNegative(histogram, schema)
                .forEach((index, count) -> observations.merge(-upperBound(index - 1, schema), count, Double::sum));
        NativeBucketSum.ofPositive(histogram, schema)
                .forEach((index, count) -> observations.merge(upperBound(index, schema), count, Double::sum));
        return observations;
    }

    private static double upperBound(int index, int schema) {
        return Math.min(Double.MAX_VALUE, StrictMath.pow(2, Math.scalb((double) index, -schema)));
    }
}
