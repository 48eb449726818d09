package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.StreamIds;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;

/**
 * The OTLP senders that the cluster tracks, partitioned by job so that a busy job evicts its own senders.
 * {@link SenderLimits} chooses them. The constants are part of the log format. Immutable.
 *
 * <p>An evicted sender leaves an entry in {@link SenderTombstones}. When the tombstone is evicted too, the partition
 * keeps a watermark: the latest start time of the senders it has lost.
 */
public final class Senders {
    public static final Senders EMPTY = new Senders(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.naturalOrder()),
            Repeating.NONE,
            SenderTombstones.NONE,
            0,
            0);

    /** The number of partitions, which is fixed because a partition can never be removed. */
    static final int PARTITIONS = 1024;

    /** The inactivity after which a sender is evicted first, regardless of its partition. */
    private static final long INACTIVE_NANOS = Duration.ofHours(1).toNanos();

    private static final Partition EMPTY_PARTITION =
            new Partition(SortedTree.empty(Sender.OLDEST_FIRST), 0, EvictionWatermarks.NONE);

    private final SortedTree<Long, Sender> byId;
    private final SortedTree<Integer, Partition> partitions;
    private final Repeating repeating;
    private final SenderTombstones tombstones;
    private final long bytes;
    private final long hash;

    /** The senders that have exported more than once. */
    private record Repeating(SortedTree<Sender, Boolean> firstSilentFirst, JobShares bytes) {
        static final Repeating NONE = new Repeating(SortedTree.empty(Sender.FIRST_SILENT_FIRST), JobShares.NONE);
    }

    /** The senders of the jobs that hash to one partition, except repeating senders. */
    public record Partition(SortedTree<Sender, Boolean> oldestFirst, long bytes, EvictionWatermarks watermarks) {}

    /**
     * The latest start time and latest export time among a partition's evicted cumulative senders that have no
     * tombstone.
     */
    public record EvictionWatermarks(long startNanos, long seenNanos) {
        static final EvictionWatermarks NONE = new EvictionWatermarks(0, 0);

        private long hash(int partition) {
            return startNanos == 0 ? 0 : Hash64.mix(Hash64.mix(partition, startNanos), seenNanos);
        }
    }

    private Senders(
            SortedTree<Long, Sender> byId,
            SortedTree<Integer, Partition> partitions,
            Repeating repeating,
            SenderTombstones tombstones,
            long bytes,
            long hash) {
        this.repeating = repeating;
        this.tombstones = tombstones;
        this.byId = byId;
        this.partitions = partitions;
        this.bytes = bytes;
        this.hash = hash;
    }

    public static int partitionOf(String job) {
        return Math.floorMod(Hash64.of(job), PARTITIONS);
    }

    public SortedTree<Long, Sender> byId() {
        return byId;
    }

    public SortedTree<Integer, Partition> partitions() {
        return partitions;
    }

    public SenderTombstones tombstones() {
        return tombstones;
    }

    /** Returns the estimated size of all senders and tombstones. */
    public long bytes() {
        return bytes + tombstones.bytes();
    }

    public long hash() {
        return hash + tombstones.hash();
    }

    /**
     * Returns whether an unknown sender may have been evicted earlier. The stream's age is checked too, in case the
     * sender's clock is ahead.
     */
    public boolean mayHaveEvicted(int partition, StreamIds stream, long nowNanos) {
        long startWatermark = partitionAt(partition).watermarks.startNanos;
        long age = Math.max(0, stream.timeNanos() - stream.startNanos());
        return startWatermark > 0 && Math.min(stream.startNanos(), nowNanos - age) <= startWatermark;
    }

    /** Returns the latest export time among a partition's evicted senders that have no tombstone. */
    public long exportWatermarkNanos(int partition) {
        return partitionAt(partition).watermarks.seenNanos;
    }

    /** Returns a copy with a page of tombstones loaded from storage. */
    public Senders withTombstonePage(int number, byte[] page) {
        return withTombstones(tombstones.withPage(number, page));
    }

    private Senders withTombstones(SenderTombstones next) {
        return new Senders(byId, partitions, repeating, next, bytes, hash);
    }

    /** Returns a copy without the sender, leaving no tombstone. */
    public Senders without(long id) {
        Sender old = byId.get(id);
        return old == null ? this : addOrRemove(old, -1, byId.without(id));
    }

    /** Returns a copy with the sender added, replacing any sender with the same ID. */
    public Senders with(Sender sender) {
        Sender old = byId.get(sender.id());
        Senders rest = old == null ? this : addOrRemove(old, -1, byId);
        return rest.addOrRemove(sender, 1, byId.with(sender.id(), sender));
    }

    /** Returns a copy in which a partition's eviction watermarks are at least the given times. */
    public Senders raiseWatermarks(int number, long startNanos, long seenNanos) {
        Partition partition = partitionAt(number);
        EvictionWatermarks next = new EvictionWatermarks(
                Math.max(partition.watermarks.startNanos, startNanos),
                Math.max(partition.watermarks.seenNanos, seenNanos));
        return new Senders(
                byId,
                partitions.with(number, new Partition(partition.oldestFirst, partition.bytes, next)),
                repeating,
                tombstones,
                bytes,
                hash + next.hash(number) - partition.watermarks.hash(number));
    }

    /**
     * Evicts a sender as log formats up to 12 do, which know no repeating senders: the oldest overall if it is
     * inactive, and otherwise the oldest of the largest partition. If tombstones use over a quarter of the memory,
     * evicts the oldest tombstone instead. The table must not be empty.
     */
    public Senders evictOldest(long nowNanos, boolean leavesTombstone) {
        if (4 * tombstones.bytes() > bytes()) {
            return withoutOldestTombstone();
        }
        Sender evicted = findOldestSingleExport()
                .filter(oldest -> nowNanos - oldest.seenNanos() > INACTIVE_NANOS)
                .or(this::findSingleExportOfLargestPartition)
                .orElseThrow();
        return evict(evicted, leavesTombstone);
    }

    long repeatingBytes() {
        return repeating.bytes.total();
    }

    /** Returns the size of each job's repeating senders. */
    public JobShares shares() {
        return repeating.bytes;
    }

    /** Returns the repeating sender that is, or will be, silent first. */
    Optional<Sender> firstToFallSilent() {
        return Optional.ofNullable(repeating.firstSilentFirst.firstKey());
    }

    Optional<Sender> findOldestSingleExport() {
        Sender oldest = null;
        for (Leaf<Integer, Partition> leaf : partitions) {
            for (int i = 0; i < leaf.size(); i++) {
                Sender first = leaf.value(i).oldestFirst.firstKey();
                oldest = first != null && (oldest == null || first.seenNanos() < oldest.seenNanos()) ? first : oldest;
            }
        }
        return Optional.ofNullable(oldest);
    }

    /** Returns the oldest sender of the largest partition. */
    Optional<Sender> findSingleExportOfLargestPartition() {
        Partition largest = EMPTY_PARTITION;
        for (Leaf<Integer, Partition> leaf : partitions) {
            for (int i = 0; i < leaf.size(); i++) {
                largest = leaf.value(i).bytes > largest.bytes ? leaf.value(i) : largest;
            }
        }
        return Optional.ofNullable(largest.oldestFirst.firstKey());
    }

    /** Evicts the sender that {@link #firstToFallSilent} returns, which must exist. */
    public Senders withoutFirstSilent() {
        return evict(firstToFallSilent().orElseThrow(), true);
    }

    Senders withoutOldestTombstone() {
        SenderTombstones.Tombstone tombstone = tombstones.findOldest();
        return withTombstones(tombstones.withoutOldestInPage(tombstone.page()))
                .raiseWatermarks(tombstone.partition(), tombstone.startNanos(), tombstone.seenNanos());
    }

    Senders evict(Sender evicted, boolean leavesTombstone) {
        Senders rest = without(evicted.id());
        if (evicted.startNanos() == 0) {
            return rest;
        }
        // Cap the start time, so that a fast clock cannot make future senders look evicted.
        long start = Math.min(evicted.startNanos(), evicted.seenNanos());
        return leavesTombstone
                ? rest.withTombstones(tombstones.with(evicted.id(), evicted.partition(), start, evicted.seenNanos()))
                : rest.raiseWatermarks(evicted.partition(), start, evicted.seenNanos());
    }

    /**
     * Returns a copy whose partition, size and hash reflect an added or removed sender.
     *
     * @param sign 1 to add the sender, or -1 to remove it
     */
    private Senders addOrRemove(Sender sender, int sign, SortedTree<Long, Sender> nextById) {
        if (sender.isRepeating()) {
            SortedTree<Sender, Boolean> order = repeating.firstSilentFirst;
            return new Senders(
                    nextById,
                    partitions,
                    new Repeating(
                            sign > 0 ? order.with(sender, true) : order.without(sender),
                            repeating.bytes.plus(sender.job(), sign * sender.bytes())),
                    tombstones,
                    bytes + sign * sender.bytes(),
                    hash + sign * sender.hash());
        }
        Partition partition = partitionAt(sender.partition());
        Partition next = new Partition(
                sign > 0 ? partition.oldestFirst.with(sender, true) : partition.oldestFirst.without(sender),
                partition.bytes + sign * sender.bytes(),
                partition.watermarks);
        return new Senders(
                nextById,
                partitions.with(sender.partition(), next),
                repeating,
                tombstones,
                bytes + sign * sender.bytes(),
                hash + sign * sender.hash());
    }

    private Partition partitionAt(int number) {
        return Objects.requireNonNullElse(partitions.get(number), EMPTY_PARTITION);
    }
}
