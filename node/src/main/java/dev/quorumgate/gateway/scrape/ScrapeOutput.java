package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Streams a scrape response to a {@link ResponseSink} as it is rendered, in chunks of a fixed maximum size. Reuses the
 * cached chunks of each block, and offers newly rendered chunks to the cache. Not thread-safe.
 */
final class ScrapeOutput {
    /** The maximum chunk size in bytes. It equals the deflate window, so larger chunks would hardly compress better. */
    static final int PART_BYTES = 32 << 10;

    private final ResponseSink sink;
    private final ScrapeCache.Form form;
    private final ByteBuilder buffer = ByteBuilder.draining(PART_BYTES, this::send);

    /** The cache entry of the block being rendered, or null between blocks. */
    private ScrapeCache.@Nullable Entry block;

    private int rendered;
    private int sent;

    ScrapeOutput(ResponseSink sink, ScrapeCache.Form form) {
        this.sink = sink;
        this.form = form;
    }

    /** Returns the buffer into which the response is rendered. */
    ByteBuilder buffer() {
        return buffer;
    }

    /**
     * Sends a block, from the cache if possible. On a cache miss, renders the block from its start, and skips the
     * chunks that were already sent.
     *
     * @param render appends the block to the {@link #buffer}; must be deterministic
     */
    void sendBlock(ScrapeCache.Entry entry, Runnable render) {
        buffer.drain();
        sent = 0;
        while (sendKept(entry)) {
            if (entry.endsAfter(form, sent)) {
                return;
            }
        }
        block = entry;
        rendered = 0;
        render.run();
        buffer.drain();
        entry.end(form, rendered);
        block = null;
    }

    private boolean sendKept(ScrapeCache.Entry entry) {
        EncodedChunk piece = entry.piece(form, sent);
        if (piece == null || !sink.canAppend(piece)) {
            return false;
        }
        sink.append(piece);
        sent++;
        return true;
    }

    private void send(ByteBuilder part) {
        ScrapeCache.Entry entry = block;
        if (entry == null) {
            sink.append(part.array(), part.length());
        } else if (rendered++ == sent && !sendKept(entry)) {
            EncodedChunk piece = sink.pieceOf(part);
            entry.keep(form, sent++, piece);
            sink.append(piece);
        }
    }
}
