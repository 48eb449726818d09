package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunFamilies;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.Refusal;
import java.time.Instant;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Imports one group, or one chunk of a group, from a backup. {@link GroupMerge} merges it into the current group.
 * Single-use.
 */
public final class BackupImportExecutor {
    private final EntryContext entry;
    private final Caller caller;
    private final Command.Push push;
    private final Command.Times times;
    private final GroupBackupState saved;

    /**
     * False in format 8, which ignores ping settings, hosts and run intervals, and stores a group tombstone as an
     * ordinary group.
     */
    private final boolean isWhole;

    public BackupImportExecutor(EntryContext entry, Caller caller, Command.Push push) {
        this.entry = entry;
        this.caller = caller;
        this.push = push;
        this.times = push.imported().orElseThrow();
        this.saved = times.saved().orElseThrow();
        this.isWhole = entry.format().mergesOnUndo();
    }

    public Outcome apply() {
        Optional<String> tooLong = entry.groups().tooLong(push.key());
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
        Group group = group();
        boolean isStored = !(isWhole && saved.isGone())
                || entry.groups().groupOrEmpty(push.key(), 0).wasPushed();
        Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
        if (isStored) {
            GroupMerge merge = new GroupMerge(
                    entry,
                    new RestorableGroup(
                            RestorableGroup.Source.BACKUP,
                            group,
                            metrics(),
                            runGauges(),
                            saved.savedAtNanos(),
                            saved.oldestPushNanos()),
                    caller.sequence());
            Refusal refusal = merge.apply(push.checked(), push.limits());
            if (refusal != null) {
                return refusal.ofPushAt(0);
            }
            effects.addAll(merge.effects());
        }
        if (isWhole && putBack(group, isStored)) {
            effects.add(BackupEffect.RUNS);
        }
        return new Outcome.Accepted(0, Optional.of(new Hint.FromBackup(effects)));
    }

    /** Restores the group's tombstone and the job's ping settings, and returns whether either was added. */
    private boolean putBack(Group group, boolean isStored) {
        HistoryDelta history = entry.history();
        String job = push.key().job();
        boolean hadSettings = history.ledgers().of(job).description().isPresent();
        boolean hadRuns = history.gone(push.key()) != null;
        DeletedGroup.Place place = group.lastRunNanos() == 0 && group.runs().isEmpty()
                ? DeletedGroup.Place.NOWHERE
                : saved.isExpired() ? DeletedGroup.Place.EXPIRED : DeletedGroup.Place.DELETED;
        Optional<JobRunCounters.Description> ofJob = saved.settingsOfJob()
                .map(known -> new JobRunCounters.Description(
                        known.settings(), push.key(), known.source(), known.sinceNanos()));
        new RunHistoryRestorer(history)
                .putBack(group, new DeletedGroup.Remains(place, Optional.empty(), ofJob), isStored);
        return (ofJob.isPresent() && !hadSettings) || (!hadRuns && history.gone(push.key()) != null);
    }

    private Group group() {
        GroupingKey key = push.key();
        Group.Builder group = Group.empty(saved.isRenamed() ? Totals.twinOf(key) : key, caller.sequence()).toBuilder()
                .key(key)
                .pushed(caller.sequence(), times.pushedAtNanos())
                .failure(new Group.Failure(times.failedAtNanos(), saved.failureReason(), saved.failureSource()))
                .sources(new RecentPushers(saved.replacedBy(), "", 0))
                .runs(runs());
        if (isWhole) {
            saved.pace()
                    .ifPresent(pace -> group.pace(new RunIntervals(
                            pace.firstNanos(), pace.lastNanos(), pace.pauseSeconds(), pace.earlierPauseSeconds(), 0)));
        }
        return (saved.isExpired() ? group.expired() : group)
                .hasExports(saved.hasExports())
                .build();
    }

    private RunHistory runs() {
        List<Run> all = saved.runs().stream()
                .flatMap(run -> Run.Kind.of(run.kind())
                        .map(kind -> new Run(
                                kind,
                                run.timeNanos(),
                                run.startNanos(),
                                run.id(),
                                run.value(),
                                run.detail(),
                                run.source(),
                                isWhole ? run.host() : ""))
                        .stream())
                .toList();
        return new RunHistory(
                new PingHistory(
                        all.stream().filter(Run::isPing).toList(),
                        List.of(),
                        "",
                        Utf16.tail(saved.output(), PingHistory.OUTPUT_LENGTH_MAX)),
                all.stream().filter(run -> !run.isPing() && !run.isOfProcess()).toList(),
                Optional.empty(),
                new ProcessHistory(all.stream().filter(Run::isOfProcess).toList()),
                List.of(),
                saved.stated()
                        .filter(any -> isWhole)
                        .map(known -> new PingSettings(
                                known.settings(), known.source(), known.sinceNanos(), known.latestNanos())));
    }

    private List<GroupFamily> metrics() {
        return push.families().stream().map(this::asSaved).toList();
    }

    private List<GroupFamily> runGauges() {
        return Stream.of(RunFamilies.values())
                .flatMap(gauge -> Stream.ofNullable(saved.runGauges().get(gauge.metricName()))
                        .map(value -> asSaved(gauge.of(push.key(), value))))
                .toList();
    }

    private GroupFamily asSaved(MetricFamily family) {
        return new GroupFamily(
                family, caller.sequence(), saved.familyTimes().getOrDefault(family.name(), times.pushedAtNanos()), 0);
    }
}
