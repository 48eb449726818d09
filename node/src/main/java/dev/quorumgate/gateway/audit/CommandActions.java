package dev.quorumgate.gateway.audit;

import dev.quorumgate.common.text.Quantities;
import dev.quorumgate.gateway.audit.AuditLog.Action;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Maps each command to its audit log action, or to empty if the command is not audited. */
enum CommandActions implements Command.Visitor<Optional<Action>> {
    INSTANCE;

    private static final int LISTED_ITEMS_MAX = 3;

    @Override
    public Optional<Action> visitPush(Command.Push push) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitPushGroups(Command.PushGroups pushes) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitRecordFailure(Command.RecordFailure failure) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitRecordRefusal(Command.RecordRefusal refusal) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitPing(Command.Ping ping) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitExport(Command.Export export) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitDelete(Command.Delete delete) {
        return buildAction("delete", List.of(delete.key()));
    }

    @Override
    public Optional<Action> visitDeleteMatching(Command.DeleteMatching delete) {
        return Optional.of(new Action("delete", "matching " + delete.selector()));
    }

    @Override
    public Optional<Action> visitDeleteGroups(Command.DeleteGroups delete) {
        return switch (delete.purpose()) {
            case DELETE -> buildAction("delete", delete.keys());
            case RETIRE -> buildAction("retire", delete.keys());
            case FORGET -> Optional.empty();
        };
    }

    @Override
    public Optional<Action> visitWipe(Command.Wipe wipe) {
        return Optional.of(new Action("wipe", "all groups"));
    }

    @Override
    public Optional<Action> visitRestore(Command.Restore restore) {
        return buildAction("restore", restore.keys());
    }

    @Override
    public Optional<Action> visitChangeSeries(Command.ChangeSeries change) {
        List<String> names =
                change.series().stream().map(MetricFamily::name).distinct().toList();
        String action = change.action().name().toLowerCase(Locale.ROOT) + "-series";
        return Optional.of(new Action(action, formatTruncatedList(names) + " in " + change.key()));
    }

    @Override
    public Optional<Action> visitRestoreSeries(Command.RestoreSeries restore) {
        return Optional.of(new Action("restore-series", "deletion " + restore.deletionId() + " in " + restore.key()));
    }

    @Override
    public Optional<Action> visitKeyedPush(Command.KeyedPush keyed) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitSetRules(Command.SetRules change) {
        return Optional.of(new Action("rules", change.rules().text()));
    }

    @Override
    public Optional<Action> visitExpire(Command.Expire expire) {
        return buildAction("expire", expire.keys());
    }

    @Override
    public Optional<Action> visitResume(Command.Resume resume) {
        return Optional.empty();
    }

    @Override
    public Optional<Action> visitRequest(Command.Request request) {
        return request.command().accept(this);
    }

    private static Optional<Action> buildAction(String name, List<GroupingKey> keys) {
        return keys.isEmpty() ? Optional.empty() : Optional.of(new Action(name, formatTruncatedList(keys)));
    }

    private static String formatTruncatedList(List<?> items) {
        return items.stream().limit(LISTED_ITEMS_MAX).map(Object::toString).collect(Collectors.joining(" "))
                + (items.size() > LISTED_ITEMS_MAX ? " and others" : "");
    }

    @Override
    public Optional<Action> visitSetPauses(Command.SetPauses pauses) {
        String subject = pauses.checks().isEmpty()
                ? "job " + pauses.job()
                : formatTruncatedList(
                        pauses.checks().stream().map(Command.PausedCheck::key).toList());
        return Optional.of(
                pauses.duration().isZero()
                        ? new Action("resume", subject)
                        : new Action("pause", subject + " for " + Quantities.formatShortDuration(pauses.duration())));
    }
}
