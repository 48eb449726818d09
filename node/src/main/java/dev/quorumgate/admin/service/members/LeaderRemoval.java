package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;

/**
 * Transfers leadership before the leader is removed from the cluster. The admin RPC is then retried on the new leader.
 */
final class LeaderRemoval {
    private LeaderRemoval() {}

    /**
     * Transfers leadership to a healthy voter if the member to remove is the local node, and otherwise does nothing.
     *
     * @throws NotLeaderException after a successful transfer, so that the RPC is retried on the new leader
     */
    static void transferLeadership(
            ClusterAdmin admin, Member removed, MembershipSafetyCheck safetyCheck, CallDeadline deadline)
            throws Exception {
        if (!removed.id().equals(admin.self().id())) {
            return;
        }
        NodeId successor = safetyCheck
                .findNextLeader(removed)
                .orElseThrow(() -> new UnsafeOperationException(
                        removed.name() + " is the leader, and no other voter can take over",
                        Optional.empty(),
                        "repair the other members first: quorumgate status",
                        false));
        Member leader = deadline.await(admin.transferLeadership(successor, deadline.remaining()));
        throw new NotLeaderException(leader.name() + " is now the leader");
    }
}
