package dev.quorumgate.gateway.query;

import dev.quorumgate.common.tree.TopK;
import dev.quorumgate.state.select.SelectorTooExpensiveException;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * One page of a group list.
 *
 * @param groups the groups on this page, in the requested order
 * @param total the number of matching groups on all pages
 * @param offset the number of groups on earlier pages
 * @param previousCursor the previous page's cursor, or empty if there is no previous page or it is the first page
 * @param nextCursor the next page's cursor, or empty on the last page
 */
public record GroupPage(
        List<Group> groups, long total, long offset, Optional<String> previousCursor, Optional<String> nextCursor) {
    private record SortableGroup(GroupOrder.SortKey sortKey, Group group) {}

    public static GroupPage of(StateView view, GroupQuery query) throws SelectorTooExpensiveException {
        return of(query.findGroups(view), query);
    }

    /**
     * Returns the page that a query requests, sorting at most two pages of groups.
     *
     * @param matching the matching groups on all pages
     */
    public static GroupPage of(List<Group> matching, GroupQuery query) {
        Comparator<GroupOrder.SortKey> order = query.order().comparator();
        Comparator<SortableGroup> bySortKey = Comparator.comparing(SortableGroup::sortKey, order);
        // One extra group in each direction shows whether there is another page.
        int limit = query.limit();
        TopK<SortableGroup> afterCursor = new TopK<>(bySortKey, limit + 1);
        TopK<SortableGroup> beforeCursor = new TopK<>(bySortKey.reversed(), limit + 1);
        long beforeCount = 0;
        for (Group group : matching) {
            GroupOrder.SortKey sortKey = query.order().sortKeyOf(group);
            boolean isAfter = query.cursor().isEmpty()
                    || order.compare(sortKey, query.cursor().get()) > 0;
            (isAfter ? afterCursor : beforeCursor).offer(new SortableGroup(sortKey, group));
            beforeCount += isAfter ? 0 : 1;
        }
        List<SortableGroup> following = afterCursor.toSortedList();
        List<SortableGroup> preceding = beforeCursor.toSortedList();
        return new GroupPage(
                following.stream().limit(limit).map(SortableGroup::group).toList(),
                matching.size(),
                beforeCount,
                // The previous page's cursor is the group just before that page's first group.
                preceding.size() > limit ? formatCursor(preceding.get(limit), query) : Optional.empty(),
                following.size() > limit ? formatCursor(following.get(limit - 1), query) : Optional.empty());
    }

    private static Optional<String> formatCursor(SortableGroup entry, GroupQuery query) {
        return Optional.of(PageCursors.format(entry.sortKey, query.order()));
    }
}
