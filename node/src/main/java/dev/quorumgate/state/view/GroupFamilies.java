package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.MetricFamily;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The pushed families of one group, sorted by name. Immutable. A usual group has them in one array, and a large one in a tree. Only memory
 * and speed depend on that.
 */
public abstract sealed class GroupFamilies permits PackedFamilies, FamilyTree {
    GroupFamilies() {}

    public static GroupFamilies none() {
        return PackedFamilies.EMPTY;
    }

    /** Returns these families, which must have unique names and be sorted by them. */
    public static GroupFamilies of(List<GroupFamily> sorted) {
        return none().with(sorted, List.of());
    }

    public abstract int size();

    public abstract List<String> names();

    public abstract List<GroupFamily> all();

    /** Returns the family with this name; null if there is none. */
    public abstract @Nullable GroupFamily get(String name);

    /** Like {@link #get}, for readers of many groups that need only the metrics. */
    abstract @Nullable MetricFamily metrics(String name);

    /** Returns a copy without the names in {@code removed}, and with the families in {@code written}, which are sorted. */
    public abstract GroupFamilies with(List<GroupFamily> written, List<String> removed);

    /** See {@link Group#fingerprint}. */
    abstract long fingerprint(String name);

    /** Returns the number of metrics. */
    public abstract long seriesCount();

    /** Returns the size of the metrics in canonical form. */
    public abstract long metricBytes();

    /** Returns the most that reading all families copies, in the bytes of {@link EntryWorkMeter}. It does not depend on the layout, which nodes choose freely. */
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
     * Calls {@code visitor} with each family that is not as it was in {@code before}, and perhaps with some that are unchanged. The families that
     * exist now come in the order of their names.
     */
    public void visitDifferences(GroupFamilies before, SortedTree.Differing<String, GroupFamily> visitor) {
        List<GroupFamily> all = all();
        for (String gone : before.namesExcept(all)) {
            visitor.differs(gone, before.get(gone), null);
        }
        for (GroupFamily now : all) {
            GroupFamily old = before.get(now.name());
            if (old == null || !now.equals(old)) {
                visitor.differs(now.name(), old, now);
            }
        }
    }

    @Override
    public final boolean equals(Object other) {
        return other instanceof GroupFamilies families && all().equals(families.all());
    }

    @Override
    public final int hashCode() {
        return all().hashCode();
    }

    @Override
    public final String toString() {
        return all().toString();
    }
}
