package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import java.util.List;
import java.util.Optional;

/** The rights that each command needs. A result is the text of the refusal; empty if the command is allowed. */
record AccessCheck(Permissions client) implements Command.Cases<Optional<String>> {
    @Override
    public Optional<String> push(Command.Push push) {
        return client.denial(Right.PUSH, push.key());
    }

    @Override
    public Optional<String> pushGroups(Command.PushGroups pushes) {
        return each(Right.PUSH, pushes.pushes().stream().map(Command.Push::key).toList());
    }

    @Override
    public Optional<String> recordFailure(Command.RecordFailure failure) {
        return client.denial(Right.PUSH, failure.key());
    }

    @Override
    public Optional<String> delete(Command.Delete delete) {
        return client.denial(Right.DELETE, delete.key());
    }

    @Override
    public Optional<String> deleteMatching(Command.DeleteMatching delete) {
        return client.denialForAny(Right.DELETE);
    }

    @Override
    public Optional<String> deleteGroups(Command.DeleteGroups delete) {
        return each(Right.DELETE, delete.keys());
    }

    @Override
    public Optional<String> wipe(Command.Wipe wipe) {
        return client.denialForAll(Right.ADMIN);
    }

    @Override
    public Optional<String> restore(Command.Restore restore) {
        return each(Right.DELETE, restore.keys());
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

    private Optional<String> each(Right right, List<GroupingKey> keys) {
        return keys.stream().flatMap(key -> client.denial(right, key).stream()).findFirst();
    }
}
