package dev.quorumgate.cluster.raft.snapshot;

import static dev.quorumgate.cluster.raft.LocalCluster.TIMEOUT;
import static dev.quorumgate.cluster.raft.LocalCluster.awaitResult;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LocalCluster;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.http.LogCapture;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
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
    void formerLeaderDoesNotReplicateUncommittedEntriesBelowSnapshot() throws Exception {
        Member former = cluster.leader();
        List<Member> others = cluster.followers();
        long uncommittedEnd = appendUncommittedEntries(former, others);
        for (Member member : others) {
            cluster.start(member);
        }
        cluster.push();
        Member leader = cluster.leader();
        Member lagging = others.get(others.get(0).equals(leader) ? 1 : 0);
        cluster.awaitAllPushes(lagging);
        long snapshotIndex = awaitResult(cluster.node(leader).compactLog(TIMEOUT));
        assertThat(snapshotIndex).isLessThan(uncommittedEnd);
        cluster.stop(lagging);
        cluster.start(former);
        cluster.push();
        assertThat(cluster.statusOf(former).snapshotIndex()).isEqualTo(snapshotIndex);
        awaitResult(cluster.node(leader).transferLeadership(former.id(), TIMEOUT));
        cluster.push();

        cluster.start(lagging);

        assertThat(awaitResult(cluster.node(lagging).readLinearizable()).position())
                .isEqualTo(awaitResult(cluster.node(leader).readLinearizable()).position());
    }

    /** Makes the leader append entries without a quorum, and stops all members. Returns the end of the leader's log. */
    private long appendUncommittedEntries(Member leader, List<Member> followers) throws Exception {
        for (Member follower : followers) {
            cluster.stop(follower);
        }
        RaftNode node = cluster.node(leader);
        long end = cluster.statusOf(leader).commitIndex() + 10;
        for (int i = 0; i < 10; i++) {
            Futures.whenDone(node.appendBarrier(), (index, failure) -> {});
        }
        await().until(() -> node.progress().orElseThrow().written().index() >= end);
        cluster.stop(leader);
        return end;
    }

    @Test
    void divergedLeaderSendsNoSnapshot() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        long snapshotIndex =
                pushAndCompactLog(cluster.members().withoutMember(lagging).allMembers());
        RaftNode leader = cluster.node(cluster.leader());
        leader.setDivergence(Optional.of("test"));

        cluster.start(lagging);

        await().until(() -> cluster.node(lagging).leader().isPresent());
        await().during(LocalCluster.ELECTION_TIMEOUT)
                .until(() -> cluster.statusOf(lagging).snapshotIndex() < snapshotIndex);
        leader.setDivergence(Optional.empty());
        cluster.awaitAllPushes(lagging);
    }

    @Test
    void corruptSnapshotIsDiscardedByFollowerAndRepairedByLeader() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        pushAndCompactLog(cluster.members().withoutMember(lagging).allMembers());
        Member leader = cluster.leader();
        flipBitInSnapshot(leader);

        try (LogCapture logs = LogCapture.open()) {
            cluster.start(lagging);
            cluster.awaitAllPushes(lagging);

            assertThat(logs.events().toString()).contains("installSnapshot failed", "rebuilding the store from memory");
        }
        assertThat(cluster.leader()).isEqualTo(leader);
    }

    @Test
    void leaderRepairsSnapshotWhoseFirstFileIsMissing() throws Exception {
        Member lagging = cluster.follower();
        cluster.stop(lagging);
        pushAndCompactLog(cluster.members().withoutMember(lagging).allMembers());
        Files.delete(SnapshotDirectory.list(snapshotRoot(cluster.leader()))
                .get(0)
                .listFiles()
                .get(0));

        cluster.start(lagging);

        cluster.awaitAllPushes(lagging);
    }

    /** A crash between the installation of a snapshot and the deletion of the log leaves the same files. */
    @Test
    void followingAdviceForCorruptSnapshotRepairsMember() throws Exception {
        Member damaged = cluster.followers().get(0);
        Member source = cluster.followers().get(1);
        cluster.stop(damaged);
        flipBitInSnapshot(damaged);
        cluster.push();
        cluster.push();
        cluster.awaitAllPushes(source);
        assertThatThrownBy(() -> cluster.start(damaged)).hasMessageContaining(DataLayout.SNAPSHOT_REMEDY);

        cluster.stop(source);
        WorkingCopy.deleteRecursively(snapshotRoot(damaged));
        for (SnapshotDirectory snapshot : SnapshotDirectory.list(snapshotRoot(source))) {
            WorkingCopy.create(
                    Optional.of(snapshot.path()),
                    snapshotRoot(damaged).resolve(snapshot.path().getFileName()));
        }
        Files.copy(
                snapshotRoot(source).resolveSibling("current/raft-meta.conf"),
                snapshotRoot(damaged).resolveSibling("current/raft-meta.conf"),
                StandardCopyOption.REPLACE_EXISTING);
        cluster.start(damaged);

        cluster.push(); // the quorum needs the repaired member
        assertThat(cluster.readGroupCount(damaged)).isEqualTo(cluster.pushCount());
    }

    @Test
    void restartsAfterCrashBetweenRenamesOfInstallation() throws Exception {
        Member member = cluster.follower();
        pushAndCompactLog(List.of(member));
        cluster.stop(member);
        Path leftover = Files.createDirectory(snapshotRoot(member).resolveSibling("sm.tmp20260101_000000_000"));
        Files.move(snapshotRoot(member), snapshotRoot(member).resolveSibling("sm.tmp20270101_000000_000"));
        cluster.push();

        cluster.start(member);

        cluster.awaitAllPushes(member);
        assertThat(leftover).doesNotExist();
    }

    private Path snapshotRoot(Member member) {
        return DataLayout.snapshotsDirectory(
                DataLayout.raftGroupDirectory(cluster.dataDirectory(member), LocalCluster.ID.toString()));
    }

    private void flipBitInSnapshot(Member member) throws IOException {
        Path table = SnapshotDirectory.list(snapshotRoot(member)).get(0).listFiles().stream()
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

        WorkingCopy.deleteRecursively(snapshotRoot(member));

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
