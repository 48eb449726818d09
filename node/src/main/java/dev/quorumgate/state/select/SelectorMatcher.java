package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;

/** A way to match selectors. All ways give the same results. */
public interface SelectorMatcher {
    /** For readers, whose work is not counted. */
    SelectorMatcher DIRECT = GroupSelector::matches;

    boolean matches(GroupSelector selector, GroupingKey key);
}
