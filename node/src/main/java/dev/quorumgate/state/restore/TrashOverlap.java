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
                entry.trash().seriesOf(key).stream().map(DeletedGroup::deletion).toList(),
                Optional.of(key).filter(any -> entry.format().mergesOnUndo()));
    }

    /** Removes the imported series from the trash, and returns whether the trash held a newer push of any of them. */
    boolean remove(EntryContext entry, MetricFamily imported, long pushedAtNanos) {
        entry.totals().spend(deletions.size());
        boolean hadNewer = false;
        for (long id : deletions) {
            hadNewer |= remove(entry, entry.trash().series(id), imported, pushedAtNanos, false);
        }
        DeletedGroup whole = group.isEmpty() ? null : entry.trash().group(group.get());
        return remove(entry, whole, imported, pushedAtNanos, true) || hadNewer;
    }

    private static boolean remove(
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
        SeriesTree series = totals.seriesOf(family);
        SeriesTree rest = series.without(series.among(imported, totals::spend), totals::spend);
        GroupFamilies left = rest.size() == 0
                ? families.with(List.of(), List.of(family.name()))
                : families.with(List.of(family.with(rest)), List.of());
        if (left.size() == 0 && !isGroup) {
            entry.trash().remove(deleted);
        } else if (rest.size() < series.size()) {
            entry.trash().reduce(deleted.with(left));
        }
        return rest.size() < series.size() && family.pushedAtNanos() > pushedAtNanos;
    }
}
