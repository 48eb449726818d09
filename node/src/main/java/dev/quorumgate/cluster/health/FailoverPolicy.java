package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * Decides whether an impaired leader should give up leadership. With slow disks, an election can be worse: keeping a
 * leader needs no fsync, but electing a leader needs several.
 */
record FailoverPolicy(Duration electionTimeout, Duration pushTimeout) {
    /**
     * Returns whether an election is preferable to keeping this leader. A push waits for up to three fsyncs: the fsync
     * in progress, its own, and under load that of an earlier batch. A leader that still commits in time steps down
     * only if the election would be fast.
     *
     * @param hasOtherFault true if the leader has a fault other than a slow disk
     */
    boolean shouldFailOver(Duration syncLatency, boolean hasOtherFault, List<MemberStatus> others, int voters) {
        if (hasOtherFault || reachesPushTimeout(syncLatency)) {
            return true;
        }
        long fastVoters = FencingPolicy.recentVoterReports(others)
                .filter(voter -> voter.syncLatency().compareTo(electionTimeout.dividedBy(3)) < 0)
                .count();
        return reachesPushTimeout(syncLatency.multipliedBy(3))
                && !reachesPushTimeout(electionTimeout.multipliedBy(2))
                && fastVoters >= QuorumSafety.quorumSizeOf(voters);
    }

    /**
     * Returns the fsync latency of the slowest voter that this node needs to win an election. Where possible, the
     * quorum excludes the leader, whose failure causes the election, and impaired or unresponsive members.
     */
    static Duration quorumSyncLatency(List<MemberStatus> others, int voters) {
        int needed = QuorumSafety.quorumSizeOf(voters) - 1;
        List<NodeReport> fastest = FencingPolicy.recentVoterReports(
                        others.stream().filter(MemberStatus::isResponding).toList())
                .filter(voter -> voter.isRunning()
                        && voter.role() != RaftStatus.Role.LEADER
                        && voter.impairmentReason().isEmpty())
                .sorted(Comparator.comparing(NodeReport::syncLatency))
                .limit(needed)
                .toList();
        Stream<NodeReport> requiredVoters =
                fastest.size() == needed ? fastest.stream() : FencingPolicy.recentVoterReports(others);
        return requiredVoters
                .map(NodeReport::syncLatency)
                .max(Comparator.naturalOrder())
                .orElse(Duration.ZERO);
    }

    private boolean reachesPushTimeout(Duration wait) {
        return wait.compareTo(pushTimeout) >= 0;
    }
}
