package dev.quorumgate.state.restore;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricFamily;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.command.DeletionKind;
import dev.quorumgate.state.command.FamilyOrigin;
import dev.quorumgate.state.command.GroupBackupState;
import dev.quorumgate.state.command.Hint;
import dev.quorumgate.state.command.Hint.BackupEffect;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.delta.HistoryDelta;
import dev.quorumgate.state.delta.SenderImport;
import dev.quorumgate.state.entry.Caller;
import dev.quorumgate.state.entry.EntryContext;
import dev.quorumgate.state.entry.Totals;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PingGauges;
import dev.quorumgate.state.runs.PingHistory;
import dev.quorumgate.state.runs.PingSettings;
import dev.quorumgate.state.runs.ProcessHistory;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupFamily;
import dev.quorumgate.state.view.RecentPushers;
import dev.quorumgate.state.view.Refusal;
import dev.quorumgate.state.view.StateView;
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
    private static final String MISSING_RULE_MESSAGE =
            "the group has totals, but no rule of this cluster aggregates it,"
                    + " so the next push would overwrite them; first apply its rule from 'backup inspect FILE --rules', or a rule"
                    + " with 'aggregate: false'";

    private final EntryContext entry;
    private final Caller caller;
    private final Command.Push push;
    private final Command.ImportMetadata times;
    private final GroupBackupState saved;

    /**
     * False in format 8, which ignores ping settings, hosts and run intervals, and stores a group tombstone as an
     * ordinary group.
     */
    private final boolean restoresFullState;

    public BackupImportExecutor(EntryContext entry, Caller caller, Command.Push push) {
        this.entry = entry;
        this.caller = caller;
        this.push = push;
        this.times = push.imported().orElseThrow();
        this.saved = times.backupState().orElseThrow();
        this.restoresFullState = entry.format().restoresFullRunState();
    }

    public Outcome apply() {
        Optional<Reason> keyLengthError = entry.groups().checkKeyLength(push.key());
        if (keyLengthError.isPresent()) {
            return new Outcome.Rejected(Outcome.Cause.TOO_LARGE, keyLengthError.get(), 0);
        }
        if (saved.savedAtNanos() > entry.timeNanos()) {
            // Later pushes would look older than the backup.
            return new Outcome.Rejected(
                    Outcome.Cause.INCONSISTENT,
                    Reason.of(
                            "the backup is from %s, which is later than the clock of this cluster; import it after that time, or use 'backup restore'",
                            Instant.EPOCH.plusNanos(saved.savedAtNanos())),
                    0);
        }
        GroupBackupState.TotalsContext totals =
                entry.format().protectsImportedTotals() ? saved.totals() : GroupBackupState.TotalsContext.NONE;
        if (!totals.senders().isEmpty()) {
            return importSenders(totals.senders());
        }
        if (totals.needsRule() && !hasAggregationSetting()) {
            return new Outcome.Rejected(Outcome.Cause.NOT_ADDABLE, Reason.ofPublic(MISSING_RULE_MESSAGE), 0);
        }
        Group group = buildGroup();
        boolean isStored = !(restoresFullState && saved.isTombstone())
                || entry.groups().groupOrEmpty(push.key(), 0).wasPushed();
        Set<BackupEffect> effects = EnumSet.noneOf(BackupEffect.class);
        if (isStored) {
            GroupMerge merge = new GroupMerge(
                    entry,
                    new RestorableGroup(
                            RestorableGroup.Source.BACKUP,
                            group,
                            buildPushedFamilies(group),
                            buildRunGauges(),
                            saved.savedAtNanos(),
                            saved.oldestPushNanos()),
                    caller.sequence());
            if (totals.overlaps()) {
                merge.forbidAddingToExports();
            }
            Refusal refusal = merge.apply(push.checked(), push.limits());
            if (refusal != null) {
                return refusal.toOutcome(0);
            }
            effects.addAll(merge.effects());
        }
        if (restoresFullState && restoreRunsAndSettings(group, isStored)) {
            effects.add(BackupEffect.RUNS);
        }
        return new Outcome.Accepted(0, Optional.of(new Hint.FromBackup(effects)));
    }

    /**
     * Lets the job's running processes continue from their values in the backup. A cluster that already knew the job
     * then was restored from the same data, and has counted only their increments.
     */
    private Outcome importSenders(List<GroupBackupState.SavedSender> savedSenders) {
        String job = push.key().job();
        boolean isRecreated = entry.history().firstRunNanos(job) > saved.savedAtNanos();
        boolean replaces = isRecreated && !StateView.hasJob(entry.groups().byKey(), job);
        boolean isKnown = new SenderImport(entry.history(), entry.workMeter(), job, entry.timeNanos())
                .addAll(savedSenders, replaces);
        boolean overlaps = isKnown && isRecreated;
        return new Outcome.Accepted(
                0, Optional.of(new Hint.FromBackup(overlaps ? Set.of(BackupEffect.SENDERS_OVERLAP) : Set.of())));
    }

    /** An explicit {@code aggregate: false} counts, because it states that pushes replace the totals. */
    private boolean hasAggregationSetting() {
        return entry.groups()
                .rules()
                .document()
                .findSetting(push.key(), Rule::aggregation, entry.groups().matcher())
                .isPresent();
    }

    /** Restores the group's tombstone and the job's ping settings, and returns whether either was added. */
    private boolean restoreRunsAndSettings(Group group, boolean isStored) {
        HistoryDelta history = entry.history();
        String job = push.key().job();
        boolean hadSettings =
                history.runCounters().forJob(job).jobWideSettings().isPresent();
        boolean hadRuns = history.findTombstone(push.key()) != null;
        DeletedGroup.RunLocation location =
                group.lastRunNanos() == 0 && group.runs().isEmpty()
                        ? DeletedGroup.RunLocation.NOWHERE
                        : saved.isExpired() ? DeletedGroup.RunLocation.EXPIRED : DeletedGroup.RunLocation.DELETED;
        Optional<JobRunCounters.JobWideSettings> jobSettings = saved.jobSettings()
                .map(savedSettings -> new JobRunCounters.JobWideSettings(
                        savedSettings.settings(), push.key(), savedSettings.source(), savedSettings.sinceNanos()));
        for (GroupBackupState.SavedFailure failure : saved.failures()) {
            toRun(failure.run())
                    .ifPresent(run -> history.failures()
                            .add(push.key(), run, Utf16.lastChars(failure.output(), PingHistory.OUTPUT_LENGTH_MAX)));
        }
        new RunHistoryRestorer(history)
                .restore(group, new DeletedGroup.UndoState(location, Optional.empty(), jobSettings), isStored);
        return (jobSettings.isPresent() && !hadSettings) || (!hadRuns && history.findTombstone(push.key()) != null);
    }

    private Group buildGroup() {
        GroupingKey key = push.key();
        Group.Builder group =
                Group.empty(saved.isRenamed() ? Totals.withDefaultInstance(key) : key, caller.sequence()).toBuilder()
                        .key(key)
                        .recordPush(caller.sequence(), times.pushedAtNanos())
                        .failure(entry.format()
                                .toStored(new Group.Failure(
                                        times.failedAtNanos(), saved.failureReason(), saved.failureSource())))
                        .sources(new RecentPushers(saved.replacedBy(), "", 0))
                        .runs(buildRunHistory());
        if (restoresFullState) {
            saved.runIntervals()
                    .ifPresent(intervals -> group.runIntervals(new RunIntervals(
                            intervals.firstNanos(),
                            intervals.lastNanos(),
                            intervals.gapSeconds(),
                            intervals.earlierGapSeconds(),
                            0)));
        }
        return (saved.isExpired() ? group.markExpired() : group)
                .hasExports(saved.hasExports())
                .build();
    }

    private Optional<Run> toRun(GroupBackupState.SavedRun run) {
        return Run.Kind.of(run.kind())
                .map(kind -> new Run(
                        kind,
                        run.timeNanos(),
                        run.startNanos(),
                        run.id(),
                        run.value(),
                        run.detail(),
                        run.source(),
                        restoresFullState ? run.host() : ""));
    }

    private RunHistory buildRunHistory() {
        List<Run> savedRuns =
                saved.runs().stream().flatMap(run -> toRun(run).stream()).toList();
        return new RunHistory(
                new PingHistory(
                        savedRuns.stream().filter(Run::isPing).toList(),
                        List.of(),
                        "",
                        0,
                        Utf16.lastChars(saved.output(), PingHistory.OUTPUT_LENGTH_MAX)),
                savedRuns.stream()
                        .filter(run -> !run.isPing() && !run.isExport())
                        .toList(),
                Optional.empty(),
                new ProcessHistory(savedRuns.stream().filter(Run::isExport).toList()),
                List.of(),
                saved.pingSettings()
                        .filter(any -> restoresFullState)
                        .map(savedSettings -> new PingSettings(
                                savedSettings.settings(),
                                savedSettings.source(),
                                savedSettings.sinceNanos(),
                                savedSettings.latestNanos())),
                entry.format().keepsRunsOfDeletedGroups() ? saved.deletion() : DeletionKind.NONE);
    }

    private List<GroupFamily> buildPushedFamilies(Group group) {
        return push.families().stream()
                .map(this::toGroupFamily)
                .map(family -> saved.hasExports() && saved.familyOrigins().isEmpty()
                        ? LogFormat12Origins.infer(group, family)
                        : family.with(saved.familyOrigins().getOrDefault(family.name(), FamilyOrigin.PUSH)))
                .toList();
    }

    private List<GroupFamily> buildRunGauges() {
        return Stream.of(PingGauges.values())
                .flatMap(gauge -> Stream.ofNullable(saved.runGauges().get(gauge.metricName()))
                        .map(value -> toGroupFamily(gauge.createGauge(push.key(), value))))
                .toList();
    }

    private GroupFamily toGroupFamily(MetricFamily family) {
        return new GroupFamily(
                family, caller.sequence(), saved.familyTimes().getOrDefault(family.name(), times.pushedAtNanos()), 0);
    }
}
