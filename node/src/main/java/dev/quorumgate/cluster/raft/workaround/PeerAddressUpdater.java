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
public final class PeerAddressUpdater {
    private final RaftServer.Division division;
    private final PeerProxyMap<?> connections;
    private final Map<?, ?> peers;

    public PeerAddressUpdater(RaftServer.Division division) {
        this.division = division;
        this.connections =
                ((RaftServerRpcWithProxy<?, ?>) division.getRaftServer().getServerRpc()).getProxies();
        this.peers = (Map<?, ?>) PrivateField.get(connections, "peers");
    }

    /** Replaces each cached peer address that differs from the newest configuration. */
    public void update() {
        for (RaftPeer peer : division.getRaftConf().getCurrentPeers()) {
            Object cachedPeer = peers.get(peer.getId());
            if (cachedPeer != null
                    && !((RaftPeer) PrivateField.get(cachedPeer, "peer"))
                            .getAddress()
                            .equals(peer.getAddress())) {
                // Ratis takes this lock before it reports a missing peer.
                synchronized (PrivateField.get(connections, "resetLock")) {
                    connections.resetProxy(peer.getId());
                    peers.remove(peer.getId());
                    connections.addRaftPeers(peer);
                }
            }
        }
    }
}
