package dev.quorumgate.state.apply;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.view.EntryWorkMeter;
import java.util.Optional;

/**
 * Checks that a client has the permission that a command requires. Each method returns the denial message, or empty if
 * the command is allowed. The keys of a multi-group deletion or a restore are checked later, as they are processed,
 * because the command may pause before it reaches them.
 */
record AccessCheck(Permissions client, EntryWorkMeter work) implements Command.Cases<Optional<String>> {
    @Override
    public Optional<String> push(Command.Push push) {
        return client.denial(Permission.PUSH, push.key());
    }

    @Override
    public Optional<String> pushGroups(Command.PushGroups pushes) {
        Optional<String> denial = Optional.empty();
        for (int i = 0; i < pushes.pushes().size() && denial.isEmpty(); i++) {
            if (i > 0) {
                work.beginFurtherGroup();
            }
            denial = push(pushes.pushes().get(i));
        }
        return denial;
    }

    @Override
    public Optional<String> recordFailure(Command.RecordFailure failure) {
        return client.denial(Permission.PUSH, failure.key());
    }

    @Override
    public Optional<String> noteRefusal(Command.NoteRefusal refusal) {
        return client.denial(Permission.PUSH, refusal.key());
    }

    @Override
    public Optional<String> ping(Command.Ping ping) {
        return client.denial(Permission.PUSH, ping.key());
    }

    @Override
    public Optional<String> export(Command.Export export) {
        return client.denial(Permission.PUSH, export.key());
    }

    @Override
    public Optional<String> delete(Command.Delete delete) {
        return client.denial(Permission.DELETE, delete.key());
    }

    @Override
    public Optional<String> deleteMatching(Command.DeleteMatching delete) {
        return client.denialForAny(Permission.DELETE);
    }

    @Override
    public Optional<String> deleteGroups(Command.DeleteGroups delete) {
        return Optional.empty();
    }

    @Override
    public Optional<String> wipe(Command.Wipe wipe) {
        return client.denialForAll(Permission.ADMIN);
    }

    @Override
    public Optional<String> restore(Command.Restore restore) {
        return Optional.empty();
    }

    @Override
    public Optional<String> changeSeries(Command.ChangeSeries change) {
        return change.action() == Command.SeriesAction.DELETE
                ? client.denial(Permission.DELETE, change.key())
                : Optional.of("only the leader expires, merges and recounts series");
    }

    @Override
    public Optional<String> restoreSeries(Command.RestoreSeries restore) {
        return client.denial(Permission.DELETE, restore.key());
    }

    @Override
    public Optional<String> keyedPush(Command.KeyedPush keyed) {
        return push(keyed.push());
    }

    @Override
    public Optional<String> setRules(Command.SetRules change) {
        return Optional.of("only the admin port changes rules");
    }

    @Override
    public Optional<String> expire(Command.Expire expire) {
        return Optional.of("only the leader expires groups");
    }

    @Override
    public Optional<String> request(Command.Request request) {
        return Optional.of("a request cannot contain another one");
    }

    /** Allows any client to resume an operation, because it was authorized when it started. */
    @Override
    public Optional<String> resume(Command.Resume resume) {
        return Optional.empty();
    }
}
