package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.DeletionKind;
import dev.quorumgate.state.delta.GroupsDelta;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.FailureCondition;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.select.GroupSelector;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.DeletedGroup.RunLocation;
import dev.quorumgate.state.view.DeletedGroup.UndoState;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.LastSuccess;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a group's runs and ping settings when the group is deleted, expires or is retired. They are
 * discarded, moved to the trash, or kept in a group tombstone.
 */
record RunRetention(EntryContext entry) {
    private static final int FAILURES_ENDED_MAX = 500;

    record RetiredGroup(Group group, UndoState undoState) {}

    /**
     * Updates the run history for a deletion by URL path, which is how jobs delete their own groups. The runs still
     * count, and the next run is still expected.
     */
    void onDeletedByPath(GroupingKey key, @Nullable Group stored, Permissions permissions) {
        HistoryDelta history = entry.history();
        if (!entry.format().keepsRunsOfDeletedGroups()) {
            onDeletedByPathBeforeFormat13(key, stored, permissions);
            return;
        }
        Group tombstone = history.findTombstone(key);
        if (stored != null) {
            keepRuns(stored, DeletionKind.BY_PATH);
        } else if (tombstone != null && tombstone.isExpired()) {
            keepRuns(tombstone, DeletionKind.BY_PATH);
        }
        if (!sendsPings(key.job(), tombstone)) {
            history.clearRefusal(key);
        }
    }

    /**
     * Returns the runs that outlive a deleted group. Pushgateway users delete a group to clear its rejected push, so
     * that failure remains only in a job that sends pings.
     */
    private RunHistory runsToKeep(Group group) {
        RunHistory all = entry.history().runsOf(group);
        RunHistory runs = sendsPings(group.key().job(), group) ? all : all.withoutLatestRefusals();
        return group.families().size() == 0
                ? runs
                : withLatestResults(group.toBuilder().runs(runs).build()).runs();
    }

    private void keepRuns(Group group, DeletionKind kind) {
        HistoryDelta history = entry.history();
        RunHistory runs = runsToKeep(group);
        RefusedGroups.Entry refused = history.refusals().byKey().get(group.key());
        if (sendsPings(group.key().job(), group)
                && refused != null
                && refused.refusal().kind() == Run.Kind.REFUSED
                && !refused.isExpired(entry.timeNanos())) {
            runs = runs.with(refused.refusal());
            history.clearRefusal(group.key());
        }
        RunIntervals intervals = group.lastRunNanos() == 0 ? history.runIntervalsOf(group) : group.runIntervals();
        history.removeTombstone(group.key());
        history.addTombstone(group.toBuilder()
                .recordPush(group.pushSequence(), group.pushTimeNanos())
                .runs(runs.with(kind))
                .runIntervals(intervals)
                .build());
    }

    private boolean sendsPings(String job, @Nullable Group group) {
        return entry.history().runCounters().forJob(job).hasPinged()
                || (group != null && !group.runs().pings().finishedRuns().isEmpty());
    }

    private void onDeletedByPathBeforeFormat13(GroupingKey key, @Nullable Group stored, Permissions permissions) {
        HistoryDelta history = entry.history();
        history.clearRefusal(key);
        if (!entry.format().keepsAllGroupTombstones()) {
            onDeletedByPathInFormat8(key, stored, permissions);
            return;
        }
        // A job-only path that matches no stored group clears the failures of the job's expired groups.
        Stream<Group> tombstones = key.labels().size() == 1 && stored == null
                ? history.findDeletableTombstones(key.job(), permissions).stream()
                        .filter(group -> group.isExpired()
                                && (group.key().equals(key) || group.runs().isFailedOrUnfinished()))
                        .limit(FAILURES_ENDED_MAX)
                : Stream.ofNullable(history.findTombstone(key));
        Stream.concat(
                        tombstones.filter(Group::isExpired),
                        Stream.ofNullable(stored).map(this::withLastPushRecorded))
                .forEach(group -> history.addTombstone(group.toBuilder()
                        .recordPush(group.pushSequence(), group.pushTimeNanos())
                        .build()));
    }

    private void onDeletedByPathInFormat8(GroupingKey key, @Nullable Group stored, Permissions permissions) {
        HistoryDelta history = entry.history();
        history.removeTombstone(key);
        if (key.labels().size() == 1) {
            history.findDeletableTombstones(key.job(), permissions)
                    .forEach(tombstone -> history.removeTombstone(tombstone.key()));
        } else if (stored != null && !stored.isExpired() && !stored.runs().isFailedOrUnfinished()) {
            history.addTombstone(stored);
        }
    }

    /**
     * Keeps the runs of a group that is about to be deleted by a selector or key list, and returns whether it did. A
     * wipe keeps none, nor does a job that only pushes and cannot be failing.
     *
     * @param selector the deletion's selector, or empty for a key list
     */
    boolean keepRunsOfBulkDeleted(Group group, Optional<GroupSelector> selector) {
        boolean keepsRuns = entry.format().keepsRunsOfDeletedGroups()
                && !selector.equals(Optional.of(GroupSelector.ALL))
                && !(entry.history().runCounters().forJob(group.key().job()).equals(JobRunCounters.EMPTY)
                        && runsToKeep(group).isEmpty());
        if (keepsRuns) {
            keepRuns(group, DeletionKind.BY_SELECTOR);
        }
        return keepsRuns;
    }

    /**
     * Updates the run history after a deletion by selector or key list, after which the group is no longer expected to
     * run. If the job has no stored groups left, the same applies to the job's group tombstones that the deletion
     * selects.
     *
     * @param deletionId the deletion ID under which the tombstones are moved to the trash
     */
    void onBulkDeleted(
            GroupingKey key,
            boolean keepsRuns,
            Optional<GroupSelector> selector,
            Permissions permissions,
            long deletionId) {
        HistoryDelta history = entry.history();
        String job = key.job();
        if (!keepsRuns) {
            history.removeTombstone(key);
        }
        if (!StateView.hasJob(entry.groups().byKey(), job)) {
            for (Group tombstone : history.findDeletableTombstones(job, permissions)) {
                if (tombstone.isDeletedBySelector() || !isSelected(tombstone, selector)) {
                    continue;
                }
                moveTombstoneToTrash(tombstone, deletionId);
                if (keepsRuns
                        && (tombstone.retainsFailures() || !tombstone.runs().isFailedOrUnfinished())) {
                    keepRuns(tombstone, DeletionKind.BY_SELECTOR);
                } else {
                    history.removeTombstone(tombstone.key());
                }
            }
        }
        clearSettingsIfJobEmpty(job);
    }

    private boolean isSelected(Group tombstone, Optional<GroupSelector> selector) {
        return !entry.format().keepsAllGroupTombstones()
                || selector.isEmpty()
                || entry.groups().matcher().matches(selector.get(), tombstone.key());
    }

    /**
     * Removes all history that lets a job exist without groups. The trash keeps the checks and the settings for an
     * undo.
     */
    void onWiped(long deletionId) {
        HistoryDelta history = entry.history();
        if (!entry.format().movesChecksToTrash()) {
            history.wipe();
            return;
        }
        history.tombstones().byKey().forEachEntry((key, tombstone) -> moveTombstoneToTrash(tombstone, deletionId));
        List<JobRunCounters.JobWideSettings> storedJobSettings = new ArrayList<>();
        history.runCounters()
                .byJob()
                .forEachEntry((job, counters) -> counters.jobWideSettings().ifPresent(settings -> {
                    if (StateView.hasJob(entry.groups().byKey(), job)) {
                        storedJobSettings.add(settings);
                    } else {
                        moveToTrash(settings.key(), deletionId);
                    }
                }));
        history.wipe();
        // These settings are removed with their jobs' groups, which may take several entries.
        storedJobSettings.forEach(settings ->
                history.updateRunCounters(settings.key().job(), counters -> counters.with(Optional.of(settings))));
    }

    private void moveTombstoneToTrash(Group tombstone, long deletionId) {
        if (entry.format().movesChecksToTrash() && (tombstone.isStillExpected() || tombstone.retainsFailures())) {
            moveToTrash(tombstone.key(), deletionId);
        }
    }

    private void moveToTrash(GroupingKey key, long deletionId) {
        RetiredGroup retired = prepareRetirement(key, null);
        if (retired != null) {
            entry.trash().add(retired.group(), retired.undoState(), deletionId);
        }
    }

    /**
     * Removes the history of a retired key, which the trash now holds. Job-wide settings are removed only if restoring
     * this key would bring them back.
     */
    void onRetired(GroupingKey key, UndoState undoState) {
        entry.history().removeTombstone(key);
        entry.history().onGroupRemoved(key);
        if (undoState.jobWideSettings().isPresent() && !jobHasCheck(key.job())) {
            entry.history().updateRunCounters(key.job(), counters -> counters.with(Optional.empty()));
        }
    }

    private boolean jobHasCheck(String job) {
        boolean[] found = {StateView.hasJob(entry.groups().byKey(), job)};
        entry.history().tombstones().byKey().visitFrom(GroupingKey.ofJob(job), (key, tombstone) -> {
            entry.workMeter().spendExempt(1, 0);
            found[0] |= key.job().equals(job) && tombstone.isStillExpected();
            return !found[0] && key.job().equals(job);
        });
        return found[0];
    }

    private void clearSettingsIfJobEmpty(String job) {
        HistoryDelta history = entry.history();
        if (history.runCounters().forJob(job).jobWideSettings().isPresent()
                && !StateView.hasJob(entry.groups().byKey(), job)
                && !(entry.format().keepsAllGroupTombstones()
                        && !history.tombstones().tombstonesForJob(job).stream().allMatch(Group::isDeletedBySelector))) {
            history.updateRunCounters(job, counters -> counters.with(Optional.empty()));
        }
    }

    /** Returns the group with the results that only its metrics show recorded in its run history. */
    Group withLatestResults(Group stored) {
        Group group = entry.format().keepsRunsOfDeletedGroups() ? withMetCondition(stored) : stored;
        return entry.groups()
                .rules()
                .document()
                .findSetting(group.key(), Rule::lastSuccess, entry.groups().matcher())
                .map(gauge -> LastSuccess.saveInRunHistory(group, gauge))
                .orElseGet(() -> withLastPushRecorded(group));
    }

    /** Records a failure condition that no push has evaluated, because its rule is newer or the group was imported. */
    private Group withMetCondition(Group group) {
        GroupsDelta groups = entry.groups();
        List<FailureCondition> conditions =
                groups.rules().document().failureConditionsOf(group.key(), groups.matcher());
        if (conditions.isEmpty()
                || group.runs().lastPushFailure().isPresent()
                || group.hasExports()
                || groups.aggregationOfTotals(group.key()).isPresent()) {
            return group;
        }
        for (FailureCondition condition : conditions) {
            GroupFamily tested = group.familyTestedBy(condition);
            if (tested == null) {
                continue;
            }
            entry.workMeter().spendExempt(tested.metricCount() + condition.workToMatch(tested.family()), 0);
            Optional<FailureCondition.Match> match = condition.findFirstMatch(tested.family());
            if (match.isPresent()) {
                Run failure = Run.ofPush(
                        Run.Kind.CONDITION_MET,
                        group.metricsPushNanos(),
                        match.get().value(),
                        condition.text(),
                        "");
                return group.toBuilder().runs(group.runs().with(failure)).build();
            }
        }
        return group;
    }

    /**
     * Returns the group with its last push recorded in its run history, before the group loses its metrics. Pings also
     * update the push time, so afterwards only the run history can show that metrics were pushed.
     */
    private Group withLastPushRecorded(Group group) {
        RunHistory runs = group.runs();
        long pushNanos = entry.format().keepsAllGroupTombstones()
                        && !runs.pings().finishedRuns().isEmpty()
                        && runs.lastPushFailure().isEmpty()
                ? group.metricsPushNanos()
                : 0;
        return pushNanos != 0 && runs.pushes().stream().allMatch(run -> run.timeNanos() < pushNanos)
                ? group.toBuilder()
                        .runs(runs.with(Run.ofPush(Run.Kind.RECOVERED, pushNanos, 0, "", "")))
                        .build()
                : group;
    }

    /** Returns the data that the trash needs to undo the retirement of a key, or null if the key is unknown. */
    @Nullable
    RetiredGroup prepareRetirement(GroupingKey key, @Nullable Group stored) {
        HistoryDelta history = entry.history();
        Group tombstone = history.findTombstone(key);
        Optional<RefusedGroups.Entry> refusal =
                Optional.ofNullable(history.refusals().byKey().get(key));
        Optional<JobRunCounters.JobWideSettings> jobSettings = history.runCounters()
                .forJob(key.job())
                .jobWideSettings()
                .filter(description -> stored != null
                        || (tombstone != null && tombstone.isStillExpected())
                        || description.key().equals(key));
        if (stored == null && tombstone == null) {
            return refusal.isEmpty() && jobSettings.isEmpty()
                    ? null
                    : new RetiredGroup(
                            findInTrash(key).orElseGet(() -> Group.empty(key, 0)),
                            new UndoState(RunLocation.NOWHERE, refusal, jobSettings));
        }
        Group group = stored != null ? withTombstoneRuns(tombstone, stored) : Objects.requireNonNull(tombstone);
        RunLocation location =
                stored != null ? RunLocation.STORED : group.isExpired() ? RunLocation.EXPIRED : RunLocation.DELETED;
        return new RetiredGroup(withTrashedMetrics(group), new UndoState(location, refusal, jobSettings));
    }

    /**
     * Returns the stored group with the runs of its tombstone, if it has not run itself. A rejected push can create a
     * group without inheriting these runs.
     */
    private Group withTombstoneRuns(@Nullable Group tombstone, Group stored) {
        return tombstone == null || stored.lastRunNanos() != 0
                ? stored
                : stored.toBuilder()
                        .runs(
                                tombstone.isExpired()
                                        ? tombstone.runs()
                                        : entry.history().runsOf(stored))
                        .runIntervals(tombstone.effectiveRunIntervals())
                        .build();
    }

    /**
     * Returns the group with the metrics that its earlier expiry or deletion moved to the trash, unless it has metrics
     * itself. The new deletion takes that version's place in the trash.
     */
    private Group withTrashedMetrics(Group group) {
        boolean hasMetrics = group.wasPushed() && entry.groups().group(group.key()) != null;
        return findInTrash(group.key())
                .filter(any -> !hasMetrics)
                .map(earlier -> earlier.toBuilder()
                        .pushSequence(group.pushSequence())
                        .failure(group.failure())
                        .runs(group.runs())
                        .runIntervals(group.runIntervals())
                        .build())
                .orElse(group);
    }

    private Optional<Group> findInTrash(GroupingKey key) {
        return Optional.ofNullable(entry.trash().findGroup(key))
                .map(DeletedGroup::group)
                .filter(Group::wasPushed);
    }

    /**
     * Returns the job-wide settings to keep in the trash with a group. Deleting the group may remove these settings,
     * and an undo must restore them.
     */
    UndoState jobSettingsForUndo(Group group) {
        Optional<JobRunCounters.JobWideSettings> jobSettings =
                entry.history().runCounters().forJob(group.key().job()).jobWideSettings();
        return jobSettings.isPresent() && entry.format().supportsGroupPingSettings()
                ? new UndoState(RunLocation.STORED, Optional.empty(), jobSettings)
                : UndoState.NONE;
    }
}
