package dev.quorumgate.state.apply;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.Runs;
import dev.quorumgate.state.runs.StatedSettings;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.Groups;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides what becomes of the runs and the settings of a group that is deleted, expires or is retired. */
record DeletedRuns(EntryContext entry) {
    private static final int FAILURES_ENDED_MAX = 500;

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

    void retired(GroupingKey key) {
        entry.history().forgetGone(key);
        entry.history().removed(key);
        endSettingsOfEmptyJob(key.job());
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

    /** Returns what the trash needs to undo the retirement of a key without a stored group; null if nothing is known about it. */
    @Nullable
    Group remainsOf(GroupingKey key, long sequence) {
        HistoryDelta history = entry.history();
        Group gone = history.gone(key);
        RefusedGroups.Entry refused = history.refusals().byKey().get(key);
        boolean hasDescribedJob = history.ledgers()
                .of(key.job())
                .description()
                .filter(known -> known.key().equals(key))
                .isPresent();
        if (gone == null && refused == null && !hasDescribedJob) {
            return null;
        }
        DeletedGroup earlier = entry.trash().group(key);
        Group.Builder remains = earlier != null
                ? earlier.group().toBuilder()
                : (gone != null ? gone : Group.empty(key, sequence)).toBuilder().expired();
        Runs runs = gone != null ? gone.runs() : Runs.NONE;
        return remains.runs(refused == null ? runs : runs.with(refused.refusal()))
                .build();
    }

    /** Returns a group for the trash. The settings of its whole job may end with it, and an undo has to bring them back. */
    Group withSettingsOfJob(Group group) {
        Optional<StatedSettings> own = group.runs().stated();
        return entry.history()
                .ledgers()
                .of(group.key().job())
                .description()
                .filter(any -> entry.format().keepsSettingsInGroups())
                .map(ofJob -> new StatedSettings(
                        ofJob.settings().followedBy(group.runs().settings()),
                        ofJob.source(),
                        own.map(StatedSettings::sinceNanos).orElse(ofJob.sinceNanos()),
                        own.map(StatedSettings::latestNanos).orElse(ofJob.sinceNanos())))
                .map(stated -> group.toBuilder()
                        .runs(group.runs().with(Optional.of(stated)))
                        .build())
                .orElse(group);
    }
}
