package dev.quorumgate.storage.pushgateway;

import java.io.IOException;
import java.io.InputStream;

/**
 * Reads integers and byte strings from the length-prefixed messages of Go's gob encoding. Every length is checked
 * against the end of its message, and every message against the end of the input. Not thread-safe.
 *
 * <p>See "Encoding Details" in the documentation of Go's {@code encoding/gob} package.
 */
final class GobInput {
    /** Thrown if the input is not valid gob, or does not have the expected structure. */
    static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1L;

        MalformedException(String message) {
            super(message);
        }
    }

    private final InputStream in;
    private final long size;
    private long position;
    private long messageEnd;

    GobInput(InputStream in, long size) {
        this.in = in;
        this.size = size;
    }

    boolean isAtEnd() {
        return position == size;
    }

    void beginMessage() throws IOException {
        messageEnd = size;
        long length = unsigned();
        if (length < 0 || length > size - position) {
            throw malformed("a part of " + Long.toUnsignedString(length) + " bytes begins, but only "
                    + (size - position) + " follow");
        }
        messageEnd = position + length;
    }

    void endMessage() throws MalformedException {
        if (position != messageEnd) {
            throw malformed("a part ends " + (messageEnd - position) + " bytes earlier than its length says");
        }
    }

    /**
     * Reads an unsigned integer. A value up to 127 is a single byte. A larger value is big-endian, preceded by its
     * negated byte count.
     */
    long unsigned() throws IOException {
        byte first = next();
        if (first >= 0) {
            return first;
        }
        if (-first > Long.BYTES) {
            throw malformed("a number has " + -first + " bytes");
        }
        long value = 0;
        for (int i = 0; i < -first; i++) {
            value = value << 8 | (next() & 0xFF);
        }
        return value;
    }

    long signed() throws IOException {
        long bits = unsigned();
        return (bits & 1) == 0 ? bits >>> 1 : ~(bits >>> 1);
    }

    /**
     * Reads a byte or element count, and checks that it fits in the current message. Each element occupies at least one
     * byte.
     */
    long count() throws IOException {
        long count = unsigned();
        if (count < 0 || count > messageEnd - position) {
            throw malformed("a length of " + Long.toUnsignedString(count) + " exceeds the remaining "
                    + (messageEnd - position) + " bytes");
        }
        return count;
    }

    /**
     * Reads exactly {@code length} bytes.
     *
     * @param length a length that {@link #count} has validated
     */
    byte[] bytes(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw endsEarly();
        }
        return bytes;
    }

    void skipBytes() throws IOException {
        long length = count();
        in.skipNBytes(length);
        position += length;
    }

    long position() {
        return position;
    }

    MalformedException malformed(String what) {
        return new MalformedException("at byte " + position + ", " + what);
    }

    private byte next() throws IOException {
        int next = position < messageEnd ? in.read() : -1;
        if (next < 0) {
            throw endsEarly();
        }
        position++;
        return (byte) next;
    }

    private MalformedException endsEarly() {
        return malformed("the data ends too early");
    }
}
