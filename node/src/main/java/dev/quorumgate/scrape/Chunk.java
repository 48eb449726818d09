package dev.quorumgate.scrape;

import com.github.luben.zstd.ZstdCompressCtx;
import java.util.function.Supplier;
import java.util.zip.Deflater;

/**
 * A part of one answer, whose forms are kept for later answers.
 *
 * @param source creates the plain bytes. It is not kept, because it refers to the whole view
 */
record Chunk(ChunkForms forms, Supplier<byte[]> source) {
    /** Returns the number of plain bytes. */
    int length() {
        return forms.length();
    }

    byte[] plain() {
        return forms.plain(source);
    }

    /** Returns the form for gzip that can follow these bytes. It is compressed again if they have changed. */
    Piece piece(byte[] context, Deflater deflater) {
        return forms.piece(source, context, deflater);
    }

    /** Returns the form for zstd: a frame. */
    byte[] frame(ZstdCompressCtx compressor) {
        return forms.frame(source, compressor);
    }
}
