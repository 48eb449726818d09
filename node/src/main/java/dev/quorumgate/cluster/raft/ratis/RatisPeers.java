package dev.quorumgate.cluster.raft.ratis;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** Converts between cluster members and Ratis peers. */
public final class RatisPeers {
    private RatisPeers() {}

    static NodeId toNodeId(RaftPeerId id) {
        return NodeId.of(id.toString());
    }

    public static RaftPeerId toPeerId(NodeId id) {
        return RaftPeerId.valueOf(id.toString());
    }

    /** Converts Ratis peers to members, sorted by ID. */
    public static List<Member> toMembers(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(RatisPeers::toMember)
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    static Member toMember(RaftPeer peer) {
        return new Member(toNodeId(peer.getId()), peer.getAddress(), peer.getAdminAddress());
    }

    public static RaftPeer toRaftPeer(Member member) {
        return newPeerBuilder(member).build();
    }

    /** Converts a member to a Ratis listener (non-voter), for the configuration that Ratis reads at startup. */
    public static RaftPeer toListenerPeer(Member member) {
        return newPeerBuilder(member).setStartupRole(RaftPeerRole.LISTENER).build();
    }

    private static RaftPeer.Builder newPeerBuilder(Member member) {
        return RaftPeer.newBuilder()
                .setId(toPeerId(member.id()))
                .setAddress(member.raftAddress())
                .setAdminAddress(member.adminAddress());
    }
}
