package dev.quorumgate.http.pages.view;

import dev.quorumgate.gateway.query.Search;
import dev.quorumgate.gateway.query.TrashQuery;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;

/**
 * The deletions that can be undone, the latest first.
 *
 * @param search as it was typed
 * @param groups number of groups on all pages
 */
public record TrashPage(String search, List<Row> rows, Paging paging, long groups, boolean mayRestoreAll) {
    private static final int NAMED_MAX = 2;

    /** A deletion, with the labels of its first groups. */
    public record Row(String id, Instant time, int groups, List<List<Label>> named, long restorable) {
        static Row of(TrashQuery.Deletion deletion, Predicate<GroupingKey> mayRestore) {
            return new Row(
                    Long.toString(deletion.id()),
                    Format.instant(deletion.timeNanos()),
                    deletion.groups().size(),
                    deletion.groups().stream()
                            .limit(NAMED_MAX)
                            .map(GroupRow::firstLabels)
                            .toList(),
                    deletion.groups().stream().filter(mayRestore).count());
        }
    }

    public static TrashPage of(String search, TrashQuery.Found found, long offset, Predicate<GroupingKey> mayRestore) {
        Paging paging = new Paging(offset, found.deletions().size());
        return new TrashPage(
                search,
                paging.of(found.deletions()).stream()
                        .map(deletion -> Row.of(deletion, mayRestore))
                        .toList(),
                paging,
                found.groups().size(),
                found.groups().stream().allMatch(mayRestore));
    }

    /** Returns the request that restores the groups found in a deletion; in all deletions for an empty id. */
    public String restoring(String id) {
        return Links.to(
                "api/v2/trash/restore",
                Search.PARAMETER,
                search,
                TrashQuery.DELETION,
                id,
                "all",
                id.isEmpty() ? "true" : "");
    }
}
