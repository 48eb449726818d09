package dev.quorumgate.cluster.model;

import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A node that was started with {@code --cluster.join} and waits to be added to the cluster.
 *
 * @param node its id and addresses
 * @param previousId its id before it moved to another address; empty for a node that was not a member before
 * @param isReady whether its Raft server is running, so that it can receive the log
 * @param heardNanos when it last asked to be added, by {@link System#nanoTime}
 */
public record JoiningNode(Member node, Optional<NodeId> previousId, boolean isReady, long heardNanos) {

    /** The command that makes a waiting node a voter, without the name of the program. It replaces a member with the same name or address. */
    public static String commandFor(Member node, List<Member> members) {
        return Stream.concat(
                        members.stream().filter(member -> member.name().equals(node.name())),
                        members.stream().filter(member -> member.raftAddress().equals(node.raftAddress())))
                .findFirst()
                .map(member -> "member replace " + member.name() + " " + node.brief())
                .orElse("member add " + node.brief() + " --promote");
    }
}
