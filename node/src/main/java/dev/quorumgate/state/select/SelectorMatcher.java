package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;

/**
 * A strategy for matching a selector against a grouping key. Implementations may cache results or meter work, but all
 * return the same results.
 */
public interface SelectorMatcher {
    /** The unmetered matcher, for reads outside the state machine. */
    SelectorMatcher DIRECT = GroupSelector::matches;

    boolean matches(GroupSelector selector, GroupingKey key);
}
