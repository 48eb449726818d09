package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.ELECTION_TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.TestSettings;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PeerAddressUpdaterTest {
    /** While catching up, the joining node reads the moved member's old address from the log before the new address. */
    @Test
    void newlyJoinedLeaderReachesMovedMemberAtNewAddress(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.of(directory, 1)) {
            cluster.stop(cluster.leader());
            Member moved = TestSettings.member("n1");
            cluster.start(new TestSettings(moved, cluster.dataDirectory(moved)));
            Member newcomer = cluster.startJoiningNode("n2");
            cluster.changeMembership(
                    cluster.members().withMemberReplaced(moved, moved).withVoter(newcomer));
            await().atMost(TIMEOUT).until(cluster.node(newcomer)::isMember);

            // A slow election can outlast the transfer, which then fails although the newcomer wins.
            await().atMost(TIMEOUT).ignoreExceptions().until(() -> {
                Member leader = cluster.leader();
                return awaitResult(cluster.node(leader).transferLeadership(newcomer.id(), ELECTION_TIMEOUT))
                        .equals(newcomer);
            });

            cluster.push();
            assertThat(cluster.leader()).isEqualTo(newcomer);
            assertThat(cluster.readGroupCount(moved)).isEqualTo(cluster.pushCount());
        }
    }
}
