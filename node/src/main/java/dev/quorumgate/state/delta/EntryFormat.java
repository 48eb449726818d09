package dev.quorumgate.state.delta;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.WorkAllowance;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.StateView;

/**
 * The version gates for applying one log entry. Each method names one behavior that a {@link LogFormat} changed, and
 * documents how older entries behave. The rest of the state machine calls these methods instead of comparing format
 * numbers.
 */
public final class EntryFormat {
    /**
     * The format for building a view from stored records. It has no work limits, because loading must never be rejected
     * or paused.
     */
    public static final EntryFormat UNBOUNDED = new EntryFormat(LogFormat.IMPORTS, true, false);

    private static final int METRIC_NAMES_MAX = 500_000;
    private static final int METRIC_NAMES_MAX_OF_FORMAT_7 = 50_000;

    private final int number;
    private final boolean isUntypedCompatible;
    private final boolean supportsHistoryAndTrash;

    private EntryFormat(int number, boolean isUntypedCompatible, boolean supportsHistoryAndTrash) {
        this.number = number;
        this.isUntypedCompatible = isUntypedCompatible;
        this.supportsHistoryAndTrash = supportsHistoryAndTrash;
    }

    /**
     * Returns the format for applying a batch to a view. A new leader may write an entry in a lower format than the
     * view's; the three arguments below differ in whether that disables a feature again.
     */
    public static EntryFormat of(StateView view, Batch batch) {
        return new EntryFormat(
                Math.max(batch.format(), view.logFormat()),
                batch.format() >= LogFormat.IMPORTS,
                batch.format() >= LogFormat.HISTORY || !view.history().isEmpty());
    }

    /**
     * Returns whether untyped families are compatible with counters and gauges of the same name. In older entries, they
     * conflict with every other type.
     */
    public boolean isUntypedCompatible() {
        return isUntypedCompatible;
    }

    /**
     * Returns whether each job's push history is recorded, and deleted groups go to the trash. Older entries do
     * neither.
     */
    public boolean supportsHistoryAndTrash() {
        return supportsHistoryAndTrash;
    }

    /**
     * Returns whether {@link EntryWorkLimiter} enforces limits. Older entries only count their work, and keep no
     * backlog.
     */
    public boolean enforcesWorkLimits() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns the extra work that a command is allowed for its size. Format 7 rejects large requests even if their work
     * is proportional to their size.
     */
    WorkAllowance workAllowance() {
        return number >= LogFormat.FITTING_KEYS ? WorkAllowance.PROPORTIONAL : WorkAllowance.OF_FORMAT_7;
    }

    /**
     * Returns whether a large deletion spans several entries, and skips the groups that are pushed in the meantime.
     * Older entries delete everything at once.
     */
    public boolean supportsMultiEntryDeletion() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether a group records the sequence number of its last push. Older entries record 0.
     */
    public boolean recordsPushSequence() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether a wipe also removes the history that lets a job exist without groups. Older entries keep it.
     */
    public boolean removesHistoryOnWipe() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether an import respects deletions and totals, and keeps the more recent failure. In older entries,
     * only a later push prevents an import, and a rejected import counts as a job failure.
     */
    public boolean tracksImports() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether aggregation updates individual series and can drop labels. Older entries copy the whole family,
     * in {@code LegacySums}.
     */
    public boolean aggregatesPerSeries() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Returns whether each family stores its own expiry clock reading. Older entries store none. */
    public boolean supportsSeriesExpiry() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether an idempotency key applies only while a rule aggregates the push. Older entries also deduplicate
     * a push that would replace its group.
     */
    public boolean dedupesOnlyAggregatedPushes() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Returns whether the idempotency key of a push to the admin port is honored. Older entries ignore it. */
    public boolean supportsAdminIdempotencyKeys() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns how many metric names a group may have after a push with the given number of names. Each name costs work
     * when its group is replaced or deleted, and a deletion cannot be rejected. Format 7 has a lower limit, which also
     * applies to a single push. Older entries have no limit.
     */
    public int metricNamesMax(int pushedNames) {
        if (number >= LogFormat.FITTING_KEYS) {
            return Math.max(pushedNames, METRIC_NAMES_MAX);
        }
        return number >= LogFormat.BOUNDED_WORK ? METRIC_NAMES_MAX_OF_FORMAT_7 : Integer.MAX_VALUE;
    }

    /**
     * Returns whether the search for duplicate series counts toward the entry's work limit. Older entries have a
     * separate limit, in {@link LegacyDuplicateSearch}.
     */
    public boolean metersDuplicateSearch() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns whether deleting an expired group moves its metrics in the trash to the new deletion, so that an undo
     * restores them. In older entries, the metrics stay with the expiry.
     */
    public boolean restoresExpiredGroups() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Returns how many push intervals are kept per job. Older entries keep fewer. */
    public PushHistory.Retention historyDepth() {
        return number >= LogFormat.BOUNDED_WORK ? PushHistory.Retention.FULL : PushHistory.Retention.OF_FORMAT_6;
    }

    /**
     * Returns whether every series must carry all labels of its grouping key. Older entries add series of any instance
     * to a group with {@code instance=""}.
     */
    public boolean enforcesGroupingLabels() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether the view's grouping keys must be repaired, because this is the first entry that requires every
     * series to carry its grouping labels.
     */
    public boolean needsKeyRepair(StateView view) {
        return enforcesGroupingLabels() && view.logFormat() < LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether each family records its origin, so that a push neither removes nor overwrites exported totals. In
     * older entries, a PUT replaces the whole group.
     */
    public boolean recordsFamilyOrigins() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether the origins of the view's families must be inferred, because no earlier entry recorded them. */
    public boolean needsFamilyOrigins(StateView view) {
        return recordsFamilyOrigins() && view.logFormat() < LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether an export's metrics are stored in name order. In older entries, a metric can hide another that
     * the same export has just stored.
     */
    public boolean sortsExportedMetrics() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Returns whether a total accepts histograms with different bucket bounds. Older entries reject them. */
    public boolean supportsBucketChanges() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether exports are attributed to processes, and an evicted sender leaves a tombstone. In older entries,
     * each export is a run.
     */
    public boolean supportsProcessTracking() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether jobs have counters for their runs and evaluated pushes, and runs outlive their groups. Older
     * entries support neither.
     */
    public boolean supportsRunCounters() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether a ping's job settings and their errors are stored. Older entries ignore both.
     */
    public boolean supportsPingSettings() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether a ping that reuses an earlier run's ID can belong to a new run. Older entries treat it as a retry
     * for longer.
     */
    public boolean detectsReusedRunIds() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether a failure ping leaves its group's push time unchanged. In older entries, every ping that ends a
     * run updates the push time.
     */
    public boolean failedPingsKeepPushTime() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether a failure condition can refer to the sum or count of a pushed histogram or summary. Older entries
     * compare only family names.
     */
    public boolean supportsSumCountConditions() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether a rule with an interval expects its job to run even if the job has no groups. In older entries,
     * only a cron schedule does.
     */
    public boolean expectsJobsByInterval() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /**
     * Returns whether each group tracks its run intervals, for which an empty POST is not a run. In older entries,
     * every push is a run.
     */
    public boolean supportsRunIntervals() {
        return number >= LogFormat.CHECKS;
    }

    /** Returns whether ping settings are stored per group. Format 8 stores them per job. */
    public boolean supportsGroupPingSettings() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether runs record their host names, and a failed process is kept until its host runs again. Older
     * entries ignore hosts.
     */
    public boolean supportsRunHosts() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether each run is counted only once. Format 8 counts a run's ping, process and failed pushes
     * separately.
     */
    public boolean countsRunsOnce() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a failure condition treats a counter that a process has not sent as 0. In older entries, the
     * condition is then not met.
     */
    public boolean treatsUnsentCountersAsZero() {
        return number >= LogFormat.CHECKS;
    }

    /** Returns whether every group tombstone is kept until the leader prunes it. Format 8 keeps only a few per job. */
    public boolean keepsAllGroupTombstones() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a last-value metric can have any type and temporality. Older entries allow only gauges and
     * cumulative counters.
     */
    public boolean supportsLastValueOfAnyType() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a process inherits values only from the process that it names as its parent. Format 8 uses the
     * first process with the same start time.
     */
    public boolean requiresParentPidForFork() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether exports are compared with earlier exports, to warn about shifting start times and
     * indistinguishable processes. For these cases, older entries have only the receiving node's warnings.
     */
    public boolean detectsAmbiguousExports() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a pushed summary can share its name with an exported histogram, and vice versa. Older entries
     * reject the push.
     */
    public boolean reconcilesDistributionTypes() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether only a pushed summary without quantiles is converted to the type of an export. Older entries also
     * drop quantiles, or convert other groups' totals.
     */
    public boolean convertsOnlyWithoutLoss() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether undoing a deletion merges groups as a backup import does. Older entries skip a group that was
     * pushed again.
     */
    public boolean mergesOnUndo() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether the trash keeps the tombstones and job settings that a deletion or a wipe removes. Older entries
     * discard them.
     */
    public boolean movesChecksToTrash() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether an expired group forgets its recent pushers. Older entries keep them.
     */
    public boolean clearsPushersOnExpiry() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a gauge is marked as a total of exported deltas, so that a restore adds to it. Older entries
     * merge it as its rule says.
     */
    public boolean tracksTotalsOfDeltas() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a restore also brings back tombstones, ping settings, run hosts and run intervals. Older entries
     * restore only the runs of a stored group.
     */
    public boolean restoresFullRunState() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether a restored summary or histogram is converted to the type that its total has now. Older entries
     * skip it.
     */
    public boolean convertsRestoredDistributions() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether imported series are removed from deleted groups in the trash, so that an undo does not add them
     * again. Older entries look only at deletions of series.
     */
    public boolean removesImportsFromDeletedGroups() {
        return number >= LogFormat.CHECKS;
    }

    /**
     * Returns whether any export renews all of a process's contributions to gauge sums. In older entries, each series
     * must be resent.
     */
    public boolean supportsProcessGauges() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /**
     * Returns whether summaries stored as histograms are still recognized once the exports that caused the conversion
     * are gone. In older entries, the converted groups block each other's pushes.
     */
    public boolean detectsConvertedSummaries() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /**
     * Returns whether host metric names are matched by whole words. In older entries, {@code system_process} also
     * matches {@code system_processed}.
     */
    public boolean matchesHostMetricsByWord() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /**
     * Returns whether recomputing a gauge sum checks the rules for {@code sum_recent}. Older entries do not count that
     * work.
     */
    public boolean supportsRecentSums() {
        return number >= LogFormat.RECENT_SUMS;
    }

    /**
     * Returns whether the run counters ignore a start ping that arrives after its end ping. Older entries count an
     * unfinished run.
     */
    public boolean ignoresLateStarts() {
        return number >= LogFormat.CORRECTED_COUNTS;
    }

    /** Returns whether the run counters learn their time limit from successful runs. Older entries use all runs. */
    public boolean learnsLimitFromSuccesses() {
        return number >= LogFormat.CORRECTED_COUNTS;
    }

    /**
     * Returns whether a ping's other settings are stored if its run labels are not permitted. Older entries store none.
     */
    public boolean keepsPermittedSettings() {
        return number >= LogFormat.CORRECTED_COUNTS;
    }

    /** Returns whether a gauge sum that has lost contributions to eviction causes a warning. */
    public boolean warnsOfIncompleteSums() {
        return number >= LogFormat.CORRECTED_COUNTS;
    }

    /**
     * Returns whether an undo adds up the untyped parts of a summary or histogram, as a push does. Older entries keep
     * the newer value.
     */
    public boolean restoresUntypedDistributions() {
        return number >= LogFormat.CORRECTED_COUNTS;
    }

    /**
     * Returns whether a deleted group keeps its runs and failures. In older entries, a deletion clears the failures,
     * and a recreated group starts without runs.
     */
    public boolean keepsRunsOfDeletedGroups() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether the trash keeps each deletion of totals. In older entries, a group's next deletion discards them.
     */
    public boolean keepsEachDeletionOfTotals() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether an import is rejected if it would lose counts. Older entries keep only the later of the imported
     * and the local totals.
     */
    public boolean rejectsImportsThatLoseCounts() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether a ping's unreadable result and invalid schedule are stored. Older entries ignore both. */
    public boolean recordsPingMistakes() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether logged output belongs to one run ID. Older entries join the output of overlapping runs. */
    public boolean separatesOutputByRun() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether an OTLP process's run records when its values last changed. */
    public boolean recordsProcessProgress() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether exports are added up by {@code ProcessTotals}, and senders that keep exporting are never evicted.
     * Older entries use {@code LogFormat12Totals}, and evict the oldest senders.
     */
    public boolean remembersEachWriter() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether the work for rules depends only on those that can match a group, and a change counts only the
     * groups of new limits. Older entries test and count everything.
     */
    public boolean indexesRules() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether a schedule for {@code job=~"a|b"} expects both jobs. Older entries need an exact name. */
    public boolean expectsListedJobs() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether a grant can name the clients without credentials. In older entries, that name is a user's. */
    public boolean supportsAnonymousGrants() {
        return number >= LogFormat.LASTING_RUNS;
    }

    /** Returns whether {@code each_group} makes a group record its push times. */
    public boolean recordsGroupPushTimes() {
        return number < LogFormat.LASTING_RUNS;
    }

    /**
     * Returns whether senders and idempotency keys are attributed to their jobs, so that a full table affects the
     * largest jobs. In older entries, it rejects all new processes, lets known ones grow, and evicts the oldest key.
     */
    public boolean sharesTablesAmongJobs() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /**
     * Returns whether every batch is recorded, so that its retry is recognized after a restart. Older entries record batches only while a
     * rule aggregates.
     */
    public boolean recordsAllBatches() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /** Returns a reason as this format stores it. Older entries store only its text. */
    public Reason toStored(Reason reason) {
        return number >= LogFormat.FAIR_SHARES ? reason : reason.untyped();
    }

    public Group.Failure toStored(Group.Failure failure) {
        return new Group.Failure(failure.timeNanos(), toStored(failure.reason()), failure.source());
    }

    /**
     * Returns whether a process with a reusable identity replaces its predecessor in an up-down counter at once, and
     * counts beside a concurrent one. Older entries do only one or the other, depending on the kind of identity.
     */
    public boolean tracksWriterRestarts() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /**
     * Returns whether a timestamp from a fast clock is corrected before it is compared with one from a correct clock.
     * In older entries, it hides the values of the next five minutes.
     */
    public boolean correctsFastClocks() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /**
     * Returns whether an import from a backup brings the last values of OTLP processes, and rejects totals that would
     * become wrong. Older entries import only the totals.
     */
    public boolean protectsImportedTotals() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /** Returns whether each group's latest failures are kept. Older entries keep only its latest runs. */
    public boolean keepsFailureHistory() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /** Returns whether the job settings in a push's URL are stored. Older entries ignore them. */
    public boolean storesPushSettings() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /**
     * Returns whether a rejection names a rule by its file, and escapes its selector. Older entries give its number.
     */
    public boolean namesRulesByFile() {
        return number >= LogFormat.FAIR_SHARES;
    }

    /** Returns the value of {@link StateView#storedFormat} after the entry is applied. */
    public int storedFormat() {
        return number >= LogFormat.FITTING_KEYS ? number : 0;
    }
}
