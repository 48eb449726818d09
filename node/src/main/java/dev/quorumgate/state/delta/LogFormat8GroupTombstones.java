package dev.quorumgate.state.delta;

import dev.quorumgate.state.view.Group;
import dev.quorumgate.state.view.GroupTombstones;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** The eviction policy for {@link GroupTombstones} in log format 8. Used only to replay entries of that format. */
final class LogFormat8GroupTombstones {
    /**
     * The maximum number of tombstones per job. Groups with and without problems in their runs are counted separately.
     */
    private static final int TOMBSTONES_PER_STATUS_MAX = 10;

    private static final long BYTES_MAX = 2 << 20;
    private static final long LATER_RUN_NANOS = Duration.ofHours(1).toNanos();

    private LogFormat8GroupTombstones() {}

    /** Adds a tombstone for the group, and evicts tombstones that exceed the count or size limit. */
    static GroupTombstones addAndEvict(GroupTombstones tombstones, Group group) {
        if (!GroupTombstones.isKeyWithinLimit(group)) {
            return tombstones;
        }
        GroupTombstones next = tombstones.withRunsOf(group);
        List<Group> jobTombstones = next.tombstonesForJob(group.key().job());
        List<Group> sameStatus = jobTombstones.stream()
                .filter(each ->
                        each.runs().isFailedOrUnfinished() == group.runs().isFailedOrUnfinished())
                .sorted(GroupTombstones.OLDEST_FIRST)
                .toList();
        if (sameStatus.size() > TOMBSTONES_PER_STATUS_MAX) {
            // Keep the oldest start pings, because they reveal containers that keep crashing.
            boolean isStillFailing = group.runs().isFailedOrUnfinished()
                    && jobTombstones.stream()
                            .allMatch(each -> each.runs().isFailedOrUnfinished()
                                    || each.pushSequence() < sameStatus.get(0).pushSequence()
                                    || !LogFormat8HostIdentity.of(each.key())
                                            .hasSameWorkload(LogFormat8HostIdentity.of(
                                                    sameStatus.get(0).key())));
            next = evict(next, sameStatus.get(isStillFailing ? TOMBSTONES_PER_STATUS_MAX - 1 : 0));
        }
        while (next.bytes() > BYTES_MAX) {
            next = evict(next, Objects.requireNonNull(next.evictionOrder().firstKey()));
        }
        return next;
    }

    /**
     * Evicts a tombstone together with the failed containers that it superseded, which would otherwise count as failing
     * again.
     */
    private static GroupTombstones evict(GroupTombstones tombstones, Group group) {
        GroupTombstones next = tombstones.without(group.key());
        for (Group older : group.runs().isFailedOrUnfinished()
                ? List.<Group>of()
                : next.tombstonesForJob(group.key().job())) {
            if (older.runs().isFailedOrUnfinished()
                    && older.pushSequence() < group.createdSequence()
                    && supersedes(group, older)) {
                next = next.without(older.key());
            }
        }
        return next;
    }

    private static boolean supersedes(Group succeeded, Group failed) {
        LogFormat8HostIdentity later = LogFormat8HostIdentity.of(succeeded.key());
        LogFormat8HostIdentity earlier = LogFormat8HostIdentity.of(failed.key());
        return earlier.isGenerated()
                && later.hasSameWorkload(earlier)
                && (!earlier.cronJob().isEmpty()
                        || succeeded.firstRunNanos() - failed.firstRunNanos() >= LATER_RUN_NANOS);
    }
}
