package dev.quorumgate.cluster.raft.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.raft.TestNode;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a single node whose memory is intact loses nothing if its snapshot is damaged while it runs. */
@Tag("slow")
class SnapshotRepairTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final long NO_AUTOMATIC_SNAPSHOT = 1_000_000;

    @TempDir
    Path storage;

    enum Damage {
        FLIPPED_BIT,
        TRUNCATED,
        DELETED
    }

    @ParameterizedTest
    @CsvSource({
        ".sst, FLIPPED_BIT, true",
        ".sst, FLIPPED_BIT, false",
        ".sst, TRUNCATED, true",
        ".sst, DELETED, false",
        "MANIFEST, FLIPPED_BIT, false",
        "MANIFEST, TRUNCATED, false",
        "MANIFEST, DELETED, false",
        "CURRENT, FLIPPED_BIT, false",
        "CURRENT, DELETED, false"
    })
    void cleanRestartKeepsAllData(String name, Damage damage, boolean isPushedLater) throws Exception {
        StateView.Position before;
        try (TestNode node = startWithSnapshot()) {
            damage(name, damage);
            if (isPushedLater) {
                node.append(TestPushes.put(TestPushes.key("later"))).get();
            }
            before = node.read().position();
        }

        try (TestNode node = TestNode.start(storage, CLUSTER, NO_AUTOMATIC_SNAPSHOT)) {
            assertThat(node.read().position().stateHash()).isEqualTo(before.stateHash());
        }
    }

    /** The older snapshots shared the damaged file, so only the replacement is usable. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeAndOfflineToolsUseReplacementOfInterruptedRepair(boolean isHalfDeleted) throws Exception {
        long stateHash;
        try (TestNode node = startWithSnapshot()) {
            stateHash = node.read().position().stateHash();
        }
        SnapshotDirectory snapshot = newestSnapshot();
        Path replacement = Files.move(snapshot.path(), Path.of(snapshot.path() + ".repaired"));
        if (isHalfDeleted) {
            Files.createDirectory(snapshot.path());
        }

        assertThat(OfflineRaftStorage.of(storage, CLUSTER.toString()).snapshots())
                .filteredOn(each -> each.position().equals(snapshot.position()))
                .extracting(SnapshotDirectory::path)
                .containsExactly(replacement);
        try (TestNode node = TestNode.start(storage, CLUSTER, NO_AUTOMATIC_SNAPSHOT)) {
            assertThat(node.read().position().stateHash()).isEqualTo(stateHash);
            assertThat(replacement).doesNotExist();
        }
    }

    /** Startup accepts an empty log only after a snapshot from the leader. */
    @Test
    void repairedSnapshotKeepsItsOrigin() throws Exception {
        try (TestNode node = startWithSnapshot()) {
            Files.createFile(newestSnapshot().path().resolve("CURRENT.md5"));
            damage(".sst", Damage.FLIPPED_BIT);

            long index = node.takeSnapshot();

            ReadOnlyStore.verify(newestSnapshot().path(), index);
            assertThat(newestSnapshot().isFromLeader()).isTrue();
        }
    }

    @Test
    void verificationLeavesIntactSnapshotUnchanged() throws Exception {
        try (TestNode node = startWithSnapshot()) {
            List<Path> files = newestSnapshot().listFiles();
            FileTime modified = Files.getLastModifiedTime(newestSnapshot().path());

            node.takeSnapshot();

            assertThat(newestSnapshot().listFiles()).isEqualTo(files).noneMatch(file -> file.endsWith("LOG"));
            assertThat(Files.getLastModifiedTime(newestSnapshot().path())).isEqualTo(modified);
        }
    }

    private TestNode startWithSnapshot() throws Exception {
        TestNode node = TestNode.start(storage, CLUSTER, NO_AUTOMATIC_SNAPSHOT);
        node.appendRandomCommands(1, 10);
        node.takeSnapshot();
        return node;
    }

    private void damage(String name, Damage damage) throws IOException {
        Path file = newestSnapshot().listFiles().stream()
                .filter(each -> each.getFileName().toString().contains(name))
                .findFirst()
                .orElseThrow();
        byte[] content = Files.readAllBytes(file);
        switch (damage) {
            case FLIPPED_BIT -> {
                content[content.length / 3] ^= 1;
                Files.write(file, content);
            }
            case TRUNCATED -> Files.write(file, Arrays.copyOf(content, content.length / 2));
            case DELETED -> Files.delete(file);
        }
    }

    private SnapshotDirectory newestSnapshot() throws IOException {
        return SnapshotDirectory.list(
                        DataLayout.snapshotsDirectory(DataLayout.raftGroupDirectory(storage, CLUSTER.toString())))
                .get(0);
    }
}
