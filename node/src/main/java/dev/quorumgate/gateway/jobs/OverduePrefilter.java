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
    private static final int GAPS_MIN = 4;

    private final Instant now;

    /**
     * The last-run times known to be overdue or on time under each policy. A later run never has an earlier deadline,
     * so a few computations cover all groups with that policy.
     */
    private final IdentityHashMap<JobPolicy, LastRunBounds> boundsByPolicy = new IdentityHashMap<>();

    private static final class LastRunBounds {
        long overdueUpTo;
        long onTimeFrom = Long.MAX_VALUE;
    }

    OverduePrefilter(Instant now) {
        this.now = now;
    }

    /**
     * Returns when a group becomes overdue given its longest gap between runs, in Unix seconds. Returns
     * {@code Long.MAX_VALUE} if it has too few runs, unless {@code eachGroup} is set.
     */
    static long overdueAtSeconds(long firstNanos, long lastNanos, long longestGapSeconds, boolean eachGroup) {
        // Allow half a gap less, because the longest gap exceeds the typical gap.
        boolean isRegular = longestGapSeconds > 0
                && 2 * TimeUnit.NANOSECONDS.toSeconds(lastNanos - firstNanos) >= (2 * GAPS_MIN - 1) * longestGapSeconds;
        return isRegular || eachGroup
                ? TimeUnit.NANOSECONDS.toSeconds(lastNanos)
                        + longestGapSeconds
                        + DueTime.toleranceFor(longestGapSeconds)
                : Long.MAX_VALUE;
    }

    static long overdueAtSeconds(RunIntervals intervals) {
        return overdueAtSeconds(intervals.firstNanos(), intervals.lastNanos(), intervals.longestGapSeconds(), false);
    }

    /**
     * Returns whether a group may be overdue while other groups satisfy its rule's schedule. Under a shared schedule,
     * only the group's ping schedule or run intervals can cause that.
     */
    boolean mayBeOverdueIndividually(Group group, JobPolicy policy) {
        boolean hasSeparateDeadline = !policy.hasSharedSchedule()
                || policy.pingSettings().schedule().isPresent()
                || overdueAtSeconds(group.runIntervals()) <= now.getEpochSecond();
        return hasSeparateDeadline && mayBeOverdue(group, policy);
    }

    boolean mayBeOverdue(Group group, JobPolicy policy) {
        if (policy.usesLearnedInterval()) {
            return policy.eachGroup() || overdueAtSeconds(group.runIntervals()) <= now.getEpochSecond();
        }
        return mayBeOverdue(group.lastRunNanos(), policy);
    }

    boolean mayBeOverdue(long lastRunNanos, JobPolicy policy) {
        if (policy.schedule().isEmpty()) {
            return false;
        }
        long lastRunSeconds = TimeUnit.NANOSECONDS.toSeconds(lastRunNanos);
        LastRunBounds bounds = boundsByPolicy.computeIfAbsent(policy, any -> new LastRunBounds());
        if (lastRunSeconds > bounds.overdueUpTo && lastRunSeconds < bounds.onTimeFrom) {
            if (policy.schedule()
                    .get()
                    .nextDueTime(lastRunSeconds)
                    .withGrace(policy.grace())
                    .isOverdue(now)) {
                bounds.overdueUpTo = lastRunSeconds;
            } else {
                bounds.onTimeFrom = lastRunSeconds;
            }
        }
        return lastRunSeconds <= bounds.overdueUpTo;
    }
}
