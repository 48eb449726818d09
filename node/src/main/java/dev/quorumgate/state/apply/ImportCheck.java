package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.ImportedKeys;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Decides whether an imported push changes its group. The later event wins: the push to the other gateway, or a push or deletion here. */
final class ImportCheck {
    private final GroupsDelta delta;
    private final HistoryDelta history;

    ImportCheck(GroupsDelta delta, HistoryDelta history) {
        this.delta = delta;
        this.history = history;
    }

    /**
     * Returns why the import has no effect, or what it does to totals; empty if it is simply stored.
     *
     * @param keyOfTotals the group to which pushes with its key are added; empty if they are not added up
     */
    Optional<Hint> effectOf(Command.Push push, Command.Times times, Optional<GroupingKey> keyOfTotals) {
        Group group = delta.group(push.key());
        boolean isPushedSince = group != null && group.pushTimeNanos() > times.pushedAtNanos();
        if (!delta.work().isBounded()) { // the earlier formats have no other reason
            return isPushedSince ? Optional.of(new Hint.PushedSince()) : Optional.empty();
        }
        if (group != null && isSame(group, push, times)) {
            return Optional.of(new Hint.Unchanged());
        }
        boolean isDeleted = history.deletedAtNanos(push.key()) > times.pushedAtNanos() && !times.undoesDeletion();
        if (keyOfTotals.isPresent() && meetsTotals(push.key(), keyOfTotals.get(), times)) {
            return Optional.of(isDeleted ? new Hint.DeletedSince() : effectOnTotals(push.key(), group, times));
        }
        if (isPushedSince) {
            return Optional.of(new Hint.PushedSince());
        }
        return isDeleted && (group == null || !group.wasPushed())
                ? Optional.of(new Hint.DeletedSince())
                : Optional.empty();
    }

    /** Returns whether the imported counts are, or are to be, mixed with others. */
    private boolean meetsTotals(GroupingKey key, GroupingKey keyOfTotals, Command.Times times) {
        Group group = delta.group(key);
        long imported = history.importOf(key).sequence();
        if (!keyOfTotals.equals(key) && (times.addsToTotals() || imported == ImportedKeys.Entry.ADDED)) {
            return true;
        }
        return group != null && group.wasPushed() && (imported == 0 || group.pushSequence() != imported);
    }

    private Hint effectOnTotals(GroupingKey key, @Nullable Group group, Command.Times times) {
        boolean isImported = history.importOf(key).sequence() != 0;
        if (times.addsToTotals()) {
            return isImported ? Hint.OwnTotals.IMPORTED_BEFORE : Hint.OwnTotals.ADDED_TO;
        }
        if (group != null && group.pushTimeNanos() <= times.pushedAtNanos()) {
            return Hint.OwnTotals.REPLACED;
        }
        return isImported ? Hint.OwnTotals.IMPORTED_BEFORE : Hint.OwnTotals.KEPT;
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
        pushed.forEach(family -> delta.work().spendExcused(0, family.byteCount()));
        return group.families().all().stream().map(GroupFamily::family).toList().equals(pushed);
    }
}
