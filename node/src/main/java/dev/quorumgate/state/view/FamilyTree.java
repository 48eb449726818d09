package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Stores a large group's families in a sorted tree, so that pushing a few families is cheap regardless of the group's
 * size.
 */
final class FamilyTree extends GroupFamilies {
    static final FamilyTree EMPTY = new FamilyTree(SortedTree.empty(CodePointOrder.INSTANCE));

    private final SortedTree<String, GroupFamily> byName;

    private FamilyTree(SortedTree<String, GroupFamily> byName) {
        this.byName = byName;
    }

    @Override
    public int size() {
        return byName.size();
    }

    @Override
    public List<String> names() {
        List<String> names = new ArrayList<>(size());
        byName.forEachEntry((name, family) -> names.add(name));
        return names;
    }

    @Override
    public List<GroupFamily> toList() {
        List<GroupFamily> families = new ArrayList<>(size());
        byName.forEachEntry((name, family) -> families.add(family));
        return families;
    }

    @Override
    public @Nullable GroupFamily get(String name) {
        return byName.get(name);
    }

    @Override
    @Nullable
    MetricFamily metrics(String name) {
        GroupFamily family = byName.get(name);
        return family == null ? null : family.family();
    }

    @Override
    public GroupFamilies with(List<GroupFamily> written, List<String> removed) {
        SortedTree<String, GroupFamily> next = byName;
        for (String name : removed) {
            next = next.without(name);
        }
        for (GroupFamily family : written) {
            next = next.with(family.name(), family);
        }
        boolean isReplaced = next.size() == written.size();
        return isReplaced && PackedFamilies.canHold(written) ? of(written) : new FamilyTree(next);
    }

    @Override
    public long seriesCount() {
        return toList().stream().mapToLong(GroupFamily::metricCount).sum();
    }

    @Override
    public long metricBytes() {
        return toList().stream().mapToLong(family -> family.byteCount()).sum();
    }

    @Override
    long fingerprint(String name) {
        return Objects.requireNonNull(byName.get(name)).fingerprint();
    }

    @Override
    public void visitDifferences(GroupFamilies before, SortedTree.DiffVisitor<String, GroupFamily> visitor) {
        if (before instanceof FamilyTree tree) {
            byName.visitDifferences(tree.byName, visitor);
        } else {
            super.visitDifferences(before, visitor);
        }
    }
}
