package dev.quorumgate.state.delta;

import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.WorkAllowance;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.view.EntryWorkMeter;
import dev.quorumgate.state.view.StateView;

/**
 * The rules by which one log entry is applied. Each method names one thing that a {@link LogFormat} has changed, and says what older entries do.
 * Other code of the state machine asks these methods, and compares no format numbers.
 */
public final class EntryFormat {
    /** For building a view from stored records, which nothing may refuse or pause. */
    public static final EntryFormat UNBOUNDED = new EntryFormat(LogFormat.IMPORTS, true, false);

    private static final int METRIC_NAMES_MAX = 500_000;
    private static final int METRIC_NAMES_MAX_OF_FORMAT_7 = 50_000;

    private final int number;
    private final boolean untypedFits;
    private final boolean keepsHistory;

    private EntryFormat(int number, boolean untypedFits, boolean keepsHistory) {
        this.number = number;
        this.untypedFits = untypedFits;
        this.keepsHistory = keepsHistory;
    }

    /** A new leader may give an entry a lower format than the view has. The three conditions differ in whether that turns a rule off again. */
    public static EntryFormat of(StateView view, Batch batch) {
        return new EntryFormat(
                Math.max(batch.format(), view.format()),
                batch.format() >= LogFormat.IMPORTS,
                batch.format() >= LogFormat.HISTORY || !view.history().isEmpty());
    }

    /** Whether untyped families fit counters and gauges of the same name. In older entries they contradict every other type. */
    public boolean untypedFits() {
        return untypedFits;
    }

    /** Whether the pushes of jobs are recorded, and deleted groups go to the trash. Older entries keep neither. */
    public boolean keepsHistory() {
        return keepsHistory;
    }

    /** Whether {@link EntryWorkMeter} has limits. Older entries only count their work, and keep no backlog. */
    public boolean boundsWork() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Returns the work that the size of a command permits. Format 7 refuses large requests whose work is in proportion to their size. */
    WorkAllowance workAllowance() {
        return number >= LogFormat.FITTING_KEYS ? WorkAllowance.PROPORTIONAL : WorkAllowance.OF_FORMAT_7;
    }

    /** Whether a large deletion pauses, and spares the groups that are pushed meanwhile. Older entries delete at once. */
    public boolean deletesInSteps() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Whether an import respects deletions and totals, and keeps the later failure. In older entries, only a later push prevents it, and its
     * refusal counts as a failure of the job.
     */
    public boolean tracksImports() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Whether a sum changes single series, and drops labels. Older entries copy the family, in {@code LegacySums}. */
    public boolean addsBySeries() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Whether a family has its own reading of the expiry clock. Older entries store none. */
    public boolean expiresSeries() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Whether an idempotency key counts only while a rule adds the push up. Older entries also skip a push that would replace its group. */
    public boolean keysNeedASum() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Whether the idempotency key of a push to the admin port counts. Older entries ignore it. */
    public boolean takesOperatorKeys() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /**
     * Returns how many metric names a group may have after a push with this number. Each name takes work when its group is replaced or deleted,
     * and a deletion cannot be refused. Format 7 has a lower limit, also for a single push, and older entries have none.
     */
    public int metricNamesMax(int pushed) {
        if (number >= LogFormat.FITTING_KEYS) {
            return Math.max(pushed, METRIC_NAMES_MAX);
        }
        return number >= LogFormat.BOUNDED_WORK ? METRIC_NAMES_MAX_OF_FORMAT_7 : Integer.MAX_VALUE;
    }

    /** Whether the search for duplicate series counts as work. Older entries have their own limit, in {@link LegacyDuplicateSearch}. */
    public boolean countsComparisons() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Whether the deletion of an expired group takes over its metrics in the trash. Older entries leave them with the expiry. */
    public boolean restoresExpiredGroups() {
        return number >= LogFormat.BOUNDED_WORK;
    }

    /** Returns how many pauses of a job are kept. Older entries keep fewer. */
    public PushHistory.Depth historyDepth() {
        return number >= LogFormat.BOUNDED_WORK ? PushHistory.Depth.FULL : PushHistory.Depth.OF_FORMAT_6;
    }

    /** Whether each series has all labels of its grouping key. Older entries add series of any instance to a group with {@code instance=""}. */
    public boolean fitsKeysToSeries() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether this is the first entry that {@linkplain #fitsKeysToSeries fits keys to series}, and has to repair this view. */
    public boolean repairs(StateView view) {
        return fitsKeysToSeries() && view.format() < LogFormat.FITTING_KEYS;
    }

    /** Whether an export stores its metrics in the order of their names. In older entries, a later metric can hide one that was just stored. */
    public boolean sortsExports() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a total takes histograms with other buckets. Older entries refuse them. */
    public boolean mixesBuckets() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether exports belong to processes, and a forgotten sender leaves a mark. In older entries, each export is a run. */
    public boolean knowsProcesses() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether jobs have ledgers that count their runs and judged pushes, and runs outlast their groups. Older entries keep neither. */
    public boolean keepsLedgers() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a ping with the id of an earlier run can belong to a new one. Older entries take it for a retry for longer. */
    public boolean noticesReusedRunIds() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a failed ping leaves the push time of its group as it is. In older entries, each end renews it. */
    public boolean failedPingsKeepPushTime() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a condition can name the sum or the count of a pushed histogram or summary. Older entries compare only the names of families. */
    public boolean judgesSumsAndCounts() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a rule with an interval expects its job even without groups. In older entries, only a cron schedule does. */
    public boolean expectsJobsByInterval() {
        return number >= LogFormat.FITTING_KEYS;
    }

    /** Whether a group has a pace, in which an empty POST is no run. In older entries, each push is a run. */
    public boolean keepsPace() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether the settings of a ping are stored in its group. Format 8 stores them for the whole job. */
    public boolean keepsSettingsInGroups() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether runs have the names of their hosts, and a failed process stays until its host has run again. Older entries ignore hosts. */
    public boolean keepsHosts() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a run counts once. Format 8 counts its ping, its process and its failed pushes separately. */
    public boolean countsRunsOnce() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a condition takes a counter for 0 if a process has not sent it. In older entries, it is then not met. */
    public boolean judgesUnsentCounters() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether the runs of each gone group stay until the leader drops them. Format 8 keeps a few for each job. */
    public boolean keepsAllGoneGroups() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a level can have any type and temporality. In older entries, only a gauge or a cumulative counter is one. */
    public boolean hasLevelsOfAnyType() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a process inherits values only from the one that it names as its parent. Format 8 takes the first one with its start. */
    public boolean needsProofOfAFork() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a moving start, and two processes that look alike, get a warning. Older entries have only the warnings of the proposer for these. */
    public boolean comparesExports() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether a pushed summary or histogram can share its name with exports of the other type. Older entries refuse it. */
    public boolean sharesNamesWithExports() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether an undo merges like the import of a backup, and both bring back settings. Older entries skip a group that was pushed again. */
    public boolean mergesOnUndo() {
        return number >= LogFormat.CHECKS;
    }

    /** Whether any export keeps a process in its sums of gauges. In older entries, each series has to be sent again. */
    public boolean gaugesFollowProcesses() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /** Whether summaries that were stored as histograms outlast the exports that caused it. In older entries, they block each other. */
    public boolean recognizesFormerSummaries() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /** Whether the names of host metrics match as whole words. Older entries take {@code system_processed} for {@code system_process}. */
    public boolean matchesHostMetricsByWord() {
        return number >= LogFormat.PROCESS_GAUGES;
    }

    /** Whether a recount looks for {@code sum_recent} in the rules. Older entries do not count that work. */
    public boolean supportsRecentSums() {
        return number >= LogFormat.RECENT_SUMS;
    }

    /** Returns the {@link StateView#storedFormat} after the entry. */
    public int stored() {
        return number >= LogFormat.FITTING_KEYS ? number : 0;
    }
}
