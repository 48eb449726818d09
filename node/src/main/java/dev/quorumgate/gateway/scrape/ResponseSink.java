package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes the chunks of a scrape response to a stream, in order. This class does not compress; its subclasses do. I/O
 * errors are thrown as {@link UncheckedIOException}, because they must propagate through the encoders. Not thread-safe.
 */
class ResponseSink implements AutoCloseable {
    private final OutputStream out;

    ResponseSink(OutputStream out) {
        this.out = out;
    }

    /** Appends bytes that will not be cached. */
    void append(byte[] bytes, int length) {
        write(bytes, length);
    }

    /** Encodes the data as a cacheable chunk that is valid at the current end of the stream. */
    EncodedChunk encodeChunk(ByteBuilder data) {
        return new EncodedChunk.Uncompressed(data.toByteArray());
    }

    /**
     * Returns whether a cached chunk, encoded by a sink of the same type, is valid at the current end of the stream.
     */
    boolean canAppend(EncodedChunk chunk) {
        return true;
    }

    void append(EncodedChunk chunk) {
        byte[] bytes = ((EncodedChunk.Uncompressed) chunk).bytes();
        append(bytes, bytes.length);
    }

    /** Completes a successful response. Does not close the stream. */
    void finish() {}

    /** Frees the compressor's native memory, if any. */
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
