package dev.quorumgate.metrics.sum;

import com.google.protobuf.Timestamp;
import dev.quorumgate.common.text.Reason;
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
     * @param isKnownToBeMissing true if a current total without a creation time lacks the deleted counts, as when it
     *     was restored from an earlier deletion
     */
    public record SaveContext(
            long savedAtNanos, boolean wasDeleted, boolean isPushedSince, boolean isKnownToBeMissing) {
        private boolean isRecreated(Metric savedValue, Metric currentValue, boolean isSummedGauge) {
            long created = createdNanos(currentValue);
            if (!wasDeleted) {
                return created > Math.max(savedAtNanos, createdNanos(savedValue));
            }
            return created == 0
                    ? isSummedGauge || (isKnownToBeMissing && createdNanos(savedValue) != 0)
                    : created != createdNanos(savedValue) || created >= savedAtNanos;
        }
    }

    /**
     * Merges a saved family into the current family of the same type.
     *
     * @param current the current family, restricted to the series that {@code saved} also has
     */
    public static RestoredTotalsMerger merge(
            MetricFamily saved, MetricFamily current, GaugeMode mode, SaveContext context) throws NotAddableException {
        boolean isPushedSince = context.isPushedSince;
        boolean isSummedGauge = mode.isSum() && !GaugeMode.isIgnoredFor(saved.type());
        SeriesSum sum = new SeriesSum(
                saved.type(),
                mode,
                Increment.Origin.PUSH,
                context.savedAtNanos,
                Optional.of(new BucketMergePolicy(false, kind -> {}, steps -> {})));
        boolean isMinOrMax = saved.type().isScalar()
                && !GaugeMode.isIgnoredFor(saved.type())
                && (mode == GaugeMode.MAX || mode == GaugeMode.MIN);
        MetricFamily.Builder changed = new MetricFamily.Builder();
        boolean hasStored = false;
        boolean hasAdded = false;
        boolean hasKept = false;
        MetricCursor currentCursor = current.cursor();
        boolean hasCurrent = currentCursor.nextMetric();
        for (MetricCursor savedCursor = saved.cursor(); savedCursor.nextMetric(); ) {
            if (!hasCurrent || !currentCursor.hasSameLabels(savedCursor)) {
                changed.add(savedCursor);
                hasStored = true;
                continue;
            }
            Metric savedValue = CheckedArithmetic.decodeValue(savedCursor);
            Metric currentValue = CheckedArithmetic.decodeValue(currentCursor);
            hasCurrent = currentCursor.nextMetric();
            boolean isRecreated = context.isRecreated(savedValue, currentValue, isSummedGauge);
            // A total can grow without a later push time, for example through an import or while the log's time stands
            // still.
            boolean isOutdated = !isPushedSince
                    && createdNanos(currentValue) == createdNanos(savedValue)
                    && cumulativeCount(currentValue) <= cumulativeCount(savedValue);
            Metric merged = isOutdated ? savedValue : currentValue;
            if (isRecreated || isMinOrMax) {
                try {
                    // Deletions can be undone in any order, and the sum keeps the creation time of its first operand.
                    merged = isRecreated && createdNanos(currentValue) < createdNanos(savedValue)
                            ? sum.add(Optional.of(currentValue), savedValue)
                            : sum.add(Optional.of(savedValue), currentValue);
                } catch (NotAddableException e) {
                    throw e.withSeries(saved.name(), savedCursor.labels());
                }
            }
            if (merged.equals(currentValue)) {
                hasKept |= isPushedSince || !currentValue.equals(savedValue);
            } else {
                changed.add(savedCursor, merged.toByteArray());
                hasAdded |= isRecreated;
                hasStored |= !isRecreated;
            }
        }
        return new RestoredTotalsMerger(changed.build(current.metadata()), hasStored, hasAdded, hasKept);
    }

    /**
     * Rejects a backup's totals if the current ones began between their creation and the backup. Both were then
     * counting at the same time in different clusters, and it is unknown whether they counted the same events.
     *
     * @param current the current family, restricted to the series that {@code saved} also has
     */
    public static void rejectConcurrentTotals(MetricFamily saved, MetricFamily current, long savedAtNanos)
            throws NotAddableException {
        MetricCursor currentCursor = current.cursor();
        boolean hasCurrent = currentCursor.nextMetric();
        for (MetricCursor savedCursor = saved.cursor(); hasCurrent && savedCursor.nextMetric(); ) {
            if (currentCursor.hasSameLabels(savedCursor)) {
                long savedCreated = createdNanos(CheckedArithmetic.decodeValue(savedCursor));
                long created = createdNanos(CheckedArithmetic.decodeValue(currentCursor));
                if (savedCreated != 0 && savedCreated < created && created < savedAtNanos) {
                    throw new NotAddableException(
                                    Reason.of(
                                            "this cluster began its own total before the backup was taken; import an older backup, or delete the group first to keep only the backup's counts"))
                            .withSeries(saved.name(), savedCursor.labels());
                }
                hasCurrent = currentCursor.nextMetric();
            }
        }
    }

    /**
     * Returns the deleted series that may contain the counts of a backup. The others are separate totals, which ended
     * before the backup or began after it.
     *
     * @param deleted the deleted family, restricted to the series that {@code saved} also has
     */
    public static MetricFamily selectOverlapping(
            MetricFamily deleted, long deletedAtNanos, MetricFamily saved, long savedAtNanos)
            throws NotAddableException {
        MetricFamily.Builder overlapping = new MetricFamily.Builder();
        MetricCursor deletedCursor = deleted.cursor();
        boolean hasDeleted = deletedCursor.nextMetric();
        for (MetricCursor savedCursor = saved.cursor(); hasDeleted && savedCursor.nextMetric(); ) {
            if (deletedCursor.hasSameLabels(savedCursor)) {
                long created = createdNanos(CheckedArithmetic.decodeValue(deletedCursor));
                if (created == createdNanos(CheckedArithmetic.decodeValue(savedCursor))
                        || (created <= savedAtNanos && savedAtNanos <= deletedAtNanos)) {
                    overlapping.add(deletedCursor);
                }
                hasDeleted = deletedCursor.nextMetric();
            }
        }
        return overlapping.build(deleted.metadata());
    }

    /** Returns whether a family's first series has a creation time. Totals have one, and last-value metrics do not. */
    public static boolean hasCreationTime(MetricFamily family) throws NotAddableException {
        MetricCursor first = family.cursor();
        return first.nextMetric() && createdNanos(CheckedArithmetic.decodeValue(first)) != 0;
    }

    /** Returns the value of a counter, or the number of observations; 0 for a gauge. */
    private static double cumulativeCount(Metric metric) {
        if (metric.hasHistogram()) {
            return CheckedArithmetic.selectCount(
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
