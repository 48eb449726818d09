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
 * The index of family names in the next view, while it is being built. It follows each family that a group gets or loses, and decides which
 * families are exposed. For one thread.
 */
public final class NameIndexDelta {
    /** The work to add a group to the entry of a name, or to remove it. */
    private static final long HOLDER_STEPS = 12;

    /** Has the families of other groups. */
    private final GroupsDelta groups;

    private final boolean untypedFits;
    private SortedTree<String, FamilyIndexEntry> byName;
    private long hashChange;
    private final DuplicateSearch usualSearch;
    private DuplicateSearch duplicates;

    /** The result of the latest search, as a hint for the next one. The names of a push are often neighbours. */
    private @Nullable TreePath<String, ?> lastName;

    /** Families that were added since the savepoint and are not exposed. */
    private final List<MetricFamily> unexposed = new ArrayList<>();

    /** Families of other groups that a write has hidden. They may be exposed again since. */
    private final List<FamilyId> displaced = new ArrayList<>();

    /** Identifies a family of a group. */
    record FamilyId(GroupingKey key, String name) {}

    /** Another group with an equal series. */
    private record Duplicate(GroupingKey key, FamilyMetadata metadata) {}

    /** Everything that {@link #restore} restores. */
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

    /** Returns what the changes add to the state hash. */
    long hashChange() {
        return hashChange;
    }

    /**
     * Begins a command. This matters only without {@link EntryFormat#countsComparisons}: if comparisons are limited, the caller must check
     * {@link #isTooMuchToCompare}, and restore the delta if it is true.
     */
    public void limitComparisons(boolean limited) {
        duplicates = limited && !groups.format().countsComparisons() ? new LegacyDuplicateSearch(groups) : usualSearch;
    }

    /** Returns whether the families that were added since the command began need too many comparisons. */
    boolean isTooMuchToCompare() {
        return duplicates.isExceeded();
    }

    Savepoint savepoint() {
        displaced.clear();
        unexposed.clear();
        return new Savepoint(byName, hashChange);
    }

    /** Returns to the savepoint, and removes the limit on comparisons. */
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

    /** Returns the families of other groups that were exposed at {@code savepoint} and are withheld now. */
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

    /** Returns an instance of equal metadata that other groups use already, if there is one. */
    FamilyMetadata shared(FamilyMetadata pushed) {
        return named(pushed.name()).shared(pushed);
    }

    /** Returns whether the family of the group is exposed with this metadata. New values for its series then do not concern the index. */
    boolean exposes(GroupingKey key, FamilyMetadata metadata) {
        FamilyIndexEntry named = named(metadata.name());
        return named.isExposedAs(metadata) && named.earlierDuplicates(key) == 0;
    }

    /** Replaces {@code old} by {@code next}, and records whether it is not exposed. */
    void put(GroupingKey key, @Nullable GroupFamily old, GroupFamily next, long sequence) {
        GroupFamily claims = claimsOf(old, next);
        if (claims == null && exposes(key, next.metadata())) {
            return; // the usual push only has new values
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

    /** Returns the series that have to be compared with other groups; null if there are none. */
    private @Nullable GroupFamily claimsOf(@Nullable GroupFamily old, GroupFamily next) {
        SeriesTree before = old == null ? null : old.tree();
        SeriesTree after = next.tree();
        // Without duplicates, the series that the group had before cannot add to the result.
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

    /** Removes a family that the group had. */
    void remove(GroupingKey key, GroupFamily old) {
        FamilyIndexEntry before = named(old.name());
        putNamed(before, unclaimed(before, key, old).without(key, old.metadata().type()));
    }

    /** Follows a group to its new key. Its series stay the same, and so do their duplicates. */
    void rename(GroupingKey from, GroupingKey to, FamilyMetadata family) {
        spendOnHolder(from);
        spendOnHolder(to);
        FamilyIndexEntry before = named(family.name());
        putNamed(
                before,
                before.with(to, family, before.earlierDuplicates(from), 0).without(from, family.type()));
    }

    /** Returns the other groups that have a series of this family, with its type or with one that fits. */
    public List<GroupingKey> duplicatesOf(GroupingKey key, GroupFamily held) {
        FamilyIndexEntry named = named(held.name());
        List<GroupingKey> found = new ArrayList<>(duplicates.ofSameType(named, key, held, false));
        found.addAll(duplicates.ofOtherTypes(named, key, held, false));
        return found;
    }

    /** Searches the duplicate series of a name again, as a node does when it loads its store. */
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

    /** Restores a stored name, before the groups that have it. */
    public void restoreName(FamilyIndexEntry named) {
        hashChange += named.hash();
        expose(named);
    }

    /** Restores a stored family. The name keeps its stored HELP text and unit. */
    void restoreFamily(GroupingKey key, GroupFamily held) {
        FamilyIndexEntry before = named(held.name());
        putNamed(before, claimed(before, key, held, false, held.heldSince()));
    }

    /** Returns the entry for this name, or an empty one if no group has it. */
    private FamilyIndexEntry named(String name) {
        TreePath<String, FamilyIndexEntry> slot = byName.slotNear(name, lastName);
        lastName = slot;
        FamilyIndexEntry named = slot.value();
        return named == null ? FamilyIndexEntry.empty(name) : named;
    }

    /** Applies the rules of the batch. */
    private boolean isExposed(FamilyIndexEntry named, MetricType type) {
        return untypedFits ? named.exposes(type) : named.holders().get(0).type() == type;
    }

    /**
     * Adds the group, and the claims of {@code held} on its series.
     *
     * @param limitsTwins whether the search for series with other types counts for the limit on comparisons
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

    /** Removes the claims of {@code old} on its series. */
    private FamilyIndexEntry unclaimed(FamilyIndexEntry named, GroupingKey key, GroupFamily old) {
        spendOnHolder(key);
        if (!duplicates.isNeededToRemoveFrom(named)) {
            return named;
        }
        return countAsEarlier(named, later(duplicates.ofSameType(named, key, old, false), old), -1)
                .withTwins(-duplicates.ofOtherTypes(named, key, old, false).size());
    }

    /** Removes the claims of {@code old}, which {@code next} is about to replace if it has the same type. */
    private FamilyIndexEntry relinquished(FamilyIndexEntry named, GroupingKey key, GroupFamily old, GroupFamily next) {
        FamilyIndexEntry relinquished = unclaimed(named, key, old);
        MetricType type = old.metadata().type();
        return type == next.metadata().type() ? relinquished : relinquished.without(key, type);
    }

    /** Returns the groups in {@code found} that have had a series of {@code held} for a shorter time. */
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

    /** Adds (+1) or removes (-1) an earlier duplicate for each of these groups. */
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
     * Replaces {@code before} by {@code after}, and removes it from the view if no group has it any more.
     *
     * @return the family as it is in the view now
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

    /** Updates the later names that collide with {@code named}: it is added (+1) or removed (-1). */
    private void collide(FamilyIndexEntry named, int change) {
        for (FamilyIndexEntry other : NameClashResolver.of(named, byName)) {
            if (NameClashResolver.precedes(named, other)) {
                byName = byName.with(other.name(), other.withEarlierCollisions(other.earlierCollisions() + change));
            }
        }
    }
}
