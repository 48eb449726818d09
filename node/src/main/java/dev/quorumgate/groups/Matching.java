package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;

/** A way to match selectors. All ways give the same results. */
interface Matching {
    /** For readers, whose work is not counted. */
    Matching DIRECT = GroupSelector::matches;

    boolean matches(GroupSelector selector, GroupingKey key);
}
