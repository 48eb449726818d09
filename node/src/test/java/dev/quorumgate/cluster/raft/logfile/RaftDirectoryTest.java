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
    void isCompleteBeforeRatisHasRun() throws IOException {
        directory.prepare();

        assertThat(directory.missing(true)).isEmpty();
        assertThat(OfflineRaftStorage.in(storage, CLUSTER).term()).hasValue(0);
    }

    @Test
    void canBePreparedAgainAfterACrash() throws IOException {
        directory.prepare();
        Files.delete(group().resolve("current/raft-meta"));

        directory.prepare();

        assertThat(directory.missing(true)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "current", "current/raft-meta"})
    void detectsAMissingVoteFile(String deleted) throws IOException {
        directory.prepare();
        WorkingCopy.delete(group().resolve(deleted));

        assertThat(directory.missing(true)).isPresent();
        assertThat(directory.missing(false)).isPresent();
    }

    @Test
    void detectsADamagedVoteFile() throws IOException {
        directory.prepare();
        Files.writeString(group().resolve("current/raft-meta"), "term=");

        assertThat(directory.missing(true))
                .contains("'raft/" + CLUSTER + "/current/raft-meta' with the term and the vote");
    }

    @Test
    void detectsAMissingLog() throws IOException {
        directory.prepare();
        new AppliedIndexFile(group()).entryApplied(1);

        assertThat(directory.missing(true)).contains("'raft/" + CLUSTER + "/current/log_*' with the log");
    }

    /** Ratis deletes the local log when it installs a newer snapshot from the leader. */
    @Test
    void allowsAnEmptyLogAfterASnapshotFromTheLeader() throws IOException {
        directory.prepare();
        new AppliedIndexFile(group()).entryApplied(1);
        Path snapshot = Files.createDirectories(group().resolve("sm/snapshot.1_20"));
        Files.createFile(snapshot.resolve("CURRENT"));
        assertThat(directory.missing(true)).isPresent();

        Files.createFile(snapshot.resolve("CURRENT.md5"));

        assertThat(directory.missing(true)).isEmpty();
    }

    /** The cluster configuration arrives with the first chunk of a snapshot. */
    @Test
    void allowsAnInterruptedFirstSnapshot() throws IOException {
        directory.prepare();
        Path snapshots = Files.createDirectories(group().resolve("sm"));
        RaftStorageInitializer.writeConfiguration(
                group().resolve("current/raft-meta.conf"),
                new InitialMembers(List.of(new Member("n1", "127.0.0.1", 1, 2))),
                1,
                20);

        assertThat(directory.missing(true)).isEmpty();

        Files.delete(snapshots);
        assertThat(directory.missing(true)).contains("'raft/" + CLUSTER + "/current/log_*' and the snapshots");
    }

    private Path group() {
        return storage.resolve("raft").resolve(CLUSTER);
    }
}
