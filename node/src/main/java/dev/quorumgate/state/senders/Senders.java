package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.PointStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.Objects;

/**
 * The senders that the cluster remembers. Each job has a share, so that a busy job displaces its own senders. A share also knows up to which start
 * time it has forgotten senders, which is enough to notice one that returns. The constants belong to the format of the log. Immutable.
 */
public final class Senders {
    public static final Senders EMPTY =
            new Senders(SortedTree.empty(Comparator.naturalOrder()), SortedTree.empty(Comparator.naturalOrder()), 0, 0);

    /** Jobs are spread over a fixed number of shares, because a share can never be dropped. */
    private static final int SHARES = 1024;

    /** A sender that was silent for longer is forgotten first, whatever its share is. */
    private static final long SILENT_NANOS = Duration.ofHours(1).toNanos();

    private static final Share UNUSED = new Share(SortedTree.empty(Sender.OLDEST_FIRST), 0, Forgotten.NONE);

    private final SortedTree<Long, Sender> byId;
    private final SortedTree<Integer, Share> shares;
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

    private Senders(SortedTree<Long, Sender> byId, SortedTree<Integer, Share> shares, long bytes, long hash) {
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

    /** Returns the sum of {@link Sender#bytes}. */
    public long bytes() {
        return bytes;
    }

    public long hash() {
        return hash;
    }

    /** Returns whether an unknown sender may be a forgotten one. The age of its stream also shows that if its clock is ahead. */
    public boolean mayHaveForgotten(int share, PointStream stream, long nowNanos) {
        long until = share(share).forgotten.startNanos;
        long age = Math.max(0, stream.timeNanos() - stream.startNanos());
        return until > 0 && Math.min(stream.startNanos(), nowNanos - age) <= until;
    }

    /** Returns whether a forgotten sender may have exported a later value than this one. */
    public boolean mayBeLate(int share, PointStream stream) {
        return stream.timeNanos() <= share(share).forgotten.seenNanos;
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
                bytes,
                hash + next.hash(number) - share.forgotten.hash(number));
    }

    /** Forgets the oldest sender of all if it is silent, and otherwise the oldest one of the largest share. There must be a sender. */
    public Senders withoutOne(long nowNanos) {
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
        Senders rest = changed(gone, -1, byId.without(gone.id()));
        // A clock that is ahead must not make the senders of the future look forgotten.
        return gone.startNanos() == 0
                ? rest
                : rest.withForgotten(gone.share(), Math.min(gone.startNanos(), gone.seenNanos()), gone.seenNanos());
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
                bytes + sign * sender.bytes(),
                hash + sign * sender.hash());
    }

    private Share share(int number) {
        return Objects.requireNonNullElse(shares.get(number), UNUSED);
    }
}
