package dev.quorumgate.metrics.parse.protobuf;

import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.format.StringPool;
import dev.quorumgate.metrics.format.Utf8;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import org.jspecify.annotations.Nullable;

/**
 * Reads the protobuf wire format from a byte array. Not thread-safe.
 *
 * <p>Protobuf's Java parser is unsuitable for two reasons. It allocates an object per message, and a body of a few
 * megabytes can contain millions of empty messages. It is also lenient, for example with lengths of more than 32 bits,
 * whereas accepted bytes are served unchanged and must be readable by every scraper.
 *
 * <p>Follows the protobuf encoding guide, but rejects the group wire types, which the Prometheus client model has never
 * used.
 */
public final class WireReader {
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private static final VarHandle DOUBLES =
            MethodHandles.byteArrayViewVarHandle(double[].class, ByteOrder.LITTLE_ENDIAN);

    private final byte[] bytes;
    private final StringPool pool = new StringPool();
    private int position;
    private int end;
    private int stringStart;
    private int stringEnd;

    /** Creates a reader for the first {@code length} bytes of the array. */
    WireReader(byte[] bytes, int length) {
        this.bytes = bytes;
        this.end = length;
    }

    int position() {
        return position;
    }

    /** Rewinds to an earlier position within the current message. */
    void rewindTo(int offset) {
        position = offset;
    }

    /** Returns whether the current message or packed field has unread bytes. */
    boolean hasRemaining() {
        return position < end;
    }

    /**
     * Reads a length prefix and limits reading to that many bytes. Returns the previous limit, which the caller passes
     * to {@link #leaveDelimited}.
     */
    int enterDelimited() throws WireFormatException {
        int outerEnd = end;
        end = readDelimitedEnd();
        return outerEnd;
    }

    /** Restores the enclosing message's limit. The nested content must have been read completely. */
    void leaveDelimited(int outerEnd) {
        end = outerEnd;
    }

    /** Reads the next field's tag, or returns 0 at the end of the message. */
    int nextTag() throws WireFormatException {
        if (position == end) {
            return 0;
        }
        long tag = readVarint();
        if (tag >>> Integer.SIZE != 0 || tag >>> 3 == 0) {
            throw new WireFormatException();
        }
        return (int) tag;
    }

    /** Skips the value of the field whose tag was just read. */
    void skipField(int tag) throws WireFormatException {
        switch (tag & 7) {
            case VARINT -> readVarint();
            case FIXED_64 -> consumeBytes(Long.BYTES);
            case LENGTH_DELIMITED -> position = readDelimitedEnd();
            case FIXED_32 -> consumeBytes(Integer.BYTES);
            default -> throw new WireFormatException();
        }
    }

    /** Skips a field of a stored message, after checking its wire type. */
    void skipField(int tag, StoredMessage message) throws WireFormatException {
        if (!message.allows(tag)) {
            throw new WireFormatException();
        }
        skipField(tag);
    }

    /** Skips a nested message field by field, to verify that it is well-formed. */
    void skipMessage(StoredMessage message) throws WireFormatException {
        int outerEnd = enterDelimited();
        for (int tag = nextTag(); tag != 0; tag = nextTag()) {
            skipField(tag, message);
        }
        leaveDelimited(outerEnd);
    }

    /** Reads a string, or returns null if it is not valid UTF-8. */
    @Nullable
    String readString() throws WireFormatException {
        stringEnd = readDelimitedEnd();
        stringStart = position;
        int bits = 0;
        for (int i = stringStart; i < stringEnd; i++) {
            bits |= bytes[i];
        }
        position = stringEnd;
        return bits >= 0 ? pool.get(bytes, stringStart, stringEnd) : Utf8.decode(bytes, stringStart, stringEnd);
    }

    /** Returns the most recently read string, quoted for error messages. */
    String quoteLastString() {
        return GoQuote.quote(bytes, stringStart, stringEnd);
    }

    double readDouble() throws WireFormatException {
        return (double) DOUBLES.get(bytes, consumeBytes(Double.BYTES));
    }

    /** Reads a varint of at most 64 bits. */
    long readVarint() throws WireFormatException {
        long value = 0;
        for (int shift = 0; position < end; shift += 7) {
            byte next = bytes[position++];
            value |= (long) (next & 0x7F) << shift;
            if (next >= 0) {
                return value;
            }
            // The tenth byte may carry only one bit.
            if (shift == 56 && position < end && (bytes[position] & 0xFE) != 0) {
                break;
            }
        }
        throw new WireFormatException();
    }

    /** Reads a ZigZag-encoded 64-bit integer. */
    long readSigned64() throws WireFormatException {
        long value = readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    /** Reads a ZigZag-encoded 32-bit integer, and discards any higher bits. */
    int readSigned32() throws WireFormatException {
        int value = (int) readVarint();
        return (value >>> 1) ^ -(value & 1);
    }

    private int consumeBytes(int size) throws WireFormatException {
        int start = position;
        if (size > end - start) {
            throw new WireFormatException();
        }
        position += size;
        return start;
    }

    /** Reads a length prefix, and returns the offset at which the delimited content ends. */
    private int readDelimitedEnd() throws WireFormatException {
        long length = readVarint();
        if (length < 0 || length > end - position) {
            throw new WireFormatException();
        }
        return position + (int) length;
    }
}
