package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.common.tree.TreePath;
import dev.quorumgate.metrics.model.FamilyMetadata;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.metrics.model.MetricType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The name index entry for one metric family: its metadata, and the keys of the groups that contain it. Immutable.
 *
 * <p>All groups use the same type for the name, although some may leave it untyped. Pushes without the consistency
 * check can add conflicting types. The earliest type is then exposed, and the others are <em>withheld</em> from scrapes
 * until it is removed.
 */
public final class FamilyIndexEntry {
    /**
     * The groups that contain the family with one particular type.
     *
     * @param since the sequence number of the command that introduced the type
     * @param byKey for each group, the number of other groups that stored one of its series earlier. A family with
     *     duplicates is withheld from scrapes, which happens only after unchecked pushes. Empty only while the store is
     *     loading
     * @param groupsWithDuplicates the number of groups that have duplicates
     */
    public record TypedGroups(
            MetricType type, long since, SortedTree<GroupingKey, Integer> byKey, int groupsWithDuplicates) {
        public static TypedGroups empty(MetricType type, long since) {
            return new TypedGroups(type, since, SortedTree.empty(Comparator.naturalOrder()), 0);
        }

        TypedGroups with(GroupingKey key, int duplicates) {
            TreePath<GroupingKey, Integer> slot = byKey.findPath(key);
            return new TypedGroups(
                    type,
                    since,
                    slot.withValue(duplicates),
                    groupsWithDuplicates - oneIfPositive(slot.value()) + oneIfPositive(duplicates));
        }

        TypedGroups without(GroupingKey key) {
            return new TypedGroups(
                    type, since, byKey.without(key), groupsWithDuplicates - oneIfPositive(byKey.get(key)));
        }

        private static int oneIfPositive(@Nullable Integer duplicates) {
            return duplicates != null && duplicates > 0 ? 1 : 0;
        }
    }

    private final String name;
    private final Optional<String> help;
    private final Optional<String> unit;
    private final List<TypedGroups> groupsByType;
    private final int crossTypeDuplicates;
    private final int nameCollisionCount;
    private final @Nullable FamilyMetadata recentMetadata;

    private FamilyIndexEntry(
            String name,
            Optional<String> help,
            Optional<String> unit,
            List<TypedGroups> groupsByType,
            int crossTypeDuplicates,
            int nameCollisionCount,
            @Nullable FamilyMetadata recentMetadata) {
        this.name = name;
        this.help = help;
        this.unit = unit;
        this.groupsByType = groupsByType;
        this.crossTypeDuplicates = crossTypeDuplicates;
        this.nameCollisionCount = nameCollisionCount;
        this.recentMetadata = recentMetadata;
    }

    public static FamilyIndexEntry empty(String name) {
        return new FamilyIndexEntry(name, Optional.empty(), Optional.empty(), List.of(), 0, 0, null);
    }

    /** Recreates an entry from storage. The groups are added afterwards. */
    public static FamilyIndexEntry fromStored(
            String name, Optional<String> help, Optional<String> unit, List<TypedGroups> groupsByType) {
        return new FamilyIndexEntry(name, help, unit, List.copyOf(groupsByType), 0, 0, null);
    }

    public String name() {
        return name;
    }

    /** Returns the HELP text to expose, which comes from the latest push in log order that had HELP text. */
    public Optional<String> help() {
        return help;
    }

    /** Returns the unit to expose, which comes from the latest push that had a unit. */
    public Optional<String> unit() {
        return unit;
    }

    /** Returns the groups by metric type, oldest type first. Never empty in a view. */
    public List<TypedGroups> groupsByType() {
        return groupsByType;
    }

    /**
     * Returns the groups whose families are exposed, all as {@link #type}. Never empty in a view. Untyped families are
     * exposed together with either counters or gauges, unless they share a series.
     */
    public List<TypedGroups> exposedGroups() {
        return canExposeAllTypes() ? groupsByType : groupsByType.subList(0, 1);
    }

    private boolean canExposeAllTypes() {
        return groupsByType.size() == 1
                || (groupsByType.size() == 2
                        && crossTypeDuplicates == 0
                        && groupsByType.get(0).type.isCompatibleWith(groupsByType.get(1).type));
    }

    /** Returns the metric type to expose, preferring a declared type to untyped. */
    public MetricType type() {
        MetricType first = groupsByType.get(0).type;
        return first == MetricType.UNTYPED && groupsByType.size() > 1 && canExposeAllTypes()
                ? groupsByType.get(1).type
                : first;
    }

    /** Returns whether families of this type are exposed under the name. */
    public boolean exposes(MetricType type) {
        return groupsByType.get(0).type == type || (canExposeAllTypes() && positionOf(type) >= 0);
    }

    /**
     * Returns whether types that {@code before} exposed together no longer are, because two types conflict or share a
     * series.
     */
    public boolean hasNewTypeConflict(FamilyIndexEntry before) {
        return !canExposeAllTypes() && before.groupsByType.size() > 1 && before.canExposeAllTypes();
    }

    /**
     * Returns a copy with an adjusted count of the group pairs that share a series under different but compatible
     * types.
     */
    public FamilyIndexEntry addCrossTypeDuplicates(int delta) {
        return delta == 0
                ? this
                : new FamilyIndexEntry(
                        name,
                        help,
                        unit,
                        groupsByType,
                        crossTypeDuplicates + delta,
                        nameCollisionCount,
                        recentMetadata);
    }

    /** Returns the sequence number of the command that stored the oldest type, which decides what is exposed. */
    public long exposedSince() {
        return groupsByType.get(0).since;
    }

    /**
     * Returns whether the whole family is omitted from scrapes because a sample name collides with an earlier family,
     * as {@code x_count} does with a histogram {@code x}. Happens only after unchecked pushes.
     */
    public boolean isWithheld() {
        return nameCollisionCount > 0;
    }

    /**
     * Returns the number of groups in which this family is omitted from scrapes. Nonzero only after unchecked pushes.
     */
    public long withheldCount() {
        long withheld = 0;
        for (TypedGroups typedGroups : groupsByType) {
            withheld += isWithheld() || !exposes(typedGroups.type)
                    ? typedGroups.byKey.size()
                    : typedGroups.groupsWithDuplicates;
        }
        return withheld;
    }

    public boolean isEmpty() {
        return groupsByType.isEmpty();
    }

    /** Returns whether two groups contain the same series, with equal or compatible types. */
    public boolean hasDuplicateSeries() {
        for (TypedGroups typedGroups : groupsByType) {
            if (typedGroups.groupsWithDuplicates > 0) {
                return true;
            }
        }
        return crossTypeDuplicates > 0;
    }

    /**
     * Returns whether any duplicate count is nonzero, including the negative counts that log format 7 could produce.
     * Scans all groups.
     */
    public boolean hasNonZeroDuplicateCount() {
        for (TypedGroups typedGroups : groupsByType) {
            for (Leaf<GroupingKey, Integer> leaf : typedGroups.byKey) {
                for (int i = 0; i < leaf.size(); i++) {
                    if (leaf.value(i) != 0) {
                        return true;
                    }
                }
            }
        }
        return crossTypeDuplicates != 0;
    }

    /** Returns a copy with the same types but no groups, for rebuilding the entry. */
    public FamilyIndexEntry withoutGroups() {
        return fromStored(
                        name,
                        help,
                        unit,
                        groupsByType.stream()
                                .map(typedGroups -> TypedGroups.empty(typedGroups.type, typedGroups.since))
                                .toList())
                .withNameCollisionCount(nameCollisionCount);
    }

    /** Returns the number of other groups that stored one of this group's series earlier. */
    public int earlierDuplicateCount(GroupingKey key) {
        for (TypedGroups typedGroups : groupsByType) {
            Integer duplicates = typedGroups.groupsWithDuplicates == 0 ? null : typedGroups.byKey.get(key);
            if (duplicates != null) {
                return duplicates;
            }
        }
        return 0;
    }

    /** Returns the groups that contain the family with the given type, or an empty tree. */
    public SortedTree<GroupingKey, Integer> groupsWithType(MetricType type) {
        int position = positionOf(type);
        return position < 0 ? SortedTree.empty(Comparator.naturalOrder()) : groupsByType.get(position).byKey;
    }

    /**
     * Returns the cached metadata instance if it equals {@code pushed}, so that groups share one object, and otherwise
     * {@code pushed}.
     */
    public FamilyMetadata internMetadata(FamilyMetadata pushed) {
        return recentMetadata != null && recentMetadata.equals(pushed) ? recentMetadata : pushed;
    }

    /**
     * Returns a copy with the group added, or with its duplicate count updated. A group that is already indexed must
     * keep its type.
     *
     * @param sequence the command's sequence number, which becomes {@link TypedGroups#since} if the type is new
     */
    public FamilyIndexEntry with(GroupingKey key, FamilyMetadata metadata, int duplicates, long sequence) {
        List<TypedGroups> next = new ArrayList<>(groupsByType);
        int position = positionOf(metadata.type());
        if (position < 0) {
            position = next.size();
            next.add(TypedGroups.empty(metadata.type(), sequence));
        }
        next.set(position, next.get(position).with(key, duplicates));
        return new FamilyIndexEntry(
                name, help, unit, List.copyOf(next), crossTypeDuplicates, nameCollisionCount, metadata);
    }

    /** Returns a copy with the group removed from the groups of the given type. */
    public FamilyIndexEntry without(GroupingKey key, MetricType type) {
        List<TypedGroups> next = new ArrayList<>(groupsByType);
        int position = positionOf(type);
        TypedGroups rest = next.get(position).without(key);
        if (rest.byKey.isEmpty()) {
            next.remove(position);
        } else {
            next.set(position, rest);
        }
        return new FamilyIndexEntry(
                name, help, unit, List.copyOf(next), crossTypeDuplicates, nameCollisionCount, recentMetadata);
    }

    /** Returns a copy with the HELP text and unit of a push, if it has them. */
    public FamilyIndexEntry withHelpAndUnit(FamilyMetadata pushed) {
        Optional<String> newHelp = pushedOrStored(help, pushed.help());
        Optional<String> newUnit = pushedOrStored(unit, pushed.unit());
        return new FamilyIndexEntry(
                name, newHelp, newUnit, groupsByType, crossTypeDuplicates, nameCollisionCount, pushed);
    }

    /**
     * Returns whether the family is exposed with only the pushed type, and the push would not change its HELP text or
     * unit.
     */
    public boolean isExposedAs(FamilyMetadata pushed) {
        return groupsByType.size() == 1
                && groupsByType.get(0).type == pushed.type()
                && !isWithheld()
                && pushedOrStored(help, pushed.help()).equals(help)
                && pushedOrStored(unit, pushed.unit()).equals(unit);
    }

    private static Optional<String> pushedOrStored(Optional<String> stored, Optional<String> pushed) {
        return pushed.isEmpty() || pushed.get().isEmpty() ? stored : pushed;
    }

    public int nameCollisionCount() {
        return nameCollisionCount;
    }

    public FamilyIndexEntry withNameCollisionCount(int count) {
        return new FamilyIndexEntry(name, help, unit, groupsByType, crossTypeDuplicates, count, recentMetadata);
    }

    /** Returns whether both entries expose the same type, introduced by the same command. */
    public boolean hasSameExposedType(FamilyIndexEntry other) {
        return !isEmpty() && !other.isEmpty() && type() == other.type() && exposedSince() == other.exposedSince();
    }

    /** Returns whether the two entries differ in their persisted fields, which do not include the groups. */
    public boolean differsInStoredFields(FamilyIndexEntry other) {
        if (!help.equals(other.help) || !unit.equals(other.unit) || groupsByType.size() != other.groupsByType.size()) {
            return true;
        }
        for (int i = 0; i < groupsByType.size(); i++) {
            if (groupsByType.get(i).type != other.groupsByType.get(i).type
                    || groupsByType.get(i).since != other.groupsByType.get(i).since) {
                return true;
            }
        }
        return false;
    }

    /** Returns the total length of the name, HELP text and unit, which {@link #hash} reads. */
    public long metadataLength() {
        return (long) name.length() + help.orElse("").length() + unit.orElse("").length();
    }

    /** Returns this entry's contribution to the state hash. The groups' families are hashed separately. */
    public long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.of(name), help), unit);
        for (TypedGroups typedGroups : groupsByType) {
            hash = Hash64.mix(Hash64.mix(hash, typedGroups.type.number()), typedGroups.since);
        }
        return hash;
    }

    private int positionOf(MetricType type) {
        for (int i = 0; i < groupsByType.size(); i++) {
            if (groupsByType.get(i).type == type) {
                return i;
            }
        }
        return -1;
    }
}
