package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.Group;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Cheaply tests whether an individual group may be overdue, so that the other groups need no full evaluation. May
 * return false positives. Not thread-safe.
 */
final class OverduePrefilter {
    /** The number of gaps between runs, and so five runs, after which a check counts as running regularly. */
    private static final int PAUSES_MIN = 4;

    private final Instant now;

    /**
     * The last-run times known to be overdue or on time under each policy. A later run never has an earlier deadline,
     * so a few computations cover all groups with that policy.
     */
    private final IdentityHashMap<JobPolicy, Bounds> known = new IdentityHashMap<>();

    private static final class Bounds {
        long lateUntil;
        long punctualFrom = Long.MAX_VALUE;
    }

    OverduePrefilter(Instant now) {
        this.now = now;
    }

    /**
     * Returns when a group becomes overdue given its longest gap between runs, in Unix seconds. Returns
     * {@code Long.MAX_VALUE} if it has too few runs, unless {@code eachGroup} is set.
     */
    static long overdueAt(long firstNanos, long lastNanos, long pauseSeconds, boolean eachGroup) {
        // Allow half a gap less, because the longest gap exceeds the typical gap.
        boolean isRegular = pauseSeconds > 0
                && 2 * TimeUnit.NANOSECONDS.toSeconds(lastNanos - firstNanos) >= (2 * PAUSES_MIN - 1) * pauseSeconds;
        return isRegular || eachGroup
                ? TimeUnit.NANOSECONDS.toSeconds(lastNanos) + pauseSeconds + DueTime.tolerance(pauseSeconds)
                : Long.MAX_VALUE;
    }

    static long overdueAt(RunIntervals pace) {
        return overdueAt(pace.firstNanos(), pace.lastNanos(), pace.longestPauseSeconds(), false);
    }

    /**
     * Returns whether a group may be overdue while other groups satisfy its rule's schedule. Under a shared schedule,
     * only the group's ping schedule or run intervals can cause that.
     */
    boolean mayBeOverdueAlone(Group group, JobPolicy policy) {
        boolean hasOwnDeadline = !policy.isShared()
                || policy.ofPings().timing().isPresent()
                || overdueAt(group.pace()) <= now.getEpochSecond();
        return hasOwnDeadline && mayBeOverdue(group, policy);
    }

    boolean mayBeOverdue(Group group, JobPolicy policy) {
        if (policy.isLearned()) {
            return policy.eachGroup() || overdueAt(group.pace()) <= now.getEpochSecond();
        }
        return mayBeOverdue(group.lastRunNanos(), policy);
    }

    boolean mayBeOverdue(long lastRunNanos, JobPolicy policy) {
        if (policy.schedule().isEmpty()) {
            return false;
        }
        long last = TimeUnit.NANOSECONDS.toSeconds(lastRunNanos);
        Bounds bounds = known.computeIfAbsent(policy, any -> new Bounds());
        if (last > bounds.lateUntil && last < bounds.punctualFrom) {
            if (policy.schedule().get().after(last).with(policy.grace()).isOverdue(now)) {
                bounds.lateUntil = last;
            } else {
                bounds.punctualFrom = last;
            }
        }
        return last <= bounds.lateUntil;
    }
}
