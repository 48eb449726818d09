package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.Refusal;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/**
 * The entry point of the state machine: {@link #apply} is a pure function from a state view and a log entry to the next
 * view. {@link CommandDispatcher} passes each command to the executor for its type, such as {@link PushExecutor}. The
 * executors collect their changes in the {@link EntryContext}.
 *
 * <p>Pushes and deletions have the same effects as in the Pushgateway, except as described in
 * {@code docs/differences.md}.
 */
public final class CommandExecutor {
    private static final long COMMAND_STEPS = 20;

    private final EntryContext entry;

    private CommandExecutor(EntryContext entry) {
        this.entry = entry;
    }

    /**
     * Applies a batch to a view, and returns the next view and the outcomes. The result depends only on the arguments.
     * A rejected command produces an outcome, not an exception.
     *
     * @throws IllegalArgumentException if the view already includes the batch's log entry, which is a bug in the caller
     */
    public static StateTransition apply(StateView view, Batch batch) {
        StateView.Position position = view.position();
        if (batch.index() <= position.appliedIndex()) {
            throw new IllegalArgumentException(
                    "log entry " + batch.index() + " is already applied, at " + position.appliedIndex());
        }
        EntryContext entry = new EntryContext(KeyRepair.ifNeeded(view, batch), batch);
        List<Outcome> outcomes = new CommandExecutor(entry).applyAll(batch);
        return new StateTransition(entry.finish(), outcomes, entry.work().steps());
    }

    /** Returns the effect that a command would have on a view, at the time of the view's last entry. */
    public static StateTransition tried(StateView view, Command command) {
        return tried(view, command, view.position().timeNanos());
    }

    /** Returns the effect that a command would have on a view at the given, later time. */
    public static StateTransition tried(StateView view, Command command, long timeNanos) {
        // This format is only a minimum: the view raises it to the format of the real entries.
        return apply(
                view,
                new Batch(
                        view.position().appliedIndex() + 1,
                        timeNanos,
                        List.of(command),
                        LogFormat.HISTORY,
                        OptionalLong.of(Long.MAX_VALUE)));
    }

    private List<Outcome> applyAll(Batch batch) {
        if (batch.origins().isEmpty()) {
            return applyEach(batch.commands());
        }
        List<Outcome> outcomes = new ArrayList<>(batch.commands().size());
        for (Batch.Origin origin : batch.origins()) {
            List<Command> commands = batch.commands().subList(outcomes.size(), outcomes.size() + origin.commands());
            outcomes.addAll(
                    entry.history().batches().outcomesOf(origin).orElseGet(() -> applyFirstTime(origin, commands)));
        }
        return outcomes;
    }

    private List<Outcome> applyFirstTime(Batch.Origin origin, List<Command> commands) {
        List<Outcome> outcomes = applyEach(commands);
        if (entry.groups().rules().document().aggregates() && !commands.isEmpty()) {
            entry.history().applied(origin, outcomes, entry.sequence());
        }
        return outcomes;
    }

    private List<Outcome> applyEach(List<Command> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Command command : commands) {
            outcomes.add(applyOrTakeBack(command, Caller.operator(entry.advanceSequence(1))));
        }
        return outcomes;
    }

    /** Applies a command, and rolls back all its changes if its outcome must leave the state unchanged. */
    private Outcome applyOrTakeBack(Command command, Caller caller) {
        GroupsDelta.Savepoint groupsBefore = entry.groups().savepoint();
        History historyBefore = entry.history().savepoint();
        Command inner = command instanceof Command.Request request ? request.command() : command;
        Outcome outcome;
        try {
            entry.work()
                    .beginCommand(
                            inner instanceof Command.PushGroups several
                                    ? several.pushes().size()
                                    : 1);
            entry.work().spend(COMMAND_STEPS, 0);
            outcome = CommandDispatcher.execute(entry, caller, command);
            if (hasEffect(inner, outcome)) {
                return outcome;
            }
        } catch (EntryWorkMeter.ExceededException e) {
            outcome = entry.work().isLight()
                    ? new Outcome.Deferred()
                    : Refusal.because(e, entry.work()).ofPushAt(0);
        }
        entry.groups().restore(groupsBefore);
        entry.history().restore(historyBefore);
        return outcome;
    }

    /** Returns whether a command's changes are kept. This includes a rejected push, because it records its failure. */
    private static boolean hasEffect(Command inner, Outcome outcome) {
        boolean isOfSeries = inner instanceof Command.ChangeSeries || inner instanceof Command.RestoreSeries;
        return !(outcome instanceof Outcome.Deferred)
                && !Outcome.Rejected.isDenial(outcome)
                && !(isOfSeries && outcome instanceof Outcome.Rejected);
    }
}
