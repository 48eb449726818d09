package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pushed families of one group, sorted by name. A typical group packs them into one array, and a large group uses a
 * tree. The representation affects only memory use and speed. Immutable.
 */
public abstract sealed class GroupFamilies permits PackedFamilies, FamilyTree {
    GroupFamilies() {}

    public static GroupFamilies empty() {
        return PackedFamilies.EMPTY;
    }

    /** Creates an instance from families that are sorted by name and have unique names. */
    public static GroupFamilies of(List<GroupFamily> sorted) {
        return empty().with(sorted, List.of());
    }

    public abstract int size();

    public abstract List<String> names();

    public abstract List<GroupFamily> toList();

    /** Returns the family with this name; null if there is none. */
    public abstract @Nullable GroupFamily get(String name);

    /**
     * Returns the named family's metrics, or null if absent. Cheaper than {@link #get} for callers that read many
     * groups.
     */
    abstract @Nullable MetricFamily metrics(String name);

    /**
     * Returns a copy without the names in {@code removed}, and with the families in {@code written}, which are sorted.
     */
    public abstract GroupFamilies with(List<GroupFamily> written, List<String> removed);

    /** Returns a value that changes whenever the named family's metrics change. See {@link Group#fingerprint}. */
    abstract long fingerprint(String name);

    public abstract long seriesCount();

    /** Returns the size of all metrics in their canonical encoding. */
    public abstract long metricBytes();

    /**
     * Returns an upper bound on the bytes copied to read all families, for the {@link EntryWorkLimiter}. The result is
     * independent of the representation, which may differ between nodes.
     */
    public final long workToUnpack() {
        long bytes = size() > PackedFamilies.FAMILIES_MAX ? 0 : metricBytes();
        return bytes > PackedFamilies.METRIC_BYTES_MAX ? 0 : bytes;
    }

    /** Returns the names of the families that {@code sorted} lacks. */
    public final List<String> namesExcept(List<GroupFamily> sorted) {
        List<String> others = new ArrayList<>();
        int next = 0;
        for (String name : names()) {
            while (next < sorted.size()
                    && CodePointOrder.INSTANCE.compare(sorted.get(next).name(), name) < 0) {
                next++;
            }
            if (next < sorted.size() && sorted.get(next).name().equals(name)) {
                next++;
            } else {
                others.add(name);
            }
        }
        return others;
    }

    /**
     * Calls {@code visitor} for each family that differs from {@code before}, and possibly for some unchanged families.
     * Families that still exist are visited in name order.
     */
    public void visitDifferences(GroupFamilies before, SortedTree.DiffVisitor<String, GroupFamily> visitor) {
        List<GroupFamily> families = toList();
        for (String removedName : before.namesExcept(families)) {
            visitor.onDifference(removedName, before.get(removedName), null);
        }
        for (GroupFamily current : families) {
            GroupFamily old = before.get(current.name());
            if (old == null || !current.equals(old)) {
                visitor.onDifference(current.name(), old, current);
            }
        }
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof GroupFamilies families && toList().equals(families.toList());
    }

    @Override
    public final int hashCode() {
        return toList().hashCode();
    }

    @Override
    public final String toString() {
        return toList().toString();
    }
}
