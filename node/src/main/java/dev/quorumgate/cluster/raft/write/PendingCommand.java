package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.EncodedCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A command whose client is waiting for the outcome.
 *
 * @param isWanted returns false once the command must no longer be appended, for example because its client has
 *     disconnected
 * @param needsOwnBatch true if the command must not share a batch with other commands
 */
record PendingCommand(
        EncodedCommand command,
        SuspendAwareInstant arrivedAt,
        BooleanSupplier isWanted,
        CompletableFuture<Outcome> outcome,
        boolean needsOwnBatch) {
    /** Returns a copy of this command that must be sent in a separate batch. */
    PendingCommand withOwnBatch() {
        return new PendingCommand(command, arrivedAt, isWanted, outcome, true);
    }

    /** Returns a copy of this command whose timeout starts no earlier than the given time. */
    PendingCommand withArrivalNotBefore(SuspendAwareInstant earliest) {
        return new PendingCommand(command, arrivedAt.max(earliest), isWanted, outcome, needsOwnBatch);
    }

    boolean canShareBatchWith(PendingCommand other) {
        return !needsOwnBatch && !other.needsOwnBatch;
    }

    boolean isCompleted() {
        return outcome.isDone();
    }

    boolean isTimedOut(SuspendAwareInstant now, Duration timeout) {
        return arrivedAt.until(now).compareTo(timeout) >= 0;
    }

    void fail(RuntimeException cause) {
        outcome.completeExceptionally(cause);
    }
}
