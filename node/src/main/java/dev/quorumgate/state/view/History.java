package dev.quorumgate.state.view;

import dev.quorumgate.common.text.CodePointOrder;
import dev.quorumgate.common.tree.SortedTree;

/** The past of a view: when jobs have pushed, which groups were imported or deleted, and which pushes were added up. Scrapes do not depend on it. Immutable. */
public final class History {
    public static final History EMPTY = new History(
            SortedTree.empty(CodePointOrder.INSTANCE),
            0,
            Trash.EMPTY,
            IdempotencyKeys.EMPTY,
            AppliedBatches.EMPTY,
            ImportedKeys.EMPTY);

    private final SortedTree<String, PushHistory> jobs;
    private final long jobsHash;
    private final Trash trash;
    private final IdempotencyKeys keys;
    private final AppliedBatches batches;
    private final ImportedKeys imports;

    private History(
            SortedTree<String, PushHistory> jobs,
            long jobsHash,
            Trash trash,
            IdempotencyKeys keys,
            AppliedBatches batches,
            ImportedKeys imports) {
        this.jobs = jobs;
        this.jobsHash = jobsHash;
        this.trash = trash;
        this.keys = keys;
        this.batches = batches;
        this.imports = imports;
    }

    /** Returns the pushes by job. A job is forgotten when it has no groups any more, not even in the trash. */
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

    /** Returns whether there are no jobs and no deleted groups. The other parts exist only in later formats. */
    public boolean isEmpty() {
        return jobs.isEmpty() && trash.byKey().isEmpty();
    }

    /** Returns the part of the history in the state hash; 0 if it is empty. */
    public long hash() {
        return jobsHash + trash.hash() + keys.hash() + batches.hash() + imports.hash();
    }

    public History with(Trash next) {
        return new History(jobs, jobsHash, next, keys, batches, imports);
    }

    public History with(IdempotencyKeys next) {
        return new History(jobs, jobsHash, trash, next, batches, imports);
    }

    public History with(AppliedBatches next) {
        return new History(jobs, jobsHash, trash, keys, next, imports);
    }

    public History with(ImportedKeys next) {
        return new History(jobs, jobsHash, trash, keys, batches, next);
    }

    public History withJob(String job, PushHistory pushes) {
        return new History(jobs.with(job, pushes), hashWithout(job) + pushes.hash(job), trash, keys, batches, imports);
    }

    public History withoutJob(String job) {
        return new History(jobs.without(job), hashWithout(job), trash, keys, batches, imports);
    }

    private long hashWithout(String job) {
        PushHistory old = jobs.get(job);
        return old == null ? jobsHash : jobsHash - old.hash(job);
    }
}
