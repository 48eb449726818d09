package dev.quorumgate.cluster.raft.snapshot;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.resultOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.http.Logs;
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
    void aFollowerBehindTheLogCatchesUpFromASnapshot() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        long snapshotIndex =
                pushAndDeleteTheLog(cluster.members().without(lagging).all());

        cluster.start(lagging);

        cluster.awaitAllPushes(lagging);
        assertThat(cluster.statusOf(lagging).snapshotIndex()).isGreaterThanOrEqualTo(snapshotIndex);
        cluster.stop(cluster.leader());
        cluster.push(); // the quorum needs the member that has caught up
        assertThat(cluster.readOf(lagging)).isEqualTo(cluster.pushes());
    }

    @Test
    void aFollowerDiscardsADamagedSnapshotAndTheLeaderFindsTheDamage() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        pushAndDeleteTheLog(cluster.members().without(lagging).all());
        Member damaged = cluster.leader();
        flipBitInSnapshot(damaged);

        try (Logs logs = Logs.open()) {
            cluster.start(lagging);
            await().atMost(TIMEOUT).until(() -> logs.events().toString().contains("installSnapshot failed"));
        }

        assertThat(cluster.node(damaged).findSnapshotDamage().orElseThrow()).contains("checksum mismatch");
        cluster.stop(damaged);
        cluster.push();
        assertThat(cluster.readOf(lagging)).isEqualTo(cluster.pushes());
    }

    private void flipBitInSnapshot(Member member) throws IOException {
        Path snapshots = DataLayout.snapshots(DataLayout.group(cluster.storage(member), LocalCluster.ID.toString()));
        Path table = SnapshotDirectory.in(snapshots).get(0).files().stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .findFirst()
                .orElseThrow();
        byte[] content = Files.readAllBytes(table);
        content[10] ^= 1;
        Files.write(table, content);
    }

    @Test
    void aMemberWhoseLogBeginsAfterItsSnapshotDoesNotStart() throws Exception {
        Member member = cluster.follower();
        pushAndDeleteTheLog(List.of(member));
        cluster.stop(member);

        WorkingCopy.delete(DataLayout.snapshots(DataLayout.group(cluster.storage(member), LocalCluster.ID.toString())));

        assertThatThrownBy(() -> cluster.start(member))
                .hasMessageContainingAll("starts at index", "the newest snapshot ends at -1");
    }

    /**
     * Pushes groups, and compacts the logs of the given members. Returns a log index that all their snapshots include.
     */
    private long pushAndDeleteTheLog(List<Member> members) throws Exception {
        cluster.push();
        // Ratis deletes only closed segments, and a new term closes one.
        resultOf(cluster.node(cluster.leader()).stepDown(TIMEOUT));
        cluster.push();
        long index = Long.MAX_VALUE;
        for (Member member : members) {
            cluster.awaitAllPushes(member);
            index = Math.min(index, resultOf(cluster.node(member).shortenLog(TIMEOUT)));
        }
        return index;
    }
}
