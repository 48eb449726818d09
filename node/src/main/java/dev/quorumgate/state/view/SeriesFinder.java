package dev.quorumgate.state.view;

import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.state.series.SeriesTree;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Looks up series in one family, in ascending label order. In a large family, a sparse index skips most other series.
 * Not thread-safe.
 */
public final class SeriesFinder {
    private static final int[] NO_INDEX = {};

    /** The size up to which a family has no sparse index, and is scanned from the start. */
    private static final int UNINDEXED_BYTES_MAX = PackedFamilies.METRIC_BYTES_MAX;

    private static final int SERIES_PER_INDEX_ENTRY = 16;

    private final @Nullable SeriesTree tree;
    private final int[] sparseIndex;
    private final MetricCursor current;
    private final MetricCursor probe;
    private boolean hasCurrent;

    /** The position of the first sparse index entry after the current series. */
    private int nextIndexEntry;

    private long work;

    public SeriesFinder(GroupFamily family) {
        this.tree = family.tree();
        this.sparseIndex = family.sparseIndex();
        this.current = new MetricCursor(family.metrics());
        this.probe = new MetricCursor(family.metrics());
        this.hasCurrent = current.nextMetric();
    }

    /** Builds a sparse index of the byte offsets of evenly spaced series. The index is empty for a small family. */
    static int[] buildSparseIndex(byte[] metrics) {
        if (metrics.length <= UNINDEXED_BYTES_MAX) {
            return NO_INDEX;
        }
        IntStream.Builder offsets = IntStream.builder();
        int count = 0;
        for (MetricCursor metric = new MetricCursor(metrics); metric.nextMetric(); count++) {
            if (count > 0 && count % SERIES_PER_INDEX_ENTRY == 0) {
                offsets.add(metric.metricStart());
            }
        }
        return offsets.build().toArray();
    }

    /**
     * Returns whether the family contains a series with the labels of {@code wanted}. Calls must be in ascending label
     * order.
     */
    public boolean contains(MetricCursor wanted) {
        if (tree != null) {
            work += EntryWorkLimiter.BYTES_PER_UNIT
                    * SeriesTree.workToSearch(1, wanted.valueStart() - wanted.labelsStart());
            return tree.contains(wanted);
        }
        skipTowards(wanted);
        while (hasCurrent) {
            int order = compareLabels(current, wanted);
            if (order >= 0) {
                return order == 0;
            }
            hasCurrent = current.nextMetric();
            if (nextIndexEntry < sparseIndex.length && current.metricStart() == sparseIndex[nextIndexEntry]) {
                nextIndexEntry++;
            }
        }
        return false;
    }

    /** Returns whether the last lookup moved past all series, so that no later lookup can succeed. */
    public boolean isAtEnd() {
        return tree == null && !hasCurrent;
    }

    /** Returns the work done since the previous call, in bytes to charge to the {@link EntryWorkLimiter}. */
    public long getAndResetWork() {
        long taken = work;
        work = 0;
        return taken;
    }

    /** Advances to the last indexed series that does not sort after {@code wanted}. */
    private void skipTowards(MetricCursor wanted) {
        if (nextIndexEntry == sparseIndex.length || isIndexEntryAfter(nextIndexEntry, wanted)) {
            return;
        }
        int low = nextIndexEntry;
        int high = sparseIndex.length - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (isIndexEntryAfter(middle, wanted)) {
                high = middle - 1;
            } else {
                low = middle;
            }
        }
        current.moveTo(sparseIndex[low]);
        nextIndexEntry = low + 1;
    }

    private boolean isIndexEntryAfter(int indexEntry, MetricCursor wanted) {
        probe.moveTo(sparseIndex[indexEntry]);
        return compareLabels(probe, wanted) > 0;
    }

    private int compareLabels(MetricCursor stored, MetricCursor wanted) {
        work += EntryWorkLimiter.BYTES_PER_UNIT / 2 + stored.valueStart() - stored.labelsStart();
        return stored.compareLabels(wanted);
    }
}
