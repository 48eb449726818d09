package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.OutputStream;

/** Assembles a stream from compressed pieces. Data between them is collected and compressed here, so that small parts share their overhead. */
abstract class CompressingSink extends ResponseSink {
    /** Minimum size of a part that is compressed on its own, in bytes. */
    private static final int OWN_PIECE_MIN = 1024;

    private final ByteBuilder collected = ByteBuilder.draining(ScrapeOutput.PART_BYTES, this::writeCollected);

    CompressingSink(OutputStream out) {
        super(out);
    }

    /** Compresses a part for the current end of the stream. */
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
