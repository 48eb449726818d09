package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Restores deleted series from the trash as in log formats 7 and 8, which add them to any existing total. Single-use.
 */
public final class Format8SeriesRestore {
    // The chunk size limits for restoring series into a family that the group already has.
    private static final int SERIES_MAX = 256;
    private static final int BYTES_MAX = 64 << 10;

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Totals totals;
    private final Command.RestoreSeries command;

    /**
     * The key of the target group. The group may have been renamed since the deletion, or may need renaming to hold the
     * series.
     */
    private GroupingKey key;

    private long restored;
    private long skipped;

    public Format8SeriesRestore(EntryContext entry, Caller caller, Command.RestoreSeries command) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.command = command;
        this.key = delta.presentKey(command.key());
    }

    public Outcome apply() {
        DeletedGroup deleted = entry.trash().series(command.key(), command.deletion());
        if (deleted == null) {
            return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, "the series are no longer in the trash", 0);
        }
        if (!hasGroup()) {
            return UndoExecutor.NO_GROUP.ofPushAt(0);
        }
        GroupFamilies left = deleted.group().families();
        Deque<String> names = new ArrayDeque<>(left.names());
        while (!names.isEmpty() && !entry.work().hasUsed(EntryWorkMeter.SLICE_STEPS)) {
            GroupFamily family = Objects.requireNonNull(left.get(names.element()));
            GroupFamily present = successorOf(family);
            SeriesTree series = totals.seriesOf(family);
            SeriesTree some =
                    present == null || isReplaced(family, present) ? series : series.first(SERIES_MAX, BYTES_MAX);
            GroupingKey fitting = totals.fitKey(key, List.of(family.with(some).family()));
            if (!fitting.equals(key)) {
                key = fitting;
                present = successorOf(family);
            }
            Refusal refusal = hasGroup() ? restore(family.with(some), present) : UndoExecutor.NO_GROUP;
            if (refusal != null) {
                return refusal.ofPushAt(0);
            }
            entry.work().spendExcused(0, left.workToUnpack());
            left = some.size() == series.size()
                    ? left.with(List.of(), List.of(names.remove()))
                    : left.with(List.of(family.with(series.without(some, totals::spend))), List.of());
        }
        if (names.isEmpty()) {
            entry.trash().remove(deleted);
            return outcome();
        }
        entry.trash().reduce(deleted.with(left));
        return new Outcome.Unfinished(command.deletion(), 0, outcome());
    }

    private boolean hasGroup() {
        return delta.groupOrEmpty(key, 0).wasPushed();
    }

    private Outcome outcome() {
        return new Outcome.SeriesChanged(command.deletion(), restored, skipped);
    }

    private Optional<Aggregation> aggregation() {
        return delta.aggregationOfTotals(key);
    }

    /**
     * Returns the stored family with the deleted family's name. Returns null if there is none, or if it is an older
     * push that was restored by undoing an earlier deletion.
     */
    private @Nullable GroupFamily successorOf(GroupFamily deleted) {
        GroupFamily present = delta.family(key, deleted.name());
        return present != null
                        && present.pushedAtNanos() < deleted.pushedAtNanos()
                        && aggregation().isEmpty()
                ? null
                : present;
    }

    private boolean isReplaced(GroupFamily deleted, GroupFamily present) {
        return aggregation().isEmpty()
                && (present.pushedAtNanos() != deleted.pushedAtNanos()
                        || present.metadata().type() != deleted.metadata().type());
    }

    private @Nullable Refusal restore(GroupFamily deleted, @Nullable GroupFamily present) {
        if (present != null && isReplaced(deleted, present)) {
            skipped += deleted.metricCount();
            return null;
        }
        GroupFamily next;
        try {
            next = totals.compact(present == null ? deleted.renewed(delta.renewal()) : combined(deleted, present));
        } catch (NotAddableException e) {
            return Refusal.because(e);
        }
        restored += deleted.metricCount();
        Group group = Objects.requireNonNull(delta.group(key));
        return new PushCheck(delta, command.checked(), command.limits())
                .change(key, () -> delta.write(group, List.of(next), List.of(), caller.sequence()));
    }

    /**
     * Merges deleted series into the current family. The current series are newer, so they are applied as a push on top
     * of the deleted series.
     */
    private GroupFamily combined(GroupFamily deleted, GroupFamily present) throws NotAddableException {
        MetricFamily old = deleted.family().joined();
        SeriesTree series = totals.seriesOf(present);
        MetricFamily since =
                series.among(old, totals::spend).family(present.metadata()).joined();
        Optional<Aggregation> aggregation = aggregation();
        MetricFamily sum = aggregation.isPresent()
                ? Increment.of(since, aggregation.get())
                        .addTo(old, Increment.Origin.PUSH, entry.timeNanos(), totals.leniency(), totals::spend)
                : old;
        return new GroupFamily(
                sum.metadata(),
                series.with(totals.renewed(sum), totals::spend),
                0,
                present.pushedAtNanos(),
                present.renewedNanos());
    }
}
