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
    private final AlarmRegistry board;
    private final long timeoutNanos;
    private final LongSupplier nanos;

    private OptionalLong otherLeaderNanos = OptionalLong.empty();
    private State state = State.FINE;
    private long stateSinceNanos;
    private volatile Optional<String> unhealthyBecause = Optional.empty();

    private enum State {
        FINE,
        NO_LEADER,
        TWO_LEADERS
    }

    /**
     * Creates the monitor.
     *
     * @param nanos a monotonic clock, in nanoseconds
     */
    public LeaderMonitor(NodeId self, AlarmRegistry board, Duration electionTimeout, LongSupplier nanos) {
        this.self = self;
        this.board = board;
        this.timeoutNanos = Math.max(TIMEOUT_MIN.toNanos(), TIMEOUT_ELECTIONS * electionTimeout.toNanos());
        this.nanos = nanos;
    }

    /**
     * Records a request from another member that acts as leader. A node that has lost its member list polls no members,
     * so it cannot detect a second leader otherwise.
     */
    public synchronized void heardAnotherLeader() {
        otherLeaderNanos = OptionalLong.of(nanos.getAsLong());
    }

    /**
     * Returns why this node is unhealthy, or empty if it is healthy. A node that only lacks a quorum is healthy: the
     * missing members are at fault, and an orchestrator must not restart the remaining nodes.
     */
    public Optional<String> unhealthyBecause() {
        return unhealthyBecause;
    }

    /** Raises or clears the leader alarms. Must be called at least once per second. */
    public synchronized void check(LocalState local, List<MemberStatus> others) {
        long now = nanos.getAsLong();
        State current = state(local, others, now);
        if (current != state) {
            state = current;
            stateSinceNanos = now;
            board.clear(Alarm.Kind.NO_LEADER, self.name());
            board.clear(Alarm.Kind.TWO_LEADERS, self.name());
        }
        if (state == State.FINE || now - stateSinceNanos < timeoutNanos) {
            unhealthyBecause = Optional.empty();
        } else if (state == State.TWO_LEADERS) {
            board.raise(Alarm.Kind.TWO_LEADERS, self.name(), TWO_LEADERS);
            unhealthyBecause = Optional.of(TWO_LEADERS);
        } else {
            raiseNoLeader(local.members(), others);
        }
    }

    private State state(LocalState local, List<MemberStatus> others, long now) {
        if (local.leader().isEmpty()) {
            return local.isAside() || local.members().voters().isEmpty() ? State.FINE : State.NO_LEADER;
        }
        boolean isAnotherHeard = otherLeaderNanos.stream().anyMatch(at -> now - at <= MemberStatus.RECENT.toNanos())
                || others.stream()
                        .flatMap(other -> other.recent().stream())
                        .anyMatch(report -> report.role() == RaftStatus.Role.LEADER);
        return local.leads() && isAnotherHeard ? State.TWO_LEADERS : State.FINE;
    }

    private void raiseNoLeader(ClusterConfiguration members, List<MemberStatus> others) {
        int voters = members.voters().size();
        long down = others.stream()
                .filter(other -> other.isVoter() && !other.isRunning())
                .count();
        boolean isMajorityRunning = voters - down >= QuorumSafety.majorityOf(voters);
        String detail = isMajorityRunning
                ? "this node has no leader, although a majority of the voters is running; check disk space and latency, the"
                        + " logs, and the network between the nodes"
                : "this node has no leader, and cannot reach a majority of the voters; start the missing members, or check the network between the nodes";
        board.raise(Alarm.Kind.NO_LEADER, self.name(), detail);
        unhealthyBecause = isMajorityRunning ? Optional.of(detail) : Optional.empty();
    }
}
