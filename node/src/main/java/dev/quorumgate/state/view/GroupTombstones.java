package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The runs and settings of groups that have expired, or were deleted by their paths. Expiry is no success, so a failed run must outlast its group, and so must the later runs
 * that make up for it. The limits belong to the format of the log. Immutable.
 *
 * @param byWorth the next one to drop first
 */
public record GroupTombstones(
        SortedTree<GroupingKey, Group> byKey, SortedTree<Group, Boolean> byWorth, long bytes, long hash) {
    public static final Comparator<Group> OLDEST_FIRST =
            Comparator.comparingLong(Group::pushSequence).thenComparing(Group::key);

    public static final GroupTombstones EMPTY = new GroupTombstones(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(
                    Comparator.<Group, Boolean>comparing(group -> group.runs().hasTrouble())
                            .thenComparing(group -> group.runs().stated().isPresent())
                            .thenComparing(group -> !group.pace().isEmpty())
                            .thenComparing(OLDEST_FIRST)),
            0,
            0);

    private static final long BYTES_MIN = 2 << 20;
    private static final long BYTES_MAX = 10 << 20;
    private static final long GROUP_BYTES = 400;
    private static final int KEY_BYTES_MAX = 1000;

    public List<Group> ofJob(String job) {
        return byKey.isEmpty()
                ? List.of()
                : byKey.valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job));
    }

    /** Returns a part for readers. */
    GroupTombstones filter(Predicate<GroupingKey> isKept) {
        return new GroupTombstones(byKey.filter(isKept), byWorth, bytes, hash);
    }

    /** Adds a stored group. */
    public GroupTombstones with(Group group) {
        GroupTombstones rest = without(group.key());
        return new GroupTombstones(
                rest.byKey.with(group.key(), group),
                rest.byWorth.with(group, true),
                rest.bytes + bytesOf(group),
                rest.hash + hashOf(group));
    }

    public GroupTombstones without(GroupingKey key) {
        Group old = byKey.get(key);
        return old == null
                ? this
                : new GroupTombstones(
                        byKey.without(key), byWorth.without(old), bytes - bytesOf(old), hash - hashOf(old));
    }

    public static boolean fits(Group group) {
        return group.key().encoded().length <= KEY_BYTES_MAX;
    }

    /** Adds a group without its metrics, unless its key is too long. */
    public GroupTombstones withRunsOf(Group group) {
        return !fits(group)
                ? this
                : with(group.toBuilder()
                        .families(GroupFamilies.none())
                        .failure(Group.Failure.NEVER)
                        .sources(RecentPushers.NONE)
                        .runs(group.runs().withoutTimes())
                        .build());
    }

    /** Returns the group that has to make room; null if there is enough. Only failures and settings may exceed the room that the heap has. */
    public @Nullable Group excess(long roomBytes) {
        Group least = byWorth.firstKey();
        boolean isValuable = least == null
                || least.runs().hasTrouble()
                || least.runs().stated().isPresent();
        return bytes > (isValuable ? BYTES_MAX : Math.min(BYTES_MAX, Math.max(BYTES_MIN, roomBytes))) ? least : null;
    }

    private static long bytesOf(Group group) {
        return GROUP_BYTES + 2L * group.key().encoded().length + group.runs().bytes();
    }

    private static long hashOf(Group group) {
        return Hash64.mix(group.hash(), GROUP_BYTES);
    }
}
