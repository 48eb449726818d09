package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.exports.GaugeSumRecount;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes, expires, merges or recounts individual series of a group, pausing when the work limit is reached. The
 * group's timestamps do not change. Single-use.
 */
final class SeriesChangeExecutor {
    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Totals totals;
    private final GroupingKey key;

    /** The series that this command has deleted, by family name. */
    private final SortedMap<String, GroupFamily> deleted = new TreeMap<>(CodePointOrder.INSTANCE);

    private long changedCount;

    SeriesChangeExecutor(EntryContext entry, Caller caller, GroupingKey key) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.key = key;
    }

    Outcome apply(Command.ChangeSeries command) {
        long deletionId = command.deletionId().orElse(caller.sequence());
        int done = 0;
        for (;
                done < command.series().size() && !entry.workMeter().hasUsedUnits(EntryWorkLimiter.SLICE_UNITS);
                done++) {
            MetricFamily selected = command.series().get(done);
            GroupFamily stored = delta.family(key, selected.name());
            Refusal refusal = stored == null ? null : applyAction(command.action(), stored, selected);
            if (refusal != null) {
                return refusal.toOutcome(0);
            }
        }
        Outcome outcome = new Outcome.SeriesChanged(
                deletionId, changedCount, deleted.isEmpty() || moveToTrash(deletionId) ? 0 : changedCount);
        return command.hasMore() || done < command.series().size()
                ? new Outcome.Unfinished(deletionId, done, outcome)
                : outcome;
    }

    private @Nullable Refusal applyAction(Command.SeriesAction action, GroupFamily stored, MetricFamily selected) {
        return switch (action) {
            case DELETE -> {
                GroupFamily removed = selected.metricCount() == 0
                        ? removeFamily(stored)
                        : removeSeries(stored, selected, time -> true);
                if (removed.metricCount() > 0) {
                    deleted.merge(removed.name(), removed, this::unionSeries);
                }
                yield null;
            }
            case EXPIRE -> {
                delta.rules()
                        .document()
                        .seriesExpiryOf(key, delta.matcher())
                        .ifPresent(ttl -> expireSeries(stored, selected, ttl));
                yield null;
            }
            case MERGE ->
                delta.aggregationOf(key)
                        .map(aggregation -> mergeIntoTotals(stored, selected, aggregation.withNoDroppedLabels()))
                        .orElse(null);
            case RECOUNT -> {
                if (stored.metadata().type() == MetricType.GAUGE) {
                    delta.write(
                            currentGroup(),
                            List.of(new GaugeSumRecount(entry, key).recompute(stored, selected)),
                            List.of(),
                            caller.sequence());
                }
                yield null;
            }
        };
    }

    /**
     * Removes the selected series that are still due to expire. A push may have renewed them since the leader selected
     * them.
     */
    private void expireSeries(GroupFamily stored, MetricFamily selected, Duration ttl) {
        LongPredicate isDue = delta.rules().seriesExpiryPredicate(stored, ttl);
        if (selected.metricCount() > 0) {
            removeSeries(stored, selected, isDue);
        } else if (stored.tree() == null && isDue.test(0)) {
            removeFamily(stored);
        }
    }

    private @Nullable Refusal mergeIntoTotals(GroupFamily stored, MetricFamily selected, Aggregation aggregation) {
        PushCheck check = new PushCheck(delta, true, StoreLimits.UNLIMITED);
        MetricFamily moved = removeSeries(stored, selected, time -> true).family();
        if (moved.metricCount() == 0) {
            return null;
        }
        try {
            Increment increment =
                    Increments.relabelForTotals(Increment.of(moved, aggregation), aggregation, totals::spendWork);
            GroupingKey target =
                    totals.adjustKeyToSeries(totals.resolveTotalsKey(key, aggregation), List.of(increment.family()));
            GroupFamily sum =
                    totals.add(delta.family(target, stored.name()), increment, Increment.Origin.TOTALS, warning -> {});
            return check.applyOrRollBack(target, () -> moveToGroup(target, sum.with(stored.origin())));
        } catch (NotAddableException e) {
            return Refusal.from(e);
        }
    }

    /**
     * Writes merged totals to the target group. A source group with an empty grouping label is removed once its last
     * series has moved.
     */
    private void moveToGroup(GroupingKey target, GroupFamily sum) {
        Group source = currentGroup();
        if (!target.equals(key) && source.families().size() == 0) {
            delta.remove(source);
        }
        if (!target.equals(key) && entry.history().findImportRecord(key).sequence() != 0) {
            entry.history().recordImport(key, ImportedKeys.Entry.ADDED); // so that a retried import is not merged again
        }
        delta.write(
                delta.prepareMoveTarget(source, target, caller.sequence()), List.of(sum), List.of(), caller.sequence());
    }

    private GroupFamily removeFamily(GroupFamily stored) {
        changedCount += stored.metricCount();
        delta.write(currentGroup(), List.of(), List.of(stored.name()), caller.sequence());
        return stored;
    }

    /** Removes and returns the selected series whose timestamp satisfies the predicate. */
    private GroupFamily removeSeries(GroupFamily stored, MetricFamily selected, LongPredicate isRemoved) {
        SeriesTree series = totals.toSeriesTree(stored);
        SeriesTree removed = series.intersect(selected, totals::spendWork).filterByRenewalTime(isRemoved);
        if (removed.size() == series.size()) {
            return removeFamily(stored);
        }
        changedCount += removed.size();
        delta.write(
                currentGroup(),
                List.of(totals.compact(stored.with(series.without(removed, totals::spendWork)))),
                List.of(),
                caller.sequence());
        return stored.with(removed);
    }

    /**
     * Moves the deleted series to the trash, merging them with earlier chunks of the same deletion. Returns false if
     * the trash has no capacity for them.
     */
    private boolean moveToTrash(long deletionId) {
        DeletedGroup earlier = entry.trash().findDeletedSeries(key, deletionId);
        GroupFamilies families =
                earlier == null ? GroupFamilies.empty() : earlier.group().families();
        deleted.replaceAll((name, family) -> Optional.ofNullable(families.get(name))
                .map(old -> unionSeries(old, family))
                .orElse(family));
        Group partialGroup = currentGroup().toBuilder()
                .failure(Group.Failure.NEVER)
                .runs(RunHistory.NONE)
                .families(families.with(List.copyOf(deleted.values()), List.of()))
                .build();
        if (entry.format().recordsFamilyOrigins() && partialGroup.lacksOrigins()) {
            partialGroup = partialGroup.toBuilder().hasExports(false).build(); // only pushed series were deleted
        }
        boolean fits = entry.trash().addSeries(new DeletedGroup(partialGroup, deletionId, entry.timeNanos()));
        entry.trash().shrink();
        return fits;
    }

    /**
     * Combines two sets of deleted series of one family, or returns only the later set if their types are incompatible.
     * A push during the deletion can declare or change the family's type.
     */
    private GroupFamily unionSeries(GroupFamily earlier, GroupFamily later) {
        MetricType type = later.metadata().type();
        return earlier.metadata().type() == type || (earlier.metadata().type() == MetricType.UNTYPED && type.isScalar())
                ? later.with(totals.toSeriesTree(earlier).with(totals.toSeriesTree(later), totals::spendWork))
                : later;
    }

    private Group currentGroup() {
        return Objects.requireNonNull(delta.group(key));
    }
}
