package dev.quorumgate.metrics.sum;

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
    static Histogram completed(Histogram pushed, double storedSum) throws NotAddableException {
        List<Bucket> buckets = new ArrayList<>(pushed.getBucketList());
        buckets.sort(Comparator.comparingDouble(Bucket::getUpperBound));
        Bucket last = Bucket.getDefaultInstance();
        for (Bucket bucket : buckets) {
            if (Double.isNaN(bucket.getUpperBound())
                    || (last.hasUpperBound() && last.getUpperBound() == bucket.getUpperBound())) {
                throw new NotAddableException("the bound " + CheckedArithmetic.shown(bucket.getUpperBound())
                        + " is no number, or occurs twice");
            }
            if (count(bucket) < count(last)) {
                throw new NotAddableException("the buckets are not cumulative: " + shown(last) + ", but "
                        + shown(bucket) + "; each bucket must include the lower ones");
            }
            last = bucket;
        }
        Histogram complete = withCount(pushed, last);
        double count = CheckedArithmetic.count(complete.getSampleCountFloat(), complete.getSampleCount());
        if (isInfinite(last) ? count != count(last) : count < count(last)) {
            throw new NotAddableException("_count is " + CheckedArithmetic.shown(count) + ", but " + shown(last));
        }
        requireSum(pushed.hasSampleSum(), count, storedSum);
        return complete;
    }

    static void check(Summary pushed, double storedSum) throws NotAddableException {
        if (!pushed.hasSampleCount() && pushed.getSampleSum() != 0) {
            throw new NotAddableException("it has _sum, but no _count");
        }
        requireSum(pushed.hasSampleSum(), (double) pushed.getSampleCount(), storedSum);
    }

    /**
     * Fills in a missing count from the +Inf bucket. A float count of 0 is treated as missing, because the text parser
     * sets it for a histogram that has fractional buckets but no count.
     */
    private static Histogram withCount(Histogram pushed, Bucket last) throws NotAddableException {
        if (pushed.hasSampleCount() || pushed.getSampleCountFloat() > 0) {
            return pushed;
        }
        if (isInfinite(last)) {
            return last.getCumulativeCountFloat() > 0
                    ? pushed.toBuilder()
                            .setSampleCountFloat(last.getCumulativeCountFloat())
                            .build()
                    : pushed.toBuilder()
                            .setSampleCount(last.getCumulativeCount())
                            .build();
        }
        if (count(last) > 0 || pushed.getSampleSum() != 0) {
            throw new NotAddableException(
                    "it has neither _count nor the bucket le=\"+Inf\", so the number of observations is unknown");
        }
        return pushed;
    }

    /** Rejects a push that has observations but no sum, if the stored total has a sum. */
    private static void requireSum(boolean hasSum, double count, double storedSum) throws NotAddableException {
        if (!hasSum && count > 0 && storedSum != 0) {
            throw new NotAddableException("it has no _sum, unlike earlier pushes, so the average would be wrong");
        }
    }

    private static boolean isInfinite(Bucket bucket) {
        return bucket.getUpperBound() == Double.POSITIVE_INFINITY;
    }

    private static double count(Bucket bucket) {
        return CheckedArithmetic.count(bucket.getCumulativeCountFloat(), bucket.getCumulativeCount());
    }

    private static String shown(Bucket bucket) {
        return "le=\"" + CheckedArithmetic.shown(bucket.getUpperBound()) + "\" is "
                + CheckedArithmetic.shown(count(bucket));
    }
}
