package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds recently deleted groups and series, so that they can be restored. Only the latest deleted version of each group
 * is kept. Immutable.
 */
public final class Trash {
    /**
     * How long a deleted group is kept. Part of the log format. Only log entries purge the trash, so {@code TrashQuery}
     * hides older groups in an idle cluster.
     */
    public static final Duration RETENTION = Duration.ofDays(1);

    static final Trash EMPTY = new Trash(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(DeletedGroup::deletion).thenComparing(DeletedGroup::key)),
            SortedTree.empty(Comparator.naturalOrder()),
            0,
            0);

    private final SortedTree<GroupingKey, DeletedGroup> byKey;
    private final SortedTree<Long, DeletedGroup> series;
    private final SortedTree<DeletedGroup, Boolean> oldestFirst;
    private final SortedTree<Long, Long> bytesByDeletion;
    private final long bytes;
    private final long hash;

    private Trash(
            SortedTree<GroupingKey, DeletedGroup> byKey,
            SortedTree<Long, DeletedGroup> series,
            SortedTree<DeletedGroup, Boolean> oldestFirst,
            SortedTree<Long, Long> bytesByDeletion,
            long bytes,
            long hash) {
        this.byKey = byKey;
        this.series = series;
        this.oldestFirst = oldestFirst;
        this.bytesByDeletion = bytesByDeletion;
        this.bytes = bytes;
        this.hash = hash;
    }

    public SortedTree<GroupingKey, DeletedGroup> byKey() {
        return byKey;
    }

    /** Returns the deleted series by deletion ID. Each value is a group that contains only the deleted series. */
    public SortedTree<Long, DeletedGroup> series() {
        return series;
    }

    /** Returns the estimated size of everything in the trash. */
    public long bytes() {
        return bytes;
    }

    /** Returns the estimated size of the groups of one deletion. */
    public long bytesOfDeletion(long deletion) {
        return Objects.requireNonNullElse(bytesByDeletion.get(deletion), 0L);
    }

    /** Returns the estimated size of all deletions that started after the given deletion. */
    public long bytesOfLaterDeletions(long deletion) {
        long[] sum = {0};
        bytesByDeletion.visitFrom(deletion + 1, (later, size) -> {
            sum[0] += size;
            return true;
        });
        return sum[0];
    }

    long hash() {
        return hash;
    }

    public @Nullable DeletedGroup oldestEntry() {
        return oldestFirst.firstKey();
    }

    /** Returns a copy with only the matching keys, for reading only. The copy reports the size of the whole trash. */
    Trash filter(Predicate<GroupingKey> isKept) {
        return new Trash(
                byKey.filter(isKept),
                series.filter(
                        id -> isKept.test(Objects.requireNonNull(series.get(id)).key())),
                oldestFirst,
                bytesByDeletion,
                bytes,
                hash);
    }

    /** Returns a copy with the group added, replacing any group with the same key. */
    public Trash with(DeletedGroup group) {
        DeletedGroup old = byKey.get(group.key());
        Trash rest = old == null ? this : without(old);
        return rest.withEntry(group, rest.byKey.with(group.key(), group), series);
    }

    /** Returns a copy with the deleted series added, replacing any series from the same deletion. */
    public Trash withSeries(DeletedGroup deletedSeries) {
        DeletedGroup old = series.get(deletedSeries.deletion());
        Trash rest = old == null ? this : without(old);
        return rest.withEntry(deletedSeries, byKey, rest.series.with(deletedSeries.deletion(), deletedSeries));
    }

    private Trash withEntry(
            DeletedGroup added,
            SortedTree<GroupingKey, DeletedGroup> groups,
            SortedTree<Long, DeletedGroup> seriesByDeletion) {
        long addedBytes = added.bytes();
        return new Trash(
                groups,
                seriesByDeletion,
                oldestFirst.with(added, true),
                adjustDeletionSize(added.deletion(), addedBytes),
                bytes + addedBytes,
                hash + added.hash());
    }

    /** Returns a copy without the given deleted group or series, which must be in the trash. */
    public Trash without(DeletedGroup old) {
        boolean isSeriesDeletion = series.get(old.deletion()) != null;
        long removedBytes = old.bytes();
        return new Trash(
                isSeriesDeletion ? byKey : byKey.without(old.key()),
                isSeriesDeletion ? series.without(old.deletion()) : series,
                oldestFirst.without(old),
                adjustDeletionSize(old.deletion(), -removedBytes),
                bytes - removedBytes,
                hash - old.hash());
    }

    private SortedTree<Long, Long> adjustDeletionSize(long deletion, long change) {
        long size = bytesOfDeletion(deletion) + change;
        return size == 0 ? bytesByDeletion.without(deletion) : bytesByDeletion.with(deletion, size);
    }
}
