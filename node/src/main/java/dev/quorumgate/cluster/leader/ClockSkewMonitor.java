package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.common.text.Quantities;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Compares the followers' clocks and the cluster time with the leader's clock, which timestamps all pushes. A single
 * thread updates the monitor, and any thread may read it.
 */
final class ClockSkewMonitor {
    private static final Duration TOLERANCE = Duration.ofMillis(500);

    /**
     * How far cluster time may be ahead of the leader's clock. Time synchronization may set a clock back slightly, and
     * cluster time then pauses for as long.
     */
    private static final Duration AHEAD_MAX = Duration.ofSeconds(5);

    /**
     * The number of consecutive equal results before an alarm is raised or cleared, because a single response may be
     * delayed.
     */
    private static final int STREAK_MIN = 3;

    private final String self;
    private final AlarmRegistry alarms;

    /**
     * The number of consecutive skewed clock readings per member. A negative value counts consecutive accurate
     * readings.
     */
    private final Map<String, Integer> streaks = new ConcurrentHashMap<>();

    ClockSkewMonitor(String self, AlarmRegistry alarms) {
        this.self = self;
        this.alarms = alarms;
    }

    /**
     * Compares a member's clock with the local clock, and updates the member's alarm.
     *
     * @param requestTime the local time at which the request was sent
     * @param memberTime the member's time when it responded
     * @param roundTrip the round-trip time of the request
     */
    void compareMemberClock(String member, Instant requestTime, Instant memberTime, Duration roundTrip) {
        Duration ahead = Duration.between(requestTime.plus(roundTrip.dividedBy(2)), memberTime);
        boolean isSkewed = ahead.abs().compareTo(TOLERANCE.plus(roundTrip.dividedBy(2))) > 0;
        int streak = streaks.merge(
                member, isSkewed ? 1 : -1, (previous, step) -> previous * step > 0 ? previous + step : step);
        if (streak >= STREAK_MIN) {
            alarms.raise(
                    Alarm.Kind.CLOCK_SKEW,
                    member,
                    "its clock is " + formatSeconds(ahead.abs()) + (ahead.isNegative() ? " behind" : " ahead of")
                            + " the clock of the leader, " + self
                            + "; push timestamps come from the leader, so check which clock is right, and synchronize all nodes with NTP");
        } else if (streak <= -STREAK_MIN) {
            alarms.clear(Alarm.Kind.CLOCK_SKEW, member);
        }
    }

    /**
     * Raises an alarm if cluster time is too far ahead of the local clock. Cluster time never decreases, so it stands
     * still after a leader's clock was ahead.
     */
    void compareClusterTime(Duration ahead) {
        if (ahead.compareTo(AHEAD_MAX) > 0) {
            alarms.raise(
                    Alarm.Kind.CLOCK_SKEW,
                    self,
                    "cluster time is " + Quantities.formatShortDuration(ahead)
                            + " ahead of its clock, so push times do not advance and jobs do not become overdue. If the clock is wrong, correct it. Otherwise wait until the clock catches up, or see 'quorumgate backup rewind --help'");
        } else {
            alarms.clear(Alarm.Kind.CLOCK_SKEW, self);
        }
    }

    /** Returns false if the latest comparison found the member's clock skewed. */
    boolean isClockInSync(String member) {
        return member.equals(self)
                ? !alarms.isRaised(Alarm.Kind.CLOCK_SKEW, self)
                : streaks.getOrDefault(member, -1) < 0;
    }

    /**
     * Discards the readings and alarms of all members except the given ones. The clock of a removed or unresponsive
     * member can no longer be checked.
     */
    void retainMembers(Set<String> members) {
        for (String member : List.copyOf(streaks.keySet())) {
            if (!members.contains(member)) {
                streaks.remove(member);
                alarms.clear(Alarm.Kind.CLOCK_SKEW, member);
            }
        }
    }

    private static String formatSeconds(Duration duration) {
        return duration.toSeconds() + "." + duration.toMillisPart() / 100 + " s";
    }
}
