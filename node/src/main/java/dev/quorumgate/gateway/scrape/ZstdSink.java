package dev.quorumgate.gateway.scrape;

import com.github.luben.zstd.ZstdCompressCtx;
import dev.quorumgate.metrics.format.ByteBuilder;
import java.io.OutputStream;

/**
 * Assembles a zstd stream from consecutive frames.
 *
 * <p>Source: RFC 8878, 3.1.
 */
final class ZstdSink extends CompressingSink {
    /** A fast compression level. Scrape output is so repetitive that higher levels save little. */
    private static final int LEVEL = 1;

    private final ZstdCompressCtx compressor = new ZstdCompressCtx().setLevel(LEVEL);
    private boolean hasFrame;

    ZstdSink(OutputStream out) {
        super(out);
    }

    @Override
    EncodedChunk compress(ByteBuilder data) {
        return new EncodedChunk.ZstdFrame(compressor.compress(data.toByteArray()));
    }

    @Override
    void writeCompressed(EncodedChunk chunk) {
        byte[] frame = ((EncodedChunk.ZstdFrame) chunk).bytes();
        write(frame, frame.length);
        hasFrame = true;
    }

    /** Completes the stream, adding an empty frame if nothing was written, because zstd requires at least one frame. */
    @Override
    void finish() {
        super.finish();
        if (!hasFrame) {
            writeCompressed(new EncodedChunk.ZstdFrame(compressor.compress(new byte[0])));
        }
    }

    @Override
    public void close() {
        compressor.close();
    }
}
