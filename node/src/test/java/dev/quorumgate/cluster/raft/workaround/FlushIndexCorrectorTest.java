package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Checks that entries that replace truncated entries count as flushed only once they are written. The tests simulate
 * the calls from the Ratis log and its writer thread.
 */
class FlushIndexCorrectorTest {
    private final FlushIndexCorrector dropped = new FlushIndexCorrector();

    @Test
    void countsOnlyAfterTheWriterDroppedTheOldEntries() throws Exception {
        assertThat(dropped.onDisk(20)).isEqualTo(20);

        CompletableFuture<Void> done = dropped.dropFrom(11);
        dropped.flush(); // flushes earlier entries
        assertThat(dropped.onDisk(20)).isEqualTo(10);

        done.get();
        assertThat(dropped.onDisk(20)).isEqualTo(10);
        dropped.flush();
        assertThat(dropped.onDisk(15)).isEqualTo(15);
    }

    @Test
    void waitsForAllMembers() throws Exception {
        CompletableFuture<Void> first = dropped.dropFrom(11);
        CompletableFuture<Void> second = dropped.dropFrom(13);
        first.get();
        dropped.flush();
        assertThat(dropped.onDisk(20)).isEqualTo(10);

        second.get();
        dropped.flush();
        assertThat(dropped.onDisk(20)).isEqualTo(20);
    }

    @Test
    void aSnapshotEndsTheWait() {
        CompletableFuture<Void> never = dropped.dropFrom(11);

        dropped.forget();

        assertThat(never).isNotDone();
        assertThat(dropped.onDisk(30)).isEqualTo(30);
    }
}
