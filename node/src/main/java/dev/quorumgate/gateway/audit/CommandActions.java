package dev.quorumgate.gateway.audit;

import dev.quorumgate.gateway.audit.AuditLog.Action;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Maps each command to its audit log action, or to empty if the command is not audited. */
enum CommandActions implements Command.Cases<Optional<Action>> {
    INSTANCE;

    private static final int NAMED_MAX = 3;

    @Override
    public Optional<Action> push(Command.Push push) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> pushGroups(Command.PushGroups pushes) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> recordFailure(Command.RecordFailure failure) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> noteRefusal(Command.NoteRefusal refusal) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> ping(Command.Ping ping) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> export(Command.Export export) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> delete(Command.Delete delete) {
        return action("delete", List.of(delete.key()));
    }

    @Override
    public Optional<Action> deleteMatching(Command.DeleteMatching delete) {
        return Optional.of(new Action("delete", "matching " + delete.selector()));
    }

    @Override
    public Optional<Action> deleteGroups(Command.DeleteGroups delete) {
        return switch (delete.purpose()) {
            case DELETE -> action("delete", delete.keys());
            case RETIRE -> action("retire", delete.keys());
            case FORGET -> Optional.empty();
        };
    }

    @Override
    public Optional<Action> wipe(Command.Wipe wipe) {
        return Optional.of(new Action("wipe", "all groups"));
    }

    @Override
    public Optional<Action> restore(Command.Restore restore) {
        return action("restore", restore.keys());
    }

    @Override
    public Optional<Action> changeSeries(Command.ChangeSeries change) {
        List<String> names =
                change.series().stream().map(MetricFamily::name).distinct().toList();
        String action = change.action().name().toLowerCase(Locale.ROOT) + "-series";
        return Optional.of(new Action(action, named(names) + " in " + change.key()));
    }

    @Override
    public Optional<Action> restoreSeries(Command.RestoreSeries restore) {
        return Optional.of(new Action("restore-series", "deletion " + restore.deletion() + " in " + restore.key()));
    }

    @Override
    public Optional<Action> keyedPush(Command.KeyedPush keyed) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> setRules(Command.SetRules change) {
        return Optional.of(new Action("rules", change.rules().text()));
    }

    @Override
    public Optional<Action> expire(Command.Expire expire) {
        return action("expire", expire.keys());
    }

    @Override
    public Optional<Action> resume(Command.Resume resume) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> request(Command.Request request) {
        return request.command().match(this);
    }

    private static Optional<Action> action(String name, List<GroupingKey> keys) {
        return keys.isEmpty() ? Optional.empty() : Optional.of(new Action(name, named(keys)));
    }

    private static String named(List<?> all) {
        return all.stream().limit(NAMED_MAX).map(Object::toString).collect(Collectors.joining(" "))
                + (all.size() > NAMED_MAX ? " and others" : "");
    }
}
