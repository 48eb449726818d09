package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.CrashPoints;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a member that is killed at any step of receiving or taking a snapshot restarts and catches up unaided.
 *
 * <p>Method: kills the member just before each rename and deletion that the operation consists of. After each restart,
 * all members must have the same state.
 */
@Tag("long")
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SnapshotCrashTest {
    private static final int KILLED = 137;

    private final Random random = new Random(1);
    private CrashPoints crashPoints;
    private TestCluster cluster;
    private ClusterNode leader;
    private ClusterNode victim;

    @BeforeAll
    void startCluster(TestRun run) throws Exception {
        crashPoints = CrashPoints.create(run);
        cluster = run.cluster()
                .flags("--raft.snapshot-log-size=256KiB", TestCluster.LONG_ELECTION_TIMEOUT)
                .commandPrefix("n3", crashPoints.commandPrefix())
                .start();
        leader = cluster.node("n1");
        victim = cluster.node("n3");
        cluster.cli().runChecked("leader", "transfer", leader.name());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1 rename */raft-meta.conf.tmp",
                "2 rename */tmp/snapshot-*.md5.tmp",
                "1 rename */sm",
                "1 rename */tmp/snapshot-*[0-9a-f]",
                "1 unlink */sm.tmp*",
                "3 unlink */sm.tmp*",
                "1 rename */log_inprogress_*",
                "1 unlink */current/log_*",
                "2 unlink */current/log_*"
            })
    void catchesUpAfterCrashWhileReceivingSnapshot(String point) throws Exception {
        pushLogSegments(10);
        cluster.awaitEqualStates();
        cluster.cli().runChecked("snapshot", "create", victim.name());
        pushLogSegments(3); // the member now has a snapshot, closed segments and an open one
        cluster.awaitEqualStates();
        victim.kill();
        pushLogSegments(30); // the leader takes several snapshots, and purges its log
        crashPoints.arm(point);

        victim.start();

        assertCatchesUpAfterCrash();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1 rename */checkpoint.unfinished.tmp",
                "1 rename */checkpoint.unfinished",
                "1 unlink */sm/snapshot.*",
                "3 unlink */sm/snapshot.*",
                "1 rmdir */sm/snapshot.*",
                "1 unlink */current/log_*",
                "2 unlink */current/log_*"
            })
    void catchesUpAfterCrashWhileTakingSnapshot(String point) throws Exception {
        crashPoints.arm(point);

        pushLogSegments(40);

        assertCatchesUpAfterCrash();
    }

    private void assertCatchesUpAfterCrash() throws Exception {
        try {
            assertThat(victim.process().awaitExit()).isEqualTo(KILLED);
        } finally {
            crashPoints.disarm();
        }

        victim.start();
        pushLogSegments(1);

        TestCluster.awaitReady(victim);
        cluster.awaitEqualStates();
    }

    /** Pushes entries that each almost fill a log segment. */
    private void pushLogSegments(int count) throws Exception {
        byte[] incompressible = new byte[15_000];
        for (int i = 0; i < count; i++) {
            random.nextBytes(incompressible);
            String body = "m{text=\"" + HexFormat.of().formatHex(incompressible) + "\"} 1\n";
            assertThat(leader.gateway().push("/job/j" + i, body).status()).isEqualTo(200);
        }
    }
}
