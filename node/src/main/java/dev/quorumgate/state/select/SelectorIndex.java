package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiPredicate;

/**
 * Finds the selectors of a list that match a group, without testing each of them. For {@code job}, and for other labels
 * that many selectors test, the index caches the selectors that accept a label value. The <em>candidates</em> of a
 * group are those that accept all of its indexed values. Thread-safe.
 */
public final class SelectorIndex {
    /** Testing this many selectors is about as fast as a lookup. */
    private static final int FEW_SELECTORS = 4;

    // Together, these limit the caches to about one megabyte for usual values, and five in the worst case.
    private static final int LABELS_MAX = 4;
    private static final int CACHED_VALUES_MAX = 2048;
    private static final int VALUE_LENGTH_MAX = 250;

    private final List<GroupSelector> selectors;
    private final BiPredicate<LabelMatcher, String> accepts;
    private final List<LabelIndex> labels;

    private SelectorIndex(List<GroupSelector> selectors, BiPredicate<LabelMatcher, String> accepts) {
        this.selectors = selectors;
        this.accepts = accepts;
        Map<String, Map<LabelMatcher, BitSet>> byLabel = new TreeMap<>();
        for (int i = 0; i < selectors.size(); i++) {
            for (LabelMatcher matcher : selectors.get(i).matchers()) {
                byLabel.computeIfAbsent(matcher.name(), any -> new LinkedHashMap<>())
                        .computeIfAbsent(matcher, any -> new BitSet())
                        .set(i);
            }
        }
        this.labels = byLabel.values().stream()
                .map(LabelIndex::new)
                .filter(label -> label.useCount() > FEW_SELECTORS)
                .sorted(Comparator.comparing((LabelIndex label) -> !label.isJob())
                        .thenComparing(label -> -label.matchers.length))
                .limit(LABELS_MAX)
                .toList();
    }

    /** Returns an index for callers that test only some candidates. It never runs RE2J to find them. */
    public static SelectorIndex forCandidates(List<GroupSelector> selectors) {
        return new SelectorIndex(selectors, LabelMatcher::mayMatch);
    }

    /** Returns an index for callers that need all matches. It also caches the results of RE2J for {@code job}. */
    public static SelectorIndex forAllMatches(List<GroupSelector> selectors) {
        return new SelectorIndex(
                selectors,
                // A pattern on another label may be affordable only for the groups of its own job.
                (matcher, value) ->
                        matcher.name().equals(GroupingKey.JOB) ? matcher.matches(value) : matcher.mayMatch(value));
    }

    /** Returns the positions of the selectors that may match the key. */
    public BitSet findCandidates(GroupingKey key) {
        BitSet candidates = new BitSet(selectors.size());
        candidates.set(0, selectors.size());
        for (int i = 0; i < labels.size() && candidates.cardinality() > FEW_SELECTORS; i++) {
            labels.get(i).removeRejecting(key, candidates);
        }
        return candidates;
    }

    /** Returns the positions of the selectors that match the key. */
    public BitSet findMatches(GroupingKey key) {
        BitSet matches = findCandidates(key);
        for (int i = matches.nextSetBit(0); i >= 0; i = matches.nextSetBit(i + 1)) {
            matches.set(i, selectors.get(i).matches(key));
        }
        return matches;
    }

    /** The distinct matchers on one label, each with the positions of the selectors that have it. */
    private final class LabelIndex {
        private final LabelMatcher[] matchers;
        private final BitSet[] positions;
        private final Map<String, BitSet> rejectingByValue = new ConcurrentHashMap<>();

        LabelIndex(Map<LabelMatcher, BitSet> positionsByMatcher) {
            this.matchers = positionsByMatcher.keySet().toArray(LabelMatcher[]::new);
            this.positions = positionsByMatcher.values().toArray(BitSet[]::new);
        }

        boolean isJob() {
            return matchers[0].name().equals(GroupingKey.JOB);
        }

        int useCount() {
            return List.of(positions).stream().mapToInt(BitSet::cardinality).sum();
        }

        void removeRejecting(GroupingKey key, BitSet candidates) {
            String value = matchers[0].findLabelValue(key);
            if (value.length() > VALUE_LENGTH_MAX) {
                return;
            }
            BitSet rejecting = rejectingByValue.get(value);
            if (rejecting == null) {
                rejecting = findRejecting(value);
                if (rejectingByValue.size() >= CACHED_VALUES_MAX) {
                    rejectingByValue.clear();
                }
                rejectingByValue.put(value, rejecting);
            }
            candidates.andNot(rejecting);
        }

        private BitSet findRejecting(String value) {
            BitSet rejecting = new BitSet(selectors.size());
            for (int i = 0; i < matchers.length; i++) {
                if (!accepts.test(matchers[i], value)) {
                    rejecting.or(positions[i]);
                }
            }
            return rejecting;
        }
    }
}
