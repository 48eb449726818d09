package dev.quorumgate.cluster.quorum;

import dev.quorumgate.storage.directory.NodeId;

/**
 * A running member's failure to connect to another. A link has a direction, because a firewall may block only one.
 *
 * @param isRaftPortOnly true if the admin port is reachable
 */
public record BrokenLink(NodeId from, NodeId to, boolean isRaftPortOnly) {
    public String describe() {
        return from.name() + " cannot reach " + (isRaftPortOnly ? "the Raft port of " : "") + to.name();
    }
}
