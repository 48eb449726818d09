package dev.quorumgate.clustertests.harness;

import dev.quorumgate.FreePorts;
import java.net.URI;

/** The host and ports at which clients and other members reach a node. */
public record NodeAddress(String host, int httpPort, int raftPort, int adminPort) {
    /** Returns a loopback address with free ports. */
    public static NodeAddress onLoopback() {
        return new NodeAddress("127.0.0.1", FreePorts.allocate(), FreePorts.allocate(), FreePorts.allocate());
    }

    public String http() {
        return host + ":" + httpPort;
    }

    public String raft() {
        return host + ":" + raftPort;
    }

    public String admin() {
        return host + ":" + adminPort;
    }

    public URI httpUri() {
        return URI.create("http://" + http());
    }

    /** Formats this address as an entry of {@code --cluster.initial-members}. */
    public String toMemberSpec(String name) {
        return name + "=" + raft() + ":" + adminPort;
    }
}
