package dev.quorumgate.gateway.scrape;

import java.util.Arrays;
import java.util.zip.CRC32;
import java.util.zip.Deflater;

/**
 * A chunk of a scrape response, compressed into deflate blocks that end on a byte boundary. The only earlier data that
 * a chunk refers to is its dictionary: the last uncompressed bytes before the chunk. Concatenated chunks therefore form
 * a valid deflate stream if each chunk follows its dictionary. Immutable.
 */
final class DeflateChunk implements EncodedChunk {
    /** The compression level. Higher levels compress no better, and levels below 4 ignore {@link Deflater#FILTERED}. */
    private static final int LEVEL = 5;

    /** The empty dictionary, for a chunk that refers to no earlier data. */
    static final byte[] NO_DICTIONARY = {};

    /**
     * The dictionary size, which fits the line of a typical series. A chunk's first line then compresses as well as its
     * other lines. This saves 1/6 of the size.
     */
    private static final int DICTIONARY_BYTES = 96;

    private final byte[] compressed;
    private final int uncompressedLength;
    private final int crc;
    private final int crcShift;
    private final byte[] dictionary;
    private final byte[] trailingBytes;

    private DeflateChunk(byte[] compressed, int uncompressedLength, int crc, byte[] dictionary, byte[] trailingBytes) {
        this.compressed = compressed;
        this.uncompressedLength = uncompressedLength;
        this.crc = crc;
        this.crcShift = Crc32Combination.computeShiftFactor(uncompressedLength);
        this.dictionary = dictionary;
        this.trailingBytes = trailingBytes;
    }

    /**
     * Creates a deflater for chunks. The deflater ignores short matches, because digits repeat by chance and take less
     * space as literals.
     */
    static Deflater newDeflater() {
        Deflater deflater = new Deflater(LEVEL, true);
        deflater.setStrategy(Deflater.FILTERED);
        deflater.deflate(new byte[1]); // the call that applies a strategy does not flush, so it cannot produce a chunk
        return deflater;
    }

    /**
     * Compresses the first {@code length} bytes of the array into a chunk.
     *
     * @param dictionary the {@link #trailingBytes} of the previous chunk
     * @param deflater a raw deflater that no other thread uses. It must have been used only for chunks, because each
     *     chunk ends with a full flush, which prevents references to earlier data
     */
    static DeflateChunk compress(byte[] data, int length, byte[] dictionary, Deflater deflater) {
        CRC32 crc = new CRC32();
        crc.update(data, 0, length);
        deflater.setDictionary(dictionary);
        deflater.setInput(data, 0, length);
        byte[] out = new byte[length / 4 + 64];
        int size = 0;
        while (true) {
            size += deflater.deflate(out, size, out.length - size, Deflater.FULL_FLUSH);
            if (size < out.length) {
                byte[] trailingBytes = Arrays.copyOfRange(data, Math.max(0, length - DICTIONARY_BYTES), length);
                return new DeflateChunk(
                        Arrays.copyOf(out, size), length, (int) crc.getValue(), dictionary, trailingBytes);
            }
            out = Arrays.copyOf(out, out.length * 2);
        }
    }

    @Override
    public long heapBytes() {
        return OVERHEAD_BYTES + 2L * DICTIONARY_BYTES + compressed.length;
    }

    byte[] compressedBytes() {
        return compressed;
    }

    /** Returns the last uncompressed bytes, which are the dictionary of the next chunk. */
    byte[] trailingBytes() {
        return trailingBytes;
    }

    /** Returns whether this chunk is valid after the given bytes, which must equal its compression dictionary. */
    boolean canFollow(byte[] precedingBytes) {
        return Arrays.equals(dictionary, precedingBytes);
    }

    int uncompressedLength() {
        return uncompressedLength;
    }

    /** Returns the CRC-32 of the stream including this chunk, given the CRC-32 of the preceding data. */
    int combineCrc(int precedingCrc) {
        return Crc32Combination.combine(precedingCrc, crc, crcShift);
    }
}
