package dev.quorumgate.metrics.format;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** An appendable byte buffer that, when full, either grows or drains its content to a consumer. Not thread-safe. */
public final class ByteBuilder {
    /** The number of characters that are encoded at a time. */
    private static final int CHARS_MAX = 4096;

    private final @Nullable Consumer<ByteBuilder> drain;
    private byte[] bytes;
    private int length;

    public ByteBuilder(int capacity) {
        this(capacity, null);
    }

    private ByteBuilder(int capacity, @Nullable Consumer<ByteBuilder> drain) {
        this.bytes = new byte[capacity];
        this.drain = drain;
    }

    /**
     * Creates a fixed-capacity builder. When an append does not fit, the builder first passes its content to
     * {@code drain} and clears itself. The same appends to an empty builder always produce the same chunks.
     */
    public static ByteBuilder withDrain(int capacity, Consumer<ByteBuilder> drain) {
        return new ByteBuilder(capacity, drain);
    }

    /** Passes any buffered bytes to the consumer given to {@link #withDrain}, and clears the builder. */
    public void drain() {
        if (length > 0) {
            Objects.requireNonNull(drain).accept(this);
            length = 0;
        }
    }

    /**
     * Returns the backing array. Only the first {@link #length} bytes are valid, and the next append may replace the
     * array.
     */
    public byte[] array() {
        return bytes;
    }

    public int length() {
        return length;
    }

    public byte[] toByteArray() {
        return Arrays.copyOf(bytes, length);
    }

    public ByteBuilder append(byte value) {
        reserve(1);
        bytes[length++] = value;
        return this;
    }

    public ByteBuilder append(char ascii) {
        return append((byte) ascii);
    }

    public ByteBuilder append(byte[] source) {
        return append(source, 0, source.length);
    }

    public ByteBuilder append(byte[] source, int from, int to) {
        if (drain != null && to - from > bytes.length) {
            for (int offset = from; offset < to; offset += bytes.length) {
                append(source, offset, offset + Math.min(bytes.length, to - offset));
            }
            return this;
        }
        reserve(to - from);
        System.arraycopy(source, from, bytes, length, to - from);
        length += to - from;
        return this;
    }

    /** Appends the remaining bytes of a buffer. */
    public ByteBuilder append(ByteBuffer source) {
        int size = source.remaining();
        reserve(size);
        source.get(bytes, length, size);
        length += size;
        return this;
    }

    public ByteBuilder append(String text) {
        if (text.length() <= CHARS_MAX) {
            return append(text.getBytes(StandardCharsets.UTF_8));
        }
        encodeUtf8InChunks(text, this::append);
        return this;
    }

    /** Encodes a string as UTF-8 in small chunks, so that a long string is never copied as a whole. */
    public static void encodeUtf8InChunks(String text, Consumer<byte[]> chunkConsumer) {
        int from = 0;
        while (from < text.length()) {
            int to = Math.min(from + CHARS_MAX, text.length());
            to += to < text.length() && Character.isLowSurrogate(text.charAt(to)) ? 1 : 0;
            chunkConsumer.accept(text.substring(from, to).getBytes(StandardCharsets.UTF_8));
            from = to;
        }
    }

    /** Removes the last byte. */
    public void dropLast() {
        length--;
    }

    public void truncate(int newLength) {
        length = newLength;
    }

    /** Appends a number, formatted as in the text exposition formats. */
    public ByteBuilder append(double value) {
        reserve(Decimals.LENGTH_MAX);
        length = Decimals.write(value, bytes, length);
        return this;
    }

    /** Appends a protobuf varint. */
    public ByteBuilder appendVarint(long value) {
        reserve(10);
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            bytes[length++] = (byte) ((rest & 0x7F) | 0x80);
            rest >>>= 7;
        }
        bytes[length++] = (byte) rest;
        return this;
    }

    /**
     * Grows or drains the buffer if necessary, so that the given number of bytes can be appended contiguously to the
     * {@link #array}.
     */
    public void reserve(int extraBytes) {
        if (extraBytes > bytes.length - length) {
            drainOrGrow(extraBytes);
        }
    }

    private void drainOrGrow(int extraBytes) {
        if (drain != null) {
            drain();
        }
        int needed = Math.addExact(length, extraBytes);
        if (needed > bytes.length) {
            bytes = Arrays.copyOf(bytes, (int) Math.min(Math.max(needed, bytes.length * 2L), Integer.MAX_VALUE - 8));
        }
    }
}
