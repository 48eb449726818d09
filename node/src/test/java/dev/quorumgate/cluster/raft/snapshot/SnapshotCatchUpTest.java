package dev.quorumgate.cluster.raft.snapshot;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a follower receives a snapshot in place of deleted log entries, and that no member runs with a gap
 * between its snapshot and its log.
 */
@Tag("slow")
class SnapshotCatchUpTest {
    @AutoClose
    private LocalCluster cluster;

    @BeforeEach
    void startCluster(@TempDir Path directory) throws Exception {
        cluster = LocalCluster.of(directory, 3);
    }

    @Test
    void followerCatchesUpFromSnapshotAfterLogCompaction() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        long snapshotIndex =
                pushAndCompactLog(cluster.members().withoutMember(lagging).allMembers());

        cluster.start(lagging);

        cluster.awaitAllPushes(lagging);
        assertThat(cluster.statusOf(lagging).snapshotIndex()).isGreaterThanOrEqualTo(snapshotIndex);
        cluster.stop(cluster.leader());
        cluster.push(); // the quorum needs the member that has caught up
        assertThat(cluster.readGroupCount(lagging)).isEqualTo(cluster.pushCount());
    }

    @Test
    void corruptSnapshotIsDiscardedByFollowerAndDetectedByLeader() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        pushAndCompactLog(cluster.members().withoutMember(lagging).allMembers());
        Member corruptLeader = cluster.leader();
        flipBitInSnapshot(corruptLeader);

        try (LogCapture logs = LogCapture.open()) {
            cluster.start(lagging);
            await().atMost(TIMEOUT).until(() -> logs.events().toString().contains("installSnapshot failed"));
        }

        assertThat(cluster.node(corruptLeader).findSnapshotCorruption().orElseThrow())
                .contains("checksum mismatch");
        cluster.stop(corruptLeader);
        cluster.push();
        assertThat(cluster.readGroupCount(lagging)).isEqualTo(cluster.pushCount());
    }

    private void flipBitInSnapshot(Member member) throws IOException {
        Path snapshots = DataLayout.snapshotsDirectory(
                DataLayout.raftGroupDirectory(cluster.dataDirectory(member), LocalCluster.ID.toString()));
        Path table = SnapshotDirectory.list(snapshots).get(0).listFiles().stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        byte[] content = Files.readAllBytes(table);
        content[10] ^= 1;
        Files.write(table, content);
    }

    @Test
    void startupFailsWithGapBetweenSnapshotAndLog() throws Exception {
        Member member = cluster.follower();
        pushAndCompactLog(List.of(member));
        cluster.stop(member);

        WorkingCopy.deleteRecursively(DataLayout.snapshotsDirectory(
                DataLayout.raftGroupDirectory(cluster.dataDirectory(member), LocalCluster.ID.toString())));

        assertThatThrownBy(() -> cluster.start(member))
                .hasMessageContainingAll("starts at index", "the newest snapshot ends at -1");
    }

    /**
     * Pushes groups, and compacts the logs of the given members. Returns a log index that all their snapshots include.
     */
    private long pushAndCompactLog(List<Member> members) throws Exception {
        cluster.push();
        // Ratis deletes only closed segments, and a new term closes one.
        awaitResult(cluster.node(cluster.leader()).stepDown(TIMEOUT));
        cluster.push();
        long index = Long.MAX_VALUE;
        for (Member member : members) {
            cluster.awaitAllPushes(member);
            index = Math.min(index, awaitResult(cluster.node(member).compactLog(TIMEOUT)));
        }
        return index;
    }
}
