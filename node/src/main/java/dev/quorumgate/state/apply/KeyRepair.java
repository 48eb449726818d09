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
 * Migrates a view to the format in which {@linkplain EntryFormat#fitsKeysToSeries keys fit their series}. The search for duplicates has missed
 * the series that did not fit, so the index of each replica depends on when it has loaded its store. Afterwards all replicas have the same one.
 *
 * <p>It runs once in the life of a cluster, and looks at each key. Its work differs between replicas, so it has a context of its own, without limits.
 */
final class KeyRepair {
    private final EntryContext entry;
    private final GroupsDelta delta;
    private final Totals totals;

    /** By metric name, the groups that have got series from a key that did not fit. */
    private final Map<String, Set<GroupingKey>> repaired = new TreeMap<>();

    private KeyRepair(EntryContext entry) {
        this.entry = entry;
        this.delta = entry.groups();
        this.totals = entry.totals();
    }

    /** Returns the view to which this entry is applied. */
    static StateView ifNeeded(StateView view, Batch batch) {
        return EntryFormat.of(view, batch).repairs(view) ? new KeyRepair(new EntryContext(view, batch)).run() : view;
    }

    private StateView run() {
        delta.byKey().forEachEntry((key, group) -> {
            if (key.labels().stream().anyMatch(Totals::mayBeLacking)) {
                group.familyNames().forEach(name -> repair(key, name));
            }
        });
        delta.names().byName().forEachEntry((name, named) -> {
            if (repaired.containsKey(name) || named.hasCountedDuplicates()) {
                delta.names().recount(name);
            }
        });
        repaired.forEach((name, keys) -> keys.forEach(key -> mergeDuplicates(delta.presentKey(key), name)));
        return entry.finish();
    }

    private void repair(GroupingKey key, String name) {
        GroupingKey current = delta.presentKey(key);
        GroupFamily held = Objects.requireNonNull(delta.family(current, name));
        GroupingKey fitting = totals.fitKey(current, List.of(held.family()));
        if (!fitting.equals(key)) {
            repaired.computeIfAbsent(name, any -> new TreeSet<>()).add(fitting);
        }
        Group source = delta.group(current);
        if (source != null && !fitting.equals(current)) {
            // The group was not renamed, because its key has le, or unchecked pushes have created its twin too.
            delta.write(source, List.of(), List.of(name), entry.advanceSequence(1));
            add(held, source, fitting, Aggregation.DEFAULT);
        }
    }

    /** Gives up the series that another group has too. Otherwise one of the two families would be withheld as a whole, and refuse all pushes. */
    private void mergeDuplicates(GroupingKey key, String name) {
        GroupFamily held = delta.family(key, name);
        List<GroupingKey> others = held == null ? List.of() : delta.names().duplicatesOf(key, held);
        if (held == null || others.isEmpty()) {
            return;
        }
        Group source = Objects.requireNonNull(delta.group(key));
        SeriesTree left = totals.seriesOf(held);
        for (GroupingKey other : others) {
            SeriesTree shared =
                    left.among(Objects.requireNonNull(delta.family(other, name)).family(), totals::spend);
            if (shared.size() > 0) {
                left = left.without(shared, totals::spend);
                delta.aggregationOfTotals(other)
                        .ifPresentOrElse(
                                rule -> add(held.with(shared), source, other, rule),
                                () -> moveToTrash(held.with(shared), source));
            }
        }
        if (left.size() == 0) {
            delta.write(source, List.of(), List.of(name), entry.advanceSequence(1));
        } else {
            delta.write(source, List.of(totals.compact(held.with(left))), List.of(), entry.advanceSequence(1));
        }
    }

    private void add(GroupFamily series, Group source, GroupingKey target, Aggregation rule) {
        GroupFamily present = delta.family(target, series.name());
        try {
            GroupFamily sum = present == null
                    ? series
                    : totals.add(
                            present,
                            Increment.of(series.family().joined(), rule),
                            Increment.Origin.TOTALS,
                            warning -> {});
            long sequence = entry.advanceSequence(1);
            delta.write(delta.heirOf(source, target, sequence), List.of(sum), List.of(), sequence);
        } catch (NotAddableException e) {
            moveToTrash(series, source);
        }
    }

    private void moveToTrash(GroupFamily series, Group source) {
        Group part = source.with(GroupFamilies.of(List.of(series)));
        entry.trash().addSeries(new DeletedGroup(part, entry.advanceSequence(1), entry.timeNanos()));
    }
}
