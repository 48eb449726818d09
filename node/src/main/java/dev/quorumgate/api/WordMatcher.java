package dev.quorumgate.api;

import dev.quorumgate.groups.Group;
import dev.quorumgate.groups.GroupFamily;
import dev.quorumgate.groups.Groups;
import dev.quorumgate.groups.SharedFamily;
import dev.quorumgate.groups.TimeFamilies;
import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.Label;
import dev.quorumgate.model.MetricCursor;
import dev.quorumgate.model.MetricFamily;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Finds words in metric names and label values, in any case. A set of words is a number with a bit for each. For one thread. */
final class WordMatcher {
    private final List<String> words;
    private final int all;
    private final Map<String, Integer> byMetricName = new HashMap<>();

    /** @param words in lower case, at most 30 */
    WordMatcher(List<String> words) {
        this.words = words;
        this.all = (1 << words.size()) - 1;
    }

    /** Returns the groups that have all words. */
    List<Group> filter(List<Group> groups, Groups view) {
        if (groups.size() < view.byKey().size() / 4) {
            return groups.stream()
                    .filter(group -> matches(group.key(), view.families(group)))
                    .toList();
        }
        // One walk over all families saves a look-up for each of them.
        Map<GroupingKey, Integer> inSeries = new HashMap<>();
        view.byName().forEachEntry((name, named) -> {
            if (!TimeFamilies.reserves(name)) {
                named.holders().forEach(holders -> collect(holders, inSeries));
            }
        });
        List<Group> matching = new ArrayList<>();
        for (Group group : groups) {
            int found = inKey(group.key()) | inSeries.getOrDefault(group.key(), 0);
            for (int i = 0; found != all && i < group.familyNames().size(); i++) {
                found |= inMetricName(group.familyNames().get(i));
            }
            if (found == all) {
                matching.add(group);
            }
        }
        return matching;
    }

    /** Returns whether one group has all words. */
    boolean matches(GroupingKey key, List<GroupFamily> families) {
        int found = inKey(key);
        for (int i = 0; found != all && i < families.size(); i++) {
            MetricFamily family = families.get(i).family();
            found |= inMetricName(family.name()) | inSeries(key, family);
        }
        return found == all;
    }

    private void collect(SharedFamily.Holders holders, Map<GroupingKey, Integer> byGroup) {
        holders.byKey().forEachEntry((key, held) -> {
            int found = inSeries(key, held.family());
            if (found != 0) {
                byGroup.merge(key, found, (some, more) -> some | more);
            }
        });
    }

    private int inKey(GroupingKey key) {
        int found = 0;
        for (Label label : key.labels()) {
            found |= in(label.value());
        }
        return found;
    }

    private int inMetricName(String name) {
        return byMetricName.computeIfAbsent(name, this::in);
    }

    private int inSeries(GroupingKey key, MetricFamily family) {
        int found = 0;
        for (MetricCursor metric = family.cursor(); found != all && metric.nextMetric(); ) {
            int labels = 0;
            while (metric.nextLabel()) {
                labels++;
            }
            if (labels > key.labels().size()) { // otherwise it has only the grouping labels
                for (Label label : metric.labels()) {
                    found |= in(label.value());
                }
            }
        }
        return found;
    }

    private int in(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        int found = 0;
        for (int i = 0; i < words.size(); i++) {
            found |= lower.contains(words.get(i)) ? 1 << i : 0;
        }
        return found;
    }
}
