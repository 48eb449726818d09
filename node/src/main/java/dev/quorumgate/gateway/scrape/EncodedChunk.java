package dev.quorumgate.gateway.scrape;

/** A part of a block, in the form that a {@link ResponseSink} has made of it. Immutable. */
sealed interface EncodedChunk permits EncodedChunk.Plain, EncodedChunk.Frame, DeflateChunk {
    /** The estimated size of the objects around the bytes. */
    int OVERHEAD_BYTES = 128;

    /** Returns the estimated size on the heap. */
    long heapBytes();

    /** Bytes without compression. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Plain(byte[] bytes) implements EncodedChunk {
        @Override
        public long heapBytes() {
            return OVERHEAD_BYTES + (long) bytes.length;
        }
    }

    /** A frame of zstd. */
    @SuppressWarnings("ArrayRecordComponent") // never changed or compared
    record Frame(byte[] bytes) implements EncodedChunk {
        @Override
        public long heapBytes() {
            return OVERHEAD_BYTES + (long) bytes.length;
        }
    }
}
