package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.DeletionKind;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.FailureHistory;
import dev.quorumgate.state.runs.JobRunCounterTable;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.Pauses;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.senders.SenderLimits;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkLimiter;
import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupTombstones;
import dev.quorumgate.state.view.History;
import dev.quorumgate.state.view.IdempotencyKeys;
import dev.quorumgate.state.view.ImportedKeys;
import dev.quorumgate.state.view.StateView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The mutable working copy of the {@link History} while a batch is applied. Not thread-safe. */
public final class HistoryDelta {
    /**
     * The work units that one entry may spend per table on evicting expired or excess rows. Later entries evict the
     * rest; until then, expired rows are treated as removed.
     */
    private static final long EVICTION_STEPS_MAX = EntryWorkLimiter.SLICE_UNITS / 8;

    private static final long KEY_STEPS = 15;
    private static final long JOB_STEPS = 10;
    private static final long TOMBSTONE_STEPS = 150;

    /**
     * The maximum number of tombstones evicted per insertion. This many small tombstones free enough space for the
     * largest.
     */
    private static final int EVICTED_TOMBSTONES_MAX = 50;

    private final StateView baseView;
    private final GroupsDelta groups;
    private final EntryWorkLimiter work;
    private final EntryFormat format;
    private final TableQuota quota;
    private final long timeNanos;
    private final TrashDelta trash;
    private final FailuresDelta failures;

    /** The jobs that may have lost their last group. */
    private final Set<String> possiblyEmptyJobs = new TreeSet<>();

    /** The history, excluding the changes to {@link #trash}. */
    private History history;

    public HistoryDelta(
            StateView baseView, GroupsDelta groups, OptionalLong trashBytesMax, TableQuota quota, long timeNanos) {
        this.baseView = baseView;
        this.history = baseView.history();
        this.groups = groups;
        this.work = groups.workMeter();
        this.timeNanos = timeNanos;
        this.format = groups.format();
        this.trash = new TrashDelta(history.trash(), groups, trashBytesMax, timeNanos, this::onGroupRemoved);
        this.failures = new FailuresDelta(this, groups, timeNanos);
        this.quota = quota;
        evictOldestRows();
    }

    private void evictOldestRows() {
        trash.evictOldest(quota.trashBytes(), EVICTION_STEPS_MAX);
        while (history.idempotencyKeys().needsEviction(timeNanos, quota.keys())
                && !work.hasUsedUnits(2 * EVICTION_STEPS_MAX)) {
            work.spend(KEY_STEPS, 0);
            history = history.with(evictOneKey(history.idempotencyKeys()));
        }
        while (failures.isOverQuota() && !work.hasUsedUnits(2 * EVICTION_STEPS_MAX)) {
            failures.evictOne();
        }
        long senderBytesMax = format.remembersEachWriter() ? quota.senderBytesMax() : quota.senderBytes();
        while ((history.senders().bytes() > senderBytesMax || canUncrowdSenders())
                && !work.hasUsedUnits(3 * EVICTION_STEPS_MAX)) {
            work.spend(JobSenderTable.estimateEvictionCost(history.senders()), 0);
            Optional<Senders> smaller = evictOneSender(history.senders(), Long.MAX_VALUE);
            if (smaller.isEmpty()) {
                return;
            }
            history = history.with(smaller.get());
        }
    }

    private IdempotencyKeys evictOneKey(IdempotencyKeys keys) {
        return format.sharesTablesAmongJobs() ? keys.evictOne(timeNanos) : keys.withoutOldest();
    }

    private boolean canUncrowdSenders() {
        return format.sharesTablesAmongJobs()
                && quota.senderLimits(Long.MAX_VALUE, timeNanos).isCrowdedBySilent(history.senders());
    }

    /** Returns the senders after the next eviction, or empty if none is due. See {@link TableQuota#senderLimits}. */
    Optional<Senders> evictOneSender(Senders senders, long flagBytes) {
        SenderLimits limits = quota.senderLimits(flagBytes, timeNanos);
        if (format.sharesTablesAmongJobs() && limits.isCrowdedBySilent(senders)) {
            return Optional.of(senders.withoutFirstSilent());
        }
        if (format.remembersEachWriter()) {
            return limits.evictOne(senders);
        }
        return senders.bytes() > limits.reservedBytes()
                ? Optional.of(senders.evictOldest(timeNanos, format.supportsProcessTracking()))
                : Optional.empty();
    }

    EntryFormat format() {
        return format;
    }

    public TableQuota quota() {
        return quota;
    }

    public TrashDelta trash() {
        return trash;
    }

    public FailuresDelta failures() {
        return failures;
    }

    FailureHistory failureHistory() {
        return history.failures();
    }

    void setFailureHistory(FailureHistory next) {
        history = history.with(next);
    }

    public Pauses pauses() {
        return history.pauses();
    }

    public void setPauses(Pauses next) {
        history = history.with(next);
    }

    public History savepoint() {
        return history.with(trash.snapshot());
    }

    public void rollBackTo(History savepoint) {
        history = savepoint;
        trash.rollBackTo(savepoint.trash());
    }

    /** Records in the job's push history that a push or a ping ended a run of the group. */
    public void recordRun(GroupingKey key) {
        if (!format.supportsHistoryAndTrash()) {
            return;
        }
        String job = key.job();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(timeNanos);
        PushHistory old = history.jobs().get(job);
        if (old == null || old.lastPushSeconds() < seconds) {
            work.spendExempt(JOB_STEPS, 0);
            boolean isKnownGroup = baseView.byKey().get(key) != null || trash.findGroup(key) != null;

            history = history.withJob(
                    job,
                    old == null ? PushHistory.of(seconds) : old.with(seconds, isKnownGroup, format.historyDepth()));
        }
    }

    /** Records a ping to a stored group. This clears the record of a refused ping, but not of a refused push. */
    public void recordPing(GroupingKey key, boolean isEnd) {
        RefusedGroups.Entry earlier = history.refusedGroups().byKey().get(key);
        if (earlier != null && earlier.refusal().kind() == Run.Kind.PING_REFUSED) {
            clearRefusal(key);
        }
        removeTombstone(key);
        if (isEnd) {
            recordRun(key);
        }
    }

    /** Records a refused push to a group that does not exist. */
    public void recordRefusal(RefusedGroups.Entry entry) {
        history = history.with(history.refusedGroups().addAndEvict(entry));
    }

    public void clearRefusal(GroupingKey key) {
        if (!history.refusedGroups().byKey().isEmpty()) {
            history = history.with(history.refusedGroups().without(key));
        }
    }

    /**
     * Clears everything except the rules that lets a job exist without groups: refused pushes, group tombstones and run
     * counters. Also ends all pauses.
     */
    public void wipe() {
        work.spendExempt(history.runCounters().byJob().size(), 0);
        history.runCounters()
                .byJob()
                .forEachEntry(
                        (job, counters) -> counters.jobWideSettings().ifPresent(any -> possiblyEmptyJobs.add(job)));
        history.tombstones().byKey().forEachEntry((key, group) -> onTombstoneRemoved(group));
        history = history.with(RefusedGroups.EMPTY)
                .with(GroupTombstones.EMPTY)
                .with(JobRunCounterTable.EMPTY)
                .with(Pauses.EMPTY);
    }

    public JobRunCounterTable runCounters() {
        return history.runCounters();
    }

    /** Updates a job's run counters, if the log format supports them. */
    public void updateRunCounters(String job, UnaryOperator<JobRunCounters> change) {
        if (format.supportsRunCounters()) {
            JobRunCounters old = history.runCounters().forJob(job);
            work.spendExempt(JOB_STEPS + old.pendingRuns().size() / 2, job.length());
            history = history.with(history.runCounters().with(job, change.apply(old.advanceTo(timeNanos))));
        }
    }

    /** Keeps the runs of an expired or deleted group in a tombstone. Format 8 does so only for some groups. */
    public void addTombstone(Group group) {
        GroupingKey key = group.key();
        if (format.keepsAllGroupTombstones()) {
            work.spendExempt(TOMBSTONE_STEPS, 4 * group.runs().bytes());
            RunIntervals intervals = group.lastRunNanos() == 0 ? runIntervalsOf(group) : group.runIntervals();
            history = history.with(history.tombstones()
                    .withRunsOf(group.toBuilder()
                            .runs(runsOf(group))
                            .runIntervals(intervals)
                            .build()));
            for (int i = 0; i < EVICTED_TOMBSTONES_MAX; i++) {
                Group excess = history.tombstones().nextToEvict(quota.trashBytes() / 2);
                if (excess == null) {
                    return;
                }
                work.spendExempt(TOMBSTONE_STEPS, 0);
                removeTombstone(excess.key());
            }
        } else if (format.supportsRunCounters()
                && (!group.runs().isEmpty()
                        || history.runCounters().byJob().get(key.job()) != null
                        || groups.rules()
                                .document()
                                .findSetting(key, Rule::schedule, groups.matcher())
                                .isPresent())) {
            work.spendExempt(TOMBSTONE_STEPS, 4 * group.runs().bytes());
            history = history.with(LogFormat8GroupTombstones.addAndEvict(history.tombstones(), group));
        }
    }

    public GroupTombstones tombstones() {
        return history.tombstones();
    }

    public @Nullable Group findTombstone(GroupingKey key) {
        return history.tombstones().byKey().isEmpty()
                ? null
                : history.tombstones().byKey().get(key);
    }

    public RefusedGroups refusals() {
        return history.refusedGroups();
    }

    /**
     * Returns a group's run history, falling back to its tombstone. Of a deletion that cleared the failures, only the
     * ping settings survive, and of a deletion by selector, only the runs.
     */
    public RunHistory runsOf(Group group) {
        Group tombstone = findTombstone(group.key());
        if (tombstone == null || group.runs().pingSettings().isPresent()) {
            return group.runs();
        }
        RunHistory runs = tombstone.retainsFailures() && group.runs().isEmpty()
                ? tombstone.runs().with(DeletionKind.NONE)
                : group.runs();
        return runs.with(tombstone.runs().pingSettings().filter(any -> !tombstone.isDeletedBySelector()));
    }

    /** Returns a group's run intervals, falling back to its tombstone. */
    public RunIntervals runIntervalsOf(Group group) {
        if (!format.supportsRunIntervals()) {
            return RunIntervals.NONE;
        }
        RunIntervals intervals = group.effectiveRunIntervals();
        Group tombstone = intervals.isEmpty() ? findTombstone(group.key()) : null;
        return tombstone == null ? intervals : tombstone.effectiveRunIntervals();
    }

    public void removeTombstone(GroupingKey key) {
        Group tombstone = findTombstone(key);
        if (tombstone != null) {
            onTombstoneRemoved(tombstone);
            history = history.with(history.tombstones().without(key));
        }
    }

    private void onTombstoneRemoved(Group tombstone) {
        failures.onPossiblyGone(tombstone.key());
        if (tombstone.runs().pingSettings().isPresent() || keepsJobHistory(tombstone)) {
            onGroupRemoved(tombstone.key());
        }
    }

    /** Returns whether a group tombstone expects another run, or has a failure that only its job's next run clears. */
    private boolean keepsJobHistory(Group tombstone) {
        return (tombstone.runs().settings().expectsRuns() && !tombstone.isDeletedBySelector())
                || (format.keepsRunsOfDeletedGroups()
                        && tombstone.retainsFailures()
                        && tombstone.runs().isFailedOrUnfinished());
    }

    /** Returns the job's group tombstones that the client has permission to delete. */
    public List<Group> findDeletableTombstones(String job, Permissions permissions) {
        List<Group> deletable = new ArrayList<>();
        for (Group tombstone : history.tombstones().tombstonesForJob(job)) {
            work.spendExempt(JOB_STEPS, 0);
            if (permissions.isAllowed(Permission.DELETE, tombstone.key())) {
                deletable.add(tombstone);
            }
        }
        return deletable;
    }

    /** Returns the time of a job's first run in Unix nanoseconds, or 0 if it has never run. */
    public long firstRunNanos(String job) {
        PushHistory pushes = history.jobs().get(job);
        return pushes == null ? 0 : TimeUnit.SECONDS.toNanos(pushes.firstPushSeconds());
    }

    /** Returns the time of a job's last run in Unix nanoseconds, or 0 if it has never run. */
    public long lastRunNanos(String job) {
        PushHistory pushes = history.jobs().get(job);
        return pushes == null ? 0 : TimeUnit.SECONDS.toNanos(pushes.lastPushSeconds());
    }

    private boolean isExpected(String job, Rules rules) {
        return rules.findRulesNaming(job)
                .anyMatch(rule -> (format.expectsListedJobs()
                                || rule.selector().exactJobName().isPresent())
                        && (format.expectsJobsByInterval()
                                || rule.schedule().orElseThrow().hasCron()));
    }

    /**
     * Records that an import included the group, so that the group's deletions are tracked from now on.
     *
     * @param sequence the sequence number to store as {@link ImportedKeys.Entry#sequence}
     */
    public void recordImport(GroupingKey key, long sequence) {
        recordImport(key, sequence, findImportRecord(key).version());
    }

    /** Records an import that copied the given version of the source's group. */
    public void recordImport(GroupingKey key, long sequence, ImportedKeys.SourceVersion version) {
        recordImport(key, new ImportedKeys.Entry(deletedAtNanos(key), sequence, version));
    }

    private void recordImport(GroupingKey key, ImportedKeys.Entry entry) {
        work.spendExempt(JOB_STEPS, 0);
        history = history.with(history.imports().with(key.hash64(), entry));
    }

    public ImportedKeys.Entry findImportRecord(GroupingKey key) {
        return Objects.requireNonNullElse(history.imports().byKeyHash().get(key.hash64()), ImportedKeys.Entry.NONE);
    }

    /** Returns when a group was last deleted or expired, or 0 if unknown. */
    public long deletedAtNanos(GroupingKey key) {
        DeletedGroup deleted = trash.findGroup(key);
        return Math.max(
                deleted == null ? 0 : deleted.deletedAtNanos(),
                findImportRecord(key).deletedAtNanos());
    }

    /** Records the deletion or expiry time of an imported group, and clears the group's refused push. */
    public void recordDeletion(GroupingKey key) {
        failures.onPossiblyGone(key);
        if (history.imports().byKeyHash().get(key.hash64()) != null) {
            ImportedKeys.Entry record = findImportRecord(key);
            ImportedKeys.SourceVersion version =
                    format.rejectsImportsThatLoseCounts() ? ImportedKeys.SourceVersion.DELETED : record.version();
            recordImport(key, new ImportedKeys.Entry(timeNanos, record.sequence(), version));
        }
        clearRefusal(key);
    }

    /**
     * Schedules a check of whether the group's job still exists, because the group was removed and may not be in the
     * trash.
     */
    public void onGroupRemoved(GroupingKey key) {
        possiblyEmptyJobs.add(key.job());
        failures.onPossiblyGone(key);
    }

    /** Returns the accepted request with the given idempotency key, or empty if the key is unknown or expired. */
    public Optional<IdempotencyKeys.AcceptedRequest> findIdempotencyKey(UUID id) {
        return Optional.ofNullable(history.idempotencyKeys().byId().get(id)).filter(use -> !use.isExpired(timeNanos));
    }

    public void recordIdempotencyKey(IdempotencyKeys.AcceptedRequest use) {
        work.spendExempt(2 * KEY_STEPS, 0);
        IdempotencyKeys keys = history.idempotencyKeys().with(use);
        history = history.with(keys.needsEviction(timeNanos, quota.keys()) ? evictOneKey(keys) : keys);
    }

    public Senders senders() {
        return history.senders();
    }

    void setSenders(Senders next) {
        history = history.with(next);
    }

    public AppliedBatches appliedBatches() {
        return history.batches();
    }

    public void recordAppliedBatch(Batch.Origin origin, List<Outcome> outcomes, long sequence) {
        history = history.with(history.batches().with(origin, outcomes, sequence));
    }

    /** Drops the history of jobs that no longer exist, and returns the history after the batch. */
    public History finish() {
        failures.finish();
        history = savepoint();
        if (groups.rules().version() != baseView.rules().version()) {
            Rules oldRules = baseView.rules().document();
            oldRules.expectedJobs().stream()
                    .filter(job -> isExpected(job, oldRules))
                    .forEach(possiblyEmptyJobs::add);
        }
        for (String job : possiblyEmptyJobs) {
            if (!isExpected(job, groups.rules().document())
                    && !history.runCounters().forJob(job).settings().expectsRuns()
                    && !StateView.hasJob(groups.byKey(), job)
                    && !history.trash().hasJob(job)
                    && history.tombstones().tombstonesForJob(job).stream().noneMatch(this::keepsJobHistory)) {
                history = history.withoutJob(job).with(history.runCounters().with(job, JobRunCounters.EMPTY));
            }
        }
        return history;
    }
}
