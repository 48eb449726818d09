package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.common.concurrent.SuspendAwareInstant;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.storage.codec.EncodedCommand;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * A command whose client waits for the outcome.
 *
 * @param isWanted whether it may still get into the log
 * @param alone whether it needs a batch of its own
 */
record PendingCommand(
        EncodedCommand command,
        SuspendAwareInstant arrived,
        BooleanSupplier isWanted,
        CompletableFuture<Outcome> outcome,
        boolean alone) {
    /** The same command in a separate batch. */
    PendingCommand onItsOwn() {
        return new PendingCommand(command, arrived, isWanted, outcome, true);
    }

    /** The same command, whose timeout counts from this moment at the earliest. */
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
