package dev.quorumgate.cluster.raft.workaround;

import dev.quorumgate.cluster.raft.ratis.PrivateField;
import java.util.Map;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpcWithProxy;
import org.apache.ratis.util.PeerProxyMap;

/**
 * Makes Ratis connect to the addresses in its newest configuration, instead of the first address that it saw for each
 * ID. A joining node replays all earlier configurations, in which a member that bootstrapped alone has a loopback
 * address. If the new node became the leader, it would never reach that member.
 */
public final class PeerAddresses {
    private final RaftServer.Division division;
    private final PeerProxyMap<?> connections;
    private final Map<?, ?> peers;

    public PeerAddresses(RaftServer.Division division) {
        this.division = division;
        this.connections =
                ((RaftServerRpcWithProxy<?, ?>) division.getRaftServer().getServerRpc()).getProxies();
        this.peers = (Map<?, ?>) PrivateField.of(connections, "peers");
    }

    /** Replaces each cached peer address that differs from the newest configuration. */
    public void update() {
        for (RaftPeer current : division.getRaftConf().getCurrentPeers()) {
            Object known = peers.get(current.getId());
            if (known != null
                    && !((RaftPeer) PrivateField.of(known, "peer")).getAddress().equals(current.getAddress())) {
                // Ratis takes this lock before it reports a missing peer.
                synchronized (PrivateField.of(connections, "resetLock")) {
                    connections.resetProxy(current.getId());
                    peers.remove(current.getId());
                    connections.addRaftPeers(current);
                }
            }
        }
    }
}
