package dev.quorumgate.scrape;

import com.github.luben.zstd.ZstdCompressCtx;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * A part of an answer that is kept with a leaf. Compressed forms are created at the first request and kept as well. Calls may
 * overlap: one compresses, and the others wait for it.
 */
final class Chunk {
    private final int length;
    private final Supplier<byte[]> source;
    private final boolean isRendered;
    private byte @Nullable [] kept;
    private boolean isReadPlain;
    private @Nullable Piece piece;
    private byte @Nullable [] frame;

    private Chunk(int length, byte @Nullable [] kept, Supplier<byte[]> source) {
        this.length = length;
        this.kept = kept;
        this.source = source;
        this.isRendered = kept != null;
    }

    /**
     * Creates a part of a text. Text is several times as large as its compressed form, and Prometheus asks only for the latter. So the text is dropped
     * once it is compressed, unless it was ever requested without compression.
     */
    static Chunk rendered(byte[] text, Supplier<byte[]> renderAgain) {
        return new Chunk(text.length, text, renderAgain);
    }

    /** Creates a part whose plain bytes are available elsewhere. It keeps only compressed forms. */
    static Chunk of(int length, Supplier<byte[]> plain) {
        return new Chunk(length, null, plain);
    }

    /** Returns the number of plain bytes. */
    int length() {
        return length;
    }

    synchronized byte[] plain() {
        isReadPlain = true;
        return take();
    }

    /** Returns the form for gzip that can follow these bytes. It is compressed again if they have changed. */
    synchronized Piece piece(byte[] context, Deflater deflater) {
        if (piece == null || !piece.canFollow(context)) {
            piece = Piece.of(take(), length, context, deflater);
        }
        return piece;
    }

    /** Returns the form for zstd: a frame. */
    synchronized byte[] frame(ZstdCompressCtx compressor) {
        if (frame == null) {
            frame = compressor.compress(take());
        }
        return frame;
    }

    private byte[] take() {
        byte[] plain = kept != null ? kept : source.get();
        kept = isRendered && isReadPlain ? plain : null;
        return plain;
    }
}
