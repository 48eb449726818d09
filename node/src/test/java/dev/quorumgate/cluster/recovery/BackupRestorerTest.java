package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.cluster.model.InitialMembers;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.state.apply.LargePushes;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.CorruptBackupException;
import dev.quorumgate.storage.directory.BootstrapIds;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.GroupStore;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a restored data directory has the backup's content under a new cluster ID, and that an invalid backup
 * creates no directory. {@code RaftStorageInitializerTest} checks that Ratis accepts restored directories.
 */
class BackupRestorerTest {
    private static final Member N1 = new Member("n1", "127.0.0.1", 9191, 9192);
    private static final Member N2 = new Member("n2", "127.0.0.1", 9291, 9292);
    private static final InitialMembers TWO_MEMBERS = new InitialMembers(List.of(N1, N2));

    @TempDir
    Path directory;

    private Path file;
    private Path storage;

    @BeforeEach
    void writeBackup() throws IOException {
        file = directory.resolve("a.qgb");
        storage = directory.resolve("data");
        Backups.write(3, file);
    }

    @Test
    void verifyReportsSizeAndGroupCountOfValidBackup() throws IOException {
        BackupFile.Metadata summary = BackupFile.verify(file);

        assertThat(summary).isEqualTo(BackupFile.inspect(file));
        assertThat(summary.bytes()).isEqualTo(Files.size(file));
        assertThat(summary.manifest().groups())
                .isEqualTo(Backups.randomState(3).byKey().size());
    }

    @Test
    void restoredStateEqualsBackup() throws IOException {
        BackupRestorer restorer = BackupRestorer.forStandaloneNode(file, storage, N1);
        restorer.run();

        StateView stored = Backups.randomState(3);
        assertThat(TestStateViews.dump(loadRestoredState(restorer, stored))).isEqualTo(TestStateViews.dump(stored));
        try (Stream<Path> paths = Files.list(storage)) {
            assertThat(paths.map(each -> each.getFileName().toString()))
                    .containsExactlyInAnyOrder("identity", "lock", "raft", "rules-pending");
        }
    }

    @Test
    void otherRulesReplaceCurrentAndPendingRules() throws IOException {
        TestReplica replica = new TestReplica();
        replica.applyAll(LargePushes.groupPushes(4000, i -> TestPushes.key("ci", "run", "r" + i)));
        replica.run(TestRules.set("access: [{user: ann, may: admin}]"));
        replica.applyEntry(List.of(TestRules.set(IntStream.range(0, 60)
                .mapToObj(i -> "- {match: '{run=~\".*" + i + "\"}', max_series: 1000000}\n")
                .collect(Collectors.joining("", "rules:\n", "")))));
        StateView stored = replica.view();
        assertThat(stored.backlog().rules()).isPresent();
        Backups.write(stored, file);
        BackupRestorer complete = BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS);

        Rules other = TestRules.set("access: [{user: bob, may: admin}]").rules();
        BackupRestorer restorer = complete.withRules(other);
        restorer.run();

        StateView restored = loadRestoredState(restorer, stored);
        assertThat(restored.rules().document()).isEqualTo(other);
        assertThat(restored.backlog().rules()).isEmpty();
        assertThat(TestStateViews.exposedSeries(restored)).isEqualTo(TestStateViews.exposedSeries(stored));
        assertThat(complete.rules()).isEqualTo(stored.rules().document());
        assertThat(restorer.clusterId())
                .isNotEqualTo(complete.clusterId())
                .isEqualTo(BackupRestorer.forClusterMember(file, storage, "n2", TWO_MEMBERS)
                        .withRules(other)
                        .clusterId());
    }

    /**
     * Members of the old cluster may still poll a restored node by name. Unlike an empty node, it must keep accepting
     * pushes.
     */
    @Test
    void marksSingleNodeDirectoryAsRestored() throws IOException {
        BackupRestorer.forStandaloneNode(file, storage, N1).run();

        assertThat(readIdentity(storage).origin()).isEqualTo(DataDirectory.Identity.Origin.RESTORED);
    }

    @Test
    void derivesClusterIdFromBackupAndMemberList() throws IOException {
        BackupRestorer first = BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS);
        BackupRestorer second = BackupRestorer.forClusterMember(file, directory.resolve("other"), "n2", TWO_MEMBERS);

        assertThat(first.clusterId()).isEqualTo(second.clusterId());
        assertThat(first.clusterId().toString()).isNotEqualTo(Backups.CLUSTER);
        assertThat(first.clusterId().toString())
                .isNotEqualTo(BootstrapIds.deriveHandshakeId(TWO_MEMBERS.toCanonicalString()));
        assertThat(first.clusterId())
                .isNotEqualTo(BackupRestorer.forClusterMember(file, storage, "n1", new InitialMembers(List.of(N1)))
                        .clusterId());
        Path other = directory.resolve("b.qgb");
        Backups.write(4, other);
        assertThat(first.clusterId())
                .isNotEqualTo(BackupRestorer.forClusterMember(other, storage, "n1", TWO_MEMBERS)
                        .clusterId());
    }

    @Test
    void restoredDirectoryHasUniqueIdAndAwaitsBootstrap() throws IOException {
        BackupRestorer first = BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS);
        first.run();
        BackupRestorer second = BackupRestorer.forClusterMember(file, directory.resolve("again"), "n1", TWO_MEMBERS);
        second.run();

        DataDirectory.Identity identity = readIdentity(storage);
        assertThat(identity.hasParticipated()).isFalse();
        assertThat(identity.clusterId()).isEqualTo(first.clusterId().toString());
        assertThat(identity.initialMembers()).isEqualTo(TWO_MEMBERS.toCanonicalString());
        assertThat(readIdentity(directory.resolve("again")).incarnation()).isNotEqualTo(identity.incarnation());
    }

    @Test
    void rejectsNonEmptyDataDirectory() throws IOException {
        BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS).run();
        DataDirectory.Identity before = readIdentity(storage);

        assertThatThrownBy(() -> BackupRestorer.forClusterMember(file, storage, "n2", TWO_MEMBERS)
                        .run())
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("'" + storage + "' is not empty, it has identity, raft, rules-pending;");
        assertThat(readIdentity(storage)).isEqualTo(before);
    }

    /** File systems create a {@code lost+found} directory in their root, which not every user can read. */
    @Test
    void keepsLostAndFoundInVolumeRoot() throws IOException {
        Path lostAndFound = Files.createDirectories(storage.resolve("lost+found"));
        Files.createSymbolicLink(lostAndFound.resolve("unreadable"), Path.of("nowhere"));

        BackupRestorer.forStandaloneNode(file, storage, N1).run();

        assertThat(readIdentity(storage).node()).isEqualTo("n1");
        assertThat(lostAndFound).isNotEmptyDirectory();
    }

    @ParameterizedTest(name = "at the start of a node: {0}")
    @ValueSource(booleans = {false, true})
    void restoresWithRaftLogOnSeparateDisk(boolean atStartup) throws IOException {
        Path otherDisk = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(otherDisk), "skipped: needs a second file system");
        Path disk = Files.createTempDirectory(otherDisk, "log");
        try {
            Path lostAndFound = Files.createDirectory(disk.resolve("lost+found"));
            Files.createDirectories(disk.resolve("restoring/interrupted"));
            Path log = Files.createSymbolicLink(Files.createDirectory(storage).resolve("raft"), disk);
            BackupRestorer restorer = BackupRestorer.forStandaloneNode(file, storage, N1);

            Files.delete(file);
            assertThatThrownBy(() -> runRestore(restorer, atStartup)).isInstanceOf(NoSuchFileException.class);
            assertThat(DataLayout.hasNodeData(storage)).isFalse();
            Backups.write(3, file);
            runRestore(restorer, atStartup);

            assertThat(TestStateViews.dump(loadRestoredState(restorer, Backups.randomState(3))))
                    .isEqualTo(TestStateViews.dump(Backups.randomState(3)));
            assertThat(readIdentity(storage).node()).isEqualTo("n1");
            assertThat(log).isSymbolicLink();
            try (Stream<Path> paths = Files.list(disk)) {
                assertThat(paths)
                        .containsExactlyInAnyOrder(
                                lostAndFound, disk.resolve(restorer.clusterId().toString()));
            }
        } finally {
            WorkingCopy.deleteRecursively(disk);
        }
    }

    @ParameterizedTest(name = "at the start of a node: {0}")
    @ValueSource(booleans = {false, true})
    void reportsUnmountedRaftLogDisk(boolean atStartup) throws IOException {
        Files.createSymbolicLink(Files.createDirectory(storage).resolve("raft"), directory.resolve("unmounted"));

        assertThatThrownBy(() -> runRestore(BackupRestorer.forStandaloneNode(file, storage, N1), atStartup))
                .hasMessageContaining("mount the Raft log disk");
    }

    private void runRestore(BackupRestorer restorer, boolean atStartup) throws IOException {
        if (atStartup) {
            try (DataDirectory opened = DataDirectory.open(storage)) {
                assertThat(opened.readIdentity()).isEmpty();
                restorer.restoreInto(opened);
            }
        } else {
            restorer.run();
        }
    }

    /** The node may run as a different user than the restore command. */
    @Test
    void restoredFilesBelongToDirectoryOwner() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root gives files to others");
        int nobody = 65534;
        Files.createDirectory(storage);
        Files.setAttribute(storage, "unix:uid", nobody);

        BackupRestorer.forStandaloneNode(file, storage, N1).run();

        try (Stream<Path> paths = Files.walk(storage)) {
            assertThat(paths)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(each -> assertThat(Files.getAttribute(each, "unix:uid"))
                            .as(each.toString())
                            .isEqualTo(nobody));
        }
    }

    @Test
    void failedRestoreCleansUpAndCanBeRetried() throws IOException {
        BackupRestorer restorer = BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS);
        Files.delete(file);

        assertThatThrownBy(restorer::run).isInstanceOf(IOException.class);

        try (Stream<Path> paths = Files.list(storage)) {
            assertThat(paths.map(each -> each.getFileName().toString())).containsExactly("lock");
        }
        Backups.write(3, file);
        restorer.run();
        assertThat(readIdentity(storage).node()).isEqualTo("n1");
    }

    @Test
    void rejectsCorruptBackup() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> BackupRestorer.forClusterMember(file, storage, "n1", TWO_MEMBERS))
                .isInstanceOf(CorruptBackupException.class);
        assertThat(storage).doesNotExist();
    }

    @Test
    void rejectsBackupWhoseRecordsDoNotMatchManifest() throws IOException {
        BackupManifest original = BackupFile.inspect(file).manifest();
        Backups.write(
                Backups.randomState(3),
                file,
                new BackupManifest(
                        original.clusterId(),
                        "n1",
                        original.position(),
                        original.groups() + 1,
                        original.series(),
                        Instant.EPOCH,
                        "test",
                        1,
                        List.of()));

        assertThat(BackupFile.inspect(file).manifest().groups()).isEqualTo(original.groups() + 1);
        assertThatThrownBy(() -> BackupFile.verify(file))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("the number of groups of the backup is " + (original.groups() + 1));
    }

    /** Reads the snapshot in the restored directory, which must be at the log position of the backup. */
    private StateView loadRestoredState(BackupRestorer restorer, StateView stored) throws IOException {
        long index = stored.position().appliedIndex();
        Path snapshot = storage.resolve("raft")
                .resolve(restorer.clusterId().toString())
                .resolve("sm/snapshot." + Backups.TERM + "_" + index);
        Path copy = directory.resolve("copy");
        WorkingCopy.create(Optional.of(snapshot), copy);
        try (GroupStore store = GroupStore.open(copy, restorer.clusterId().toString())) {
            GroupStore.LoadedState content = store.load();
            assertThat(content.appliedTerm()).isEqualTo(Backups.TERM);
            assertThat(content.view().position().appliedIndex()).isEqualTo(index);
            return content.view();
        }
    }

    private static DataDirectory.Identity readIdentity(Path storage) throws IOException {
        try (DataDirectory opened = DataDirectory.open(storage)) {
            return opened.readIdentity().orElseThrow();
        }
    }
}
