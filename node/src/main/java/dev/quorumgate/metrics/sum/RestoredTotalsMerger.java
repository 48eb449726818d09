package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.client.Metric;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Combines the totals of a backup or of a deletion with the present ones. A total that was created later has none of their counts, so they are
 * added. The sum gets the creation time of the saved total, so they are never added again, from this backup or from another one.
 *
 * @param changed the series that are to be written
 * @param hasStored whether some of them are as the backup has them
 * @param hasAdded whether some of them are sums
 * @param hasKept whether a present series differs from the saved one, and stays
 */
public record RestoredTotalsMerger(MetricFamily changed, boolean hasStored, boolean hasAdded, boolean hasKept) {
    /**
     * How the saved totals relate to the present ones.
     *
     * @param wasDeleted whether they were deleted at that time. A present total then has their counts only if an import has brought it back
     * @param isPushedSince whether the present family was pushed later than the saved one
     */
    public record Age(long savedAtNanos, boolean wasDeleted, boolean isPushedSince) {
        private boolean hasBegunAgain(Metric before, Metric since, boolean isAddedGauge) {
            long created = createdNanos(since);
            if (!wasDeleted) {
                return created > Math.max(savedAtNanos, createdNanos(before));
            }
            return created == 0 ? isAddedGauge : created != createdNanos(before) || created >= savedAtNanos;
        }
    }

    /**
     * Combines two families of the same type.
     *
     * @param present only series that {@code saved} has too
     */
    public static RestoredTotalsMerger combine(MetricFamily saved, MetricFamily present, GaugeMode mode, Age age)
            throws NotAddableException {
        boolean isPushedSince = age.isPushedSince;
        boolean isAddedGauge = mode.isSum() && !GaugeMode.isIgnoredFor(saved.type());
        SeriesSum sum = new SeriesSum(
                saved.type(),
                mode,
                Increment.Origin.PUSH,
                age.savedAtNanos,
                Optional.of(new BucketMergePolicy(false, kind -> {}, steps -> {})));
        boolean isExtreme = saved.type().isPlain()
                && !GaugeMode.isIgnoredFor(saved.type())
                && (mode == GaugeMode.MAX || mode == GaugeMode.MIN);
        MetricFamily.Builder changed = new MetricFamily.Builder();
        boolean hasStored = false;
        boolean hasAdded = false;
        boolean hasKept = false;
        MetricCursor now = present.cursor();
        boolean hasNow = now.nextMetric();
        for (MetricCursor old = saved.cursor(); old.nextMetric(); ) {
            if (!hasNow || !now.hasLabelsOf(old)) {
                changed.add(old);
                hasStored = true;
                continue;
            }
            Metric before = CheckedArithmetic.value(old);
            Metric since = CheckedArithmetic.value(now);
            hasNow = now.nextMetric();
            boolean hasBegunAgain = age.hasBegunAgain(before, since, isAddedGauge);
            // A total can grow without a later push time, as by an import or while the time of the log stands still.
            boolean isOutdated =
                    !isPushedSince && createdNanos(since) == createdNanos(before) && count(since) <= count(before);
            Metric next = isOutdated ? before : since;
            if (hasBegunAgain || isExtreme) {
                try {
                    // Deletions can be undone in any order, and the sum keeps the creation time of its first term.
                    next = hasBegunAgain && createdNanos(since) < createdNanos(before)
                            ? sum.add(Optional.of(since), before)
                            : sum.add(Optional.of(before), since);
                } catch (NotAddableException e) {
                    throw e.about(saved.name() + Label.format(old.labels()));
                }
            }
            if (next.equals(since)) {
                hasKept |= isPushedSince || !since.equals(before);
            } else {
                changed.add(old, next.toByteArray());
                hasAdded |= hasBegunAgain;
                hasStored |= !hasBegunAgain;
            }
        }
        return new RestoredTotalsMerger(changed.build(present.metadata()), hasStored, hasAdded, hasKept);
    }

    /** Returns whether the first series of a family has a creation time. A total has one, and a level has none. */
    public static boolean hasCreationTime(MetricFamily family) throws NotAddableException {
        MetricCursor first = family.cursor();
        return first.nextMetric() && createdNanos(CheckedArithmetic.value(first)) != 0;
    }

    /** Returns the value of a counter, or the number of observations; 0 for a gauge. */
    private static double count(Metric metric) {
        if (metric.hasHistogram()) {
            return CheckedArithmetic.count(
                    metric.getHistogram().getSampleCountFloat(),
                    metric.getHistogram().getSampleCount());
        }
        return metric.hasSummary()
                ? metric.getSummary().getSampleCount()
                : metric.getCounter().getValue();
    }

    /** Returns 0 for a series without a creation time, such as a gauge. */
    private static long createdNanos(Metric metric) {
        Timestamp created = metric.hasCounter()
                ? metric.getCounter().getCreatedTimestamp()
                : metric.hasSummary()
                        ? metric.getSummary().getCreatedTimestamp()
                        : metric.getHistogram().getCreatedTimestamp();
        return TimeUnit.SECONDS.toNanos(created.getSeconds()) + created.getNanos();
    }
}
