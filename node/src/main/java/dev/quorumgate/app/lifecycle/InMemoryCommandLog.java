package dev.quorumgate.app.lifecycle;

import dev.quorumgate.cluster.log.CommandLog;
import dev.quorumgate.cluster.log.StateReader;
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
final class InMemoryCommandLog implements CommandLog, StateReader {
    private volatile StateView groups = StateView.EMPTY;

    @Override
    public synchronized CompletableFuture<Outcome> append(Command command, Duration waited, BooleanSupplier isWanted) {
        long index = groups.position().appliedIndex() + 1;
        byte[] commands = CommandCodec.encode(List.of(CommandCodec.encode(command)));
        byte[] stamp = CommandCodec.encodeStamp(
                TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()), LogFormat.NEWEST, 0, TableQuota.UNLIMITED);
        try {
            ByteBuffer entry = ByteBuffer.allocate(commands.length + stamp.length)
                    .put(commands)
                    .put(stamp)
                    .flip();
            StateTransition step = CommandExecutor.apply(groups, CommandCodec.decode(index, entry));
            groups = step.next();
            return CompletableFuture.completedFuture(
                    OutcomeCodec.decode(OutcomeCodec.encode(step.outcomes()), 1).get(0));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<StateView> linearizable() {
        return CompletableFuture.completedFuture(groups);
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return Optional.of(Duration.ZERO);
    }

    @Override
    public StateView latest() {
        return groups;
    }
}
