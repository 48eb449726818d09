package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Objects;
import java.util.function.LongUnaryOperator;

/**
 * Holds a small tombstone for each evicted sender, to distinguish a returning sender from a new one. Tombstones are
 * assigned to pages by sender ID, oldest first within a page. The constants are part of the log format. Immutable.
 *
 * @param pages the encoded tombstones by page number; callers must not modify the arrays
 */
public record SenderTombstones(SortedTree<Integer, byte[]> pages, long bytes, long hash) {
    static final SenderTombstones NONE = new SenderTombstones(SortedTree.empty(Comparator.naturalOrder()), 0, 0);

    private static final int MARK_BYTES = 16;
    private static final int PAGE_BITS = 8;
    private static final long SHARE_MASK = Senders.SHARES - 1;
    private static final long SECOND = 1_000_000_000;

    /** A decoded tombstone, with times rounded up to whole seconds. */
    record Mark(int page, int share, long startNanos, long seenNanos) {}

    /** Returns the time of an evicted sender's last export, or 0 if the sender has no tombstone. */
    public long seenNanos(long id) {
        ByteBuffer page = ByteBuffer.wrap(page(pageOf(id)));
        for (int at = page.limit() - MARK_BYTES; at >= 0; at -= MARK_BYTES) {
            if ((page.getLong(at) | SHARE_MASK) == (id | SHARE_MASK)) {
                return read(pageOf(id), page, at).seenNanos;
            }
        }
        return 0;
    }

    /** Returns the average page size, which is how much a lookup reads and an update copies. */
    public long pageBytes() {
        return bytes >> PAGE_BITS;
    }

    SenderTombstones with(long id, int share, long startNanos, long seenNanos) {
        byte[] old = page(pageOf(id));
        byte[] next = ByteBuffer.allocate(old.length + MARK_BYTES)
                .put(old)
                .putLong((id & ~SHARE_MASK) | share)
                .putInt((int) (startNanos / SECOND + 1))
                .putInt((int) (seenNanos / SECOND + 1))
                .array();
        return new SenderTombstones(
                pages.with(pageOf(id), next), bytes + MARK_BYTES, hash + Hash64.of(next, old.length, next.length));
    }

    /** Returns a copy with a page of tombstones loaded from storage. */
    SenderTombstones withPage(int number, byte[] page) {
        long sum = hash;
        for (int at = 0; at < page.length; at += MARK_BYTES) {
            sum += Hash64.of(page, at, at + MARK_BYTES);
        }
        return new SenderTombstones(pages.with(number, page), bytes + page.length, sum);
    }

    /** Returns a copy of an encoded page with the function applied to each timestamp, in Unix seconds. */
    public static byte[] withTimes(byte[] page, LongUnaryOperator map) {
        ByteBuffer next = ByteBuffer.wrap(page.clone());
        for (int at = 0; at < page.length; at += Integer.BYTES) {
            if (at % MARK_BYTES >= Long.BYTES) {
                next.putInt(at, (int) map.applyAsLong(Integer.toUnsignedLong(next.getInt(at)) - 1) + 1);
            }
        }
        return next.array();
    }

    /** Returns the oldest tombstone. The table must not be empty. */
    Mark oldest() {
        Mark oldest = null;
        for (Leaf<Integer, byte[]> leaf : pages) {
            for (int i = 0; i < leaf.size(); i++) {
                Mark first = read(leaf.key(i), ByteBuffer.wrap(leaf.value(i)), 0);
                oldest = oldest == null || first.seenNanos < oldest.seenNanos ? first : oldest;
            }
        }
        return Objects.requireNonNull(oldest);
    }

    SenderTombstones withoutFirstOf(int number) {
        byte[] old = page(number);
        return new SenderTombstones(
                old.length == MARK_BYTES
                        ? pages.without(number)
                        : pages.with(number, Arrays.copyOfRange(old, MARK_BYTES, old.length)),
                bytes - MARK_BYTES,
                hash - Hash64.of(old, 0, MARK_BYTES));
    }

    private static Mark read(int number, ByteBuffer page, int at) {
        return new Mark(
                number,
                (int) (page.getLong(at) & SHARE_MASK),
                SECOND * Integer.toUnsignedLong(page.getInt(at + Long.BYTES)),
                SECOND * Integer.toUnsignedLong(page.getInt(at + Long.BYTES + Integer.BYTES)));
    }

    private byte[] page(int number) {
        return Objects.requireNonNullElse(pages.get(number), new byte[0]);
    }

    private static int pageOf(long id) {
        return (int) (id >>> (Long.SIZE - PAGE_BITS));
    }
}
