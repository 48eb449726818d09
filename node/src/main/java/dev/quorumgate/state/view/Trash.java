package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Holds recently deleted groups and series, so that they can be restored. A group's latest deletion replaces the one
 * before it, unless that one holds totals: no later version contains their counts, so they are kept as {@linkplain
 * #earlier earlier deletions}. Immutable.
 */
public final class Trash {
    /**
     * How long a deleted group is kept. Part of the log format. Only log entries purge the trash, so {@code TrashQuery}
     * hides older groups in an idle cluster.
     */
    public static final Duration RETENTION = Duration.ofDays(1);

    /** Identifies one deletion of one group. */
    public record Id(GroupingKey key, long deletion) {
        static Id of(DeletedGroup group) {
            return new Id(group.key(), group.deletion());
        }
    }

    static final Trash EMPTY = new Trash(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparing(Id::key).thenComparingLong(Id::deletion)),
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(DeletedGroup::deletion).thenComparing(DeletedGroup::key)),
            SortedTree.empty(Comparator.naturalOrder()),
            0,
            0);

    private final SortedTree<GroupingKey, DeletedGroup> byKey;
    private final SortedTree<Id, DeletedGroup> earlier;
    private final SortedTree<Long, DeletedGroup> series;
    private final SortedTree<DeletedGroup, Boolean> oldestFirst;
    private final SortedTree<Long, Long> bytesByDeletion;
    private final long bytes;
    private final long hash;

    private Trash(
            SortedTree<GroupingKey, DeletedGroup> byKey,
            SortedTree<Id, DeletedGroup> earlier,
            SortedTree<Long, DeletedGroup> series,
            SortedTree<DeletedGroup, Boolean> oldestFirst,
            SortedTree<Long, Long> bytesByDeletion,
            long bytes,
            long hash) {
        this.byKey = byKey;
        this.earlier = earlier;
        this.series = series;
        this.oldestFirst = oldestFirst;
        this.bytesByDeletion = bytesByDeletion;
        this.bytes = bytes;
        this.hash = hash;
    }

    /** Returns the latest deletion of each group, unless it has been undone. */
    public SortedTree<GroupingKey, DeletedGroup> byKey() {
        return byKey;
    }

    /** Returns the deleted totals whose group was deleted again later. */
    public SortedTree<Id, DeletedGroup> earlier() {
        return earlier;
    }

    /** Returns whether any deletion holds a group of the job. */
    public boolean hasJob(String job) {
        Id firstEarlier = earlier.ceilingKey(new Id(GroupingKey.ofJob(job), 0));
        return StateView.hasJob(byKey, job)
                || (firstEarlier != null && firstEarlier.key().job().equals(job));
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
                earlier.filter(id -> isKept.test(id.key())),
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
        return rest.withEntry(group, rest.byKey.with(group.key(), group), rest.earlier, series);
    }

    /** Returns a copy with an earlier deletion added, replacing any with the same key and deletion ID. */
    public Trash withEarlier(DeletedGroup group) {
        DeletedGroup old = earlier.get(Id.of(group));
        Trash rest = old == null ? this : without(old);
        return rest.withEntry(group, byKey, rest.earlier.with(Id.of(group), group), series);
    }

    /** Returns whether the group is one of the {@linkplain #earlier earlier deletions}. */
    public boolean isEarlier(DeletedGroup group) {
        return earlier.get(Id.of(group)) != null;
    }

    /** Returns a copy with the deleted series added, replacing any series from the same deletion. */
    public Trash withSeries(DeletedGroup deletedSeries) {
        DeletedGroup old = series.get(deletedSeries.deletion());
        Trash rest = old == null ? this : without(old);
        return rest.withEntry(deletedSeries, byKey, earlier, rest.series.with(deletedSeries.deletion(), deletedSeries));
    }

    private Trash withEntry(
            DeletedGroup added,
            SortedTree<GroupingKey, DeletedGroup> groups,
            SortedTree<Id, DeletedGroup> earlierGroups,
            SortedTree<Long, DeletedGroup> seriesByDeletion) {
        long addedBytes = added.bytes();
        return new Trash(
                groups,
                earlierGroups,
                seriesByDeletion,
                oldestFirst.with(added, true),
                adjustDeletionSize(added.deletion(), addedBytes),
                bytes + addedBytes,
                hash + added.hash());
    }

    /** Returns a copy without the given deleted group or series, which must be in the trash. */
    public Trash without(DeletedGroup old) {
        boolean isSeriesDeletion = series.get(old.deletion()) != null;
        boolean isEarlier = isEarlier(old);
        long removedBytes = old.bytes();
        return new Trash(
                isSeriesDeletion || isEarlier ? byKey : byKey.without(old.key()),
                isEarlier ? earlier.without(Id.of(old)) : earlier,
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
