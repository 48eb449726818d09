package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.Backlog;
import dev.quorumgate.state.view.EntryWork;
import dev.quorumgate.state.view.Groups;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;

/**
 * The state machine: {@link #apply} is a pure function from a view and a log entry to the next view. It hands each command
 * to the executor of its kind, and a push to {@link PushExecutor}. They collect their changes in a {@link GroupsDelta}.
 *
 * <p>Commands have the effects that {@code docs/pushgateway.md} describes under "Pushes and deletions", except for the
 * defects that {@code docs/internals/state-machine.md} names.
 */
public final class CommandExecutor implements Command.Cases<Outcome> {
    private static final long COMMAND_STEPS = 20;

    private final GroupsDelta delta;
    private final HistoryDelta history;
    private final PushExecutor pushes;
    private final DeletionExecutor deletions;
    private final RestoreExecutor restores;
    private final RulesExecutor rules;
    private final long timeNanos;
    /** The number of applied commands, including earlier ones. Each push of a group of pushes counts. */
    private long sequence;

    /** These belong to the client of the current command. */
    private Permissions client = Permissions.ALL;

    private List<String> userNames = List.of();
    private Optional<UUID> idempotencyKey = Optional.empty();

    private CommandExecutor(GroupsDelta delta, HistoryDelta history, long sequence, long timeNanos) {
        this.delta = delta;
        this.history = history;
        this.sequence = sequence;
        this.timeNanos = timeNanos;
        this.pushes = new PushExecutor(delta, history, timeNanos);
        this.deletions = new DeletionExecutor(delta, history);
        this.restores = new RestoreExecutor(delta, history);
        this.rules = new RulesExecutor(delta, timeNanos);
    }

    /**
     * Returns the view after {@code batch}. The result depends on nothing else. A refused command is an outcome, not an
     * exception.
     *
     * @throws IllegalArgumentException if the entry is already part of the view, which is a mistake of the caller
     */
    public static Transition apply(Groups view, Batch batch) {
        Groups.Position position = view.position();
        if (batch.index() <= position.appliedIndex()) {
            throw new IllegalArgumentException(
                    "log entry " + batch.index() + " is already applied, at " + position.appliedIndex());
        }
        long timeNanos = Math.max(position.timeNanos(), batch.proposedAtNanos());
        GroupsDelta delta = new GroupsDelta(view, EntryFormat.of(view, batch));
        HistoryDelta history = new HistoryDelta(view, delta, batch, timeNanos);
        CommandExecutor executor = new CommandExecutor(delta, history, position.sequence(), timeNanos);
        List<Outcome> outcomes = executor.applyAll(batch);
        Groups next = delta.view(batch.index(), executor.sequence, timeNanos, history.finish());
        return new Transition(next, outcomes, delta.work().steps());
    }

    /** Returns the effect that a command would have on a view. */
    public static Transition tried(Groups view, Command command) {
        // Its work is bounded if that of real entries is.
        return apply(
                view,
                new Batch(
                        view.position().appliedIndex() + 1,
                        view.position().timeNanos(),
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
            outcomes.addAll(history.batches().outcomesOf(origin).orElseGet(() -> applyFirstTime(origin, commands)));
        }
        return outcomes;
    }

    private List<Outcome> applyFirstTime(Batch.Origin origin, List<Command> commands) {
        List<Outcome> outcomes = applyEach(commands);
        if (delta.rules().document().aggregates() && !commands.isEmpty()) {
            history.applied(origin, outcomes, sequence);
        }
        return outcomes;
    }

    private List<Outcome> applyEach(List<Command> commands) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Command command : commands) {
            sequence++;
            client = Permissions.ALL;
            userNames = List.of();
            idempotencyKey = Optional.empty();
            outcomes.add(applyOrTakeBack(command));
        }
        return outcomes;
    }

    /** A command without effect is taken back, however far it got. */
    private Outcome applyOrTakeBack(Command command) {
        GroupsDelta.Savepoint groupsBefore = delta.savepoint();
        History historyBefore = history.savepoint();
        Outcome outcome;
        try {
            delta.work().beginCommand();
            delta.work().spend(COMMAND_STEPS, 0);
            outcome = execute(command);
            if (hasEffect(command, outcome)) {
                return outcome;
            }
        } catch (EntryWork.ExceededException e) {
            outcome = delta.work().isLight() ? new Outcome.Deferred() : Refusal.TOO_MUCH_WORK.ofPushAt(0);
        }
        delta.restore(groupsBefore);
        history.restore(historyBefore);
        return outcome;
    }

    /** A refused push has an effect, because it records its failure. */
    private static boolean hasEffect(Command command, Outcome outcome) {
        Command inner = command instanceof Command.Request request ? request.command() : command;
        boolean isOfSeries = inner instanceof Command.ChangeSeries || inner instanceof Command.RestoreSeries;
        return !(outcome instanceof Outcome.Deferred)
                && !Outcome.Rejected.isDenial(outcome)
                && !(isOfSeries && outcome instanceof Outcome.Rejected);
    }

    private Outcome execute(Command command) {
        delta.names().limitComparisons(command instanceof Command.Push || command instanceof Command.PushGroups);
        return command.match(this);
    }

    @Override
    public Outcome request(Command.Request request) {
        client = Permissions.of(delta.rules().document(), request.userNames()).with(delta.matching());
        userNames = request.userNames();
        idempotencyKey = request.idempotencyKey();
        Optional<String> denial = request.command().match(new AccessCheck(client, delta.work()));
        return denial.isPresent() ? Outcome.Rejected.denied(denial.get()) : execute(request.command());
    }

    @Override
    public Outcome keyedPush(Command.KeyedPush keyed) {
        idempotencyKey = delta.format().takesOperatorKeys() ? Optional.of(keyed.idempotencyKey()) : Optional.empty();
        return execute(keyed.push());
    }

    @Override
    public Outcome push(Command.Push push) {
        Supplier<Outcome> asPush = () -> pushes.one(push, idempotencyKey, sequence);
        return push.imported().isEmpty()
                ? asPush.get()
                : new ImportExecutor(delta, history, push, timeNanos).apply(asPush, sequence);
    }

    @Override
    public Outcome pushGroups(Command.PushGroups command) {
        Outcome outcome = pushes.all(command.pushes(), idempotencyKey, sequence + 1);
        // The order of the pushes in a command also decides which came first, so each has its own number.
        sequence += outcome instanceof Outcome.Rejected rejected
                ? rejected.position() + 1
                : command.pushes().size();
        return outcome;
    }

    @Override
    public Outcome recordFailure(Command.RecordFailure failure) {
        pushes.fail(failure, sequence);
        return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0);
    }

    @Override
    public Outcome noteRefusal(Command.NoteRefusal refusal) {
        new RunRecorder(delta, history, timeNanos).refused(refusal, userNames);
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome ping(Command.Ping ping) {
        return new PingExecutor(delta, history, ping, sequence, timeNanos).apply(userNames);
    }

    @Override
    public Outcome export(Command.Export export) {
        return ExportExecutor.apply(delta, history, export, sequence, timeNanos);
    }

    @Override
    public Outcome delete(Command.Delete delete) {
        return deletions.one(delete.key(), client, sequence);
    }

    @Override
    public Outcome deleteMatching(Command.DeleteMatching delete) {
        return deletions.matching(delete, client, sequence);
    }

    @Override
    public Outcome deleteGroups(Command.DeleteGroups delete) {
        return deletions.byKeys(delete, client, sequence);
    }

    @Override
    public Outcome wipe(Command.Wipe wipe) {
        return deletions.wipe(sequence);
    }

    @Override
    public Outcome expire(Command.Expire expire) {
        return deletions.expire(expire, sequence);
    }

    @Override
    public Outcome restore(Command.Restore restore) {
        Outcome outcome = restores.apply(restore, client, sequence + 1);
        sequence += Outcome.Rejected.isDenial(outcome) ? 0 : restore.keys().size();
        return outcome;
    }

    @Override
    public Outcome changeSeries(Command.ChangeSeries change) {
        return new SeriesExecutor(delta, history, change.key(), sequence, timeNanos).apply(change);
    }

    @Override
    public Outcome restoreSeries(Command.RestoreSeries restore) {
        return new SeriesRestoreExecutor(delta, history, restore, sequence, timeNanos).apply();
    }

    @Override
    public Outcome setRules(Command.SetRules change) {
        return rules.set(change.rules(), sequence);
    }

    @Override
    public Outcome resume(Command.Resume resume) {
        Backlog backlog = delta.backlog();
        if (resume.id() == Command.Resume.TRASH) {
            history.shrinkTrash();
            return Outcome.ACCEPTED;
        }
        return backlog.deletion(resume.id())
                .map(deletions::resume)
                .or(() -> backlog.rules()
                        .filter(change -> change.id() == resume.id())
                        .map(rules::resume))
                .or(() -> backlog.result(resume.id()).map(Backlog.Result::outcome))
                .orElseGet(Outcome.Forgotten::new);
    }
}
