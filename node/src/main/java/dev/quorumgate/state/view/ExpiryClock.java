package dev.quorumgate.state.view;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.PingHistory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The clock by which groups expire. It starts at the time of the log entry that turns expiry on. From then on, only {@link Command.Expire} advances
 * it, by the time in which the leader has accepted pushes. So outages, old backups and jumps of a wall clock do not age any group.
 */
public record ExpiryClock(long startNanos, long nowNanos) {
    static final ExpiryClock NOT_STARTED = new ExpiryClock(0, 0);

    private static final long STEP_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long STEP_MAX = TimeUnit.SECONDS.toNanos(20);

    /** Returns the most that one command may advance the clock. This belongs to the format of the log. */
    public static long stepNanos(Rules rules) {
        return Math.max(
                STEP_MIN,
                Math.min(STEP_MAX, rules.shortestExpiry().orElse(Duration.ZERO).toNanos() / 10));
    }

    /** Starts after all earlier readings, which the groups may still have. */
    ExpiryClock restarted(long timeNanos) {
        long start = Math.max(timeNanos, nowNanos + 1);
        return new ExpiryClock(start, start);
    }

    ExpiryClock plus(long nanos) {
        return new ExpiryClock(startNanos, nowNanos + nanos);
    }

    /**
     * Returns the reading from which the series of a family age, unless they have a later one. A family without a valid reading counts from the start of
     * the clock, or from its push if an entry of format 6 has stored it since.
     */
    public long readingOf(GroupFamily family) {
        if (family.renewedNanos() >= startNanos) {
            return family.renewedNanos();
        }
        return family.tree() != null ? startNanos : Math.max(startNanos, Math.min(nowNanos, family.pushedAtNanos()));
    }

    /** Returns the time for which a group has certainly been in its state. */
    long ageNanos(Group group, Rules rules) {
        if (group.renewedNanos()
                >= startNanos) { // The push may have come at the very end of the step after that reading.
            return nowNanos - group.renewedNanos() - stepNanos(rules);
        }
        if (group.isExpired()
                || (group.pushTimeNanos() == 0 && !group.runs().pings().equals(PingHistory.NONE))) {
            return nowNanos - startNanos;
        }
        return nowNanos
                - (group.wasPushed() ? group.pushTimeNanos() : group.failure().timeNanos());
    }
}
