package dev.quorumgate.gateway.jobs;

import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.state.runs.RunIntervals;
import dev.quorumgate.state.view.Group;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.concurrent.TimeUnit;

/** Says cheaply which groups may be overdue by themselves, so that the others need no judgement. It errs towards yes. For one thread. */
final class OverduePrefilter {
    /** A check has shown its pace after five runs. */
    private static final int PAUSES_MIN = 4;

    private final Instant now;

    /** A later run is never due earlier, so a few computations decide for all groups of a policy. */
    private final IdentityHashMap<JobPolicy, Bounds> known = new IdentityHashMap<>();

    private static final class Bounds {
        long lateUntil;
        long punctualFrom = Long.MAX_VALUE;
    }

    OverduePrefilter(Instant now) {
        this.now = now;
    }

    /** Returns when runs with this longest pause have been missing for too long, in Unix seconds; never if they are too few. */
    static long overdueAt(long firstNanos, long lastNanos, long pauseSeconds, boolean eachGroup) {
        // The longest pause exceeds the usual one.
        boolean isRegular = pauseSeconds > 0
                && 2 * TimeUnit.NANOSECONDS.toSeconds(lastNanos - firstNanos) >= (2 * PAUSES_MIN - 1) * pauseSeconds;
        return isRegular || eachGroup
                ? TimeUnit.NANOSECONDS.toSeconds(lastNanos) + pauseSeconds + DueTime.tolerance(pauseSeconds)
                : Long.MAX_VALUE;
    }

    static long overdueAt(RunIntervals pace) {
        return overdueAt(pace.firstNanos(), pace.lastNanos(), pace.longestPauseSeconds(), false);
    }

    /** While other groups meet its rule, only a schedule from its pings or its own pace can make a group overdue. */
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
