package dev.quorumgate.state.delta;

import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupTombstones;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The eviction policy for {@link GroupTombstones} in log format 8. Used only to replay entries of that format. */
final class Format8GroupTombstones {
    /**
     * The maximum number of tombstones per job. Groups with and without problems in their runs are counted separately.
     */
    private static final int EACH_MAX = 10;

    private static final long BYTES_MAX = 2 << 20;
    private static final long LATER_RUN_NANOS = Duration.ofHours(1).toNanos();

    private Format8GroupTombstones() {}

    /** Adds a tombstone for the group, and evicts tombstones that exceed the count or size limit. */
    static GroupTombstones admitting(GroupTombstones gone, Group group) {
        if (!GroupTombstones.fits(group)) {
            return gone;
        }
        GroupTombstones next = gone.withRunsOf(group);
        List<Group> all = next.ofJob(group.key().job());
        List<Group> alike = all.stream()
                .filter(each -> each.runs().hasTrouble() == group.runs().hasTrouble())
                .sorted(GroupTombstones.OLDEST_FIRST)
                .toList();
        if (alike.size() > EACH_MAX) {
            // Keep the oldest start pings, because they reveal containers that keep crashing.
            boolean isStillBad = group.runs().hasTrouble()
                    && all.stream()
                            .allMatch(each -> each.runs().hasTrouble()
                                    || each.pushSequence() < alike.get(0).pushSequence()
                                    || !Format8HostName.of(each.key())
                                            .doesTheWorkOf(Format8HostName.of(
                                                    alike.get(0).key())));
            next = dropping(next, alike.get(isStillBad ? EACH_MAX - 1 : 0));
        }
        while (next.bytes() > BYTES_MAX) {
            next = dropping(next, Objects.requireNonNull(next.byWorth().firstKey()));
        }
        return next;
    }

    /**
     * Evicts a tombstone together with the failed containers that it superseded, which would otherwise count as failing
     * again.
     */
    private static GroupTombstones dropping(GroupTombstones gone, Group group) {
        GroupTombstones next = gone.without(group.key());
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
        Format8HostName later = Format8HostName.of(good.key());
        Format8HostName earlier = Format8HostName.of(bad.key());
        return earlier.isGenerated()
                && later.doesTheWorkOf(earlier)
                && (!earlier.cronJob().isEmpty() || good.firstRunNanos() - bad.firstRunNanos() >= LATER_RUN_NANOS);
    }
}
