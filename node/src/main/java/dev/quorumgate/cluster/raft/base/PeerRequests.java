package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.GroupDigest;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Iterator;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Handles RPCs from other nodes. Thread-safe; any thread may complete the futures. */
public interface PeerRequests {
    NodeId id();

    /**
     * Appends another node's command batch to the log, if this node is the leader.
     *
     * @param forwardTimeout the timeout for forwarding the batch to the leader, or zero to forbid forwarding
     */
    CompletableFuture<ProposeResult> propose(Proposal proposal, Duration forwardTimeout);

    CompletableFuture<ReadIndexResult> readIndex();

    /**
     * Handles a new node's join request, or forwards the request to the leader.
     *
     * @throws IllegalArgumentException if the request has an invalid node ID
     */
    CompletableFuture<JoinReply> join(JoinRequest request);

    /** Handles a leader's notification that this node was removed from the cluster. */
    void notifyRemoved(NodeId removed, long configurationIndex, String leaderName);

    /**
     * Returns whether the given node is a cluster member, or empty while this node knows no committed configuration.
     */
    Optional<IsMemberReply> isMember(NodeId id);

    /**
     * Appends a barrier entry (an entry without commands) to the log.
     *
     * @return the entry's log index; fails with {@link dev.quorumgate.cluster.model.NotLeaderException} unless this
     *     node is the leader
     */
    CompletableFuture<Long> appendBarrier();

    /**
     * Returns the hashes of all groups as of the barrier entry at {@code index}, in grouping key order, or empty if
     * this node no longer retains that state view.
     */
    Optional<Iterator<GroupDigest>> groupDigests(long index);

    /** Returns the current Raft term, or empty while Raft is not running. */
    Optional<Long> currentTerm();
}
