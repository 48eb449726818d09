package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.util.List;

/** What the members of a cluster talk over. */
public interface Network {
    /** Makes a place for a node. */
    NodeAddress join(String node) throws IOException, InterruptedException;

    /** The address by which the other members know a node. */
    default NodeAddress advertised(String node, NodeAddress address) {
        return address;
    }

    /** The prefix that makes a command run on the machine of that node. */
    default List<String> commandPrefix(String node) {
        return List.of();
    }

    /** Flags by which a node listens elsewhere than the others reach it. */
    default List<String> flags(String node) {
        return List.of();
    }

    /** All on 127.0.0.1. */
    Network LOOPBACK = node -> NodeAddress.onLoopback();
}
