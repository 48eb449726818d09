package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;

/**
 * The groups that an import has ever offered, each with the time of its last deletion here. The {@link Trash} forgets a deletion after a
 * day, but an import may be repeated much later. Only imports add to it, about 30 bytes for each group. Immutable.
 */
public final class ImportedKeys {
    static final ImportedKeys EMPTY = new ImportedKeys(SortedTree.empty(Comparator.naturalOrder()), 0);

    private final SortedTree<Long, Long> deletedAtNanos;
    private final long hash;

    private ImportedKeys(SortedTree<Long, Long> deletedAtNanos, long hash) {
        this.deletedAtNanos = deletedAtNanos;
        this.hash = hash;
    }

    /** Returns the times in Unix nanoseconds, by {@link GroupingKey#hash64}. A group that was never deleted has 0. */
    public SortedTree<Long, Long> deletedAtNanos() {
        return deletedAtNanos;
    }

    public ImportedKeys with(long keyHash, long nanos) {
        Long old = deletedAtNanos.get(keyHash);
        long rest = old == null ? hash : hash - Hash64.mix(keyHash, old);
        return new ImportedKeys(deletedAtNanos.with(keyHash, nanos), rest + Hash64.mix(keyHash, nanos));
    }

    long hash() {
        return hash;
    }
}
