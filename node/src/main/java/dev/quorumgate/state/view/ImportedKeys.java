package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;

/**
 * Tracks every group that has appeared in an import, because an import may be repeated long after the {@link Trash} has
 * purged the group's deletion. Only imports add entries, at about 60 bytes per group. Immutable.
 */
public final class ImportedKeys {
    static final ImportedKeys EMPTY = new ImportedKeys(SortedTree.empty(Comparator.naturalOrder()), 0);

    /**
     * The last deletion and the last import of one group.
     *
     * @param deletedAtNanos when the group was last deleted from this cluster, in Unix nanoseconds, or 0 for never
     * @param sequence the sequence number of the last import that stored the group, {@link #ADDED}, or 0 if no import
     *     stored it
     */
    public record Entry(long deletedAtNanos, long sequence) {
        public static final Entry NONE = new Entry(0, 0);

        /** The {@code sequence} value that marks an import whose values were added to totals. */
        public static final long ADDED = -1;

        long hash(long keyHash) {
            return Hash64.mix(Hash64.mix(keyHash, deletedAtNanos), sequence);
        }
    }

    private final SortedTree<Long, Entry> byKeyHash;
    private final long hash;

    private ImportedKeys(SortedTree<Long, Entry> byKeyHash, long hash) {
        this.byKeyHash = byKeyHash;
        this.hash = hash;
    }

    /** Returns the entries by {@link GroupingKey#hash64}. */
    public SortedTree<Long, Entry> byKeyHash() {
        return byKeyHash;
    }

    public ImportedKeys with(long keyHash, Entry entry) {
        Entry old = byKeyHash.get(keyHash);
        return new ImportedKeys(
                byKeyHash.with(keyHash, entry), hash + entry.hash(keyHash) - (old == null ? 0 : old.hash(keyHash)));
    }

    long hash() {
        return hash;
    }
}
