package dev.quorumgate.state.apply;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.metrics.sum.SavedTotals;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.SavedGroup;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.runs.SavedRuns;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamilies;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.Refusal;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Applies a group of a backup, or a part of one. The result is as if the group had not been deleted: later pushes replace its metrics,
 * and add to its totals. Each decision follows from the stored series, so a repetition changes nothing. For one use.
 */
final class BackupImportExecutor {
    /** The work to decode, add and encode one series. This belongs to the format of the log. */
    private static final long SERIES_STEPS = 20;

    private final EntryContext entry;
    private final Caller caller;
    private final GroupsDelta delta;
    private final Totals totals;
    private final Command.Push push;
    private final Command.Times times;
    private final SavedGroup saved;

    private final Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
    private final SortedMap<String, GroupFamily> written = new TreeMap<>(CodePointOrder.INSTANCE);

    /** The ids of the deletions of series from the target group. To find them takes a search of the whole trash. */
    private List<Long> deletions = List.of();

    BackupImportExecutor(EntryContext entry, Caller caller, Command.Push push) {
        this.entry = entry;
        this.caller = caller;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.push = push;
        this.times = push.imported().orElseThrow();
        this.saved = times.saved().orElseThrow();
    }

    Outcome apply() {
        Optional<String> tooLong = delta.tooLong(push.key());
        if (tooLong.isPresent()) {
            return new Outcome.Rejected(Outcome.Cause.TOO_LARGE, tooLong.get(), 0);
        }
        if (saved.savedAtNanos() > entry.timeNanos()) {
            // Later pushes would look older than the backup.
            return new Outcome.Rejected(
                    Outcome.Cause.INCONSISTENT,
                    "the backup is from " + Instant.EPOCH.plusNanos(saved.savedAtNanos())
                            + ", which is later than the clock of this cluster; import it after that time, or use 'backup restore'",
                    0);
        }
        GroupsDelta.Savepoint groupsBefore = delta.savepoint();
        History historyBefore = entry.history().savepoint();
        Refusal refusal;
        try {
            refusal = merge();
        } catch (NotAddableException e) {
            refusal = Refusal.because(e);
        }
        if (refusal == null) {
            return new Outcome.Accepted(0, Optional.of(new Hint.FromBackup(effects)));
        }
        delta.restore(groupsBefore);
        entry.history().restore(historyBefore);
        return refusal.ofPushAt(0);
    }

    private @Nullable Refusal merge() throws NotAddableException {
        // drop_labels applies to pushes, and leaves stored series as they are.
        Optional<Aggregation> aggregation =
                delta.aggregationOfTotals(push.key()).map(Aggregation::keepingLabels);
        Group present = target(aggregation);
        entry.work()
                .spendExcused(
                        present.families().size() + saved.runs().size(),
                        present.families().workToUnpack());
        deletions = entry.trash().seriesOf(present.key()).stream()
                .map(DeletedGroup::deletion)
                .toList();
        boolean isPushedSince = isPushedSince(present);
        boolean usesPut = aggregation.isEmpty() && !saved.replacedBy().isEmpty();
        for (MetricFamily family : push.families()) {
            if (family.metricCount() == 0) {
                continue;
            }
            entry.work().allowFor(family, true);
            if (aggregation.isPresent()) {
                mergeTotals(present, family, aggregation.get());
            } else if (isPushedSince && (usesPut || (present.isExpired() && !saved.hasExports()))) {
                effects.add(BackupEffect.PUSHED_SINCE);
            } else {
                mergePlain(present, family);
            }
        }
        List<String> removed = usesPut && !isPushedSince ? replacedInBackup(present) : List.of();
        if (delta.group(present.key()) == null
                || present.pushTimeNanos() < times.pushedAtNanos()
                || !removed.isEmpty()) {
            effects.add(BackupEffect.STORED);
        }
        Runs runs = SavedRuns.merge(present.runs(), saved, isPushedSince);
        if (!runs.equals(present.runs())) {
            effects.add(BackupEffect.RUNS);
        }
        if (!present.isExpired() || !isPushedSince) {
            mergeRunGauges(present);
        }
        boolean hasChanged =
                !written.isEmpty() || effects.contains(BackupEffect.STORED) || effects.contains(BackupEffect.RUNS);
        return hasChanged ? write(present, runs, removed) : null;
    }

    private Group target(Optional<Aggregation> aggregation) {
        GroupingKey key = aggregation
                .map(rule -> totals.fitKey(totals.keyFor(push.key(), rule), push.families()))
                .orElseGet(() -> delta.presentKey(push.key()));
        return delta.group(key) == null && saved.isRenamed()
                ? Group.empty(Totals.twinOf(key), caller.sequence()).toBuilder()
                        .key(key)
                        .build()
                : delta.groupOrEmpty(key, caller.sequence());
    }

    /** A ping moves the push time too, but replaces no metrics. */
    private boolean isPushedSince(Group present) {
        return present.pushTimeNanos() > times.pushedAtNanos()
                && (present.isExpired()
                        || present.runs().pings().ended().isEmpty()
                        || pushedFamilies(present).anyMatch(family -> family.pushedAtNanos() > times.pushedAtNanos()));
    }

    /** Returns the families that a PUT had removed when the backup was taken. They are from an older backup. */
    private List<String> replacedInBackup(Group present) {
        return pushedFamilies(present)
                .filter(family -> family.pushedAtNanos() < notAfterNow(saved.oldestPushNanos())
                        && !written.containsKey(family.name()))
                .map(GroupFamily::name)
                .toList();
    }

    private static Stream<GroupFamily> pushedFamilies(Group group) {
        return group.families().all().stream().filter(family -> !RunFamilies.has(family.name()));
    }

    private void mergePlain(Group group, MetricFamily family) {
        GroupFamily present = group.families().get(family.name());
        if (present != null && present.pushedAtNanos() > timeOf(family.name())) {
            effects.add(BackupEffect.PUSHED_SINCE);
        } else if (present == null
                || present.pushedAtNanos() < timeOf(family.name())
                || present.metadata().type() != family.type()) {
            store(family);
        } else {
            // It is the same push. Series are missing if they were deleted, or if the family comes in parts.
            SeriesTree series = totals.seriesOf(present);
            if (series.among(family, totals::spend).size() < family.metricCount()) {
                overlay(present, series, family);
                effects.add(BackupEffect.STORED);
            }
        }
    }

    /** The leader would otherwise merge such series into their totals after each import. */
    private MetricFamily withoutEmptyLabels(MetricFamily family, Aggregation aggregation) throws NotAddableException {
        Increment relabelled = Increments.relabelled(Increment.of(family, aggregation), aggregation, totals::spend);
        return relabelled.family().equals(family)
                ? family
                : relabelled.addTo(
                        MetricFamily.empty(family.metadata()),
                        Increment.Origin.TOTALS,
                        timeOf(family.name()),
                        totals.leniency(),
                        totals::spend);
    }

    private void mergeTotals(Group group, MetricFamily original, Aggregation aggregation) throws NotAddableException {
        MetricFamily family = withoutEmptyLabels(original, aggregation);
        // Series with empty labels may have been merged into a total of any age, so they are never added.
        long addsAfterNanos = family.equals(original) ? saved.savedAtNanos() : Long.MAX_VALUE;
        GroupFamily present = group.families().get(family.name());
        if (present == null) {
            store(family);
            return;
        }
        if (!present.metadata().type().fits(family.type())) {
            effects.add(BackupEffect.PUSHED_SINCE); // the metric has begun again with another type
            return;
        }
        MetricType type =
                family.type() == MetricType.UNTYPED ? present.metadata().type() : family.type();
        SeriesTree series = totals.seriesOf(present);
        MetricFamily shared =
                series.among(family, totals::spend).family(present.metadata()).joined();
        totals.spend(SERIES_STEPS * family.metricCount() + (family.byteCount() + shared.byteCount()) / 4);
        GaugeMode mode = Increment.of(family, aggregation).mode();
        SavedTotals result = SavedTotals.combine(
                family.as(type),
                shared.as(type),
                mode,
                addsAfterNanos,
                present.pushedAtNanos() > timeOf(family.name()));
        if (result.hasStored()) {
            effects.add(BackupEffect.STORED);
        }
        if (result.hasAdded()) {
            effects.add(BackupEffect.ADDED);
        }
        if (result.hasKept()) {
            effects.add(
                    GaugeMode.isIgnoredFor(type)
                            ? BackupEffect.TOTALS_KEPT
                            : mode == GaugeMode.SUM ? BackupEffect.GAUGES_KEPT : BackupEffect.PUSHED_SINCE);
        }
        if (result.changed().metricCount() > 0) {
            overlay(present, series, result.changed());
        }
    }

    private void mergeRunGauges(Group group) {
        boolean hasEndedSince = group.runs()
                .pings()
                .last()
                .filter(run -> run.timeNanos() > saved.savedAtNanos())
                .isPresent();
        for (RunFamilies gauge : RunFamilies.values()) {
            String name = gauge.metricName();
            Double value = saved.runGauges().get(name);
            GroupFamily present = group.families().get(name);
            boolean isOutdated = present == null
                    ? gauge == RunFamilies.DURATION && hasEndedSince
                    : present.pushedAtNanos() >= timeOf(name);
            if (value != null && !isOutdated) {
                written.put(name, asSaved(gauge.of(group.key(), value)));
                effects.add(BackupEffect.RUNS);
            }
        }
    }

    private void store(MetricFamily family) {
        entry.work().spendExcused(0, family.byteCount());
        written.put(family.name(), asSaved(family));
        effects.add(BackupEffect.STORED);
        removeFromTrash(family);
    }

    private GroupFamily asSaved(MetricFamily family) {
        return new GroupFamily(family, caller.sequence(), notAfterNow(timeOf(family.name())), delta.renewal());
    }

    private void overlay(GroupFamily present, SeriesTree series, MetricFamily changed) {
        written.put(
                changed.name(),
                totals.compact(new GroupFamily(
                        changed.metadata(),
                        series.with(totals.renewed(changed), totals::spend),
                        0,
                        Math.max(present.pushedAtNanos(), notAfterNow(timeOf(changed.name()))),
                        present.tree() == null ? 0 : present.renewedNanos())));
        removeFromTrash(changed);
    }

    /** To undo the deletion of these series would add their counts a second time. */
    private void removeFromTrash(MetricFamily restored) {
        totals.spend(deletions.size());
        for (long id : deletions) {
            DeletedGroup deleted = entry.trash().series(id);
            GroupFamily family =
                    deleted == null ? null : deleted.group().families().get(restored.name());
            if (deleted == null || family == null) {
                continue;
            }
            GroupFamilies families = deleted.group().families();
            SeriesTree series = totals.seriesOf(family);
            SeriesTree rest = series.without(series.among(restored, totals::spend), totals::spend);
            if (rest.size() < series.size() && family.pushedAtNanos() > timeOf(family.name())) {
                effects.add(BackupEffect.NEWER_IN_TRASH);
            }
            GroupFamilies left = rest.size() == 0
                    ? families.with(List.of(), List.of(family.name()))
                    : families.with(List.of(family.with(rest)), List.of());
            if (left.size() == 0) {
                entry.trash().remove(deleted);
            } else if (rest.size() < series.size()) {
                entry.trash()
                        .reduceSeries(new DeletedGroup(
                                deleted.group().with(left), deleted.deletion(), deleted.deletedAtNanos()));
            }
        }
    }

    private @Nullable Refusal write(Group present, Runs runs, List<String> removed) {
        long newNames = written.keySet().stream()
                        .filter(name ->
                                !RunFamilies.has(name) && present.families().get(name) == null)
                        .count()
                - removed.size();
        int limit = entry.format().metricNamesMax(push.families().size());
        if (newNames > 0 && pushedFamilies(present).count() + newNames > limit) {
            return new Refusal(Outcome.Cause.TOO_LARGE, "the group would have more than " + limit + " metric names");
        }
        DeletedGroup deleted = entry.trash().group(present.key());
        if (deleted != null && !present.wasPushed() && deleted.group().pushTimeNanos() > times.pushedAtNanos()) {
            effects.add(BackupEffect.NEWER_IN_TRASH);
        }
        Group.Builder next = present.toBuilder()
                .pushed(caller.sequence(), Math.max(present.pushTimeNanos(), notAfterNow(times.pushedAtNanos())))
                .renewed(delta.rules().renewal())
                .hasExports(present.hasExports() || (saved.hasExports() && effects.contains(BackupEffect.STORED)))
                .runs(runs);
        if (times.failedAtNanos() > present.failure().timeNanos()) {
            next.failure(new Group.Failure(
                    notAfterNow(times.failedAtNanos()), saved.failureReason(), saved.failureSource()));
        }
        if (present.sources().equals(RecentPushers.NONE)) {
            next.sources(new RecentPushers(saved.replacedBy(), "", 0));
        }
        if (written.isEmpty() && !present.wasPushed() && (present.isExpired() || saved.isExpired())) {
            next.expired();
        }
        return new PushCheck(delta, push.checked(), push.limits())
                .change(
                        present.key(),
                        () -> delta.write(next.build(), List.copyOf(written.values()), removed, caller.sequence()));
    }

    private long timeOf(String family) {
        return saved.familyTimes().getOrDefault(family, times.pushedAtNanos());
    }

    /** A store must not have times that are later than its log. */
    private long notAfterNow(long nanos) {
        return Math.max(0, Math.min(nanos, entry.timeNanos()));
    }
}
