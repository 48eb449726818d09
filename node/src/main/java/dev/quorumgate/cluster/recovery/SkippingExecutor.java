package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.raft.logfile.PartialEntry;
import dev.quorumgate.state.apply.StateTransition;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.codec.OutcomeCodec;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import java.io.IOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;

/**
 * Applies log entries, and skips the commands that make the state machine fail. The state machine is a pure function,
 * so a failed attempt has no effect, and the failing command can be found by bisection. Not thread-safe.
 */
final class SkippingExecutor {
    private final BiFunction<StateView, Batch, StateTransition> stateMachine;
    private final Check check;
    private final List<SkippedCommand> skipped = new ArrayList<>();

    /** An additional validation of the state that results from applying log entries. */
    interface Check {
        /** Throws {@link CorruptStoreException} or an unchecked exception if the state view is invalid. */
        void accept(StateView view) throws IOException;
    }

    /** Wraps the failure that a bug caused while entries were applied or validated. */
    private static final class BugException extends Exception {
        private static final long serialVersionUID = 1L;

        BugException(Throwable cause) {
            super(cause);
        }

        Throwable fault() {
            return Objects.requireNonNull(getCause());
        }
    }

    SkippingExecutor(BiFunction<StateView, Batch, StateTransition> stateMachine, Check check) {
        this.stateMachine = stateMachine;
        this.check = check;
    }

    /**
     * Applies the entries, and returns the resulting state view. If nothing fails, only the final view is validated.
     *
     * @throws IOException if an entry fails no matter which commands are skipped, or the disk fails
     */
    StateView apply(StateView view, List<Batch> entries) throws IOException {
        if (entries.isEmpty()) {
            return view;
        }
        try {
            return attempt(view, entries);
        } catch (BugException e) {
            int half = entries.size() / 2;
            return half == 0
                    ? applyInPart(view, entries.get(0))
                    : apply(apply(view, entries.subList(0, half)), entries.subList(half, entries.size()));
        }
    }

    /** Records a command that the caller has already removed from its entry. */
    void add(SkippedCommand command) {
        skipped.add(command);
    }

    /**
     * Returns the skipped commands. If there are any, also dry-runs the first entry that a new leader would append, and
     * reports its failure.
     */
    ApplyFaults faults(StateView last, Instant now) throws IOException {
        if (skipped.isEmpty()) {
            return ApplyFaults.NONE;
        }
        Batch next = new Batch(
                last.position().appliedIndex() + 1,
                ChronoUnit.NANOS.between(Instant.EPOCH, now),
                List.copyOf(last.backlog().nextSteps()));
        return new ApplyFaults(skipped, faultOf(last, next).map(Throwable::toString));
    }

    private StateView applyInPart(StateView view, Batch entry) throws IOException {
        Batch rest = entry;
        Optional<Throwable> withoutCommands = faultOf(view, firstCommands(entry, 0));
        if (withoutCommands.isPresent()) {
            // Every entry expires old trash and idempotency keys. With the previous timestamp, nothing ages.
            rest = changed(entry, view.position().timeNanos(), entry.commands());
            skipped.add(SkippedCommand.of(entry, SkippedCommand.ENTRY_TIME, withoutCommands.get()));
        }
        int unusedNumbers = 0;
        while (true) {
            try {
                return useSequenceNumbers(attempt(view, List.of(rest)), rest, unusedNumbers);
            } catch (BugException e) {
                int count = fewestFailingCommands(view, rest);
                if (count == 0 || rest.commands().get(count - 1).equals(PartialEntry.NO_COMMAND)) {
                    throw new IOException(
                            "log entry " + entry.index() + " cannot be applied, even without its commands: " + e.fault()
                                    + ". Keep the directory for a version that corrects this, and restore a backup meanwhile",
                            e);
                }
                List<Command> commands = new ArrayList<>(rest.commands());
                Command failed = commands.set(count - 1, PartialEntry.NO_COMMAND);
                skipped.add(SkippedCommand.of(
                        entry, failed, faultOf(view, firstCommands(rest, count)).orElse(e.fault())));
                unusedNumbers += furtherSequenceNumbers(failed);
                rest = changed(rest, rest.proposedAtNanos(), commands);
            }
        }
    }

    private int fewestFailingCommands(StateView view, Batch entry) throws IOException {
        int low = 0;
        int high = entry.commands().size();
        while (low < high) {
            int middle = (low + high) / 2;
            if (faultOf(view, firstCommands(entry, middle)).isPresent()) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return high;
    }

    /**
     * Applies {@code count} no-ops to use up the sequence numbers of skipped commands. The numbers must not shift,
     * because later entries use them to refer to deletions and state views.
     */
    private StateView useSequenceNumbers(StateView view, Batch entry, int count) throws BugException, IOException {
        Batch filler = new Batch(
                entry.index(),
                entry.proposedAtNanos(),
                Collections.nCopies(count, PartialEntry.NO_COMMAND),
                entry.format(),
                entry.trashBytesMax(),
                entry.quota(),
                List.of());
        return count == 0 ? view : attempt(view.at(entry.index() - 1), List.of(filler));
    }

    private static int furtherSequenceNumbers(Command command) {
        Command inner = command instanceof Command.Request request ? request.command() : command;
        if (inner instanceof Command.PushGroups groups) {
            return groups.pushes().size();
        }
        return inner instanceof Command.Restore restore ? restore.keys().size() : 0;
    }

    private Optional<Throwable> faultOf(StateView view, Batch entry) throws IOException {
        try {
            attempt(view, List.of(entry));
            return Optional.empty();
        } catch (BugException e) {
            return Optional.of(e.fault());
        }
    }

    /**
     * Applies the entries and validates the result. Out-of-memory and missing-class errors are not a command's fault,
     * so they propagate and abort the recovery.
     */
    private StateView attempt(StateView view, List<Batch> entries) throws BugException, IOException {
        try {
            StateView next = view;
            for (Batch entry : entries) {
                StateTransition step = stateMachine.apply(next, entry);
                OutcomeCodec.encode(step.outcomes()); // a node also stops if this fails
                next = step.next();
            }
            check.accept(next);
            return next;
        } catch (CorruptStoreException | RuntimeException | StackOverflowError | AssertionError e) {
            throw new BugException(e);
        }
    }

    private static Batch firstCommands(Batch entry, int count) {
        List<Command> commands = new ArrayList<>(entry.commands());
        Collections.fill(commands.subList(count, commands.size()), PartialEntry.NO_COMMAND);
        return changed(entry, entry.proposedAtNanos(), commands);
    }

    private static Batch changed(Batch entry, long timeNanos, List<Command> commands) {
        return new Batch(
                entry.index(),
                timeNanos,
                commands,
                entry.format(),
                entry.trashBytesMax(),
                entry.quota(),
                entry.origins());
    }
}
