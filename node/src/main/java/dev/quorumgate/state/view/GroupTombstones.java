package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the runs and settings of groups that expired or were deleted. Neither resolves a failure, so
 * a failed run must outlive its group, as must the later runs that resolve it. The limits are part of the log format.
 * Immutable.
 *
 * @param evictionOrder the tombstones in eviction order
 */
public record GroupTombstones(
        SortedTree<GroupingKey, Group> byKey, SortedTree<Group, Boolean> evictionOrder, long bytes, long hash) {
    public static final Comparator<Group> OLDEST_FIRST =
            Comparator.comparingLong(Group::pushSequence).thenComparing(Group::key);

    public static final GroupTombstones EMPTY = new GroupTombstones(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(
                    Comparator.<Group, Boolean>comparing(group -> group.runs().isFailedOrUnfinished())
                            .thenComparing(group -> !group.isDeletedBySelector())
                            .thenComparing(group -> group.runs().pingSettings().isPresent())
                            .thenComparing(group -> !group.runIntervals().isEmpty())
                            .thenComparing(OLDEST_FIRST)),
            0,
            0);

    private static final long BYTES_MIN = 2 << 20;
    private static final long BYTES_MAX = 10 << 20;
    private static final long GROUP_BYTES = 400;
    private static final int KEY_BYTES_MAX = 1000;

    public List<Group> tombstonesForJob(String job) {
        return byKey.isEmpty()
                ? List.of()
                : byKey.valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job));
    }

    /**
     * Returns a copy with only the matching keys, for reading only: the eviction order, size and hash are not updated.
     */
    GroupTombstones filter(Predicate<GroupingKey> isKept) {
        return new GroupTombstones(byKey.filter(isKept), evictionOrder, bytes, hash);
    }

    /** Returns a copy with the group added as is, such as a tombstone loaded from storage. */
    public GroupTombstones with(Group group) {
        GroupTombstones rest = without(group.key());
        return new GroupTombstones(
                rest.byKey.with(group.key(), group),
                rest.evictionOrder.with(group, true),
                rest.bytes + bytesOf(group),
                rest.hash + hashOf(group));
    }

    public GroupTombstones without(GroupingKey key) {
        Group old = byKey.get(key);
        return old == null
                ? this
                : new GroupTombstones(
                        byKey.without(key), evictionOrder.without(old), bytes - bytesOf(old), hash - hashOf(old));
    }

    public static boolean isKeyWithinLimit(Group group) {
        return group.key().encoded().length <= KEY_BYTES_MAX;
    }

    /**
     * Returns a copy with a tombstone that holds the group's runs but not its metrics. Adds nothing if the key is too
     * long.
     */
    public GroupTombstones withRunsOf(Group group) {
        return !isKeyWithinLimit(group)
                ? this
                : with(group.toBuilder()
                        .families(GroupFamilies.empty())
                        .failure(Group.Failure.NEVER)
                        .sources(RecentPushers.NONE)
                        .runs(group.runs().withoutPushTimes())
                        .build());
    }

    /**
     * Returns the next tombstone to evict, or null if the table is within its limit. Only tombstones with settings, or
     * with failed or unfinished runs, may exceed the heap budget.
     */
    public @Nullable Group nextToEvict(long budgetBytes) {
        Group candidate = evictionOrder.firstKey();
        boolean isValuable = candidate == null
                || candidate.runs().isFailedOrUnfinished()
                || (candidate.runs().pingSettings().isPresent() && !candidate.isDeletedBySelector());
        return bytes > (isValuable ? BYTES_MAX : Math.min(BYTES_MAX, Math.max(BYTES_MIN, budgetBytes)))
                ? candidate
                : null;
    }

    private static long bytesOf(Group group) {
        return GROUP_BYTES + 2L * group.key().encoded().length + group.runs().bytes();
    }

    private static long hashOf(Group group) {
        return Hash64.mix(group.hash(), GROUP_BYTES);
    }
}
