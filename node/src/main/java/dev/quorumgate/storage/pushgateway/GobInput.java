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
        long length = readUnsigned();
        if (length < 0 || length > size - position) {
            throw malformedInputError("a part of " + Long.toUnsignedString(length) + " bytes begins, but only "
                    + (size - position) + " follow");
        }
        messageEnd = position + length;
    }

    void endMessage() throws MalformedException {
        if (position != messageEnd) {
            throw malformedInputError("a part ends " + (messageEnd - position) + " bytes earlier than its length says");
        }
    }

    /**
     * Reads an unsigned integer. A value up to 127 is a single byte. A larger value is big-endian, preceded by its
     * negated byte count.
     */
    long readUnsigned() throws IOException {
        byte first = readByte();
        if (first >= 0) {
            return first;
        }
        if (-first > Long.BYTES) {
            throw malformedInputError("a number has " + -first + " bytes");
        }
        long value = 0;
        for (int i = 0; i < -first; i++) {
            value = value << 8 | (readByte() & 0xFF);
        }
        return value;
    }

    long readSigned() throws IOException {
        long bits = readUnsigned();
        return (bits & 1) == 0 ? bits >>> 1 : ~(bits >>> 1);
    }

    /**
     * Reads a byte or element count, and checks that it fits in the current message. Each element occupies at least one
     * byte.
     */
    long readCount() throws IOException {
        long count = readUnsigned();
        if (count < 0 || count > messageEnd - position) {
            throw malformedInputError("a length of " + Long.toUnsignedString(count) + " exceeds the remaining "
                    + (messageEnd - position) + " bytes");
        }
        return count;
    }

    /**
     * Reads exactly {@code length} bytes.
     *
     * @param length a length that {@link #readCount} has validated
     */
    byte[] readBytes(int length) throws IOException {
        byte[] bytes = in.readNBytes(length);
        position += bytes.length;
        if (bytes.length < length) {
            throw truncatedInputError();
        }
        return bytes;
    }

    void skipBytes() throws IOException {
        long length = readCount();
        in.skipNBytes(length);
        position += length;
    }

    long position() {
        return position;
    }

    MalformedException malformedInputError(String problem) {
        return new MalformedException("at byte " + position + ", " + problem);
    }

    private byte readByte() throws IOException {
        int value = position < messageEnd ? in.read() : -1;
        if (value < 0) {
            throw truncatedInputError();
        }
        position++;
        return (byte) value;
    }

    private MalformedException truncatedInputError() {
        return malformedInputError("the data ends too early");
    }
}
