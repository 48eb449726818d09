package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The groups that were deleted recently, with the latest version for each grouping key. Immutable. */
public final class Trash {
    /** How long a deleted group is kept. This belongs to the format of the log. */
    public static final Duration RETENTION = Duration.ofDays(1);

    static final Trash EMPTY = new Trash(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(DeletedGroup::deletion).thenComparing(DeletedGroup::key)),
            SortedTree.empty(Comparator.naturalOrder()),
            0,
            0);

    private final SortedTree<GroupingKey, DeletedGroup> byKey;
    private final SortedTree<DeletedGroup, Boolean> oldestFirst;
    private final SortedTree<Long, Long> bytesByDeletion;
    private final long bytes;
    private final long hash;

    private Trash(
            SortedTree<GroupingKey, DeletedGroup> byKey,
            SortedTree<DeletedGroup, Boolean> oldestFirst,
            SortedTree<Long, Long> bytesByDeletion,
            long bytes,
            long hash) {
        this.byKey = byKey;
        this.oldestFirst = oldestFirst;
        this.bytesByDeletion = bytesByDeletion;
        this.bytes = bytes;
        this.hash = hash;
    }

    public SortedTree<GroupingKey, DeletedGroup> byKey() {
        return byKey;
    }

    /** Returns the estimated size. */
    public long bytes() {
        return bytes;
    }

    /** Returns the estimated size of the groups of one deletion. */
    public long bytesOf(long deletion) {
        return Objects.requireNonNullElse(bytesByDeletion.get(deletion), 0L);
    }

    /** Returns the estimated size of the groups of all deletions that began after this one. */
    public long bytesAfter(long deletion) {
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

    public @Nullable DeletedGroup oldest() {
        return oldestFirst.firstKey();
    }

    /** Returns a part for readers, with the size of the whole. */
    Trash filter(Predicate<GroupingKey> isKept) {
        return new Trash(byKey.filter(isKept), oldestFirst, bytesByDeletion, bytes, hash);
    }

    public Trash with(DeletedGroup group) {
        Trash rest = without(group.key());
        long more = group.bytes();
        return new Trash(
                rest.byKey.with(group.key(), group),
                rest.oldestFirst.with(group, true),
                rest.resized(group.deletion(), more),
                rest.bytes + more,
                rest.hash + group.hash());
    }

    public Trash without(GroupingKey key) {
        DeletedGroup old = byKey.get(key);
        if (old == null) {
            return this;
        }
        long less = old.bytes();
        return new Trash(
                byKey.without(key),
                oldestFirst.without(old),
                resized(old.deletion(), -less),
                bytes - less,
                hash - old.hash());
    }

    private SortedTree<Long, Long> resized(long deletion, long change) {
        long size = bytesOf(deletion) + change;
        return size == 0 ? bytesByDeletion.without(deletion) : bytesByDeletion.with(deletion, size);
    }
}
