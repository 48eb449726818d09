package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.RestoreSpikeCheck;
import dev.quorumgate.gateway.query.SearchQuery;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The view model of the trash page, which lists the deletions that can be undone, newest first.
 *
 * @param search the search text as the user typed it
 * @param deletionId the only deletion, whose groups the page lists, or an empty string
 * @param groupCount the number of matching deleted groups, across all pages
 * @param seriesCount the number of matching individually deleted series, across all pages
 */
public record TrashPage(
        String search,
        String deletionId,
        List<Row> rows,
        Paging paging,
        long groupCount,
        long seriesCount,
        boolean canRestoreAll,
        RestoreSpikeCheck spikeCheck) {
    private static final int LISTED_NAMES_MAX = 2;

    /**
     * The table row of one deletion, with the labels of some of its groups.
     *
     * @param metrics the first few metrics from which series were deleted, or an empty list if whole groups were
     *     deleted
     * @param restorableCount the number of groups or series that the user may restore
     */
    public record Row(
            long id,
            Instant time,
            int groupCount,
            List<List<Label>> groupLabels,
            long seriesCount,
            List<String> metrics,
            long restorableCount) {
        static Row of(TrashQuery.Deletion deletion, List<GroupingKey> listed, Predicate<GroupingKey> canRestore) {
            return new Row(
                    deletion.id(),
                    DisplayFormat.toInstant(deletion.timeNanos()),
                    deletion.groups().size(),
                    listed.stream().map(GroupRow::visibleLabels).toList(),
                    0,
                    List.of(),
                    deletion.groups().stream().filter(canRestore).count());
        }

        static Row of(TrashQuery.SeriesDeletion deletion, Predicate<GroupingKey> canRestore) {
            return new Row(
                    deletion.id(),
                    DisplayFormat.toInstant(deletion.timeNanos()),
                    1,
                    List.of(GroupRow.visibleLabels(deletion.group())),
                    deletion.series(),
                    deletion.metrics(),
                    canRestore.test(deletion.group()) ? deletion.series() : 0);
        }

        public String formatMetricNames() {
            return metrics.stream()
                            .limit(LISTED_NAMES_MAX)
                            .map(name -> DisplayFormat.formatLabel(name, 80))
                            .collect(Collectors.joining(", "))
                    + (metrics.size() > LISTED_NAMES_MAX ? " and others" : "");
        }
    }

    public static TrashPage of(
            String search,
            OptionalLong deletionId,
            TrashQuery.Result matches,
            long offset,
            Predicate<GroupingKey> canRestore) {
        boolean listsGroups = deletionId.isPresent() && !matches.deletions().isEmpty();
        Paging paging = new Paging(
                offset,
                listsGroups
                        ? matches.groupKeys().size()
                        : matches.deletions().size() + matches.seriesDeletions().size());
        SortedMap<Long, Supplier<Row>> rowsNewestFirst = new TreeMap<>(Comparator.reverseOrder());
        matches.deletions()
                .forEach(each -> rowsNewestFirst.put(
                        each.id(),
                        () -> Row.of(
                                each,
                                listsGroups
                                        ? paging.slice(each.groups())
                                        : each.groups().stream()
                                                .limit(LISTED_NAMES_MAX)
                                                .toList(),
                                canRestore)));
        matches.seriesDeletions().forEach(each -> rowsNewestFirst.put(each.id(), () -> Row.of(each, canRestore)));
        List<Supplier<Row>> rows = List.copyOf(rowsNewestFirst.values());
        return new TrashPage(
                search,
                deletionId.isPresent() ? Long.toString(deletionId.getAsLong()) : "",
                (listsGroups ? rows : paging.slice(rows))
                        .stream().map(Supplier::get).toList(),
                paging,
                matches.groupKeys().size(),
                matches.seriesCount(),
                matches.groupKeys().stream().allMatch(canRestore)
                        && matches.seriesDeletions().stream().allMatch(each -> canRestore.test(each.group())),
                matches.spikeCheck());
    }

    /** Returns the URL of the page for one deletion, or for all if the ID is empty. */
    public String pageUrl(String id) {
        return Links.buildUrl("trash", "q", search, TrashQuery.DELETION, id);
    }

    /**
     * Returns the API URL that restores the groups or series that match the search.
     *
     * @param id the ID of the deletion to restore from, or an empty string for all deletions
     */
    public String restoreUrl(String id) {
        return Links.buildUrl(
                "api/v2/trash/restore",
                SearchQuery.PARAMETER,
                search,
                TrashQuery.DELETION,
                id,
                "all",
                id.isEmpty() ? "true" : "");
    }
}
