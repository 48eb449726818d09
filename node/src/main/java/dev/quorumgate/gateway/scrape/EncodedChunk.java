package dev.quorumgate.gateway.scrape;

/**
 * A cacheable chunk of a rendered {@link ScrapeBlock}, as encoded by a {@link ResponseSink}: uncompressed, deflate or
 * zstd. Immutable.
 */
sealed interface EncodedChunk permits EncodedChunk.Uncompressed, EncodedChunk.ZstdFrame, DeflateChunk {
    /** The estimated heap overhead of a chunk's objects, excluding its payload. */
    int OVERHEAD_BYTES = 128;

    /** Returns the estimated heap size of this chunk. */
    long heapBytes();

    /** An uncompressed chunk. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Uncompressed(byte[] bytes) implements EncodedChunk {
        @Override
        public long heapBytes() {
            return OVERHEAD_BYTES + (long) bytes.length;
        }
    }

    /** A chunk that is compressed as one zstd frame. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record ZstdFrame(byte[] bytes) implements EncodedChunk {
        @Override
        public long heapBytes() {
            return OVERHEAD_BYTES + (long) bytes.length;
        }
    }
}
