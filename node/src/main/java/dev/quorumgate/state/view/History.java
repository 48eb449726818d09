package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.runs.JobRunCounterTable;
import dev.quorumgate.state.runs.PushHistory;
import dev.quorumgate.state.runs.RefusedGroups;
import dev.quorumgate.state.senders.Senders;

/**
 * A view's records of past activity: when jobs pushed, which groups were imported, deleted or rejected, and which
 * pushes and exports were already aggregated. Does not affect scrapes. Immutable.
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
            GroupTombstones.EMPTY);

    private final SortedTree<String, PushHistory> jobs;
    private final long jobsHash;
    private final Trash trash;
    private final IdempotencyKeys keys;
    private final AppliedBatches batches;
    private final ImportedKeys imports;
    private final RefusedGroups refused;
    private final Senders senders;
    private final JobRunCounterTable ledgers;
    private final GroupTombstones gone;

    private History(
            SortedTree<String, PushHistory> jobs,
            long jobsHash,
            Trash trash,
            IdempotencyKeys keys,
            AppliedBatches batches,
            ImportedKeys imports,
            RefusedGroups refused,
            Senders senders,
            JobRunCounterTable ledgers,
            GroupTombstones gone) {
        this.jobs = jobs;
        this.jobsHash = jobsHash;
        this.trash = trash;
        this.keys = keys;
        this.batches = batches;
        this.imports = imports;
        this.refused = refused;
        this.senders = senders;
        this.ledgers = ledgers;
        this.gone = gone;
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

    public IdempotencyKeys keys() {
        return keys;
    }

    public AppliedBatches batches() {
        return batches;
    }

    public ImportedKeys imports() {
        return imports;
    }

    public RefusedGroups refused() {
        return refused;
    }

    public Senders senders() {
        return senders;
    }

    public JobRunCounterTable ledgers() {
        return ledgers;
    }

    public GroupTombstones gone() {
        return gone;
    }

    /** Returns the quota currently used by the trash, the senders and the idempotency keys. */
    public TableQuota usedQuota() {
        return new TableQuota(trash.bytes(), senders.bytes(), keys.byId().size());
    }

    /**
     * Returns whether there are no push histories and no deleted groups. The other tables are ignored, because they
     * exist only in later log formats.
     */
    public boolean isEmpty() {
        return jobs.isEmpty() && trash.byKey().isEmpty();
    }

    /** Returns the history's contribution to the state hash, or 0 if it is empty. */
    public long hash() {
        return jobsHash
                + trash.hash()
                + keys.hash()
                + batches.hash()
                + imports.hash()
                + refused.hash()
                + senders.hash()
                + ledgers.hash()
                + gone.hash();
    }

    public History with(Trash next) {
        return new History(jobs, jobsHash, next, keys, batches, imports, refused, senders, ledgers, gone);
    }

    public History with(IdempotencyKeys next) {
        return new History(jobs, jobsHash, trash, next, batches, imports, refused, senders, ledgers, gone);
    }

    public History with(AppliedBatches next) {
        return new History(jobs, jobsHash, trash, keys, next, imports, refused, senders, ledgers, gone);
    }

    public History with(ImportedKeys next) {
        return new History(jobs, jobsHash, trash, keys, batches, next, refused, senders, ledgers, gone);
    }

    public History with(RefusedGroups next) {
        return new History(jobs, jobsHash, trash, keys, batches, imports, next, senders, ledgers, gone);
    }

    public History with(Senders next) {
        return new History(jobs, jobsHash, trash, keys, batches, imports, refused, next, ledgers, gone);
    }

    public History with(JobRunCounterTable next) {
        return new History(jobs, jobsHash, trash, keys, batches, imports, refused, senders, next, gone);
    }

    public History with(GroupTombstones next) {
        return new History(jobs, jobsHash, trash, keys, batches, imports, refused, senders, ledgers, next);
    }

    public History withJob(String job, PushHistory pushes) {
        return new History(
                jobs.with(job, pushes),
                hashWithout(job) + pushes.hash(Hash64.of(job)),
                trash,
                keys,
                batches,
                imports,
                refused,
                senders,
                ledgers,
                gone);
    }

    public History withoutJob(String job) {
        return new History(
                jobs.without(job), hashWithout(job), trash, keys, batches, imports, refused, senders, ledgers, gone);
    }

    private long hashWithout(String job) {
        PushHistory old = jobs.get(job);
        return old == null ? jobsHash : jobsHash - old.hash(Hash64.of(job));
    }
}
