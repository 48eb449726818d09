package dev.quorumgate.clustertests.harness;

import java.io.IOException;
import java.util.List;

/** The network that connects the members of a test cluster. */
public interface Network {
    /** Adds a node to the network, and returns its address. */
    NodeAddress addNode(String node) throws IOException, InterruptedException;

    /** Returns the address at which the other members reach a node. */
    default NodeAddress advertisedAddress(String node, NodeAddress address) {
        return address;
    }

    /** Returns the prefix that runs a command on the node's simulated host. */
    default List<String> commandPrefix(String node) {
        return List.of();
    }

    /** Returns the flags that a node needs if its listen address differs from its advertised address. */
    default List<String> listenFlags(String node) {
        return List.of();
    }

    /** The network in which all nodes listen on 127.0.0.1. */
    Network LOOPBACK = node -> NodeAddress.onLoopback();
}
