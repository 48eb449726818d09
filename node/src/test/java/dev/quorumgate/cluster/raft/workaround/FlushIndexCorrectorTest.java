package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks that entries that replace truncated entries count as flushed only once they are written. The tests simulate
 * the calls from the Ratis log and its writer thread.
 */
class FlushIndexCorrectorTest {
    private final FlushIndexCorrector corrector = new FlushIndexCorrector();

    @Test
    void capsFlushIndexUntilFirstFlushAfterTruncation() throws Exception {
        assertThat(corrector.durableIndex(20)).isEqualTo(20);

        CompletableFuture<Void> truncation = corrector.onCacheTruncated(11);
        corrector.onFlush(); // flushes earlier entries
        assertThat(corrector.durableIndex(20)).isEqualTo(10);

        truncation.get();
        assertThat(corrector.durableIndex(20)).isEqualTo(10);
        corrector.onFlush();
        assertThat(corrector.durableIndex(15)).isEqualTo(15);
    }

    @Test
    void capsFlushIndexUntilAllTruncationsComplete() throws Exception {
        CompletableFuture<Void> first = corrector.onCacheTruncated(11);
        CompletableFuture<Void> second = corrector.onCacheTruncated(13);
        first.get();
        corrector.onFlush();
        assertThat(corrector.durableIndex(20)).isEqualTo(10);

        second.get();
        corrector.onFlush();
        assertThat(corrector.durableIndex(20)).isEqualTo(20);
    }

    @Test
    void snapshotDiscardsPendingTruncations() {
        CompletableFuture<Void> truncation = corrector.onCacheTruncated(11);

        corrector.reset();

        assertThat(truncation).isNotDone();
        assertThat(corrector.durableIndex(30)).isEqualTo(30);
    }
}
