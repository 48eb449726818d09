package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.tree.SortedTree;
import java.time.Duration;
import java.util.Comparator;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The groups that were deleted recently, with the latest version for each grouping key. Immutable. */
public final class Trash {
    /** How long a deleted group is kept. This belongs to the format of the log. */
    public static final Duration RETENTION = Duration.ofDays(1);

    static final Trash EMPTY = new Trash(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(DeletedGroup::deletion).thenComparing(DeletedGroup::key)),
            0,
            0);

    private final SortedTree<GroupingKey, DeletedGroup> byKey;
    private final SortedTree<DeletedGroup, Boolean> oldestFirst;
    private final long bytes;
    private final long hash;

    private Trash(
            SortedTree<GroupingKey, DeletedGroup> byKey,
            SortedTree<DeletedGroup, Boolean> oldestFirst,
            long bytes,
            long hash) {
        this.byKey = byKey;
        this.oldestFirst = oldestFirst;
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

    long hash() {
        return hash;
    }

    @Nullable
    DeletedGroup oldest() {
        return oldestFirst.firstKey();
    }

    /** Returns a part for readers, with the size of the whole. */
    Trash filter(Predicate<GroupingKey> isKept) {
        return new Trash(byKey.filter(isKept), oldestFirst, bytes, hash);
    }

    Trash with(DeletedGroup group) {
        Trash rest = without(group.key());
        return new Trash(
                rest.byKey.with(group.key(), group),
                rest.oldestFirst.with(group, true),
                rest.bytes + group.bytes(),
                rest.hash + group.hash());
    }

    Trash without(GroupingKey key) {
        DeletedGroup old = byKey.get(key);
        return old == null
                ? this
                : new Trash(byKey.without(key), oldestFirst.without(old), bytes - old.bytes(), hash - old.hash());
    }
}
