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
import dev.quorumgate.state.view.Views;
import dev.quorumgate.storage.backup.BackupManifest;
import dev.quorumgate.storage.backup.DamagedBackupException;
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
    private static final InitialMembers BOTH = new InitialMembers(List.of(N1, N2));

    @TempDir
    Path directory;

    private Path file;
    private Path storage;

    @BeforeEach
    void write() throws IOException {
        file = directory.resolve("a.qgb");
        storage = directory.resolve("data");
        Backups.write(3, file);
    }

    @Test
    void verifiesABackup() throws IOException {
        BackupFile.Facts facts = BackupFile.verify(file);

        assertThat(facts).isEqualTo(BackupFile.inspect(file));
        assertThat(facts.bytes()).isEqualTo(Files.size(file));
        assertThat(facts.manifest().groups())
                .isEqualTo(Backups.stored(3).byKey().size());
    }

    @Test
    void restoresTheContentOfTheBackup() throws IOException {
        BackupRestorer restore = BackupRestorer.alone(file, storage, N1);
        restore.run();

        StateView stored = Backups.stored(3);
        assertThat(Views.dump(load(restore, stored))).isEqualTo(Views.dump(stored));
        try (Stream<Path> all = Files.list(storage)) {
            assertThat(all.map(each -> each.getFileName().toString()))
                    .containsExactlyInAnyOrder("identity", "lock", "raft");
        }
    }

    @Test
    void leavesOutTheRulesAndAnUnfinishedChangeOfThem() throws IOException {
        TestReplica replica = new TestReplica();
        replica.store(LargePushes.groups(4000, i -> TestPushes.key("ci", "run", "r" + i)));
        replica.run(TestRules.set("access: [{user: ann, may: admin}]"));
        replica.entry(List.of(TestRules.set(IntStream.range(0, 60)
                .mapToObj(i -> "- {match: '{run=~\".*" + i + "\"}', max_series: 1000000}\n")
                .collect(Collectors.joining("", "rules:\n", "")))));
        StateView stored = replica.view();
        assertThat(stored.backlog().rules()).isPresent();
        Backups.write(stored, file);
        BackupRestorer complete = BackupRestorer.among(file, storage, "n1", BOTH);

        BackupRestorer restore = complete.withoutRules();
        restore.run();

        StateView restored = load(restore, stored);
        assertThat(restored.rules().document()).isEqualTo(Rules.NONE);
        assertThat(restored.backlog().rules()).isEmpty();
        assertThat(Views.exposedSeries(restored)).isEqualTo(Views.exposedSeries(stored));
        assertThat(complete.rules()).isEqualTo(stored.rules().document());
        assertThat(restore.clusterId())
                .isNotEqualTo(complete.clusterId())
                .isEqualTo(BackupRestorer.among(file, storage, "n2", BOTH)
                        .withoutRules()
                        .clusterId());
    }

    /**
     * Members of the old cluster may still poll a restored node by name. Unlike an empty node, it must keep accepting
     * pushes.
     */
    @Test
    void knowsThatASurvivingNodeHasData() throws IOException {
        BackupRestorer.alone(file, storage, N1).run();

        assertThat(identity(storage).origin()).isEqualTo(DataDirectory.Identity.Origin.RESTORED);
    }

    @Test
    void hasTheSameClusterIdOnEachMachine() throws IOException {
        BackupRestorer first = BackupRestorer.among(file, storage, "n1", BOTH);
        BackupRestorer second = BackupRestorer.among(file, directory.resolve("other"), "n2", BOTH);

        assertThat(first.clusterId()).isEqualTo(second.clusterId());
        assertThat(first.clusterId().toString()).isNotEqualTo(Backups.CLUSTER);
        assertThat(first.clusterId().toString()).isNotEqualTo(BootstrapIds.ofList(BOTH.canonical()));
        assertThat(first.clusterId())
                .isNotEqualTo(BackupRestorer.among(file, storage, "n1", new InitialMembers(List.of(N1)))
                        .clusterId());
        Path other = directory.resolve("b.qgb");
        Backups.write(4, other);
        assertThat(first.clusterId())
                .isNotEqualTo(BackupRestorer.among(other, storage, "n1", BOTH).clusterId());
    }

    @Test
    void marksEachDirectoryAsOneWithoutVotes() throws IOException {
        BackupRestorer first = BackupRestorer.among(file, storage, "n1", BOTH);
        first.run();
        BackupRestorer again = BackupRestorer.among(file, directory.resolve("again"), "n1", BOTH);
        again.run();

        DataDirectory.Identity identity = identity(storage);
        assertThat(identity.founded()).isFalse();
        assertThat(identity.clusterId()).isEqualTo(first.clusterId().toString());
        assertThat(identity.initialMembers()).isEqualTo(BOTH.canonical());
        assertThat(identity(directory.resolve("again")).incarnation()).isNotEqualTo(identity.incarnation());
    }

    @Test
    void overwritesNothing() throws IOException {
        BackupRestorer.among(file, storage, "n1", BOTH).run();
        DataDirectory.Identity before = identity(storage);

        assertThatThrownBy(() -> BackupRestorer.among(file, storage, "n2", BOTH).run())
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("'" + storage + "' is not empty, it has identity, raft;");
        assertThat(identity(storage)).isEqualTo(before);
    }

    /** File systems create a {@code lost+found} directory in their root, which not every user can read. */
    @Test
    void keepsOtherFilesInTheRootOfAVolume() throws IOException {
        Path found = Files.createDirectories(storage.resolve("lost+found"));
        Files.createSymbolicLink(found.resolve("unreadable"), Path.of("nowhere"));

        BackupRestorer.alone(file, storage, N1).run();

        assertThat(identity(storage).node()).isEqualTo("n1");
        assertThat(found).isNotEmptyDirectory();
    }

    @ParameterizedTest(name = "at the start of a node: {0}")
    @ValueSource(booleans = {false, true})
    void fillsADirectoryWhoseLogHasItsOwnDisk(boolean isAtStart) throws IOException {
        Path otherDisk = Path.of("/dev/shm");
        assumeTrue(Files.isWritable(otherDisk), "skipped: needs a second file system");
        Path disk = Files.createTempDirectory(otherDisk, "log");
        try {
            Path found = Files.createDirectory(disk.resolve("lost+found"));
            Files.createDirectories(disk.resolve("restoring/interrupted"));
            Path log = Files.createSymbolicLink(Files.createDirectory(storage).resolve("raft"), disk);
            BackupRestorer restore = BackupRestorer.alone(file, storage, N1);

            Files.delete(file);
            assertThatThrownBy(() -> run(restore, isAtStart)).isInstanceOf(NoSuchFileException.class);
            assertThat(DataLayout.belongsToANode(storage)).isFalse();
            Backups.write(3, file);
            run(restore, isAtStart);

            assertThat(Views.dump(load(restore, Backups.stored(3)))).isEqualTo(Views.dump(Backups.stored(3)));
            assertThat(identity(storage).node()).isEqualTo("n1");
            assertThat(log).isSymbolicLink();
            try (Stream<Path> all = Files.list(disk)) {
                assertThat(all)
                        .containsExactlyInAnyOrder(
                                found, disk.resolve(restore.clusterId().toString()));
            }
        } finally {
            WorkingCopy.delete(disk);
        }
    }

    @ParameterizedTest(name = "at the start of a node: {0}")
    @ValueSource(booleans = {false, true})
    void saysThatTheDiskOfTheLogIsMissing(boolean isAtStart) throws IOException {
        Files.createSymbolicLink(Files.createDirectory(storage).resolve("raft"), directory.resolve("unmounted"));

        assertThatThrownBy(() -> run(BackupRestorer.alone(file, storage, N1), isAtStart))
                .hasMessageContaining("mount the Raft log disk");
    }

    private void run(BackupRestorer restore, boolean isAtStart) throws IOException {
        if (isAtStart) {
            try (DataDirectory opened = DataDirectory.open(storage)) {
                assertThat(opened.identity()).isEmpty();
                restore.runIn(opened);
            }
        } else {
            restore.run();
        }
    }

    /** The node may run as a different user than the restore command. */
    @Test
    void restoredFilesBelongToTheOwnerOfTheDirectory() throws IOException {
        assumeTrue("root".equals(System.getProperty("user.name")), "skipped: only root gives files to others");
        int nobody = 65534;
        Files.createDirectory(storage);
        Files.setAttribute(storage, "unix:uid", nobody);

        BackupRestorer.alone(file, storage, N1).run();

        try (Stream<Path> all = Files.walk(storage)) {
            assertThat(all)
                    .hasSizeGreaterThan(5)
                    .allSatisfy(each -> assertThat(Files.getAttribute(each, "unix:uid"))
                            .as(each.toString())
                            .isEqualTo(nobody));
        }
    }

    @Test
    void leavesNothingBehindWhenItFails() throws IOException {
        BackupRestorer restore = BackupRestorer.among(file, storage, "n1", BOTH);
        Files.delete(file);

        assertThatThrownBy(restore::run).isInstanceOf(IOException.class);

        try (Stream<Path> all = Files.list(storage)) {
            assertThat(all.map(each -> each.getFileName().toString())).containsExactly("lock");
        }
        Backups.write(3, file);
        restore.run();
        assertThat(identity(storage).node()).isEqualTo("n1");
    }

    @Test
    void refusesADamagedBackup() throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length / 2] ^= 1;
        Files.write(file, bytes);

        assertThatThrownBy(() -> BackupRestorer.among(file, storage, "n1", BOTH))
                .isInstanceOf(DamagedBackupException.class);
        assertThat(storage).doesNotExist();
    }

    @Test
    void refusesABackupWhoseRecordsDoNotMatchItsHeader() throws IOException {
        BackupManifest honest = BackupFile.inspect(file).manifest();
        Backups.write(
                Backups.stored(3),
                file,
                new BackupManifest(
                        honest.clusterId(),
                        "n1",
                        honest.position(),
                        honest.groups() + 1,
                        honest.series(),
                        Instant.EPOCH,
                        "test",
                        1,
                        List.of()));

        assertThat(BackupFile.inspect(file).manifest().groups()).isEqualTo(honest.groups() + 1);
        assertThatThrownBy(() -> BackupFile.verify(file))
                .isInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("the number of groups of the backup is " + (honest.groups() + 1));
    }

    /** Reads the snapshot in the restored directory, which must be at the log position of the backup. */
    private StateView load(BackupRestorer restore, StateView stored) throws IOException {
        long index = stored.position().appliedIndex();
        Path snapshot = storage.resolve("raft")
                .resolve(restore.clusterId().toString())
                .resolve("sm/snapshot." + Backups.TERM + "_" + index);
        Path copy = directory.resolve("copy");
        WorkingCopy.make(Optional.of(snapshot), copy);
        try (GroupStore store = GroupStore.open(copy, restore.clusterId().toString())) {
            GroupStore.Content content = store.load();
            assertThat(content.appliedTerm()).isEqualTo(Backups.TERM);
            assertThat(content.groups().position().appliedIndex()).isEqualTo(index);
            return content.groups();
        }
    }

    private static DataDirectory.Identity identity(Path storage) throws IOException {
        try (DataDirectory opened = DataDirectory.open(storage)) {
            return opened.identity().orElseThrow();
        }
    }
}
