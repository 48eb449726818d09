package dev.quorumgate.metrics.parse;

import dev.quorumgate.metrics.format.BodyTooLargeException;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** What a compressed body holds, up to a limit. One thread. */
final class DecodedBytes {
    private static final int FIRST_CAPACITY = 4096;

    private final int bytesMax;
    private final IntConsumer memory;
    private byte[] bytes = {};
    private int length;

    /** @param memory is called before more memory is allocated, with the number of bytes, and may throw */
    DecodedBytes(int bytesMax, IntConsumer memory) {
        this.bytesMax = bytesMax;
        this.memory = memory;
    }

    /** The array; only the first {@link #length} bytes count. */
    byte[] array() {
        return bytes;
    }

    int length() {
        return length;
    }

    void append(byte[] from, int offset, int size) throws BodyTooLargeException {
        if (size > bytesMax - length) {
            throw new BodyTooLargeException(bytesMax);
        }
        if (size > bytes.length - length) {
            long doubled = Math.max(FIRST_CAPACITY, bytes.length * 2L);
            int capacity = (int) Math.min(Math.max(doubled, length + size), bytesMax);
            memory.accept(capacity - bytes.length);
            bytes = Arrays.copyOf(bytes, capacity);
        }
        System.arraycopy(from, offset, bytes, length, size);
        length += size;
    }
}
