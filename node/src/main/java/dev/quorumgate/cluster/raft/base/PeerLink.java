package dev.quorumgate.cluster.raft.base;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends RPCs to other nodes. Each future completes within {@code timeout}, on any thread, and fails if the peer is
 * unreachable or does not respond. Thread-safe.
 */
public interface PeerLink {
    /**
     * Sends a command batch to the leader. The future never fails; a broken connection yields an unknown result.
     * Completing or canceling the future withdraws the batch on a best-effort basis.
     *
     * @param mayForward true if a recipient that is not the leader may forward the batch to the leader
     */
    CompletableFuture<ProposeResult> propose(Member member, Proposal proposal, boolean mayForward, Duration timeout);

    /** Asks the leader for a read index. */
    CompletableFuture<ReadIndexResult> readIndex(Member leader, Duration timeout);

    /** Forwards a new node's join request to the leader. */
    CompletableFuture<JoinReply> join(Member leader, JoinRequest request, Duration timeout);

    /**
     * Notifies a node that it was removed from the cluster.
     *
     * @param configurationIndex the log index of the configuration that excludes the node
     * @param leaderName the name of the leader that removed the node
     */
    CompletableFuture<Void> notifyRemoved(Member removed, long configurationIndex, String leaderName, Duration timeout);

    /** Asks a peer whether the given node is still a cluster member. */
    CompletableFuture<IsMemberReply> isMember(Member peer, NodeId id, Duration timeout);

    /** Checks whether {@code host:port} accepts connections, without sending any data. */
    CompletableFuture<Boolean> canConnect(String address, Duration timeout);

    /** Asks a voter for its term. */
    CompletableFuture<Long> currentTerm(Member voter, Duration timeout);
}
