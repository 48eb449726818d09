package dev.quorumgate.state.series;

import com.google.protobuf.CodedOutputStream;
import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The series of one family, each with the time of its last push. An update takes time proportional to the number of
 * changed series, not to the family's size. Immutable.
 *
 * <p>A {@code work} callback receives an operation's cost in advance, in work units of about 0.1 microseconds, and may
 * throw to abort the operation. The costs are part of the log format.
 */
public final class SeriesTree {
    public static final SeriesTree EMPTY = of(new SeriesList());

    /** If an update affects at least one in this many series, a full scan is faster than individual lookups. */
    private static final int FULL_SCAN_RATIO = 8;

    private static final int SEARCH_UNITS = 12;
    private static final int SEARCHED_BYTES_PER_UNIT = 8;
    private static final int SCANNED_BYTES_PER_UNIT = 64;

    private final SortedTree<byte[], SeriesValue> byLabels;
    private final long byteCount;
    private final long hash;

    private SeriesTree(SortedTree<byte[], SeriesValue> byLabels, long byteCount, long hash) {
        this.byLabels = byLabels;
        this.byteCount = byteCount;
        this.hash = hash;
    }

    private static SeriesTree of(SeriesList list) {
        long byteCount = 0;
        long hash = 0;
        for (int i = 0; i < list.size(); i++) {
            byteCount += bytesOf(list.labels.get(i), list.values.get(i));
            hash += hashOf(list.labels.get(i), list.values.get(i));
        }
        return new SeriesTree(SortedTree.ofSorted(SeriesList.ORDER, list.labels, list.values), byteCount, hash);
    }

    /** Builds a tree from a family, giving every series the same renewal time. */
    public static SeriesTree of(MetricFamily family, long renewedNanos, LongConsumer work) {
        work.accept(workToScan(family.metricCount(), family.byteCount()));
        return of(SeriesList.of(family, renewedNanos));
    }

    /** Builds a tree from stored {@link #byLabels} entries, which may be in any order. */
    public static SeriesTree fromStored(List<Map.Entry<byte[], SeriesValue>> stored) {
        SeriesList list = new SeriesList();
        stored.stream()
                .sorted(Map.Entry.comparingByKey(SeriesList.ORDER))
                .forEachOrdered(series -> list.add(series.getKey(), series.getValue()));
        return of(list);
    }

    /**
     * Returns the values by label set. A key is a serialized protobuf {@code Metric} with only its sorted labels. The
     * caller must not modify the arrays.
     */
    public SortedTree<byte[], SeriesValue> byLabels() {
        return byLabels;
    }

    public int size() {
        return byLabels.size();
    }

    /** Returns the size of all series in their canonical encoding. */
    public long byteCount() {
        return byteCount;
    }

    /** Returns a hash of all labels, values and times. */
    public long hash() {
        return hash;
    }

    /** Returns the series as a family, without copying them. */
    public MetricFamily asFamily(FamilyMetadata metadata) {
        return MetricFamily.ofChunks(
                metadata, () -> new MetricIterator(byLabels.iterator(), metadata.type()), size(), byteCount);
    }

    /** Returns whether the tree contains a series with the labels of the cursor's current metric. */
    public boolean contains(MetricCursor metric) {
        return byLabels.get(SeriesList.labelsOf(metric)) != null;
    }

    /** Returns the series whose labels are in {@code wanted}. */
    public SeriesTree intersect(MetricFamily wanted, LongConsumer work) {
        work.accept(estimateWork(wanted.metricCount(), wanted.byteCount()));
        SeriesList list = SeriesList.of(wanted, 0);
        if (isFullScanFaster(wanted.metricCount())) {
            return of(SeriesList.of(byLabels).intersect(list));
        }
        SeriesList found = new SeriesList();
        for (byte[] labels : list.labels) {
            SeriesValue value = byLabels.get(labels);
            if (value != null) {
                found.add(labels, value);
            }
        }
        return of(found);
    }

    /** Returns the leading series, up to and including the series that reaches the count or size limit. */
    public SeriesTree limit(int countMax, long bytesMax) {
        SeriesList prefix = new SeriesList();
        long bytes = 0;
        for (Leaf<byte[], SeriesValue> leaf : byLabels) {
            for (int i = 0; i < leaf.size(); i++) {
                prefix.add(leaf.key(i), leaf.value(i));
                bytes += bytesOf(leaf.key(i), leaf.value(i));
                if (prefix.size() >= countMax || bytes >= bytesMax) {
                    return of(prefix);
                }
            }
        }
        return this;
    }

    /** Returns the series whose renewal time satisfies the predicate. Scans the whole tree. */
    public SeriesTree filterByRenewalTime(LongPredicate isKept) {
        SeriesList kept = new SeriesList();
        byLabels.forEachEntry((labels, value) -> {
            if (isKept.test(value.renewedNanos())) {
                kept.add(labels, value);
            }
        });
        return of(kept);
    }

    /** Returns the series that are not in {@code before}. Fast if this tree was derived from {@code before}. */
    public SeriesTree seriesAddedSince(SeriesTree before) {
        SeriesList added = new SeriesList();
        byLabels.visitDifferences(before.byLabels, (labels, old, current) -> {
            if (old == null && current != null) {
                added.add(labels, current);
            }
        });
        return of(added);
    }

    /** Returns a copy with the given series added, replacing any series with the same labels. */
    public SeriesTree with(SeriesTree changed, LongConsumer work) {
        if (size() == 0) {
            return changed;
        }
        work.accept(estimateWork(changed.size(), changed.byteCount));
        SeriesList list = SeriesList.of(changed.byLabels);
        if (isFullScanFaster(changed.size())) {
            return of(SeriesList.of(byLabels).merge(list));
        }
        SeriesTree next = this;
        for (int i = 0; i < list.size(); i++) {
            next = next.with(list.labels.get(i), list.values.get(i));
        }
        return next;
    }

    /**
     * Returns a copy with the values from {@code family}, which must contain exactly the same series. Renewal times are
     * unchanged.
     */
    public SeriesTree withValuesOf(MetricFamily family) {
        SeriesList next = new SeriesList();
        MetricCursor metric = family.cursor();
        byLabels.forEachEntry((labels, old) -> {
            metric.nextMetric();
            next.add(labels, new SeriesValue(metric.value(), old.renewedNanos()));
        });
        return of(next);
    }

    private SeriesTree with(byte[] labels, SeriesValue value) {
        TreePath<byte[], SeriesValue> slot = byLabels.findPath(labels);
        SeriesValue old = slot.value();
        return new SeriesTree(
                slot.withValue(value),
                byteCount + bytesOf(labels, value) - (old == null ? 0 : bytesOf(labels, old)),
                hash + hashOf(labels, value) - (old == null ? 0 : hashOf(labels, old)));
    }

    /** Returns a copy without the given series, which must be a subset of this tree. */
    public SeriesTree without(SeriesTree subset, LongConsumer work) {
        work.accept(workToSearch(subset.size(), subset.byteCount));
        SortedTree<byte[], SeriesValue> rest = byLabels;
        for (byte[] labels : SeriesList.of(subset.byLabels).labels) {
            rest = rest.without(labels);
        }
        return new SeriesTree(rest, byteCount - subset.byteCount, hash - subset.hash);
    }

    private boolean isFullScanFaster(int count) {
        return (long) count * FULL_SCAN_RATIO >= size();
    }

    private long estimateWork(int count, long bytes) {
        return isFullScanFaster(count) ? workToScan(size(), byteCount) + count : workToSearch(count, bytes);
    }

    /** Returns the work units needed to look up {@code count} series with a total size of {@code bytes}. */
    public static long workToSearch(int count, long bytes) {
        return (long) SEARCH_UNITS * count + bytes / SEARCHED_BYTES_PER_UNIT;
    }

    private static long workToScan(int count, long bytes) {
        return count + bytes / SCANNED_BYTES_PER_UNIT;
    }

    private static long bytesOf(byte[] labels, SeriesValue value) {
        MetricCursor metric = SeriesList.cursorAt(labels);
        int size = labels.length - metric.labelsStart() + value.fields().length;
        return 1L + CodedOutputStream.computeUInt32SizeNoTag(size) + size;
    }

    private static long hashOf(byte[] labels, SeriesValue value) {
        return Hash64.mix(Hash64.mix(Hash64.of(labels), Hash64.of(value.fields())), value.renewedNanos());
    }

    /** Iterates over the series, encoding each label set and value as one metric. */
    private static final class MetricIterator implements Iterator<byte[]> {
        private final Iterator<Leaf<byte[], SeriesValue>> leaves;
        private final MetricType type;
        private @Nullable Leaf<byte[], SeriesValue> leaf;
        private int position;

        MetricIterator(Iterator<Leaf<byte[], SeriesValue>> leaves, MetricType type) {
            this.leaves = leaves;
            this.type = type;
        }

        @Override
        public boolean hasNext() {
            return (leaf != null && position < leaf.size()) || leaves.hasNext();
        }

        @Override
        public byte[] next() {
            if (leaf == null || position == leaf.size()) {
                leaf = leaves.next();
                position = 0;
            }
            MetricCursor labels = SeriesList.cursorAt(leaf.key(position));
            return MetricFamily.Builder.encodeWithValue(
                    labels, leaf.value(position++).fieldsForType(type));
        }
    }
}
