package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * A peer link that fails the test on any request. Used for single nodes, and as a base class for fakes that override
 * the requests they expect.
 */
public class NoPeers implements PeerLink {
    @Override
    public CompletableFuture<ProposeResult> propose(
            Member member, Proposal proposal, boolean mayForward, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(Member leader, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }

    @Override
    public CompletableFuture<Boolean> canConnect(String address, Duration timeout) {
        return CompletableFuture.completedFuture(false);
    }

    @Override
    public CompletableFuture<Long> currentTerm(Member voter, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }

    @Override
    public CompletableFuture<JoinReply> join(Member leader, JoinRequest request, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }

    @Override
    public CompletableFuture<Void> notifyRemoved(
            Member removed, long configurationIndex, String removedBy, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }

    @Override
    public CompletableFuture<IsMemberReply> isMember(Member peer, NodeId id, Duration timeout) {
        throw new AssertionError("there is nobody to ask");
    }
}
