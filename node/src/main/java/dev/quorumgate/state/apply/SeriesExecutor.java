package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.exports.GaugeSumRecount;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Deletes, expires, merges or recounts individual series of a group, pausing when the work limit is reached. The
 * group's timestamps do not change. Single-use.
 */
final class SeriesExecutor {
    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Totals totals;
    private final GroupingKey key;

    /** The series that this command has deleted, by family name. */
    private final SortedMap<String, GroupFamily> deleted = new TreeMap<>(CodePointOrder.INSTANCE);

    private long changed;

    SeriesExecutor(EntryContext entry, Caller caller, GroupingKey key) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.key = key;
    }

    Outcome apply(Command.ChangeSeries command) {
        long id = command.deletion().orElse(caller.sequence());
        int done = 0;
        for (; done < command.series().size() && !entry.work().hasUsed(EntryWorkMeter.SLICE_STEPS); done++) {
            MetricFamily chosen = command.series().get(done);
            GroupFamily stored = delta.family(key, chosen.name());
            Refusal refusal = stored == null ? null : change(command.action(), stored, chosen);
            if (refusal != null) {
                return refusal.ofPushAt(0);
            }
        }
        Outcome outcome = new Outcome.SeriesChanged(id, changed, deleted.isEmpty() || moveToTrash(id) ? 0 : changed);
        return command.hasMore() || done < command.series().size()
                ? new Outcome.Unfinished(id, done, outcome)
                : outcome;
    }

    private @Nullable Refusal change(Command.SeriesAction action, GroupFamily stored, MetricFamily chosen) {
        return switch (action) {
            case DELETE -> {
                GroupFamily removed =
                        chosen.metricCount() == 0 ? removeAll(stored) : remove(stored, chosen, time -> true);
                if (removed.metricCount() > 0) {
                    deleted.merge(removed.name(), removed, this::union);
                }
                yield null;
            }
            case EXPIRE -> {
                delta.rules()
                        .document()
                        .seriesExpiryOf(key, delta.matching())
                        .ifPresent(after -> expire(stored, chosen, after));
                yield null;
            }
            case MERGE ->
                delta.aggregationOf(key)
                        .map(aggregation -> merge(stored, chosen, aggregation.keepingLabels()))
                        .orElse(null);
            case RECOUNT -> {
                if (stored.metadata().type() == MetricType.GAUGE) {
                    delta.write(
                            group(),
                            List.of(new GaugeSumRecount(entry, key).of(stored, chosen)),
                            List.of(),
                            caller.sequence());
                }
                yield null;
            }
        };
    }

    /**
     * Removes the selected series that are still due to expire. A push may have renewed them since the leader selected
     * them.
     */
    private void expire(GroupFamily stored, MetricFamily chosen, Duration after) {
        LongPredicate isDue = delta.rules().isDue(stored, after);
        if (chosen.metricCount() > 0) {
            remove(stored, chosen, isDue);
        } else if (stored.tree() == null && isDue.test(0)) {
            removeAll(stored);
        }
    }

    private @Nullable Refusal merge(GroupFamily stored, MetricFamily chosen, Aggregation aggregation) {
        PushCheck check = new PushCheck(delta, true, StoreLimits.UNLIMITED);
        MetricFamily moved = remove(stored, chosen, time -> true).family();
        if (moved.metricCount() == 0) {
            return null;
        }
        try {
            Increment increment = Increments.relabelled(Increment.of(moved, aggregation), aggregation, totals::spend);
            GroupingKey target = totals.fitKey(totals.keyFor(key, aggregation), List.of(increment.family()));
            GroupFamily sum =
                    totals.add(delta.family(target, stored.name()), increment, Increment.Origin.TOTALS, warning -> {});
            return check.change(target, () -> moveTo(target, sum));
        } catch (NotAddableException e) {
            return Refusal.because(e);
        }
    }

    /**
     * Writes merged totals to the target group. A source group with an empty grouping label is removed once its last
     * series has moved.
     */
    private void moveTo(GroupingKey target, GroupFamily sum) {
        Group source = group();
        if (!target.equals(key) && source.families().size() == 0) {
            delta.remove(source);
        }
        if (!target.equals(key) && entry.history().importOf(key).sequence() != 0) {
            entry.history().imported(key, ImportedKeys.Entry.ADDED); // so that a retried import is not merged again
        }
        delta.write(delta.heirOf(source, target, caller.sequence()), List.of(sum), List.of(), caller.sequence());
    }

    private GroupFamily removeAll(GroupFamily stored) {
        changed += stored.metricCount();
        delta.write(group(), List.of(), List.of(stored.name()), caller.sequence());
        return stored;
    }

    /** Removes and returns the selected series whose timestamp satisfies the predicate. */
    private GroupFamily remove(GroupFamily stored, MetricFamily chosen, LongPredicate isRemoved) {
        SeriesTree series = totals.seriesOf(stored);
        SeriesTree removed = series.among(chosen, totals::spend).withTime(isRemoved);
        if (removed.size() == series.size()) {
            return removeAll(stored);
        }
        changed += removed.size();
        delta.write(
                group(),
                List.of(totals.compact(stored.with(series.without(removed, totals::spend)))),
                List.of(),
                caller.sequence());
        return stored.with(removed);
    }

    /**
     * Moves the deleted series to the trash, merging them with earlier chunks of the same deletion. Returns false if
     * the trash has no capacity for them.
     */
    private boolean moveToTrash(long id) {
        DeletedGroup earlier = entry.trash().series(key, id);
        GroupFamilies families =
                earlier == null ? GroupFamilies.none() : earlier.group().families();
        deleted.replaceAll((name, family) -> Optional.ofNullable(families.get(name))
                .map(old -> union(old, family))
                .orElse(family));
        Group part = group().toBuilder()
                .failure(Group.Failure.NEVER)
                .runs(RunHistory.NONE)
                .families(families.with(List.copyOf(deleted.values()), List.of()))
                .build();
        boolean fits = entry.trash().addSeries(new DeletedGroup(part, id, entry.timeNanos()));
        entry.trash().shrink();
        return fits;
    }

    /**
     * Combines two sets of deleted series of one family, or returns only the later set if their types are incompatible.
     * A push during the deletion can declare or change the family's type.
     */
    private GroupFamily union(GroupFamily earlier, GroupFamily later) {
        MetricType type = later.metadata().type();
        return earlier.metadata().type() == type || (earlier.metadata().type() == MetricType.UNTYPED && type.isPlain())
                ? later.with(totals.seriesOf(earlier).with(totals.seriesOf(later), totals::spend))
                : later;
    }

    private Group group() {
        return Objects.requireNonNull(delta.group(key));
    }
}
