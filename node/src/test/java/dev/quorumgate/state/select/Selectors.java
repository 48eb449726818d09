package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Builds and evaluates selectors in tests, without checked exceptions for invalid input. */
public final class Selectors {
    private Selectors() {}

    public static LabelMatcher matcher(String name, LabelMatcher.Operator operator, String value) {
        try {
            return LabelMatcher.of(name, operator, value);
        } catch (InvalidSelectorException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static GroupSelector of(List<LabelMatcher> matchers) {
        try {
            return GroupSelector.of(matchers);
        } catch (InvalidSelectorException e) {
            throw new IllegalArgumentException(e);
        }
    }

    public static boolean matches(GroupSelector selector, GroupingKey key) {
        return selector.matchers().stream().allMatch(matcher -> matcher.matches(matcher.findLabelValue(key)));
    }

    /**
     * Returns the expected cost of matching a selector against the keys, assuming that all label values fit in the
     * match cache.
     */
    public static long expectedMatchCost(GroupSelector selector, Collection<GroupingKey> keys) {
        List<LabelMatcher> equalityMatchers = selector.matchers().stream()
                .filter(matcher -> matcher.programSize() == 0)
                .toList();
        List<LabelMatcher> patterns = selector.matchers().stream()
                .filter(matcher -> matcher.programSize() > 0)
                .toList();
        long steps = 0;
        for (int i = 0; i < patterns.size(); i++) {
            GroupSelector earlierMatchers = of(
                    Stream.concat(equalityMatchers.stream(), patterns.stream().limit(i))
                            .toList());
            Set<String> seen = new HashSet<>();
            for (GroupingKey key : keys) {
                String value = patterns.get(i).findLabelValue(key);
                if (matches(earlierMatchers, key) && seen.add(value)) {
                    steps += patterns.get(i).programSize() * (value.length() + 1L);
                }
            }
        }
        return steps;
    }
}
