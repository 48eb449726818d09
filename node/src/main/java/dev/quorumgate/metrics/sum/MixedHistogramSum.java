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
record MixedHistogramSum(BucketMergePolicy leniency, long timeNanos, int nativeBucketsMax) {
    private static final long SHOWN_NANOS = Duration.ofHours(1).toNanos();
    private static final long KEPT_NANOS = Duration.ofDays(30).toNanos();
    private static final int UNSENT_MAX = 300;

    /** The lowest schema whose buckets are at most 9% wide. A higher resolution does not justify resetting a total. */
    private static final int FINE_SCHEMA = 3;

    /**
     * The gap between pushes that a reset waits for, because a reset loses everything added since the last scrape.
     * {@link #RESET_LATEST_NANOS} limits the wait.
     */
    private static final long PAUSE_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long RESET_LATEST_NANOS = Duration.ofHours(6).toNanos();

    /**
     * Returns whether the total must be reset to adopt the pushed buckets. A total cannot get finer native buckets
     * otherwise, because Prometheus treats them as a reset.
     */
    boolean restarts(Histogram stored, Histogram pushed) {
        if (!leniency.mayRestart()
                || !StaleBuckets.areIn(stored)
                || HistogramSum.count(pushed) == 0
                || needsNativeBuckets(stored, pushed)) {
            return false;
        }
        StaleBuckets unsent = StaleBuckets.of(stored);
        long resetAfterNanos = timeNanos - unsent.addedNanos() >= PAUSE_NANOS ? SHOWN_NANOS : RESET_LATEST_NANOS;
return unsent.nativeSince() != 0 && timeNanos - unsent.nativeSince() >= resetAfterNanos;
    }

    private static boolean needsNativeBuckets(Histogram stored, Histogram pushed) {
        return !HistogramSum.isNative(stored)
                || (HistogramSum.isNative(pushed)
                        && stored.getZeroThreshold() == pushed.getZeroThreshold()
                        && stored.getSchema() >= Math.min(FINE_SCHEMA, pushed.getSchema()));
    }

    Histogram.Builder add(Histogram stored, Histogram pushed) throws NotAddableException {
        boolean isNeeded = needsNativeBuckets(stored, pushed);
        List<Double> sent = HistogramSum.bounds(pushed);
        if (isNeeded
                && !StaleBuckets.areIn(stored)
                && HistogramSum.isNative(stored) == HistogramSum.isNative(pushed)
                && sent.equals(HistogramSum.bounds(stored))) {
            return HistogramSum.within(HistogramSum.ofAlike(List.of(stored, pushed)), nativeBucketsMax);
        }
        if (HistogramSum.count(pushed) == 0) {
            return stored.toBuilder(); // an idle sender does not affect the buckets
        }
        leniency.work().accept(stepsToConvert(stored) + stepsToConvert(pushed));
        StaleBuckets before = StaleBuckets.of(stored);
        Histogram.Builder total =
                HistogramSum.within(HistogramSum.ofAlike(alike(withHidden(stored, before), pushed)), nativeBucketsMax);
        SortedMap<Double, StaleBuckets.Classic> unsent = hideUnsent(total, Set.copyOf(sent), before);
        long staleSince = before.nativeSince() == 0 ? timeNanos : before.nativeSince();
new StaleBuckets(isNeeded ? 0 : staleSince, timeNanos, unsent)
                .writeTo(total);
        if (unsent.values().stream().anyMatch(this::isShown)
                || (HistogramSum.isNative(stored) && !HistogramSum.isNative(pushed))) {
            leniency.warnings().accept(Warning.Kind.OTHER_BUCKETS);
        }
        return total;
    }

    /**
     * Returns the extra work units for rebucketing a histogram. The decoding cost already covers a typical number of
     * buckets.
     */
    private static long stepsToConvert(Histogram part) {
        return 4L * Math.max(0, part.getPositiveDeltaCount() + part.getNegativeDeltaCount() - UNSENT_MAX);
    }

    private static Histogram withHidden(Histogram stored, StaleBuckets unsent) {
        Histogram.Builder whole = stored.toBuilder();
        Set<Double> shown = Set.copyOf(HistogramSum.bounds(stored));
        unsent.classic().forEach((bound, bucket) -> {
            if (!shown.contains(bound)) {
                whole.addBucket(Rebucketing.bucket(bound, bucket.count()));
            }
        });
        return whole.build();
    }

    private static List<Histogram> alike(Histogram stored, Histogram pushed) throws NotAddableException {
        SortedSet<Double> bounds = new TreeSet<>(HistogramSum.bounds(stored));
        bounds.addAll(HistogramSum.bounds(pushed));
        Histogram model = HistogramSum.isNative(stored) ? stored : pushed;
        List<Histogram> parts = new ArrayList<>();
        for (Histogram part : List.of(stored, pushed)) {
            parts.add(Rebucketing.withBounds(
                    HistogramSum.isNative(model) ? Rebucketing.withNativeBucketsLike(part, model) : part, bounds));
        }
        return parts;
    }

    /**
     * Removes from {@code total} the classic buckets that have not been pushed recently, and returns all stale buckets
     * that are still tracked.
     */
    private SortedMap<Double, StaleBuckets.Classic> hideUnsent(
            Histogram.Builder total, Set<Double> sent, StaleBuckets before) {
        SortedMap<Double, StaleBuckets.Classic> unsent = new TreeMap<>();
        List<Bucket> all = List.copyOf(total.getBucketList());
        total.clearBucket();
        for (Bucket bucket : all) {
            double bound = bucket.getUpperBound();
            StaleBuckets.Classic old = before.classic().get(bound);
            StaleBuckets.Classic next =
                    new StaleBuckets.Classic(old == null ? timeNanos : old.since(), HistogramSum.count(bucket));
            if (sent.contains(bound) || bound == Double.POSITIVE_INFINITY) {
                total.addBucket(bucket);
            } else if (timeNanos - next.since() < KEPT_NANOS && unsent.size() < Math.max(UNSENT_MAX, sent.size())) {
                unsent.put(bound, next);
                if (isShown(next)) {
                    total.addBucket(bucket);
                }
            }
        }
        return unsent;
    }

    private boolean isShown(StaleBuckets.Classic bucket) {
        return timeNanos - bucket.since() < SHOWN_NANOS;
    }
}
