package dev.quorumgate.state.view;

import dev.quorumgate.common.tree.SortedTree;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.Hash64;
import dev.quorumgate.state.select.HostName;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * The runs of groups that are gone, without their metrics. Expiry is no success, so a failed run must outlast its group, and so must the later runs
 * that make up for it. The limits belong to the format of the log. Immutable.
 *
 * @param byWorth the next one to drop first
 */
public record GoneGroups(
        SortedTree<GroupingKey, Group> byKey, SortedTree<Group, Boolean> byWorth, long bytes, long hash) {
    private static final Comparator<Group> OLDEST_FIRST =
            Comparator.comparingLong(Group::pushSequence).thenComparing(Group::key);

    public static final GoneGroups EMPTY = new GoneGroups(
            SortedTree.empty(Comparator.naturalOrder()),
            SortedTree.empty(
                    Comparator.<Group, Boolean>comparing(group -> group.runs().hasTrouble())
                            .thenComparing(OLDEST_FIRST)),
            0,
            0);

    /** For each job, this many with trouble, and this many without. */
    private static final int EACH_MAX = 10;

    private static final long BYTES_MAX = 2 << 20;
    private static final long GROUP_BYTES = 400;
    private static final int KEY_BYTES_MAX = 1000;
    private static final long LATER_RUN_NANOS = Duration.ofHours(1).toNanos();

    public List<Group> ofJob(String job) {
        return byKey.isEmpty()
                ? List.of()
                : byKey.valuesFrom(GroupingKey.ofJob(job), key -> key.job().equals(job));
    }

    /** Returns a part for readers. */
    GoneGroups filter(Predicate<GroupingKey> isKept) {
        return new GoneGroups(byKey.filter(isKept), byWorth, bytes, hash);
    }

    /** Adds a stored group. */
    public GoneGroups with(Group group) {
        GoneGroups rest = without(group.key());
        return new GoneGroups(
                rest.byKey.with(group.key(), group),
                rest.byWorth.with(group, true),
                rest.bytes + bytesOf(group),
                rest.hash + hashOf(group));
    }

    public GoneGroups without(GroupingKey key) {
        Group old = byKey.get(key);
        return old == null
                ? this
                : new GoneGroups(byKey.without(key), byWorth.without(old), bytes - bytesOf(old), hash - hashOf(old));
    }

    /** Adds a group, and drops others if there are too many. */
    public GoneGroups admitting(Group group) {
        if (group.key().encoded().length > KEY_BYTES_MAX) {
            return this;
        }
        GoneGroups next = with(group.toBuilder()
                .families(GroupFamilies.none())
                .failure(Group.Failure.NEVER)
                .sources(RecentPushers.NONE)
                .runs(group.runs().withoutTimes())
                .build());
        List<Group> all = next.ofJob(group.key().job());
        List<Group> alike = all.stream()
                .filter(each -> each.runs().hasTrouble() == group.runs().hasTrouble())
                .sorted(OLDEST_FIRST)
                .toList();
        if (alike.size() > EACH_MAX) {
            // Containers that die one after the other are noticed by the oldest starts.
            boolean isStillBad = group.runs().hasTrouble()
                    && all.stream()
                            .allMatch(each -> each.runs().hasTrouble()
                                    || each.pushSequence() < alike.get(0).pushSequence()
                                    || !HostName.of(each.key())
                                            .doesTheWorkOf(
                                                    HostName.of(alike.get(0).key())));
            next = next.dropping(alike.get(isStillBad ? EACH_MAX - 1 : 0));
        }
        while (next.bytes > BYTES_MAX) {
            next = next.dropping(Objects.requireNonNull(next.byWorth.firstKey()));
        }
        return next;
    }

    /** The containers for which a good one has made up go with it, or they would be failing again. */
    private GoneGroups dropping(Group group) {
        GoneGroups next = without(group.key());
        for (Group older : group.runs().hasTrouble()
                ? List.<Group>of()
                : next.ofJob(group.key().job())) {
            if (older.runs().hasTrouble() && older.pushSequence() < group.since() && makesUpFor(group, older)) {
                next = next.without(older.key());
            }
        }
        return next;
    }

    private static boolean makesUpFor(Group good, Group bad) {
        HostName later = HostName.of(good.key());
        HostName earlier = HostName.of(bad.key());
        return earlier.isGenerated()
                && later.doesTheWorkOf(earlier)
                && (!earlier.cronJob().isEmpty() || good.firstRunNanos() - bad.firstRunNanos() >= LATER_RUN_NANOS);
    }

    private static long bytesOf(Group group) {
        return GROUP_BYTES + 2L * group.key().encoded().length + group.runs().bytes();
    }

    private static long hashOf(Group group) {
        return Hash64.mix(group.hash(), GROUP_BYTES);
    }
}
