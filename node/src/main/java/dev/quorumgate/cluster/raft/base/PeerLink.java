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
 * Sends requests to other nodes. Thread-safe. Each future completes within {@code timeout}, on any thread. It fails if the
 * other node cannot be reached or does not answer.
 */
public interface PeerLink {
    /**
     * Sends a batch to the leader. Never fails: after a broken connection the result is unknown. Completing or canceling the future
     * withdraws the batch, as far as that is possible.
     *
     * @param mayHandOn whether a member that does not lead may forward the batch to the leader
     */
    CompletableFuture<ProposeResult> propose(Member member, Proposal proposal, boolean mayHandOn, Duration timeout);

    /** Asks the leader for a read index. */
    CompletableFuture<ReadIndexResult> readIndex(Member leader, Duration timeout);

    /** Forwards the request of a node that wants to be added to the leader. */
    CompletableFuture<JoinReply> join(Member leader, JoinRequest request, Duration timeout);

    /**
     * Notifies a node that it was removed from the cluster.
     *
     * @param configurationIndex log index of the configuration without the node
     * @param by name of the leader that removed it
     */
    CompletableFuture<Void> notifyRemoved(Member removed, long configurationIndex, String by, Duration timeout);

    /** Asks a member whether a node is still a member. */
    CompletableFuture<IsMemberReply> isMember(Member asked, NodeId id, Duration timeout);

    /** Whether the port at {@code host:port} accepts connections. Sends nothing. */
    CompletableFuture<Boolean> canConnect(String address, Duration timeout);

    /** Asks a voter for its term. */
    CompletableFuture<Long> currentTerm(Member voter, Duration timeout);
}
