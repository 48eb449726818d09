package dev.quorumgate.metrics.model;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Caches the decoded values of short byte sequences, because jobs push the same names and HELP texts repeatedly. A new
 * entry replaces the one in its slot, so the cache never takes more than about two megabytes. Thread-safe.
 */
public final class BytesCache<V> {
    private static final int SLOTS = 2048;
    private static final int BYTES_MAX = 512;

    private final AtomicReferenceArray<Entry<V>> slots = new AtomicReferenceArray<>(SLOTS);

    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    private record Entry<V>(byte[] bytes, V value) {}

    /** Returns the value cached for a byte range, or null on a cache miss. */
    public @Nullable V get(byte[] bytes, int from, int to) {
        Entry<V> entry = to - from > BYTES_MAX ? null : slots.get(slotIndex(bytes, from, to));
        return entry != null && Arrays.equals(entry.bytes, 0, entry.bytes.length, bytes, from, to) ? entry.value : null;
    }

    /** Caches the value for a byte range. The value must be immutable, and depend only on those bytes. */
    public void put(byte[] bytes, int from, int to, V value) {
        if (to - from <= BYTES_MAX) {
            slots.lazySet(slotIndex(bytes, from, to), new Entry<>(Arrays.copyOfRange(bytes, from, to), value));
        }
    }

    private static int slotIndex(byte[] bytes, int from, int to) {
        return (int) Hash64.of(bytes, from, to) & (SLOTS - 1);
    }
}
