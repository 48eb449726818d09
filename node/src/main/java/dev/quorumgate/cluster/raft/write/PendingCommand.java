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
 * @param alone true if the command must not share a batch with other commands
 */
record PendingCommand(
        EncodedCommand command,
        SuspendAwareInstant arrived,
        BooleanSupplier isWanted,
        CompletableFuture<Outcome> outcome,
        boolean alone) {
    /** Returns a copy of this command that must be sent in a separate batch. */
    PendingCommand onItsOwn() {
        return new PendingCommand(command, arrived, isWanted, outcome, true);
    }

    /** Returns a copy of this command whose timeout starts no earlier than the given time. */
    PendingCommand since(SuspendAwareInstant moment) {
        return new PendingCommand(command, arrived.orLater(moment), isWanted, outcome, alone);
    }

    boolean mayShareABatchWith(PendingCommand other) {
        return !alone && !other.alone;
    }

    boolean isAnswered() {
        return outcome.isDone();
    }

    boolean isLate(SuspendAwareInstant now, Duration timeout) {
        return arrived.until(now).compareTo(timeout) >= 0;
    }

    void fail(RuntimeException why) {
        outcome.completeExceptionally(why);
    }
}
