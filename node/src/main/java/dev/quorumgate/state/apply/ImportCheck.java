package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Optional;

/** Decides whether an imported push changes its group. The later event wins: the push to the other gateway, or a push or deletion here. */
final class ImportCheck {
    private final GroupsDelta delta;
    private final HistoryDelta history;

    ImportCheck(GroupsDelta delta, HistoryDelta history) {
        this.delta = delta;
        this.history = history;
    }

    /** Returns why the import has no effect; empty if it is to be stored. */
    Optional<Hint> reasonToSkip(Command.Push push, Command.Times times) {
        Group group = delta.group(push.key());
        if (group != null && group.pushTimeNanos() > times.pushedAtNanos()) {
            return Optional.of(new Hint.PushedSince());
        }
        if (!delta.work().isBounded()) {
            return Optional.empty(); // the earlier formats have no other reason
        }
        if (group != null && isSame(group, push, times)) {
            return Optional.of(new Hint.Unchanged());
        }
        boolean isDeleted =
                (group == null || !group.wasPushed()) && history.deletedAtNanos(push.key()) > times.pushedAtNanos();
        return isDeleted && !times.undoesDeletion() ? Optional.of(new Hint.DeletedSince()) : Optional.empty();
    }

    /** The times alone are not enough, because an earlier import may have lacked a part of the metrics. */
    private boolean isSame(Group group, Command.Push push, Command.Times times) {
        List<MetricFamily> pushed =
                push.families().stream().filter(each -> each.metricCount() > 0).toList();
        if (group.isExpired()
                || group.pushTimeNanos() != times.pushedAtNanos()
                || group.failure().timeNanos() < times.failedAtNanos()
                || group.families().size() != pushed.size()) {
            return false;
        }
        delta.work().spendExcused(pushed.size(), group.families().workToUnpack());
        pushed.forEach(family -> delta.work().spendExcused(0, family.metrics().length));
        return group.families().all().stream().map(GroupFamily::family).toList().equals(pushed);
    }
}
