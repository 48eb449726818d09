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
    private static final Member INITIAL_MEMBER = new Member(NodeId.of("n1"), "h1:1", "h1:2");

    private ClusterConfiguration members = new ClusterConfiguration(3, List.of(INITIAL_MEMBER), List.of());
    private final JoiningNodes nodes = new JoiningNodes("c1", () -> members, () -> 0);

    @Test
    void newNodeReplacesPreviousNodeAtSameAddress() {
        nodes.handleJoinRequest(joinRequest("n4~00000001"));
        nodes.handleJoinRequest(joinRequest("n4~00000002"));

        assertThat(joiningNodeIds()).containsExactly("n4~00000002");
    }

    @Test
    void rejectsNodeFromAnotherClusterOrWithOlderLogFormat() {
        JoinRequest valid = joinRequest("n4~00000001");
        JoinRequest foreign = valid.toBuilder().setClusterId("c2").build();
        JoinRequest outdated =
                valid.toBuilder().setLogFormatMax(LogFormat.NEWEST - 1).build();

        assertThat(nodes.handleJoinRequest(foreign).getRefused()).contains("belongs to cluster c2");
        assertThat(nodes.handleJoinRequest(outdated).getRefused()).contains("reads log entries up to format");
        assertThat(joiningNodeIds()).isEmpty();
        assertThat(nodes.handleJoinRequest(valid).hasWaiting()).isTrue();
    }

    @Test
    void omitsNodesThatBecameMembers() {
        nodes.handleJoinRequest(joinRequest("n4~00000001"));

        members = members.withNonVoter(node("n4~00000001"));

        assertThat(joiningNodeIds()).isEmpty();
    }

    private List<String> joiningNodeIds() {
        return nodes.list().stream()
                .map(JoiningNode::node)
                .map(node -> node.id().toString())
                .toList();
    }

    private static JoinRequest joinRequest(String id) {
        return JoinRequest.newBuilder()
                .setClusterId("c1")
                .setNode(node(id).toProto())
                .setLogFormatMax(LogFormat.NEWEST)
                .setReady(true)
                .build();
    }

    private static Member node(String id) {
        return new Member(NodeId.of(id), "h4:1", "h4:2");
    }
}
