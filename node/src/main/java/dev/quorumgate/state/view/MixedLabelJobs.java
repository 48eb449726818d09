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

    private final SortedTree<String, Integer> mismatchCounts;

    private MixedLabelJobs(SortedTree<String, Integer> mismatchCounts) {
        this.mismatchCounts = mismatchCounts;
    }

    boolean contains(String job) {
        return mismatchCounts.get(job) != null;
    }

    /** Returns a copy that accounts for a newly added key. {@code others} holds all other groups. */
    MixedLabelJobs with(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        return adjustMismatchCount(key.job(), countAddedMismatches(key, others));
    }

    /** Returns a copy that accounts for a removed key. {@code others} holds the remaining groups. */
    MixedLabelJobs without(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        return adjustMismatchCount(key.job(), -countAddedMismatches(key, others));
    }

    private static int countAddedMismatches(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        GroupingKey before = others.lowerKey(key);
        GroupingKey after = others.ceilingKey(key);
        return countLabelNameMismatch(before, key)
                + countLabelNameMismatch(key, after)
                - countLabelNameMismatch(before, after);
    }

    private static int countLabelNameMismatch(@Nullable GroupingKey a, @Nullable GroupingKey b) {
        return a != null && b != null && !a.hasSameLabelNames(b) && a.job().equals(b.job()) ? 1 : 0;
    }

    private MixedLabelJobs adjustMismatchCount(String job, int change) {
        if (change == 0) {
            return this;
        }
        int count = Objects.requireNonNullElse(mismatchCounts.get(job), 0) + change;
        return new MixedLabelJobs(count == 0 ? mismatchCounts.without(job) : mismatchCounts.with(job, count));
    }
}
