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
public class Neighbours implements PeerLink {
    private final Map<String, RaftNode> nodes;

    /**
     * Creates a link to the given nodes.
     *
     * @param nodes a live map of the running nodes, keyed by node ID
     */
    public Neighbours(Map<String, RaftNode> nodes) {
        this.nodes = nodes;
    }

    @Override
    public CompletableFuture<ProposeResult> propose(
            Member member, Proposal proposal, boolean mayHandOn, Duration timeout) {
        return ask(member, node -> node.propose(proposal, mayHandOn ? timeout : Duration.ZERO))
                .exceptionally(failure -> new ProposeResult.NotAppended("nobody is there"));
    }

    @Override
    public CompletableFuture<ReadIndexResult> readIndex(Member leader, Duration timeout) {
        return ask(leader, RaftNode::readIndex);
    }

    @Override
    public CompletableFuture<Boolean> canConnect(String address, Duration timeout) {
        return PortCheck.problem(address, timeout).thenApply(Optional::isEmpty);
    }

    @Override
    public CompletableFuture<Long> currentTerm(Member voter, Duration timeout) {
        return ask(
                voter,
                node -> CompletableFuture.completedFuture(node.currentTerm().orElseThrow()));
    }

    @Override
    public CompletableFuture<JoinReply> join(Member leader, JoinRequest request, Duration timeout) {
        return ask(leader, node -> node.join(request));
    }

    @Override
    public CompletableFuture<Void> notifyRemoved(Member removed, long configurationIndex, String by, Duration timeout) {
        return ask(removed, node -> {
            node.notifyRemoved(removed.id(), configurationIndex, by);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletableFuture<IsMemberReply> isMember(Member asked, NodeId id, Duration timeout) {
        return ask(
                asked,
                node -> CompletableFuture.completedFuture(node.isMember(id).orElseThrow()));
    }

    private <T> CompletableFuture<T> ask(Member peer, Function<RaftNode, CompletableFuture<T>> question) {
        return CompletableFuture.completedFuture(peer.id().toString()).thenCompose(id -> {
            RaftNode node = nodes.get(id);
            return node == null
                    ? CompletableFuture.failedFuture(new IllegalStateException("nobody is there"))
                    : question.apply(node);
        });
    }
}
