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
    private byte[] context = DeflateChunk.NO_CONTEXT;
    private int crc;
    private long plainLength;

    GzipSink(OutputStream out) throws IOException {
        super(out);
        out.write(HEADER);
        deflater = DeflateChunk.newDeflater();
    }

    @Override
    boolean canAppend(EncodedChunk piece) {
        return !(piece instanceof DeflateChunk deflated)
                || deflated.canFollow(hasCollected() ? DeflateChunk.NO_CONTEXT : context);
    }

    @Override
    EncodedChunk compress(ByteBuilder part) {
        return DeflateChunk.of(part.array(), part.length(), context, deflater);
    }

    @Override
    void writeCompressed(EncodedChunk piece) {
        DeflateChunk deflated = (DeflateChunk) piece;
        write(deflated.compressed(), deflated.compressed().length);
        context = deflated.ending();
        crc = deflated.crcAfter(crc);
        plainLength += deflated.plainLength();
    }

    @Override
    void writeCollected(ByteBuilder part) {
        super.writeCollected(part);
        context = DeflateChunk.NO_CONTEXT; // buffered data may include node metrics, which change with every scrape
    }

    @Override
    void finish() {
        super.finish();
        byte[] trailer = ByteBuffer.allocate(LAST_BLOCK.length + 2 * Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(LAST_BLOCK)
                .putInt(crc)
                .putInt((int) plainLength)
                .array();
        write(trailer, trailer.length);
    }

    @Override
    public void close() {
        deflater.end();
    }
}
