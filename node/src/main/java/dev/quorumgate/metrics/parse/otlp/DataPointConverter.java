package dev.quorumgate.metrics.parse.otlp;

import dev.quorumgate.metrics.format.NativeSchemas;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Counter;
import dev.quorumgate.proto.client.Exemplar;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Metric;
import io.opentelemetry.proto.metrics.v1.ExponentialHistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.HistogramDataPoint;
import io.opentelemetry.proto.metrics.v1.NumberDataPoint;
import io.opentelemetry.proto.metrics.v1.SummaryDataPoint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Converts OTLP data point values to the Prometheus client model. */
final class DataPointConverter {

    /** The highest exponential histogram scale. Above it, the bucket index of most values would overflow its field. */
    private static final int SCALE_MAX = 30;

    /** The lowest exponential histogram scale, at which two buckets cover all doubles. */
    private static final int SCALE_MIN = -11;

    /** An upper bound on the absolute binary exponent of any double. */
    private static final int EXPONENT_MAX = 1100;

    /** Prometheus's default zero threshold. Aggregation requires the same threshold from all senders. */
    private static final double ZERO_THRESHOLD_DEFAULT = 1e-128;

    private static final int NATIVE_EXEMPLARS_MAX = 10;
    private static final long COUNT_MAX = 1L << 53;

    /** The maximum encoded size of a data point value, enough for about 5,000 classic buckets. */
    private static final int VALUE_BYTES_MAX = 64 << 10;

    private DataPointConverter() {}

    static void checkValueSize(int bytes) throws InvalidPointException {
        if (bytes > VALUE_BYTES_MAX) {
            throw new InvalidPointException(
                    "has a point of more than " + VALUE_BYTES_MAX + " bytes; use fewer buckets");
        }
    }

    static Metric toGauge(NumberDataPoint point) {
        Metric.Builder value = Metric.newBuilder();
        value.getGaugeBuilder().setValue(doubleValue(point));
        return value.build();
    }

    static Metric toCounter(NumberDataPoint point) throws InvalidPointException {
        double number = doubleValue(point);
        if (!(number >= 0 && Double.isFinite(number))) {
            throw new InvalidPointException("is a counter, so its value must be finite and not negative");
        }
        Counter.Builder counter = Counter.newBuilder().setValue(number);
        OtlpExemplars.convertLatest(point.getExemplarsList(), 1).forEach(counter::setExemplar);
        return Metric.newBuilder().setCounter(counter).build();
    }

    /** Returns a data point's value, or NaN if it has none, because JavaScript serializes NaN as null. */
    private static double doubleValue(NumberDataPoint point) {
        if (point.hasAsInt()) {
            return (double) point.getAsInt();
        }
        return point.hasAsDouble() ? point.getAsDouble() : Double.NaN;
    }

    /** Returns whether a histogram or summary has observations but no sum. */
    static boolean lacksSum(Metric value) {
        return (value.getHistogram().getSampleCount() > 0
                        && !value.getHistogram().hasSampleSum())
                || (value.getSummary().getSampleCount() > 0
                        && !value.getSummary().hasSampleSum());
    }

    /** Converts a summary's count and sum. Quantiles are dropped, because they cannot be aggregated. */
    static Metric toSummary(SummaryDataPoint point) throws InvalidPointException {
        Metric.Builder value = Metric.newBuilder();
        value.getSummaryBuilder().setSampleCount(addCounts(0, point.getCount()));
        if (Double.isFinite(point.getSum())) {
            value.getSummaryBuilder().setSampleSum(point.getSum());
        }
        return value.build();
    }

    /**
     * Converts OTLP's per-bucket counts to a classic histogram with cumulative buckets. Tolerates SDKs that omit the
     * final, unbounded bucket, or that read the count slightly before the buckets.
     */
    static Metric toHistogram(HistogramDataPoint point) throws InvalidPointException {
        boolean hasBuckets = point.getCount() == 0
                ? point.getBucketCountsCount() > 0
                : point.getBucketCountsCount() == point.getExplicitBoundsCount()
                        || point.getBucketCountsList().stream().anyMatch(count -> count != 0);
        int boundCount = hasBuckets ? point.getExplicitBoundsCount() : 0;
        boolean hasInfBucket = hasBuckets && point.getBucketCountsCount() == boundCount + 1;
        if (hasBuckets && !hasInfBucket && point.getBucketCountsCount() != boundCount) {
            throw new InvalidPointException(
                    "has " + boundCount + " explicitBounds, so it needs " + (boundCount + 1) + " bucketCounts");
        }
        List<Bucket.Builder> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < boundCount; i++) {
            double bound = point.getExplicitBounds(i);
            if (Double.isNaN(bound) || (i > 0 && bound <= point.getExplicitBounds(i - 1))) {
                throw new InvalidPointException("has explicitBounds that do not increase");
            }
            count = addCounts(count, point.getBucketCounts(i));
            if (bound != Double.POSITIVE_INFINITY) {
                buckets.add(Bucket.newBuilder().setUpperBound(bound).setCumulativeCount(count));
            }
        }
        count = hasInfBucket
                ? addCounts(count, point.getBucketCounts(boundCount))
                : Math.max(count, addCounts(0, point.getCount()));
        buckets.add(Bucket.newBuilder().setUpperBound(Double.POSITIVE_INFINITY).setCumulativeCount(count));

        for (Exemplar exemplar : OtlpExemplars.convertLatest(point.getExemplarsList(), point.getExemplarsCount())) {
            int index = Collections.binarySearch(point.getExplicitBoundsList(), exemplar.getValue());
            buckets.get(Math.min(buckets.size() - 1, index >= 0 ? index : -1 - index))
                    .setExemplar(exemplar);
        }
        Histogram.Builder histogram = Histogram.newBuilder().setSampleCount(count);
        buckets.forEach(histogram::addBucket);
        if (point.hasSum() && Double.isFinite(point.getSum())) {
            histogram.setSampleSum(point.getSum());
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    /**
     * Converts an exponential histogram to a native histogram. A data point without buckets gets the highest
     * resolution, because a total takes the lowest resolution of its inputs.
     */
    static Metric toNativeHistogram(ExponentialHistogramDataPoint point) throws InvalidPointException {
        boolean isEmpty = Stream.of(point.getNegative(), point.getPositive())
                .allMatch(side -> side.getBucketCountsList().stream().allMatch(count -> count == 0));
        int scale = isEmpty ? NativeSchemas.MAX : point.getScale();
        if (scale < SCALE_MIN || scale > SCALE_MAX) {
            throw new InvalidPointException("has the scale " + scale + "; expected " + SCALE_MIN + " to " + SCALE_MAX);
        }
        if (!(point.getZeroThreshold() >= 0 && Double.isFinite(point.getZeroThreshold()))) {
            throw new InvalidPointException("has a zeroThreshold that is negative or not finite");
        }
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSchema(Math.max(NativeSchemas.MIN, Math.min(scale, NativeSchemas.MAX)))
                .setZeroThreshold(point.getZeroThreshold() == 0 ? ZERO_THRESHOLD_DEFAULT : point.getZeroThreshold())
                .setZeroCount(point.getZeroCount())
                .addAllExemplars(OtlpExemplars.convertLatest(point.getExemplarsList(), NATIVE_EXEMPLARS_MAX));
        long negativeCount = encodeBuckets(
                countsByBucketIndex(point.getNegative(), scale),
                histogram::addNegativeSpanBuilder,
                histogram::addNegativeDelta);
        long positiveCount = encodeBuckets(
                countsByBucketIndex(point.getPositive(), scale),
                histogram::addPositiveSpanBuilder,
                histogram::addPositiveDelta);
        long count = addCounts(addCounts(negativeCount, positiveCount), point.getZeroCount());
        if (count == 0 && point.getCount() != 0) {
            throw new InvalidPointException("has a count, but no observations in its buckets");
        }
        histogram.setSampleCount(count);
        if (point.hasSum() && Double.isFinite(point.getSum())) {
            histogram.setSampleSum(point.getSum());
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    /**
     * Returns the non-zero counts by Prometheus bucket index. Prometheus indexes a bucket by its upper bound, and OTLP
     * by its lower bound.
     */
    private static SortedMap<Integer, Long> countsByBucketIndex(
            ExponentialHistogramDataPoint.Buckets buckets, int scale) throws InvalidPointException {
        SortedMap<Integer, Long> counts = new TreeMap<>();
        for (int i = 0; i < buckets.getBucketCountsCount(); i++) {
            if (buckets.getBucketCounts(i) != 0) {
                long otlpIndex = (long) buckets.getOffset() + i;
                if (Math.scalb((double) Math.min(Math.abs(otlpIndex), Math.abs(otlpIndex + 1)), -scale)
                        > EXPONENT_MAX) {
                    throw new InvalidPointException(
                            "has the bucket " + otlpIndex + ", which no number reaches at the scale " + scale);
                }
                int index = (int) (otlpIndex >> Math.max(0, scale - NativeSchemas.MAX)) + 1;
                // If the bucket is wider than Prometheus supports, use the bucket with the same upper bound.
                index = scale < NativeSchemas.MIN
                        ? Math.min(
                                index << (NativeSchemas.MIN - scale), (Double.MAX_EXPONENT + 1) >> -NativeSchemas.MIN)
                        : index;
                counts.put(index, addCounts(counts.getOrDefault(index, 0L), buckets.getBucketCounts(i)));
                checkValueSize(counts.size()); // a bucket takes at least one byte, but far more in this map
            }
        }
        return counts;
    }

    /** Encodes bucket counts as native histogram spans and deltas, and returns the number of observations. */
    private static long encodeBuckets(
            SortedMap<Integer, Long> counts, Supplier<BucketSpan.Builder> spans, LongConsumer deltas)
            throws InvalidPointException {
        BucketSpan.Builder span = null;
        int end = 0;
        long previous = 0;
        long total = 0;
        for (Map.Entry<Integer, Long> bucket : counts.entrySet()) {
            if (span == null || bucket.getKey() != end) {
                span = spans.get().setOffset(bucket.getKey() - end);
            }
            span.setLength(span.getLength() + 1);
            deltas.accept(bucket.getValue() - previous);
            end = bucket.getKey() + 1;
            previous = bucket.getValue();
            total = addCounts(total, previous);
        }
        return total;
    }

    private static long addCounts(long count, long increment) throws InvalidPointException {
        if (increment < 0 || increment >= COUNT_MAX - count) {
            throw new InvalidPointException("has a count of 2^53 or more");
        }
        return count + increment;
    }
}
