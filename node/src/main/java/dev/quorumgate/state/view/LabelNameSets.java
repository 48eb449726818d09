package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The distinct sets of label names that grouping keys use, with a group count for each set. In practice there are few
 * sets. Immutable.
 */
public final class LabelNameSets {
    /** Orders lists of label names lexicographically. */
    static final Comparator<List<String>> BY_NAMES = LabelNameSets::compare;

    static final LabelNameSets EMPTY = new LabelNameSets(SortedTree.empty(BY_NAMES), MixedLabelJobs.NONE);

    private static final long VISIT_UNITS = 15;

    /** The assumed number of comparisons per tree lookup, for work metering. */
    private static final long COMPARISONS = 20;

    private final SortedTree<List<String>, Integer> groupCounts;
    private final MixedLabelJobs mixedJobs;

    private LabelNameSets(SortedTree<List<String>, Integer> groupCounts, MixedLabelJobs mixedJobs) {
        this.groupCounts = groupCounts;
        this.mixedJobs = mixedJobs;
    }

    /** Returns a copy that counts a newly added key. {@code others} holds all other groups. */
    public LabelNameSets with(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        List<String> names = key.labelNames();
        Integer count = groupCounts.get(names);
        return new LabelNameSets(groupCounts.with(names, count == null ? 1 : count + 1), mixedJobs.with(key, others));
    }

    /** Returns a copy that no longer counts a removed key. {@code others} holds the remaining groups. */
    public LabelNameSets without(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        List<String> names = key.labelNames();
        Integer count = groupCounts.get(names);
        if (count == null) {
            throw new IllegalStateException("no group has the label names " + names);
        }
        return new LabelNameSets(
                count == 1 ? groupCounts.without(names) : groupCounts.with(names, count - 1),
                mixedJobs.without(key, others));
    }

    /** Returns whether a job's groups use more than one set of label names. */
    public boolean hasMixedLabelNames(String job) {
        return mixedJobs.contains(job);
    }

    /** Returns whether every grouping key has exactly the given label names. */
    public boolean containsOnly(List<String> names) {
        return groupCounts.isEmpty() || (groupCounts.size() == 1 && names.equals(groupCounts.firstKey()));
    }

    /** A subset of a series' label names, represented by their positions in the label list. */
    public static final class Subset {
        private final int[] positions;

        private Subset(int[] positions) {
            this.positions = positions;
        }

        public int size() {
            return positions.length;
        }

        /** Returns whether {@code isMarked} is true at the position of any label in this subset. */
        public boolean containsMarkedLabel(boolean[] isMarked) {
            for (int position : positions) {
                if (isMarked[position]) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Returns the grouping key formed from this subset of a series' labels, which identifies a group that could
         * contain the series.
         *
         * @param labels the series' labels, with the same names as in the subset search
         */
        public GroupingKey toGroupingKey(List<Label> labels) {
            List<Label> selected = new ArrayList<>(positions.length);
            for (int position : positions) {
                selected.add(labels.get(position));
            }
            return GroupingKey.of(selected);
        }
    }

    /**
     * Returns the label name sets that are subsets of {@code names}, other than {@code except}. The result is
     * incomplete if the budget runs out. The search skips all sets whose prefix contains a missing name, so it visits
     * few sets per result, and many unusual keys do not slow down every push.
     *
     * @param names sorted, distinct label names
     */
    List<Subset> findSubsets(List<String> names, List<String> except, WorkBudget budget) {
        List<Subset> subsets = new ArrayList<>();
        List<String> from = List.of();
        while (from != null) {
            List<String> set = groupCounts.ceilingKey(from);
            if (set == null || !budget.spend(VISIT_UNITS + 2L * set.size(), bytesToCompare(set))) {
                return subsets;
            }
            int[] positions = new int[set.size()];
            int found = matchPrefix(set, names, positions);
            if (found == set.size()) {
                if (!set.equals(except)) {
                    subsets.add(new Subset(positions));
                }
                from = appendToPrefix(set, found, "");
            } else {
                from = nextSearchKey(set, found, names, positions);
            }
        }
        return subsets;
    }

    /**
     * Looks up each name of {@code set} in {@code names}, stopping at the first missing name.
     *
     * @param positions receives each name's position, or the insertion point for the missing name
     * @return the number of names found
     */
    private static int matchPrefix(List<String> set, List<String> names, int[] positions) {
        int from = 0;
        for (int i = 0; i < positions.length; i++) {
            int position =
                    Collections.binarySearch(names.subList(from, names.size()), set.get(i), CodePointOrder.INSTANCE);
            positions[i] = from + (position < 0 ? -position - 1 : position);
            if (position < 0) {
                return i;
            }
            from = positions[i] + 1;
        }
        return positions.length;
    }

    /**
     * Returns a lower bound for the next possible subset, or null if there is none. Keeps the longest usable prefix of
     * the matched names, and advances the name after it.
     */
    private static @Nullable List<String> nextSearchKey(
            List<String> set, int found, List<String> names, int[] positions) {
        if (positions[found] < names.size()) {
            return appendToPrefix(set, found, names.get(positions[found]));
        }
        for (int i = found - 1; i >= 0; i--) {
            if (positions[i] + 1 < names.size()) {
                return appendToPrefix(set, i, names.get(positions[i] + 1));
            }
        }
        return null;
    }

    private static List<String> appendToPrefix(List<String> set, int count, String name) {
        List<String> names = new ArrayList<>(set.subList(0, count));
        names.add(name);
        return names;
    }

    private static long bytesToCompare(List<String> set) {
        long characters = 0;
        for (String name : set) {
            characters += name.length();
        }
        return COMPARISONS * characters;
    }

    private static int compare(List<String> a, List<String> b) {
        for (int i = 0; i < Math.min(a.size(), b.size()); i++) {
            int byName = CodePointOrder.compare(a.get(i), b.get(i));
            if (byName != 0) {
                return byName;
            }
        }
        return Integer.compare(a.size(), b.size());
    }
}
