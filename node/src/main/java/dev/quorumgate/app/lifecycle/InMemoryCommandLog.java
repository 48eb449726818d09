package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
import dev.quorumgate.common.concurrent.SingleThreadExecutor;
import dev.quorumgate.state.apply.CommandExecutor;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.CommandCodec;
import dev.quorumgate.storage.codec.OutcomeCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Encodes, decodes and applies commands like the Raft log, but to a private in-memory state, for the {@link WarmUp}.
 * Thread-safe.
 */
final class InMemoryCommandLog implements CommandLog, StateReader, AutoCloseable {
    private final SingleThreadExecutor thread = new SingleThreadExecutor("warm-up-log");
    private volatile StateView view = StateView.EMPTY;

    @Override
    public CompletableFuture<Outcome> append(Command command, Duration waited, BooleanSupplier isWanted) {
        // On another thread, so that requests take the same asynchronous path as with the Raft log.
        return CompletableFuture.supplyAsync(() -> apply(command), thread::run);
    }

    private Outcome apply(Command command) {
        long index = view.position().appliedIndex() + 1;
        byte[] commands = CommandCodec.encode(List.of(CommandCodec.encode(command)));
        byte[] stamp = CommandCodec.encodeLeaderFields(
                TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()), LogFormat.NEWEST, 0, TableQuota.UNLIMITED);
        try {
            ByteBuffer entry = ByteBuffer.allocate(commands.length + stamp.length)
                    .put(commands)
                    .put(stamp)
                    .flip();
            StateTransition transition = CommandExecutor.apply(view, CommandCodec.decode(index, entry));
            view = transition.next();
            return OutcomeCodec.decode(OutcomeCodec.encode(transition.outcomes()), 1)
                    .get(0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<StateView> readLinearizable() {
        return CompletableFuture.completedFuture(view);
    }

    @Override
    public Optional<Duration> timeSinceConfirmedRead() {
        return Optional.of(Duration.ZERO);
    }

    @Override
    public StateView latestView() {
        return view;
    }

    /** Discards the state. No command may be pending. */
    void clear() {
        view = StateView.EMPTY;
    }

    @Override
    public void close() {
        thread.close();
    }
}
