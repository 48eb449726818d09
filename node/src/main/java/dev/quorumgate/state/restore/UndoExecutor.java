package dev.quorumgate.state.restore;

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
import java.util.List;
import java.util.Optional;

/**
 * Restores groups and series from the trash, and pauses when the command has used its work budget. {@link GroupMerge}
 * merges them into the current groups. Single-use.
 */
public final class UndoExecutor {
    static final Refusal NO_GROUP =
            new Refusal(Outcome.Cause.INCONSISTENT, "the group was deleted or has expired since; restore it first");

    // The limits on the series that one chunk compares with current series. Part of the log format.
    private static final int SERIES_MAX = 1000;
    private static final int BYTES_MAX = 128 << 10;

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;

    /**
     * The families to restore in one log entry.
     *
     * @param left the families that stay in the trash for later entries
     */
    private record Part(List<GroupFamily> families, GroupFamilies left) {}

    public UndoExecutor(EntryContext entry, Caller caller) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
    }

    public Outcome groups(Command.Restore command) {
        return RestoreLoop.run(entry, caller, command.keys(), (key, sequence) -> group(key, command, sequence));
    }

    /** Restores the next chunk of a group, and returns the outcome, or empty if more chunks remain. */
    private Optional<Outcome.Restored> group(GroupingKey key, Command.Restore command, long sequence) {
        DeletedGroup deleted = entry.trash().group(key);
        if (deleted == null) {
            return RestoreLoop.skipped(key, "it is not in the trash");
        }
        entry.work().excuseEarlierWork();
        entry.work().spendExcused(deleted.group().families().size(), 0);
        Group present = targetOf(key);
        if (deleted.isReplacedBy(present, delta.aggregationOfTotals(key).isPresent())) {
            return RestoreLoop.skipped(key, "it was pushed again after its deletion");
        }
        boolean wasStored = deleted.remains().place() == DeletedGroup.Place.STORED;
        Part part = wasStored ? nextPart(deleted, present) : new Part(List.of(), GroupFamilies.none());
        if (wasStored || present.wasPushed()) {
            RestorableGroup earlier =
                    RestorableGroup.of(RestorableGroup.Source.DELETED_GROUP, deleted, part.families());
            Refusal refusal = new GroupMerge(entry, earlier, sequence).apply(command.checked(), command.limits());
            if (refusal != null) {
                return RestoreLoop.skipped(key, refusal.reason());
            }
        }
        if (part.left().size() > 0) {
            entry.trash().reduce(deleted.with(part.left()));
            return Optional.empty();
        }
        entry.trash().remove(deleted);
        new RunHistoryRestorer(entry.history()).putBack(deleted.group(), deleted.remains(), present.wasPushed());
        if (!wasStored && deleted.group().families().size() > 0) {
            // These metrics were in the trash before the group was retired.
            entry.trash().add(deleted.group(), DeletedGroup.Remains.NONE, caller.sequence());
        } else if (!wasStored) {
            entry.history().removed(key);
        }
        return RestoreLoop.restored();
    }

    public Outcome series(Command.RestoreSeries command) {
        DeletedGroup deleted = entry.trash().series(command.key(), command.deletion());
        if (deleted == null) {
            return new Outcome.Rejected(Outcome.Cause.INCONSISTENT, "the series are no longer in the trash", 0);
        }
        if (!delta.groupOrEmpty(delta.presentKey(command.key()), 0).wasPushed()) {
            return NO_GROUP.ofPushAt(0);
        }
        Part part = nextPart(deleted, targetOf(command.key()));
        GroupMerge merge = new GroupMerge(
                entry,
                RestorableGroup.of(RestorableGroup.Source.DELETED_SERIES, deleted, part.families()),
                caller.sequence());
        Refusal refusal = merge.apply(command.checked(), command.limits());
        if (refusal != null) {
            return refusal.ofPushAt(0);
        }
        long all = part.families().stream().mapToLong(GroupFamily::metricCount).sum();
        Outcome outcome =
                new Outcome.SeriesChanged(command.deletion(), all - merge.replacedSeries(), merge.replacedSeries());
        if (part.left().size() == 0) {
            entry.trash().remove(deleted);
            return outcome;
        }
        entry.trash().reduce(deleted.with(part.left()));
        return new Outcome.Unfinished(command.deletion(), 0, outcome);
    }

    private Group targetOf(GroupingKey key) {
        return delta.groupOrEmpty(entry.totals().targetOf(key), 0);
    }

    /**
     * Selects the next chunk to restore. A family is restored whole, unless its series must be compared with current
     * series.
     */
    private Part nextPart(DeletedGroup deleted, Group present) {
        boolean isSum = delta.aggregationOfTotals(deleted.key()).isPresent();
        entry.work()
                .spendExcused(
                        deleted.group().families().size(),
                        deleted.group().families().workToUnpack());
        List<GroupFamily> now = new ArrayList<>();
        List<GroupFamily> later = new ArrayList<>();
        int seriesLeft = SERIES_MAX;
        long bytesLeft = BYTES_MAX;
        for (GroupFamily family : deleted.families()) {
            GroupFamily stored = present.families().get(family.name());
            if (stored == null || (!isSum && stored.pushedAtNanos() != family.pushedAtNanos())) {
                now.add(family);
            } else if (seriesLeft <= 0 || bytesLeft <= 0) {
                later.add(family);
            } else {
                SeriesTree series = entry.totals().seriesOf(family);
                SeriesTree some = series.first(seriesLeft, bytesLeft);
                seriesLeft -= some.size();
                bytesLeft -= some.byteCount();
                now.add(family.with(some));
                if (some.size() < series.size()) {
                    later.add(family.with(series.without(some, entry.totals()::spend)));
                }
            }
        }
        return new Part(now, GroupFamilies.of(later));
    }
}
