package dev.quorumgate.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.base.WriteAdmission;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import java.nio.file.Path;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that a leader's attempts to append its local commands time out, using a real node whose log is stalled. */
class LocalAppendTimeoutTest {
    private final AtomicInteger attempts = new AtomicInteger();
    private final CompletableFuture<Long> logUnblocked = new CompletableFuture<>();

    private final WriteAdmission admission = new AllowAllAdmission() {
        /** Counts the append attempts, each of which calls this method once. */
        @Override
        public boolean hasEntryLimits() {
            attempts.incrementAndGet();
            return true;
        }

        /** Called while the leader appends an entry. */
        @Override
        public TableQuota tableQuota() {
            return TableQuota.UNLIMITED;
        }

        @Override
        public long trashBytesMax() {
            return logUnblocked.join();
        }
    };

    @Test
    void timedOutAppendIsRetriedAndStoredOnce(@TempDir Path storage) throws Exception {
        try (TestNode node = TestNode.start(storage, UUID.randomUUID(), 20_000, admission)) {
            long before = node.read().position().appliedIndex();
            CompletableFuture<Outcome> outcome = node.append(new Command.Delete(TestPushes.key("a")));
            try {
                await().until(() -> attempts.get() > 1);
            } finally {
                logUnblocked.complete(0L);
            }

            outcome.get(30, TimeUnit.SECONDS);
            assertThat(node.read().position().appliedIndex()).isEqualTo(before + 1);
        }
    }
}
