package dev.quorumgate.cluster.raft.workaround;

import static dev.quorumgate.cluster.raft.LocalCluster.ELECTION_TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.state.command.Outcome;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a fenced member never acts as leader; the manual calls fencing stepping aside. Fencing depends on a test
 * hook that a new Ratis version may stop calling.
 */
@Tag("slow")
class SelfFencingTest {
    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.of(directory, 3);
    }

    @Test
    void fencedLeaderIsReplacedAndKeepsReplicating() throws Exception {
        Member formerLeader = cluster.leader();
        Member follower = cluster.follower();

        cluster.fence(formerLeader);

        assertThat(awaitResult(cluster.pushTo(follower))).isEqualTo(Outcome.ACCEPTED);
        assertThat(cluster.leader()).isNotEqualTo(formerLeader);
        cluster.awaitAllPushes(formerLeader);
        assertThatThrownBy(() -> cluster.readGroupCount(formerLeader))
                .hasMessageContaining("has taken itself out of service");

        cluster.unfence(formerLeader);
        assertThat(cluster.readGroupCount(formerLeader)).isEqualTo(cluster.pushCount());
    }

    @Test
    void fencedFollowerNeverStartsElection() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        cluster.push();
        Member leader = cluster.leader();
        Member fenced = cluster.members()
                .withoutMember(leader)
                .withoutMember(lagging)
                .voters()
                .get(0);
        long term = cluster.statusOf(fenced).term();

        // Of the two survivors, only the fenced member has a log recent enough to win an election.
        cluster.fence(fenced);
        cluster.stop(leader);
        cluster.start(lagging);

        await().during(ELECTION_TIMEOUT.multipliedBy(3))
                .atMost(TIMEOUT)
                .until(() -> cluster.statusOf(fenced).term() == term);
        cluster.unfence(fenced);
        assertThat(cluster.readGroupCount(lagging)).isEqualTo(cluster.pushCount());
    }

    @Test
    void fencedFollowerCountsTowardQuorum() throws Exception {
        List<Member> followers = cluster.followers();
        long term = cluster.statusOf(cluster.leader()).term();

        cluster.fence(followers.get(0));
        cluster.stop(followers.get(1));

        cluster.push();
        assertThat(cluster.statusOf(cluster.leader()).term()).isEqualTo(term);
    }
}
