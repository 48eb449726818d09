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
     * @param withDuplicates the number of groups that have duplicates
     */
    public record Holders(MetricType type, long since, SortedTree<GroupingKey, Integer> byKey, int withDuplicates) {
        public static Holders none(MetricType type, long since) {
            return new Holders(type, since, SortedTree.empty(Comparator.naturalOrder()), 0);
        }

        Holders with(GroupingKey key, int duplicates) {
            TreePath<GroupingKey, Integer> slot = byKey.slot(key);
            return new Holders(
                    type, since, slot.with(duplicates), withDuplicates - count(slot.value()) + count(duplicates));
        }

        Holders without(GroupingKey key) {
            return new Holders(type, since, byKey.without(key), withDuplicates - count(byKey.get(key)));
        }

        private static int count(@Nullable Integer duplicates) {
            return duplicates != null && duplicates > 0 ? 1 : 0;
        }
    }

    private final String name;
    private final Optional<String> help;
    private final Optional<String> unit;
    private final List<Holders> holders;
    private final int twins;
    private final int earlierCollisions;
    private final @Nullable FamilyMetadata recentMetadata;

    private FamilyIndexEntry(
            String name,
            Optional<String> help,
            Optional<String> unit,
            List<Holders> holders,
            int twins,
            int earlierCollisions,
            @Nullable FamilyMetadata recentMetadata) {
        this.name = name;
        this.help = help;
        this.unit = unit;
        this.holders = holders;
        this.twins = twins;
        this.earlierCollisions = earlierCollisions;
        this.recentMetadata = recentMetadata;
    }

    public static FamilyIndexEntry empty(String name) {
        return new FamilyIndexEntry(name, Optional.empty(), Optional.empty(), List.of(), 0, 0, null);
    }

    /** Recreates an entry from storage. The groups are added afterwards. */
    public static FamilyIndexEntry restored(
            String name, Optional<String> help, Optional<String> unit, List<Holders> holders) {
        return new FamilyIndexEntry(name, help, unit, List.copyOf(holders), 0, 0, null);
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
    public List<Holders> holders() {
        return holders;
    }

    /**
     * Returns the groups whose families are exposed, all as {@link #type}. Never empty in a view. Untyped families are
     * exposed together with either counters or gauges, unless they share a series.
     */
    public List<Holders> exposed() {
        return isOneMetric() ? holders : holders.subList(0, 1);
    }

    private boolean isOneMetric() {
        return holders.size() == 1
                || (holders.size() == 2 && twins == 0 && holders.get(0).type.fits(holders.get(1).type));
    }

    /** Returns the metric type to expose, preferring a declared type to untyped. */
    public MetricType type() {
        MetricType first = holders.get(0).type;
        return first == MetricType.UNTYPED && holders.size() > 1 && isOneMetric() ? holders.get(1).type : first;
    }

    /** Returns whether families of this type are exposed under the name. */
    public boolean exposes(MetricType type) {
        return holders.get(0).type == type || (isOneMetric() && positionOf(type) >= 0);
    }

    /**
     * Returns whether types that {@code before} exposed together no longer are, because two types conflict or share a
     * series.
     */
    public boolean isTornApartSince(FamilyIndexEntry before) {
        return !isOneMetric() && before.holders.size() > 1 && before.isOneMetric();
    }

    /**
     * Returns a copy with an adjusted count of the group pairs that share a series under different but compatible
     * types.
     */
    public FamilyIndexEntry withTwins(int more) {
        return more == 0
                ? this
                : new FamilyIndexEntry(name, help, unit, holders, twins + more, earlierCollisions, recentMetadata);
    }

    /** Returns the sequence number of the command that stored the oldest type, which decides what is exposed. */
    public long exposedSince() {
        return holders.get(0).since;
    }

    /**
     * Returns whether the whole family is omitted from scrapes because a sample name collides with an earlier family,
     * as {@code x_count} does with a histogram {@code x}. Happens only after unchecked pushes.
     */
    public boolean isWithheld() {
        return earlierCollisions > 0;
    }

    /**
     * Returns the number of groups in which this family is omitted from scrapes. Nonzero only after unchecked pushes.
     */
    public long withheldCount() {
        long withheld = 0;
        for (Holders each : holders) {
            withheld += isWithheld() || !exposes(each.type) ? each.byKey.size() : each.withDuplicates;
        }
        return withheld;
    }

    public boolean isEmpty() {
        return holders.isEmpty();
    }

    /** Returns whether two groups contain the same series, with equal or compatible types. */
    public boolean hasDuplicateSeries() {
        for (Holders each : holders) {
            if (each.withDuplicates > 0) {
                return true;
            }
        }
        return twins > 0;
    }

    /**
     * Returns whether any duplicate count is nonzero, including the negative counts that log format 7 could produce.
     * Scans all groups.
     */
    public boolean hasCountedDuplicates() {
        for (Holders each : holders) {
            for (Leaf<GroupingKey, Integer> leaf : each.byKey) {
                for (int i = 0; i < leaf.size(); i++) {
                    if (leaf.value(i) != 0) {
                        return true;
                    }
                }
            }
        }
        return twins != 0;
    }

    /** Returns a copy with the same types but no groups, for rebuilding the entry. */
    public FamilyIndexEntry withoutGroups() {
        return restored(
                        name,
                        help,
                        unit,
                        holders.stream()
                                .map(each -> Holders.none(each.type, each.since))
                                .toList())
                .withEarlierCollisions(earlierCollisions);
    }

    /** Returns the number of other groups that stored one of this group's series earlier. */
    public int earlierDuplicates(GroupingKey key) {
        for (Holders each : holders) {
            Integer duplicates = each.withDuplicates == 0 ? null : each.byKey.get(key);
            if (duplicates != null) {
                return duplicates;
            }
        }
        return 0;
    }

    /** Returns the groups that contain the family with the given type, or an empty tree. */
    public SortedTree<GroupingKey, Integer> holdersOf(MetricType type) {
        int position = positionOf(type);
        return position < 0 ? SortedTree.empty(Comparator.naturalOrder()) : holders.get(position).byKey;
    }

    /**
     * Returns the cached metadata instance if it equals {@code pushed}, so that groups share one object, and otherwise
     * {@code pushed}.
     */
    public FamilyMetadata shared(FamilyMetadata pushed) {
        return recentMetadata != null && recentMetadata.equals(pushed) ? recentMetadata : pushed;
    }

    /**
     * Returns a copy with the group added, or with its duplicate count updated. A group that is already indexed must
     * keep its type.
     *
     * @param sequence the command's sequence number, which becomes {@link Holders#since} if the type is new
     */
    public FamilyIndexEntry with(GroupingKey key, FamilyMetadata metadata, int duplicates, long sequence) {
        List<Holders> next = new ArrayList<>(holders);
        int position = positionOf(metadata.type());
        if (position < 0) {
            position = next.size();
            next.add(Holders.none(metadata.type(), sequence));
        }
        next.set(position, next.get(position).with(key, duplicates));
        return new FamilyIndexEntry(name, help, unit, List.copyOf(next), twins, earlierCollisions, metadata);
    }

    /** Returns a copy with the group removed from the groups of the given type. */
    public FamilyIndexEntry without(GroupingKey key, MetricType type) {
        List<Holders> next = new ArrayList<>(holders);
        int position = positionOf(type);
        Holders rest = next.get(position).without(key);
        if (rest.byKey.isEmpty()) {
            next.remove(position);
        } else {
            next.set(position, rest);
        }
        return new FamilyIndexEntry(name, help, unit, List.copyOf(next), twins, earlierCollisions, recentMetadata);
    }

    /** Returns a copy with the HELP text and unit of a push, if it has them. */
    public FamilyIndexEntry described(FamilyMetadata pushed) {
        Optional<String> newHelp = latest(help, pushed.help());
        Optional<String> newUnit = latest(unit, pushed.unit());
        return new FamilyIndexEntry(name, newHelp, newUnit, holders, twins, earlierCollisions, pushed);
    }

    /**
     * Returns whether the family is exposed with only the pushed type, and the push would not change its HELP text or
     * unit.
     */
    public boolean isExposedAs(FamilyMetadata pushed) {
        return holders.size() == 1
                && holders.get(0).type == pushed.type()
                && !isWithheld()
                && latest(help, pushed.help()).equals(help)
                && latest(unit, pushed.unit()).equals(unit);
    }

    private static Optional<String> latest(Optional<String> stored, Optional<String> pushed) {
        return pushed.isEmpty() || pushed.get().isEmpty() ? stored : pushed;
    }

    public int earlierCollisions() {
        return earlierCollisions;
    }

    public FamilyIndexEntry withEarlierCollisions(int count) {
        return new FamilyIndexEntry(name, help, unit, holders, twins, count, recentMetadata);
    }

    /** Returns whether both entries expose the same type, introduced by the same command. */
    public boolean isExposedLike(FamilyIndexEntry other) {
        return !isEmpty() && !other.isEmpty() && type() == other.type() && exposedSince() == other.exposedSince();
    }

    /** Returns whether the two entries differ in their persisted fields, which do not include the groups. */
    public boolean differsInRecord(FamilyIndexEntry other) {
        if (!help.equals(other.help) || !unit.equals(other.unit) || holders.size() != other.holders.size()) {
            return true;
        }
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).type != other.holders.get(i).type
                    || holders.get(i).since != other.holders.get(i).since) {
                return true;
            }
        }
        return false;
    }

    /** Returns the total length of the name, HELP text and unit, which {@link #hash} reads. */
    public long textLength() {
        return (long) name.length() + help.orElse("").length() + unit.orElse("").length();
    }

    /** Returns this entry's contribution to the state hash. The groups' families are hashed separately. */
    public long hash() {
        long hash = Hash64.mix(Hash64.mix(Hash64.of(name), help), unit);
        for (Holders each : holders) {
            hash = Hash64.mix(Hash64.mix(hash, each.type.number()), each.since);
        }
        return hash;
    }

    private int positionOf(MetricType type) {
        for (int i = 0; i < holders.size(); i++) {
            if (holders.get(i).type == type) {
                return i;
            }
        }
        return -1;
    }
}
