package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;
import java.util.function.BiPredicate;

/**
 * A strategy for matching a selector against a grouping key. Implementations may cache results or meter work, but all
 * return the same results.
 */
public interface SelectorMatcher {
    /** The unmetered matcher, for reads outside the state machine. */
    SelectorMatcher DIRECT = unmetered(GroupSelector::matches);

    /** Returns a matcher with the given test, which must not accept a key that the selector rejects. */
    static SelectorMatcher unmetered(BiPredicate<GroupSelector, GroupingKey> test) {
        return new SelectorMatcher() {
            @Override
            public boolean matches(GroupSelector selector, GroupingKey key) {
                return test.test(selector, key);
            }

            @Override
            public int[] findCandidates(SelectorIndex index, GroupingKey key) {
                return index.findCandidates(key.labels());
            }
        };
    }

    boolean matches(GroupSelector selector, GroupingKey key);

    /** Returns the positions of the selectors that must be tested for a key, in ascending order. Read-only. */
    int[] findCandidates(SelectorIndex index, GroupingKey key);
}
