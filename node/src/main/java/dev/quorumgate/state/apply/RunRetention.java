package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.DeletedGroup.Place;
import dev.quorumgate.state.view.DeletedGroup.Remains;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what happens to a group's runs and ping settings when the group is deleted, expires or is retired. They are
 * discarded, moved to the trash, or kept in a group tombstone.
 */
record RunRetention(EntryContext entry) {
    private static final int FAILURES_ENDED_MAX = 500;

    record Retired(Group group, Remains remains) {}

    /**
     * Updates the run history for a deletion by URL path, which is how jobs delete their own groups. The deletion
     * clears a failure, but the next run is still expected.
     */
    void deletedByPath(GroupingKey key, @Nullable Group stored, Permissions client) {
        HistoryDelta history = entry.history();
        history.forgetRefusal(key);
        if (!entry.format().keepsAllGoneGroups()) {
            deletedInFormat8(key, stored, client);
            return;
        }
        // A job-only path that matches no stored group clears the failures of the job's expired groups.
        Stream<Group> gone = key.labels().size() == 1 && stored == null
                ? history.deletableGone(key.job(), client).stream()
                        .filter(group -> group.isExpired()
                                && (group.key().equals(key) || group.runs().hasTrouble()))
                        .limit(FAILURES_ENDED_MAX)
                : Stream.ofNullable(history.gone(key));
        Stream.concat(gone.filter(Group::isExpired), Stream.ofNullable(stored).map(this::withPushNoted))
                .forEach(group -> history.keepRuns(group.toBuilder()
                        .pushed(group.pushSequence(), group.pushTimeNanos())
                        .build()));
    }

    private void deletedInFormat8(GroupingKey key, @Nullable Group stored, Permissions client) {
        HistoryDelta history = entry.history();
        history.forgetGone(key);
        if (key.labels().size() == 1) {
            history.deletableGone(key.job(), client).forEach(gone -> history.forgetGone(gone.key()));
        } else if (stored != null && !stored.isExpired() && !stored.runs().hasTrouble()) {
            history.keepRuns(stored);
        }
    }

    /**
     * Updates the run history for a deletion by selector or key list. If the job has no stored groups left, the
     * deletion also removes the job's group tombstones that it selects.
     *
     * @param deletion the deletion ID under which the tombstones are moved to the trash
     */
    void deleted(GroupingKey key, Predicate<GroupingKey> isSelected, Permissions client, long deletion) {
        HistoryDelta history = entry.history();
        history.forgetGone(key);
        if (!StateView.hasJob(entry.groups().byKey(), key.job())) {
            for (Group gone : history.deletableGone(key.job(), client)) {
                if (!entry.format().keepsAllGoneGroups() || isSelected.test(gone.key())) {
                    keepInTrash(gone, deletion);
                    history.forgetGone(gone.key());
                }
            }
        }
        endSettingsOfEmptyJob(key.job());
    }

    /**
     * Removes all history that lets a job exist without groups. The trash keeps the checks and the settings for an
     * undo.
     */
    void wiped(long deletion) {
        HistoryDelta history = entry.history();
        if (!entry.format().mergesOnUndo()) {
            history.wipe();
            return;
        }
        history.gone().byKey().forEachEntry((key, gone) -> keepInTrash(gone, deletion));
        List<JobRunCounters.Description> ofStoredJobs = new ArrayList<>();
        history.ledgers()
                .byJob()
                .forEachEntry((job, ledger) -> ledger.description().ifPresent(settings -> {
                    if (StateView.hasJob(entry.groups().byKey(), job)) {
                        ofStoredJobs.add(settings);
                    } else {
                        moveToTrash(settings.key(), deletion);
                    }
                }));
        history.wipe();
        // These settings are removed with their jobs' groups, which may take several entries.
        ofStoredJobs.forEach(
                settings -> history.changeLedger(settings.key().job(), ledger -> ledger.with(Optional.of(settings))));
    }

    private void keepInTrash(Group gone, long deletion) {
        if (entry.format().mergesOnUndo() && gone.isCheck()) {
            moveToTrash(gone.key(), deletion);
        }
    }

    private void moveToTrash(GroupingKey key, long deletion) {
        Retired retired = retiring(key, null);
        if (retired != null) {
            entry.trash().add(retired.group(), retired.remains(), deletion);
        }
    }

    /**
     * Removes the history of a retired key, which the trash now holds. Job-wide settings are removed only if restoring
     * this key would bring them back.
     */
    void retired(GroupingKey key, Remains remains) {
        entry.history().forgetGone(key);
        entry.history().removed(key);
        if (remains.settingsOfJob().isPresent() && !hasCheck(key.job())) {
            entry.history().changeLedger(key.job(), ledger -> ledger.with(Optional.empty()));
        }
    }

    private boolean hasCheck(String job) {
        boolean[] found = {StateView.hasJob(entry.groups().byKey(), job)};
        entry.history().gone().byKey().visitFrom(GroupingKey.ofJob(job), (key, gone) -> {
            entry.work().spendExcused(1, 0);
            found[0] |= key.job().equals(job) && gone.isCheck();
            return !found[0] && key.job().equals(job);
        });
        return found[0];
    }

    private void endSettingsOfEmptyJob(String job) {
        HistoryDelta history = entry.history();
        if (history.ledgers().of(job).description().isPresent()
                && !StateView.hasJob(entry.groups().byKey(), job)
                && !(entry.format().keepsAllGoneGroups()
                        && StateView.hasJob(history.gone().byKey(), job))) {
            history.changeLedger(job, ledger -> ledger.with(Optional.empty()));
        }
    }

    /**
     * Returns the group with its last push recorded in its run history, before the group loses its metrics. Pings also
     * update the push time, so afterwards only the run history can show that metrics were pushed.
     */
    Group withPushNoted(Group group) {
        RunHistory runs = group.runs();
        long pushed = entry.format().keepsAllGoneGroups()
                        && !runs.pings().ended().isEmpty()
                        && runs.problem().isEmpty()
                ? group.metricsPushNanos()
                : 0;
        return pushed != 0 && runs.pushes().stream().allMatch(run -> run.timeNanos() < pushed)
                ? group.toBuilder()
                        .runs(runs.with(Run.ofPush(Run.Kind.RECOVERED, pushed, 0, "", "")))
                        .build()
                : group;
    }

    /** Returns the data that the trash needs to undo the retirement of a key, or null if the key is unknown. */
    @Nullable
    Retired retiring(GroupingKey key, @Nullable Group stored) {
        HistoryDelta history = entry.history();
        Group gone = history.gone(key);
        Optional<RefusedGroups.Entry> refusal =
                Optional.ofNullable(history.refusals().byKey().get(key));
        Optional<JobRunCounters.Description> ofJob = history.ledgers()
                .of(key.job())
                .description()
                .filter(known -> stored != null
                        || (gone != null && gone.isCheck())
                        || known.key().equals(key));
        if (stored == null && gone == null) {
            return refusal.isEmpty() && ofJob.isEmpty()
                    ? null
                    : new Retired(
                            trashed(key).orElseGet(() -> Group.empty(key, 0)),
                            new Remains(Place.NOWHERE, refusal, ofJob));
        }
        Group group = stored != null ? withRunsOf(gone, stored) : Objects.requireNonNull(gone);
        Place place = stored != null ? Place.STORED : group.isExpired() ? Place.EXPIRED : Place.DELETED;
        return new Retired(withTrashedMetrics(group), new Remains(place, refusal, ofJob));
    }

    /**
     * Returns the stored group with the runs of its tombstone, if it has not run itself. A rejected push can create a
     * group without inheriting these runs.
     */
    private Group withRunsOf(@Nullable Group gone, Group stored) {
        return gone == null || stored.lastRunNanos() != 0
                ? stored
                : stored.toBuilder()
                        .runs(gone.isExpired() ? gone.runs() : entry.history().runsOf(stored))
                        .pace(gone.paceSoFar())
                        .build();
    }

    /**
     * Returns the group with the metrics that its earlier expiry or deletion moved to the trash, unless it has metrics
     * itself. The trash keeps only one version of each group.
     */
    private Group withTrashedMetrics(Group group) {
        boolean hasOwn = group.wasPushed() && entry.groups().group(group.key()) != null;
        return trashed(group.key())
                .filter(any -> !hasOwn)
                .map(earlier -> earlier.toBuilder()
                        .pushSequence(group.pushSequence())
                        .failure(group.failure())
                        .runs(group.runs())
                        .pace(group.pace())
                        .build())
                .orElse(group);
    }

    private Optional<Group> trashed(GroupingKey key) {
        return Optional.ofNullable(entry.trash().group(key))
                .map(DeletedGroup::group)
                .filter(Group::wasPushed);
    }

    /**
     * Returns the job-wide settings to keep in the trash with a group. Deleting the group may remove these settings,
     * and an undo must restore them.
     */
    Remains remainsOf(Group group) {
        Optional<JobRunCounters.Description> ofJob =
                entry.history().ledgers().of(group.key().job()).description();
        return ofJob.isPresent() && entry.format().keepsSettingsInGroups()
                ? new Remains(Place.STORED, Optional.empty(), ofJob)
                : Remains.NONE;
    }
}
