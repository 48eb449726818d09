package dev.quorumgate.cluster.log;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Replicates commands. Thread-safe. */
public interface CommandLog {
    /**
     * Appends a command, and waits until a majority has it on disk and it is applied here or on the leader.
     *
     * @param waited how long its request has waited for others. If the log stores nothing, that counts towards the timeout
     * @param isWanted called each time before the command may get into the log, by a thread that must not wait. If it returns
     *     false, the result is an {@link CommandAbandonedException}, or an {@link OutcomeUnknownException} if the command may be in the
     *     log already
     * @return the outcome, or one of these exceptions: {@link NotAppendedException} if the command had no effect and can be sent
     *     again, {@link StoreFullException} if that is true only once the disks have space, {@link OutcomeUnknownException} if
     *     the command may still take effect, {@link CommandTooLargeException}. Any thread may complete the result, so slow work must
     *     continue on a thread of its own
     */
    CompletableFuture<Outcome> append(Command command, Duration waited, BooleanSupplier isWanted);

    /** Appends a command that has not waited yet. */
    default CompletableFuture<Outcome> append(Command command, BooleanSupplier isWanted) {
        return append(command, Duration.ZERO, isWanted);
    }

    /** Appends a command whose client waits without a limit. */
    default CompletableFuture<Outcome> append(Command command) {
        return append(command, () -> true);
    }
}
