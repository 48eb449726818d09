package dev.quorumgate.scrape;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.zip.Deflater;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ChunkTest {
    private static final byte[] TEXT = "m 1\n".getBytes(StandardCharsets.UTF_8);

    private final Deflater deflater = Piece.newDeflater();
    private final AtomicInteger renderings = new AtomicInteger();
    private final Chunk chunk = new Chunk(ChunkForms.rendered(TEXT), () -> {
        renderings.incrementAndGet();
        return TEXT.clone();
    });

    @AfterEach
    void endDeflater() {
        deflater.end();
    }

    @Test
    void dropsCompressedTextUntilAScraperReadsIt() {
        chunk.piece(Piece.NO_CONTEXT, deflater);
        assertThat(renderings).hasValue(0);

        assertThat(chunk.plain()).isEqualTo(TEXT).isSameAs(chunk.plain());
        assertThat(renderings).hasValue(1);
    }

    @Test
    void compressesAgainOnlyIfTheBytesBeforeItHaveChanged() {
        Piece first = chunk.piece(new byte[] {'a'}, deflater);

        assertThat(chunk.piece(new byte[] {'a'}, deflater)).isSameAs(first);
        assertThat(chunk.piece(new byte[] {'b'}, deflater)).isNotSameAs(first);
    }

    @Test
    void keepsTextThatAScraperHasRead() {
        chunk.plain();
        chunk.piece(Piece.NO_CONTEXT, deflater);

        assertThat(chunk.plain()).isSameAs(TEXT);
    }
}
