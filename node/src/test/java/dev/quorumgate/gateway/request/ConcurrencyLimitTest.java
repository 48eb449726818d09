package dev.quorumgate.gateway.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a bounded number of requests wait for a permit, and that every request completes even if its task
 * fails.
 */
class ConcurrencyLimitTest {
    private final ConcurrencyLimit limit = new ConcurrencyLimit(1, 1, "pages");
    private final Deque<Runnable> pool = new ArrayDeque<>();
    private CompletableFuture<String> waiting = new CompletableFuture<>();
    private CompletableFuture<String> rejected = new CompletableFuture<>();

    @Test
    void limitsWaitingRequests() {
        CompletableFuture<String> first = limit.run(
                () -> {
                    waiting = limit.run(() -> "second", pool::add);
                    rejected = limit.run(() -> "third", pool::add);
                    return "first";
                },
                pool::add);

        assertThat(first).isCompleted();
        assertThat(waiting).isNotDone();
        assertThatThrownBy(rejected::join)
                .cause()
                .isInstanceOfSatisfying(
                        RequestException.class,
                        refusal -> assertThat(refusal.status()).isEqualTo(503));
        pool.remove().run();
        assertThat(waiting).isCompleted();
    }

    @Test
    void releasesPermitAfterTaskFails() {
        CompletableFuture<String> failed = limit.run(
                () -> {
                    throw new IllegalStateException("as meant");
                },
                pool::add);

        assertThatThrownBy(failed::join).hasRootCauseMessage("as meant");
        assertThat(limit.run(() -> "next", pool::add)).isCompleted();
    }
}
