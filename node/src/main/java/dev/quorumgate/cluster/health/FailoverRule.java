package dev.quorumgate.cluster.health;

import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.reports.MemberStatus;
import java.time.Duration;
import java.util.List;

/**
 * Decides whether an election is better than an impaired leader. Keeping a leader needs no disk, but electing one does. A slow member is also
 * safest as the leader: as a follower, it could not vote in time if its successor failed.
 */
record FailoverRule(Duration electionTimeout, Duration pushTimeout) {
    /**
     * A push waits for the fsync in progress and for its own, and under load for that of an earlier batch too. A leader that still commits
     * yields only to an election that is likely and quick. Otherwise a chance is enough.
     *
     * @param isBroken whether the leader has another fault than a slow disk
     */
    boolean isWorthIt(Duration sync, boolean isBroken, List<MemberStatus> others, int voters) {
        int quorum = QuorumSafety.majorityOf(voters);
        if (isBroken || timesOut(sync)) {
            // A candidate writes its own vote before its timeout starts.
            return votesWithin(electionTimeout, others) >= quorum - 1;
        }
        return timesOut(sync.multipliedBy(3))
                && !timesOut(electionTimeout.multipliedBy(2))
                && votesWithin(electionTimeout.multipliedBy(2).dividedBy(3), others) >= quorum;
    }

    private boolean timesOut(Duration wait) {
        return wait.compareTo(pushTimeout) >= 0;
    }

    private static long votesWithin(Duration time, List<MemberStatus> others) {
        return StepAsideRule.ofVoters(others)
                .filter(voter -> voter.voteTime().compareTo(time) < 0)
                .count();
    }
}
