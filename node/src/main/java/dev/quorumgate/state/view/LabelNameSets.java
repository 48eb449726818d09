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
 * The distinct sets of label names that grouping keys use, with the number of groups of each. In practice, there are few.
 * Immutable.
 */
public final class LabelNameSets {
    /** Orders lists of names by the first names that differ. */
    static final Comparator<List<String>> BY_NAMES = LabelNameSets::compare;

    static final LabelNameSets EMPTY = new LabelNameSets(SortedTree.empty(BY_NAMES), MixedLabelJobs.NONE);

    private static final long VISIT_STEPS = 15;

    /** Comparisons until a list of names is found among many. */
    private static final long COMPARISONS = 20;

    private final SortedTree<List<String>, Integer> groupCounts;
    private final MixedLabelJobs mixedJobs;

    private LabelNameSets(SortedTree<List<String>, Integer> groupCounts, MixedLabelJobs mixedJobs) {
        this.groupCounts = groupCounts;
        this.mixedJobs = mixedJobs;
    }

    /** Returns the sets after a key was added to {@code others}. */
    public LabelNameSets with(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        List<String> names = key.names();
        Integer count = groupCounts.get(names);
        return new LabelNameSets(groupCounts.with(names, count == null ? 1 : count + 1), mixedJobs.with(key, others));
    }

    /** Returns the sets after a key was removed, which left {@code others}. */
    public LabelNameSets without(GroupingKey key, SortedTree<GroupingKey, ?> others) {
        List<String> names = key.names();
        Integer count = groupCounts.get(names);
        if (count == null) {
            throw new IllegalStateException("no group has the label names " + names);
        }
        return new LabelNameSets(
                count == 1 ? groupCounts.without(names) : groupCounts.with(names, count - 1),
                mixedJobs.without(key, others));
    }

    /** Returns whether the groups of a job use several sets. */
    public boolean areMixedIn(String job) {
        return mixedJobs.has(job);
    }

    /** Returns whether no group uses another set of label names than {@code names}. */
    public boolean hasOnly(List<String> names) {
        return groupCounts.isEmpty() || (groupCounts.size() == 1 && names.equals(groupCounts.firstKey()));
    }

    /** A set of label names, with their positions in a list of labels. */
    public static final class Contained {
        private final int[] positions;

        private Contained(int[] positions) {
            this.positions = positions;
        }

        /** Returns the number of names. */
        public int size() {
            return positions.length;
        }

        /** Returns whether one of the names is at a marked position. */
        public boolean hasAnyOf(boolean[] isMarked) {
            for (int position : positions) {
                if (isMarked[position]) {
                    return true;
                }
            }
            return false;
        }

        /**
         * Returns the key of the group with these label names in which a series can be.
         *
         * @param labels labels of the series, with all names that were searched
         */
        public GroupingKey keyFrom(List<Label> labels) {
            List<Label> chosen = new ArrayList<>(positions.length);
            for (int position : positions) {
                chosen.add(labels.get(position));
            }
            return GroupingKey.of(chosen);
        }
    }

    /**
     * Returns the sets other than {@code except} whose names all occur in {@code names}, or only some of them if the work exceeds
     * the limit. The search looks at the contained sets, and at few others for each of them: it skips all sets that begin with
     * names that do not occur. So many unusual keys do not make each push expensive.
     *
     * @param names sorted, without duplicates
     */
    List<Contained> containedIn(List<String> names, List<String> except, WorkBudget effort) {
        List<Contained> contained = new ArrayList<>();
        List<String> from = List.of();
        while (from != null) {
            List<String> set = groupCounts.ceilingKey(from);
            if (set == null || !effort.spend(VISIT_STEPS + 2L * set.size(), bytesToCompare(set))) {
                return contained;
            }
            int[] positions = new int[set.size()];
            int found = find(set, names, positions);
            if (found == set.size()) {
                if (!set.equals(except)) {
                    contained.add(new Contained(positions));
                }
                from = followedBy(set, found, "");
            } else {
                from = next(set, found, names, positions);
            }
        }
        return contained;
    }

    /**
     * Finds the names of {@code set} one after the other.
     *
     * @param positions receives the position of each name, and for the first missing one, the position of the next name after it
     * @return the number of names that were found before one was missing
     */
    private static int find(List<String> set, List<String> names, int[] positions) {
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
     * Returns where the next set can be: the first names that were found remain, and the last of them that can moves on to the
     * next name.
     */
    private static @Nullable List<String> next(List<String> set, int found, List<String> names, int[] positions) {
        if (positions[found] < names.size()) {
            return followedBy(set, found, names.get(positions[found]));
        }
        for (int i = found - 1; i >= 0; i--) {
            if (positions[i] + 1 < names.size()) {
                return followedBy(set, i, names.get(positions[i] + 1));
            }
        }
        return null;
    }

    private static List<String> followedBy(List<String> set, int count, String name) {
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
