package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.EntryWorkLimiter;
import java.util.Optional;

/**
 * Checks that a client has the permission that a command requires. Each method returns the denial message, or empty if
 * the command is allowed. The keys of a multi-group deletion or a restore are checked later, as they are processed,
 * because the command may pause before it reaches them.
 */
record AccessCheck(Permissions permissions, EntryWorkLimiter work) implements Command.Visitor<Optional<String>> {
    @Override
    public Optional<String> visitPush(Command.Push push) {
        return permissions.checkForGroup(Permission.PUSH, push.key());
    }

    @Override
    public Optional<String> visitPushGroups(Command.PushGroups pushes) {
        Optional<String> denial = Optional.empty();
        for (int i = 0; i < pushes.pushes().size() && denial.isEmpty(); i++) {
            if (i > 0) {
                work.beginNextAtomicGroup();
            }
            denial = visitPush(pushes.pushes().get(i));
        }
        return denial;
    }

    @Override
    public Optional<String> visitRecordFailure(Command.RecordFailure failure) {
        return permissions.checkForGroup(Permission.PUSH, failure.key());
    }

    @Override
    public Optional<String> visitRecordRefusal(Command.RecordRefusal refusal) {
        return permissions.checkForGroup(Permission.PUSH, refusal.key());
    }

    @Override
    public Optional<String> visitPing(Command.Ping ping) {
        return permissions.checkForGroup(Permission.PUSH, ping.key());
    }

    @Override
    public Optional<String> visitExport(Command.Export export) {
        return permissions.checkForGroup(Permission.PUSH, export.key());
    }

    @Override
    public Optional<String> visitDelete(Command.Delete delete) {
        return permissions.checkForGroup(Permission.DELETE, delete.key());
    }

    @Override
    public Optional<String> visitDeleteMatching(Command.DeleteMatching delete) {
        return permissions.checkForAnyGroup(Permission.DELETE);
    }

    @Override
    public Optional<String> visitDeleteGroups(Command.DeleteGroups delete) {
        return Optional.empty();
    }

    @Override
    public Optional<String> visitWipe(Command.Wipe wipe) {
        return permissions.checkForAllGroups(Permission.ADMIN);
    }

    @Override
    public Optional<String> visitRestore(Command.Restore restore) {
        return Optional.empty();
    }

    @Override
    public Optional<String> visitChangeSeries(Command.ChangeSeries change) {
        return change.action() == Command.SeriesAction.DELETE
                ? permissions.checkForGroup(Permission.DELETE, change.key())
                : Optional.of("only the leader expires, merges and recounts series");
    }

    @Override
    public Optional<String> visitRestoreSeries(Command.RestoreSeries restore) {
        return permissions.checkForGroup(Permission.DELETE, restore.key());
    }

    @Override
    public Optional<String> visitKeyedPush(Command.KeyedPush keyed) {
        return visitPush(keyed.push());
    }

    @Override
    public Optional<String> visitSetRules(Command.SetRules change) {
        return Optional.of("only the admin port changes rules");
    }

    @Override
    public Optional<String> visitExpire(Command.Expire expire) {
        return Optional.of("only the leader expires groups");
    }

    @Override
    public Optional<String> visitRequest(Command.Request request) {
        return Optional.of("a request cannot contain another one");
    }

    /** Allows any client to resume an operation, because it was authorized when it started. */
    @Override
    public Optional<String> visitResume(Command.Resume resume) {
        return Optional.empty();
    }

    @Override
    public Optional<String> visitSetPauses(Command.SetPauses pauses) {
        return pauses.checks().isEmpty()
                ? permissions.checkForJob(Permission.DELETE, pauses.job())
                : pauses.checks().stream()
                        .flatMap(check -> permissions.checkForGroup(Permission.DELETE, check.group()).stream())
                        .findFirst();
    }
}
