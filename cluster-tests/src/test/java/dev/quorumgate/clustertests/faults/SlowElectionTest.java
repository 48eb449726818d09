package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: members elect a leader although storing a vote takes longer than the election timeout.
 * {@link DegradedMemberTest} has more cases.
 */
@ClusterTest
@Tag("long")
class SlowElectionTest {
    @Test
    void electsLeaderOnSlowDisks(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        TestCluster cluster = disks.installIn(run.cluster()).start();
        ClusterNode leader = cluster.leader();
        for (ClusterNode node : cluster.allNodes()) {
            disks.slowDown(node, Duration.ofMillis(600));
        }

        leader.kill();

        assertThat(cluster.leader().gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
    }
}
