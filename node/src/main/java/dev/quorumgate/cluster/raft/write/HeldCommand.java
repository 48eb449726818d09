package dev.quorumgate.cluster.raft.write;

import dev.quorumgate.common.concurrent.Moment;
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
record HeldCommand(
        EncodedCommand command,
        Moment arrived,
        BooleanSupplier isWanted,
        CompletableFuture<Outcome> outcome,
        boolean alone) {
    /** The same command in a separate batch. */
    HeldCommand onItsOwn() {
        return new HeldCommand(command, arrived, isWanted, outcome, true);
    }

    /** The same command, whose timeout counts from this moment at the earliest. */
    HeldCommand since(Moment moment) {
        return new HeldCommand(command, arrived.orLater(moment), isWanted, outcome, alone);
    }

    boolean mayShareABatchWith(HeldCommand other) {
        return !alone && !other.alone;
    }

    boolean isAnswered() {
        return outcome.isDone();
    }

    boolean isLate(Moment now, Duration timeout) {
        return arrived.until(now).compareTo(timeout) >= 0;
    }

    void fail(RuntimeException why) {
        outcome.completeExceptionally(why);
    }
}
