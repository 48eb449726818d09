package dev.quorumgate.scrape;

import com.github.luben.zstd.ZstdCompressCtx;
import java.util.function.Supplier;
import java.util.zip.Deflater;
import org.jspecify.annotations.Nullable;

/**
 * The cached forms of a {@link Chunk}. Each compressed form is created at its first request. Calls may
 * overlap: one compresses, and the others wait for it.
 */
final class ChunkForms {
    private final int length;
    private final boolean isRendered;
    private byte @Nullable [] kept;
    private boolean isReadPlain;
    private @Nullable Piece piece;
    private byte @Nullable [] frame;

    private ChunkForms(int length, byte @Nullable [] kept) {
        this.length = length;
        this.kept = kept;
        this.isRendered = kept != null;
    }

    /**
     * Creates a part of a text. Text is several times as large as its compressed form, and Prometheus asks only for the latter. So the text is dropped
     * once it is compressed, unless it was ever requested without compression.
     */
    static ChunkForms rendered(byte[] text) {
        return new ChunkForms(text.length, text);
    }

    /** Creates a part whose plain bytes are available elsewhere. It keeps only compressed forms. */
    static ChunkForms of(int length) {
        return new ChunkForms(length, null);
    }

    int length() {
        return length;
    }

    synchronized byte[] plain(Supplier<byte[]> source) {
        isReadPlain = true;
        return take(source);
    }

    synchronized Piece piece(Supplier<byte[]> source, byte[] context, Deflater deflater) {
        if (piece == null || !piece.canFollow(context)) {
            piece = Piece.of(take(source), length, context, deflater);
        }
        return piece;
    }

    synchronized byte[] frame(Supplier<byte[]> source, ZstdCompressCtx compressor) {
        if (frame == null) {
            frame = compressor.compress(take(source));
        }
        return frame;
    }

    private byte[] take(Supplier<byte[]> source) {
        byte[] plain = kept != null ? kept : source.get();
        kept = isRendered && isReadPlain ? plain : null;
        return plain;
    }
}
