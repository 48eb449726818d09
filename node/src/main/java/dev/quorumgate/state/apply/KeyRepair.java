package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.delta.EntryFormat;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.Groups;
import java.util.List;
import java.util.Objects;
import java.util.Set;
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
    private final Set<String> doubtfulNames = new TreeSet<>();

    private KeyRepair(EntryContext entry) {
        this.entry = entry;
        this.delta = entry.groups();
    }

    /** Returns the view to which this entry is applied. */
    static Groups ifNeeded(Groups view, Batch batch) {
        return EntryFormat.of(view, batch).repairs(view) ? new KeyRepair(new EntryContext(view, batch)).run() : view;
    }

    private Groups run() {
        delta.byKey().forEachEntry((key, group) -> {
            if (key.labels().stream().anyMatch(Totals::mayBeLacking)) {
                group.familyNames().forEach(name -> repair(key, name));
            }
        });
        delta.names().byName().forEachEntry((name, named) -> {
            if (doubtfulNames.contains(name) || named.hasCountedDuplicates()) {
                delta.names().recount(name);
            }
        });
        return entry.finish();
    }

    private void repair(GroupingKey key, String name) {
        GroupingKey current = delta.presentKey(key);
        GroupFamily held = Objects.requireNonNull(delta.family(current, name));
        GroupingKey fitting = entry.totals().fitKey(current, List.of(held.family()));
        if (!fitting.equals(key)) {
            doubtfulNames.add(name);
        }
        Group source = delta.group(current);
        if (source != null && !fitting.equals(current)) {
            move(held, source, fitting);
        }
    }

    /** A group cannot be renamed if its key has {@code le}, or if unchecked pushes have created its twin too. Then the family alone moves. */
    private void move(GroupFamily held, Group source, GroupingKey target) {
        long sequence = entry.advanceSequence(1);
        GroupFamily present = delta.family(target, held.name());
        delta.write(source, List.of(), List.of(held.name()), sequence);
        try {
            GroupFamily sum = present == null
                    ? held
                    : entry.totals()
                            .add(
                                    present,
                                    Increment.of(held.family().joined(), Aggregation.DEFAULT),
                                    Increment.Origin.TOTALS);
            delta.write(delta.heirOf(source, target, sequence), List.of(sum), List.of(), sequence);
        } catch (NotAddableException e) {
            entry.trash()
                    .addSeries(new DeletedGroup(
                            source.with(GroupFamilies.of(List.of(held))), sequence, entry.timeNanos()));
        }
    }
}
