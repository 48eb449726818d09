package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Reason;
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
import dev.quorumgate.state.view.EntryWorkLimiter;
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
public final class LogFormat8SeriesRestorer {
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

    private long restoredCount;
    private long skippedCount;

    public LogFormat8SeriesRestorer(EntryContext entry, Caller caller, Command.RestoreSeries command) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.command = command;
        this.key = delta.resolveKey(command.key());
    }

    public Outcome apply() {
        DeletedGroup deleted = entry.trash().findDeletedSeries(command.key(), command.deletionId());
        if (deleted == null) {
            return new Outcome.Rejected(
                    Outcome.Cause.INCONSISTENT, Reason.of("the series are no longer in the trash"), 0);
        }
        if (!hasGroup()) {
            return UndoExecutor.NO_GROUP.toOutcome(0);
        }
        GroupFamilies remaining = deleted.group().families();
        Deque<String> names = new ArrayDeque<>(remaining.names());
        while (!names.isEmpty() && !entry.workMeter().hasUsedUnits(EntryWorkLimiter.SLICE_UNITS)) {
            GroupFamily family = Objects.requireNonNull(remaining.get(names.element()));
            GroupFamily current = findCurrentFamily(family);
            SeriesTree series = totals.toSeriesTree(family);
            SeriesTree chunk =
                    current == null || isReplaced(family, current) ? series : series.limit(SERIES_MAX, BYTES_MAX);
            GroupingKey adjustedKey =
                    totals.adjustKeyToSeries(key, List.of(family.with(chunk).family()));
            if (!adjustedKey.equals(key)) {
                key = adjustedKey;
                current = findCurrentFamily(family);
            }
            Refusal refusal = hasGroup() ? restoreFamily(family.with(chunk), current) : UndoExecutor.NO_GROUP;
            if (refusal != null) {
                return refusal.toOutcome(0);
            }
            entry.workMeter().spendExempt(0, remaining.workToUnpack());
            remaining = chunk.size() == series.size()
                    ? remaining.with(List.of(), List.of(names.remove()))
                    : remaining.with(List.of(family.with(series.without(chunk, totals::spendWork))), List.of());
        }
        if (names.isEmpty()) {
            entry.trash().remove(deleted);
            return buildOutcome();
        }
        entry.trash().replaceWithRemainder(deleted.with(remaining));
        return new Outcome.Unfinished(command.deletionId(), 0, buildOutcome());
    }

    private boolean hasGroup() {
        return delta.groupOrEmpty(key, 0).wasPushed();
    }

    private Outcome buildOutcome() {
        return new Outcome.SeriesChanged(command.deletionId(), restoredCount, skippedCount);
    }

    private Optional<Aggregation> findAggregation() {
        return delta.aggregationOfTotals(key);
    }

    /**
     * Returns the stored family with the deleted family's name. Returns null if there is none, or if it is an older
     * push that was restored by undoing an earlier deletion.
     */
    private @Nullable GroupFamily findCurrentFamily(GroupFamily deleted) {
        GroupFamily current = delta.family(key, deleted.name());
        return current != null
                        && current.pushedAtNanos() < deleted.pushedAtNanos()
                        && findAggregation().isEmpty()
                ? null
                : current;
    }

    private boolean isReplaced(GroupFamily deleted, GroupFamily current) {
        return findAggregation().isEmpty()
                && (current.pushedAtNanos() != deleted.pushedAtNanos()
                        || current.metadata().type() != deleted.metadata().type());
    }

    private @Nullable Refusal restoreFamily(GroupFamily deleted, @Nullable GroupFamily current) {
        if (current != null && isReplaced(deleted, current)) {
            skippedCount += deleted.metricCount();
            return null;
        }
        GroupFamily next;
        try {
            next = totals.compact(
                    current == null ? deleted.withRenewedNanos(delta.renewalNanos()) : mergeFamilies(deleted, current));
        } catch (NotAddableException e) {
            return Refusal.from(e);
        }
        restoredCount += deleted.metricCount();
        Group group = Objects.requireNonNull(delta.group(key));
        return new PushCheck(delta, command.checked(), command.limits())
                .applyOrRollBack(key, () -> delta.write(group, List.of(next), List.of(), caller.sequence()));
    }

    /**
     * Merges deleted series into the current family. The current series are newer, so they are applied as a push on top
     * of the deleted series.
     */
    private GroupFamily mergeFamilies(GroupFamily deleted, GroupFamily current) throws NotAddableException {
        MetricFamily old = deleted.family().mergeChunks();
        SeriesTree series = totals.toSeriesTree(current);
        MetricFamily newerSeries = series.intersect(old, totals::spendWork)
                .asFamily(current.metadata())
                .mergeChunks();
        Optional<Aggregation> aggregation = findAggregation();
        MetricFamily sum = aggregation.isPresent()
                ? Increment.of(newerSeries, aggregation.get())
                        .addTo(
                                old,
                                Increment.Origin.PUSH,
                                entry.timeNanos(),
                                totals.bucketMergePolicy(),
                                totals::spendWork)
                : old;
        return new GroupFamily(
                sum.metadata(),
                series.with(totals.toRenewedSeries(sum), totals::spendWork),
                0,
                current.pushedAtNanos(),
                current.renewedNanos());
    }
}
