package dev.quorumgate.groups;

import dev.quorumgate.model.GroupingKey;
import dev.quorumgate.model.MetricFamily;
import dev.quorumgate.model.MetricType;
import dev.quorumgate.tree.SortedTree;
import dev.quorumgate.tree.TreePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The next view while it is being built. It has references to immutable trees, which each write replaces, and updates all derived data (hash,
 * counts, withheld families). For one thread.
 */
final class GroupsDelta {
    private final boolean untypedFits;
    private SortedTree<GroupingKey, Group> byKey;
    private SortedTree<String, SharedFamily> byName;
    private LabelNameSets labelNameSets;

    /**
     * The results of the latest searches, as hints for the next ones. The names of a push are often neighbours, and a group has the same place
     * in all families that the same groups push.
     */
    private @Nullable TreePath<String, ?> lastName;

    private @Nullable TreePath<GroupingKey, ?> lastGroup;
    private @Nullable TreePath<GroupingKey, ?> lastHolder;

    private long stateHash;
    private long seriesCount;
    private ActiveRules rules;
    private DuplicateSeries rivals = DuplicateSeries.unlimited();

    /** Families that were added since the savepoint and are not exposed. */
    private final List<MetricFamily> unexposed = new ArrayList<>();

    /** Families of other groups that a write has hidden. They may be exposed again since. */
    private final List<FamilyId> outrivaled = new ArrayList<>();

    /** Identifies a family of a group. */
    record FamilyId(GroupingKey key, String name) {}

    /** Everything that {@link #restore} restores. */
    record Savepoint(
            SortedTree<GroupingKey, Group> byKey,
            SortedTree<String, SharedFamily> byName,
            LabelNameSets labelNameSets,
            long stateHash,
            long seriesCount,
            ActiveRules rules) {}

    /** @param untypedFits see {@link Batch#untypedFits} */
    GroupsDelta(Groups base, boolean untypedFits) {
        this.untypedFits = untypedFits;
        this.byKey = base.byKey();
        this.byName = base.byName();
        this.labelNameSets = base.labelNameSets();
        this.stateHash = base.position().stateHash()
                - base.history().hash()
                - base.rules().hash();
        this.rules = base.rules();
        this.seriesCount = base.seriesCount();
    }

    boolean untypedFits() {
        return untypedFits;
    }

    SortedTree<String, SharedFamily> byName() {
        return byName;
    }

    LabelNameSets labelNameSets() {
        return labelNameSets;
    }

    SortedTree<GroupingKey, Group> byKey() {
        return byKey;
    }

    /** See {@link Groups#seriesCount}. */
    long seriesCount() {
        return seriesCount;
    }

    ActiveRules rules() {
        return rules;
    }

    /** Sets rules without any usage, and counts all groups for them. */
    void setRules(ActiveRules unused) {
        rules = unused;
        byKey.forEachEntry((key, group) -> {
            if (rules.document().limits(key)) {
                rules = rules.counting(key, count(group), Groups.seriesOf(familiesOf(group)));
            }
        });
    }

    void advanceExpiryClock(long nanos) {
        rules = rules.later(nanos);
    }

    private static int count(@Nullable Group group) {
        return group == null || group.isExpired() ? 0 : 1;
    }

    Optional<MetricFamily> family(GroupingKey key, String name) {
        return Optional.ofNullable(find(named(name), key))
                .map(found -> found.held().family());
    }

    @Nullable
    Group group(GroupingKey key) {
        return groupSlot(key).value();
    }

    private TreePath<GroupingKey, Group> groupSlot(GroupingKey key) {
        TreePath<GroupingKey, Group> slot = byKey.slotNear(key, lastGroup);
        lastGroup = slot;
        lastHolder = slot;
        return slot;
    }

    private SharedFamily.@Nullable Found find(SharedFamily named, GroupingKey key) {
        SharedFamily.Found found = named.find(key, lastHolder);
        if (found != null) {
            lastHolder = found.slot();
        }
        return found;
    }

    /** Returns the families of a group, without what was derived from other groups. */
    List<GroupFamily> familiesOf(Group group) {
        List<GroupFamily> families = new ArrayList<>(group.familyNames().size());
        for (String name : group.familyNames()) {
            GroupFamily held =
                    Objects.requireNonNull(find(named(name), group.key())).held();
            families.add(held.withRivals(-held.earlierRivals()));
        }
        return families;
    }

    Groups view(long appliedIndex, long sequence, long timeNanos, History history) {
        return new Groups(
                new Groups.Position(appliedIndex, sequence, timeNanos, stateHash + history.hash() + rules.hash()),
                seriesCount,
                byKey,
                byName,
                labelNameSets,
                history,
                rules);
    }

    /**
     * Begins a command. If comparisons are limited, the caller must check {@link #isTooMuchToCompare}, and restore the delta if
     * it is true.
     */
    void limitComparisons(boolean limited) {
        rivals = limited ? DuplicateSeries.limited() : DuplicateSeries.unlimited();
    }

    /** Returns whether the families that were added since the command began need too many comparisons. */
    boolean isTooMuchToCompare() {
        return rivals.isExceeded();
    }

    Savepoint savepoint() {
        outrivaled.clear();
        unexposed.clear();
        return new Savepoint(byKey, byName, labelNameSets, stateHash, seriesCount, rules);
    }

    /** Returns to the savepoint, and removes the limit on comparisons. */
    void restore(Savepoint savepoint) {
        rivals = DuplicateSeries.unlimited();
        byKey = savepoint.byKey;
        byName = savepoint.byName;
        labelNameSets = savepoint.labelNameSets;
        stateHash = savepoint.stateHash;
        seriesCount = savepoint.seriesCount;
        rules = savepoint.rules;
    }

    /** Returns the families that were added since the last savepoint and are not exposed. */
    List<MetricFamily> unexposed() {
        return List.copyOf(unexposed);
    }

    /** Returns the families of other groups that were exposed at {@code savepoint} and are withheld now. */
    List<FamilyId> newlyWithheld(Savepoint savepoint) {
        if (outrivaled.isEmpty()) {
            return List.of();
        }
        return outrivaled.stream()
                .filter(id -> isWithheld(byName, id) && !isWithheld(savepoint.byName, id))
                .distinct()
                .toList();
    }

    /** Describes the number that has grown beyond a limit since {@code before}; null if there is none. */
    @Nullable
    String excess(Savepoint before, StoreLimits limits) {
        if (byKey.size() > limits.groups() && byKey.size() > before.byKey.size()) {
            return "the limit of stored groups is reached: there are " + before.byKey.size() + ", the limit is "
                    + limits.groups() + " (--limit.groups); delete groups that are not needed, or raise it";
        }
        if (seriesCount > limits.series() && seriesCount > before.seriesCount) {
            return "the limit of stored series is reached: there are " + before.seriesCount + ", there would be "
                    + seriesCount + ", the limit is " + limits.series()
                    + " (--limit.series; it counts the two time series of each group); push fewer series, delete groups"
                    + " that are not needed, or raise it";
        }
        return null;
    }

    /** Adds or replaces a group with its two times. Its other families are added one by one. */
    void putGroup(Group given) {
        GroupingKey key = given.key();
        TreePath<GroupingKey, Group> slot = groupSlot(key);
        Group old = slot.value();
        Group group = old != null && old.familyNames() == given.familyNames()
                ? given
                : given.withNames(shared(given.familyNames()));
        if (old == null) {
            labelNameSets = labelNameSets.with(key);
        } else {
            stateHash -= old.hash();
        }
        stateHash += group.hash();
        rules = rules.counting(key, count(group) - count(old), 0);
        byKey = slot.with(group);
        long pushTime = group.pushTimeNanos();
        if (old == null || old.pushTimeNanos() != pushTime) {
            putTime(TimeFamilies.pushTime(key, pushTime), group);
        }
        long failureTime = group.failure().timeNanos();
        if (old == null || old.failure().timeNanos() != failureTime) {
            putTime(TimeFamilies.failureTime(key, failureTime), group);
        }
    }

    /** Removes a group with its two times. Its other families must have been removed before. */
    private void removeGroup(Group group) {
        GroupingKey key = group.key();
        withdraw(key, TimeFamilies.PUSH_TIME.name());
        withdraw(key, TimeFamilies.FAILURE_TIME.name());
        stateHash -= group.hash();
        rules = rules.counting(key, -count(group), 0);
        byKey = byKey.without(key);
        labelNameSets = labelNameSets.without(key);
    }

    /** Removes a group with all its families. */
    void removeWithFamilies(Group group) {
        for (String name : group.familyNames()) {
            remove(group.key(), name);
        }
        removeGroup(group);
    }

    /** Removes everything, at no cost: the empty trees exist already, and the hash of nothing is 0. */
    void clear() {
        byKey = Groups.EMPTY.byKey();
        byName = Groups.EMPTY.byName();
        labelNameSets = Groups.EMPTY.labelNameSets();
        stateHash = Groups.EMPTY.position().stateHash();
        seriesCount = 0;
        rules = ActiveRules.unused(rules.document(), rules.version(), rules.clock());
    }

    /** Makes {@code family} the family of an existing group under its name. */
    void place(GroupingKey key, MetricFamily family, long sequence, long timeNanos) {
        SharedFamily named = named(family.name());
        SharedFamily.Found old = find(named, key);
        long heldSince = sequence;
        if (old != null) {
            stateHash -= old.held().hash(key);
            heldSince =
                    old.held().metadata().type() == family.type() ? old.held().heldSince() : sequence;
        }
        GroupFamily next = new GroupFamily(named.shared(family.metadata(), old), family, heldSince, timeNanos, 0);
        stateHash += next.hash(key);
        rules = rules.counting(
                key,
                0,
                family.metricCount() - (old == null ? 0 : old.held().family().metricCount()));
        exchange(named, key, old, next, sequence);
    }

    /** Removes the family with this name from a group that has it. */
    void remove(GroupingKey key, String name) {
        GroupFamily old = withdraw(key, name);
        stateHash -= old.hash(key);
        rules = rules.counting(key, 0, -old.family().metricCount());
    }

    /** Restores a stored name, before the groups that have it. */
    void restoreName(SharedFamily named) {
        stateHash += named.hash();
        expose(named);
    }

    /** Restores a stored family. */
    void restoreFamily(GroupingKey key, GroupFamily held) {
        SharedFamily named = named(held.family().name());
        GroupFamily next = held.with(named.shared(held.metadata(), null));
        stateHash += next.hash(key);
        seriesCount += next.family().metricCount();
        List<GroupingKey> found = rivals.ofComing(named, labelNameSets, key, next);
        GroupFamily placed = next.withRivals(earlier(named, found, next));
        putNamed(
                named,
                outrival(named, found, placed, +1)
                        .withTwins(twins(named, key, next, false))
                        .with(key, placed, placed.heldSince()));
    }

    /** Returns the same names as instances that the view already has, because most groups have the same few names. */
    private List<String> shared(List<String> names) {
        return names.stream()
                .map(name -> {
                    SharedFamily named = byName.get(name);
                    return named == null ? name : named.name();
                })
                .toList();
    }

    private void putTime(MetricFamily family, Group group) {
        SharedFamily named = named(family.name());
        SharedFamily.Found old = find(named, group.key());
        GroupFamily next = new GroupFamily(named.shared(family.metadata(), old), family, group.since(), 0, 0);
        exchange(named, group.key(), old, next, group.since());
    }

    /** Returns the family with this name, or an empty one if no group has it. */
    private SharedFamily named(String name) {
        TreePath<String, SharedFamily> slot = byName.slotNear(name, lastName);
        lastName = slot;
        SharedFamily named = slot.value();
        return named == null ? SharedFamily.empty(name) : named;
    }

    /** Replaces {@code old} by {@code next}, and records whether it is not exposed. */
    private void exchange(
            SharedFamily named, GroupingKey key, SharedFamily.@Nullable Found old, GroupFamily next, long sequence) {
        boolean isSameSeries = old != null && old.held().hasSeriesOf(next);
        if (old != null && isSameSeries && !old.held().isWithheld() && named.isExposedAs(next.metadata())) {
            // The usual push only has new values.
            byName = byName.slotNear(named.name(), lastName).with(named.replacing(old, next));
            return;
        }
        GroupFamily placed;
        SharedFamily after;
        if (old != null && isSameSeries) {
            placed = next.withRivals(old.held().earlierRivals());
            after = named.replacing(old, placed);
        } else {
            SharedFamily without = old == null ? named : relinquished(named, key, old.held(), next);
            List<GroupingKey> found = rivals.ofComing(without, labelNameSets, key, next);
            placed = next.withRivals(earlier(without, found, next));
            after = outrival(without, found, placed, +1)
                    .withTwins(twins(without, key, next, untypedFits))
                    .with(key, placed, sequence);
        }
        MetricFamily family = next.family();
        seriesCount +=
                family.metricCount() - (old == null ? 0 : old.held().family().metricCount());
        SharedFamily put = putNamed(named, after.described(family.metadata()));
        if (placed.isWithheld()
                || put.isWithheld()
                || !isExposed(put, family.type())
                || (untypedFits && put.isTornApartSince(named))) {
            unexposed.add(family);
        }
    }

    /** Applies the rules of the batch. */
    private boolean isExposed(SharedFamily named, MetricType type) {
        return untypedFits ? named.exposes(type) : named.holders().get(0).type() == type;
    }

    /** Removes the claims of {@code old}, which {@code next} is about to replace if it has the same type. */
    private SharedFamily relinquished(SharedFamily named, GroupingKey key, GroupFamily old, GroupFamily next) {
        SharedFamily relinquished = unclaimed(named, key, old);
        return old.family().type() == next.family().type()
                ? relinquished
                : relinquished.without(key, old.family().type());
    }

    /** Returns how many of {@code found} have had a series of {@code held} for longer. */
    private static int earlier(SharedFamily named, List<GroupingKey> found, GroupFamily held) {
        int earlier = 0;
        for (GroupingKey rival : found) {
            earlier += isEarlier(named, rival, held) ? 1 : 0;
        }
        return earlier;
    }

    /** Removes the family with this name from the group, and returns it. */
    private GroupFamily withdraw(GroupingKey key, String name) {
        SharedFamily before = named(name);
        GroupFamily old = before.heldBy(key);
        if (old == null) {
            throw new IllegalStateException("group " + key + " does not hold '" + name + "'");
        }
        putNamed(before, unclaimed(before, key, old).without(key, old.family().type()));
        seriesCount -= old.family().metricCount();
        return old;
    }

    /** Removes the claims of {@code old} on its series. */
    private SharedFamily unclaimed(SharedFamily named, GroupingKey key, GroupFamily old) {
        return outrival(named, rivals.ofGoing(named, labelNameSets, key, old), old, -1)
                .withTwins(-twins(named, key, old, false));
    }

    /** Returns how many groups have a series of {@code held} with another type that fits. */
    private int twins(SharedFamily named, GroupingKey key, GroupFamily held, boolean counts) {
        return rivals.ofOtherTypes(named, labelNameSets, key, held, counts).size();
    }

    /**
     * Updates the groups in {@code found} that have had a series of {@code held} for a shorter time: a rival is added (+1) or
     * removed (-1).
     */
    private SharedFamily outrival(SharedFamily named, List<GroupingKey> found, GroupFamily held, int change) {
        SharedFamily adjusted = named;
        for (GroupingKey rival : found) {
            GroupFamily other = adjusted.heldBy(rival);
            if (other != null && !isEarlier(adjusted, rival, held)) {
                adjusted = adjusted.with(rival, other.withRivals(change), 0);
                outrivaled.add(new FamilyId(rival, named.name()));
            }
        }
        return adjusted;
    }

    private static boolean isEarlier(SharedFamily named, GroupingKey rival, GroupFamily held) {
        GroupFamily other = named.heldBy(rival);
        return other != null && other.heldSince() < held.heldSince();
    }

    private static boolean isWithheld(SortedTree<String, SharedFamily> byName, FamilyId id) {
        SharedFamily named = byName.get(id.name);
        GroupFamily held = named == null ? null : named.heldBy(id.key);
        return held != null && held.isWithheld();
    }

    /**
     * Replaces {@code before} by {@code after}, and removes it from the view if no group has it any more.
     *
     * @return the family as it is in the view now
     */
    private SharedFamily putNamed(SharedFamily before, SharedFamily after) {
        SharedFamily put = after;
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
            stateHash += (after.isEmpty() ? 0 : after.hash()) - (before.isEmpty() ? 0 : before.hash());
        }
        return put;
    }

    private SharedFamily expose(SharedFamily named) {
        SharedFamily exposed = named.withEarlierCollisions(earlierCollisions(named));
        byName = byName.with(named.name(), exposed);
        collide(named, +1);
        return exposed;
    }

    private int earlierCollisions(SharedFamily named) {
        int earlier = 0;
        for (SharedFamily other : NameClashes.of(named, byName)) {
            earlier += NameClashes.precedes(other, named) ? 1 : 0;
        }
        return earlier;
    }

    /** Updates the later names that collide with {@code named}: it is added (+1) or removed (-1). */
    private void collide(SharedFamily named, int change) {
        for (SharedFamily other : NameClashes.of(named, byName)) {
            if (NameClashes.precedes(named, other)) {
                byName = byName.with(other.name(), other.withEarlierCollisions(other.earlierCollisions() + change));
            }
        }
    }
}
