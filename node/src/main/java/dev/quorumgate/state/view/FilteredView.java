package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.PushTimeGauges;
import java.util.function.Predicate;

/**
 * Creates views that contain a subset of the groups. They share the full view's name index, because a copy per request
 * would take a tenth of the heap.
 */
final class FilteredView {
    private FilteredView() {}

    static StateView of(StateView view, Predicate<GroupingKey> isKept) {
        return of(view, view.byKey().filter(isKept), isKept);
    }

    static StateView ofJob(StateView view, String job, Predicate<GroupingKey> isKept) {
        Predicate<GroupingKey> isInJob = key -> key.job().equals(job);
        return of(view, view.byKey().range(GroupingKey.ofJob(job), isInJob).filter(isKept), isInJob.and(isKept));
    }

    private static StateView of(StateView view, SortedTree<GroupingKey, Group> groups, Predicate<GroupingKey> isKept) {
        long series = 0;
        for (Leaf<GroupingKey, Group> leaf : groups) {
            for (int i = 0; i < leaf.size(); i++) {
                series += PushTimeGauges.SERIES_PER_GROUP
                        + leaf.value(i).families().seriesCount();
            }
        }
        History history = view.history()
                .with(view.history().trash().filter(isKept))
                .with(view.history().refusedGroups().filter(isKept))
                .with(view.history().tombstones().filter(isKept));
        return new StateView(
                view.position(),
                series,
                groups,
                view.byName(),
                view.labelNameSets(),
                history,
                view.rules(),
                view.backlog(),
                view.storedFormat());
    }
}
