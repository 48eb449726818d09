package dev.quorumgate.state.delta;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.FamilyIndexEntry;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The mutable working copy of the name index, which maps each family name to its holders: the groups that contain the
 * family. It tracks every family that a group gains or loses, and decides which families are exposed in scrapes. Not
 * thread-safe.
 */
public final class NameIndexDelta {
    /** The work units for adding a group to an index entry, or removing it. */
    private static final long HOLDER_STEPS = 12;

    private final GroupsDelta groups;

    private final boolean isUntypedCompatible;
    private SortedTree<String, FamilyIndexEntry> byName;
    private long hashChange;
    private final DuplicateSearch defaultSearch;
    private DuplicateSearch duplicateSearch;

    /** The tree path of the last name lookup, used as a hint because the names in a push are often adjacent. */
    private @Nullable TreePath<String, ?> lastNamePath;

    /** Families that were added since the savepoint and are not exposed. */
    private final List<MetricFamily> unexposed = new ArrayList<>();

    /** Families of other groups that a write may have hidden. They may since have been exposed again. */
    private final List<FamilyId> possiblyHidden = new ArrayList<>();

    /** Identifies a family of a group. */
    record FamilyId(GroupingKey key, String name) {}

    /** Another group that contains a series with the same name and labels. */
    private record Duplicate(GroupingKey key, FamilyMetadata metadata) {}

    /** A snapshot of the name index, to which {@link #rollBackTo} rolls back. */
    record Savepoint(SortedTree<String, FamilyIndexEntry> byName, long hashChange) {}

    NameIndexDelta(GroupsDelta groups, SortedTree<String, FamilyIndexEntry> byName) {
        this.groups = groups;
        this.byName = byName;
        this.isUntypedCompatible = groups.format().isUntypedCompatible();
        this.defaultSearch = new DuplicateSeriesSearch(groups, groups.workMeter());
        this.duplicateSearch = defaultSearch;
    }

    public SortedTree<String, FamilyIndexEntry> byName() {
        return byName;
    }

    /** Returns the amount that the name index changes add to the state hash. */
    long hashChange() {
        return hashChange;
    }

    /**
     * Enables or disables the legacy limit on series comparisons at the start of a command. This has no effect if
     * {@link EntryFormat#metersDuplicateSearch} is true. With the limit enabled, the caller must check
     * {@link #isComparisonLimitExceeded}, and roll back if it is true.
     */
    public void limitComparisons(boolean limited) {
        duplicateSearch =
                limited && !groups.format().metersDuplicateSearch() ? new LegacyDuplicateSearch(groups) : defaultSearch;
    }

    /** Returns whether the families added by the current command exceeded the legacy limit on series comparisons. */
    boolean isComparisonLimitExceeded() {
        return duplicateSearch.isWorkLimitExceeded();
    }

    Savepoint savepoint() {
        possiblyHidden.clear();
        unexposed.clear();
        return new Savepoint(byName, hashChange);
    }

    /** Rolls back to the savepoint, and lifts the legacy limit on series comparisons. */
    public void rollBackTo(Savepoint savepoint) {
        limitComparisons(false);
        byName = savepoint.byName;
        hashChange = savepoint.hashChange;
    }

    void clear() {
        byName = StateView.EMPTY.byName();
        hashChange = 0;
    }

    /** Returns the families that were added since the last savepoint and are not exposed. */
    public List<MetricFamily> unexposedFamilies() {
        return List.copyOf(unexposed);
    }

    /** Returns the families of other groups that were exposed at {@code savepoint} and are now hidden from scrapes. */
    List<FamilyId> findNewlyHiddenFamilies(Savepoint savepoint) {
        if (possiblyHidden.isEmpty()) {
            return List.of();
        }
        return possiblyHidden.stream()
                .filter(id -> StateView.isWithheld(byName, id.key, id.name)
                        && !StateView.isWithheld(savepoint.byName, id.key, id.name))
                .distinct()
                .toList();
    }

    /** Returns an equal metadata instance that other groups already use, or the argument if there is none. */
    FamilyMetadata internMetadata(FamilyMetadata pushed) {
        return entryOrEmpty(pushed.name()).internMetadata(pushed);
    }

    /**
     * Returns whether the group's family is exposed with the given metadata. If so, new values for its series need no
     * index update.
     */
    boolean isExposedAs(GroupingKey key, FamilyMetadata metadata) {
        FamilyIndexEntry indexEntry = entryOrEmpty(metadata.name());
        return indexEntry.isExposedAs(metadata) && indexEntry.earlierDuplicateCount(key) == 0;
    }

    /** Updates the index for a group's added or replaced family, and records the family if it is not exposed. */
    void put(GroupingKey key, @Nullable GroupFamily old, GroupFamily next, long sequence) {
        GroupFamily seriesToCheck = findSeriesToCheck(old, next);
        if (seriesToCheck == null && isExposedAs(key, next.metadata())) {
            return; // a typical push only changes values
        }
        FamilyIndexEntry before = entryOrEmpty(next.name());
        FamilyIndexEntry after = before;
        if (seriesToCheck != null) {
            after = registerSeries(
                    old == null ? before : unregisterReplacedFamily(before, key, old, next),
                    key,
                    seriesToCheck,
                    isUntypedCompatible,
                    sequence);
        }
        FamilyIndexEntry stored = replaceEntry(before, after.withHelpAndUnit(next.metadata()));
        if (stored.earlierDuplicateCount(key) > 0
                || stored.isWithheld()
                || !isExposed(stored, next.metadata().type())
                || (isUntypedCompatible && stored.hasNewTypeConflict(before))) {
            unexposed.add(next.family());
        }
    }

    /**
     * Returns the series of {@code next} that must be checked for duplicates in other groups, or null if there are
     * none.
     */
    private @Nullable GroupFamily findSeriesToCheck(@Nullable GroupFamily old, GroupFamily next) {
        SeriesTree before = old == null ? null : old.tree();
        SeriesTree after = next.tree();
        // If no duplicates are stored, only newly added series can be duplicates.
        if (old != null
                && before != null
                && after != null
                && old.metadata().type() == next.metadata().type()
                && !entryOrEmpty(next.name()).hasDuplicateSeries()) {
            SeriesTree added = after.seriesAddedSince(before);
            return added.size() == 0 ? null : next.with(added);
        }
        return old != null && old.hasSameSeries(next) ? null : next;
    }

    /** Removes a group's family from the index. */
    void remove(GroupingKey key, GroupFamily old) {
        FamilyIndexEntry before = entryOrEmpty(old.name());
        replaceEntry(
                before,
                unregisterSeries(before, key, old).without(key, old.metadata().type()));
    }

    /** Moves a family to its group's new key. The series do not change, so neither do their duplicates. */
    void renameGroup(GroupingKey from, GroupingKey to, FamilyMetadata metadata) {
        chargeIndexUpdate(from);
        chargeIndexUpdate(to);
        FamilyIndexEntry before = entryOrEmpty(metadata.name());
        replaceEntry(
                before,
                before.with(to, metadata, before.earlierDuplicateCount(from), 0).without(from, metadata.type()));
    }

    /** Returns the other groups that contain a series of the given family, with the same or a compatible type. */
    public List<GroupingKey> findDuplicates(GroupingKey key, GroupFamily family) {
        FamilyIndexEntry indexEntry = entryOrEmpty(family.name());
        List<GroupingKey> found = new ArrayList<>(duplicateSearch.findWithSameType(indexEntry, key, family, false));
        found.addAll(duplicateSearch.findWithCompatibleType(indexEntry, key, family, false));
        return found;
    }

    /** Recomputes the duplicate counts for a metric name, as a node does when it loads its store. */
    public void recountDuplicates(String name) {
        FamilyIndexEntry before = entryOrEmpty(name);
        FamilyIndexEntry after = before.withoutGroups();
        for (FamilyIndexEntry.TypedGroups holders : before.groupsByType()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                for (int i = 0; i < leaf.size(); i++) {
                    after = registerSeries(
                            after, leaf.key(i), groups.requireFamily(leaf.key(i), name), false, holders.since());
                }
            }
        }
        replaceEntry(before, after);
    }

    /** Loads a persisted index entry. Must be called before loading the groups that use its name. */
    public void loadEntry(FamilyIndexEntry indexEntry) {
        hashChange += indexEntry.hash();
        insertEntry(indexEntry);
    }

    /** Indexes a persisted family. The index entry keeps its stored HELP text and unit. */
    void loadFamily(GroupingKey key, GroupFamily family) {
        FamilyIndexEntry before = entryOrEmpty(family.name());
        replaceEntry(before, registerSeries(before, key, family, false, family.createdSequence()));
    }

    /** Returns the index entry for a metric name, or an empty entry if no group uses the name. */
    private FamilyIndexEntry entryOrEmpty(String name) {
        TreePath<String, FamilyIndexEntry> slot = byName.findPathNear(name, lastNamePath);
        lastNamePath = slot;
        FamilyIndexEntry indexEntry = slot.value();
        return indexEntry == null ? FamilyIndexEntry.empty(name) : indexEntry;
    }

    /** Returns whether families of the given type are exposed, according to the batch's log format. */
    private boolean isExposed(FamilyIndexEntry indexEntry, MetricType type) {
        return isUntypedCompatible
                ? indexEntry.exposes(type)
                : indexEntry.groupsByType().get(0).type() == type;
    }

    /**
     * Returns the index entry with the group added, and with the duplicate counts updated for the family's series.
     *
     * @param limitsOtherTypes true if the search among other metric types counts toward the comparison limit
     */
    private FamilyIndexEntry registerSeries(
            FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily family, boolean limitsOtherTypes, long sequence) {
        chargeIndexUpdate(key);
        List<GroupingKey> found = duplicateSearch.findWithSameType(indexEntry, key, family, true);
        List<Duplicate> newerDuplicates = selectNewerDuplicates(found, family);
        return adjustDuplicateCounts(indexEntry, newerDuplicates, +1)
                .addCrossTypeDuplicates(duplicateSearch
                        .findWithCompatibleType(indexEntry, key, family, limitsOtherTypes)
                        .size())
                .with(key, family.metadata(), found.size() - newerDuplicates.size(), sequence);
    }

    /** Returns the index entry without the duplicate counts caused by the series of {@code old}. */
    private FamilyIndexEntry unregisterSeries(FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily old) {
        chargeIndexUpdate(key);
        if (!duplicateSearch.isRequiredOnRemoval(indexEntry)) {
            return indexEntry;
        }
        return adjustDuplicateCounts(
                        indexEntry,
                        selectNewerDuplicates(duplicateSearch.findWithSameType(indexEntry, key, old, false), old),
                        -1)
                .addCrossTypeDuplicates(-duplicateSearch
                        .findWithCompatibleType(indexEntry, key, old, false)
                        .size());
    }

    /**
     * Removes the duplicate counts caused by {@code old}. Also removes the group from the entry if {@code next} has a
     * different type.
     */
    private FamilyIndexEntry unregisterReplacedFamily(
            FamilyIndexEntry indexEntry, GroupingKey key, GroupFamily old, GroupFamily next) {
        FamilyIndexEntry updated = unregisterSeries(indexEntry, key, old);
        MetricType type = old.metadata().type();
        return type == next.metadata().type() ? updated : updated.without(key, type);
    }

    /**
     * Returns the groups in {@code found} that first stored the metric no earlier than the given family's group did.
     */
    private List<Duplicate> selectNewerDuplicates(List<GroupingKey> found, GroupFamily family) {
        List<Duplicate> newerDuplicates = new ArrayList<>();
        for (GroupingKey duplicate : found) {
            GroupFamily other = groups.requireFamily(duplicate, family.name());
            if (other.createdSequence() >= family.createdSequence()) {
                newerDuplicates.add(new Duplicate(duplicate, other.metadata()));
            }
        }
        return newerDuplicates;
    }

    /** Adds {@code change} (+1 or -1) to each given group's count of earlier duplicates. */
    private FamilyIndexEntry adjustDuplicateCounts(
            FamilyIndexEntry indexEntry, List<Duplicate> newerDuplicates, int change) {
        FamilyIndexEntry adjusted = indexEntry;
        for (Duplicate duplicate : newerDuplicates) {
            chargeIndexUpdate(duplicate.key);
            adjusted = adjusted.with(
                    duplicate.key, duplicate.metadata, adjusted.earlierDuplicateCount(duplicate.key) + change, 0);
            possiblyHidden.add(new FamilyId(duplicate.key, duplicate.metadata.name()));
        }
        return adjusted;
    }

    /**
     * Replaces the index entry {@code before} with {@code after}, or removes the entry if no group uses the name any
     * more.
     *
     * @return the entry as it is now stored
     */
    private FamilyIndexEntry replaceEntry(FamilyIndexEntry before, FamilyIndexEntry after) {
        FamilyIndexEntry stored = after;
        if (before.hasSameExposedType(after)) {
            byName = byName.findPathNear(after.name(), lastNamePath).withValue(after);
        } else {
            if (!before.isEmpty()) {
                adjustClashCounts(before, -1);
                byName = byName.without(before.name());
            }
            if (!after.isEmpty()) {
                stored = insertEntry(after);
            }
        }
        if (before.differsInStoredFields(after)) {
            groups.workMeter().spendExempt(0, 2L * before.metadataLength());
            hashChange += (after.isEmpty() ? 0 : after.hash()) - (before.isEmpty() ? 0 : before.hash());
        }
        return stored;
    }

    private void chargeIndexUpdate(GroupingKey key) {
        groups.workMeter().spendExempt(HOLDER_STEPS, key.encoded().length);
    }

    private FamilyIndexEntry insertEntry(FamilyIndexEntry indexEntry) {
        FamilyIndexEntry inserted = indexEntry.withNameCollisionCount(countEarlierClashes(indexEntry));
        byName = byName.with(indexEntry.name(), inserted);
        adjustClashCounts(indexEntry, +1);
        return inserted;
    }

    private int countEarlierClashes(FamilyIndexEntry indexEntry) {
        int earlier = 0;
        for (FamilyIndexEntry other : NameClashResolver.findClashes(indexEntry, byName)) {
            earlier += NameClashResolver.precedes(other, indexEntry) ? 1 : 0;
        }
        return earlier;
    }

    /**
     * Updates the clash counts of the newer names that clash with an index entry that is being added (+1) or removed
     * (-1).
     */
    private void adjustClashCounts(FamilyIndexEntry indexEntry, int change) {
        for (FamilyIndexEntry other : NameClashResolver.findClashes(indexEntry, byName)) {
            if (NameClashResolver.precedes(indexEntry, other)) {
                byName = byName.with(other.name(), other.withNameCollisionCount(other.nameCollisionCount() + change));
            }
        }
    }
}
