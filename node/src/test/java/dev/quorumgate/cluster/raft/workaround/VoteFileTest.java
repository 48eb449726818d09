package dev.quorumgate.cluster.raft.workaround;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.raft.TestNode;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.cluster.raft.logfile.RaftDirectory;
import dev.quorumgate.state.apply.TestPushes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a failure to write a new term neither loses the stored term nor aborts the election. A directory at the
 * temporary file's path makes a real node's writes fail.
 */
@Timeout(60)
@Tag("slow")
class VoteFileTest {
    private static final UUID CLUSTER = UUID.randomUUID();

    @TempDir
    Path storage;

    private long term;

    @BeforeEach
    void initializeDataDirectory() throws Exception {
        try (TestNode node = startNode()) {
            node.append(TestPushes.put(TestPushes.key("a"))).get();
            term = node.status().term();
        }
    }

    @Test
    void electionWaitsUntilTermIsOnDisk() throws Exception {
        Path obstacle = Files.createDirectory(raftMetadataDirectory().resolve("raft-meta.next"));
        try (TestNode node = startNode()) {
            await().until(() -> node.status().term() > term);
            assertThat(node.status().role()).isEqualTo(RaftStatus.Role.CANDIDATE);
            assertThat(storedTerm()).isEqualTo(term);

            Files.delete(obstacle);

            node.read();
            assertThat(storedTerm()).isEqualTo(node.status().term()).isEqualTo(term + 1);
        }
    }

    @Test
    void nodeCanShutDownWhileVoteWriteIsBlocked() throws Exception {
        Files.createDirectory(raftMetadataDirectory().resolve("raft-meta.next"));
        try (TestNode node = startNode()) {
            await().until(() -> node.status().term() > term);
        }

        assertThat(storedTerm()).isEqualTo(term);
    }

    @Test
    void nodeWithEmptyVoteFileRestartsInMuchLaterTerm() throws Exception {
        Files.write(raftMetadataDirectory().resolve("raft-meta"), new byte[0]);
        RaftDirectory directory = RaftDirectory.of(storage, CLUSTER.toString());
        assertThat(directory.describeMissingFiles(true)).isEmpty();
        directory.prepareForFirstStartup(); // as for a data directory from an early version

        try (TestNode node = startNode()) {
            assertThat(node.read().byKey().size()).isEqualTo(1);
            assertThat(storedTerm()).isGreaterThan(term + VoteFileRepair.SKIPPED_TERMS);
        }
    }

    @Test
    void delayedVoteDoesNotOverwriteVoteOfLaterTerm() throws Exception {
        VoteFile file = new VoteFile(
                raftMetadataDirectory().resolve(VoteFile.FILE_NAME), RaftStorageMetadata.getDefault(), () -> false);

        file.persist(RaftStorageMetadata.valueOf(term + 2, RaftPeerId.valueOf("rival")));
        file.persist(RaftStorageMetadata.valueOf(term + 1, RaftPeerId.valueOf("self")));
        file.persist(RaftStorageMetadata.valueOf(term + 2, null));

        assertThat(storedTerm()).isEqualTo(term + 2);
        assertThat(raftMetadataDirectory().resolve(VoteFile.FILE_NAME))
                .content()
                .contains("votedFor=rival");
    }

    private TestNode startNode() throws IOException {
        return TestNode.start(storage, CLUSTER, 20_000);
    }

    private long storedTerm() throws IOException {
        return OfflineRaftStorage.of(storage, CLUSTER.toString()).readTerm().orElseThrow();
    }

    private Path raftMetadataDirectory() {
        return storage.resolve("raft/" + CLUSTER + "/current");
    }
}
