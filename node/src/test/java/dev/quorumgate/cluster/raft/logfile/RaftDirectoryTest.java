package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a node does not start if it has lost its vote or its log, but does start if they cannot have been written
 * yet.
 */
class RaftDirectoryTest {
    private static final String CLUSTER = "b8e19e6e-b9e4-3e20-95e8-20afa943816e";

    @TempDir
    Path storage;

    private RaftDirectory directory;

    @BeforeEach
    void open() {
        directory = RaftDirectory.of(storage, CLUSTER);
    }

    @Test
    void preparedDirectoryIsCompleteBeforeRatisStarts() throws IOException {
        directory.prepareForFirstStartup();

        assertThat(directory.describeMissingFiles(true)).isEmpty();
        assertThat(OfflineRaftStorage.of(storage, CLUSTER).readTerm()).hasValue(0);
    }

    @Test
    void canBePreparedAgainAfterACrash() throws IOException {
        directory.prepareForFirstStartup();
        Files.delete(raftGroupDirectory().resolve("current/raft-meta"));

        directory.prepareForFirstStartup();

        assertThat(directory.describeMissingFiles(true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "current", "current/raft-meta"})
    void detectsAMissingVoteFile(String deleted) throws IOException {
        directory.prepareForFirstStartup();
        WorkingCopy.deleteRecursively(raftGroupDirectory().resolve(deleted));

        assertThat(directory.describeMissingFiles(true)).isPresent();
        assertThat(directory.describeMissingFiles(false)).isPresent();
    }

    @Test
    void detectsCorruptVoteFile() throws IOException {
        directory.prepareForFirstStartup();
        Files.writeString(raftGroupDirectory().resolve("current/raft-meta"), "term=");

        assertThat(directory.describeMissingFiles(true))
                .contains("'raft/" + CLUSTER + "/current/raft-meta' with the term and the vote");
    }

    @Test
    void detectsAMissingLog() throws IOException {
        directory.prepareForFirstStartup();
        new AppliedIndexFile(raftGroupDirectory()).recordApplied(1);

        assertThat(directory.describeMissingFiles(true)).contains("'raft/" + CLUSTER + "/current/log_*' with the log");
    }

    /** Ratis deletes the local log when it installs a newer snapshot from the leader. */
    @Test
    void allowsAnEmptyLogAfterASnapshotFromTheLeader() throws IOException {
        directory.prepareForFirstStartup();
        new AppliedIndexFile(raftGroupDirectory()).recordApplied(1);
        Path snapshot = Files.createDirectories(raftGroupDirectory().resolve("sm/snapshot.1_20"));
        Files.createFile(snapshot.resolve("CURRENT"));
        assertThat(directory.describeMissingFiles(true)).isPresent();

        Files.createFile(snapshot.resolve("CURRENT.md5"));

        assertThat(directory.describeMissingFiles(true)).isEmpty();
    }

    /** The cluster configuration arrives with the first chunk of a snapshot. */
    @Test
    void allowsEmptyLogAfterInterruptedSnapshotTransfer() throws IOException {
        directory.prepareForFirstStartup();
        Path snapshots = Files.createDirectories(raftGroupDirectory().resolve("sm"));
        RaftStorageInitializer.writeConfiguration(
                raftGroupDirectory().resolve("current/raft-meta.conf"),
                new InitialMembers(List.of(new Member("n1", "127.0.0.1", 1, 2))),
                1,
                20);

        assertThat(directory.describeMissingFiles(true)).isEmpty();

        Files.delete(snapshots);
        assertThat(directory.describeMissingFiles(true))
                .contains("'raft/" + CLUSTER + "/current/log_*' and the snapshots");
    }

    private Path raftGroupDirectory() {
        return storage.resolve("raft").resolve(CLUSTER);
    }
}
