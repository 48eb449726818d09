package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.format.NativeSchemas;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adds histograms that have classic buckets, native buckets, or both. Single-use. */
final class HistogramSum {
    private static final String START_AGAIN =
            "; give all senders the same buckets, or delete the metric to start again";
    private static final int SHOWN_BOUNDS_MAX = 20;

    private final List<Histogram> parts;
    private final Histogram.Builder total = Histogram.newBuilder();
    private final boolean isFractional;

    private HistogramSum(List<Histogram> parts) {
        this.parts = parts;
        this.isFractional = parts.stream()
                .anyMatch(part -> hasFractionalCounts(part)
                        || part.getBucketList().stream().anyMatch(bucket -> bucket.getCumulativeCountFloat() > 0));
    }

    /**
     * Returns the sum of a stored and a pushed histogram, without a creation time. Rejects histograms with different
     * buckets.
     */
    static Histogram.Builder of(Optional<Histogram> stored, Histogram pushed) throws NotAddableException {
        if (stored.isPresent()) {
            requireSameBuckets(stored.get(), pushed);
        }
        return ofAlike(stored.map(old -> List.of(old, pushed)).orElse(List.of(pushed)));
    }

    /** Returns the sum of histograms that are known to have the same buckets, without a creation time. */
    static Histogram.Builder ofAlike(List<Histogram> parts) throws NotAddableException {
        HistogramSum sum = new HistogramSum(parts);
        sum.addCountAndSum();
        sum.addClassic();
        if (isNative(parts.get(0))) {
            sum.addNative();
        }
        return sum.total;
    }

    /**
     * Lowers the resolution of a histogram with integer counts until it has at most {@code bucketsMax} native buckets,
     * or reaches the lowest resolution.
     */
    static Histogram.Builder within(Histogram.Builder sum, int bucketsMax) throws NotAddableException {
        Histogram.Builder coarser = sum;
        while (coarser.getNegativeDeltaCount() + coarser.getPositiveDeltaCount() > bucketsMax
                && coarser.getSchema() > NativeSchemas.MIN) {
            Histogram empty = Histogram.newBuilder()
                    .setSchema(coarser.getSchema() - 1)
                    .setZeroThreshold(coarser.getZeroThreshold())
                    .build();
            coarser = ofAlike(List.of(coarser.build(), empty));
        }
        return coarser;
    }

    private static void requireSameBuckets(Histogram stored, Histogram pushed) throws NotAddableException {
        if (!bounds(stored).equals(bounds(pushed))) {
            throw new NotAddableException("it is pushed with the buckets " + shown(bounds(pushed)) + " and stored with "
                    + shown(bounds(stored)) + START_AGAIN);
        }
        if (isNative(stored) != isNative(pushed)) {
            throw new NotAddableException("only the " + (isNative(stored) ? "stored" : "pushed")
                    + " histogram has native buckets" + START_AGAIN);
        }
        if (stored.getZeroThreshold() != pushed.getZeroThreshold()) {
            throw new NotAddableException("it is pushed with the zero threshold " + pushed.getZeroThreshold()
                    + " and stored with " + stored.getZeroThreshold() + START_AGAIN);
        }
    }

    private void addCountAndSum() throws NotAddableException {
        double count = 0;
        double sum = 0;
        for (Histogram part : parts) {
            count = CheckedArithmetic.addCounts(count, count(part));
            sum += part.getSampleSum();
        }
        total.setSampleSum(CheckedArithmetic.finite(sum));
        if (isFractional) {
            total.setSampleCountFloat(count);
        } else {
            total.setSampleCount((long) count);
        }
    }

    private void addClassic() throws NotAddableException {
        SortedMap<Double, Bucket.Builder> buckets = new TreeMap<>();
        for (Histogram part : parts) {
            for (Bucket bucket : part.getBucketList()) {
                Bucket.Builder sum = buckets.computeIfAbsent(
                        bound(bucket), bound -> Bucket.newBuilder().setUpperBound(bound));
                add(sum, count(bucket));
                if (bucket.hasExemplar()) {
                    sum.setExemplar(bucket.getExemplar());
                }
            }
        }
        // Some clients omit the +Inf bucket, which equals the count.
        Bucket.Builder last = buckets.get(Double.POSITIVE_INFINITY);
        for (Histogram part : parts) {
            if (last != null
                    && part.getBucketList().stream().noneMatch(bucket -> bound(bucket) == Double.POSITIVE_INFINITY)) {
                add(last, count(part));
            }
        }
        buckets.values().forEach(total::addBucket);
    }

    private void add(Bucket.Builder bucket, double more) throws NotAddableException {
        double count = CheckedArithmetic.addCounts(
                CheckedArithmetic.count(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount()), more);
        if (isFractional) {
            bucket.setCumulativeCountFloat(count);
        } else {
            bucket.setCumulativeCount((long) count);
        }
    }

    /**
     * Adds the native buckets at the lowest resolution of all inputs. Resolutions can differ because clients lower
     * theirs when they have too many buckets.
     */
    private void addNative() throws NotAddableException {
        int schema = parts.stream().mapToInt(Histogram::getSchema).min().orElseThrow();
        NativeBucketSum negative = new NativeBucketSum(schema);
        NativeBucketSum positive = new NativeBucketSum(schema);
        double zeros = 0;
        for (Histogram part : parts) {
            negative.addNegative(part);
            positive.addPositive(part);
            zeros = CheckedArithmetic.addCounts(
                    zeros, CheckedArithmetic.count(part.getZeroCountFloat(), part.getZeroCount()));
            if (part.getExemplarsCount() > 0) {
                total.clearExemplars().addAllExemplars(part.getExemplarsList());
            }
        }
        total.setSchema(schema).setZeroThreshold(parts.get(0).getZeroThreshold());
        writeNative(total, negative, zeros, positive, isFractional);
    }

    static void writeNative(
            Histogram.Builder total,
            NativeBucketSum negative,
            double zeros,
            NativeBucketSum positive,
            boolean isFractional) {
        total.addAllNegativeSpan(negative.spans()).addAllPositiveSpan(positive.spans());
        if (isFractional) {
            total.setZeroCountFloat(zeros);
            negative.forEachCount(total::addNegativeCount);
            positive.forEachCount(total::addPositiveCount);
        } else {
            total.setZeroCount((long) zeros);
            negative.forEachDelta(total::addNegativeDelta);
            positive.forEachDelta(total::addPositiveDelta);
        }
        if (total.getNegativeSpanCount() + total.getPositiveSpanCount() == 0) {
            total.addPositiveSpanBuilder().setOffset(0).setLength(0); // marks an empty histogram as native
        }
    }

    static boolean isNative(Histogram histogram) {
        return histogram.getPositiveSpanCount() + histogram.getNegativeSpanCount() > 0
                || histogram.getZeroThreshold() > 0
                || histogram.getZeroCount() != 0
                || histogram.getZeroCountFloat() > 0;
    }

    static boolean hasFractionalCounts(Histogram histogram) {
        return histogram.getSampleCountFloat() > 0 || histogram.getZeroCountFloat() > 0;
    }

    static double count(Bucket bucket) {
        return CheckedArithmetic.count(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
    }

    static double count(Histogram histogram) {
        return CheckedArithmetic.count(histogram.getSampleCountFloat(), histogram.getSampleCount());
    }

    /** Returns a bucket's upper bound, normalized so that 0 and -0, and all NaNs, have the same bits. */
    static double bound(Bucket bucket) {
        return Double.isNaN(bucket.getUpperBound()) ? Double.NaN : bucket.getUpperBound() + 0.0;
    }

    /** Returns the sorted upper bounds of the classic buckets, excluding +Inf. */
    static List<Double> bounds(Histogram histogram) {
        return histogram.getBucketList().stream()
                .map(HistogramSum::bound)
                .filter(bound -> bound != Double.POSITIVE_INFINITY)
                .sorted()
                .toList();
    }

    private static String shown(List<Double> bounds) {
        return bounds.size() > SHOWN_BOUNDS_MAX
                ? bounds.subList(0, SHOWN_BOUNDS_MAX) + " and " + (bounds.size() - SHOWN_BOUNDS_MAX) + " more"
                : bounds.toString();
    }
}
