package dev.quorumgate.api;

import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.TooMuchToMatchException;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.tree.Leaf;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;

/**
 * One page of a list of groups.
 *
 * @param groups in the requested order
 * @param total number of matching groups on all pages
 * @param before number of groups on earlier pages
 * @param previousCursor cursor of the previous page, unless that is the first one, which has no cursor
 * @param nextCursor cursor of the next page
 */
public record GroupPage(
        List<Group> groups, long total, long before, Optional<String> previousCursor, Optional<String> nextCursor) {
    public static GroupPage of(Groups view, GroupQuery query) throws TooMuchToMatchException {
        return of(view, query.groups(view), query);
    }

    /**
     * Returns the page that a query asks for, and sorts at most two pages of groups for that.
     *
     * @param matching groups of the view, in the order of their keys
     */
    public static GroupPage of(Groups view, List<Group> matching, GroupQuery query) {
        boolean sizeCounts = query.order().sort() == GroupOrder.Sort.SIZE;
        Comparator<GroupOrder.Place> order = query.order().comparator();
        // One more than a page in both directions shows whether another page follows.
        Nearest after = new Nearest(order, query.limit() + 1);
        Nearest before = new Nearest(order.reversed(), query.limit() + 1);
        int total = 0;
        long beforeCount = 0;
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            List<GroupSize> sizes = sizeCounts ? GroupSize.of(leaf) : List.of();
            for (int i = 0; i < leaf.size(); i++) {
                if (total == matching.size() || !matching.get(total).key().equals(leaf.key(i))) {
                    continue;
                }
                Group group = leaf.value(i);
                total++;

                GroupOrder.Place place =
                        query.order().place(group, sizeCounts ? sizes.get(i).bytes() : 0);
                boolean isAfter = query.cursor().isEmpty()
                        || order.compare(place, query.cursor().get()) > 0;
                (isAfter ? after : before).offer(place, group);
                beforeCount += isAfter ? 0 : 1;
            }
        }
        return new GroupPage(
                after.groups(query.limit()),
                total,
                beforeCount,
                // The previous page begins after the place that is one further away than the number of its groups.
                before.at(query.limit()).map(place -> Cursors.format(place, query.order())),
                after.isMoreThan(query.limit())
                        ? after.at(query.limit() - 1).map(place -> Cursors.format(place, query.order()))
                        : Optional.empty());
    }

    /** The first few of many groups, in the order of their places. */
    private static final class Nearest {
        private record Placed(GroupOrder.Place place, Group group) {}

        private final int most;
        private final Comparator<Placed> order;

        /** The last one is on top. */
        private final PriorityQueue<Placed> kept;

        Nearest(Comparator<GroupOrder.Place> order, int most) {
            this.most = most;
            this.order = Comparator.comparing(Placed::place, order);
            this.kept = new PriorityQueue<>(this.order.reversed());
        }

        void offer(GroupOrder.Place place, Group group) {
            Placed placed = new Placed(place, group);
            Placed last = kept.peek();
            if (kept.size() == most && last != null && order.compare(placed, last) >= 0) {
                return;
            }
            kept.add(placed);
            if (kept.size() > most) {
                kept.poll();
            }
        }

        boolean isMoreThan(int count) {
            return kept.size() > count;
        }

        /** Returns the place of the group after this number of others; empty if there are not that many. */
        Optional<GroupOrder.Place> at(int index) {
            return kept.size() > index ? Optional.of(sorted().get(index).place) : Optional.empty();
        }

        List<Group> groups(int limit) {
            return sorted().stream().limit(limit).map(Placed::group).toList();
        }

        private List<Placed> sorted() {
            return kept.stream().sorted(order).toList();
        }
    }
}
