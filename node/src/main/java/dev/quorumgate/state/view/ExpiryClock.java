package dev.quorumgate.state.view;

import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.runs.PingHistory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * The logical clock that drives expiry. It starts at the timestamp of the log entry that enables expiry. Afterwards
 * only {@link Command.Expire} advances it, by the time during which the leader accepted pushes. Outages, old backups
 * and wall clock jumps therefore do not age any group.
 */
public record ExpiryClock(long startNanos, long nowNanos) {
    static final ExpiryClock NOT_STARTED = new ExpiryClock(0, 0);

    private static final long TICK_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
    private static final long TICK_NANOS_MAX = TimeUnit.SECONDS.toNanos(20);

    /** Returns the maximum time by which one command may advance the clock. Part of the log format. */
    public static long maxTickNanos(Rules rules) {
        return Math.max(
                TICK_NANOS_MIN,
                Math.min(
                        TICK_NANOS_MAX,
                        rules.shortestExpiry().orElse(Duration.ZERO).toNanos() / 10));
    }

    /** Returns a clock that starts after all earlier clock values, because groups may still hold those values. */
    ExpiryClock restartAt(long timeNanos) {
        long start = Math.max(timeNanos, nowNanos + 1);
        return new ExpiryClock(start, start);
    }

    ExpiryClock plus(long nanos) {
        return new ExpiryClock(startNanos, nowNanos + nanos);
    }

    /**
     * Returns the clock time from which a family's series age, unless they were renewed later. A family without a valid
     * renewal time ages from the clock's start, or from its push if a format 6 entry stored it later.
     */
    public long renewalTimeOf(GroupFamily family) {
        if (family.renewedNanos() >= startNanos) {
            return family.renewedNanos();
        }
        return family.tree() != null ? startNanos : Math.max(startNanos, Math.min(nowNanos, family.pushedAtNanos()));
    }

    /** Returns a lower bound for the time since the group was last renewed or expired. */
    long ageNanos(Group group, Rules rules) {
        if (group.renewedNanos() >= startNanos) { // The push may have arrived up to one tick later.
            return nowNanos - group.renewedNanos() - maxTickNanos(rules);
        }
        if (group.isExpired()
                || (group.pushTimeNanos() == 0 && !group.runs().pings().equals(PingHistory.NONE))) {
            return nowNanos - startNanos;
        }
        return nowNanos
                - (group.wasPushed() ? group.pushTimeNanos() : group.failure().timeNanos());
    }
}
