package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.text.Reason;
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
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.PushTimeGauges;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.PushCheck;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.exports.ExportedGauges;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.PingGauges;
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
    private final RestorableGroup restorable;
    private final Group savedGroup;
    private final long sequence;

    private final Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
    private final SortedMap<String, GroupFamily> written = new TreeMap<>(CodePointOrder.INSTANCE);
    private TrashOverlap trashOverlap = TrashOverlap.NONE;
    private long replacedSeriesCount;
    private boolean mayAddToExports = true;

    GroupMerge(EntryContext entry, RestorableGroup restorable, long sequence) {
        this.entry = entry;
        this.delta = entry.groups();
        this.totals = entry.totals();
        this.restorable = restorable;
        this.savedGroup = restorable.group();
        this.sequence = sequence;
    }

    /** Rejects the merge if it would add to exported totals, which already include some of the saved counts. */
    void forbidAddingToExports() {
        mayAddToExports = false;
    }

    Set<BackupEffect> effects() {
        return effects;
    }

    /** Returns the number of series that were not restored, because a newer push replaced their metric. */
    long replacedSeriesCount() {
        return replacedSeriesCount;
    }

    /**
     * Merges the groups, and validates the result like a push. Returns null on success; otherwise rolls back and
     * returns the reason.
     */
    @Nullable
    Refusal apply(boolean checksConsistency, StoreLimits limits) {
        GroupsDelta.Savepoint groupsBefore = delta.savepoint();
        History historyBefore = entry.history().savepoint();
        Refusal refusal;
        try {
            refusal = merge(checksConsistency, limits);
        } catch (NotAddableException e) {
            refusal = Refusal.from(e);
        }
        if (refusal != null) {
            delta.rollBackTo(groupsBefore);
            entry.history().rollBackTo(historyBefore);
        }
        return refusal;
    }

    private @Nullable Refusal merge(boolean checksConsistency, StoreLimits limits) throws NotAddableException {
        // drop_labels applies to pushes, and leaves stored series as they are.
        Optional<Aggregation> aggregation = findAggregation().map(Aggregation::withNoDroppedLabels);
        Group current = resolveTargetGroup(aggregation);
        entry.workMeter()
                .spendExempt(
                        current.families().size() + savedGroup.runs().runCount(),
                        current.families().workToUnpack());
        if (restorable.isBackup()) {
            trashOverlap = TrashOverlap.of(entry, current.key(), restorable.savedAtNanos());
        }
        boolean hasNewerPush = hasNewerPush(current);
        boolean usesPut = aggregation.isEmpty() && usesPut(current);
        boolean mergesByOrigin = entry.format().recordsFamilyOrigins()
                && (current.hasExports() || savedGroup.hasExports())
                && delta.aggregationOf(savedGroup.key()).isEmpty();
        boolean hasNewerPut = mergesByOrigin && hasNewerPush && usesPut(current) && hasClientPushedSince(current);
        for (GroupFamily family : restorable.metrics()) {
            if (family.metricCount() == 0) {
                continue;
            }
            entry.workMeter().raiseLimitFor(family.family(), true);
            if (mergesByOrigin) {
                mergeByOrigin(current, family, hasNewerPut);
            } else if (aggregation.isPresent()) {
                mergeTotals(current, family, aggregation.get());
            } else if (hasNewerPush && (usesPut || (current.isExpired() && !savedGroup.hasExports()))) {
                skipReplacedFamily(family);
            } else {
                mergeUnaggregatedFamily(current, family);
            }
            written.computeIfPresent(family.name(), (name, merged) -> merged.with(family.origin()));
        }
        if (restorable.source() == RestorableGroup.Source.DELETED_SERIES) {
            return written.isEmpty() ? null : validateAndWrite(current, current, List.of(), checksConsistency, limits);
        }
        List<String> removed = usesPut && !hasNewerPush ? findNamesRemovedByPut(current) : List.of();
        if (delta.group(current.key()) == null
                || current.pushTimeNanos() < savedGroup.pushTimeNanos()
                || !removed.isEmpty()) {
            effects.add(BackupEffect.STORED);
        }
        Group merged = mergeRunHistory(current, hasNewerPush);
        if (!current.isExpired() || !hasNewerPush) {
            mergeRunGauges(current);
        }
        boolean hasChanged =
                !written.isEmpty() || effects.contains(BackupEffect.STORED) || effects.contains(BackupEffect.RUNS);
        return hasChanged
                ? validateAndWrite(current, mergeGroupMetadata(merged), removed, checksConsistency, limits)
                : null;
    }

    /** Returns how totals are merged. Exported totals are still totals if a plain push has recreated their group. */
    private Optional<Aggregation> findAggregation() {
        boolean meetsPlainPush = entry.format().keepsEachDeletionOfTotals()
                && savedGroup.hasExports()
                && delta.groupOrEmpty(delta.resolveKey(savedGroup.key()), 0).wasPushed();
        return delta.aggregationOfTotals(savedGroup.key())
                .or(() -> Optional.of(Aggregation.DEFAULT).filter(any -> meetsPlainPush));
    }

    private Group resolveTargetGroup(Optional<Aggregation> aggregation) {
        GroupingKey key = aggregation
                .map(rule -> totals.resolveTotalsKey(savedGroup.key(), rule))
                .orElseGet(() -> delta.resolveKey(savedGroup.key()));
        // An import has already added the grouping labels to its families.
        if (aggregation.isPresent() || !restorable.isBackup()) {
            key = totals.adjustKeyToSeries(key, restorable.families());
        }
        boolean isRenamed = savedGroup.isRenamed()
                || (!restorable.isBackup() && savedGroup.key().hasLabel("instance") && !key.hasLabel("instance"));
        return delta.group(key) == null && isRenamed
                ? Group.empty(Totals.withDefaultInstance(key), sequence).toBuilder()
                        .key(key)
                        .build()
                : delta.groupOrEmpty(key, sequence);
    }

    /**
     * Returns whether metrics were pushed after the saved state. The push time alone does not show this, because a ping
     * also advances it.
     */
    private boolean hasNewerPush(Group current) {
        return current.pushTimeNanos() > savedGroup.pushTimeNanos()
                && (current.isExpired()
                        || current.runs().pings().finishedRuns().isEmpty()
                        || pushedFamilies(current)
                                .anyMatch(family -> family.pushedAtNanos() > savedGroup.pushTimeNanos()));
    }

    /**
     * Returns whether the group is pushed with PUT. A group records only whether it ever received a PUT, but in a
     * recreated group, any PUT came after the deletion.
     */
    private boolean usesPut(Group current) {
        return switch (restorable.source()) {
            case BACKUP -> !savedGroup.sources().lastHost().isEmpty();
            case DELETED_GROUP -> !current.sources().lastHost().isEmpty();
            case DELETED_SERIES -> false;
        };
    }

    /**
     * Returns the names of the current families that a PUT had already removed when the backup was taken. They were
     * imported from an older backup.
     */
    private List<String> findNamesRemovedByPut(Group current) {
        return pushedFamilies(current)
                .filter(family -> family.pushedAtNanos() < clampToEntryTime(restorable.oldestPushNanos())
                        && !written.containsKey(family.name()))
                .map(GroupFamily::name)
                .toList();
    }

    private static Stream<GroupFamily> pushedFamilies(Group group) {
        return group.families().toList().stream().filter(family -> !PingGauges.isPingGauge(family.name()));
    }

    /** Returns false if only exports may have advanced the group's push time since a backup. */
    private boolean hasClientPushedSince(Group current) {
        return !restorable.isBackup()
                || !current.hasExports()
                || pushedFamilies(current)
                        .anyMatch(family ->
                                !family.origin().isExport() && family.pushedAtNanos() > savedGroup.pushTimeNanos());
    }

    /** Merges a family of a group with exports but no aggregation rule, in which only exported families are totals. */
    private void mergeByOrigin(Group group, GroupFamily saved, boolean hasNewerPut) throws NotAddableException {
        GroupFamily current = group.families().get(saved.name());
        if (current == null && saved.origin().isExport()) {
            restoreFamily(saved);
        } else if (current != null && current.origin().isExport()) {
            mergeTotals(group, saved, Aggregation.DEFAULT);
        } else if (saved.origin() == FamilyOrigin.EXPORTED_TOTAL) {
            throw new NotAddableException(Reason.of(
                    "\"%s\" was a total of OTLP exports, but a client has pushed that name since; delete the pushed metric first",
                    saved.name()));
        } else if (hasNewerPut) {
            skipReplacedFamily(saved);
        } else {
            mergeUnaggregatedFamily(group, saved);
        }
    }

    private void mergeUnaggregatedFamily(Group group, GroupFamily saved) {
        GroupFamily current = group.families().get(saved.name());
        if (current != null && current.pushedAtNanos() > saved.pushedAtNanos()) {
            skipReplacedFamily(saved);
        } else if (current == null
                || current.pushedAtNanos() < saved.pushedAtNanos()
                || current.metadata().type() != saved.metadata().type()) {
            restoreFamily(saved);
        } else {
            // Both are from the same push. Series are missing if they were deleted, or if the family arrives in chunks.
            SeriesTree series = totals.toSeriesTree(current);
            if (series.intersect(saved.family(), totals::spendWork).size() < saved.metricCount()) {
                overwriteSeries(current, series, saved.family(), saved.pushedAtNanos());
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
        Increment relabelled =
                Increments.relabelForTotals(Increment.of(family, aggregation), aggregation, totals::spendWork);
        return relabelled.family().equals(family)
                ? saved
                : new GroupFamily(
                        relabelled.addTo(
                                MetricFamily.empty(family.metadata()),
                                Increment.Origin.TOTALS,
                                saved.pushedAtNanos(),
                                totals.bucketMergePolicy(),
                                totals::spendWork),
                        sequence,
                        saved.pushedAtNanos(),
                        0);
    }

    private void mergeTotals(Group group, GroupFamily original, Aggregation aggregation) throws NotAddableException {
        GroupFamily saved = withoutEmptyLabels(original, aggregation);
        GroupFamily current = group.families().get(saved.name());
        if (current == null) {
            restoreFamily(saved);
            return;
        }
        MetricFamily family = convertToCurrentType(current, saved.family().mergeChunks());
        if (!current.metadata().type().isCompatibleWith(family.type())) {
            skipReplacedFamily(saved); // the metric was recreated with another type
            return;
        }
        Increment ruleIncrement = Increment.of(family, aggregation);
        GaugeMode mode = entry.format().tracksTotalsOfDeltas()
                ? new ExportedGauges(entry.history().senders())
                        .resolveMergeMode(group.key(), current.family(), ruleIncrement.mode())
                : ruleIncrement.mode();
        if (entry.format().restoresUntypedDistributions()
                && Increments.isUntypedPart(family, aggregation, name -> findFamily(group, name))) {
            mode = GaugeMode.SUM;
        }
        if (mode.removesMissingSeries() && ruleIncrement.replacesAllSeries(current.family())) {
            mergeUnaggregatedFamily(group, saved);
            return;
        }
        MetricType type =
                family.type() == MetricType.UNTYPED ? current.metadata().type() : family.type();
        SeriesTree series = totals.toSeriesTree(current);
        MetricFamily overlapping = series.intersect(family, totals::spendWork)
                .asFamily(current.metadata())
                .mergeChunks();
        totals.spendWork(SERIES_STEPS * family.metricCount() + (family.byteCount() + overlapping.byteCount()) / 4);
        long savedAtNanos = switch (restorable.source()) {
            // Series with empty labels may have been merged into a total of any age, so they are never added.
            case BACKUP -> saved.equals(original) ? restorable.savedAtNanos() : Long.MAX_VALUE;
            case DELETED_GROUP -> restorable.savedAtNanos();
            // An import removes the series that it restores from the trash, so no current total includes these counts.
            case DELETED_SERIES -> 0;
        };
        if (restorable.isBackup() && saved.equals(original) && entry.format().rejectsImportsThatLoseCounts()) {
            RestoredTotalsMerger.rejectConcurrentTotals(family, overlapping, savedAtNanos);
        }
        if (!restorable.isBackup()
                && entry.format().keepsEachDeletionOfTotals()
                && !isKnownToBeMissing()
                && RestoredTotalsMerger.hasCreationTime(family)
                && overlapping.metricCount() > 0
                && !RestoredTotalsMerger.hasCreationTime(overlapping)) {
            throw new NotAddableException(Reason.of(
                    "\"%s\" was imported after its deletion, and it is unknown which of the deleted counts it contains; delete the imported metric first, or push the missing counts",
                    saved.name()));
        }
        RestoredTotalsMerger result = RestoredTotalsMerger.merge(
                family.withType(type),
                overlapping.withType(type),
                mode,
                new RestoredTotalsMerger.SaveContext(
                        savedAtNanos,
                        !restorable.isBackup(),
                        current.pushedAtNanos() > saved.pushedAtNanos(),
                        isKnownToBeMissing()));
        if (result.hasStored()) {
            effects.add(BackupEffect.STORED);
        }
        if (result.hasAdded()) {
            if (!mayAddToExports && current.origin().isExport()) {
                throw new NotAddableException(Reason.of(
                        "\"%s\" would be counted twice, because a process that was running at the time of the backup has since sent its cumulative values here; keep the current totals, or delete all groups of the job and import them before the next export, which loses what other processes have counted since the backup",
                        saved.name()));
            }
            effects.add(BackupEffect.ADDED);
        }
        if (result.hasKept()) {
            BackupEffect gaugeEffect = mode.isSum() ? BackupEffect.GAUGES_KEPT : BackupEffect.PUSHED_SINCE;
            effects.add(GaugeMode.isIgnoredFor(type) ? BackupEffect.TOTALS_KEPT : gaugeEffect);
        }
        if (result.changed().metricCount() > 0) {
            overwriteSeries(current, series, result.changed(), saved.pushedAtNanos());
        }
    }

    /** Returns whether no import from a gateway can have brought the deleted counts back. */
    private boolean isKnownToBeMissing() {
        return entry.format().keepsEachDeletionOfTotals()
                && !restorable.isBackup()
                && entry.history().findImportRecord(savedGroup.key()).sequence() <= savedGroup.pushSequence();
    }

    private Optional<MetricFamily> findFamily(Group current, String name) {
        return Optional.ofNullable(current.families().get(name))
                .or(() -> Optional.ofNullable(savedGroup.families().get(name)))
                .map(GroupFamily::family);
    }

    /**
     * Converts a saved summary or histogram to the current family's type. A total switches between the two types when
     * another group uses its name.
     */
    private MetricFamily convertToCurrentType(GroupFamily current, MetricFamily saved) throws NotAddableException {
        return entry.format().convertsRestoredDistributions()
                        && savedGroup.hasExports()
                        && saved.type().hasSumAndCount()
                        && current.metadata().type() == Distributions.convertedType(saved.type())
                ? Distributions.convertType(saved)
                : saved;
    }

    private Group mergeRunHistory(Group current, boolean hasNewerPush) {
        boolean restoresFullState = entry.format().restoresFullRunState();
        RunHistory currentRuns = restoresFullState ? entry.history().runsOf(current) : current.runs();
        if (hasNewerPush && entry.format().keepsRunsOfDeletedGroups()) {
            currentRuns = RunHistoryMerger.addResolvedPushes(currentRuns, savedGroup.runs(), current.pushTimeNanos());
        }
        RunHistory runs =
                RunHistoryMerger.merge(currentRuns, savedGroup.runs(), restorable.savedAtNanos(), hasNewerPush);
        if (!runs.equals(current.runs())) {
            effects.add(BackupEffect.RUNS);
        }
        Group.Builder next = current.toBuilder().runs(runs);
        if (restoresFullState) {
            RunIntervals intervals = entry.history().runIntervalsOf(current);
            boolean hasRunSince = intervals.lastNanos() > savedGroup.lastRunNanos();
            next.runIntervals(
                    hasRunSince
                            ? intervals.withEarlierRuns(savedGroup.effectiveRunIntervals())
                            : savedGroup.runIntervals().isEmpty() ? current.runIntervals() : savedGroup.runIntervals());
            // Without run intervals, only a push after its creation shows that a group has run repeatedly.
            if (delta.group(current.key()) == null
                    && savedGroup.runIntervals().isEmpty()
                    && savedGroup.pushSequence() > savedGroup.createdSequence()) {
                next.createdSequence(sequence - 1);
            }
        }
        return next.build();
    }

    private void mergeRunGauges(Group group) {
        boolean hasEndedSince = group.runs()
                .pings()
                .lastFinishedRun()
                .filter(run -> run.timeNanos() > restorable.savedAtNanos())
                .isPresent();
        for (GroupFamily saved : restorable.runGauges()) {
            GroupFamily current = group.families().get(saved.name());
            boolean isOutdated = current == null
                    ? saved.name().equals(PingGauges.DURATION.metricName()) && hasEndedSince
                    : current.pushedAtNanos() >= saved.pushedAtNanos();
            if (!isOutdated) {
                written.put(saved.name(), toRestoredFamily(withGroupingLabels(group, saved)));
                effects.add(BackupEffect.RUNS);
            }
        }
    }

    /**
     * Relabels a run gauge with the group's grouping labels, because the current key may lack an empty label of the
     * saved key.
     */
    private static GroupFamily withGroupingLabels(Group group, GroupFamily runGauge) {
        MetricCursor value = runGauge.family().cursor();
        MetricFamily.Builder gauge = new MetricFamily.Builder();
        if (runGauge.metricCount() != 1 || !value.nextMetric()) {
            return runGauge;
        }
        gauge.add(PushTimeGauges.seriesLabels(group.key()), value.value());
        return new GroupFamily(gauge.build(runGauge.metadata()), 0, runGauge.pushedAtNanos(), 0);
    }

    private void skipReplacedFamily(GroupFamily saved) {
        effects.add(BackupEffect.PUSHED_SINCE);
        replacedSeriesCount += saved.metricCount();
    }

    private void restoreFamily(GroupFamily saved) {
        entry.workMeter().spendExempt(0, saved.byteCount());
        written.put(saved.name(), totals.compact(toRestoredFamily(saved)));
        effects.add(BackupEffect.STORED);
        removeFromTrash(saved.family(), saved.pushedAtNanos());
    }

    private GroupFamily toRestoredFamily(GroupFamily saved) {
        return saved.pushedAtNanos() == clampToEntryTime(saved.pushedAtNanos())
                ? saved.withRenewedNanos(delta.renewalNanos())
                : new GroupFamily(
                        saved.family(), sequence, clampToEntryTime(saved.pushedAtNanos()), delta.renewalNanos());
    }

    private void overwriteSeries(GroupFamily current, SeriesTree series, MetricFamily changed, long pushedAtNanos) {
        written.put(
                changed.name(),
                totals.compact(new GroupFamily(
                        changed.metadata(),
                        series.with(totals.toRenewedSeries(changed), totals::spendWork),
                        0,
                        Math.max(current.pushedAtNanos(), clampToEntryTime(pushedAtNanos)),
                        current.tree() == null ? 0 : current.renewedNanos())));
        removeFromTrash(changed, pushedAtNanos);
    }

    private void removeFromTrash(MetricFamily restored, long pushedAtNanos) {
        if (trashOverlap.removeImportedSeries(entry, restored, pushedAtNanos)) {
            effects.add(BackupEffect.NEWER_IN_TRASH);
        }
    }

    private Group mergeGroupMetadata(Group current) {
        Group.Builder next = current.toBuilder()
                .recordPush(sequence, Math.max(current.pushTimeNanos(), clampToEntryTime(savedGroup.pushTimeNanos())))
                .renewedNanos(delta.rules().renewalTimeNanos())
                .hasExports(current.hasExports() || (savedGroup.hasExports() && effects.contains(BackupEffect.STORED)));
        if (savedGroup.failure().timeNanos() > current.failure().timeNanos()) {
            next.failure(new Group.Failure(
                    clampToEntryTime(savedGroup.failure().timeNanos()),
                    savedGroup.failure().reason(),
                    savedGroup.failure().source()));
        }
        if (current.sources().equals(RecentPushers.NONE)) {
            next.sources(savedGroup.sources());
        }
        if (written.isEmpty() && !current.wasPushed() && (current.isExpired() || savedGroup.isExpired())) {
            next.markExpired();
        }
        return next.build();
    }

    private @Nullable Refusal validateAndWrite(
            Group current, Group next, List<String> removed, boolean checksConsistency, StoreLimits limits) {
        long newNames = written.keySet().stream()
                        .filter(name -> !PingGauges.isPingGauge(name)
                                && current.families().get(name) == null)
                        .count()
                - removed.size();
        int limit = entry.format().metricNamesMax(restorable.metrics().size());
        if (newNames > 0 && pushedFamilies(current).count() + newNames > limit) {
            return new Refusal(
                    Outcome.Cause.TOO_LARGE, Reason.of("the group would have more than %s metric names", limit));
        }
        DeletedGroup deleted = restorable.isBackup() ? entry.trash().findGroup(current.key()) : null;
        if (deleted != null && !current.wasPushed() && deleted.group().pushTimeNanos() > savedGroup.pushTimeNanos()) {
            effects.add(BackupEffect.NEWER_IN_TRASH);
        }
        if (entry.format().restoresFullRunState() && restorable.source() != RestorableGroup.Source.DELETED_SERIES) {
            entry.history().removeTombstone(current.key()); // the group has its runs again
        }
        return new PushCheck(delta, checksConsistency, limits)
                .applyOrRollBack(
                        current.key(), () -> delta.write(next, List.copyOf(written.values()), removed, sequence));
    }

    /** Clamps a timestamp to the log entry's time, because the store must not contain timestamps later than its log. */
    private long clampToEntryTime(long nanos) {
        return Math.max(0, Math.min(nanos, entry.timeNanos()));
    }
}
