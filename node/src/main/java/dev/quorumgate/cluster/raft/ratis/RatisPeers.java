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

    static NodeId of(RaftPeerId id) {
        return NodeId.of(id.toString());
    }

    public static RaftPeerId ratis(NodeId id) {
        return RaftPeerId.valueOf(id.toString());
    }

    /** Converts Ratis peers to members, sorted by ID. */
    public static List<Member> members(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(RatisPeers::member)
                .sorted(Comparator.comparing(Member::id))
                .toList();
    }

    static Member member(RaftPeer peer) {
        return new Member(of(peer.getId()), peer.getAddress(), peer.getAdminAddress());
    }

    public static RaftPeer ratis(Member member) {
        return builder(member).build();
    }

    /** Converts a member to a Ratis listener (non-voter), for the configuration that Ratis reads at startup. */
    public static RaftPeer listener(Member member) {
        return builder(member).setStartupRole(RaftPeerRole.LISTENER).build();
    }

    private static RaftPeer.Builder builder(Member member) {
        return RaftPeer.newBuilder()
                .setId(ratis(member.id()))
                .setAddress(member.raftAddress())
                .setAdminAddress(member.adminAddress());
    }
}
