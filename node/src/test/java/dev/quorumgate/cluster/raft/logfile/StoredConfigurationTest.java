package dev.quorumgate.cluster.raft.logfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.LiveFiles;
import dev.quorumgate.cluster.raft.TestNode;
import dev.quorumgate.cluster.raft.ratis.LogSegmentFile;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that a node never reverts to an older membership, whatever happens to Ratis's configuration file. A real node
 * gets a new port at each startup, so that its flags differ from its stored membership.
 */
@Tag("slow")
class StoredConfigurationTest {
    private static final UUID CLUSTER = UUID.randomUUID();

    private static List<Member> members = List.of();

    @TempDir
    static Path original;

    @TempDir
    Path storage;

    enum Corruption {
        EMPTY,
        GARBAGE,
        MISSING,
        OUTDATED
    }

    /**
     * Starts the node twice. Each startup appends a configuration entry, so the stored configuration is not the initial
     * one.
     */
    @BeforeAll
    static void startNodeTwice() throws Exception {
        for (int seed = 1; seed <= 2; seed++) {
            try (TestNode node = TestNode.start(original, CLUSTER, 20_000)) {
                node.appendRandomCommands(seed, 1);
                members = node.status().members().voters();
            }
        }
    }

    @BeforeEach
    void copyDataDirectory() throws IOException {
        for (Path file : LiveFiles.list(original).keySet()) {
            Path copy = storage.resolve(original.relativize(file));
            Files.createDirectories(copy.resolveSibling(""));
            Files.copy(file, copy);
        }
    }

    @Test
    void isEmptyBeforeFirstStartup() throws IOException {
        assertThat(StoredConfiguration.read(storage, "another")).isEmpty();
        assertThat(StoredConfiguration.read(storage, "")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void restoresMembershipFromCopyIfLogIsDeleted(Corruption corruption) throws Exception {
        deleteLog();

        corruptConfigurationFile(corruption);

        assertThat(startAndReadVoters()).isEqualTo(members);
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "OUTDATED"})
    void restoresMembershipFromLogIfCopyIsMissing(Corruption corruption) throws Exception {
        Files.delete(raftFile("members.conf"));
        corruptConfigurationFile(corruption);

        StoredConfiguration.restore(storage, CLUSTER.toString(), members.get(0));

        deleteLog();
        assertThat(startAndReadVoters()).isEqualTo(members);
    }

    @Test
    void startupFailsIfMembershipIsLost() throws Exception {
        Files.delete(raftFile("members.conf"));
        deleteLog();
        corruptConfigurationFile(Corruption.EMPTY);

        assertThatThrownBy(this::startAndReadVoters)
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("file '" + raftFile("raft-meta.conf") + "' with the members")
                .hasMessageContaining("quorumgate member replace n1")
                .hasMessageContaining("quorumgate recover apply " + storage);
    }

    @Test
    void snapshotFailsUntilMembershipCopyIsWritten() throws Exception {
        Path obstacle = Files.createDirectory(raftFile("members.conf.next"));
        try (TestNode node = start()) {
            node.appendRandomCommands(1, 1);

            assertThatThrownBy(node::takeSnapshot).hasMessageContaining("cannot write the members");

            Files.delete(obstacle);
            assertThat(node.takeSnapshot()).isEqualTo(node.status().appliedIndex());
        }
    }

    private List<Member> startAndReadVoters() throws Exception {
        try (TestNode node = start()) {
            node.read();
            return node.status().members().voters();
        }
    }

    private void corruptConfigurationFile(Corruption corruption) throws IOException {
        Path file = raftFile("raft-meta.conf");
        switch (corruption) {
            case EMPTY -> Files.write(file, new byte[0]);
            case GARBAGE -> Files.write(file, new byte[] {(byte) 0xFF, 0, 1});
            case MISSING -> Files.delete(file);
            case OUTDATED ->
                RaftStorageInitializer.writeConfiguration(
                        file, new InitialMembers(List.of(new Member("n1", "127.0.0.1", 1, 2))), 1, 0);
        }
    }

    /** Deletes all log segments. The state survives in the snapshot that the node took at shutdown. */
    private void deleteLog() throws IOException {
        for (LogSegmentFile segment : LogSegmentFile.list(raftFile(""))) {
            WorkingCopy.deleteRecursively(segment.path());
        }
    }

    private TestNode start() throws IOException {
        return TestNode.start(storage, CLUSTER, 20_000);
    }

    private Path raftFile(String name) {
        return storage.resolve("raft/" + CLUSTER + "/current").resolve(name);
    }
}
