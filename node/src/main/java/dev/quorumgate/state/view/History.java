package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.runs.FailureHistory;
import dev.quorumgate.state.runs.JobRunCounterTable;
import dev.quorumgate.state.runs.Pauses;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.senders.Senders;

/**
 * A view's records of past activity: when jobs pushed, which groups were imported, deleted or rejected, and which
 * pushes and exports were already aggregated. Does not affect scrapes. Immutable.
 *
 * <p>The history is part of the state hash.
 */
public final class History {
    public static final History EMPTY = new History(
            SortedTree.empty(CodePointOrder.INSTANCE),
            0,
            Trash.EMPTY,
            IdempotencyKeys.EMPTY,
            AppliedBatches.EMPTY,
            ImportedKeys.EMPTY,
            RefusedGroups.EMPTY,
            Senders.EMPTY,
            JobRunCounterTable.EMPTY,
            GroupTombstones.EMPTY,
            FailureHistory.EMPTY,
            Pauses.EMPTY);

    private final SortedTree<String, PushHistory> jobs;
    private final long jobsHash;
    private final Trash trash;
    private final IdempotencyKeys idempotencyKeys;
    private final AppliedBatches batches;
    private final ImportedKeys imports;
    private final RefusedGroups refusedGroups;
    private final Senders senders;
    private final JobRunCounterTable runCounters;
    private final GroupTombstones tombstones;
    private final FailureHistory failures;
    private final Pauses pauses;

    private History(
            SortedTree<String, PushHistory> jobs,
            long jobsHash,
            Trash trash,
            IdempotencyKeys idempotencyKeys,
            AppliedBatches batches,
            ImportedKeys imports,
            RefusedGroups refusedGroups,
            Senders senders,
            JobRunCounterTable runCounters,
            GroupTombstones tombstones,
            FailureHistory failures,
            Pauses pauses) {
        this.jobs = jobs;
        this.jobsHash = jobsHash;
        this.trash = trash;
        this.idempotencyKeys = idempotencyKeys;
        this.batches = batches;
        this.imports = imports;
        this.refusedGroups = refusedGroups;
        this.senders = senders;
        this.runCounters = runCounters;
        this.tombstones = tombstones;
        this.failures = failures;
        this.pauses = pauses;
    }

    /**
     * Returns each job's push history. A job is removed once it has no groups, even in the trash, and no schedule names
     * it.
     */
    public SortedTree<String, PushHistory> jobs() {
        return jobs;
    }

    public Trash trash() {
        return trash;
    }

    public IdempotencyKeys idempotencyKeys() {
        return idempotencyKeys;
    }

    public AppliedBatches batches() {
        return batches;
    }

    public ImportedKeys imports() {
        return imports;
    }

    public RefusedGroups refusedGroups() {
        return refusedGroups;
    }

    public Senders senders() {
        return senders;
    }

    public JobRunCounterTable runCounters() {
        return runCounters;
    }

    public GroupTombstones tombstones() {
        return tombstones;
    }

    public FailureHistory failures() {
        return failures;
    }

    public Pauses pauses() {
        return pauses;
    }

    /** Returns the quota currently used by the trash, the senders and the idempotency keys. */
    public TableQuota usedQuota() {
        return new TableQuota(
                trash.bytes(), senders.bytes(), idempotencyKeys.byId().size());
    }

    /**
     * Returns whether there are no push histories and no deleted groups. The other tables are ignored, because they
     * exist only in later log formats.
     */
    public boolean isEmpty() {
        return jobs.isEmpty() && trash.byKey().isEmpty() && trash.earlier().isEmpty();
    }

    /** Returns the history's contribution to the state hash, or 0 if it is empty. */
    public long hash() {
        return jobsHash
                + trash.hash()
                + idempotencyKeys.hash()
                + batches.hash()
                + imports.hash()
                + refusedGroups.hash()
                + senders.hash()
                + runCounters.hash()
                + tombstones.hash()
                + failures.hash()
                + pauses.hash();
    }

    public History with(Trash next) {
        return new History(
                jobs,
                jobsHash,
                next,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(IdempotencyKeys next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                next,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(AppliedBatches next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                next,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(ImportedKeys next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                next,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(RefusedGroups next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                next,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(Senders next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                next,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History with(JobRunCounterTable next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                next,
                tombstones,
                failures,
                pauses);
    }

    public History with(GroupTombstones next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                next,
                failures,
                pauses);
    }

    public History with(FailureHistory next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                next,
                pauses);
    }

    public History with(Pauses next) {
        return new History(
                jobs,
                jobsHash,
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                next);
    }

    public History withJob(String job, PushHistory pushes) {
        return new History(
                jobs.with(job, pushes),
                hashWithoutJob(job) + pushes.hash(Hash64.of(job)),
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    public History withoutJob(String job) {
        return new History(
                jobs.without(job),
                hashWithoutJob(job),
                trash,
                idempotencyKeys,
                batches,
                imports,
                refusedGroups,
                senders,
                runCounters,
                tombstones,
                failures,
                pauses);
    }

    private long hashWithoutJob(String job) {
        PushHistory old = jobs.get(job);
        return old == null ? jobsHash : jobsHash - old.hash(Hash64.of(job));
    }
}
