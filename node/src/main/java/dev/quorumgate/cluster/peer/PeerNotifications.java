package dev.quorumgate.cluster.peer;

import dev.quorumgate.storage.directory.NodeId;

/** Receives the notifications that other nodes attach to their status report requests. Thread-safe. */
public interface PeerNotifications {
    /** Called when the leader of {@code term} announces whether it rejects pushes for lack of space. */
    void onPushAdmissionDecision(boolean refused, long term);

    /** Called when a member is about to exit because of a fault. */
    void onMemberExiting(NodeId member, String reason);

    /** Called when a member that knows no leader polls this node. */
    void onLeaderlessMember(NodeId id);

    /** Called when a member of another cluster sends a request for {@code peerId} to this node's address. */
    void onForeignClusterRequest(String clusterId, String peerId);
}
