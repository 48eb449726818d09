package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.exports.ExportExecutor;
import dev.quorumgate.state.restore.BackupImportExecutor;
import dev.quorumgate.state.restore.LogFormat8GroupRestorer;
import dev.quorumgate.state.restore.LogFormat8SeriesRestorer;
import dev.quorumgate.state.restore.UndoExecutor;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.view.Backlog;
import java.util.Optional;
import java.util.UUID;

/** Dispatches a command to the executor for its type. */
record CommandDispatcher(EntryContext entry, Caller caller) implements Command.Visitor<Outcome> {
    static Outcome execute(EntryContext entry, Caller caller, Command command) {
        entry.groups()
                .nameIndex()
                .limitComparisons(command instanceof Command.Push || command instanceof Command.PushGroups);
        return command.accept(new CommandDispatcher(entry, caller));
    }

    @Override
    public Outcome visitRequest(Command.Request request) {
        Rules rules = entry.groups().rules().document();
        Permissions permissions = (entry.format().supportsAnonymousGrants()
                        ? Permissions.of(rules, request.userNames())
                        : Permissions.ofUser(rules, request.userNames()))
                .with(entry.groups().matcher());
        Caller client = new Caller(caller.sequence(), permissions, request.userNames(), request.idempotencyKey());
        Optional<String> denial = request.command().accept(new AccessCheck(permissions, entry.workMeter()));
        return denial.isPresent()
                ? Outcome.Rejected.permissionDenied(denial.get())
                : execute(entry, client, request.command());
    }

    @Override
    public Outcome visitKeyedPush(Command.KeyedPush keyed) {
        Optional<UUID> key =
                entry.format().supportsAdminIdempotencyKeys() ? Optional.of(keyed.idempotencyKey()) : Optional.empty();
        return execute(entry, caller.withIdempotencyKey(key), keyed.push());
    }

    @Override
    public Outcome visitPush(Command.Push push) {
        if (push.imported().flatMap(Command.ImportMetadata::backupState).isPresent()) {
            return new BackupImportExecutor(entry, caller, push).apply();
        }
        return push.imported().isEmpty()
                ? new PushExecutor(entry, caller).applyPush(push)
                : new ImportExecutor(entry, caller, push).apply();
    }

    @Override
    public Outcome visitPushGroups(Command.PushGroups command) {
        return new PushExecutor(entry, caller).applyMultiPush(command.pushes());
    }

    @Override
    public Outcome visitRecordFailure(Command.RecordFailure failure) {
        new PushExecutor(entry, caller).recordFailure(failure, caller.sequence());
        return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, failure.reason(), 0);
    }

    @Override
    public Outcome visitRecordRefusal(Command.RecordRefusal note) {
        Run refusal = Run.ofPush(
                Run.Kind.REFUSED,
                entry.timeNanos(),
                0,
                entry.format().toStored(note.reason()).stored(),
                note.source());
        entry.runRecorder().recordRefusal(entry.totals().resolveTargetKey(note.key()), refusal, caller.userNames());
        return Outcome.ACCEPTED;
    }

    @Override
    public Outcome visitPing(Command.Ping ping) {
        return new PingExecutor(entry, caller, ping).apply();
    }

    @Override
    public Outcome visitExport(Command.Export export) {
        return ExportExecutor.apply(entry, caller, export);
    }

    @Override
    public Outcome visitDelete(Command.Delete delete) {
        return new DeletionExecutor(entry, caller).deleteGroup(delete.key());
    }

    @Override
    public Outcome visitDeleteMatching(Command.DeleteMatching delete) {
        return new DeletionExecutor(entry, caller).deleteMatching(delete);
    }

    @Override
    public Outcome visitDeleteGroups(Command.DeleteGroups delete) {
        return new DeletionExecutor(entry, caller).deleteByKeys(delete);
    }

    @Override
    public Outcome visitWipe(Command.Wipe wipe) {
        return new DeletionExecutor(entry, caller).wipe();
    }

    @Override
    public Outcome visitExpire(Command.Expire expire) {
        return new DeletionExecutor(entry, caller).expire(expire);
    }

    @Override
    public Outcome visitRestore(Command.Restore restore) {
        return entry.format().mergesOnUndo()
                ? new UndoExecutor(entry, caller).restoreGroups(restore)
                : new LogFormat8GroupRestorer(entry, caller, restore).apply();
    }

    @Override
    public Outcome visitChangeSeries(Command.ChangeSeries change) {
        return new SeriesChangeExecutor(entry, caller, change.key()).apply(change);
    }

    @Override
    public Outcome visitRestoreSeries(Command.RestoreSeries restore) {
        return entry.format().mergesOnUndo()
                ? new UndoExecutor(entry, caller).restoreSeries(restore)
                : new LogFormat8SeriesRestorer(entry, caller, restore).apply();
    }

    @Override
    public Outcome visitSetRules(Command.SetRules change) {
        return new RulesExecutor(entry).setRules(change, caller.sequence());
    }

    @Override
    public Outcome visitResume(Command.Resume resume) {
        if (resume.id() == Command.Resume.TRASH) {
            entry.trash().continueShrinking();
            return Outcome.ACCEPTED;
        }
        Backlog backlog = entry.groups().backlog();
        return backlog.findDeletion(resume.id())
                .map(new DeletionExecutor(entry, caller)::resume)
                .or(() -> backlog.rules()
                        .filter(change -> change.id() == resume.id())
                        .map(new RulesExecutor(entry)::resume))
                .or(() -> backlog.findResult(resume.id()).map(Backlog.Result::toOutcome))
                .orElseGet(Outcome.RetryTooLate::new);
    }

    @Override
    public Outcome visitSetPauses(Command.SetPauses pauses) {
        return new PauseExecutor(entry, pauses).apply();
    }
}
