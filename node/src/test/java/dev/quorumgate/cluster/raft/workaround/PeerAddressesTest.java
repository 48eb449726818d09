package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.ELECTION_TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.resultOf;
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
class PeerAddressesTest {
    /** While catching up, the joining node reads the moved member's old address from the log before the new address. */
    @Test
    void aLeaderThatJoinedLaterReachesAMemberAtItsNewAddress(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.of(directory, 1)) {
            cluster.stop(cluster.leader());
            Member moved = TestSettings.member("n1");
            cluster.start(new TestSettings(moved, cluster.storage(moved)));
            Member newcomer = cluster.newcomer("n2");
            cluster.change(cluster.members().replacing(moved, moved).addingVoter(newcomer));
            await().atMost(TIMEOUT).until(cluster.node(newcomer)::isMember);

            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> resultOf(cluster.node(moved).transferLeadership(newcomer.id(), ELECTION_TIMEOUT))
                            .equals(newcomer));

            cluster.push();
            assertThat(cluster.leader()).isEqualTo(newcomer);
            assertThat(cluster.readOf(moved)).isEqualTo(cluster.pushes());
        }
    }
}
