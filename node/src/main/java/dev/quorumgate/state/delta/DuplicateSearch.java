package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.List;

/** Finds the other groups that have a series of a given family. */
abstract sealed class DuplicateSearch permits DuplicateSeries, LegacyDuplicateSearch {
    /**
     * Returns the sorted keys of the {@code holders} other than {@code key} that have a series of {@code held}.
     *
     * @param isLimited whether the work of this search can make the command fail
     */
    abstract List<GroupingKey> among(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily held, boolean isLimited);

    /** Returns whether the removal of a family needs a search, because it may concern other groups with that name. */
    abstract boolean isNeededToRemoveFrom(FamilyIndexEntry named);

    /** Returns whether a search has stopped at its limit without an exception. The effects of its result must then be taken back. */
    abstract boolean isExceeded();

    /** Searches the groups that have the name with the type of {@code held}. */
    final List<GroupingKey> ofSameType(FamilyIndexEntry named, GroupingKey key, GroupFamily held, boolean isLimited) {
        return among(named.holdersOf(held.metadata().type()), key, held, isLimited);
    }

    /** Searches the groups that have the name with another type that fits. The result is sorted within each type. */
    final List<GroupingKey> ofOtherTypes(FamilyIndexEntry named, GroupingKey key, GroupFamily held, boolean isLimited) {
        MetricType type = held.metadata().type();
        List<GroupingKey> twins = new ArrayList<>();
        for (FamilyIndexEntry.Holders other : named.holders()) {
            if (other.type() != type && other.type().fits(type)) {
                twins.addAll(among(other.byKey(), key, held, isLimited));
            }
        }
        return twins;
    }
}
