package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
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

    private final List<Histogram> histograms;
    private final Histogram.Builder total = Histogram.newBuilder();
    private final boolean isFractional;

    private HistogramSum(List<Histogram> histograms) {
        this.histograms = histograms;
        this.isFractional = histograms.stream()
                .anyMatch(histogram -> hasFractionalCounts(histogram)
                        || histogram.getBucketList().stream().anyMatch(bucket -> bucket.getCumulativeCountFloat() > 0));
    }

    /**
     * Returns the sum of a stored and a pushed histogram, without a creation time. Rejects histograms with different
     * buckets.
     */
    static Histogram.Builder of(Optional<Histogram> stored, Histogram pushed) throws NotAddableException {
        if (stored.isPresent()) {
            requireSameBuckets(stored.get(), pushed);
        }
        return sumWithSameBuckets(stored.map(old -> List.of(old, pushed)).orElse(List.of(pushed)));
    }

    /** Returns the sum of histograms that are known to have the same buckets, without a creation time. */
    static Histogram.Builder sumWithSameBuckets(List<Histogram> histograms) throws NotAddableException {
        HistogramSum sum = new HistogramSum(histograms);
        sum.addCountAndSum();
        sum.addClassicBuckets();
        if (isNative(histograms.get(0))) {
            sum.addNativeBuckets();
        }
        return sum.total;
    }

    /**
     * Lowers the resolution of a histogram with integer counts until it has at most {@code bucketsMax} native buckets,
     * or reaches the lowest resolution.
     */
    static Histogram.Builder limitNativeBuckets(Histogram.Builder sum, int bucketsMax) throws NotAddableException {
        Histogram.Builder coarser = sum;
        while (coarser.getNegativeDeltaCount() + coarser.getPositiveDeltaCount() > bucketsMax
                && coarser.getSchema() > NativeSchemas.MIN) {
            Histogram empty = Histogram.newBuilder()
                    .setSchema(coarser.getSchema() - 1)
                    .setZeroThreshold(coarser.getZeroThreshold())
                    .build();
            coarser = sumWithSameBuckets(List.of(coarser.build(), empty));
        }
        return coarser;
    }

    private static void requireSameBuckets(Histogram stored, Histogram pushed) throws NotAddableException {
        if (!classicBounds(stored).equals(classicBounds(pushed))) {
            throw new NotAddableException(Reason.of(
                    "it is pushed with the buckets %s and stored with %s" + START_AGAIN,
                    formatBounds(classicBounds(pushed)),
                    formatBounds(classicBounds(stored))));
        }
        if (isNative(stored) != isNative(pushed)) {
            throw new NotAddableException(Reason.of(
                    "only the %s histogram has native buckets" + START_AGAIN,
                    Reason.ofPublic(isNative(stored) ? "stored" : "pushed")));
        }
        if (stored.getZeroThreshold() != pushed.getZeroThreshold()) {
            throw new NotAddableException(Reason.of(
                    "it is pushed with the zero threshold %s and stored with %s" + START_AGAIN,
                    pushed.getZeroThreshold(),
                    stored.getZeroThreshold()));
        }
    }

    private void addCountAndSum() throws NotAddableException {
        double count = 0;
        double sum = 0;
        for (Histogram histogram : histograms) {
            count = CheckedArithmetic.addCounts(count, sampleCount(histogram));
            sum += histogram.getSampleSum();
        }
        total.setSampleSum(CheckedArithmetic.requireFinite(sum));
        if (isFractional) {
            total.setSampleCountFloat(count);
        } else {
            total.setSampleCount((long) count);
        }
    }

    private void addClassicBuckets() throws NotAddableException {
        SortedMap<Double, Bucket.Builder> buckets = new TreeMap<>();
        for (Histogram histogram : histograms) {
            for (Bucket bucket : histogram.getBucketList()) {
                Bucket.Builder sum = buckets.computeIfAbsent(
                        normalizedBound(bucket), bound -> Bucket.newBuilder().setUpperBound(bound));
                addToBucket(sum, cumulativeCount(bucket));
                if (bucket.hasExemplar()) {
                    sum.setExemplar(bucket.getExemplar());
                }
            }
        }
        // Some clients omit the +Inf bucket, which equals the count.
        Bucket.Builder infiniteBucket = buckets.get(Double.POSITIVE_INFINITY);
        for (Histogram histogram : histograms) {
            if (infiniteBucket != null
                    && histogram.getBucketList().stream()
                            .noneMatch(bucket -> normalizedBound(bucket) == Double.POSITIVE_INFINITY)) {
                addToBucket(infiniteBucket, sampleCount(histogram));
            }
        }
        buckets.values().forEach(total::addBucket);
    }

    private void addToBucket(Bucket.Builder bucket, double addedCount) throws NotAddableException {
        double count = CheckedArithmetic.addCounts(
                CheckedArithmetic.selectCount(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount()),
                addedCount);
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
    private void addNativeBuckets() throws NotAddableException {
        int schema = histograms.stream().mapToInt(Histogram::getSchema).min().orElseThrow();
        NativeBucketSum negative = new NativeBucketSum(schema);
        NativeBucketSum positive = new NativeBucketSum(schema);
        double zeroCount = 0;
        for (Histogram histogram : histograms) {
            negative.addNegativeBuckets(histogram);
            positive.addPositiveBuckets(histogram);
            zeroCount = CheckedArithmetic.addCounts(
                    zeroCount, CheckedArithmetic.selectCount(histogram.getZeroCountFloat(), histogram.getZeroCount()));
            if (histogram.getExemplarsCount() > 0) {
                total.clearExemplars().addAllExemplars(histogram.getExemplarsList());
            }
        }
        total.setSchema(schema).setZeroThreshold(histograms.get(0).getZeroThreshold());
        writeNativeBuckets(total, negative, zeroCount, positive, isFractional);
    }

    static void writeNativeBuckets(
            Histogram.Builder total,
            NativeBucketSum negative,
            double zeroCount,
            NativeBucketSum positive,
            boolean isFractional) {
        total.addAllNegativeSpan(negative.toSpans()).addAllPositiveSpan(positive.toSpans());
        if (isFractional) {
            total.setZeroCountFloat(zeroCount);
            negative.forEachCount(total::addNegativeCount);
            positive.forEachCount(total::addPositiveCount);
        } else {
            total.setZeroCount((long) zeroCount);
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

    static double cumulativeCount(Bucket bucket) {
        return CheckedArithmetic.selectCount(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
    }

    static double sampleCount(Histogram histogram) {
        return CheckedArithmetic.selectCount(histogram.getSampleCountFloat(), histogram.getSampleCount());
    }

    /** Returns a bucket's upper bound, normalized so that 0 and -0, and all NaNs, have the same bits. */
    static double normalizedBound(Bucket bucket) {
        return Double.isNaN(bucket.getUpperBound()) ? Double.NaN : bucket.getUpperBound() + 0.0;
    }

    /** Returns the sorted upper bounds of the classic buckets, excluding +Inf. */
    static List<Double> classicBounds(Histogram histogram) {
        return histogram.getBucketList().stream()
                .map(HistogramSum::normalizedBound)
                .filter(bound -> bound != Double.POSITIVE_INFINITY)
                .sorted()
                .toList();
    }

    private static String formatBounds(List<Double> bounds) {
        return bounds.size() > SHOWN_BOUNDS_MAX
                ? bounds.subList(0, SHOWN_BOUNDS_MAX) + " and " + (bounds.size() - SHOWN_BOUNDS_MAX) + " more"
                : bounds.toString();
    }
}
