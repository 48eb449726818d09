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

/** Answers the requests of other nodes. Thread-safe; any thread may complete the futures. */
public interface PeerRequests {
    NodeId id();

    /**
     * Appends a batch of another node to the log, if this node leads.
     *
     * @param handOnWithin maximum time to forward the batch to the leader; zero if it must not be forwarded
     */
    CompletableFuture<ProposeResult> propose(Proposal proposal, Duration handOnWithin);

    CompletableFuture<ReadIndexResult> readIndex();

    /**
     * Answers a node that wants to be added, or forwards its request to the leader.
     *
     * @throws IllegalArgumentException if the request has an invalid id
     */
    CompletableFuture<JoinReply> join(JoinRequest request);

    /** A leader reports that this node was removed. */
    void notifyRemoved(NodeId removed, long configurationIndex, String by);

    /** Whether a node is a member; empty while this node knows no committed configuration. */
    Optional<IsMemberReply> isMember(NodeId id);

    /**
     * Appends a mark as the leader.
     *
     * @return its log index; or {@link dev.quorumgate.cluster.model.NotLeaderException}
     */
    CompletableFuture<Long> mark();

    /**
     * The hashes of all groups in the view at a mark, in the order of their keys; empty if this node does not have that view
     * any more.
     */
    Optional<Iterator<GroupDigest>> digests(long index);

    /** The current term; empty while Raft is not running. */
    Optional<Long> currentTerm();
}
