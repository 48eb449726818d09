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
 * One family name across all groups: its metadata, and the keys of the groups that have it. Immutable.
 *
 * <p>All groups have a name with the same type, or some of them without a stated type, unless there were unchecked pushes. Then
 * the type that came first is exposed, and the others are withheld until it is gone.
 */
public final class FamilyIndexEntry {
    /**
     * The groups that have the name with one type.
     *
     * @param since sequence number of the command that introduced the type
     * @param byKey for each of these groups, the number of other groups that have had one of its series for longer. A family with such
     *     duplicates is withheld, which happens only after unchecked pushes. The tree is empty only while a store is being loaded
     * @param withDuplicates number of these groups that have such duplicates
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

    /** Creates a stored name, to which its groups are added later. */
    public static FamilyIndexEntry restored(
            String name, Optional<String> help, Optional<String> unit, List<Holders> holders) {
        return new FamilyIndexEntry(name, help, unit, List.copyOf(holders), 0, 0, null);
    }

    public String name() {
        return name;
    }

    /** Returns the HELP text to expose: that of the latest push, by log order, that had one. */
    public Optional<String> help() {
        return help;
    }

    /** Returns the unit to expose, selected like the HELP text. */
    public Optional<String> unit() {
        return unit;
    }

    /** Returns the groups by type, in the order in which the types came. Never empty in a view. */
    public List<Holders> holders() {
        return holders;
    }

    /**
     * Returns the groups whose families are exposed, all with {@link #type}. Never empty in a view. Untyped families and those of
     * one other plain type are exposed together, unless two of them have a common series.
     */
    public List<Holders> exposed() {
        return isOneMetric() ? holders : holders.subList(0, 1);
    }

    private boolean isOneMetric() {
        return holders.size() == 1
                || (holders.size() == 2 && twins == 0 && holders.get(0).type.fits(holders.get(1).type));
    }

    /** Returns the type to expose: the stated one, if there is any. */
    public MetricType type() {
        MetricType first = holders.get(0).type;
        return first == MetricType.UNTYPED && holders.size() > 1 && isOneMetric() ? holders.get(1).type : first;
    }

    /** Returns whether families of this type are exposed under the name. */
    public boolean exposes(MetricType type) {
        return holders.get(0).type == type || (isOneMetric() && positionOf(type) >= 0);
    }

    /**
     * Returns whether this exposes less than {@code before} did, because two types contradict each other or have a common series.
     */
    public boolean isTornApartSince(FamilyIndexEntry before) {
        return !isOneMetric() && before.holders.size() > 1 && before.isOneMetric();
    }

    /** Returns a copy with this number of additional pairs of groups that have a common series with different types that fit. */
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
     * Returns whether the whole name is not exposed, because an earlier name exposes a line with the same name ({@code x_count}
     * and a histogram {@code x}). Only after unchecked pushes.
     */
    public boolean isWithheld() {
        return earlierCollisions > 0;
    }

    /** Returns how many groups have the name without being exposed. Only after unchecked pushes. */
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

    /** Returns whether two groups have the same series, with one type or with types that fit. */
    public boolean hasDuplicateSeries() {
        for (Holders each : holders) {
            if (each.withDuplicates > 0) {
                return true;
            }
        }
        return twins > 0;
    }

    /** Returns whether any count of duplicates differs from 0. In format 7, one could become negative. This looks at each group. */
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

    /** Returns a copy with the same types, to which the groups are added again. */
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

    /** Returns the number of other groups that have had a series of this group for longer. */
    public int earlierDuplicates(GroupingKey key) {
        for (Holders each : holders) {
            Integer duplicates = each.withDuplicates == 0 ? null : each.byKey.get(key);
            if (duplicates != null) {
                return duplicates;
            }
        }
        return 0;
    }

    /** Returns the groups that have the name with {@code type}; an empty tree if there are none. */
    public SortedTree<GroupingKey, Integer> holdersOf(MetricType type) {
        int position = positionOf(type);
        return position < 0 ? SortedTree.empty(Comparator.naturalOrder()) : holders.get(position).byKey;
    }

    /** Returns an instance of equal metadata that others use already, if there is one. */
    public FamilyMetadata shared(FamilyMetadata pushed) {
        return recentMetadata != null && recentMetadata.equals(pushed) ? recentMetadata : pushed;
    }

    /**
     * Returns a copy in which the group has the name, with this number of earlier duplicates. If it had the name before, the type must be the same.
     *
     * @param sequence becomes {@link Holders#since} if the type is new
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

    /** Returns a copy without the entry of {@code key} with {@code type}. */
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

    /** Returns whether the name is exposed, has only the pushed type, and keeps its HELP text and unit after the push. */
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

    /** Returns whether both have been exposed with the same type since the same command. */
    public boolean isExposedLike(FamilyIndexEntry other) {
        return !isEmpty() && !other.isEmpty() && type() == other.type() && exposedSince() == other.exposedSince();
    }

    /** Returns whether the stored record of the name differs, apart from its families. */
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

    /** Returns the number of characters that {@link #hash} reads. */
    public long textLength() {
        return (long) name.length() + help.orElse("").length() + unit.orElse("").length();
    }

    /** Returns the part of the name in the state hash; the families have parts of their own. */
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
