package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;

/**
 * The groups that an import has ever offered. The {@link Trash} forgets a deletion after a day, but an import may be repeated much later.
 * Only imports add to it, about 60 bytes for each group. Immutable.
 */
public final class ImportedKeys {
    static final ImportedKeys EMPTY = new ImportedKeys(SortedTree.empty(Comparator.naturalOrder()), 0);

    /**
     * The last deletion and the last import of one group.
     *
     * @param deletedAtNanos the time of its last deletion here, in Unix nanoseconds; 0 for never
     * @param sequence that of the last import that stored it, or {@link #ADDED}; 0 if there was none
     */
    public record Entry(long deletedAtNanos, long sequence) {
        public static final Entry NONE = new Entry(0, 0);

        /** The import was added to totals. */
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
