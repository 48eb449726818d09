package dev.quorumgate.groups;

import dev.quorumgate.model.CodePointOrder;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.tree.SortedTree;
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
    abstract GroupFamilies with(List<GroupFamily> written, List<String> removed);

    /** See {@link Group#fingerprint}. */
    abstract long fingerprint(String name);

    /** Returns the number of metrics. */
    long seriesCount() {
        return all().stream().mapToLong(GroupFamily::metricCount).sum();
    }

    /**
     * Calls {@code visitor} with each family that is not as it was in {@code before}, in the order of the names. It may also be called with
     * some that are unchanged.
     */
    public void visitDifferences(GroupFamilies before, SortedTree.Differing<String, GroupFamily> visitor) {
        List<GroupFamily> old = before.all();
        int next = 0;
        for (GroupFamily now : all()) {
            GroupFamily same = null;
            while (same == null
                    && next < old.size()
                    && CodePointOrder.INSTANCE.compare(old.get(next).name(), now.name()) <= 0) {
                GroupFamily passed = old.get(next++);
                if (passed.name().equals(now.name())) {
                    same = passed;
                } else {
                    visitor.differs(passed.name(), passed, null);
                }
            }
            if (same == null || !now.equals(same)) {
                visitor.differs(now.name(), same, now);
            }
        }
        old.subList(next, old.size()).forEach(gone -> visitor.differs(gone.name(), gone, null));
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
