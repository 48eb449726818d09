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
    private static final int REVERSED_MAX = 4096;

    private NativeBucketRows() {}

    /**
     * A non-empty bucket of a native histogram.
     *
     * @param rule the Pushgateway's code for which bounds are inclusive: 0 for the upper bound, 1 for the lower bound,
     *     3 for both
     * @param count the formatted observation count, which is an integer except in float histograms
     */
    public record Row(int rule, double lower, double upper, String count) {}

    /**
     * Returns true if the histogram has native bucket spans, in which case the Pushgateway shows native buckets instead
     * of classic buckets.
     */
    public static boolean isNative(StoredDistribution histogram) {
        return histogram.positive().spans().iterator().hasNext()
                || histogram.negative().spans().iterator().hasNext();
    }

    /** Visits the non-empty buckets of a native histogram in ascending order. */
    public static void forEach(StoredDistribution histogram, Consumer<Row> action) {
        Histogram numbers = histogram.numbers();
        boolean floats = numbers.getSampleCountFloat() > 0 || numbers.getZeroCountFloat() > 0;
        int schema = numbers.getSchema();
        forEachNegative(histogram.negative(), floats, schema, action);
        double threshold = numbers.getZeroThreshold();
        String zeros =
                floats ? Numbers.format(numbers.getZeroCountFloat()) : Long.toUnsignedString(numbers.getZeroCount());
        if (!zeros.equals("0")) {
            action.accept(new Row(INCLUSIVE, -threshold, threshold, zeros));
        }
        for (Buckets bucket = new Buckets(histogram.positive(), floats); bucket.next(); ) {
            action.accept(new Row(
                    LOWER_EXCLUSIVE,
                    NativeBounds.upper(bucket.index - 1, schema),
                    NativeBounds.upper(bucket.index, schema),
                    bucket.count()));
        }
    }

    /** Visits the negative buckets in ascending order, which is the reverse of their stored order. */
    private static void forEachNegative(
            StoredDistribution.Side side, boolean floats, int schema, Consumer<Row> action) {
        int count = 0;
        for (Buckets bucket = new Buckets(side, floats); bucket.next(); ) {
            count++;
        }
        for (int end = count; end > 0; end -= REVERSED_MAX) {
            Deque<Row> rows = new ArrayDeque<>();
            Buckets bucket = new Buckets(side, floats);
            for (int i = 0; i < end && bucket.next(); i++) {
                if (i >= end - REVERSED_MAX) {
                    rows.push(new Row(
                            UPPER_EXCLUSIVE,
                            -NativeBounds.upper(bucket.index, schema),
                            -NativeBounds.upper(bucket.index - 1, schema),
                            bucket.count()));
                }
            }
            rows.forEach(action);
        }
    }

    /** A cursor over the non-empty buckets on the positive or negative side of a histogram. */
    private static final class Buckets {
        private final Iterator<BucketSpan> spans;
        private final Iterator<Long> deltas;
        private final Iterator<Double> counts;
        private final boolean floats;
        private int index = -1;
        private int leftInSpan;
        private long wholeCount;
        private double floatCount;

        Buckets(StoredDistribution.Side side, boolean floats) {
            this.spans = side.spans().iterator();
            this.deltas = side.deltas().iterator();
            this.counts = side.counts().iterator();
            this.floats = floats;
        }

        boolean next() {
            while ((floats ? counts : deltas).hasNext() && nextIndex()) {
                if (floats) {
                    floatCount = counts.next();
                } else {
                    wholeCount += deltas.next();
                }
                if (Double.compare(floatCount, 0) != 0 || wholeCount != 0) {
                    return true;
                }
            }
            return false;
        }

        String count() {
            return floats ? Numbers.format(floatCount) : Long.toString(wholeCount);
        }

        private boolean nextIndex() {
            while (leftInSpan <= 0 && spans.hasNext()) {
                BucketSpan span = spans.next();
                index += span.getOffset();
                leftInSpan = span.getLength();
            }
            index++;
            return leftInSpan-- > 0;
        }
    }
}
