package dev.quorumgate.http.json;

import dev.quorumgate.metrics.write.StoredDistribution;
import dev.quorumgate.proto.client.BucketSpan;
import dev.quorumgate.proto.client.Histogram;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.Consumer;

/**
 * Converts the buckets of a native histogram to the rows of the Pushgateway's query API. Rows are in ascending order:
 * negative buckets, the zero bucket, then positive buckets. Empty buckets are omitted.
 */
public final class NativeBucketRows {
    private static final int LOWER_EXCLUSIVE = 0;
    private static final int UPPER_EXCLUSIVE = 1;
    private static final int INCLUSIVE = 3;

    /** The maximum number of negative buckets buffered at once to reverse their order. */
    private static final int REVERSE_CHUNK_SIZE = 4096;

    private NativeBucketRows() {}

    /**
     * A non-empty bucket of a native histogram.
     *
     * @param boundaryRule the Pushgateway's code for which bounds are inclusive: 0 for the upper bound, 1 for the lower
     *     bound, 3 for both
     * @param count the formatted observation count, which is an integer except in float histograms
     */
    public record Row(int boundaryRule, double lower, double upper, String count) {}

    /**
     * Returns true if the histogram has native bucket spans, in which case the Pushgateway shows native buckets instead
     * of classic buckets.
     */
    public static boolean isNative(StoredDistribution histogram) {
        return histogram.positiveBuckets().spans().iterator().hasNext()
                || histogram.negativeBuckets().spans().iterator().hasNext();
    }

    /** Visits the non-empty buckets of a native histogram in ascending order. */
    public static void forEach(StoredDistribution histogram, Consumer<Row> action) {
        Histogram scalars = histogram.scalarFields();
        boolean hasFloatCounts = scalars.getSampleCountFloat() > 0 || scalars.getZeroCountFloat() > 0;
        int schema = scalars.getSchema();
        forEachNegativeBucket(histogram.negativeBuckets(), hasFloatCounts, schema, action);
        double threshold = scalars.getZeroThreshold();
        String zeroCount = hasFloatCounts
                ? SampleValueFormat.format(scalars.getZeroCountFloat())
                : Long.toUnsignedString(scalars.getZeroCount());
        if (!zeroCount.equals("0")) {
            action.accept(new Row(INCLUSIVE, -threshold, threshold, zeroCount));
        }
        for (BucketCursor bucket = new BucketCursor(histogram.positiveBuckets(), hasFloatCounts); bucket.next(); ) {
            action.accept(new Row(
                    LOWER_EXCLUSIVE,
                    NativeBucketBounds.upperBound(bucket.index - 1, schema),
                    NativeBucketBounds.upperBound(bucket.index, schema),
                    bucket.formatCount()));
        }
    }

    /** Visits the negative buckets in ascending order, which is the reverse of their stored order. */
    private static void forEachNegativeBucket(
            StoredDistribution.NativeBuckets side, boolean hasFloatCounts, int schema, Consumer<Row> action) {
        int count = 0;
        for (BucketCursor bucket = new BucketCursor(side, hasFloatCounts); bucket.next(); ) {
            count++;
        }
        for (int end = count; end > 0; end -= REVERSE_CHUNK_SIZE) {
            Deque<Row> rows = new ArrayDeque<>();
            BucketCursor bucket = new BucketCursor(side, hasFloatCounts);
            for (int i = 0; i < end && bucket.next(); i++) {
                if (i >= end - REVERSE_CHUNK_SIZE) {
                    rows.push(new Row(
                            UPPER_EXCLUSIVE,
                            -NativeBucketBounds.upperBound(bucket.index, schema),
                            -NativeBucketBounds.upperBound(bucket.index - 1, schema),
                            bucket.formatCount()));
                }
            }
            rows.forEach(action);
        }
    }

    /** A cursor over the non-empty buckets on the positive or negative side of a histogram. */
    private static final class BucketCursor {
        private final Iterator<BucketSpan> spans;
        private final Iterator<Long> deltas;
        private final Iterator<Double> counts;
        private final boolean hasFloatCounts;
        private int index = -1;
        private int remainingInSpan;
        private long integerCount;
        private double floatCount;

        BucketCursor(StoredDistribution.NativeBuckets side, boolean hasFloatCounts) {
            this.spans = side.spans().iterator();
            this.deltas = side.deltas().iterator();
            this.counts = side.counts().iterator();
            this.hasFloatCounts = hasFloatCounts;
        }

        boolean next() {
            while ((hasFloatCounts ? counts : deltas).hasNext() && advanceIndex()) {
                if (hasFloatCounts) {
                    floatCount = counts.next();
                } else {
                    integerCount += deltas.next();
                }
                if (Double.compare(floatCount, 0) != 0 || integerCount != 0) {
                    return true;
                }
            }
            return false;
        }

        String formatCount() {
            return hasFloatCounts ? SampleValueFormat.format(floatCount) : Long.toString(integerCount);
        }

        private boolean advanceIndex() {
            while (remainingInSpan <= 0 && spans.hasNext()) {
                BucketSpan span = spans.next();
                index += span.getOffset();
                remainingInSpan = span.getLength();
            }
            index++;
            return remainingInSpan-- > 0;
        }
    }
}
