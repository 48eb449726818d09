package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The jobs whose grouping keys use more than one set of label names. Only in these jobs can two groups contain the same
 * series. The class counts each job's adjacent keys whose label names differ, so other jobs take no memory. Immutable.
 */
final class MixedLabelJobs {
    static final MixedLabelJobs NONE = new MixedLabelJobs(SortedTree.empty(CodePointOrder.INSTANCE));

    private final SortedTree<String, Integer> differingNeighbours;

    private MixedLabelJobs(SortedTree<String, Integer> differingNeighbours) {
        this.differingNeighbours = differingNeighbours;
    }

    boolean has(String job) {
        return differingNeighbours.get(job) != null;
    }

    /** Returns a copy that accounts for a newly added key. {@code others} holds all other groups. */
    MixedLabelJobs with(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        return changed(key.job(), addedBy(key, others));
    }

    /** Returns a copy that accounts for a removed key. {@code others} holds the remaining groups. */
    MixedLabelJobs without(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        return changed(key.job(), -addedBy(key, others));
    }

    private static int addedBy(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        GroupingKey before = others.lowerKey(key);
        GroupingKey after = others.ceilingKey(key);
        return differences(before, key) + differences(key, after) - differences(before, after);
    }

    private static int differences(@Nullable GroupingKey a, @Nullable GroupingKey b) {
        return a != null && b != null && !a.hasNamesOf(b) && a.job().equals(b.job()) ? 1 : 0;
    }

    private MixedLabelJobs changed(String job, int change) {
        if (change == 0) {
            return this;
        }
        int count = Objects.requireNonNullElse(differingNeighbours.get(job), 0) + change;
        return new MixedLabelJobs(count == 0 ? differingNeighbours.without(job) : differingNeighbours.with(job, count));
    }
}
