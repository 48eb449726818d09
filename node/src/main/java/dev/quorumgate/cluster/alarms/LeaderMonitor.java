package dev.quorumgate.cluster.alarms;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.MemberStatus;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;

/**
 * Raises an alarm if this node has no leader, or is one of two leaders, for much longer than an election takes.
 * Thread-safe.
 */
public final class LeaderMonitor {
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(10);
    private static final int TIMEOUT_ELECTIONS = 5;

    private static final String TWO_LEADERS =
            "this node and another member are both leaders, so they may store different pushes; stop the leader that has lost the member list, and replace it: quorumgate member replace";

    private final NodeId self;
    private final AlarmRegistry alarms;
    private final long timeoutNanos;
    private final LongSupplier nanoTime;

    private OptionalLong otherLeaderNanos = OptionalLong.empty();
    private State state = State.FINE;
    private long stateSinceNanos;
    private volatile Optional<String> unhealthyReason = Optional.empty();

    private enum State {
        FINE,
        NO_LEADER,
        TWO_LEADERS
    }

    /**
     * Creates the monitor.
     *
     * @param nanoTime a monotonic clock, in nanoseconds
     */
    public LeaderMonitor(NodeId self, AlarmRegistry alarms, Duration electionTimeout, LongSupplier nanoTime) {
        this.self = self;
        this.alarms = alarms;
        this.timeoutNanos = Math.max(TIMEOUT_MIN.toNanos(), TIMEOUT_ELECTIONS * electionTimeout.toNanos());
        this.nanoTime = nanoTime;
    }

    /**
     * Records a request from another member that acts as leader. A node that has lost its member list polls no members,
     * so it cannot detect a second leader otherwise.
     */
    public synchronized void recordOtherLeader() {
        otherLeaderNanos = OptionalLong.of(nanoTime.getAsLong());
    }

    /**
     * Returns why this node is unhealthy, or empty if it is healthy. A node that only lacks a quorum is healthy: the
     * missing members are at fault, and an orchestrator must not restart the remaining nodes.
     */
    public Optional<String> unhealthyReason() {
        return unhealthyReason;
    }

    /** Raises or clears the leader alarms. Must be called at least once per second. */
    public synchronized void check(LocalState local, List<MemberStatus> others) {
        long now = nanoTime.getAsLong();
        State current = evaluateState(local, others, now);
        if (current != state) {
            state = current;
            stateSinceNanos = now;
            alarms.clear(Alarm.Kind.NO_LEADER, self.name());
            alarms.clear(Alarm.Kind.TWO_LEADERS, self.name());
        }
        if (state == State.FINE || now - stateSinceNanos < timeoutNanos) {
            unhealthyReason = Optional.empty();
        } else if (state == State.TWO_LEADERS) {
            alarms.raise(Alarm.Kind.TWO_LEADERS, self.name(), TWO_LEADERS);
            unhealthyReason = Optional.of(TWO_LEADERS);
        } else {
            raiseNoLeaderAlarm(local.members(), others);
        }
    }

    private State evaluateState(LocalState local, List<MemberStatus> others, long now) {
        if (local.leader().isEmpty()) {
            return local.isFenced() || local.members().voters().isEmpty() ? State.FINE : State.NO_LEADER;
        }
        boolean hasOtherLeader = otherLeaderNanos.stream()
                        .anyMatch(seenNanos -> now - seenNanos <= MemberStatus.RECENT_AGE_MAX.toNanos())
                || others.stream()
                        .flatMap(other -> other.recentReport().stream())
                        .anyMatch(report -> report.role() == RaftStatus.Role.LEADER);
        return local.isLeader() && hasOtherLeader ? State.TWO_LEADERS : State.FINE;
    }

    private void raiseNoLeaderAlarm(ClusterConfiguration members, List<MemberStatus> others) {
        int voters = members.voters().size();
        long downVoters = others.stream()
                .filter(other -> other.isVoter() && !other.isRunning())
                .count();
        boolean isQuorumRunning = voters - downVoters >= QuorumSafety.quorumSizeOf(voters);
        String detail = isQuorumRunning
                ? "this node has no leader, although a majority of the voters is running; check disk space and latency, the"
                        + " logs, and the network between the nodes"
                : "this node has no leader, and cannot reach a majority of the voters; start the missing members, or check the network between the nodes";
        alarms.raise(Alarm.Kind.NO_LEADER, self.name(), detail);
        unhealthyReason = isQuorumRunning ? Optional.of(detail) : Optional.empty();
    }
}
