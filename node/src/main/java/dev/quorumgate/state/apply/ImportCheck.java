package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether an imported push changes its group. The later event wins: the push to the other gateway, or a push or deletion here. */
final class ImportCheck {
    private final GroupsDelta delta;
    private final HistoryDelta history;
    private final @Nullable Group group;

    /** @param key of the group that the import would change */
    ImportCheck(GroupsDelta delta, HistoryDelta history, GroupingKey key) {
        this.delta = delta;
        this.history = history;
        this.group = delta.group(key);
    }

    /** Returns why the import has no effect, or what it does to totals; empty if it is simply stored. */
    Optional<Hint> effectOf(Command.Push push, Command.Times times) {
        boolean isPushedSince = group != null && group.pushTimeNanos() > times.pushedAtNanos();
        if (!delta.work().isBounded()) { // the earlier formats have no other reason
            return isPushedSince ? Optional.of(new Hint.PushedSince()) : Optional.empty();
        }
        if (group != null && isSame(group, push, times)) {
            return Optional.of(new Hint.Unchanged());
        }
        boolean isDeleted = history.deletedAtNanos(push.key()) > times.pushedAtNanos() && !times.undoesDeletion();
        if (hasOwnTotals(push.key())) {
            return Optional.of(effectOnTotals(push.key(), times, isPushedSince, isDeleted));
        }
        if (isPushedSince) {
            return Optional.of(new Hint.PushedSince());
        }
        return isDeleted && (group == null || !group.wasPushed())
                ? Optional.of(new Hint.DeletedSince())
                : Optional.empty();
    }

    /** Returns whether the group has counts that do not come from the last import. */
    private boolean hasOwnTotals(GroupingKey key) {
        long imported = history.importOf(key).sequence();
        return group != null
                && group.families().size() > 0
                && (imported == 0 || group.pushSequence() != imported)
                && delta.tooLong(key).isEmpty()
                && delta.rules().document().aggregationOf(key, delta.matching()).isPresent();
    }

    private Hint effectOnTotals(GroupingKey key, Command.Times times, boolean isPushedSince, boolean isDeleted) {
        if (isDeleted) {
            return new Hint.DeletedSince();
        }
        boolean isImported = history.importOf(key).sequence() != 0;
        if (isImported && (isPushedSince || times.addsToTotals())) {
            return Hint.OwnTotals.IMPORTED_BEFORE;
        }
        if (times.addsToTotals()) {
            return Hint.OwnTotals.ADDED_TO;
        }
        return isPushedSince ? Hint.OwnTotals.KEPT : Hint.OwnTotals.REPLACED;
    }

    /** The times alone are not enough, because an earlier import may have lacked a part of the metrics. */
    private boolean isSame(Group stored, Command.Push push, Command.Times times) {
        List<MetricFamily> pushed =
                push.families().stream().filter(each -> each.metricCount() > 0).toList();
        if (stored.isExpired()
                || stored.pushTimeNanos() != times.pushedAtNanos()
                || stored.failure().timeNanos() < times.failedAtNanos()
                || stored.families().size() != pushed.size()) {
            return false;
        }
        delta.work().spendExcused(pushed.size(), stored.families().workToUnpack());
        pushed.forEach(family -> delta.work().spendExcused(0, family.byteCount()));
        return stored.families().all().stream()
                .map(GroupFamily::family)
                .toList()
                .equals(pushed);
    }
}
