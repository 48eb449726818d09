package dev.quorumgate.cluster.raft.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.JoiningNode;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.proto.peer.JoinRequest;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.storage.directory.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that the list of joining nodes contains only nodes that can be added and that still run at their address. */
class JoiningNodesTest {
    private static final Member FOUNDER = new Member(NodeId.of("n1"), "h1:1", "h1:2");

    private ClusterConfiguration members = new ClusterConfiguration(3, List.of(FOUNDER), List.of());
    private final JoiningNodes nodes = new JoiningNodes("c1", () -> members, () -> 0);

    @Test
    void forgetsThePreviousProcessAtAnAddress() {
        nodes.join(request("n4~00000001"));
        nodes.join(request("n4~00000002"));

        assertThat(ids()).containsExactly("n4~00000002");
    }

    @Test
    void listsOnlyNodesThatAreNoMembers() {
        nodes.join(request("n4~00000001"));

        members = members.adding(node("n4~00000001"));

        assertThat(ids()).isEmpty();
    }

    private List<String> ids() {
        return nodes.all().stream()
                .map(JoiningNode::node)
                .map(node -> node.id().toString())
                .toList();
    }

    private static JoinRequest request(String id) {
        return JoinRequest.newBuilder()
                .setClusterId("c1")
                .setNode(node(id).toMessage())
                .setLogFormatMax(LogFormat.NEWEST)
                .setReady(true)
                .build();
    }

    private static Member node(String id) {
        return new Member(NodeId.of(id), "h4:1", "h4:2");
    }
}
