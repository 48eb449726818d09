package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
import dev.quorumgate.metrics.model.Label;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.proto.client.Metric;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Merges saved totals, from a backup or the trash, into the current totals, and holds the result. A total created after
 * the save contains none of the saved counts, so they are added. The sum takes the saved total's creation time, so that
 * no later restore, from any backup, adds them again.
 *
 * @param changed the series to write
 * @param hasStored true if some changed series take their saved value
 * @param hasAdded true if some changed series are the sum of the saved and the current value
 * @param hasKept true if some current series are kept instead of their saved version
 */
public record RestoredTotalsMerger(MetricFamily changed, boolean hasStored, boolean hasAdded, boolean hasKept) {
    /**
     * Describes when and why totals were saved, relative to the current totals.
     *
     * @param wasDeleted true if the totals were deleted at {@code savedAtNanos}; a current total then contains their
     *     counts only if an import has restored it
     * @param isPushedSince true if the current family was pushed later than the saved family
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
     * Merges a saved family into the current family of the same type.
     *
     * @param present the current family, restricted to the series that {@code saved} also has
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
            // A total can grow without a later push time, for example through an import or while the log's time stands
            // still.
            boolean isOutdated =
                    !isPushedSince && createdNanos(since) == createdNanos(before) && count(since) <= count(before);
            Metric next = isOutdated ? before : since;
            if (hasBegunAgain || isExtreme) {
                try {
                    // Deletions can be undone in any order, and the sum keeps the creation time of its first operand.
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

    /** Returns whether a family's first series has a creation time. Totals have one, and last-value metrics do not. */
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

    /** Returns a series' creation time in Unix nanoseconds, or 0 if it has none, as for a gauge. */
    private static long createdNanos(Metric metric) {
        Timestamp created = metric.hasCounter()
                ? metric.getCounter().getCreatedTimestamp()
                : metric.hasSummary()
                        ? metric.getSummary().getCreatedTimestamp()
                        : metric.getHistogram().getCreatedTimestamp();
        return TimeUnit.SECONDS.toNanos(created.getSeconds()) + created.getNanos();
    }
}
