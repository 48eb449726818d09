package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The trash entries of a group that is being imported from a backup. Imported series are removed from these entries,
 * because undoing the deletions would otherwise add their counts twice.
 *
 * @param deletions the IDs of the group's series deletions, cached because finding them scans the whole trash
 * @param group the group's key, or empty if the log format cannot merge a deleted group into the current group
 */
record TrashOverlap(List<Long> deletions, Optional<GroupingKey> group) {
    static final TrashOverlap NONE = new TrashOverlap(List.of(), Optional.empty());

    static TrashOverlap of(EntryContext entry, GroupingKey key) {
        return new TrashOverlap(
                entry.trash().findSeriesDeletions(key).stream()
                        .map(DeletedGroup::deletion)
                        .toList(),
                Optional.of(key).filter(any -> entry.format().mergesOnUndo()));
    }

    /** Removes the imported series from the trash, and returns whether the trash held a newer push of any of them. */
    boolean removeImportedSeries(EntryContext entry, MetricFamily imported, long pushedAtNanos) {
        entry.totals().spendWork(deletions.size());
        boolean hadNewer = false;
        for (long id : deletions) {
            hadNewer |=
                    removeImportedSeries(entry, entry.trash().findDeletedSeries(id), imported, pushedAtNanos, false);
        }
        DeletedGroup deletedGroup = group.isEmpty() ? null : entry.trash().findGroup(group.get());
        return removeImportedSeries(entry, deletedGroup, imported, pushedAtNanos, true) || hadNewer;
    }

    private static boolean removeImportedSeries(
            EntryContext entry,
            @Nullable DeletedGroup deleted,
            MetricFamily imported,
            long pushedAtNanos,
            boolean isGroup) {
        GroupFamily family = deleted == null ? null : deleted.group().families().get(imported.name());
        if (deleted == null || family == null) {
            return false;
        }
        Totals totals = entry.totals();
        GroupFamilies families = deleted.group().families();
        SeriesTree series = totals.toSeriesTree(family);
        SeriesTree remainingSeries = series.without(series.intersect(imported, totals::spendWork), totals::spendWork);
        GroupFamilies remainingFamilies = remainingSeries.size() == 0
                ? families.with(List.of(), List.of(family.name()))
                : families.with(List.of(family.with(remainingSeries)), List.of());
        if (remainingFamilies.size() == 0 && !isGroup) {
            entry.trash().remove(deleted);
        } else if (remainingSeries.size() < series.size()) {
            entry.trash().replaceWithRemainder(deleted.with(remainingFamilies));
        }
        return remainingSeries.size() < series.size() && family.pushedAtNanos() > pushedAtNanos;
    }
}
