package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.OutputStream;

/**
 * Assembles a compressed response from separately compressed chunks. Uncompressed data between the chunks is buffered
 * and compressed together, to amortize the overhead of small writes.
 */
abstract class CompressingSink extends ResponseSink {
    /** The minimum size of a chunk that is compressed separately, in bytes. */
    private static final int SEPARATE_CHUNK_BYTES_MIN = 1024;

    private final ByteBuilder buffer = ByteBuilder.withDrain(ScrapeOutput.CHUNK_BYTES, this::writeBuffered);

    CompressingSink(OutputStream out) {
        super(out);
    }

    /** Compresses the data into a chunk that is valid at the current end of the stream. */
    abstract EncodedChunk compress(ByteBuilder data);

    abstract void writeCompressed(EncodedChunk chunk);

    void writeBuffered(ByteBuilder data) {
        writeCompressed(compress(data));
    }

    final boolean hasBufferedData() {
        return buffer.length() > 0;
    }

    @Override
    final void append(byte[] bytes, int length) {
        buffer.append(bytes, 0, length);
    }

    @Override
    final EncodedChunk encodeChunk(ByteBuilder data) {
        if (data.length() < SEPARATE_CHUNK_BYTES_MIN) {
            return super.encodeChunk(data);
        }
        buffer.drain();
        return compress(data);
    }

    @Override
    final void append(EncodedChunk chunk) {
        if (chunk instanceof EncodedChunk.Uncompressed) {
            super.append(chunk);
        } else {
            buffer.drain();
            writeCompressed(chunk);
        }
    }

    @Override
    void finish() {
        buffer.drain();
    }
}
