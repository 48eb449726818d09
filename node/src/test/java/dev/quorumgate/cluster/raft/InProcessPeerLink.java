package dev.quorumgate.cluster.raft;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.base.PeerLink;
import dev.quorumgate.cluster.raft.base.ProposeResult;
import dev.quorumgate.cluster.raft.base.ReadIndexResult;
import dev.quorumgate.common.grpc.PortCheck;
import dev.quorumgate.proto.peer.IsMemberReply;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.storage.codec.Proposal;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A peer link that calls other nodes in the same process directly. Requests to a node that is not running fail. */
public class InProcessPeerLink implements PeerLink {
    private final Map<String, RaftNode> nodes;

    /**
     * Creates a link to the given nodes.
     *
     * @param nodes a live map of the running nodes, keyed by node ID
     */
    public InProcessPeerLink(Map<String, RaftNode> nodes) {
        this.nodes = nodes;
    }

    @Override
    public CompletableFuture<ProposeResult> propose(
            Member member, Proposal proposal, boolean mayForward, Duration timeout) {
        return callPeer(member, node -> node.propose(proposal, mayForward ? timeout : Duration.ZERO))
                .exceptionally(failure -> new ProposeResult.NotAppended("nobody is there"));
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(Member leader, Duration timeout) {
        return callPeer(leader, RaftNode::readIndex);
    }

    @Override
    public CompletableFuture<Boolean> canConnect(String address, Duration timeout) {
        return PortCheck.findConnectError(address, timeout).thenApply(Optional::isEmpty);
    }

    @Override
    public CompletableFuture<Long> currentTerm(Member voter, Duration timeout) {
        return callPeer(
                voter,
                node -> CompletableFuture.completedFuture(node.currentTerm().orElseThrow()));
    }

    @Override
    public CompletableFuture<JoinReply> join(Member leader, JoinRequest request, Duration timeout) {
        return callPeer(leader, node -> node.join(request));
    }

    @Override
    public CompletableFuture<Void> notifyRemoved(
            Member removed, long configurationIndex, String removedBy, Duration timeout) {
        return callPeer(removed, node -> {
            node.notifyRemoved(removed.id(), configurationIndex, removedBy);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<IsMemberReply> isMember(Member peer, NodeId id, Duration timeout) {
        return callPeer(
                peer,
                node -> CompletableFuture.completedFuture(node.isMember(id).orElseThrow()));
    }

    private <T> CompletableFuture<T> callPeer(Member peer, Function<RaftNode, CompletableFuture<T>> request) {
        return CompletableFuture.completedFuture(peer.id().toString()).thenCompose(id -> {
            RaftNode node = nodes.get(id);
            return node == null
                    ? CompletableFuture.failedFuture(new IllegalStateException("nobody is there"))
                    : request.apply(node);
        });
    }
}
