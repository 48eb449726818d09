package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.StreamIds;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;

/**
 * The OTLP senders that the cluster tracks, partitioned by job so that a busy job evicts its own senders. The constants
 * are part of the log format. Immutable.
 *
 * <p>An evicted sender leaves an entry in {@link SenderTombstones}. When the tombstone is evicted too, the partition
 * keeps a watermark: the latest start time of the senders it has lost.
 */
public final class Senders {
    public static final Senders EMPTY = new Senders(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.naturalOrder()),
            SenderTombstones.NONE,
            0,
            0);

    /** The number of partitions, which is fixed because a partition can never be removed. */
    static final int SHARES = 1024;

    /** The inactivity after which a sender is evicted first, regardless of its partition. */
    private static final long SILENT_NANOS = Duration.ofHours(1).toNanos();

    private static final Share UNUSED = new Share(SortedTree.empty(Sender.OLDEST_FIRST), 0, Forgotten.NONE);

    private final SortedTree<Long, Sender> byId;
    private final SortedTree<Integer, Share> shares;
    private final SenderTombstones marks;
    private final long bytes;
    private final long hash;

    /** The senders of the jobs that hash to one partition. */
    public record Share(SortedTree<Sender, Boolean> oldestFirst, long bytes, Forgotten forgotten) {}

    /**
     * The latest start time and latest export time among a partition's evicted cumulative senders that have no
     * tombstone.
     */
    public record Forgotten(long startNanos, long seenNanos) {
        static final Forgotten NONE = new Forgotten(0, 0);

        private long hash(int share) {
            return startNanos == 0 ? 0 : Hash64.mix(Hash64.mix(share, startNanos), seenNanos);
        }
    }

    private Senders(
            SortedTree<Long, Sender> byId,
            SortedTree<Integer, Share> shares,
            SenderTombstones marks,
            long bytes,
            long hash) {
        this.marks = marks;
        this.byId = byId;
        this.shares = shares;
        this.bytes = bytes;
        this.hash = hash;
    }

    public static int shareOf(String job) {
        return Math.floorMod(Hash64.of(job), SHARES);
    }

    public SortedTree<Long, Sender> byId() {
        return byId;
    }

    public SortedTree<Integer, Share> shares() {
        return shares;
    }

    public SenderTombstones marks() {
        return marks;
    }

    /** Returns the estimated size of all senders and tombstones. */
    public long bytes() {
        return bytes + marks.bytes();
    }

    public long hash() {
        return hash + marks.hash();
    }

    /**
     * Returns whether an unknown sender may have been evicted earlier. The stream's age is checked too, in case the
     * sender's clock is ahead.
     */
    public boolean mayHaveForgotten(int share, StreamIds stream, long nowNanos) {
        long until = share(share).forgotten.startNanos;
        long age = Math.max(0, stream.timeNanos() - stream.startNanos());
        return until > 0 && Math.min(stream.startNanos(), nowNanos - age) <= until;
    }

    /** Returns the latest export time among a partition's evicted senders that have no tombstone. */
    public long forgottenUntil(int share) {
        return share(share).forgotten.seenNanos;
    }

    /** Returns a copy with a page of tombstones loaded from storage. */
    public Senders withMarks(int number, byte[] page) {
        return withMarks(marks.withPage(number, page));
    }

    private Senders withMarks(SenderTombstones next) {
        return new Senders(byId, shares, next, bytes, hash);
    }

    /** Returns a copy without the sender, leaving no tombstone. */
    public Senders without(long id) {
        Sender old = byId.get(id);
        return old == null ? this : changed(old, -1, byId.without(id));
    }

    /** Returns a copy with the sender added, replacing any sender with the same ID. */
    public Senders with(Sender sender) {
        Sender old = byId.get(sender.id());
        Senders rest = old == null ? this : changed(old, -1, byId);
        return rest.changed(sender, 1, byId.with(sender.id(), sender));
    }

    /** Returns a copy in which a partition's eviction watermarks are at least the given times. */
    public Senders withForgotten(int number, long startNanos, long seenNanos) {
        Share share = share(number);
        Forgotten next = new Forgotten(
                Math.max(share.forgotten.startNanos, startNanos), Math.max(share.forgotten.seenNanos, seenNanos));
        return new Senders(
                byId,
                shares.with(number, new Share(share.oldestFirst, share.bytes, next)),
                marks,
                bytes,
                hash + next.hash(number) - share.forgotten.hash(number));
    }

    /**
     * Evicts the oldest sender overall if it is inactive, and otherwise the oldest sender of the largest partition. If
     * tombstones use over a quarter of the memory, evicts the oldest tombstone instead. The table must not be empty.
     */
    public Senders withoutOne(long nowNanos, boolean leavesMark) {
        if (4 * marks.bytes() > bytes()) {
            SenderTombstones.Mark mark = marks.oldest();
            return withMarks(marks.withoutFirstOf(mark.page()))
                    .withForgotten(mark.share(), mark.startNanos(), mark.seenNanos());
        }
        Sender oldest = null;
        Share largest = UNUSED;
        for (Leaf<Integer, Share> leaf : shares) {
            for (int i = 0; i < leaf.size(); i++) {
                Sender first = leaf.value(i).oldestFirst.firstKey();
                oldest = first != null && (oldest == null || first.seenNanos() < oldest.seenNanos()) ? first : oldest;
                largest = leaf.value(i).bytes > largest.bytes ? leaf.value(i) : largest;
            }
        }
        Sender gone = oldest != null && nowNanos - oldest.seenNanos() > SILENT_NANOS
                ? oldest
                : Objects.requireNonNull(largest.oldestFirst.firstKey());
        Senders rest = without(gone.id());
        if (gone.startNanos() == 0) {
            return rest;
        }
        // Cap the start time, so that a fast clock cannot make future senders look evicted.
        long start = Math.min(gone.startNanos(), gone.seenNanos());
        return leavesMark
                ? rest.withMarks(marks.with(gone.id(), gone.share(), start, gone.seenNanos()))
                : rest.withForgotten(gone.share(), start, gone.seenNanos());
    }

    /**
     * Returns a copy whose partition, size and hash reflect an added or removed sender.
     *
     * @param sign 1 to add the sender, or -1 to remove it
     */
    private Senders changed(Sender sender, int sign, SortedTree<Long, Sender> nextById) {
        Share share = share(sender.share());
        Share next = new Share(
                sign > 0 ? share.oldestFirst.with(sender, true) : share.oldestFirst.without(sender),
                share.bytes + sign * sender.bytes(),
                share.forgotten);
        return new Senders(
                nextById,
                shares.with(sender.share(), next),
                marks,
                bytes + sign * sender.bytes(),
                hash + sign * sender.hash());
    }

    private Share share(int number) {
        return Objects.requireNonNullElse(shares.get(number), UNUSED);
    }
}
