package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node that was started with {@code --cluster.join} and is waiting to be added to the cluster.
 *
 * @param node the node's ID and addresses
 * @param previousId the node's ID before it moved to another address, or empty if it was not a member before
 * @param isReady true if the node's Raft server is running and can receive the log
 * @param lastRequestNanos the {@link System#nanoTime} of the node's last join request
 */
public record JoiningNode(Member node, Optional<NodeId> previousId, boolean isReady, long lastRequestNanos) {

    /**
     * Returns the CLI command, without the program name, that makes a joining node a voter. If a member has the same
     * name or address, the command replaces that member.
     */
    public static String buildAddOrReplaceCommand(Member node, List<Member> members) {
        return Stream.concat(
                        members.stream().filter(member -> member.name().equals(node.name())),
                        members.stream().filter(member -> member.raftAddress().equals(node.raftAddress())))
                .findFirst()
                .map(member -> "member replace " + member.name() + " " + node.toShortString())
                .orElse("member add " + node.toShortString() + " --promote");
    }
}
