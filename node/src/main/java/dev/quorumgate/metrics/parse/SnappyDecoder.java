package dev.quorumgate.metrics.parse;

import dev.quorumgate.metrics.format.BodyTooLargeException;
import dev.quorumgate.metrics.format.MalformedPushException;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.CRC32C;
import org.xerial.snappy.Snappy;

/**
 * Decompresses the Snappy framing format ({@code framing_format.txt}). The Snappy library is used only for single
 * blocks: its stream class ignores the format's 64 KiB block limit, so one frame could expand to hundreds of megabytes
 * before its size is checked.
 *
 * <p>The first line of each error message matches Go's {@code snappy.Reader}, which the Pushgateway uses.
 */
final class SnappyDecoder {
    private static final int COMPRESSED = 0x00;
    private static final int UNCOMPRESSED = 0x01;
    private static final int FIRST_SKIPPABLE = 0x80;
    private static final int STREAM_IDENTIFIER = 0xFF;
    private static final byte[] IDENTIFIER = {'s', 'N', 'a', 'P', 'p', 'Y'};

    /**
     * The constant with which the format masks CRCs, because a plain CRC is weak over data that itself contains CRCs.
     */
    private static final int CHECKSUM_MASK = 0xA282EAD8;

    private static final int CHECKSUM_SIZE = 4;
    private static final int BLOCK_SIZE_MAX = 65536;

    /** The size of a chunk that holds a maximum-size, incompressible block. */
    private static final int CHUNK_SIZE_MAX = CHECKSUM_SIZE + 76490;

    private static final String FRAMING_HINT =
            "Content-Encoding: snappy means the framing format, which starts with sNaPpY, not the block format of remote write";

    private final ByteBuffer in;
    private final DecodedBytes out;
    private final byte[] block = new byte[BLOCK_SIZE_MAX];

    private SnappyDecoder(ByteBuffer in, DecodedBytes out) {
        this.in = in.order(ByteOrder.LITTLE_ENDIAN);
        this.out = out;
    }

    /** Decompresses all chunks in {@code in}, which must be array-backed, into {@code out}. */
    static void decode(ByteBuffer in, DecodedBytes out) throws MalformedPushException, BodyTooLargeException {
        try {
            new SnappyDecoder(in, out).decode();
        } catch (BufferUnderflowException | IOException e) {
            throw corruptInputError();
        }
    }

    private void decode() throws IOException, MalformedPushException, BodyTooLargeException {
        boolean sawIdentifier = false;
        while (in.hasRemaining()) {
            int header = in.getInt();
            int type = header & 0xFF;
            int size = header >>> 8;
            sawIdentifier |= type == STREAM_IDENTIFIER;
            if (!sawIdentifier) {
                throw corruptInputError();
            }
            if (size > CHUNK_SIZE_MAX) {
                throw new MalformedPushException("snappy: unsupported input", FRAMING_HINT);
            }
            if (size > in.remaining()) {
                throw corruptInputError();
            }
            int end = in.position() + size;
            decodeChunk(type, size);
            in.position(end);
        }
    }

    private void decodeChunk(int type, int size) throws IOException, MalformedPushException, BodyTooLargeException {
        switch (type) {
            case COMPRESSED -> {
                int checksum = in.getInt();
                verifyAndAppend(block, 0, decompressBlock(size - CHECKSUM_SIZE), checksum);
            }
            case UNCOMPRESSED -> {
                if (size < CHECKSUM_SIZE || size - CHECKSUM_SIZE > BLOCK_SIZE_MAX) {
                    throw corruptInputError();
                }
                int checksum = in.getInt();
                verifyAndAppend(in.array(), in.arrayOffset() + in.position(), size - CHECKSUM_SIZE, checksum);
            }
            case STREAM_IDENTIFIER -> {
                if (!in.slice(in.position(), size).equals(ByteBuffer.wrap(IDENTIFIER))) {
                    throw corruptInputError();
                }
            }
            default -> {
                if (type < FIRST_SKIPPABLE) {
                    throw new MalformedPushException("snappy: unsupported input", FRAMING_HINT);
                }
            }
        }
    }

    /** Decompresses {@code size} input bytes into {@code block}, and returns the decompressed size. */
    private int decompressBlock(int size) throws IOException, MalformedPushException {
        int from = in.arrayOffset() + in.position();
        int decompressedSize = size <= 0 ? -1 : Snappy.uncompressedLength(in.array(), from, size);
        if (decompressedSize < 0 || decompressedSize > BLOCK_SIZE_MAX) {
            throw corruptInputError();
        }
        return Snappy.uncompress(in.array(), from, size, block, 0);
    }

    private void verifyAndAppend(byte[] data, int from, int size, int expectedChecksum)
            throws MalformedPushException, BodyTooLargeException {
        CRC32C checksum = new CRC32C();
        checksum.update(data, from, size);
        if (Integer.rotateRight((int) checksum.getValue(), 15) + CHECKSUM_MASK != expectedChecksum) {
            throw corruptInputError();
        }
        out.append(data, from, size);
    }

    private static MalformedPushException corruptInputError() {
        return new MalformedPushException("snappy: corrupt input", FRAMING_HINT);
    }
}
