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

    private static final int TOMBSTONE_BYTES = 16;
    private static final int PAGE_BITS = 8;
    private static final long PARTITION_MASK = Senders.PARTITIONS - 1;
    private static final long SECOND = 1_000_000_000;

    /** A decoded tombstone, with times rounded up to whole seconds. */
    record Tombstone(int page, int partition, long startNanos, long seenNanos) {}

    /** Returns the time of an evicted sender's last export, or 0 if the sender has no tombstone. */
    public long lastExportNanos(long id) {
        ByteBuffer page = ByteBuffer.wrap(page(pageNumberOf(id)));
        for (int offset = page.limit() - TOMBSTONE_BYTES; offset >= 0; offset -= TOMBSTONE_BYTES) {
            if ((page.getLong(offset) | PARTITION_MASK) == (id | PARTITION_MASK)) {
                return readTombstone(pageNumberOf(id), page, offset).seenNanos;
            }
        }
        return 0;
    }

    /** Rewrites a result of {@link #lastExportNanos}, which is rounded up. */
    static long mapExportTime(long nanos, LongUnaryOperator mapper) {
        return (mapper.applyAsLong(nanos - SECOND) / SECOND + 1) * SECOND;
    }

    /** Returns the average page size, which is how much a lookup reads and an update copies. */
    public long averagePageBytes() {
        return bytes >> PAGE_BITS;
    }

    SenderTombstones with(long id, int partition, long startNanos, long seenNanos) {
        byte[] old = page(pageNumberOf(id));
        byte[] next = ByteBuffer.allocate(old.length + TOMBSTONE_BYTES)
                .put(old)
                .putLong((id & ~PARTITION_MASK) | partition)
                .putInt((int) (startNanos / SECOND + 1))
                .putInt((int) (seenNanos / SECOND + 1))
                .array();
        return new SenderTombstones(
                pages.with(pageNumberOf(id), next),
                bytes + TOMBSTONE_BYTES,
                hash + Hash64.of(next, old.length, next.length));
    }

    /** Returns a copy with a page of tombstones loaded from storage. */
    SenderTombstones withPage(int pageNumber, byte[] page) {
        long sum = hash;
        for (int offset = 0; offset < page.length; offset += TOMBSTONE_BYTES) {
            sum += Hash64.of(page, offset, offset + TOMBSTONE_BYTES);
        }
        return new SenderTombstones(pages.with(pageNumber, page), bytes + page.length, sum);
    }

    /** Returns a copy of an encoded page with the function applied to each timestamp, in Unix seconds. */
    public static byte[] mapTimestamps(byte[] page, LongUnaryOperator mapper) {
        ByteBuffer next = ByteBuffer.wrap(page.clone());
        for (int offset = 0; offset < page.length; offset += Integer.BYTES) {
            if (offset % TOMBSTONE_BYTES >= Long.BYTES) {
                next.putInt(offset, (int) mapper.applyAsLong(Integer.toUnsignedLong(next.getInt(offset)) - 1) + 1);
            }
        }
        return next.array();
    }

    /** Returns the oldest tombstone. The table must not be empty. */
    Tombstone findOldest() {
        Tombstone oldest = null;
        for (Leaf<Integer, byte[]> leaf : pages) {
            for (int i = 0; i < leaf.size(); i++) {
                Tombstone first = readTombstone(leaf.key(i), ByteBuffer.wrap(leaf.value(i)), 0);
                oldest = oldest == null || first.seenNanos < oldest.seenNanos ? first : oldest;
            }
        }
        return Objects.requireNonNull(oldest);
    }

    SenderTombstones withoutOldestInPage(int pageNumber) {
        byte[] old = page(pageNumber);
        return new SenderTombstones(
                old.length == TOMBSTONE_BYTES
                        ? pages.without(pageNumber)
                        : pages.with(pageNumber, Arrays.copyOfRange(old, TOMBSTONE_BYTES, old.length)),
                bytes - TOMBSTONE_BYTES,
                hash - Hash64.of(old, 0, TOMBSTONE_BYTES));
    }

    private static Tombstone readTombstone(int pageNumber, ByteBuffer page, int offset) {
        return new Tombstone(
                pageNumber,
                (int) (page.getLong(offset) & PARTITION_MASK),
                SECOND * Integer.toUnsignedLong(page.getInt(offset + Long.BYTES)),
                SECOND * Integer.toUnsignedLong(page.getInt(offset + Long.BYTES + Integer.BYTES)));
    }

    private byte[] page(int pageNumber) {
        return Objects.requireNonNullElse(pages.get(pageNumber), new byte[0]);
    }

    private static int pageNumberOf(long id) {
        return (int) (id >>> (Long.SIZE - PAGE_BITS));
    }
}
