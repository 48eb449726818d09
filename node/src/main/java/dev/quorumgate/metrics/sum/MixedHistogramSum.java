package dev.quorumgate.metrics.sum;

import dev.quorumgate.metrics.model.Warning;
import dev.quorumgate.proto.client.Bucket;
import dev.quorumgate.proto.client.Histogram;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Adds histograms whose buckets differ, as happens while a new version of a job is rolled out. The total has the
 * buckets of all senders, so that none of its series decreases.
 *
 * <p>A classic bucket that is no longer pushed is <em>stale</em>, and is eventually hidden from scrapes. It keeps
 * counting, because a rollback that brought it back with a lower count would look like a reset. The constants are part
 * of the log format.
 *
 * @param nativeBucketsMax the number of native buckets above which the total's resolution is lowered
 */
record MixedHistogramSum(BucketMergePolicy mergePolicy, long timeNanos, int nativeBucketsMax) {
    private static final long STALE_EXPOSED_NANOS = Duration.ofHours(1).toNanos();
    private static final long STALE_RETENTION_NANOS = Duration.ofDays(30).toNanos();
    private static final int STALE_BUCKETS_MAX = 300;

    /** The lowest schema whose buckets are at most 9% wide. A higher resolution does not justify resetting a total. */
    private static final int FINE_SCHEMA = 3;

    /**
     * The gap between pushes that a reset waits for, because a reset loses everything added since the last scrape.
     * {@link #RESET_LATEST_NANOS} limits the wait.
     */
    private static final long RESET_GAP_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long RESET_LATEST_NANOS = Duration.ofHours(6).toNanos();

    /**
     * Returns whether the total must be reset to adopt the pushed buckets. A total cannot get finer native buckets
     * otherwise, because Prometheus treats them as a reset.
     */
    boolean shouldResetTotal(Histogram stored, Histogram pushed) {
        if (!mergePolicy.canReset()
                || !StaleBuckets.isPresentIn(stored)
                || HistogramSum.sampleCount(pushed) == 0
                || needsNativeBuckets(stored, pushed)) {
            return false;
        }
        StaleBuckets stale = StaleBuckets.readFrom(stored);
        long resetAfterNanos =
                timeNanos - stale.lastAddedNanos() >= RESET_GAP_NANOS ? STALE_EXPOSED_NANOS : RESET_LATEST_NANOS;
        return stale.nativeStaleSince() != 0 && timeNanos - stale.nativeStaleSince() >= resetAfterNanos;
    }

    private static boolean needsNativeBuckets(Histogram stored, Histogram pushed) {
        return !HistogramSum.isNative(stored)
                || (HistogramSum.isNative(pushed)
                        && stored.getZeroThreshold() == pushed.getZeroThreshold()
                        && stored.getSchema() >= Math.min(FINE_SCHEMA, pushed.getSchema()));
    }

    Histogram.Builder add(Histogram stored, Histogram pushed) throws NotAddableException {
        boolean needsNative = needsNativeBuckets(stored, pushed);
        List<Double> pushedBounds = HistogramSum.classicBounds(pushed);
        if (needsNative
                && !StaleBuckets.isPresentIn(stored)
                && HistogramSum.isNative(stored) == HistogramSum.isNative(pushed)
                && pushedBounds.equals(HistogramSum.classicBounds(stored))) {
            return HistogramSum.limitNativeBuckets(
                    HistogramSum.sumWithSameBuckets(List.of(stored, pushed)), nativeBucketsMax);
        }
        if (HistogramSum.sampleCount(pushed) == 0) {
            return stored.toBuilder(); // an idle sender does not affect the buckets
        }
        mergePolicy.work().accept(rebucketingCost(stored) + rebucketingCost(pushed));
        StaleBuckets previousStale = StaleBuckets.readFrom(stored);
        Histogram.Builder total = HistogramSum.limitNativeBuckets(
                HistogramSum.sumWithSameBuckets(alignBuckets(restoreHiddenBuckets(stored, previousStale), pushed)),
                nativeBucketsMax);
        SortedMap<Double, StaleBuckets.ClassicBucket> stale =
                hideStaleBuckets(total, Set.copyOf(pushedBounds), previousStale);
        long staleSince = previousStale.nativeStaleSince() == 0 ? timeNanos : previousStale.nativeStaleSince();
        new StaleBuckets(needsNative ? 0 : staleSince, timeNanos, stale).writeTo(total);
        if (stale.values().stream().anyMatch(this::isExposed)
                || (HistogramSum.isNative(stored) && !HistogramSum.isNative(pushed))) {
            mergePolicy.warnings().accept(Warning.Kind.OTHER_BUCKETS);
        }
        return total;
    }

    /**
     * Returns the extra work units for rebucketing a histogram. The decoding cost already covers a typical number of
     * buckets.
     */
    private static long rebucketingCost(Histogram histogram) {
        return 4L
                * Math.max(
                        0, histogram.getPositiveDeltaCount() + histogram.getNegativeDeltaCount() - STALE_BUCKETS_MAX);
    }

    private static Histogram restoreHiddenBuckets(Histogram stored, StaleBuckets stale) {
        Histogram.Builder complete = stored.toBuilder();
        Set<Double> exposedBounds = Set.copyOf(HistogramSum.classicBounds(stored));
        stale.classic().forEach((bound, bucket) -> {
            if (!exposedBounds.contains(bound)) {
                complete.addBucket(Rebucketing.newBucket(bound, bucket.count()));
            }
        });
        return complete.build();
    }

    private static List<Histogram> alignBuckets(Histogram stored, Histogram pushed) throws NotAddableException {
        SortedSet<Double> bounds = new TreeSet<>(HistogramSum.classicBounds(stored));
        bounds.addAll(HistogramSum.classicBounds(pushed));
        Histogram template = HistogramSum.isNative(stored) ? stored : pushed;
        List<Histogram> aligned = new ArrayList<>();
        for (Histogram histogram : List.of(stored, pushed)) {
            aligned.add(Rebucketing.addMissingBuckets(
                    HistogramSum.isNative(template) ? Rebucketing.alignNativeBuckets(histogram, template) : histogram,
                    bounds));
        }
        return aligned;
    }

    /**
     * Removes from {@code total} the classic buckets that have not been pushed recently, and returns all stale buckets
     * that are still tracked.
     */
    private SortedMap<Double, StaleBuckets.ClassicBucket> hideStaleBuckets(
            Histogram.Builder total, Set<Double> pushedBounds, StaleBuckets previousStale) {
        SortedMap<Double, StaleBuckets.ClassicBucket> stale = new TreeMap<>();
        List<Bucket> buckets = List.copyOf(total.getBucketList());
        total.clearBucket();
        for (Bucket bucket : buckets) {
            double bound = bucket.getUpperBound();
            StaleBuckets.ClassicBucket previous = previousStale.classic().get(bound);
            StaleBuckets.ClassicBucket updated = new StaleBuckets.ClassicBucket(
                    previous == null ? timeNanos : previous.staleSince(), HistogramSum.cumulativeCount(bucket));
            if (pushedBounds.contains(bound) || bound == Double.POSITIVE_INFINITY) {
                total.addBucket(bucket);
            } else if (timeNanos - updated.staleSince() < STALE_RETENTION_NANOS
                    && stale.size() < Math.max(STALE_BUCKETS_MAX, pushedBounds.size())) {
                stale.put(bound, updated);
                if (isExposed(updated)) {
                    total.addBucket(bucket);
                }
            }
        }
        return stale;
    }

    private boolean isExposed(StaleBuckets.ClassicBucket bucket) {
        return timeNanos - bucket.staleSince() < STALE_EXPOSED_NANOS;
    }
}
