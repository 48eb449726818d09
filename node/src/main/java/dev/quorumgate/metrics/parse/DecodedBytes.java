package dev.quorumgate.metrics.parse;

import dev.quorumgate.metrics.format.BodyTooLargeException;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** A growable, size-limited buffer for a decompressed request body. Not thread-safe. */
final class DecodedBytes {
    private static final int INITIAL_CAPACITY = 4096;

    private final int bytesMax;
    private final IntConsumer reserveMemory;
    private byte[] bytes = {};
    private int length;

    /**
     * Creates an empty buffer.
     *
     * @param reserveMemory called with the number of additional bytes before the buffer grows; may throw to reject the
     *     allocation
     */
    DecodedBytes(int bytesMax, IntConsumer reserveMemory) {
        this.bytesMax = bytesMax;
        this.reserveMemory = reserveMemory;
    }

    /** Returns the backing array. Only the first {@link #length} bytes are valid. */
    byte[] array() {
        return bytes;
    }

    int length() {
        return length;
    }

    void append(byte[] source, int offset, int size) throws BodyTooLargeException {
        if (size > bytesMax - length) {
            throw new BodyTooLargeException(bytesMax);
        }
        if (size > bytes.length - length) {
            long doubled = Math.max(INITIAL_CAPACITY, bytes.length * 2L);
            int capacity = (int) Math.min(Math.max(doubled, length + size), bytesMax);
            reserveMemory.accept(capacity - bytes.length);
            bytes = Arrays.copyOf(bytes, capacity);
        }
        System.arraycopy(source, offset, bytes, length, size);
        length += size;
    }
}
