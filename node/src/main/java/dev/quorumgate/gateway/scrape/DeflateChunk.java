package dev.quorumgate.gateway.scrape;

import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * A part of an answer with its compressed form: deflate blocks that end on a byte boundary. They refer to no earlier data but their
 * context, the last bytes before them. So consecutive compressed pieces are a valid compressed stream, if each follows its context. Immutable.
 */
final class DeflateChunk implements EncodedChunk {
    /** Higher levels gain nothing, and those below 4 ignore {@link Deflater#FILTERED}. */
    private static final int LEVEL = 5;

    /** The context of a piece that can follow anything. */
    static final byte[] NO_CONTEXT = {};

    /** Enough for a line of a usual series. The first line of a piece then takes as little room as the others. */
    private static final int CONTEXT_BYTES = 96;

    private final byte[] compressed;
    private final int plainLength;
    private final int crc;
    private final int crcShift;
    private final byte[] context;
    private final byte[] ending;

    private DeflateChunk(byte[] compressed, int plainLength, int crc, byte[] context, byte[] ending) {
        this.compressed = compressed;
        this.plainLength = plainLength;
        this.crc = crc;
        this.crcShift = Crc32Combination.shift(plainLength);
        this.context = context;
        this.ending = ending;
    }

    /** Creates a deflater for pieces. It ignores short matches: digits repeat by chance, and take less room as literals. */
    static Deflater newDeflater() {
        Deflater deflater = new Deflater(LEVEL, true);
        deflater.setStrategy(Deflater.FILTERED);
        deflater.deflate(new byte[1]); // the call that applies a strategy does not flush, so it cannot make a piece
        return deflater;
    }

    /**
     * Compresses {@code length} bytes.
     *
     * @param context the {@link #ending} of the piece before
     * @param deflater a deflater for raw deflate that no other thread uses. It must have created only pieces before: each of them
     *     ends with a full flush, after which it does not refer to earlier data
     */
    static DeflateChunk of(byte[] plain, int length, byte[] context, Deflater deflater) {
        CRC32 crc = new CRC32();
        crc.update(plain, 0, length);
        deflater.setDictionary(context);
        deflater.setInput(plain, 0, length);
        byte[] out = new byte[length / 4 + 64];
        int size = 0;
        while (true) {
            size += deflater.deflate(out, size, out.length - size, Deflater.FULL_FLUSH);
            if (size < out.length) {
                byte[] ending = Arrays.copyOfRange(plain, Math.max(0, length - CONTEXT_BYTES), length);
                return new DeflateChunk(Arrays.copyOf(out, size), length, (int) crc.getValue(), context, ending);
            }
            out = Arrays.copyOf(out, out.length * 2);
        }
    }

    @Override
    public long heapBytes() {
        return OVERHEAD_BYTES + 2L * CONTEXT_BYTES + compressed.length;
    }

    byte[] compressed() {
        return compressed;
    }

    /** Returns the last plain bytes, which are the context of the next piece. */
    byte[] ending() {
        return ending;
    }

    /** Returns whether the piece is valid after these bytes. */
    boolean canFollow(byte[] bytes) {
        return Arrays.equals(context, bytes);
    }

    int plainLength() {
        return plainLength;
    }

    /** Returns the CRC-32 of {@code before} followed by this piece. */
    int crcAfter(int before) {
        return Crc32Combination.combine(before, crc, crcShift);
    }
}
