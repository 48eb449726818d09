package dev.quorumgate.state.runs;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.senders.JobShares;
import java.util.Comparator;
import java.util.Objects;

/**
 * The latest failures of each group. They are kept apart from the groups, so that a successful run neither copies nor
 * stores them again. In a full table, the job that uses the most loses its oldest failure. Immutable.
 */
public final class FailureHistory {
    public static final FailureHistory EMPTY = new FailureHistory(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(Comparator.comparingInt(Oldest::job)
                    .thenComparingLong(Oldest::timeNanos)
                    .thenComparing(Oldest::key)),
            JobShares.NONE,
            0);

    /** The position of a group's oldest failure in the eviction order. */
    private record Oldest(int job, long timeNanos, GroupingKey key) {
        static Oldest of(GroupFailures failures) {
            return new Oldest(
                    JobShares.idOf(failures.key().job()),
                    failures.runs().get(0).run().timeNanos(),
                    failures.key());
        }
    }

    private final SortedTree<GroupingKey, GroupFailures> byKey;
    private final SortedTree<Oldest, Boolean> evictionOrder;
    private final JobShares shares;
    private final long hash;

    private FailureHistory(
            SortedTree<GroupingKey, GroupFailures> byKey,
            SortedTree<Oldest, Boolean> evictionOrder,
            JobShares shares,
            long hash) {
        this.byKey = byKey;
        this.evictionOrder = evictionOrder;
        this.shares = shares;
        this.hash = hash;
    }

    public SortedTree<GroupingKey, GroupFailures> byKey() {
        return byKey;
    }

    public GroupFailures ofGroup(GroupingKey key) {
        GroupFailures failures = byKey.get(key);
        return failures == null ? GroupFailures.none(key) : failures;
    }

    public long bytes() {
        return shares.total();
    }

    public long hash() {
        return hash;
    }

    /** Returns a copy in which a group has these failures instead of its earlier ones. */
    public FailureHistory with(GroupFailures failures) {
        FailureHistory rest = without(failures.key());
        if (failures.runs().isEmpty()) {
            return rest;
        }
        Oldest oldest = Oldest.of(failures);
        return new FailureHistory(
                rest.byKey.with(failures.key(), failures),
                rest.evictionOrder.with(oldest, true),
                rest.shares.plus(oldest.job, failures.bytes()),
                rest.hash + failures.hash());
    }

    private FailureHistory without(GroupingKey key) {
        GroupFailures old = byKey.get(key);
        if (old == null) {
            return this;
        }
        Oldest oldest = Oldest.of(old);
        return new FailureHistory(
                byKey.without(key),
                evictionOrder.without(oldest),
                shares.plus(oldest.job, -old.bytes()),
                hash - old.hash());
    }

    /** Evicts one failure from a table that is not empty. */
    public FailureHistory evictOne() {
        Oldest start = new Oldest(shares.largest().job(), Long.MIN_VALUE, Objects.requireNonNull(byKey.firstKey()));
        return with(ofGroup(Objects.requireNonNull(evictionOrder.ceilingKey(start)).key)
                .withoutOldest());
    }
}
