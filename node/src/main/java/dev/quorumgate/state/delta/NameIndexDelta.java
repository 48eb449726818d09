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

    private final boolean untypedFits;
    private SortedTree<String, FamilyIndexEntry> byName;
    private long hashChange;
    private final DuplicateSearch usualSearch;
    private DuplicateSearch duplicates;

    /** The tree path of the last name lookup, used as a hint because the names in a push are often adjacent. */
    private @Nullable TreePath<String, ?> lastName;

    /** Families that were added since the savepoint and are not exposed. */
    private final List<MetricFamily> unexposed = new ArrayList<>();

    /** Families of other groups that a write may have hidden. They may since have been exposed again. */
    private final List<FamilyId> displaced = new ArrayList<>();

    /** Identifies a family of a group. */
    record FamilyId(GroupingKey key, String name) {}

    /** Another group that contains a series with the same name and labels. */
    private record Duplicate(GroupingKey key, FamilyMetadata metadata) {}

    /** A snapshot of the name index, to which {@link #restore} rolls back. */
    record Savepoint(SortedTree<String, FamilyIndexEntry> byName, long hashChange) {}

    NameIndexDelta(GroupsDelta groups, SortedTree<String, FamilyIndexEntry> byName) {
        this.groups = groups;
        this.byName = byName;
        this.untypedFits = groups.format().untypedFits();
        this.usualSearch = new DuplicateSeries(groups, groups.work());
        this.duplicates = usualSearch;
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
     * {@link EntryFormat#countsComparisons} is true. With the limit enabled, the caller must check
     * {@link #isTooMuchToCompare}, and roll back if it is true.
     */
    public void limitComparisons(boolean limited) {
        duplicates = limited && !groups.format().countsComparisons() ? new LegacyDuplicateSearch(groups) : usualSearch;
    }

    /** Returns whether the families added by the current command exceeded the legacy limit on series comparisons. */
    boolean isTooMuchToCompare() {
        return duplicates.isExceeded();
    }

    Savepoint savepoint() {
        displaced.clear();
        unexposed.clear();
        return new Savepoint(byName, hashChange);
    }

    /** Rolls back to the savepoint, and lifts the legacy limit on series comparisons. */
    public void restore(Savepoint savepoint) {
        limitComparisons(false);
        byName = savepoint.byName;
        hashChange = savepoint.hashChange;
    }

    void clear() {
        byName = StateView.EMPTY.byName();
        hashChange = 0;
    }

    /** Returns the families that were added since the last savepoint and are not exposed. */
    public List<MetricFamily> unexposed() {
        return List.copyOf(unexposed);
    }

    /** Returns the families of other groups that were exposed at {@code savepoint} and are now hidden from scrapes. */
    List<FamilyId> newlyWithheld(Savepoint savepoint) {
        if (displaced.isEmpty()) {
            return List.of();
        }
        return displaced.stream()
                .filter(id -> StateView.isWithheld(byName, id.key, id.name)
                        && !StateView.isWithheld(savepoint.byName, id.key, id.name))
                .distinct()
                .toList();
    }

    /** Returns an equal metadata instance that other groups already use, or the argument if there is none. */
    FamilyMetadata shared(FamilyMetadata pushed) {
        return named(pushed.name()).shared(pushed);
    }

    /**
     * Returns whether the group's family is exposed with the given metadata. If so, new values for its series need no
     * index update.
     */
    boolean exposes(GroupingKey key, FamilyMetadata metadata) {
        FamilyIndexEntry named = named(metadata.name());
        return named.isExposedAs(metadata) && named.earlierDuplicates(key) == 0;
    }

    /** Updates the index for a group's added or replaced family, and records the family if it is not exposed. */
    void put(GroupingKey key, @Nullable GroupFamily old, GroupFamily next, long sequence) {
        GroupFamily claims = claimsOf(old, next);
        if (claims == null && exposes(key, next.metadata())) {
            return; // a typical push only changes values
        }
        FamilyIndexEntry before = named(next.name());
        FamilyIndexEntry after = before;
        if (claims != null) {
            after = claimed(
                    old == null ? before : relinquished(before, key, old, next), key, claims, untypedFits, sequence);
        }
        FamilyIndexEntry put = putNamed(before, after.described(next.metadata()));
        if (put.earlierDuplicates(key) > 0
                || put.isWithheld()
                || !isExposed(put, next.metadata().type())
                || (untypedFits && put.isTornApartSince(before))) {
            unexposed.add(next.family());
        }
    }

    /**
     * Returns the series of {@code next} that must be checked for duplicates in other groups, or null if there are
     * none.
     */
    private @Nullable GroupFamily claimsOf(@Nullable GroupFamily old, GroupFamily next) {
        SeriesTree before = old == null ? null : old.tree();
        SeriesTree after = next.tree();
        // If no duplicates are stored, only newly added series can be duplicates.
        if (old != null
                && before != null
                && after != null
                && old.metadata().type() == next.metadata().type()
                && !named(next.name()).hasDuplicateSeries()) {
            SeriesTree added = after.addedSince(before);
            return added.size() == 0 ? null : next.with(added);
        }
        return old != null && old.hasSeriesOf(next) ? null : next;
    }

    /** Removes a group's family from the index. */
    void remove(GroupingKey key, GroupFamily old) {
        FamilyIndexEntry before = named(old.name());
        putNamed(before, unclaimed(before, key, old).without(key, old.metadata().type()));
    }

    /** Moves a family to its group's new key. The series do not change, so neither do their duplicates. */
    void rename(GroupingKey from, GroupingKey to, FamilyMetadata family) {
        spendOnHolder(from);
        spendOnHolder(to);
        FamilyIndexEntry before = named(family.name());
        putNamed(
                before,
                before.with(to, family, before.earlierDuplicates(from), 0).without(from, family.type()));
    }

    /** Returns the other groups that contain a series of the given family, with the same or a compatible type. */
    public List<GroupingKey> duplicatesOf(GroupingKey key, GroupFamily held) {
        FamilyIndexEntry named = named(held.name());
        List<GroupingKey> found = new ArrayList<>(duplicates.ofSameType(named, key, held, false));
        found.addAll(duplicates.ofOtherTypes(named, key, held, false));
        return found;
    }

    /** Recomputes the duplicate counts for a metric name, as a node does when it loads its store. */
    public void recount(String name) {
        FamilyIndexEntry before = named(name);
        FamilyIndexEntry after = before.withoutGroups();
        for (FamilyIndexEntry.Holders holders : before.holders()) {
            for (Leaf<GroupingKey, Integer> leaf : holders.byKey()) {
                for (int i = 0; i < leaf.size(); i++) {
                    after = claimed(after, leaf.key(i), groups.held(leaf.key(i), name), false, holders.since());
                }
            }
        }
        putNamed(before, after);
    }

    /** Loads a persisted index entry. Must be called before loading the groups that use its name. */
    public void restoreName(FamilyIndexEntry named) {
        hashChange += named.hash();
        expose(named);
    }

    /** Indexes a persisted family. The index entry keeps its stored HELP text and unit. */
    void restoreFamily(GroupingKey key, GroupFamily held) {
        FamilyIndexEntry before = named(held.name());
        putNamed(before, claimed(before, key, held, false, held.heldSince()));
    }

    /** Returns the index entry for a metric name, or an empty entry if no group uses the name. */
    private FamilyIndexEntry named(String name) {
        TreePath<String, FamilyIndexEntry> slot = byName.slotNear(name, lastName);
        lastName = slot;
        FamilyIndexEntry named = slot.value();
        return named == null ? FamilyIndexEntry.empty(name) : named;
    }

    /** Returns whether families of the given type are exposed, according to the batch's log format. */
    private boolean isExposed(FamilyIndexEntry named, MetricType type) {
        return untypedFits ? named.exposes(type) : named.holders().get(0).type() == type;
    }

    /**
     * Returns the index entry with the group added, and with the duplicate counts updated for the family's series.
     *
     * @param limitsTwins true if the search among other metric types counts toward the comparison limit
     */
    private FamilyIndexEntry claimed(
            FamilyIndexEntry named, GroupingKey key, GroupFamily held, boolean limitsTwins, long sequence) {
        spendOnHolder(key);
        List<GroupingKey> found = duplicates.ofSameType(named, key, held, true);
        List<Duplicate> later = later(found, held);
        return countAsEarlier(named, later, +1)
                .withTwins(
                        duplicates.ofOtherTypes(named, key, held, limitsTwins).size())
                .with(key, held.metadata(), found.size() - later.size(), sequence);
    }

    /** Returns the index entry without the duplicate counts caused by the series of {@code old}. */
    private FamilyIndexEntry unclaimed(FamilyIndexEntry named, GroupingKey key, GroupFamily old) {
        spendOnHolder(key);
        if (!duplicates.isNeededToRemoveFrom(named)) {
            return named;
        }
        return countAsEarlier(named, later(duplicates.ofSameType(named, key, old, false), old), -1)
                .withTwins(-duplicates.ofOtherTypes(named, key, old, false).size());
    }

    /**
     * Removes the duplicate counts caused by {@code old}. Also removes the group from the entry if {@code next} has a
     * different type.
     */
    private FamilyIndexEntry relinquished(FamilyIndexEntry named, GroupingKey key, GroupFamily old, GroupFamily next) {
        FamilyIndexEntry relinquished = unclaimed(named, key, old);
        MetricType type = old.metadata().type();
        return type == next.metadata().type() ? relinquished : relinquished.without(key, type);
    }

    /**
     * Returns the groups in {@code found} that first stored the metric no earlier than the given family's group did.
     */
    private List<Duplicate> later(List<GroupingKey> found, GroupFamily held) {
        List<Duplicate> later = new ArrayList<>();
        for (GroupingKey duplicate : found) {
            GroupFamily other = groups.held(duplicate, held.name());
            if (other.heldSince() >= held.heldSince()) {
                later.add(new Duplicate(duplicate, other.metadata()));
            }
        }
        return later;
    }

    /** Adds {@code change} (+1 or -1) to each given group's count of earlier duplicates. */
    private FamilyIndexEntry countAsEarlier(FamilyIndexEntry named, List<Duplicate> later, int change) {
        FamilyIndexEntry adjusted = named;
        for (Duplicate duplicate : later) {
            spendOnHolder(duplicate.key);
            adjusted = adjusted.with(
                    duplicate.key, duplicate.metadata, adjusted.earlierDuplicates(duplicate.key) + change, 0);
            displaced.add(new FamilyId(duplicate.key, duplicate.metadata.name()));
        }
        return adjusted;
    }

    /**
     * Replaces the index entry {@code before} with {@code after}, or removes the entry if no group uses the name any
     * more.
     *
     * @return the entry as it is now stored
     */
    private FamilyIndexEntry putNamed(FamilyIndexEntry before, FamilyIndexEntry after) {
        FamilyIndexEntry put = after;
        if (before.isExposedLike(after)) {
            byName = byName.slotNear(after.name(), lastName).with(after);
        } else {
            if (!before.isEmpty()) {
                collide(before, -1);
                byName = byName.without(before.name());
            }
            if (!after.isEmpty()) {
                put = expose(after);
            }
        }
        if (before.differsInRecord(after)) {
            groups.work().spendExcused(0, 2L * before.textLength());
            hashChange += (after.isEmpty() ? 0 : after.hash()) - (before.isEmpty() ? 0 : before.hash());
        }
        return put;
    }

    private void spendOnHolder(GroupingKey key) {
        groups.work().spendExcused(HOLDER_STEPS, key.encoded().length);
    }

    private FamilyIndexEntry expose(FamilyIndexEntry named) {
        FamilyIndexEntry exposed = named.withEarlierCollisions(earlierCollisions(named));
        byName = byName.with(named.name(), exposed);
        collide(named, +1);
        return exposed;
    }

    private int earlierCollisions(FamilyIndexEntry named) {
        int earlier = 0;
        for (FamilyIndexEntry other : NameClashResolver.of(named, byName)) {
            earlier += NameClashResolver.precedes(other, named) ? 1 : 0;
        }
        return earlier;
    }

    /**
     * Updates the clash counts of the newer names that clash with an index entry that is being added (+1) or removed
     * (-1).
     */
    private void collide(FamilyIndexEntry named, int change) {
        for (FamilyIndexEntry other : NameClashResolver.of(named, byName)) {
            if (NameClashResolver.precedes(named, other)) {
                byName = byName.with(other.name(), other.withEarlierCollisions(other.earlierCollisions() + change));
            }
        }
    }
}
