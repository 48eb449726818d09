package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.StreamIds;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;

/**
 * The senders that the cluster remembers. Each job has a share, so that a busy job displaces its own senders. A forgotten sender leaves one of the {@link SenderTombstones}.
 * When that is dropped too, its share still knows up to which start time it has lost senders. The constants belong to the format of the log. Immutable.
 */
public final class Senders {
    public static final Senders EMPTY = new Senders(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.naturalOrder()),
            SenderTombstones.NONE,
            0,
            0);

    /** Jobs are spread over a fixed number of shares, because a share can never be dropped. */
    static final int SHARES = 1024;

    /** A sender that was silent for longer is forgotten first, whatever its share is. */
    private static final long SILENT_NANOS = Duration.ofHours(1).toNanos();

    private static final Share UNUSED = new Share(SortedTree.empty(Sender.OLDEST_FIRST), 0, Forgotten.NONE);

    private final SortedTree<Long, Sender> byId;
    private final SortedTree<Integer, Share> shares;
    private final SenderTombstones marks;
    private final long bytes;
    private final long hash;

    /** The senders of some jobs. */
    public record Share(SortedTree<Sender, Boolean> oldestFirst, long bytes, Forgotten forgotten) {}

    /** The latest start, and the latest export, of all cumulative senders that a share has forgotten. */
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

    /** Returns the sum of {@link Sender#bytes}, with the size of the marks. */
    public long bytes() {
        return bytes + marks.bytes();
    }

    public long hash() {
        return hash + marks.hash();
    }

    /** Returns whether an unknown sender may be a forgotten one. The age of its stream also shows that if its clock is ahead. */
    public boolean mayHaveForgotten(int share, StreamIds stream, long nowNanos) {
        long until = share(share).forgotten.startNanos;
        long age = Math.max(0, stream.timeNanos() - stream.startNanos());
        return until > 0 && Math.min(stream.startNanos(), nowNanos - age) <= until;
    }

    /** Returns the latest export of the senders that a share has forgotten without a mark. */
    public long forgottenUntil(int share) {
        return share(share).forgotten.seenNanos;
    }

    /** Adds a stored page of marks. */
    public Senders withMarks(int number, byte[] page) {
        return withMarks(marks.withPage(number, page));
    }

    private Senders withMarks(SenderTombstones next) {
        return new Senders(byId, shares, next, bytes, hash);
    }

    /** Removes a sender without a trace. */
    public Senders without(long id) {
        Sender old = byId.get(id);
        return old == null ? this : changed(old, -1, byId.without(id));
    }

    /** Adds a sender, in place of the one with its id. */
    public Senders with(Sender sender) {
        Sender old = byId.get(sender.id());
        Senders rest = old == null ? this : changed(old, -1, byId);
        return rest.changed(sender, 1, byId.with(sender.id(), sender));
    }

    /** Returns a copy in which a share has forgotten senders up to at least these times. */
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

    /** Forgets the oldest sender of all if it is silent, and otherwise the oldest one of the largest share. If the marks have more than a quarter of the
     * memory, it drops the oldest mark instead. There must be one of these. */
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
        // A clock that is ahead must not make the senders of the future look forgotten.
        long start = Math.min(gone.startNanos(), gone.seenNanos());
        return leavesMark
                ? rest.withMarks(marks.with(gone.id(), gone.share(), start, gone.seenNanos()))
                : rest.withForgotten(gone.share(), start, gone.seenNanos());
    }

    /** @param sign 1 if the sender comes, and -1 if it goes */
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
