package dev.quorumgate.metrics.sum;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import dev.quorumgate.proto.client.Summary;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Checks that a pushed histogram or summary is internally consistent, because a total would keep any inconsistency
 * forever.
 */
final class DistributionCheck {
    private DistributionCheck() {}

    /** Validates a histogram and returns it, with a missing count filled in from the +Inf bucket. */
    static Histogram validateHistogram(Histogram pushed, double storedSum) throws NotAddableException {
        List<Bucket> buckets = new ArrayList<>(pushed.getBucketList());
        buckets.sort(Comparator.comparingDouble(Bucket::getUpperBound));
        Bucket lastBucket = Bucket.getDefaultInstance();
        for (Bucket bucket : buckets) {
            if (Double.isNaN(bucket.getUpperBound())
                    || (lastBucket.hasUpperBound() && lastBucket.getUpperBound() == bucket.getUpperBound())) {
                throw new NotAddableException(Reason.of(
                        "the bound %s is no number, or occurs twice",
                        CheckedArithmetic.formatNumber(bucket.getUpperBound())));
            }
            if (HistogramSum.cumulativeCount(bucket) < HistogramSum.cumulativeCount(lastBucket)) {
                throw new NotAddableException(Reason.of(
                        "the buckets are not cumulative: %s, but %s; each bucket must include the lower ones",
                        formatBucket(lastBucket), formatBucket(bucket)));
            }
            lastBucket = bucket;
        }
        Histogram complete = fillMissingCount(pushed, lastBucket);
        double count = CheckedArithmetic.selectCount(complete.getSampleCountFloat(), complete.getSampleCount());
        if (hasInfiniteBound(lastBucket)
                ? count != HistogramSum.cumulativeCount(lastBucket)
                : count < HistogramSum.cumulativeCount(lastBucket)) {
            throw new NotAddableException(
                    Reason.of("_count is %s, but %s", CheckedArithmetic.formatNumber(count), formatBucket(lastBucket)));
        }
        requireSum(pushed.hasSampleSum(), count, storedSum);
        return complete;
    }

    static void validateSummary(Summary pushed, double storedSum) throws NotAddableException {
        if (!pushed.hasSampleCount() && pushed.getSampleSum() != 0) {
            throw new NotAddableException(Reason.of("it has _sum, but no _count"));
        }
        requireSum(pushed.hasSampleSum(), (double) pushed.getSampleCount(), storedSum);
    }

    /**
     * Fills in a missing count from the +Inf bucket. A float count of 0 is treated as missing, because the text parser
     * sets it for a histogram that has fractional buckets but no count.
     */
    private static Histogram fillMissingCount(Histogram pushed, Bucket lastBucket) throws NotAddableException {
        if (pushed.hasSampleCount() || pushed.getSampleCountFloat() > 0) {
            return pushed;
        }
        if (hasInfiniteBound(lastBucket)) {
            return lastBucket.getCumulativeCountFloat() > 0
                    ? pushed.toBuilder()
                            .setSampleCountFloat(lastBucket.getCumulativeCountFloat())
                            .build()
                    : pushed.toBuilder()
                            .setSampleCount(lastBucket.getCumulativeCount())
                            .build();
        }
        if (HistogramSum.cumulativeCount(lastBucket) > 0 || pushed.getSampleSum() != 0) {
            throw new NotAddableException(Reason.of(
                    "it has neither _count nor the bucket le=\"+Inf\", so the number of observations is unknown"));
        }
        return pushed;
    }

    /** Rejects a push that has observations but no sum, if the stored total has a sum. */
    private static void requireSum(boolean hasSum, double count, double storedSum) throws NotAddableException {
        if (!hasSum && count > 0 && storedSum != 0) {
            throw new NotAddableException(
                    Reason.of("it has no _sum, unlike earlier pushes, so the average would be wrong"));
        }
    }

    private static boolean hasInfiniteBound(Bucket bucket) {
        return bucket.getUpperBound() == Double.POSITIVE_INFINITY;
    }

    private static String formatBucket(Bucket bucket) {
        return "le=\"" + CheckedArithmetic.formatNumber(bucket.getUpperBound()) + "\" is "
                + CheckedArithmetic.formatNumber(HistogramSum.cumulativeCount(bucket));
    }
}
