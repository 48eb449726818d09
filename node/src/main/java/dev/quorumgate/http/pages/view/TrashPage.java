package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.RestoreSpikeCheck;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The view model of the trash page, which lists the deletions that can be undone, newest first.
 *
 * @param search the search text as the user typed it
 * @param groups the number of matching deleted groups, across all pages
 * @param series the number of matching individually deleted series, across all pages
 */
public record TrashPage(
        String search,
        List<Row> rows,
        Paging paging,
        long groups,
        long series,
        boolean mayRestoreAll,
        RestoreSpikeCheck jumps) {
    private static final int NAMED_MAX = 2;

    /**
     * The table row of one deletion, with the labels of its first few groups.
     *
     * @param metrics the first few metrics from which series were deleted, or an empty list if whole groups were
     *     deleted
     * @param restorable the number of groups or series that the user may restore
     */
    public record Row(
            long id,
            Instant time,
            int groups,
            List<List<Label>> named,
            long series,
            List<String> metrics,
            long restorable) {
        static Row of(TrashQuery.Deletion deletion, Predicate<GroupingKey> mayRestore) {
            return new Row(
                    deletion.id(),
                    DisplayFormat.instant(deletion.timeNanos()),
                    deletion.groups().size(),
                    deletion.groups().stream()
                            .limit(NAMED_MAX)
                            .map(GroupRow::firstLabels)
                            .toList(),
                    0,
                    List.of(),
                    deletion.groups().stream().filter(mayRestore).count());
        }

        static Row of(TrashQuery.SeriesDeletion deletion, Predicate<GroupingKey> mayRestore) {
            return new Row(
                    deletion.id(),
                    DisplayFormat.instant(deletion.timeNanos()),
                    1,
                    List.of(GroupRow.firstLabels(deletion.group())),
                    deletion.series(),
                    deletion.metrics(),
                    mayRestore.test(deletion.group()) ? deletion.series() : 0);
        }

        public String metricNames() {
            return metrics.stream()
                            .limit(NAMED_MAX)
                            .map(name -> DisplayFormat.label(name, 80))
                            .collect(Collectors.joining(", "))
                    + (metrics.size() > NAMED_MAX ? " and others" : "");
        }
    }

    public static TrashPage of(String search, TrashQuery.Found found, long offset, Predicate<GroupingKey> mayRestore) {
        SortedMap<Long, Supplier<Row>> latestFirst = new TreeMap<>(Comparator.reverseOrder());
        found.deletions().forEach(each -> latestFirst.put(each.id(), () -> Row.of(each, mayRestore)));
        found.seriesDeletions().forEach(each -> latestFirst.put(each.id(), () -> Row.of(each, mayRestore)));
        Paging paging = new Paging(offset, latestFirst.size());
        return new TrashPage(
                search,
                paging.of(List.copyOf(latestFirst.values())).stream()
                        .map(Supplier::get)
                        .toList(),
                paging,
                found.groups().size(),
                found.series(),
                found.groups().stream().allMatch(mayRestore)
                        && found.seriesDeletions().stream().allMatch(each -> mayRestore.test(each.group())),
                found.jumps());
    }

    /**
     * Returns the API URL that restores the groups or series that match the search.
     *
     * @param id the ID of the deletion to restore from, or an empty string for all deletions
     */
    public String restoring(String id) {
        return Links.to(
                "api/v2/trash/restore",
                SearchQuery.PARAMETER,
                search,
                TrashQuery.DELETION,
                id,
                "all",
                id.isEmpty() ? "true" : "");
    }
}
