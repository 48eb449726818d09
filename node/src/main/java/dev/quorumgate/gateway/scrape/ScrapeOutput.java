package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Passes an answer to its sink while it is rendered, in parts of a fixed maximum size. It takes the parts of blocks from the cache, and offers
 * new ones to it. For one thread.
 */
final class ScrapeOutput {
    /** The size of a part in bytes. Deflate looks back no further, so larger parts would hardly compress better. */
    static final int PART_BYTES = 32 << 10;

    private final ResponseSink sink;
    private final ScrapeCache.Form form;
    private final ByteBuilder buffer = ByteBuilder.draining(PART_BYTES, this::send);

    /** The entry of the block that is being rendered. */
    private ScrapeCache.@Nullable Entry block;

    private int rendered;
    private int sent;

    ScrapeOutput(ResponseSink sink, ScrapeCache.Form form) {
        this.sink = sink;
        this.form = form;
    }

    /** Returns the place to which everything is rendered. */
    ByteBuilder buffer() {
        return buffer;
    }

    /**
     * Sends a block. If the cache lacks a piece, the block is rendered from its beginning, and the parts that were sent already are skipped.
     *
     * @param render appends the block to the {@link #buffer}, always in the same way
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
