package dev.quorumgate.cluster.log;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Replicates write commands through the Raft log. Thread-safe. */
public interface CommandLog {
    /**
     * Appends a command. The returned future completes once a quorum has the command on disk, and this node or the
     * leader has applied it. Any thread may complete the future, so slow callbacks must use their own executor.
     *
     * @param queueTime how long the request has already been queued, which counts towards the timeout if the log is
     *     stalled
     * @param isClientWaiting tests whether the client is still waiting; called before each attempt, and must not block.
     *     If it returns false, the future fails with {@link CommandAbandonedException}, or with
     *     {@link OutcomeUnknownException} if the command may already be in the log
     * @return the outcome. Fails with {@link NotAppendedException} if the command had no effect and can be retried,
     *     {@link StoreFullException} if it can be retried once space is free, {@link OutcomeUnknownException} if it may
     *     still take effect, or {@link CommandTooLargeException}
     */
    CompletableFuture<Outcome> append(Command command, Duration queueTime, BooleanSupplier isClientWaiting);

    /** Appends a command whose request has spent no time in a queue. */
    default CompletableFuture<Outcome> append(Command command, BooleanSupplier isClientWaiting) {
        return append(command, Duration.ZERO, isClientWaiting);
    }

    /** Appends a command that its client never abandons. */
    default CompletableFuture<Outcome> append(Command command) {
        return append(command, () -> true);
    }
}
