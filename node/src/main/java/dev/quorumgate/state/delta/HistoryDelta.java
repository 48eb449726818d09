package dev.quorumgate.state.delta;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.command.Batch;
import dev.quorumgate.state.command.Outcome;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.rules.Permission;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rule;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.JobRunCounterTable;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.runs.Run;
import dev.quorumgate.state.runs.RunHistory;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.senders.Senders;
import dev.quorumgate.state.view.AppliedBatches;
import dev.quorumgate.state.view.DeletedGroup;
import dev.quorumgate.state.view.EntryWorkMeter;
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
    private static final long AGED_STEPS_MAX = EntryWorkMeter.SLICE_STEPS / 8;

    private static final long KEY_STEPS = 15;
    private static final long JOB_STEPS = 10;
    private static final long GONE_STEPS = 150;

    /**
     * The maximum number of tombstones evicted per insertion. This many small tombstones free enough space for the
     * largest.
     */
    private static final int GONE_DROPPED_MAX = 50;

    private final StateView before;
    private final GroupsDelta groups;
    private final EntryWorkMeter work;
    private final EntryFormat format;
    private final TableQuota quota;
    private final long timeNanos;
    private final TrashDelta trash;

    /** The jobs that may have lost their last group. */
    private final Set<String> shrunkJobs = new TreeSet<>();

    /** The history, excluding the changes to {@link #trash}. */
    private History history;

    public HistoryDelta(
            StateView before, GroupsDelta groups, OptionalLong trashBytesMax, TableQuota quota, long timeNanos) {
        this.before = before;
        this.history = before.history();
        this.groups = groups;
        this.work = groups.work();
        this.timeNanos = timeNanos;
        this.format = groups.format();
        this.trash = new TrashDelta(history.trash(), groups, trashBytesMax, timeNanos, this::removed);
        this.quota = quota;
        forgetOldest();
    }

    private void forgetOldest() {
        trash.dropOldest(quota.trashBytes(), AGED_STEPS_MAX);
        while (history.keys().hasExcess(timeNanos, quota.keys()) && !work.hasUsed(2 * AGED_STEPS_MAX)) {
            work.spend(KEY_STEPS, 0);
            history = history.with(history.keys().withoutOldest());
        }
        while (history.senders().bytes() > quota.senderBytes() && !work.hasUsed(3 * AGED_STEPS_MAX)) {
            work.spend(SendersDelta.stepsToForgetOne(history.senders()), 0);
            history = history.with(withoutOne(history.senders()));
        }
    }

    Senders withoutOne(Senders senders) {
        return senders.withoutOne(timeNanos, format.knowsProcesses());
    }

    TableQuota quota() {
        return quota;
    }

    public TrashDelta trash() {
        return trash;
    }

    public History savepoint() {
        return history.with(trash.current());
    }

    public void restore(History savepoint) {
        history = savepoint;
        trash.restore(savepoint.trash());
    }

    /** Records in the job's push history that a push or a ping ended a run of the group. */
    public void ran(GroupingKey key) {
        if (!format.keepsHistory()) {
            return;
        }
        String job = key.job();
        long seconds = TimeUnit.NANOSECONDS.toSeconds(timeNanos);
        PushHistory old = history.jobs().get(job);
        if (old == null || old.last() < seconds) {
            work.spendExcused(JOB_STEPS, 0);
            boolean isRepeat = before.byKey().get(key) != null || trash.group(key) != null;

            history = history.withJob(
                    job, old == null ? PushHistory.of(seconds) : old.with(seconds, isRepeat, format.historyDepth()));
        }
    }

    /** Records a ping to a stored group. This clears the record of a refused ping, but not of a refused push. */
    public void pinged(GroupingKey key, boolean isEnd) {
        RefusedGroups.Entry earlier = history.refused().byKey().get(key);
        if (earlier != null && earlier.refusal().kind() == Run.Kind.PING_REFUSED) {
            forgetRefusal(key);
        }
        forgetGone(key);
        if (isEnd) {
            ran(key);
        }
    }

    /** Records a refused push to a group that does not exist. */
    public void refused(RefusedGroups.Entry entry) {
        history = history.with(history.refused().admitting(entry));
    }

    public void forgetRefusal(GroupingKey key) {
        if (!history.refused().byKey().isEmpty()) {
            history = history.with(history.refused().without(key));
        }
    }

    /**
     * Clears everything except the rules that lets a job exist without groups: refused pushes, group tombstones and run
     * counters.
     */
    public void wipe() {
        work.spendExcused(history.ledgers().byJob().size(), 0);
        history.ledgers()
                .byJob()
                .forEachEntry((job, ledger) -> ledger.description().ifPresent(any -> shrunkJobs.add(job)));
        history.gone().byKey().forEachEntry((key, group) -> noteEndOfSchedule(group));
        history = history.with(RefusedGroups.EMPTY).with(GroupTombstones.EMPTY).with(JobRunCounterTable.EMPTY);
    }

    public JobRunCounterTable ledgers() {
        return history.ledgers();
    }

    /** Updates a job's run counters, if the log format supports them. */
    public void changeLedger(String job, UnaryOperator<JobRunCounters> change) {
        if (format.keepsLedgers()) {
            JobRunCounters old = history.ledgers().of(job);
            work.spendExcused(JOB_STEPS + old.open().size() / 2, job.length());
            history = history.with(history.ledgers().with(job, change.apply(old.at(timeNanos))));
        }
    }

    /** Keeps the runs of an expired or deleted group in a tombstone. Format 8 does so only for some groups. */
    public void keepRuns(Group group) {
        GroupingKey key = group.key();
        if (format.keepsAllGoneGroups()) {
            work.spendExcused(GONE_STEPS, 4 * group.runs().bytes());
            RunIntervals pace = group.lastRunNanos() == 0 ? paceOf(group) : group.pace();
            history = history.with(history.gone()
                    .withRunsOf(group.toBuilder().runs(runsOf(group)).pace(pace).build()));
            for (int i = 0; i < GONE_DROPPED_MAX; i++) {
                Group excess = history.gone().excess(quota.trashBytes() / 2);
                if (excess == null) {
                    return;
                }
                work.spendExcused(GONE_STEPS, 0);
                forgetGone(excess.key());
            }
        } else if (format.keepsLedgers()
                && (!group.runs().isEmpty()
                        || history.ledgers().byJob().get(key.job()) != null
                        || groups.rules()
                                .document()
                                .first(key, Rule::timing, groups.matching())
                                .isPresent())) {
            work.spendExcused(GONE_STEPS, 4 * group.runs().bytes());
            history = history.with(Format8GroupTombstones.admitting(history.gone(), group));
        }
    }

    public GroupTombstones gone() {
        return history.gone();
    }

    public @Nullable Group gone(GroupingKey key) {
        return history.gone().byKey().isEmpty() ? null : history.gone().byKey().get(key);
    }

    public RefusedGroups refusals() {
        return history.refused();
    }

    /**
     * Returns a group's run history, falling back to its tombstone if the group had expired. Ping settings also survive
     * a deletion.
     */
    public RunHistory runsOf(Group group) {
        Group gone = gone(group.key());
        if (gone == null || group.runs().stated().isPresent()) {
            return group.runs();
        }
        return gone.isExpired() && group.runs().isEmpty()
                ? gone.runs()
                : group.runs().with(gone.runs().stated());
    }

    /** Returns a group's run intervals, falling back to its tombstone. */
    public RunIntervals paceOf(Group group) {
        if (!format.keepsPace()) {
            return RunIntervals.NONE;
        }
        RunIntervals own = group.paceSoFar();
        Group gone = own.isEmpty() ? gone(group.key()) : null;
        return gone == null ? own : gone.paceSoFar();
    }

    public void forgetGone(GroupingKey key) {
        Group gone = gone(key);
        if (gone != null) {
            noteEndOfSchedule(gone);
            history = history.with(history.gone().without(key));
        }
    }

    private void noteEndOfSchedule(Group gone) {
        if (gone.runs().stated().isPresent()) {
            removed(gone.key());
        }
    }

    /** Returns the job's group tombstones that the client has permission to delete. */
    public List<Group> deletableGone(String job, Permissions client) {
        List<Group> deletable = new ArrayList<>();
        for (Group gone : history.gone().ofJob(job)) {
            work.spendExcused(JOB_STEPS, 0);
            if (client.may(Permission.DELETE, gone.key())) {
                deletable.add(gone);
            }
        }
        return deletable;
    }

    /** Returns the time of a job's last run in Unix nanoseconds, or 0 if it has never run. */
    public long lastRunOf(String job) {
        PushHistory pushes = history.jobs().get(job);
        return pushes == null ? 0 : TimeUnit.SECONDS.toNanos(pushes.last());
    }

    private Set<String> expectedJobs(Rules rules) {
        return format.expectsJobsByInterval() ? rules.expectedJobs() : rules.scheduledJobs();
    }

    /**
     * Records that an import included the group, so that the group's deletions are tracked from now on.
     *
     * @param sequence the sequence number to store as {@link ImportedKeys.Entry#sequence}
     */
    public void imported(GroupingKey key, long sequence) {
        imported(key, new ImportedKeys.Entry(deletedAtNanos(key), sequence));
    }

    private void imported(GroupingKey key, ImportedKeys.Entry entry) {
        work.spendExcused(JOB_STEPS, 0);
        history = history.with(history.imports().with(key.hash64(), entry));
    }

    public ImportedKeys.Entry importOf(GroupingKey key) {
        return Objects.requireNonNullElse(history.imports().byKeyHash().get(key.hash64()), ImportedKeys.Entry.NONE);
    }

    /** Returns when a group was last deleted or expired, or 0 if unknown. */
    public long deletedAtNanos(GroupingKey key) {
        DeletedGroup deleted = trash.group(key);
        return Math.max(
                deleted == null ? 0 : deleted.deletedAtNanos(), importOf(key).deletedAtNanos());
    }

    /** Records the deletion or expiry time of an imported group, and clears the group's refused push. */
    public void deleted(GroupingKey key) {
        if (history.imports().byKeyHash().get(key.hash64()) != null) {
            imported(key, new ImportedKeys.Entry(timeNanos, importOf(key).sequence()));
        }
        forgetRefusal(key);
    }

    /**
     * Schedules a check of whether the group's job still exists, because the group was removed and may not be in the
     * trash.
     */
    public void removed(GroupingKey key) {
        shrunkJobs.add(key.job());
    }

    /** Returns the accepted request with the given idempotency key, or empty if the key is unknown or expired. */
    public Optional<IdempotencyKeys.Use> use(UUID id) {
        return Optional.ofNullable(history.keys().byId().get(id)).filter(use -> !use.isExpired(timeNanos));
    }

    public void used(IdempotencyKeys.Use use) {
        work.spendExcused(2 * KEY_STEPS, 0);
        IdempotencyKeys keys = history.keys().with(use);
        history = history.with(keys.hasExcess(timeNanos, quota.keys()) ? keys.withoutOldest() : keys);
    }

    public Senders senders() {
        return history.senders();
    }

    void setSenders(Senders next) {
        history = history.with(next);
    }

    public AppliedBatches batches() {
        return history.batches();
    }

    public void applied(Batch.Origin origin, List<Outcome> outcomes, long sequence) {
        history = history.with(history.batches().with(origin, outcomes, sequence));
    }

    /** Drops the history of jobs that no longer exist, and returns the history after the batch. */
    public History finish() {
        history = savepoint();
        if (groups.rules().version() != before.rules().version()) {
            shrunkJobs.addAll(expectedJobs(before.rules().document()));
        }
        for (String job : shrunkJobs) {
            if (!expectedJobs(groups.rules().document()).contains(job)
                    && !history.ledgers().of(job).settings().expectsRuns()
                    && !StateView.hasJob(groups.byKey(), job)
                    && !StateView.hasJob(history.trash().byKey(), job)
                    && history.gone().ofJob(job).stream()
                            .noneMatch(gone -> gone.runs().settings().expectsRuns())) {
                history = history.withoutJob(job).with(history.ledgers().with(job, JobRunCounters.EMPTY));
            }
        }
        return history;
    }
}
