package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.OutputStream;

/**
 * Assembles a compressed response from separately compressed chunks. Uncompressed data between the chunks is buffered
 * and compressed together, to amortize the overhead of small writes.
 */
abstract class CompressingSink extends ResponseSink {
    /** The minimum size of a chunk that is compressed separately, in bytes. */
    private static final int OWN_PIECE_MIN = 1024;

    private final ByteBuilder collected = ByteBuilder.draining(ScrapeOutput.PART_BYTES, this::writeCollected);

    CompressingSink(OutputStream out) {
        super(out);
    }

    /** Compresses the data into a chunk that is valid at the current end of the stream. */
    abstract EncodedChunk compress(ByteBuilder part);

    abstract void writeCompressed(EncodedChunk piece);

    void writeCollected(ByteBuilder part) {
        writeCompressed(compress(part));
    }

    final boolean hasCollected() {
        return collected.length() > 0;
    }

    @Override
    final void append(byte[] bytes, int length) {
        collected.append(bytes, 0, length);
    }

    @Override
    final EncodedChunk pieceOf(ByteBuilder part) {
        if (part.length() < OWN_PIECE_MIN) {
            return super.pieceOf(part);
        }
        collected.drain();
        return compress(part);
    }

    @Override
    final void append(EncodedChunk piece) {
        if (piece instanceof EncodedChunk.Plain) {
            super.append(piece);
        } else {
            collected.drain();
            writeCompressed(piece);
        }
    }

    @Override
    void finish() {
        collected.drain();
    }
}
