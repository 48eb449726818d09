package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.zip.Deflater;

/**
 * Assembles a gzip stream from deflate blocks.
 *
 * <p>Source: RFC 1951 (a stream is a sequence of blocks) and RFC 1952 (header and trailer).
 */
final class GzipSink extends CompressingSink {
    private static final byte[] HEADER = {0x1F, (byte) 0x8B, 8, 0, 0, 0, 0, 0, 0, (byte) 0xFF};
    /** An empty deflate block that is marked as final. */
    private static final byte[] LAST_BLOCK = {3, 0};

    private final Deflater deflater;
    private byte[] dictionary = DeflateChunk.NO_DICTIONARY;
    private int crc;
    private long uncompressedLength;

    GzipSink(OutputStream out) throws IOException {
        super(out);
        out.write(HEADER);
        deflater = DeflateChunk.newDeflater();
    }

    @Override
    boolean canAppend(EncodedChunk chunk) {
        return !(chunk instanceof DeflateChunk deflated)
                || deflated.canFollow(hasBufferedData() ? DeflateChunk.NO_DICTIONARY : dictionary);
    }

    @Override
    EncodedChunk compress(ByteBuilder data) {
        return DeflateChunk.compress(data.array(), data.length(), dictionary, deflater);
    }

    @Override
    void writeCompressed(EncodedChunk chunk) {
        DeflateChunk deflated = (DeflateChunk) chunk;
        write(deflated.compressedBytes(), deflated.compressedBytes().length);
        dictionary = deflated.trailingBytes();
        crc = deflated.combineCrc(crc);
        uncompressedLength += deflated.uncompressedLength();
    }

    @Override
    void writeBuffered(ByteBuilder data) {
        super.writeBuffered(data);
        dictionary =
                DeflateChunk.NO_DICTIONARY; // buffered data may include node metrics, which change with every scrape
    }

    @Override
    void finish() {
        super.finish();
        byte[] trailer = ByteBuffer.allocate(LAST_BLOCK.length + 2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(LAST_BLOCK)
                .putInt(crc)
                .putInt((int) uncompressedLength)
                .array();
        write(trailer, trailer.length);
    }

    @Override
    public void close() {
        deflater.end();
    }
}
