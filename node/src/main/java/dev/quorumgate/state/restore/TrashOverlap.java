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
 * The deletions from a group that an import brings back. Their undo would add some counts a second time, so the imported series leave the trash.
 *
 * @param deletions the ids of the deletions of series. To find them takes a search of the whole trash
 * @param group the key, if a deleted group can be merged into the present one
 */
record TrashOverlap(List<Long> deletions, Optional<GroupingKey> group) {
    static final TrashOverlap NONE = new TrashOverlap(List.of(), Optional.empty());

    static TrashOverlap of(EntryContext entry, GroupingKey key) {
        return new TrashOverlap(
                entry.trash().seriesOf(key).stream().map(DeletedGroup::deletion).toList(),
                Optional.of(key).filter(any -> entry.format().mergesOnUndo()));
    }

    /** Returns whether the trash had a later push of one of these series. */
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
