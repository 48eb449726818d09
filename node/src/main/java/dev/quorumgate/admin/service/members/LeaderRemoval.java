package dev.quorumgate.admin.service.members;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NotLeaderException;
import dev.quorumgate.cluster.model.RefusedException;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Optional;

/** Transfers leadership before the leader is removed. The new leader then continues with the call. */
final class LeaderRemoval {
    private LeaderRemoval() {}

    /**
     * Does nothing if {@code removed} is not this node.
     *
     * @throws NotLeaderException if another voter leads now
     */
    static void transferLeadership(
            ClusterAdmin admin, Member removed, MembershipSafetyCheck guard, CallDeadline deadline) throws Exception {
        if (!removed.id().equals(admin.self().id())) {
            return;
        }
        NodeId next = guard.nextLeader(removed)
                .orElseThrow(() -> new RefusedException(
                        removed.name() + " is the leader, and no other voter can take over",
                        Optional.empty(),
                        "repair the other members first: quorumgate status",
                        false));
        Member leader = deadline.await(admin.transferLeadership(next, deadline.left()));
        throw new NotLeaderException(leader.name() + " is now the leader");
    }
}
