package dev.quorumgate.cluster.log;

import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.view.Backlog;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Runs a command that may need several log entries to completion. Pushes can be applied between the entries. A command
 * that lists grouping keys or series is sent in chunks, and a series restore is repeated. Any other command leaves its
 * remaining work in the {@link Backlog}, and is resumed. Single-use.
 */
public final class MultiEntryCommandRunner {
    private static final int ITEMS_MAX = 500;
    private static final int CHUNK_BYTES_MAX = 32 << 10;

    private final Command command;
    private final int itemCount;
    private final Function<Command, CompletableFuture<Outcome>> appendLater;

    // The steps run sequentially, so only one thread at a time uses these fields.
    private OptionalLong id = OptionalLong.empty();
    private int itemsDone;
    private int itemsSent;
    private Outcome partialOutcome;

    private MultiEntryCommandRunner(Command command, Function<Command, CompletableFuture<Outcome>> appendLater) {
        this.command = command;
        this.itemCount = command instanceof Command.Chunked chunked ? chunked.itemCount() : 0;
        this.appendLater = appendLater;
        this.partialOutcome = command instanceof Command.Restore ? Outcome.Restored.NOTHING : Outcome.ACCEPTED;
    }

    /**
     * Runs the command and returns its combined outcome. The future fails with the exceptions of
     * {@link CommandLog#append}.
     *
     * @param appendFirst appends the first log entry, before which the command has no effect
     * @param appendLater appends the remaining entries, which are needed even if the client has disconnected
     */
    public static CompletableFuture<Outcome> run(
            Command command,
            Function<Command, CompletableFuture<Outcome>> appendFirst,
            Function<Command, CompletableFuture<Outcome>> appendLater) {
        if (command instanceof Command.Restore restore && restore.keys().isEmpty()) {
            return CompletableFuture.completedFuture(Outcome.Restored.NOTHING);
        }
        MultiEntryCommandRunner runner = new MultiEntryCommandRunner(command, appendLater);
        return appendFirst.apply(runner.buildNextCommand()).thenCompose(runner::handleStepOutcome);
    }

    private Command buildNextCommand() {
        if (!(command instanceof Command.Chunked chunked)) {
            return id.isPresent() && !(command instanceof Command.RestoreSeries)
                    ? new Command.Resume(id.getAsLong())
                    : command;
        }
        int end = itemsDone;
        for (long bytes = 0; end < itemCount && end - itemsDone < ITEMS_MAX && bytes < CHUNK_BYTES_MAX; end++) {
            bytes += chunked.itemBytes(end);
        }
        itemsSent = end - itemsDone;
        return chunked.chunk(itemsDone, end, id);
    }

    private CompletableFuture<Outcome> handleStepOutcome(Outcome outcome) {
        if (outcome instanceof Outcome.Unfinished unfinished) {
            id = OptionalLong.of(id.orElse(unfinished.id()));
            itemsDone += unfinished.itemsDone();
            partialOutcome = mergeOutcomes(partialOutcome, unfinished.partialOutcome());
        } else if (outcome instanceof Outcome.Accepted
                || outcome instanceof Outcome.Restored
                || outcome instanceof Outcome.SeriesChanged) {
            itemsDone += itemsSent;
            partialOutcome = mergeOutcomes(partialOutcome, outcome);
            if (itemsDone == itemCount) {
                return CompletableFuture.completedFuture(partialOutcome);
            }
        } else if (outcome instanceof Outcome.Rejected rejected
                && (itemsDone > 0 || partialOutcome instanceof Outcome.SeriesChanged)) {
            Outcome.Rejected refusal = new Outcome.Rejected(
                    rejected.cause(),
                    Reason.of(
                            "%s; before that, it was applied to %s",
                            rejected.reason(), Reason.ofPublic(formatProgress())),
                    rejected.position());
            return CompletableFuture.completedFuture(
                    partialOutcome instanceof Outcome.SeriesChanged changed
                            ? new Outcome.PartiallyApplied(changed, refusal)
                            : refusal);
        } else {
            return CompletableFuture.completedFuture(outcome);
        }
        return appendLater
                .apply(buildNextCommand())
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(wrapPartialFailure(failure)))
                .thenCompose(this::handleStepOutcome);
    }

    private String formatProgress() {
        return partialOutcome instanceof Outcome.SeriesChanged changed
                ? changed.series() + " series"
                : itemsDone + " of " + itemCount + " groups";
    }

    private static Outcome mergeOutcomes(Outcome earlier, Outcome later) {
        if (earlier instanceof Outcome.Restored first && later instanceof Outcome.Restored second) {
            return first.plus(second);
        }
        if (earlier instanceof Outcome.SeriesChanged first && later instanceof Outcome.SeriesChanged second) {
            return first.plus(second);
        }
        if (earlier instanceof Outcome.Accepted first
                && later instanceof Outcome.Accepted second
                && first.deletedGroups() > 0) {
            return Outcome.Accepted.ofDeletion(
                    first.deletedGroups() + second.deletedGroups(),
                    Hint.NotRestorable.countIn(first) + Hint.NotRestorable.countIn(second));
        }
        return later;
    }

    /**
     * Wraps the failure of a partially applied command, so that the command is not reported as having had no effect.
     * The failure of a group restore is not wrapped, because a restore can simply be retried.
     */
    private Throwable wrapPartialFailure(Throwable failure) {
        Throwable cause = Futures.unwrap(failure);
        if (command instanceof Command.Restore) {
            return cause;
        }
        return new OutcomeUnknownException((itemCount == 0 && !(command instanceof Command.RestoreSeries)
                        ? "the operation has started, and the cluster will complete it automatically as soon as possible: "
                        : "it was applied to at least " + formatProgress() + "; send it again for the others: ")
                + cause.getMessage());
    }
}
