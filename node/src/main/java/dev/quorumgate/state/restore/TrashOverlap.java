package dev.quorumgate.state.restore;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.metrics.sum.RestoredTotalsMerger;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Trash;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The trash entries of a group that is being imported from a backup. Imported series are removed from these entries,
 * because undoing the deletions would otherwise add their counts twice.
 *
 * @param seriesDeletions the IDs of the group's series deletions, cached because finding them scans the whole trash
 * @param groupDeletions the group's own deletions; empty if the log format cannot merge a deleted group into the
 *     current group
 * @param savedAtNanos the time of the backup
 */
record TrashOverlap(List<Long> seriesDeletions, List<Trash.Id> groupDeletions, long savedAtNanos) {
    static final TrashOverlap NONE = new TrashOverlap(List.of(), List.of(), 0);

    static TrashOverlap of(EntryContext entry, GroupingKey key, long savedAtNanos) {
        return new TrashOverlap(
                entry.trash().findSeriesDeletions(key).stream()
                        .map(DeletedGroup::deletion)
                        .toList(),
                entry.trash().findGroupDeletions(key).stream()
                        .filter(any -> entry.format().removesImportsFromDeletedGroups())
                        .map(deletion -> new Trash.Id(key, deletion))
                        .toList(),
                savedAtNanos);
    }

    /** Removes the imported series from the trash, and returns whether the trash held a newer push of any of them. */
    boolean removeImportedSeries(EntryContext entry, MetricFamily imported, long pushedAtNanos) {
        entry.totals().spendWork(seriesDeletions.size() + Math.max(0, groupDeletions.size() - 1));
        boolean hadNewer = false;
        for (long id : seriesDeletions) {
            hadNewer |=
                    removeImportedSeries(entry, entry.trash().findDeletedSeries(id), imported, pushedAtNanos, false);
        }
        for (Trash.Id id : groupDeletions) {
            hadNewer |= removeImportedSeries(
                    entry, entry.trash().findGroup(id.key(), id.deletion()), imported, pushedAtNanos, true);
        }
        return hadNewer;
    }

    private boolean removeImportedSeries(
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
        SeriesTree overlapping = series.intersect(imported, totals::spendWork);
        if (entry.format().keepsEachDeletionOfTotals()) {
            overlapping = withoutSeparateTotals(entry, overlapping, deleted, imported);
            if (overlapping.size() == 0) {
                return false;
            }
        }
        SeriesTree remainingSeries = series.without(overlapping, totals::spendWork);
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

    private SeriesTree withoutSeparateTotals(
            EntryContext entry, SeriesTree series, DeletedGroup deleted, MetricFamily imported) {
        // A job may have one deletion for each of its runs. The size of the trash bounds this work.
        entry.workMeter().spendExempt(series.size(), 16 * series.byteCount());
        try {
            MetricFamily overlapping = RestoredTotalsMerger.selectOverlapping(
                    series.asFamily(imported.metadata()).mergeChunks(),
                    deleted.deletedAtNanos(),
                    imported,
                    savedAtNanos);
            return series.intersect(overlapping, entry.totals()::spendWork);
        } catch (NotAddableException e) {
            return series; // values that cannot be decoded are not totals
        }
    }
}
