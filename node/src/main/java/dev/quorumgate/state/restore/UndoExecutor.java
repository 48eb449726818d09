package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Refusal;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Restores groups and series from the trash, and pauses when the command has used its work budget. {@link GroupMerge}
 * merges them into the current groups. Single-use.
 */
public final class UndoExecutor {
    static final Refusal NO_GROUP = new Refusal(
            Outcome.Cause.INCONSISTENT, Reason.of("the group was deleted or has expired since; restore it first"));

    // The limits on the series that one chunk compares with current series. Part of the log format.
    private static final int SERIES_MAX = 1000;
    private static final int BYTES_MAX = 128 << 10;

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;

    /**
     * The families to restore in one log entry.
     *
     * @param remaining the families that stay in the trash for later entries
     */
    private record RestoreChunk(List<GroupFamily> families, GroupFamilies remaining) {}

    public UndoExecutor(EntryContext entry, Caller caller) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
    }

    public Outcome restoreGroups(Command.Restore command) {
        Iterator<Long> deletions = command.deletions().iterator();
        return RestoreLoop.run(entry, caller, command.keys(), (key, sequence) -> {
            DeletedGroup deleted = deletions.hasNext() && entry.format().keepsEachDeletionOfTotals()
                    ? entry.trash().findGroup(key, deletions.next())
                    : entry.trash().findGroup(key);
            return deleted == null
                    ? RestoreLoop.skippedOutcome(key, Reason.of("it is not in the trash"))
                    : restoreGroup(deleted, command, sequence);
        });
    }

    /** Restores the next chunk of a group, and returns the outcome, or empty if more chunks remain. */
    private Optional<Outcome.Restored> restoreGroup(DeletedGroup deleted, Command.Restore command, long sequence) {
        GroupingKey key = deleted.key();
        entry.workMeter().exemptEarlierWork();
        entry.workMeter().spendExempt(deleted.group().families().size(), 0);
        Group current = resolveTargetGroup(key);
        if (deleted.isReplacedBy(current, holdsTotals(deleted))) {
            return RestoreLoop.skippedOutcome(key, Reason.of("it was pushed again after its deletion"));
        }
        boolean wasStored = deleted.undoState().runLocation() == DeletedGroup.RunLocation.STORED;
        RestoreChunk chunk =
                wasStored ? selectNextChunk(deleted, current) : new RestoreChunk(List.of(), GroupFamilies.empty());
        if (wasStored || current.wasPushed()) {
            RestorableGroup restorable =
                    RestorableGroup.of(RestorableGroup.Source.DELETED_GROUP, deleted, chunk.families());
            Refusal refusal = new GroupMerge(entry, restorable, sequence).apply(command.checked(), command.limits());
            if (refusal != null) {
                return RestoreLoop.skippedOutcome(key, refusal.reason());
            }
        }
        if (chunk.remaining().size() > 0) {
            entry.trash().replaceWithRemainder(deleted.with(chunk.remaining()));
            return Optional.empty();
        }
        // A retired tombstone carries the metrics that were in the trash before, and they stay there.
        boolean keepsMetrics = !wasStored && deleted.group().families().size() > 0;
        boolean staysInPlace = keepsMetrics && entry.trash().isEarlier(deleted);
        if (staysInPlace) {
            entry.trash()
                    .replaceWithRemainder(
                            new DeletedGroup(deleted.group(), deleted.deletion(), deleted.deletedAtNanos()));
        } else {
            entry.trash().remove(deleted);
        }
        new RunHistoryRestorer(entry.history()).restore(deleted.group(), deleted.undoState(), current.wasPushed());
        if (keepsMetrics && !staysInPlace) {
            entry.trash().add(deleted.group(), DeletedGroup.UndoState.NONE, caller.sequence());
        } else if (!wasStored) {
            entry.history().onGroupRemoved(key);
        }
        return RestoreLoop.restoredOutcome();
    }

    public Outcome restoreSeries(Command.RestoreSeries command) {
        DeletedGroup deleted = entry.trash().findDeletedSeries(command.key(), command.deletionId());
        if (deleted == null) {
            return new Outcome.Rejected(
                    Outcome.Cause.INCONSISTENT, Reason.of("the series are no longer in the trash"), 0);
        }
        if (!delta.groupOrEmpty(delta.resolveKey(command.key()), 0).wasPushed()) {
            return NO_GROUP.toOutcome(0);
        }
        RestoreChunk chunk = selectNextChunk(deleted, resolveTargetGroup(command.key()));
        GroupMerge merge = new GroupMerge(
                entry,
                RestorableGroup.of(RestorableGroup.Source.DELETED_SERIES, deleted, chunk.families()),
                caller.sequence());
        Refusal refusal = merge.apply(command.checked(), command.limits());
        if (refusal != null) {
            return refusal.toOutcome(0);
        }
        long seriesCount =
                chunk.families().stream().mapToLong(GroupFamily::metricCount).sum();
        Outcome outcome = new Outcome.SeriesChanged(
                command.deletionId(), seriesCount - merge.replacedSeriesCount(), merge.replacedSeriesCount());
        if (chunk.remaining().size() == 0) {
            entry.trash().remove(deleted);
            return outcome;
        }
        entry.trash().replaceWithRemainder(deleted.with(chunk.remaining()));
        return new Outcome.Unfinished(command.deletionId(), 0, outcome);
    }

    private boolean holdsTotals(DeletedGroup deleted) {
        return delta.aggregationOfTotals(deleted.key()).isPresent()
                || (entry.format().keepsEachDeletionOfTotals()
                        && deleted.group().hasExports());
    }

    private Group resolveTargetGroup(GroupingKey key) {
        return delta.groupOrEmpty(entry.totals().resolveTargetKey(key), 0);
    }

    /**
     * Selects the next chunk to restore. A family is restored whole, unless its series must be compared with current
     * series.
     */
    private RestoreChunk selectNextChunk(DeletedGroup deleted, Group current) {
        boolean isAggregated = holdsTotals(deleted);
        entry.workMeter()
                .spendExempt(
                        deleted.group().families().size(),
                        deleted.group().families().workToUnpack());
        List<GroupFamily> selected = new ArrayList<>();
        List<GroupFamily> deferred = new ArrayList<>();
        int seriesLeft = SERIES_MAX;
        long bytesLeft = BYTES_MAX;
        for (GroupFamily family : deleted.families()) {
            GroupFamily stored = current.families().get(family.name());
            if (stored == null || (!isAggregated && stored.pushedAtNanos() != family.pushedAtNanos())) {
                selected.add(family);
            } else if (seriesLeft <= 0 || bytesLeft <= 0) {
                deferred.add(family);
            } else {
                SeriesTree series = entry.totals().toSeriesTree(family);
                SeriesTree firstSeries = series.limit(seriesLeft, bytesLeft);
                seriesLeft -= firstSeries.size();
                bytesLeft -= firstSeries.byteCount();
                selected.add(family.with(firstSeries));
                if (firstSeries.size() < series.size()) {
                    deferred.add(family.with(series.without(firstSeries, entry.totals()::spendWork)));
                }
            }
        }
        return new RestoreChunk(selected, GroupFamilies.of(deferred));
    }
}
