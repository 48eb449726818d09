package dev.quorumgate.gateway.jobs.policy;

import dev.quorumgate.gateway.schedule.Deadline;
import dev.quorumgate.gateway.schedule.DueTime;
import dev.quorumgate.state.view.Group;
import java.time.Instant;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Cheaply tests whether an individual group may be overdue, so that the other groups need no full evaluation. Ignores
 * everything that can only postpone a {@link Deadline}, so it may return false positives. Not thread-safe.
 */
public final class OverduePrefilter {
    private final Instant now;

    /**
     * The last-run times known to be overdue or on time under each policy. A later run never has an earlier deadline,
     * so a few computations cover all groups with that policy.
     */
    private final IdentityHashMap<JobPolicy, LastRunBounds> boundsByPolicy = new IdentityHashMap<>();

    /** Lets the policies of different rules share their bounds, if they have the same schedule and grace period. */
    private final Map<List<?>, LastRunBounds> boundsByTiming = new HashMap<>();

    private static final class LastRunBounds {
        long overdueUpTo;
        long onTimeFrom = Long.MAX_VALUE;
    }

    public OverduePrefilter(Instant now) {
        this.now = now;
    }

    public boolean mayBeOverdue(Group group, JobPolicy policy) {
        return policy.usesLearnedInterval() ? hasExceededLongestGap(group) : mayBeOverdue(group.lastRunNanos(), policy);
    }

    public boolean mayBeOverdue(long lastRunNanos, JobPolicy policy) {
        if (policy.schedule().isEmpty()) {
            return false;
        }
        long lastRunSeconds = TimeUnit.NANOSECONDS.toSeconds(lastRunNanos);
        LastRunBounds bounds = boundsByPolicy.computeIfAbsent(
                policy,
                each -> boundsByTiming.computeIfAbsent(
                        List.of(each.scheduleKey().spec(), each.grace()), any -> new LastRunBounds()));
        if (lastRunSeconds > bounds.overdueUpTo && lastRunSeconds < bounds.onTimeFrom) {
            DueTime scheduled = policy.schedule().get().nextDueTime(lastRunSeconds);
            if (Deadline.of(scheduled, policy.grace(), List.of()).isOverdue(now)) {
                bounds.overdueUpTo = lastRunSeconds;
            } else {
                bounds.onTimeFrom = lastRunSeconds;
            }
        }
        return lastRunSeconds <= bounds.overdueUpTo;
    }

    private boolean hasExceededLongestGap(Group group) {
        OptionalLong deadline = Deadline.afterLongestGap(group.runIntervals());
        return deadline.isPresent() && deadline.getAsLong() <= now.getEpochSecond();
    }
}
