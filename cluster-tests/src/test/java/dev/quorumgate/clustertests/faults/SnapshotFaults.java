package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.common.concurrent.Futures;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The faults of {@link FaultInjector} in which a new leader takes snapshots and purges its log just after its election.
 */
final class SnapshotFaults {
    private static final int UNCOMMITTED_PUSHES = 3;

    /** Long enough for each push to get its own log entry. */
    private static final Duration PUSH_INTERVAL = Duration.ofMillis(150);

    private SnapshotFaults() {}

    /** Triggers an election under load. A node retains the log since its previous snapshot, so purging takes two. */
    static FaultInjector.Action purgeAfterElection(TestCluster cluster) throws Exception {
        Cli cli = cluster.cli();
        cli.runChecked("leader", "step-down");
        cli.runChecked("snapshot", "create");
        cli.runChecked("snapshot", "create");
        return () -> {};
    }

    /**
     * Sends the former leader a snapshot that ends among its uncommitted entries. When the fault is healed, it leads
     * again, and a follower that crashed catches up from it. Other pushes would move the snapshot past those entries.
     */
    static FaultInjector.Action sendSnapshotToFormerLeader(TestRun run, TestCluster cluster) throws Exception {
        ClusterNode former = cluster.leader();
        List<ClusterNode> others = cluster.nodesExcept(former);
        cluster.cli().runChecked("snapshot", "create");
        for (ClusterNode other : others) {
            other.kill();
        }
        for (int i = 0; i < UNCOMMITTED_PUSHES; i++) {
            Futures.whenDone(
                    former.gateway().pushAsync("/job/uncommitted/number/" + i, "rows 1\n"), (response, failure) -> {});
            Await.until(Instant.now().plus(PUSH_INTERVAL));
        }
        former.kill();
        for (ClusterNode other : others) {
            other.start();
        }
        others.forEach(TestCluster::awaitReady);
        ClusterNode leader = TestCluster.leaderAmong(others);
        ClusterNode follower = others.get(1 - others.indexOf(leader));
        Cli cli = Cli.of(run, List.of(leader.address().admin()));
        cli.runChecked("snapshot", "create", leader.name());
        follower.kill();
        return () -> {
            former.start();
            TestCluster.awaitReady(former);
            former.log().awaitMessage("installed a snapshot from the leader");
            assertThat(former.gateway().push("/job/later", "rows 1\n").status()).isEqualTo(200);
            cli.runChecked("leader", "transfer", former.name());
            follower.start();
            TestCluster.awaitReady(follower);
            cli.runChecked("verify");
        };
    }
}
