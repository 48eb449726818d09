package dev.quorumgate.cluster.raft.members;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.raft.NoPeers;
import dev.quorumgate.cluster.raft.TestSettings;
import dev.quorumgate.cluster.raft.base.NodeFaults;
import dev.quorumgate.cluster.raft.base.RaftSettings;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Checks that a membership change that may be uncommitted never marks a node as permanently removed. */
class RemovalDetectorTest {
    private final List<NodeFaults.Fault> faults = new CopyOnWriteArrayList<>();

    @Test
    void reportsUnconfirmedRemovalAsRaftFailure() {
        RemovalDetector detector =
                new RemovalDetector("c1", settings(), new NoPeers(), (fault, detail) -> faults.add(fault));

        detector.report(NodeFaults.Fault.REMOVED, "by a configuration that is not committed");

        await().until(() -> !faults.isEmpty());
        assertThat(faults).containsExactly(NodeFaults.Fault.RAFT_STOPPED);
    }

    private static RaftSettings settings() {
        return new TestSettings(TestSettings.member("n3"), Path.of("nowhere"))
                .joinState(RaftSettings.JoinState.MEMBER)
                .build();
    }
}
