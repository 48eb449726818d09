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

/** Decides what becomes of the runs and the settings of a group that is deleted, expires or is retired. */
record RunRetention(EntryContext entry) {
    private static final int FAILURES_ENDED_MAX = 500;

    record Retired(Group group, Remains remains) {}

    /** Jobs delete their own groups by their paths. That ends a failure, but the next run is still expected. */
    void deletedByPath(GroupingKey key, @Nullable Group stored, Permissions client) {
        HistoryDelta history = entry.history();
        history.forgetRefusal(key);
        if (!entry.format().keepsAllGoneGroups()) {
            deletedInFormat8(key, stored, client);
            return;
        }
        // The path of a job that has no such group stands for its expired failures.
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
     * Any other deletion that leaves a job no stored group is meant for the gone groups that it selects, too.
     *
     * @param deletion the id under which they go to the trash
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

    /** Forgets all that lets a job exist without groups. The trash keeps the checks and the settings for an undo. */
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
        // These go with the groups of their jobs, which may take several entries.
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

    /** Forgets what the trash has taken over. The settings of the whole job end only with a key that can bring them back. */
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

    /** Returns a group that is about to lose its metrics. Pings move the push time too, so only its runs can show that it was pushed. */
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

    /** Returns what the trash needs to undo the retirement of a key; null if nothing is known about it. */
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

    /** A refused push can create a group without taking over its runs. */
    private Group withRunsOf(@Nullable Group gone, Group stored) {
        return gone == null || stored.lastRunNanos() != 0
                ? stored
                : stored.toBuilder()
                        .runs(gone.isExpired() ? gone.runs() : entry.history().runsOf(stored))
                        .pace(gone.paceSoFar())
                        .build();
    }

    /** The trash has one version of each group, so a group without metrics takes over those of its expiry or deletion. */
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

    /** The settings of a whole job may end with a stored group, and an undo has to bring them back. */
    Remains remainsOf(Group group) {
        Optional<JobRunCounters.Description> ofJob =
                entry.history().ledgers().of(group.key().job()).description();
        return ofJob.isPresent() && entry.format().keepsSettingsInGroups()
                ? new Remains(Place.STORED, Optional.empty(), ofJob)
                : Remains.NONE;
    }
}
