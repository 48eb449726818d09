package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.Ledger;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.DeletedGroup.Place;
import dev.quorumgate.state.view.DeletedGroup.Remains;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what becomes of the runs and the settings of a group that is deleted, expires or is retired. */
record DeletedRuns(EntryContext entry) {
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

    /** Any other deletion that leaves a job no stored group is meant for the gone groups that it selects, too. */
    void deleted(GroupingKey key, Predicate<GroupingKey> isSelected, Permissions client) {
        HistoryDelta history = entry.history();
        history.forgetGone(key);
        if (!Groups.hasJob(entry.groups().byKey(), key.job())) {
            for (Group gone : history.deletableGone(key.job(), client)) {
                if (!entry.format().keepsAllGoneGroups() || isSelected.test(gone.key())) {
                    history.forgetGone(gone.key());
                }
            }
        }
        endSettingsOfEmptyJob(key.job());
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
        boolean[] found = {Groups.hasJob(entry.groups().byKey(), job)};
        entry.history().gone().byKey().visitFrom(GroupingKey.ofJob(job), (key, gone) -> {
            entry.work().spendExcused(1, 0);
            found[0] |= key.job().equals(job) && isCheck(gone);
            return !found[0] && key.job().equals(job);
        });
        return found[0];
    }

    /** The settings of a whole job do not expect each group that has deleted itself. */
    private static boolean isCheck(Group gone) {
        return gone.isExpired() || gone.runs().stated().isPresent();
    }

    private void endSettingsOfEmptyJob(String job) {
        HistoryDelta history = entry.history();
        if (history.ledgers().of(job).description().isPresent()
                && !Groups.hasJob(entry.groups().byKey(), job)
                && !(entry.format().keepsAllGoneGroups()
                        && Groups.hasJob(history.gone().byKey(), job))) {
            history.changeLedger(job, ledger -> ledger.with(Optional.empty()));
        }
    }

    /** Returns a group that is about to lose its metrics. Pings move the push time too, so only its runs can show that it was pushed. */
    Group withPushNoted(Group group) {
        Runs runs = group.runs();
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
        Optional<Ledger.Description> ofJob = history.ledgers()
                .of(key.job())
                .description()
                .filter(known -> stored != null
                        || (gone != null && isCheck(gone))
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
        Optional<Ledger.Description> ofJob =
                entry.history().ledgers().of(group.key().job()).description();
        return ofJob.isPresent() && entry.format().keepsSettingsInGroups()
                ? new Remains(Place.STORED, Optional.empty(), ofJob)
                : Remains.NONE;
    }

    /** Puts back all but a stored group. A later refusal stays. */
    void restored(Group group, Remains remains) {
        HistoryDelta history = entry.history();

        switch (remains.place()) {
            case EXPIRED -> history.keepRuns(group.toBuilder().expired().build());
            case DELETED -> history.keepRuns(group);
            case STORED, NOWHERE -> {}
        }
        remains.refusal()
                .filter(any -> history.refusals().byKey().get(group.key()) == null)
                .ifPresent(history::refused);
        if (remains.settingsOfJob().isPresent()) {
            history.changeLedger(
                    group.key().job(),
                    ledger -> ledger.with(ledger.description().or(remains::settingsOfJob)));
        }
    }
}
