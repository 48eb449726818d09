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
 * Compares the clocks of others, and the cluster time, with the clock of this leader, which sets the times of pushes. One thread updates it, and any
 * thread may read it.
 */
final class ClockSkewMonitor {
    private static final Duration TOLERANCE = Duration.ofMillis(500);

    /** A time service may set a clock back a little, and cluster time then pauses for just as long. */
    private static final Duration AHEAD_MAX = Duration.ofSeconds(5);

    /** The number of equal results before an alarm is raised or cleared, because a single response may be delayed. */
    private static final int TIMES = 3;

    private final String self;
    private final AlarmRegistry board;

    /** How often in a row a clock was wrong, or right if negative. */
    private final Map<String, Integer> rows = new ConcurrentHashMap<>();

    ClockSkewMonitor(String self, AlarmRegistry board) {
        this.self = self;
        this.board = board;
    }

    /**
     * A comparison with the clock of another node.
     *
     * @param asked time of the request by this node's clock
     * @param otherClock time on the other clock when it answered
     * @param way time between the request and the response
     */
    void compare(String member, Instant asked, Instant otherClock, Duration way) {
        Duration ahead = Duration.between(asked.plus(way.dividedBy(2)), otherClock);
        boolean isWrong = ahead.abs().compareTo(TOLERANCE.plus(way.dividedBy(2))) > 0;
        int row = rows.merge(member, isWrong ? 1 : -1, (before, step) -> before * step > 0 ? before + step : step);
        if (row >= TIMES) {
            board.raise(
                    Alarm.Kind.CLOCK_SKEW,
                    member,
                    "its clock is " + seconds(ahead.abs()) + (ahead.isNegative() ? " behind" : " ahead of")
                            + " the clock of the leader, " + self
                            + "; push timestamps come from the leader, so check which clock is right, and synchronize all nodes with NTP");
        } else if (row <= -TIMES) {
            board.clear(Alarm.Kind.CLOCK_SKEW, member);
        }
    }

    /** Cluster time never goes back, so it stands still after a leader's clock was ahead. */
    void compareClusterTime(Duration ahead) {
        if (ahead.compareTo(AHEAD_MAX) > 0) {
            board.raise(
                    Alarm.Kind.CLOCK_SKEW,
                    self,
                    "cluster time is " + Quantities.shortText(ahead)
                            + " ahead of its clock, so push times do not advance and jobs do not become overdue. If the clock is wrong, correct it. Otherwise wait until the clock catches up, or see 'quorumgate backup rewind --help'");
        } else {
            board.clear(Alarm.Kind.CLOCK_SKEW, self);
        }
    }

    /** Whether the clock was right at the latest comparison, if there was one. */
    boolean isRight(String member) {
        return member.equals(self) ? !board.has(Alarm.Kind.CLOCK_SKEW, self) : rows.getOrDefault(member, -1) < 0;
    }

    /** Keeps only members that still exist and answer. For others, it is unknown whether their clock is right again. */
    void keepOnly(Set<String> members) {
        for (String member : List.copyOf(rows.keySet())) {
            if (!members.contains(member)) {
                rows.remove(member);
                board.clear(Alarm.Kind.CLOCK_SKEW, member);
            }
        }
    }

    private static String seconds(Duration duration) {
        return duration.toSeconds() + "." + duration.toMillisPart() / 100 + " s";
    }
}
