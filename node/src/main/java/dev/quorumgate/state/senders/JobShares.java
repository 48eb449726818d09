package dev.quorumgate.state.senders;

import dev.quorumgate.common.tree.Leaf;
import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;
import java.util.Objects;

/**
 * How much each job uses of a table that all jobs share, so that a full table affects the jobs that filled it. Jobs are
 * known by a short hash, which keeps the rows small. The constants are part of the log format. Immutable.
 */
public final class JobShares {
    public static final JobShares NONE = new JobShares(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingLong(Share::amount).reversed().thenComparingInt(Share::job)),
            0);

    /** A multiple of {@link Senders#PARTITIONS}, so that a job's ID also gives its partition. */
    private static final int JOB_IDS = 1 << 16;

    private final SortedTree<Integer, Long> byJob;
    private final SortedTree<Share, Boolean> largestFirst;
    private final long total;

    /** The amount that one job uses. */
    public record Share(int job, long amount) {}

    private JobShares(SortedTree<Integer, Long> byJob, SortedTree<Share, Boolean> largestFirst, long total) {
        this.byJob = byJob;
        this.largestFirst = largestFirst;
        this.total = total;
    }

    public static int idOf(String job) {
        return Math.floorMod(Hash64.of(job), JOB_IDS);
    }

    public long total() {
        return total;
    }

    public int jobCount() {
        return byJob.size();
    }

    /** Returns the largest share, which has the amount 0 if the table is empty. */
    public Share largest() {
        return Objects.requireNonNullElse(largestFirst.firstKey(), new Share(0, 0));
    }

    /**
     * Returns whether a job uses no more than its fair share of a capacity. The capacity is divided evenly, and what a
     * job leaves unused goes to the others.
     */
    public boolean isWithinFairShare(int job, long capacity) {
        long own = amountOf(job);
        long needed = total;
        for (Leaf<Share, Boolean> leaf : largestFirst) {
            for (int i = 0; i < leaf.size(); i++) {
                if (leaf.key(i).amount <= own) {
                    return needed <= capacity;
                }
                needed -= leaf.key(i).amount - own;
            }
        }
        return needed <= capacity;
    }

    /** Returns a copy in which a job uses more, or less if {@code change} is negative. */
    public JobShares plus(int job, long change) {
        long before = amountOf(job);
        long after = before + change;
        SortedTree<Share, Boolean> others = largestFirst.without(new Share(job, before));
        return after == 0
                ? new JobShares(byJob.without(job), others, total + change)
                : new JobShares(byJob.with(job, after), others.with(new Share(job, after), true), total + change);
    }

    private long amountOf(int job) {
        return Objects.requireNonNullElse(byJob.get(job), 0L);
    }
}
