package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds duplicate series: given one group's family, finds the other groups that contain a series with the same name and
 * labels.
 */
abstract sealed class DuplicateSearch permits DuplicateSeriesSearch, LegacyDuplicateSearch {
    /**
     * Returns the sorted keys of the groups in {@code holders}, other than {@code key}, that share a series with the
     * given family.
     *
     * @param isLimited true if the search counts toward the command's work limit, and can therefore fail the command
     */
    abstract List<GroupingKey> findDuplicates(
            SortedTree<GroupingKey, Integer> holders, GroupingKey key, GroupFamily family, boolean isLimited);

    /**
     * Returns whether removing a family requires a duplicate search, because the removal may affect other groups that
     * use the metric name.
     */
    abstract boolean isRequiredOnRemoval(FamilyIndexEntry indexEntry);

    /**
     * Returns whether a search stopped at its work limit without throwing. The caller must then roll back all changes
     * based on the result.
     */
    abstract boolean isWorkLimitExceeded();

    /** Finds duplicate series in the groups that use the metric name with the same type as the given family. */
    final List<GroupingKey> findWithSameType(
            FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily family, boolean isLimited) {
        return findDuplicates(indexEntry.groupsWithType(family.metadata().type()), key, family, isLimited);
    }

    /**
     * Finds duplicate series in the groups that use the metric name with a different but compatible type. The keys are
     * sorted within each type.
     */
    final List<GroupingKey> findWithCompatibleType(
            FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily family, boolean isLimited) {
        MetricType type = family.metadata().type();
        List<GroupingKey> duplicates = new ArrayList<>();
        for (FamilyIndexEntry.TypedGroups other : indexEntry.groupsByType()) {
            if (other.type() != type && other.type().isCompatibleWith(type)) {
                duplicates.addAll(findDuplicates(other.byKey(), key, family, isLimited));
            }
        }
        return duplicates;
    }
}
