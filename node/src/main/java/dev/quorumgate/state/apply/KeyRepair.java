package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.StateView;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Migrates a state view to the log format in which {@linkplain EntryFormat#enforcesGroupingLabels every series has its
 * grouping labels}. Under earlier formats, duplicate detection misses series that contradict their grouping key, so a
 * replica's name index depends on when it loaded its store. After the migration, all replicas have the same index.
 *
 * <p>The migration runs once in a cluster's lifetime, and visits every key. Its work differs between replicas, so it
 * uses a separate context without work limits.
 *
 * <p>The affected groups are renamed. If another group already has the new key or the same series, the values are added
 * to that group. Values that cannot be added go to the trash. Groups in the trash are repaired when they are restored.
 */
final class KeyRepair {
    private final EntryContext entry;
    private final GroupsDelta delta;
    private final Totals totals;

    /** The groups that received series from a mismatched grouping key, by metric name. */
    private final Map<String, Set<GroupingKey>> repaired = new TreeMap<>();

    private KeyRepair(EntryContext entry) {
        this.entry = entry;
        this.delta = entry.groups();
        this.totals = entry.totals();
    }

    /**
     * Returns the view to apply the batch to: a repaired copy if the batch triggers the migration, or else
     * {@code view}.
     */
    static StateView repairIfNeeded(StateView view, Batch batch) {
        return EntryFormat.of(view, batch).needsKeyRepair(view)
                ? new KeyRepair(new EntryContext(view, batch)).run()
                : view;
    }

    private StateView run() {
        delta.byKey().forEachEntry((key, group) -> {
            if (key.labels().stream().anyMatch(Totals::canBeMissingFromSeries)) {
                group.familyNames().forEach(name -> repairFamily(key, name));
            }
        });
        delta.nameIndex().byName().forEachEntry((name, indexEntry) -> {
            if (repaired.containsKey(name) || indexEntry.hasNonZeroDuplicateCount()) {
                delta.nameIndex().recountDuplicates(name);
            }
        });
        repaired.forEach((name, keys) -> keys.forEach(key -> mergeDuplicates(delta.resolveKey(key), name)));
        return entry.buildView();
    }

    private void repairFamily(GroupingKey key, String name) {
        GroupingKey current = delta.resolveKey(key);
        GroupFamily stored = Objects.requireNonNull(delta.family(current, name));
        GroupingKey repairedKey = totals.adjustKeyToSeries(current, List.of(stored.family()));
        if (!repairedKey.equals(key)) {
            repaired.computeIfAbsent(name, any -> new TreeSet<>()).add(repairedKey);
        }
        Group source = delta.group(current);
        if (source != null && !repairedKey.equals(current)) {
            // The group was not renamed, because its key has an le label, or because unchecked pushes have already
            // created a group with the new key.
            delta.write(source, List.of(), List.of(name), entry.advanceSequence(1));
            addToGroup(stored, source, repairedKey, Aggregation.DEFAULT);
        }
    }

    /**
     * Removes the series that another group also has, and adds them to that group's totals or moves them to the trash.
     * Otherwise, one of the two families would be hidden from scrapes entirely, and all pushes to it would be rejected.
     */
    private void mergeDuplicates(GroupingKey key, String name) {
        GroupFamily stored = delta.family(key, name);
        List<GroupingKey> otherKeys =
                stored == null ? List.of() : delta.nameIndex().findDuplicates(key, stored);
        if (stored == null || otherKeys.isEmpty()) {
            return;
        }
        Group source = Objects.requireNonNull(delta.group(key));
        SeriesTree remaining = totals.toSeriesTree(stored);
        for (GroupingKey otherKey : otherKeys) {
            SeriesTree duplicates = remaining.intersect(
                    Objects.requireNonNull(delta.family(otherKey, name)).family(), totals::spendWork);
            if (duplicates.size() > 0) {
                remaining = remaining.without(duplicates, totals::spendWork);
                delta.aggregationOfTotals(otherKey)
                        .ifPresentOrElse(
                                rule -> addToGroup(stored.with(duplicates), source, otherKey, rule),
                                () -> moveToTrash(stored.with(duplicates), source));
            }
        }
        if (remaining.size() == 0) {
            delta.write(source, List.of(), List.of(name), entry.advanceSequence(1));
        } else {
            delta.write(source, List.of(totals.compact(stored.with(remaining))), List.of(), entry.advanceSequence(1));
        }
    }

    private void addToGroup(GroupFamily series, Group source, GroupingKey target, Aggregation rule) {
        GroupFamily current = delta.family(target, series.name());
        try {
            GroupFamily sum = current == null
                    ? series
                    : totals.add(
                            current,
                            Increment.of(series.family().mergeChunks(), rule),
                            Increment.Origin.TOTALS,
                            warning -> {});
            long sequence = entry.advanceSequence(1);
            delta.write(delta.prepareMoveTarget(source, target, sequence), List.of(sum), List.of(), sequence);
        } catch (NotAddableException e) {
            moveToTrash(series, source);
        }
    }

    private void moveToTrash(GroupFamily series, Group source) {
        Group partialGroup = source.with(GroupFamilies.of(List.of(series)));
        entry.trash().addSeries(new DeletedGroup(partialGroup, entry.advanceSequence(1), entry.timeNanos()));
    }
}
