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

    enum Damage {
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
    static void runTwice() throws Exception {
        for (int seed = 1; seed <= 2; seed++) {
            try (TestNode node = TestNode.start(original, CLUSTER, 20_000)) {
                node.fill(seed, 1);
                members = node.status().members().voters();
            }
        }
    }

    @BeforeEach
    void copyTheDirectory() throws IOException {
        for (Path each : LiveFiles.under(original).keySet()) {
            Path copy = storage.resolve(original.relativize(each));
            Files.createDirectories(copy.resolveSibling(""));
            Files.copy(each, copy);
        }
    }

    @Test
    void isEmptyBeforeTheFirstStart() throws IOException {
        assertThat(StoredConfiguration.read(storage, "another")).isEmpty();
        assertThat(StoredConfiguration.read(storage, "")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void theCopyHasTheMembersWhenTheLogIsGone(Damage damage) throws Exception {
        deleteLog();

        cause(damage);

        assertThat(membersAtStart()).isEqualTo(members);
    }

    @ParameterizedTest
    @EnumSource(names = {"EMPTY", "OUTDATED"})
    void aDirectoryOfAnEarlierVersionGetsTheMembersFromItsLog(Damage damage) throws Exception {
        Files.delete(file("members.conf"));
        cause(damage);

        StoredConfiguration.restore(storage, CLUSTER.toString(), members.get(0));

        deleteLog();
        assertThat(membersAtStart()).isEqualTo(members);
    }

    @Test
    void aNodeThatHasLostItsMembersDoesNotStart() throws Exception {
        Files.delete(file("members.conf"));
        deleteLog();
        cause(Damage.EMPTY);

        assertThatThrownBy(this::membersAtStart)
                .isInstanceOf(IOException.class)
                .hasMessageStartingWith("file '" + file("raft-meta.conf") + "' with the members")
                .hasMessageContaining("quorumgate member replace n1")
                .hasMessageContaining("quorumgate recover apply " + storage);
    }

    @Test
    void noSnapshotIsTakenUntilTheMembersAreCopied() throws Exception {
        Path obstacle = Files.createDirectory(file("members.conf.next"));
        try (TestNode node = start()) {
            node.fill(1, 1);

            assertThatThrownBy(node::takeSnapshot).hasMessageContaining("cannot write the members");

            Files.delete(obstacle);
            assertThat(node.takeSnapshot()).isEqualTo(node.status().appliedIndex());
        }
    }

    private List<Member> membersAtStart() throws Exception {
        try (TestNode node = start()) {
            node.read();
            return node.status().members().voters();
        }
    }

    private void cause(Damage damage) throws IOException {
        Path file = file("raft-meta.conf");
        switch (damage) {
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
        for (LogSegmentFile segment : LogSegmentFile.in(file(""))) {
            WorkingCopy.delete(segment.path());
        }
    }

    private TestNode start() throws IOException {
        return TestNode.start(storage, CLUSTER, 20_000);
    }

    private Path file(String name) {
        return storage.resolve("raft/" + CLUSTER + "/current").resolve(name);
    }
}
