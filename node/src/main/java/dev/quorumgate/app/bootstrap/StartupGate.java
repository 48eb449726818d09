package dev.quorumgate.app.bootstrap;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.NotAppendedException;
import dev.quorumgate.cluster.log.ReadUnavailableException;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.state.view.StateView;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Delays client requests until the {@link PushgatewayTakeover} is complete, and the {@link InitialRules} apply.
 * Otherwise a scrape would miss groups, a deletion could precede its group's import, and a push could overwrite a total
 * or bypass the access rules. Thread-safe.
 */
public final class StartupGate {
    private final CompletableFuture<Boolean> opened = new CompletableFuture<>();
    private final Supplier<String> reason;

    /**
     * Creates a closed gate.
     *
     * @param reason supplies what the node is waiting for, as the error message for requests that time out
     */
    public StartupGate(Supplier<String> reason) {
        this.reason = reason;
    }

    public void open() {
        opened.complete(true);
    }

    public boolean isOpen() {
        return opened.isDone();
    }

    public CommandLog wrap(CommandLog log, Duration timeout) {
        return (command, waited, isWanted) -> runWhenOpen(
                () -> log.append(command, waited, isWanted), timeout.minus(waited), NotAppendedException::new);
    }

    /** Wraps a reader. While the gate is closed, its latest view is {@code provisionalView}. */
    public StateReader wrap(StateReader reader, Supplier<StateView> provisionalView, Duration timeout) {
        return new StateReader() {
            @Override
            public CompletableFuture<StateView> readLinearizable() {
                return runWhenOpen(reader::readLinearizable, timeout, ReadUnavailableException::new);
            }

            @Override
            public Optional<Duration> timeSinceConfirmedRead() {
                return opened.isDone() ? reader.timeSinceConfirmedRead() : Optional.empty();
            }

            @Override
            public StateView latestView() {
                return opened.isDone() ? reader.latestView() : provisionalView.get();
            }
        };
    }

    private <T> CompletableFuture<T> runWhenOpen(
            Supplier<CompletableFuture<T>> request, Duration timeout, Function<String, Exception> timeoutError) {
        if (opened.isDone()) {
            return request.get();
        }
        return opened.copy()
                .completeOnTimeout(false, timeout.toNanos(), TimeUnit.NANOSECONDS)
                .thenCompose(isOpen ->
                        isOpen ? request.get() : CompletableFuture.failedFuture(timeoutError.apply(reason.get())));
    }
}
