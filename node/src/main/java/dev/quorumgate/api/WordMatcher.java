package dev.quorumgate.api;

import dev.quorumgate.groups.DeletedGroup;
import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.GroupFamily;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.Selection;
import dev.quorumgate.groups.TooMuchToMatchException;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.tree.Leaf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Finds words in metric names and label values, in any case. For one thread. */
final class WordMatcher {
    private final List<String> words;
    private final Map<String, String> lowerNames = new HashMap<>();

    /** The label values of each group of a leaf. The leaf keeps them, so the next letter that a user types reads no series. */
    private record OfLeaf(List<String> values) {}

    /** @param words in lower case */
    WordMatcher(List<String> words) {
        this.words = words;
    }

    /** Returns the selected groups that have all words, in the order of their keys. */
    List<Group> find(Groups view, Selection selection) throws TooMuchToMatchException {
        List<Group> found = new ArrayList<>();
        for (Leaf<GroupingKey, Group> leaf : view.byKey()) {
            for (int i = 0; i < leaf.size(); i++) {
                if (selection.chooses(leaf.key(i))
                        && hasAll(labelValues(leaf).get(i), leaf.value(i).familyNames())) {
                    found.add(leaf.value(i));
                }
            }
        }
        return found;
    }

    boolean matches(DeletedGroup deleted) {
        return words.isEmpty()
                || hasAll(
                        labelValues(deleted.key(), deleted.families()),
                        deleted.group().familyNames());
    }

    boolean matches(GroupingKey key) {
        return hasAll(labelValues(key, List.of()), List.of());
    }

    private boolean hasAll(String labelValues, List<String> metricNames) {
        for (String word : words) {
            if (!labelValues.contains(word) && !isInAny(word, metricNames)) {
                return false;
            }
        }
        return true;
    }

    private boolean isInAny(String word, List<String> metricNames) {
        for (String name : metricNames) {
            if (lowerNames
                    .computeIfAbsent(name, each -> each.toLowerCase(Locale.ROOT))
                    .contains(word)) {
                return true;
            }
        }
        return false;
    }

    private static List<String> labelValues(Leaf<GroupingKey, Group> leaf) {
        return leaf.derived(
                        OfLeaf.class,
                        same -> new OfLeaf(IntStream.range(0, same.size())
                                .mapToObj(i -> labelValues(
                                        same.key(i), same.value(i).families().all()))
                                .toList()))
                .values;
    }

    /** Returns the distinct values in lower case, one on each line. */
    private static String labelValues(GroupingKey key, List<GroupFamily> families) {
        Set<String> values = new LinkedHashSet<>();
        key.labels().forEach(label -> values.add(label.value()));
        for (GroupFamily held : families) {
            for (MetricCursor metric = held.family().cursor(); metric.nextMetric(); ) {
                int labels = 0;
                while (metric.nextLabel()) {
                    labels++;
                }
                if (labels > key.labels().size()) { // otherwise it has only the grouping labels
                    metric.labels().forEach(label -> values.add(label.value()));
                }
            }
        }
        return String.join("\n", values).toLowerCase(Locale.ROOT);
    }
}
