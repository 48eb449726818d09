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
 * Compares the voters' clocks and the cluster time with the leader's {@link QuorumClock}, which timestamps all pushes.
 * A single thread updates the monitor, and any thread may read it.
 */
final class ClockSkewMonitor {
    /**
     * How far cluster time may be ahead of the quorum's time. Time synchronization may set a clock back slightly, and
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
     * Compares a member's clock with the quorum's time, and updates the member's alarm.
     *
     * @param requestTime the quorum's time at which the request was sent
     * @param memberTime the member's time when it responded
     * @param roundTrip the round-trip time of the request
     */
    void compareMemberClock(String member, Instant requestTime, Instant memberTime, Duration roundTrip) {
        Duration ahead = Duration.between(requestTime.plus(roundTrip.dividedBy(2)), memberTime);
        boolean isSkewed = ahead.abs().compareTo(QuorumClock.TOLERANCE.plus(roundTrip.dividedBy(2))) > 0;
        int streak = streaks.merge(
                member, isSkewed ? 1 : -1, (previous, step) -> previous * step > 0 ? previous + step : step);
        if (streak >= STREAK_MIN) {
            raiseSkewAlarm(member, ahead);
        } else if (streak <= -STREAK_MIN) {
            alarms.clear(Alarm.Kind.CLOCK_SKEW, member);
        }
    }

    /**
     * Updates this node's own alarm. Both arguments are relative to the quorum's time. Cluster time never decreases, so
     * it stands still after the clocks of a quorum were ahead.
     */
    void checkLeader(Duration localSkew, Duration clusterTimeAhead) {
        if (clusterTimeAhead.compareTo(AHEAD_MAX) > 0) {
            alarms.raise(
                    Alarm.Kind.CLOCK_SKEW,
                    self,
                    "cluster time is " + Quantities.formatShortDuration(clusterTimeAhead)
                            + " ahead of the members' clocks, so push times do not advance and jobs do not become overdue. If the clocks are wrong, correct them. Otherwise wait until they catch up, or see 'quorumgate backup rewind --help'");
        } else if (!localSkew.isZero()) {
            raiseSkewAlarm(self, localSkew);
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

    private void raiseSkewAlarm(String member, Duration ahead) {
        alarms.raise(
                Alarm.Kind.CLOCK_SKEW,
                member,
                "its clock is " + formatSkew(ahead.abs()) + (ahead.isNegative() ? " behind" : " ahead of")
                        + " the time with which the leader, " + self
                        + ", stamps pushes; check which clock is right, and synchronize all nodes with NTP");
    }

    private static String formatSkew(Duration duration) {
        return duration.toMinutes() > 0
                ? Quantities.formatShortDuration(duration)
                : duration.toSeconds() + "." + duration.toMillisPart() / 100 + " s";
    }
}
