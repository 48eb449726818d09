package dev.quorumgate.metrics.parse;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.MalformedPushException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * Decompresses a body of one or more gzip members (RFC 1952), and verifies their checksums. The JDK's
 * {@code GZIPInputStream} is unsuitable: it recurses for each empty member, so a small body can overflow the stack, and
 * it ignores corrupt data after the first member.
 *
 * <p>The first line of each error message matches Go's {@code compress/gzip}, which the Pushgateway uses.
 */
final class GzipDecoder {
    private static final int MAGIC_AND_METHOD = 0x08_8B1F;
    private static final int REST_OF_FIXED_HEADER = 6;
    private static final int FLAG_HEADER_CHECKSUM = 1 << 1;
    private static final int FLAG_EXTRA = 1 << 2;
    private static final int FLAG_NAME = 1 << 3;
    private static final int FLAG_COMMENT = 1 << 4;

    private static final String CORRUPT_HINT = "the gzip data is damaged; nothing was stored";

    private final ByteBuffer in;
    private final DecodedBytes out;
    private final byte[] buffer = new byte[8192];

    private GzipDecoder(ByteBuffer in, DecodedBytes out) {
        this.in = in.order(ByteOrder.LITTLE_ENDIAN);
        this.out = out;
    }

    /** Decompresses all gzip members in {@code in}, which must be array-backed, into {@code out}. */
    static void decode(ByteBuffer in, DecodedBytes out) throws MalformedPushException, BodyTooLargeException {
        if (!in.hasRemaining()) {
            throw new MalformedPushException("EOF", "Content-Encoding is gzip, but the body is empty");
        }
        Inflater inflater = new Inflater(true);
        try {
            GzipDecoder decoder = new GzipDecoder(in, out);
            while (in.hasRemaining()) {
                decoder.readHeader();
                inflater.reset();
                decoder.inflateMember(inflater);
            }
        } catch (BufferUnderflowException e) {
            throw new MalformedPushException("unexpected EOF", "the gzip data is incomplete; nothing was stored");
        } finally {
            inflater.end();
        }
    }

    private void readHeader() throws MalformedPushException {
        int start = in.position();
        int magicAndFlags = in.getInt();
        in.position(requireRemaining(REST_OF_FIXED_HEADER));
        int flags = magicAndFlags >>> 24;
        boolean isGzip = (magicAndFlags & 0xFF_FFFF) == MAGIC_AND_METHOD;
        if (isGzip && (flags & FLAG_EXTRA) != 0) {
            in.position(requireRemaining(Short.toUnsignedInt(in.getShort())));
        }
        if (isGzip && (flags & FLAG_NAME) != 0) {
            skipZeroTerminated();
        }
        if (isGzip && (flags & FLAG_COMMENT) != 0) {
            skipZeroTerminated();
        }
        if (isGzip && (flags & FLAG_HEADER_CHECKSUM) != 0) {
            CRC32 checksum = new CRC32();
            checksum.update(in.array(), in.arrayOffset() + start, in.position() - start);
            isGzip = in.getShort() == (short) checksum.getValue();
        }
        if (!isGzip) {
            throw new MalformedPushException(
                    "gzip: invalid header",
                    "Content-Encoding is gzip, but the body, or the data after its first part, is not gzip");
        }
    }

    /** Checks that the input has at least {@code bytes} bytes left, and returns the position after them. */
    private int requireRemaining(int bytes) {
        if (bytes > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return in.position() + bytes;
    }

    private void skipZeroTerminated() {
        while (in.get() != 0) {
            // The file name and the comment are not needed.
        }
    }

    private void inflateMember(Inflater inflater) throws MalformedPushException, BodyTooLargeException {
        CRC32 checksum = new CRC32();
        inflater.setInput(in);
        while (!inflater.finished()) {
            int size = inflate(inflater);
            if (size == 0 && !inflater.finished() && inflater.needsInput()) {
                throw new BufferUnderflowException();
            }
            checksum.update(buffer, 0, size);
            out.append(buffer, 0, size);
        }
        boolean isIntact = in.getInt() == (int) checksum.getValue();
        if (in.getInt() != (int) inflater.getBytesWritten() || !isIntact) {
            throw new MalformedPushException("gzip: invalid checksum", CORRUPT_HINT);
        }
    }

    private int inflate(Inflater inflater) throws MalformedPushException {
        try {
            int size = inflater.inflate(buffer);
            if (!inflater.needsDictionary()) {
                return size;
            }
        } catch (DataFormatException e) {
            // reported below
        }
        throw new MalformedPushException(
                Reason.of("flate: corrupt input before offset %s", inflater.getBytesRead()),
                Reason.ofPublic(CORRUPT_HINT));
    }
}
