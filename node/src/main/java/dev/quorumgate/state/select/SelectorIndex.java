package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Label;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Finds the selectors of a list that may match a group, in a time that does not depend on the other selectors.
 * Immutable.
 *
 * <p>Each selector is filed under one of its matchers: under the values that the matcher spells out, or the prefixes
 * that it requires. A selector without such a matcher is a candidate for every group. The state machine counts work for
 * each candidate, so this filing is part of log format 13.
 *
 * <p>All methods return positions in ascending order, in arrays that the caller must not modify.
 */
public final class SelectorIndex {
    private static final int[] NONE = {};

    /** Bounds a lookup, which tries each length of prefix. */
    private static final int PREFIX_LENGTH_MAX = 64;

    /** Testing this many selectors is about as fast as a lookup. */
    private static final int FEW_SELECTORS = 2;

    private record Term(String label, String text, boolean isPrefix) {}

    private final List<GroupSelector> selectors;
    private final int[] all;
    private final int[] unfiled;
    private final Map<Term, int[]> filed;
    private final Map<String, int[]> prefixLengthsByLabel;

    public SelectorIndex(List<GroupSelector> selectors) {
        this(selectors, IntStream.range(0, selectors.size()).toArray());
    }

    /** Creates an index of the selectors at the given ascending positions. */
    public SelectorIndex(List<GroupSelector> selectors, int[] positions) {
        this.selectors = selectors;
        this.all = positions;
        Map<Term, Integer> uses = new HashMap<>();
        for (int position : positions) {
            for (LabelMatcher matcher : selectors.get(position).matchers()) {
                termsOf(matcher).forEach(term -> uses.merge(term, 1, Integer::sum));
            }
        }
        IntStream.Builder rest = IntStream.builder();
        Map<Term, List<Integer>> byTerm = new HashMap<>();
        Map<String, BitSet> lengths = new HashMap<>();
        for (int position : positions) {
            List<Term> terms =
                    positions.length <= FEW_SELECTORS ? List.of() : chooseTerms(selectors.get(position), uses);
            if (terms.isEmpty()) {
                rest.add(position);
            }
            for (Term term : terms) {
                byTerm.computeIfAbsent(term, any -> new ArrayList<>(1)).add(position);
                BitSet ofLabel = lengths.computeIfAbsent(term.label, any -> new BitSet());
                if (term.isPrefix) {
                    ofLabel.set(term.text.length());
                }
            }
        }
        this.unfiled = rest.build().toArray();
        this.filed = mapValues(byTerm, list -> list.stream().mapToInt(Integer::intValue));
        this.prefixLengthsByLabel = mapValues(lengths, BitSet::stream);
    }

    private static <K, V> Map<K, int[]> mapValues(Map<K, V> map, Function<V, IntStream> convert) {
        Map<K, int[]> converted = new HashMap<>();
        map.forEach((key, value) -> converted.put(key, convert.apply(value).toArray()));
        return converted;
    }

    /**
     * Returns the terms of the matcher that the fewest selectors share, as the host in a rule for each host of a job.
     */
    private static List<Term> chooseTerms(GroupSelector selector, Map<Term, Integer> uses) {
        List<Term> best = List.of();
        int bestUses = Integer.MAX_VALUE;
        for (LabelMatcher matcher : selector.matchersByCost()) {
            List<Term> terms = termsOf(matcher);
            int mostUses = terms.stream()
                    .mapToInt(term -> uses.getOrDefault(term, 0))
                    .max()
                    .orElse(Integer.MAX_VALUE);
            if (mostUses < bestUses) {
                best = terms;
                bestUses = mostUses;
            }
        }
        return best;
    }

    /** Returns no terms if the matcher may accept a missing label, or a value with any beginning. */
    private static List<Term> termsOf(LabelMatcher matcher) {
        List<Term> terms = new ArrayList<>(1);
        for (Glob glob : matcher.alternatives()) {
            String text = glob.prefix();
            if (text.isEmpty()) {
                return List.of();
            }
            Term term = glob.isLiteral()
                    ? new Term(matcher.name(), text, false)
                    : new Term(matcher.name(), text.substring(0, Math.min(text.length(), PREFIX_LENGTH_MAX)), true);
            if (!terms.contains(term)) {
                terms.add(term);
            }
        }
        return terms;
    }

    public int[] all() {
        return all;
    }

    /** Returns the selectors that may match a group with these labels. */
    public int[] findCandidates(List<Label> labels) {
        int[] candidates = unfiled;
        for (int i = 0; i < labels.size() && !filed.isEmpty(); i++) {
            String name = labels.get(i).name();
            String value = labels.get(i).value();
            int[] lengths = prefixLengthsByLabel.get(name);
            if (lengths != null) {
                candidates = union(candidates, filed.getOrDefault(new Term(name, value, false), NONE));
                for (int j = 0; j < lengths.length && lengths[j] <= value.length(); j++) {
                    Term prefix = new Term(name, value.substring(0, lengths[j]), true);
                    candidates = union(candidates, filed.getOrDefault(prefix, NONE));
                }
            }
        }
        return candidates;
    }

    /** Returns the selectors that may {@linkplain GroupSelector#includes include} the given one. */
    public int[] findCandidates(GroupSelector selector) {
        return findCandidates(selector.matchers().stream()
                .flatMap(matcher ->
                        matcher.alternatives().stream().limit(1).map(glob -> new Label(matcher.name(), glob.prefix())))
                .toList());
    }

    /** Returns the selectors that match the key. Unmetered, so the state machine must not call this method. */
    public int[] findMatches(GroupingKey key) {
        int[] candidates = findCandidates(key.labels());
        int[] matches = new int[candidates.length];
        int count = 0;
        for (int position : candidates) {
            if (selectors.get(position).matches(key)) {
                matches[count++] = position;
            }
        }
        return Arrays.copyOf(matches, count);
    }

    /** Returns an upper bound on the total cost of any group's candidates. */
    public long boundCost(ToLongFunction<GroupSelector> cost) {
        ToLongFunction<int[]> sum = positions -> IntStream.of(positions)
                .mapToLong(position -> cost.applyAsLong(selectors.get(position)))
                .sum();
        // A group has one value of each label, and so one prefix of each length.
        Map<List<?>, Long> highest = new HashMap<>();
        filed.forEach((term, positions) -> highest.merge(
                List.of(term.label, term.isPrefix ? term.text.length() : 0), sum.applyAsLong(positions), Math::max));
        return Math.min(
                sum.applyAsLong(all),
                sum.applyAsLong(unfiled) + highest.values().stream().reduce(0L, Long::sum));
    }

    /** Merges two ascending arrays, and may return one of them. */
    public static int[] union(int[] first, int[] second) {
        if (first.length == 0 || second.length == 0) {
            return first.length == 0 ? second : first;
        }
        int[] merged = new int[first.length + second.length];
        int count = 0;
        for (int i = 0, j = 0; i < first.length || j < second.length; ) {
            int left = i < first.length ? first[i] : Integer.MAX_VALUE;
            int right = j < second.length ? second[j] : Integer.MAX_VALUE;
            merged[count++] = Math.min(left, right);
            i += left <= right ? 1 : 0;
            j += right <= left ? 1 : 0;
        }
        return count == merged.length ? merged : Arrays.copyOf(merged, count);
    }
}
