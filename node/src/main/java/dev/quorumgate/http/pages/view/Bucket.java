package dev.quorumgate.http.pages.view;

import dev.quorumgate.http.json.NativeBucketRows;
import dev.quorumgate.http.json.Numbers;
import dev.quorumgate.metrics.write.StoredDistribution;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * A bucket of a histogram, with the number of observations in it alone.
 *
 * @param upper bound. The lower bound is the upper one of the previous bucket, or part of a native histogram
 */
record Bucket(double lower, double upper, double count) {
    /** Visits the buckets of a histogram of either kind, in ascending order. */
    static void forEach(StoredDistribution histogram, Consumer<Bucket> action) {
        if (NativeBucketRows.isNative(histogram)) {
            NativeBucketRows.forEach(
                    histogram,
                    row -> action.accept(new Bucket(row.lower(), row.upper(), Double.parseDouble(row.count()))));
        } else {
            forEachClassic(histogram, action);
        }
    }

    /** Classic buckets count all observations up to their bound. */
    private static void forEachClassic(StoredDistribution histogram, Consumer<Bucket> action) {
        double lower = Double.NEGATIVE_INFINITY;
        double below = 0;
        for (dev.quorumgate.proto.client.Bucket bucket : histogram.buckets()) {
            double upTo = count(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
            action.accept(new Bucket(lower, bucket.getUpperBound(), Math.max(0, upTo - below)));
            lower = bucket.getUpperBound();
            below = upTo;
        }
        double all = count(
                histogram.numbers().getSampleCountFloat(), histogram.numbers().getSampleCount());
        if (lower != Double.POSITIVE_INFINITY) {
            action.accept(new Bucket(lower, Double.POSITIVE_INFINITY, Math.max(0, all - below)));
        }
    }

    /** The count as a number, from the text in the API. */
    static double count(double floatCount, long count) {
        return Double.parseDouble(Numbers.formatCount(floatCount, count));
    }

    String bounds() {
        if (lower == Double.NEGATIVE_INFINITY && upper == Double.POSITIVE_INFINITY) {
            return "any value";
        }
        if (lower == Double.NEGATIVE_INFINITY) {
            return "≤ " + DisplayFormat.rounded(upper);
        }
        return upper == Double.POSITIVE_INFINITY
                ? "> " + DisplayFormat.rounded(lower)
                : DisplayFormat.rounded(lower) + " to " + DisplayFormat.rounded(upper);
    }

    /** Returns the buckets of a histogram, of which each run of {@code together} is merged into one. */
    static List<Bucket> merged(StoredDistribution histogram, int together) {
        List<Bucket> merged = new ArrayList<>();
        int[] position = {0};
        forEach(histogram, bucket -> {
            if (position[0]++ % together == 0) {
                merged.add(bucket);
            } else {
                Bucket run = merged.remove(merged.size() - 1);
                merged.add(new Bucket(run.lower, bucket.upper, run.count + bucket.count));
            }
        });
        return merged;
    }
}
