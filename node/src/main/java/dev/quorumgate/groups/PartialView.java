package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.tree.Leaf;
import dev.quorumgate.tree.SortedTree;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Creates a view with only some of the groups. Blocks of groups that stay whole keep their rendered text. */
final class PartialView {
    private PartialView() {}

    static Groups of(Groups view, Predicate<GroupingKey> isKept) {
        SortedTree<GroupingKey, Group> groups = view.byKey().filter(isKept);
        Set<GroupingKey> keys = new HashSet<>();
        Set<String> names = new HashSet<>();
        long series = 0;
        for (Leaf<GroupingKey, Group> leaf : groups) {
            for (int i = 0; i < leaf.size(); i++) {
                keys.add(leaf.key(i));
                names.addAll(leaf.value(i).familyNames());
                series += TimeFamilies.EACH + leaf.value(i).families().seriesCount();
            }
        }
        if (!keys.isEmpty()) {
            names.addAll(List.of(TimeFamilies.PUSH_TIME.name(), TimeFamilies.FAILURE_TIME.name()));
        }
        History history = view.history().with(view.history().trash().filter(isKept));
        return new Groups(
                view.position(),
                series,
                groups,
                families(view, names, keys),
                view.labelNameSets(),
                history,
                view.rules(),
                view.backlog());
    }

    private static SortedTree<String, SharedFamily> families(Groups view, Set<String> names, Set<GroupingKey> keys) {
        SortedTree<String, SharedFamily> families = Groups.EMPTY.byName();
        for (Leaf<String, SharedFamily> leaf : view.byName().filter(names::contains)) {
            for (int i = 0; i < leaf.size(); i++) {
                families = families.with(leaf.key(i), leaf.value(i).filter(keys::contains));
            }
        }
        return families;
    }
}
