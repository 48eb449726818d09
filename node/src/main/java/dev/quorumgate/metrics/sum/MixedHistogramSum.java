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
 * Adds histograms whose buckets differ, as during a release. The total has the buckets of all senders, so that each of its series only grows.
 * A classic bucket that no sender has any more leaves the scrape. It goes on counting, because it would look like a reset if a rollback brought it
 * back with less. The constants belong to the format of the log.
 *
 * @param nativeBucketsMax see {@link HistogramSum#within}
 */
record MixedHistogramSum(BucketMergePolicy leniency, long timeNanos, int nativeBucketsMax) {
    private static final long SHOWN_NANOS = Duration.ofHours(1).toNanos();
    private static final long KEPT_NANOS = Duration.ofDays(30).toNanos();
    private static final int UNSENT_MAX = 300;

    /** From this schema on, a bucket is at most 9 % wide. More is not worth a reset. */
    private static final int FINE_SCHEMA = 3;

    /** A reset loses what was added since the last scrape, so it waits for such a pause, but not for ever. */
    private static final long PAUSE_NANOS = Duration.ofMinutes(2).toNanos();

    private static final long RESET_LATEST_NANOS = Duration.ofHours(6).toNanos();

    /** Returns whether the total starts again. Prometheus takes finer native buckets for a reset, so they cannot come in another way. */
    boolean restarts(Histogram stored, Histogram pushed) {
        if (!leniency.mayRestart()
                || !StaleBuckets.areIn(stored)
                || HistogramSum.count(pushed) == 0
                || needsNativeBuckets(stored, pushed)) {
            return false;
        }
        StaleBuckets unsent = StaleBuckets.of(stored);
        return unsent.nativeSince() != 0
                && timeNanos - unsent.nativeSince()
                        >= (timeNanos - unsent.addedNanos() >= PAUSE_NANOS ? SHOWN_NANOS : RESET_LATEST_NANOS);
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
            return stored.toBuilder(); // an idle sender says nothing about buckets
        }
        leniency.work().accept(stepsToConvert(stored) + stepsToConvert(pushed));
        StaleBuckets before = StaleBuckets.of(stored);
        Histogram.Builder total =
                HistogramSum.within(HistogramSum.ofAlike(alike(withHidden(stored, before), pushed)), nativeBucketsMax);
        SortedMap<Double, StaleBuckets.Classic> unsent = hideUnsent(total, Set.copyOf(sent), before);
        new StaleBuckets(isNeeded ? 0 : before.nativeSince() == 0 ? timeNanos : before.nativeSince(), timeNanos, unsent)
                .writeTo(total);
        if (unsent.values().stream().anyMatch(this::isShown)
                || (HistogramSum.isNative(stored) && !HistogramSum.isNative(pushed))) {
            leniency.warnings().accept(Warning.Kind.OTHER_BUCKETS);
        }
        return total;
    }

    /** The work for a usual number of buckets is part of that to decode them. */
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

    /** Removes the classic buckets that were not sent for long, and returns all that are unsent and still kept. */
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
