package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;

/**
 * Tracks every group that has appeared in an import, because an import may be repeated long after the {@link Trash} has
 * purged the group's deletion. Only imports add entries, at about 100 bytes per group. Immutable.
 */
public final class ImportedKeys {
    static final ImportedKeys EMPTY = new ImportedKeys(SortedTree.empty(Comparator.naturalOrder()), 0);

    /**
     * The last deletion and the last import of one group.
     *
     * @param deletedAtNanos when the group was last deleted from this cluster, in Unix nanoseconds, or 0 for never
     * @param sequence the sequence number of the last import that stored the group, {@link #ADDED}, or 0 if no import
     *     stored it
     * @param version the version of the source's group that this import copied
     */
    public record Entry(long deletedAtNanos, long sequence, SourceVersion version) {
        public static final Entry NONE = new Entry(0, 0, SourceVersion.UNKNOWN);

        /** The {@code sequence} value that marks an import whose values were added to totals. */
        public static final long ADDED = -1;

        long hash(long keyHash) {
            long hash = Hash64.mix(Hash64.mix(keyHash, deletedAtNanos), sequence);
            return version.equals(SourceVersion.UNKNOWN)
                    ? hash
                    : Hash64.mix(Hash64.mix(hash, Double.doubleToLongBits(version.pushSeconds)), version.series);
        }
    }

    /**
     * Identifies the state of a group on the source gateway, so that a repeated import can tell whether it has new
     * counts.
     *
     * @param pushSeconds the time of the last push, with the precision that the source's API reports
     * @param series the number of series, because an import may have omitted some
     */
    public record SourceVersion(double pushSeconds, long series) {
        /** Log formats before 13 record no version. */
        public static final SourceVersion UNKNOWN = new SourceVersion(0, 0);

        /** The imported counts were deleted, so every version adds to it. */
        public static final SourceVersion DELETED = new SourceVersion(-1, 0);

        /**
         * Returns whether this version may have counts that the other lacks. An older one may be from another gateway.
         */
        public boolean mayAddTo(SourceVersion other) {
            return pushSeconds != other.pushSeconds || series > other.series;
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
