package dev.quorumgate.cluster.raft.members;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.proto.peer.JoinReply;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The leader's list of nodes that are waiting to be added to the cluster. A joining node repeats its request about once
 * a second, and expires when its requests stop, so the list is not persisted. Thread-safe.
 */
public final class JoiningNodes {
    private static final Duration REQUEST_TTL = Duration.ofSeconds(10);
    private static final int NODES_MAX = 100;

    private final String clusterId;
    private final Supplier<ClusterConfiguration> members;
    private final LongSupplier nanoTime;

    @GuardedBy("this")
    private final Map<NodeId, JoiningNode> nodes = new LinkedHashMap<>();

    public JoiningNodes(String clusterId, Supplier<ClusterConfiguration> members, LongSupplier nanoTime) {
        this.clusterId = clusterId;
        this.members = members;
        this.nanoTime = nanoTime;
    }

    /**
     * Registers a node as waiting to join, unless it is already a member or is ineligible.
     *
     * @throws IllegalArgumentException if the request has an invalid node ID
     */
    public synchronized JoinReply handleJoinRequest(JoinRequest request) {
        if (!request.getClusterId().isEmpty() && !request.getClusterId().equals(clusterId)) {
            return buildRefusal(
                    "its data directory belongs to cluster " + request.getClusterId() + ", and this is cluster "
                            + clusterId + "; give it an empty --storage.path, or correct --cluster.join");
        }
        ClusterConfiguration configuration = members.get();
        Member node = Member.fromProto(request.getNode());
        if (configuration.hasMember(node.id())) {
            nodes.remove(node.id());
            return JoinReply.newBuilder().setMemberSince(configuration.index()).build();
        }
        if (request.getLogFormatMax() < LogFormat.NEWEST) {
            return buildRefusal("it reads log entries up to format " + request.getLogFormatMax()
                    + ", and the log may contain format " + LogFormat.NEWEST + "; upgrade it");
        }
        removeExpired();
        // A restarted node has the same address and a new ID.
        nodes.values().removeIf(other -> other.node().toString().equals(node.toString()));
        if (nodes.size() >= NODES_MAX && !nodes.containsKey(node.id())) {
            return buildRefusal(NODES_MAX + " other nodes are waiting to be added; stop some of them");
        }
        Optional<NodeId> previousId =
                Optional.of(request.getFormerly()).filter(id -> !id.isEmpty()).map(NodeId::of);
        nodes.put(node.id(), new JoiningNode(node, previousId, request.getReady(), nanoTime.getAsLong()));
        return JoinReply.newBuilder()
                .setWaiting(JoinReply.Waiting.newBuilder()
                        .setClusterId(clusterId)
                        .addAllMembers(configuration.allMembers().stream()
                                .map(Member::toProto)
                                .toList())
                        .setNextStep(buildAddCommand(node, previousId, configuration)))
                .build();
    }

    private static JoinReply buildRefusal(String reason) {
        return JoinReply.newBuilder().setRefused(reason).build();
    }

    /**
     * Returns the CLI command that adds a joining node. If the replacement of a moved node was interrupted, its old ID
     * may already have been removed.
     */
    private static String buildAddCommand(
            Member node, Optional<NodeId> previousId, ClusterConfiguration configuration) {
        String command = "quorumgate "
                + JoiningNode.buildAddOrReplaceCommand(
                        node, previousId.isPresent() ? List.of(node) : configuration.allMembers());
        boolean isNameTaken = previousId.isEmpty()
                && configuration.allMembers().stream()
                        .anyMatch(member -> member.name().equals(node.name())
                                && !member.host().equals(node.host()));
        return isNameTaken
                ? command
                        + " (an additional member needs a different --cluster.node-id and an empty data directory instead)"
                : command;
    }

    public synchronized List<JoiningNode> list() {
        removeExpired();
        ClusterConfiguration configuration = members.get();
        return nodes.values().stream()
                .filter(each -> !configuration.hasMember(each.node().id()))
                .toList();
    }

    @GuardedBy("this")
    private void removeExpired() {
        long now = nanoTime.getAsLong();
        nodes.values().removeIf(each -> now - each.lastRequestNanos() > REQUEST_TTL.toNanos());
    }
}
