package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Receives the parts of an answer in order, and writes them. This class does not compress; its subclasses do. A failure of the stream is an
 * {@link UncheckedIOException}, because it passes through the encoders. For one thread.
 */
class ResponseSink implements AutoCloseable {
    private final OutputStream out;

    ResponseSink(OutputStream out) {
        this.out = out;
    }

    /** Appends bytes that are not kept. */
    void append(byte[] bytes, int length) {
        write(bytes, length);
    }

    /** Returns the part in a form that can be kept, and that can be appended next. */
    EncodedChunk pieceOf(ByteBuilder part) {
        return new EncodedChunk.Plain(part.toByteArray());
    }

    /** Returns whether a piece that a sink of this kind has made is valid at this place. */
    boolean canAppend(EncodedChunk piece) {
        return true;
    }

    void append(EncodedChunk piece) {
        byte[] bytes = ((EncodedChunk.Plain) piece).bytes();
        append(bytes, bytes.length);
    }

    /** Ends a complete answer. The stream remains open. */
    void finish() {}

    /** Frees native memory. */
    @Override
    public void close() {}

    final void write(byte[] bytes, int length) {
        try {
            out.write(bytes, 0, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
