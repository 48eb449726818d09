package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.exports.ExportExecutor;
import dev.quorumgate.state.restore.BackupImportExecutor;
import dev.quorumgate.state.restore.Format8Restore;
import dev.quorumgate.state.restore.Format8SeriesRestore;
import dev.quorumgate.state.restore.UndoExecutor;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Backlog;
import java.util.Optional;
import java.util.UUID;

/** Dispatches a command to the executor for its type. */
record CommandDispatcher(EntryContext entry, Caller caller) implements Command.Cases<Outcome> {
    static Outcome execute(EntryContext entry, Caller caller, Command command) {
        entry.groups()
                .names()
                .limitComparisons(command instanceof Command.Push || command instanceof Command.PushGroups);
        return command.match(new CommandDispatcher(entry, caller));
    }

    @Override
    public Outcome request(Command.Request request) {
        Permissions permissions = Permissions.of(entry.groups().rules().document(), request.userNames())
                .with(entry.groups().matching());
        Caller client = new Caller(caller.sequence(), permissions, request.userNames(), request.idempotencyKey());
        Optional<String> denial = request.command().match(new AccessCheck(permissions, entry.work()));
        return denial.isPresent() ? Outcome.Rejected.denied(denial.get()) : execute(entry, client, request.command());
    }

    @Override
    public Outcome keyedPush(Command.KeyedPush keyed) {
        Optional<UUID> key =
                entry.format().takesOperatorKeys() ? Optional.of(keyed.idempotencyKey()) : Optional.empty();
        return execute(entry, caller.withKey(key), keyed.push());
    }

    @Override
    public Outcome push(Command.Push push) {
        if (push.imported().flatMap(Command.Times::saved).isPresent()) {
            return new BackupImportExecutor(entry, caller, push).apply();
        }
        return push.imported().isEmpty()
                ? new PushExecutor(entry, caller).one(push)
                : new ImportExecutor(entry, caller, push).apply();
    }

    @Override
    public Outcome pushGroups(Command.PushGroups command) {
        return new PushExecutor(entry, caller).several(command.pushes());
    }

    @Override
    public Outcome recordFailure(Command.RecordFailure failure) {
        new PushExecutor(entry, caller).fail(failure, caller.sequence());
        return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0);
    }

    @Override
    public Outcome noteRefusal(Command.NoteRefusal note) {
        Run refusal = Run.ofPush(Run.Kind.REFUSED, entry.timeNanos(), 0, note.reason(), note.source());
        entry.runs().refused(entry.totals().targetOf(note.key()), refusal, caller.userNames());
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome ping(Command.Ping ping) {
        return new PingExecutor(entry, caller, ping).apply();
    }

    @Override
    public Outcome export(Command.Export export) {
        return ExportExecutor.apply(entry, caller, export);
    }

    @Override
    public Outcome delete(Command.Delete delete) {
        return new DeletionExecutor(entry, caller).one(delete.key());
    }

    @Override
    public Outcome deleteMatching(Command.DeleteMatching delete) {
        return new DeletionExecutor(entry, caller).matching(delete);
    }

    @Override
    public Outcome deleteGroups(Command.DeleteGroups delete) {
        return new DeletionExecutor(entry, caller).byKeys(delete);
    }

    @Override
    public Outcome wipe(Command.Wipe wipe) {
        return new DeletionExecutor(entry, caller).wipe();
    }

    @Override
    public Outcome expire(Command.Expire expire) {
        return new DeletionExecutor(entry, caller).expire(expire);
    }

    @Override
    public Outcome restore(Command.Restore restore) {
        return entry.format().mergesOnUndo()
                ? new UndoExecutor(entry, caller).groups(restore)
                : new Format8Restore(entry, caller, restore).apply();
    }

    @Override
    public Outcome changeSeries(Command.ChangeSeries change) {
        return new SeriesExecutor(entry, caller, change.key()).apply(change);
    }

    @Override
    public Outcome restoreSeries(Command.RestoreSeries restore) {
        return entry.format().mergesOnUndo()
                ? new UndoExecutor(entry, caller).series(restore)
                : new Format8SeriesRestore(entry, caller, restore).apply();
    }

    @Override
    public Outcome setRules(Command.SetRules change) {
        return new RulesExecutor(entry).set(change, caller.sequence());
    }

    @Override
    public Outcome resume(Command.Resume resume) {
        if (resume.id() == Command.Resume.TRASH) {
            entry.trash().continueShrinking();
            return Outcome.ACCEPTED;
        }
        Backlog backlog = entry.groups().backlog();
        return backlog.deletion(resume.id())
                .map(new DeletionExecutor(entry, caller)::resume)
                .or(() -> backlog.rules()
                        .filter(change -> change.id() == resume.id())
                        .map(new RulesExecutor(entry)::resume))
                .or(() -> backlog.result(resume.id()).map(Backlog.Result::outcome))
                .orElseGet(Outcome.Forgotten::new);
    }
}
