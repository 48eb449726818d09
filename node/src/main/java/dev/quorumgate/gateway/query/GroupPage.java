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
 * @param before the number of groups on earlier pages
 * @param previousCursor the previous page's cursor, or empty if there is no previous page or it is the first page
 * @param nextCursor the next page's cursor, or empty on the last page
 */
public record GroupPage(
        List<Group> groups, long total, long before, Optional<String> previousCursor, Optional<String> nextCursor) {
    private record Placed(GroupOrder.Place place, Group group) {}

    public static GroupPage of(StateView view, GroupQuery query) throws SelectorTooExpensiveException {
        return of(query.groups(view), query);
    }

    /**
     * Returns the page that a query requests, sorting at most two pages of groups.
     *
     * @param matching the matching groups on all pages
     */
    public static GroupPage of(List<Group> matching, GroupQuery query) {
        Comparator<GroupOrder.Place> order = query.order().comparator();
        Comparator<Placed> byPlace = Comparator.comparing(Placed::place, order);
        // One extra group in each direction shows whether there is another page.
        int limit = query.limit();
        TopK<Placed> after = new TopK<>(byPlace, limit + 1);
        TopK<Placed> before = new TopK<>(byPlace.reversed(), limit + 1);
        long beforeCount = 0;
        for (Group group : matching) {
            GroupOrder.Place place = query.order().place(group);
            boolean isAfter = query.cursor().isEmpty()
                    || order.compare(place, query.cursor().get()) > 0;
            (isAfter ? after : before).offer(new Placed(place, group));
            beforeCount += isAfter ? 0 : 1;
        }
        List<Placed> following = after.sorted();
        List<Placed> preceding = before.sorted();
        return new GroupPage(
                following.stream().limit(limit).map(Placed::group).toList(),
                matching.size(),
                beforeCount,
                // The previous page's cursor is the group just before that page's first group.
                preceding.size() > limit ? cursor(preceding.get(limit), query) : Optional.empty(),
                following.size() > limit ? cursor(following.get(limit - 1), query) : Optional.empty());
    }

    private static Optional<String> cursor(Placed placed, GroupQuery query) {
        return Optional.of(PageCursors.format(placed.place, query.order()));
    }
}
