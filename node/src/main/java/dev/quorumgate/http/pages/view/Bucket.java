package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.NativeBucketRows;
import dev.quorumgate.http.json.SampleValueFormat;
import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A histogram bucket with its non-cumulative observation count.
 *
 * @param lower the lower bound, which in a classic histogram is the previous bucket's upper bound
 */
record Bucket(double lower, double upper, double count, boolean isNative) {
    /** Visits the buckets of a classic or native histogram in ascending order. */
    static void forEach(StoredDistribution histogram, Consumer<Bucket> action) {
        if (NativeBucketRows.isNative(histogram)) {
            NativeBucketRows.forEach(
                    histogram,
                    row -> action.accept(
                            new Bucket(row.lower(), row.upper(), SampleValueFormat.parse(row.count()), true)));
        } else {
            forEachClassic(histogram, action);
        }
    }

    /** Visits the buckets of a classic histogram, converting cumulative counts to per-bucket counts. */
    private static void forEachClassic(StoredDistribution histogram, Consumer<Bucket> action) {
        double lower = Double.NEGATIVE_INFINITY;
        double previousCumulative = 0;
        for (dev.quorumgate.proto.client.Bucket bucket : histogram.buckets()) {
            double cumulative = countAsDouble(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
            action.accept(
                    new Bucket(lower, bucket.getUpperBound(), Math.max(0, cumulative - previousCumulative), false));
            lower = bucket.getUpperBound();
            previousCumulative = cumulative;
        }
        double totalCount = countAsDouble(
                histogram.scalarFields().getSampleCountFloat(),
                histogram.scalarFields().getSampleCount());
        if (lower != Double.POSITIVE_INFINITY) {
            action.accept(
                    new Bucket(lower, Double.POSITIVE_INFINITY, Math.max(0, totalCount - previousCumulative), false));
        }
    }

    /**
     * Returns the observation count that the API reports: {@code floatCount} if it is positive, and otherwise the
     * unsigned {@code count}.
     */
    static double countAsDouble(double floatCount, long count) {
        return SampleValueFormat.parse(SampleValueFormat.formatCount(floatCount, count));
    }

    String formatBounds() {
        if (lower == Double.NEGATIVE_INFINITY && upper == Double.POSITIVE_INFINITY) {
            return "any value";
        }
        if (lower == Double.NEGATIVE_INFINITY) {
            return "≤ " + formatBound(upper);
        }
        return upper == Double.POSITIVE_INFINITY
                ? "> " + formatBound(lower)
                : formatBound(lower) + " to " + formatBound(upper);
    }

    /**
     * Formats a classic bound exactly, because clients may choose bounds that are arbitrarily close. Native bounds are
     * mostly irrational, and differ by at least 0.27%, which rounding preserves.
     */
    private String formatBound(double bound) {
        return isNative ? DisplayFormat.formatRounded(bound) : DisplayFormat.formatValue(bound);
    }

    /** Returns the histogram's buckets, with every {@code mergeFactor} adjacent buckets merged into one. */
    static List<Bucket> mergeAdjacent(StoredDistribution histogram, int mergeFactor) {
        List<Bucket> merged = new ArrayList<>();
        int[] position = {0};
        forEach(histogram, bucket -> {
            if (position[0]++ % mergeFactor == 0) {
                merged.add(bucket);
            } else {
                Bucket previous = merged.remove(merged.size() - 1);
                merged.add(new Bucket(previous.lower, bucket.upper, previous.count + bucket.count, bucket.isNative));
            }
        });
        return merged;
    }
}
