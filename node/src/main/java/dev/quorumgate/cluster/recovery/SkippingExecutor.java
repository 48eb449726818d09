package dev.quorumgate.cluster.recovery;

import dev.quorumgate.cluster.raft.logfile.PartiallyDecodedEntry;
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
 *
 * <p>A command fails if it causes an unchecked exception, {@code AssertionError} or {@code StackOverflowError}.
 * Skipping preserves the sequence numbers. The exception is a multi-group push: skipping it renumbers later deletions
 * in the same entry.
 */
final class SkippingExecutor {
    private final BiFunction<StateView, Batch, StateTransition> stateMachine;
    private final StateValidator validator;
    private final List<SkippedCommand> skipped = new ArrayList<>();

    /** An additional validation of the state that results from applying log entries. */
    interface StateValidator {
        /** Throws {@link CorruptStoreException} or an unchecked exception if the state view is invalid. */
        void validate(StateView view) throws IOException;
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

    SkippingExecutor(BiFunction<StateView, Batch, StateTransition> stateMachine, StateValidator validator) {
        this.stateMachine = stateMachine;
        this.validator = validator;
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
            return applyAndValidate(view, entries);
        } catch (BugException e) {
            int half = entries.size() / 2;
            return half == 0
                    ? applySkippingFailures(view, entries.get(0))
                    : apply(apply(view, entries.subList(0, half)), entries.subList(half, entries.size()));
        }
    }

    /** Records a command that the caller has already removed from its entry. */
    void recordSkipped(SkippedCommand command) {
        skipped.add(command);
    }

    /**
     * Returns the skipped commands. If there are any, also dry-runs the first entry that a new leader would append, and
     * reports its failure.
     */
    ApplyFaults collectFaults(StateView finalView, Instant now) throws IOException {
        if (skipped.isEmpty()) {
            return ApplyFaults.NONE;
        }
        Batch next = new Batch(
                finalView.position().appliedIndex() + 1,
                ChronoUnit.NANOS.between(Instant.EPOCH, now),
                List.copyOf(finalView.backlog().resumeCommands()));
        return new ApplyFaults(skipped, findApplyFailure(finalView, next).map(Throwable::toString));
    }

    private StateView applySkippingFailures(StateView view, Batch entry) throws IOException {
        Batch repaired = entry;
        Optional<Throwable> emptyEntryFault = findApplyFailure(view, keepFirstCommands(entry, 0));
        if (emptyEntryFault.isPresent()) {
            // Every entry expires old trash and idempotency keys. With the previous timestamp, nothing ages.
            repaired = withTimeAndCommands(entry, view.position().timeNanos(), entry.commands());
            skipped.add(SkippedCommand.of(entry, SkippedCommand.ENTRY_TIME, emptyEntryFault.get()));
        }
        int unusedNumbers = 0;
        while (true) {
            try {
                return consumeSequenceNumbers(applyAndValidate(view, List.of(repaired)), repaired, unusedNumbers);
            } catch (BugException e) {
                int count = shortestFailingPrefix(view, repaired);
                if (count == 0 || repaired.commands().get(count - 1).equals(PartiallyDecodedEntry.NO_OP)) {
                    throw new IOException(
                            "log entry " + entry.index() + " cannot be applied, even without its commands: " + e.fault()
                                    + ". Keep the directory for a version that corrects this, and restore a backup meanwhile",
                            e);
                }
                List<Command> commands = new ArrayList<>(repaired.commands());
                Command failed = commands.set(count - 1, PartiallyDecodedEntry.NO_OP);
                skipped.add(SkippedCommand.of(
                        entry,
                        failed,
                        findApplyFailure(view, keepFirstCommands(repaired, count))
                                .orElse(e.fault())));
                unusedNumbers += countExtraSequenceNumbers(failed);
                repaired = withTimeAndCommands(repaired, repaired.proposedAtNanos(), commands);
            }
        }
    }

    private int shortestFailingPrefix(StateView view, Batch entry) throws IOException {
        int low = 0;
        int high = entry.commands().size();
        while (low < high) {
            int middle = (low + high) / 2;
            if (findApplyFailure(view, keepFirstCommands(entry, middle)).isPresent()) {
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
    private StateView consumeSequenceNumbers(StateView view, Batch entry, int count) throws BugException, IOException {
        Batch filler = new Batch(
                entry.index(),
                entry.proposedAtNanos(),
                Collections.nCopies(count, PartiallyDecodedEntry.NO_OP),
                entry.format(),
                entry.trashBytesMax(),
                entry.quota(),
                List.of());
        return count == 0 ? view : applyAndValidate(view.withAppliedIndex(entry.index() - 1), List.of(filler));
    }

    private static int countExtraSequenceNumbers(Command command) {
        Command inner = command instanceof Command.Request request ? request.command() : command;
        if (inner instanceof Command.PushGroups groups) {
            return groups.pushes().size();
        }
        return inner instanceof Command.Restore restore ? restore.keys().size() : 0;
    }

    private Optional<Throwable> findApplyFailure(StateView view, Batch entry) throws IOException {
        try {
            applyAndValidate(view, List.of(entry));
            return Optional.empty();
        } catch (BugException e) {
            return Optional.of(e.fault());
        }
    }

    /**
     * Applies the entries and validates the result. Out-of-memory and missing-class errors are not a command's fault,
     * so they propagate and abort the recovery.
     */
    private StateView applyAndValidate(StateView view, List<Batch> entries) throws BugException, IOException {
        try {
            StateView next = view;
            for (Batch entry : entries) {
                StateTransition transition = stateMachine.apply(next, entry);
                OutcomeCodec.encode(transition.outcomes()); // a node also stops if this fails
                next = transition.next();
            }
            validator.validate(next);
            return next;
        } catch (CorruptStoreException | RuntimeException | StackOverflowError | AssertionError e) {
            throw new BugException(e);
        }
    }

    private static Batch keepFirstCommands(Batch entry, int count) {
        List<Command> commands = new ArrayList<>(entry.commands());
        Collections.fill(commands.subList(count, commands.size()), PartiallyDecodedEntry.NO_OP);
        return withTimeAndCommands(entry, entry.proposedAtNanos(), commands);
    }

    private static Batch withTimeAndCommands(Batch entry, long timeNanos, List<Command> commands) {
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
