package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Decides whether an election is better than an impaired leader. Keeping a leader needs no fsync, but electing one needs several. */
record FailoverPolicy(Duration electionTimeout, Duration pushTimeout) {
    /**
     * A push waits for the fsync in progress and for its own, and under load for that of an earlier batch too. A leader that still commits
     * yields only to a quick election.
     *
     * @param isBroken whether the leader has another fault than a slow disk
     */
    boolean isWorthIt(Duration sync, boolean isBroken, List<MemberStatus> others, int voters) {
        if (isBroken || timesOut(sync)) {
            return true;
        }
        long fastVoters = FencingPolicy.ofVoters(others)
                .filter(voter -> voter.syncLatency().compareTo(electionTimeout.dividedBy(3)) < 0)
                .count();
        return timesOut(sync.multipliedBy(3))
                && !timesOut(electionTimeout.multipliedBy(2))
                && fastVoters >= QuorumSafety.majorityOf(voters);
    }

    /**
     * The fsync latency of the slowest voter that this node needs for a quorum. It cannot rely on the leader, whose failure
     * causes the election, or on a member that is impaired or silent.
     */
    static Duration quorumSyncLatency(List<MemberStatus> others, int voters) {
        int needed = QuorumSafety.majorityOf(voters) - 1;
        List<NodeReport> fastest = FencingPolicy.ofVoters(
                        others.stream().filter(MemberStatus::responses).toList())
                .filter(voter -> voter.isRunning()
                        && voter.role() != RaftStatus.Role.LEADER
                        && voter.impairedBecause().isEmpty())
                .sorted(Comparator.comparing(NodeReport::syncLatency))
                .limit(needed)
                .toList();
        Stream<NodeReport> awaited = fastest.size() == needed ? fastest.stream() : FencingPolicy.ofVoters(others);
        return awaited.map(NodeReport::syncLatency)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private boolean timesOut(Duration wait) {
        return wait.compareTo(pushTimeout) >= 0;
    }
}
