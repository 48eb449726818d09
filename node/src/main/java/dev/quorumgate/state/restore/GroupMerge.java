package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.metrics.model.MetricType;
import dev.quorumgate.metrics.sum.Aggregation;
import dev.quorumgate.metrics.sum.Distributions;
import dev.quorumgate.metrics.sum.GaugeMode;
import dev.quorumgate.metrics.sum.Increment;
import dev.quorumgate.metrics.sum.Increments;
import dev.quorumgate.metrics.sum.NotAddableException;
import dev.quorumgate.metrics.sum.RestoredTotalsMerger;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TimeFamilies;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.exports.ExportedGauges;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunHistoryMerger;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.series.SeriesTree;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.Refusal;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Merges an earlier state of a group, from the trash or a backup, into the current group. The result is as if the group
 * had never been deleted: totals are added, newer values win, and runs and settings are restored. Every decision
 * derives from the stored series, so importing is idempotent. Single-use.
 */
final class GroupMerge {
    /** The work units for decoding, adding and encoding one series. Part of the log format. */
    private static final long SERIES_STEPS = 20;

    private final EntryContext entry;
    private final GroupsDelta delta;
    private final Totals totals;
    private final RestorableGroup earlier;
    private final Group old;
    private final long sequence;

    private final Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
    private final SortedMap<String, GroupFamily> written = new TreeMap<>(CodePointOrder.INSTANCE);
    private TrashOverlap trash = TrashOverlap.NONE;
    private long replacedSeries;

    GroupMerge(EntryContext entry, RestorableGroup earlier, long sequence) {
        this.entry = entry;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.earlier = earlier;
        this.old = earlier.group();
        this.sequence = sequence;
    }

    Set<BackupEffect> effects() {
        return effects;
    }

    /** Returns the number of series that were not restored, because a newer push replaced their metric. */
    long replacedSeries() {
        return replacedSeries;
    }

    /**
     * Merges the groups, and validates the result like a push. Returns null on success; otherwise rolls back and
     * returns the reason.
     */
    @Nullable
    Refusal apply(boolean checked, StoreLimits limits) {
        GroupsDelta.Savepoint groupsBefore = delta.savepoint();
        History historyBefore = entry.history().savepoint();
        Refusal refusal;
        try {
            refusal = merge(checked, limits);
        } catch (NotAddableException e) {
            refusal = Refusal.because(e);
        }
        if (refusal != null) {
            delta.restore(groupsBefore);
            entry.history().restore(historyBefore);
        }
        return refusal;
    }

    private @Nullable Refusal merge(boolean checked, StoreLimits limits) throws NotAddableException {
        // drop_labels applies to pushes, and leaves stored series as they are.
        Optional<Aggregation> aggregation = delta.aggregationOfTotals(old.key()).map(Aggregation::keepingLabels);
        Group present = target(aggregation);
        entry.work()
                .spendExcused(
                        present.families().size() + old.runs().count(),
                        present.families().workToUnpack());
        if (earlier.isBackup()) {
            trash = TrashOverlap.of(entry, present.key());
        }
        boolean isPushedSince = isPushedSince(present);
        boolean usesPut = aggregation.isEmpty() && usesPut(present);
        for (GroupFamily family : earlier.metrics()) {
            if (family.metricCount() == 0) {
                continue;
            }
            entry.work().allowFor(family.family(), true);
            if (aggregation.isPresent()) {
                mergeTotals(present, family, aggregation.get());
            } else if (isPushedSince && (usesPut || (present.isExpired() && !old.hasExports()))) {
                leaveOut(family);
            } else {
                mergePlain(present, family);
            }
        }
        if (earlier.source() == RestorableGroup.Source.DELETED_SERIES) {
            return written.isEmpty() ? null : write(present, present, List.of(), checked, limits);
        }
        List<String> removed = usesPut && !isPushedSince ? replacedInBackup(present) : List.of();
        if (delta.group(present.key()) == null || present.pushTimeNanos() < old.pushTimeNanos() || !removed.isEmpty()) {
            effects.add(BackupEffect.STORED);
        }
        Group withRuns = withRuns(present, isPushedSince);
        if (!present.isExpired() || !isPushedSince) {
            mergeRunGauges(present);
        }
        boolean hasChanged =
                !written.isEmpty() || effects.contains(BackupEffect.STORED) || effects.contains(BackupEffect.RUNS);
        return hasChanged ? write(present, withTimes(withRuns), removed, checked, limits) : null;
    }

    private Group target(Optional<Aggregation> aggregation) {
        GroupingKey key =
                aggregation.map(rule -> totals.keyFor(old.key(), rule)).orElseGet(() -> delta.presentKey(old.key()));
        // An import has already added the grouping labels to its families.
        if (aggregation.isPresent() || !earlier.isBackup()) {
            key = totals.fitKey(key, earlier.families());
        }
        boolean isRenamed =
                old.isRenamed() || (!earlier.isBackup() && old.key().has("instance") && !key.has("instance"));
        return delta.group(key) == null && isRenamed
                ? Group.empty(Totals.twinOf(key), sequence).toBuilder().key(key).build()
                : delta.groupOrEmpty(key, sequence);
    }

    /**
     * Returns whether metrics were pushed after the saved state. The push time alone does not show this, because a ping
     * also advances it.
     */
    private boolean isPushedSince(Group present) {
        return present.pushTimeNanos() > old.pushTimeNanos()
                && (present.isExpired()
                        || present.runs().pings().ended().isEmpty()
                        || pushedFamilies(present).anyMatch(family -> family.pushedAtNanos() > old.pushTimeNanos()));
    }

    /**
     * Returns whether the group is pushed with PUT. A group records only whether it ever received a PUT, but in a
     * recreated group, any PUT came after the deletion.
     */
    private boolean usesPut(Group present) {
        return switch (earlier.source()) {
            case BACKUP -> !old.sources().last().isEmpty();
            case DELETED_GROUP -> !present.sources().last().isEmpty();
            case DELETED_SERIES -> false;
        };
    }

    /**
     * Returns the names of the current families that a PUT had already removed when the backup was taken. They were
     * imported from an older backup.
     */
    private List<String> replacedInBackup(Group present) {
        return pushedFamilies(present)
                .filter(family -> family.pushedAtNanos() < notAfterNow(earlier.oldestPushNanos())
                        && !written.containsKey(family.name()))
                .map(GroupFamily::name)
                .toList();
    }

    private static Stream<GroupFamily> pushedFamilies(Group group) {
        return group.families().all().stream().filter(family -> !RunFamilies.has(family.name()));
    }

    private void mergePlain(Group group, GroupFamily saved) {
        GroupFamily present = group.families().get(saved.name());
        if (present != null && present.pushedAtNanos() > saved.pushedAtNanos()) {
            leaveOut(saved);
        } else if (present == null
                || present.pushedAtNanos() < saved.pushedAtNanos()
                || present.metadata().type() != saved.metadata().type()) {
            store(saved);
        } else {
            // Both are from the same push. Series are missing if they were deleted, or if the family arrives in chunks.
            SeriesTree series = totals.seriesOf(present);
            if (series.among(saved.family(), totals::spend).size() < saved.metricCount()) {
                overlay(present, series, saved.family(), saved.pushedAtNanos());
                effects.add(BackupEffect.STORED);
            }
        }
    }

    /**
     * Removes empty labels from the saved series. Otherwise the leader would merge those series into their totals after
     * every import.
     */
    private GroupFamily withoutEmptyLabels(GroupFamily saved, Aggregation aggregation) throws NotAddableException {
        MetricFamily family = saved.family();
        Increment relabelled = Increments.relabelled(Increment.of(family, aggregation), aggregation, totals::spend);
        return relabelled.family().equals(family)
                ? saved
                : new GroupFamily(
                        relabelled.addTo(
                                MetricFamily.empty(family.metadata()),
                                Increment.Origin.TOTALS,
                                saved.pushedAtNanos(),
                                totals.leniency(),
                                totals::spend),
                        sequence,
                        saved.pushedAtNanos(),
                        0);
    }

    private void mergeTotals(Group group, GroupFamily original, Aggregation aggregation) throws NotAddableException {
        GroupFamily saved = withoutEmptyLabels(original, aggregation);
        GroupFamily present = group.families().get(saved.name());
        if (present == null) {
            store(saved);
            return;
        }
        MetricFamily family = asTypeOf(present, saved.family().joined());
        if (!present.metadata().type().fits(family.type())) {
            leaveOut(saved); // the metric was recreated with another type
            return;
        }
        Increment byRule = Increment.of(family, aggregation);
        GaugeMode mode = entry.format().mergesOnUndo()
                ? new ExportedGauges(entry.history().senders()).modeOf(group.key(), present.family(), byRule.mode())
                : byRule.mode();
        if (mode.removesSeries() && byRule.replacesAll(present.family())) {
            mergePlain(group, saved);
            return;
        }
        MetricType type =
                family.type() == MetricType.UNTYPED ? present.metadata().type() : family.type();
        SeriesTree series = totals.seriesOf(present);
        MetricFamily shared =
                series.among(family, totals::spend).family(present.metadata()).joined();
        totals.spend(SERIES_STEPS * family.metricCount() + (family.byteCount() + shared.byteCount()) / 4);
        long savedAtNanos = switch (earlier.source()) {
            // Series with empty labels may have been merged into a total of any age, so they are never added.
            case BACKUP -> saved.equals(original) ? earlier.savedAtNanos() : Long.MAX_VALUE;
            case DELETED_GROUP -> earlier.savedAtNanos();
            // An import removes the series that it restores from the trash, so no current total includes these counts.
            case DELETED_SERIES -> 0;
        };
        RestoredTotalsMerger result = RestoredTotalsMerger.combine(
                family.as(type),
                shared.as(type),
                mode,
                new RestoredTotalsMerger.Age(
                        savedAtNanos, !earlier.isBackup(), present.pushedAtNanos() > saved.pushedAtNanos()));
        if (result.hasStored()) {
            effects.add(BackupEffect.STORED);
        }
        if (result.hasAdded()) {
            effects.add(BackupEffect.ADDED);
        }
        if (result.hasKept()) {
            BackupEffect gaugeEffect = mode.isSum() ? BackupEffect.GAUGES_KEPT : BackupEffect.PUSHED_SINCE;
effects.add(GaugeMode.isIgnoredFor(type) ? BackupEffect.TOTALS_KEPT : gaugeEffect);
        }
        if (result.changed().metricCount() > 0) {
            overlay(present, series, result.changed(), saved.pushedAtNanos());
        }
    }

    /**
     * Converts a saved summary or histogram to the current family's type. A total switches between the two types when
     * another group uses its name.
     */
    private MetricFamily asTypeOf(GroupFamily present, MetricFamily saved) throws NotAddableException {
        return entry.format().mergesOnUndo()
                        && old.hasExports()
                        && saved.type().hasSumAndCount()
                        && present.metadata().type() == Distributions.otherType(saved.type())
                ? Distributions.asTheOther(saved)
                : saved;
    }

    private Group withRuns(Group present, boolean isPushedSince) {
        boolean isWhole = entry.format().mergesOnUndo();
        RunHistory own = isWhole ? entry.history().runsOf(present) : present.runs();
        RunHistory runs = RunHistoryMerger.merge(own, old.runs(), earlier.savedAtNanos(), isPushedSince);
        if (!runs.equals(present.runs())) {
            effects.add(BackupEffect.RUNS);
        }
        Group.Builder next = present.toBuilder().runs(runs);
        if (isWhole) {
            RunIntervals pace = entry.history().paceOf(present);
            boolean hasRunSince = pace.lastNanos() > old.lastRunNanos();
            next.pace(hasRunSince ? pace.after(old.paceSoFar()) : old.pace().isEmpty() ? present.pace() : old.pace());
            // Without run intervals, only a push after its creation shows that a group is not a one-off.
            if (delta.group(present.key()) == null && old.pace().isEmpty() && old.pushSequence() > old.since()) {
                next.since(sequence - 1);
            }
        }
        return next.build();
    }

    private void mergeRunGauges(Group group) {
        boolean hasEndedSince = group.runs()
                .pings()
                .last()
                .filter(run -> run.timeNanos() > earlier.savedAtNanos())
                .isPresent();
        for (GroupFamily saved : earlier.runGauges()) {
            GroupFamily present = group.families().get(saved.name());
            boolean isOutdated = present == null
                    ? saved.name().equals(RunFamilies.DURATION.metricName()) && hasEndedSince
                    : present.pushedAtNanos() >= saved.pushedAtNanos();
            if (!isOutdated) {
                written.put(saved.name(), asRestored(withKeyOf(group, saved)));
                effects.add(BackupEffect.RUNS);
            }
        }
    }

    /**
     * Relabels a run gauge with the group's grouping labels, because the current key may lack an empty label of the
     * saved key.
     */
    private static GroupFamily withKeyOf(Group group, GroupFamily runGauge) {
        MetricCursor value = runGauge.family().cursor();
        MetricFamily.Builder gauge = new MetricFamily.Builder();
        if (runGauge.metricCount() != 1 || !value.nextMetric()) {
            return runGauge;
        }
        gauge.add(TimeFamilies.labels(group.key()), value.value());
        return new GroupFamily(gauge.build(runGauge.metadata()), 0, runGauge.pushedAtNanos(), 0);
    }

    private void leaveOut(GroupFamily saved) {
        effects.add(BackupEffect.PUSHED_SINCE);
        replacedSeries += saved.metricCount();
    }

    private void store(GroupFamily saved) {
        entry.work().spendExcused(0, saved.byteCount());
        written.put(saved.name(), totals.compact(asRestored(saved)));
        effects.add(BackupEffect.STORED);
        removeFromTrash(saved.family(), saved.pushedAtNanos());
    }

    private GroupFamily asRestored(GroupFamily saved) {
        return saved.pushedAtNanos() == notAfterNow(saved.pushedAtNanos())
                ? saved.renewed(delta.renewal())
                : new GroupFamily(saved.family(), sequence, notAfterNow(saved.pushedAtNanos()), delta.renewal());
    }

    private void overlay(GroupFamily present, SeriesTree series, MetricFamily changed, long pushedAtNanos) {
        written.put(
                changed.name(),
                totals.compact(new GroupFamily(
                        changed.metadata(),
                        series.with(totals.renewed(changed), totals::spend),
                        0,
                        Math.max(present.pushedAtNanos(), notAfterNow(pushedAtNanos)),
                        present.tree() == null ? 0 : present.renewedNanos())));
        removeFromTrash(changed, pushedAtNanos);
    }

    private void removeFromTrash(MetricFamily restored, long pushedAtNanos) {
        if (trash.remove(entry, restored, pushedAtNanos)) {
            effects.add(BackupEffect.NEWER_IN_TRASH);
        }
    }

    private Group withTimes(Group present) {
        Group.Builder next = present.toBuilder()
                .pushed(sequence, Math.max(present.pushTimeNanos(), notAfterNow(old.pushTimeNanos())))
                .renewed(delta.rules().renewal())
                .hasExports(present.hasExports() || (old.hasExports() && effects.contains(BackupEffect.STORED)));
        if (old.failure().timeNanos() > present.failure().timeNanos()) {
            next.failure(new Group.Failure(
                    notAfterNow(old.failure().timeNanos()),
                    old.failure().reason(),
                    old.failure().source()));
        }
        if (present.sources().equals(RecentPushers.NONE)) {
            next.sources(old.sources());
        }
        if (written.isEmpty() && !present.wasPushed() && (present.isExpired() || old.isExpired())) {
            next.expired();
        }
        return next.build();
    }

    private @Nullable Refusal write(
            Group present, Group next, List<String> removed, boolean checked, StoreLimits limits) {
        long newNames = written.keySet().stream()
                        .filter(name ->
                                !RunFamilies.has(name) && present.families().get(name) == null)
                        .count()
                - removed.size();
        int limit = entry.format().metricNamesMax(earlier.metrics().size());
        if (newNames > 0 && pushedFamilies(present).count() + newNames > limit) {
            return new Refusal(Outcome.Cause.TOO_LARGE, "the group would have more than " + limit + " metric names");
        }
        DeletedGroup deleted = earlier.isBackup() ? entry.trash().group(present.key()) : null;
        if (deleted != null && !present.wasPushed() && deleted.group().pushTimeNanos() > old.pushTimeNanos()) {
            effects.add(BackupEffect.NEWER_IN_TRASH);
        }
        if (entry.format().mergesOnUndo() && earlier.source() != RestorableGroup.Source.DELETED_SERIES) {
            entry.history().forgetGone(present.key()); // the group has its runs again
        }
        return new PushCheck(delta, checked, limits)
                .change(present.key(), () -> delta.write(next, List.copyOf(written.values()), removed, sequence));
    }

    /** Clamps a timestamp to the log entry's time, because the store must not contain timestamps later than its log. */
    private long notAfterNow(long nanos) {
        return Math.max(0, Math.min(nanos, entry.timeNanos()));
    }
}
