package dev.quorumgate.gateway.telemetry;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.QuorumSafety;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.proto.admin.NodeReport.Follower;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Computes how many more failures the cluster can tolerate, using only the leader's data. In contrast,
 * {@code quorumgate status} also queries the other members.
 */
final class FaultTolerance {
    private static final Duration UNRESPONSIVE_AFTER = Duration.ofSeconds(10);

    private FaultTolerance() {}

    /**
     * Returns how many more voters may fail before quorum is lost. The result is negative if quorum is already lost,
     * and empty if this node is not the leader.
     */
    static Optional<Double> compute(RaftStatus status, List<Follower> followers) {
        if (status.role() != RaftStatus.Role.LEADER) {
            return Optional.empty();
        }
        List<Member> voters = status.members().voters();
        long failedVoters = followers.stream()
                .filter(follower -> follower.getSilenceMillis() > UNRESPONSIVE_AFTER.toMillis())
                .filter(follower -> status.members().isVoter(NodeId.of(follower.getPeerId())))
                .count();
        int quorum = QuorumSafety.quorumSizeOf(voters.size());
        return Optional.of((double) (voters.size() - failedVoters - quorum));
    }
}
