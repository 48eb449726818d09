package dev.quorumgate.state.select;

import dev.quorumgate.metrics.model.GroupingKey;

/** A way to match selectors. All ways give the same results. */
public interface Matching {
    /** For readers, whose work is not counted. */
    Matching DIRECT = GroupSelector::matches;

    boolean matches(GroupSelector selector, GroupingKey key);
}
