package dev.quorumgate.gateway.scrape;

import dev.quorumgate.metrics.format.ByteBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Streams a scrape response to a {@link ResponseSink} as it is rendered, in chunks of a fixed maximum size. Reuses the
 * cached chunks of each block, and offers newly rendered chunks to the cache. Not thread-safe.
 */
final class ScrapeOutput {
    /** The maximum chunk size in bytes. It equals the deflate window, so larger chunks would hardly compress better. */
    static final int CHUNK_BYTES = 32 << 10;

    private final ResponseSink sink;
    private final ScrapeCache.Variant variant;
    private final ByteBuilder buffer = ByteBuilder.withDrain(CHUNK_BYTES, this::sendRenderedChunk);

    /** The cache entry of the block being rendered, or null between blocks. */
    private ScrapeCache.@Nullable Entry currentEntry;

    private int renderedChunks;
    private int sentChunks;

    ScrapeOutput(ResponseSink sink, ScrapeCache.Variant variant) {
        this.sink = sink;
        this.variant = variant;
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
        sentChunks = 0;
        while (trySendCachedChunk(entry)) {
            if (entry.hasTotalChunkCount(variant, sentChunks)) {
                return;
            }
        }
        currentEntry = entry;
        renderedChunks = 0;
        render.run();
        buffer.drain();
        entry.markComplete(variant, renderedChunks);
        currentEntry = null;
    }

    private boolean trySendCachedChunk(ScrapeCache.Entry entry) {
        EncodedChunk chunk = entry.findChunk(variant, sentChunks);
        if (chunk == null || !sink.canAppend(chunk)) {
            return false;
        }
        sink.append(chunk);
        sentChunks++;
        return true;
    }

    private void sendRenderedChunk(ByteBuilder data) {
        ScrapeCache.Entry entry = currentEntry;
        if (entry == null) {
            sink.append(data.array(), data.length());
        } else if (renderedChunks++ == sentChunks && !trySendCachedChunk(entry)) {
            EncodedChunk chunk = sink.encodeChunk(data);
            entry.cacheChunk(variant, sentChunks++, chunk);
            sink.append(chunk);
        }
    }
}
