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

/** Translates the value of a point into the client model of Prometheus. */
final class PointValues {

    /** With a higher scale, the index of most numbers would not fit into its field. */
    private static final int SCALE_MAX = 30;

    /** No double is beyond two to the power of this, or of its negative. */
    private static final int EXPONENT_MAX = 1100;

    /** That of Prometheus. Totals need the same one from all senders. */
    private static final double ZERO_THRESHOLD_DEFAULT = 1e-128;

    private static final int NATIVE_EXEMPLARS_MAX = 10;
    private static final long COUNT_MAX = 1L << 53;

    private PointValues() {}

    static Metric gauge(NumberDataPoint point) throws InvalidPointException {
        Metric.Builder value = Metric.newBuilder();
        value.getGaugeBuilder().setValue(number(point));
        return value.build();
    }

    static Metric counter(NumberDataPoint point) throws InvalidPointException {
        double number = number(point);
        if (!(number >= 0 && Double.isFinite(number))) {
            throw new InvalidPointException("is a counter, so its value must be finite and not negative");
        }
        Counter.Builder counter = Counter.newBuilder().setValue(number);
        Exemplars.latest(point.getExemplarsList(), 1).forEach(counter::setExemplar);
        return Metric.newBuilder().setCounter(counter).build();
    }

    private static double number(NumberDataPoint point) throws InvalidPointException {
        if (!point.hasAsInt() && !point.hasAsDouble()) {
            throw new InvalidPointException("has a point with neither asInt nor asDouble");
        }
        return point.hasAsInt() ? (double) point.getAsInt() : point.getAsDouble();
    }

    /** Quantiles cannot be added up, so they are left out. */
    static Metric summary(SummaryDataPoint point) throws InvalidPointException {
        Metric.Builder value = Metric.newBuilder();
        value.getSummaryBuilder().setSampleCount(plus(0, point.getCount())).setSampleSum(sum(point.getSum()));
        return value.build();
    }

    /** OTLP counts each bucket by itself, and the last one has no bound. */
    static Metric histogram(HistogramDataPoint point) throws InvalidPointException {
        int bounds = point.getExplicitBoundsCount();
        if (point.getBucketCountsCount() != bounds + 1 && bounds + point.getBucketCountsCount() > 0) {
            throw new InvalidPointException(
                    "has " + bounds + " explicitBounds, so it needs " + (bounds + 1) + " bucketCounts");
        }
        List<Bucket.Builder> buckets = new ArrayList<>();
        long count = 0;
        for (int i = 0; i < bounds; i++) {
            double bound = point.getExplicitBounds(i);
            if (Double.isNaN(bound) || (i > 0 && bound <= point.getExplicitBounds(i - 1))) {
                throw new InvalidPointException("has explicitBounds that do not increase");
            }
            count = plus(count, point.getBucketCounts(i));
            if (bound != Double.POSITIVE_INFINITY) {
                buckets.add(Bucket.newBuilder().setUpperBound(bound).setCumulativeCount(count));
            }
        }
        count = plus(count, point.getBucketCountsCount() == 0 ? point.getCount() : point.getBucketCounts(bounds));
        requireCount(point.getCount(), count);
        buckets.add(Bucket.newBuilder().setUpperBound(Double.POSITIVE_INFINITY).setCumulativeCount(count));

        for (Exemplar exemplar : Exemplars.latest(point.getExemplarsList(), point.getExemplarsCount())) {
            int found = Collections.binarySearch(point.getExplicitBoundsList(), exemplar.getValue());
            buckets.get(Math.min(buckets.size() - 1, found >= 0 ? found : -1 - found))
                    .setExemplar(exemplar);
        }
        Histogram.Builder histogram = Histogram.newBuilder().setSampleCount(count);
        buckets.forEach(histogram::addBucket);
        if (point.hasSum()) {
            histogram.setSampleSum(sum(point.getSum()));
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    /** A total gets the lowest resolution of its parts, so a point without buckets has the highest one. */
    static Metric nativeHistogram(ExponentialHistogramDataPoint point) throws InvalidPointException {
        int scale = point.getCount() == point.getZeroCount() ? NativeSchemas.MAX : point.getScale();
        if (scale < NativeSchemas.MIN || scale > SCALE_MAX) {
            throw new InvalidPointException(
                    "has the scale " + scale + "; expected " + NativeSchemas.MIN + " to " + SCALE_MAX);
        }
        if (!(point.getZeroThreshold() >= 0 && Double.isFinite(point.getZeroThreshold()))) {
            throw new InvalidPointException("has a zeroThreshold that is negative or not finite");
        }
        Histogram.Builder histogram = Histogram.newBuilder()
                .setSchema(Math.min(scale, NativeSchemas.MAX))
                .setZeroThreshold(point.getZeroThreshold() == 0 ? ZERO_THRESHOLD_DEFAULT : point.getZeroThreshold())
                .setZeroCount(point.getZeroCount())
                .setSampleCount(point.getCount())
                .addAllExemplars(Exemplars.latest(point.getExemplarsList(), NATIVE_EXEMPLARS_MAX));
        long negative = write(
                byIndex(point.getNegative(), scale), histogram::addNegativeSpanBuilder, histogram::addNegativeDelta);
        long positive = write(
                byIndex(point.getPositive(), scale), histogram::addPositiveSpanBuilder, histogram::addPositiveDelta);
        requireCount(point.getCount(), plus(plus(negative, positive), point.getZeroCount()));
        if (point.hasSum()) {
            histogram.setSampleSum(sum(point.getSum()));
        }
        return Metric.newBuilder().setHistogram(histogram).build();
    }

    /** Returns the buckets that are not empty. Prometheus numbers a bucket by its upper bound, and OTLP by its lower one. */
    private static SortedMap<Integer, Long> byIndex(ExponentialHistogramDataPoint.Buckets buckets, int scale)
            throws InvalidPointException {
        SortedMap<Integer, Long> counts = new TreeMap<>();
        for (int i = 0; i < buckets.getBucketCountsCount(); i++) {
            if (buckets.getBucketCounts(i) != 0) {
                long sent = (long) buckets.getOffset() + i;
                if (Math.scalb(Math.abs((double) sent), -scale) > EXPONENT_MAX) {
                    throw new InvalidPointException(
                            "has the bucket " + sent + ", which no number reaches at the scale " + scale);
                }
                int index = (int) (sent >> Math.max(0, scale - NativeSchemas.MAX)) + 1;
                counts.put(index, plus(counts.getOrDefault(index, 0L), buckets.getBucketCounts(i)));
            }
        }
        return counts;
    }

    /** Writes spans and deltas, and returns the number of observations. */
    private static long write(SortedMap<Integer, Long> counts, Supplier<BucketSpan.Builder> spans, LongConsumer deltas)
            throws InvalidPointException {
        BucketSpan.Builder span = null;
        int end = 0;
        long previous = 0;
        long all = 0;
        for (Map.Entry<Integer, Long> bucket : counts.entrySet()) {
            if (span == null || bucket.getKey() != end) {
                span = spans.get().setOffset(bucket.getKey() - end);
            }
            span.setLength(span.getLength() + 1);
            deltas.accept(bucket.getValue() - previous);
            end = bucket.getKey() + 1;
            previous = bucket.getValue();
            all = plus(all, previous);
        }
        return all;
    }

    private static long plus(long count, long more) throws InvalidPointException {
        if (more < 0 || more >= COUNT_MAX - count) {
            throw new InvalidPointException("has a count of 2^53 or more");
        }
        return count + more;
    }

    private static void requireCount(long stated, long inBuckets) throws InvalidPointException {
        if (stated != inBuckets) {
            throw new InvalidPointException("has the count " + Long.toUnsignedString(stated) + ", but " + inBuckets
                    + " observations in its buckets");
        }
    }

    private static double sum(double sum) throws InvalidPointException {
        if (!Double.isFinite(sum)) {
            throw new InvalidPointException("has the sum " + sum + ", which would spoil the total");
        }
        return sum;
    }
}
