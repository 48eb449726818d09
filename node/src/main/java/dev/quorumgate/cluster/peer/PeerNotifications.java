package dev.quorumgate.cluster.peer;

import dev.quorumgate.storage.directory.NodeId;

/** Receives what other nodes send with their requests for a report. Thread-safe. */
public interface PeerNotifications {
    /** Receives whether the leader of {@code term} refuses pushes for lack of space. */
    void pushesRefused(boolean refused, long term);

    /** The result of a comparison: whether this node has the same data as the majority at a log index. */
    void compared(boolean isSame, long index);

    /** A member is about to exit because of a fault. */
    void exits(NodeId member, String reason);

    /** A member that knows no leader has asked this node. */
    void leaderless(NodeId id);

    /** Receives that a member of another cluster asked for the member {@code peerId} at this node's address. */
    void askedByAnotherCluster(String clusterId, String peerId);
}
