package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.TestNode;
import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.TestStateViews;
import dev.quorumgate.storage.backup.CorruptBackupException;
import dev.quorumgate.storage.directory.DataDirectory;
import dev.quorumgate.storage.directory.DataLayout;
import dev.quorumgate.storage.rocks.CorruptStoreException;
import dev.quorumgate.storage.rocks.WorkingCopy;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.RandomAccessFile;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLogFormat;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that recovery reads a dead node's data directory up to its last entry, and that the new directory matches the
 * plan. The directory is copied from a running Ratis node to simulate a crash.
 */
@Tag("slow")
class RecoveryTest {
    private static final UUID CLUSTER = UUID.randomUUID();
    private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");

    private static final Member MEMBER = new Member("n1", "127.0.0.1", 1, 2);
    private static final String MEMBER_LIST = "n1=127.0.0.1:1:2,n2=127.0.0.1:3:4";

    @TempDir
    Path directory;

    private Path data;
    private StateView finalState = StateView.EMPTY;

    @BeforeEach
    void createCrashedNodeDirectory() throws Exception {
        data = directory.resolve("data");
        try (TestNode node = TestNode.start(directory.resolve("running"), CLUSTER, 20)) {
            node.appendRandomCommands(1, 40);
            await().until(() -> node.snapshotIndex() > 20);
            node.appendRandomCommands(2, 5);
            finalState = node.read();
            node.copyDataDirectory(data);
        }
        writeIdentity(data, CLUSTER.toString());
    }

    @Test
    void rejectsDivergedDirectory() throws Exception {
        Path verdict = Files.writeString(DataLayout.divergedFile(data), "7\n");

        assertThatThrownBy(this::plan)
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContainingAll("differs from that of a quorum", verdict.toString());
    }

    @Test
    void planIncludesSnapshotAndSubsequentLog() throws Exception {
        RecoveryPlan plan = plan();

        assertThat(plan.lastEntry().index()).isEqualTo(finalState.position().appliedIndex());
        assertThat(plan.bestDirectory().contents()).isEqualTo(DirectorySummary.Contents.of(finalState));
        assertThat(plan.bestDirectory().problems()).isEmpty();
        assertThat(plan.bestDirectory().snapshotIndex().orElseThrow())
                .isPositive()
                .isLessThan(plan.lastEntry().index());
        assertThat(plan.bestDirectory().term()).hasValue(plan.lastEntry().term());
        assertThat(plan.configuration().voters())
                .singleElement()
                .satisfies(voter -> assertThat(voter.name()).isEqualTo("n1"));
        assertThat(plan.hasStartableQuorum()).isTrue();
    }

    @Test
    void planUsesReplacementOfInterruptedSnapshotRepair() throws Exception {
        Path snapshot = OfflineRaftStorage.of(data, CLUSTER.toString())
                .snapshots()
                .get(0)
                .path();
        Path replacement = Files.move(snapshot, Path.of(snapshot + ".repaired"));
        Files.createDirectory(snapshot); // half deleted

        RecoveryPlan plan = plan();

        assertThat(plan.bestDirectory().problems()).isEmpty();
        assertThat(plan.bestDirectory().contents()).isEqualTo(DirectorySummary.Contents.of(finalState));
        assertThat(replacement).exists();
    }

    @Test
    void planningLeavesRaftFilesUnchanged() throws Exception {
        Map<String, Long> before = fileSizes(data.resolve("raft"));

        plan();

        assertThat(fileSizes(data.resolve("raft"))).isEqualTo(before);
    }

    @Test
    void recoversStateIntoNewClusterAndKeepsOldDirectory() throws Exception {
        Map<String, Long> before = fileSizes(data.resolve("raft"));
        Recovery.Result result = recover();

        assertThat(result.archivePath()).isEqualTo(directory.resolve("data.before-recovery-20260102T030405Z"));
        assertThat(fileSizes(result.archivePath().resolve("raft"))).isEqualTo(before);
        BackupFile.Metadata summary = BackupFile.verify(directory.resolve("data.recovered.qgb"));
        assertThat(summary.stateHash()).isEqualTo(finalState.position().comparableHash());
        assertThat(summary.manifest().position().index())
                .isEqualTo(finalState.position().appliedIndex());
        assertThat(result.restorer().clusterId()).isNotEqualTo(CLUSTER);
        try (TestNode restarted = TestNode.start(data, result.restorer().clusterId(), 20_000)) {
            assertThat(dumpWithoutIndex(restarted.read())).isEqualTo(dumpWithoutIndex(finalState));
            restarted.appendRandomCommands(3, 3);
        }
    }

    @Test
    void rejectsSecondRecoveryOfSameDirectory() throws Exception {
        recover();
        Map<String, Long> recovered = fileSizes(data.resolve("raft"));

        assertThatThrownBy(this::recover)
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("was recovered before: there is '" + directory.resolve("data.before-recovery-"));
        assertThat(fileSizes(data.resolve("raft"))).isEqualTo(recovered);
    }

    @Test
    void failedRecoveryLeavesDataDirectoryUnchanged() throws Exception {
        Map<String, Long> before = fileSizes(data.resolve("raft"));

        assertThatThrownBy(() -> recover(file -> Files.writeString(file, "no backup any more")))
                .isInstanceOf(CorruptBackupException.class);

        assertThat(fileSizes(data.resolve("raft"))).isEqualTo(before);
        assertThat(listParentDirectory()).containsExactly("data", "running");
        assertThat(recover().archivePath()).isDirectory();
    }

    @Tag("long")
    @Test
    void replacesLeftoverFilesOfInterruptedRecovery() throws Exception {
        Files.writeString(directory.resolve("data.recovered.qgb.part"), "half");
        Files.writeString(directory.resolve("data.recovered.qgb"), "of another time");
        Files.createDirectories(directory.resolve("data.recovering/raft/half"));

        Recovery.Result result = recover();

        assertThat(BackupFile.verify(result.backupFile()).stateHash())
                .isEqualTo(finalState.position().comparableHash());
        assertThat(listParentDirectory())
                .containsExactly("data", "data.before-recovery-20260102T030405Z", "data.recovered.qgb", "running");
    }

    @Tag("long")
    @Test
    void reportsWhereInterruptedRecoveryMovedDirectory() throws Exception {
        Path copy = recover().archivePath();
        WorkingCopy.deleteRecursively(data);

        assertThatThrownBy(this::plan)
                .hasMessage("there is no data directory '" + data + "', but '" + copy
                        + "': a recovery was interrupted after it"
                        + " had moved the directory aside. Put it back (mv " + copy + " " + data
                        + "), and recover it again");
    }

    @Test
    void recoversSymlinkTargetAndKeepsSymlink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data);

        try (RecoverySources sources = RecoverySources.lock(List.of(link))) {
            new Recovery(sources.createPlan(), "test", NOW)
                    .apply((file, storage) -> BackupRestorer.forStandaloneNode(file, storage, MEMBER));
        }

        assertThat(link).isSymbolicLink();
        assertThat(directory.resolve("data.before-recovery-20260102T030405Z")).isDirectory();
        assertThat(link.resolve("identity")).exists();
    }

    /** {@code VolumeLossTest} covers the full recovery of a data directory that is the root of a volume. */
    @Test
    void keepsOldDataInsideDirectoryThatIsMountPoint() throws Exception {
        Path root = Path.of("/dev/shm");
        assumeTrue(Files.isDirectory(root));

        assertThat(new DirectorySwap(root, NOW).archivePath())
                .isEqualTo(root.resolve("shm.before-recovery-20260102T030405Z"));
    }

    @Test
    void unusedDirectoryDoesNotCountTowardQuorum() throws Exception {
        try (DataDirectory opened = DataDirectory.open(data)) {
            opened.writeIdentity(DataDirectory.Identity.forBootstrap("n1", CLUSTER.toString(), "i2", ""));
        }

        RecoveryPlan plan = plan();

        assertThat(plan.hasStartableQuorum()).isFalse();
        assertThat(plan.bestDirectory().problems())
                .singleElement()
                .asString()
                .contains("never participated in the cluster with this directory");
    }

    @Test
    void directoryWithoutVoteFileDoesNotCountTowardQuorum() throws Exception {
        Files.delete(findPaths(data, "/current/raft-meta").get(0));

        RecoveryPlan plan = plan();

        assertThat(plan.hasStartableQuorum()).isFalse();
        assertThat(plan.bestDirectory().problems()).singleElement().asString().contains("raft-meta");
    }

    @Test
    void rejectsDirectoryWithoutSnapshotOrLog() throws Exception {
        WorkingCopy.deleteRecursively(data.resolve("raft"));
        Files.createDirectories(data.resolve("raft"));

        assertThat(plan().hasAllAcknowledgedEntries()).isFalse();
        assertThatThrownBy(this::recover)
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("'" + data + "' has no data for a new cluster");
        assertThat(listParentDirectory()).containsExactly("data", "running");
    }

    /** An unreadable snapshot may be intact, so falling back to an older snapshot could lose data. */
    @Test
    void planningFailsIfSnapshotIsUnreadableButNotCorrupt() throws Exception {
        List<Path> manifests = findPaths(data, "/sm/snapshot\\.\\d+_\\d+/MANIFEST-\\d+");
        Path newest = manifests.get(manifests.size() - 1);
        Files.delete(newest);
        Files.createSymbolicLink(newest, newest); // unreadable even for root

        assertThatThrownBy(this::plan)
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("cannot read snapshot '" + newest.getParent() + "'")
                .hasMessageContaining("its content is unknown");
    }

    @Test
    void replayStopsWhereTermDecreases() throws Exception {
        List<Path> snapshots = findPaths(data, "/sm/snapshot\\.\\d+_\\d+");
        Path newest = snapshots.get(snapshots.size() - 1);
        String index = newest.toString().replaceAll(".*_", "");
        Files.move(newest, newest.resolveSibling("snapshot.99_" + index));

        RecoveryPlan plan = plan();

        assertThat(plan.lastEntry()).isEqualTo(new LogPosition(99, Long.parseLong(index)));
        assertThat(plan.bestDirectory().problems())
                .singleElement()
                .asString()
                .contains("the previous entry has term 99");
    }

    @Test
    void incompleteLastEntryIsNotReportedAsCorruption() throws Exception {
        Path openSegment = findPaths(data, "/current/log_inprogress_\\d+").get(0);
        long end = endOfEntries(openSegment);
        try (RandomAccessFile file = new RandomAccessFile(openSegment.toFile(), "rw")) {
            file.setLength(end - 2);
        }
        Files.delete(findPaths(data, "/applied").get(0)); // an unfinished entry was never applied

        ReplayResult truncated = replayLog();

        assertThat(truncated.index).isEqualTo(finalState.position().appliedIndex() - 1);
        assertThat(truncated.damage).isEmpty();
        assertThat(openSegment).hasSize(end - 2);
    }

    /** Protects an operator who tries to recover nodes that only need a restart. */
    @Test
    void requiresForceWithClusterIdIfQuorumIsAvailable() {
        String directoryName = data.toString();
        StringWriter output = new StringWriter();

        assertThat(runCli(output, "recover", "apply", directoryName, "--yes")).isEqualTo(6);
        assertThat(output.toString())
                .contains("a majority of the voters; start these nodes again", "--force " + CLUSTER);
        assertThat(runCli(output, "recover", "apply", directoryName, "--yes", "--force", "another"))
                .isEqualTo(2);
        assertThat(runCli(output, "recover", "apply", directoryName, "--node", "n7"))
                .isEqualTo(2);
        assertThat(output.toString())
                .contains("'another' is not the id of this cluster", "use --members to set the address of 'n7'");
        assertThat(data.resolveSibling("data.recovered.qgb")).doesNotExist();

        assertThat(runCli(
                        output,
                        "recover",
                        "apply",
                        directoryName,
                        "--yes",
                        "--force",
                        CLUSTER.toString(),
                        "--members",
                        MEMBER_LIST))
                .isZero();
        assertThat(output.toString())
                .contains("n2    quorumgate backup restore FILE --storage.path=DIR --node=n2 --members=" + MEMBER_LIST
                        + "\n");
    }

    private static int runCli(StringWriter output, String... arguments) {
        PrintWriter out = new PrintWriter(output);
        return Cli.run(List.of(arguments), out, out);
    }

    @Test
    void rejectsDirectoryInUse() throws Exception {
        try (DataDirectory used = DataDirectory.open(data)) {
            assertThatThrownBy(() -> RecoverySources.lock(List.of(used.path())))
                    .isInstanceOf(RefusedForSafetyException.class)
                    .hasMessageContaining(
                            "is in use by process " + ProcessHandle.current().pid());
        }
    }

    @Test
    void fallsBackToOlderSnapshotIfNewestIsCorrupt() throws Exception {
        List<Path> snapshots = findPaths(data, "/sm/snapshot\\.\\d+_\\d+/\\d+\\.sst");
        flipBit(snapshots.get(snapshots.size() - 1), 0.5);

        RecoveryPlan plan = plan();

        assertThat(plan.bestDirectory().problems())
                .anySatisfy(problem -> assertThat(problem).contains("is unusable"));
        assertThat(plan.hasAllAcknowledgedEntries()).isFalse();
        // The log before the newest snapshot may have been deleted. The plan then ends at the gap, and reports it.
        assertThat(plan.lastEntry().index())
                .isLessThanOrEqualTo(finalState.position().appliedIndex());
        assertThat(plan.lastEntry().index() == finalState.position().appliedIndex()
                        || plan.bestDirectory().problems().stream().anyMatch(problem -> problem.contains("missing")))
                .isTrue();
    }

    @Test
    void replayStopsAtCorruptLogEntry() throws Exception {
        Path openSegment = findPaths(data, "/current/log_inprogress_\\d+").get(0);
        ReplayResult intact = replayLog();
        long offset = endOfEntries(openSegment) - 1;
        try (RandomAccessFile file = new RandomAccessFile(openSegment.toFile(), "rw")) {
            file.seek(offset - 5);
            int before = file.read();
            file.seek(offset - 5);
            file.write(before ^ 1);
        }

        ReplayResult corrupt = replayLog();

        assertThat(corrupt.index).isEqualTo(intact.index - 1);
        assertThat(corrupt.damage)
                .singleElement()
                .satisfies(problem ->
                        assertThat(problem).contains("log segment '" + openSegment + "' is damaged at byte "));
    }

    @Test
    void ignoresCorruptEntryCoveredBySnapshot() throws Exception {
        ReplayResult intact = replayLog();
        Path segment = findPaths(data, "/current/log_.*").get(0);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            int inFirstEntry = SegmentedRaftLogFormat.getHeaderLength() + 8;
            file.seek(inFirstEntry);
            int before = file.read();
            file.seek(inFirstEntry);
            file.write(before ^ 1);
        }

        assertThat(replayLog()).isEqualTo(intact);
    }

    /**
     * Returns the offset after the segment's last nonzero byte. That byte belongs to the last entry, because
     * preallocated space is zero.
     */
    private static long endOfEntries(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            long offset = file.length() - 1;
            for (file.seek(offset); file.read() == 0; file.seek(offset)) {
                offset--;
            }
            return offset + 1;
        }
    }

    private record ReplayResult(long index, List<String> damage) {}

    private ReplayResult replayLog() throws IOException {
        RecoveryPlan plan = plan();
        return new ReplayResult(plan.lastEntry().index(), plan.bestDirectory().problems());
    }

    private RecoveryPlan plan() throws IOException {
        try (RecoverySources sources = RecoverySources.lock(List.of(data))) {
            return sources.createPlan();
        }
    }

    private Recovery.Result recover() throws IOException {
        return recover(file -> {});
    }

    private interface FaultInjector {
        void inject(Path file) throws IOException;
    }

    private Recovery.Result recover(FaultInjector fault) throws IOException {
        try (RecoverySources sources = RecoverySources.lock(List.of(data))) {
            return new Recovery(sources.createPlan(), "test", NOW).apply((file, storage) -> {
                BackupRestorer restore = BackupRestorer.forStandaloneNode(file, storage, MEMBER);
                fault.inject(file);
                return restore;
            });
        }
    }

    /** Returns the sorted names of the data directory and its siblings. */
    private List<String> listParentDirectory() throws IOException {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    private static void writeIdentity(Path path, String clusterId) throws IOException {
        try (DataDirectory opened = DataDirectory.open(path)) {
            opened.writeIdentity(DataDirectory.Identity.forBootstrap("n1", clusterId, "i1", "")
                    .asActiveMember());
        }
    }

    private static List<String> dumpWithoutIndex(StateView groups) {
        List<String> lines = TestStateViews.dump(groups);
        return lines.subList(1, lines.size());
    }

    /** Returns the size of each file below the directory, by relative path. */
    private static Map<String, Long> fileSizes(Path path) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(path)) {
            for (Path file : paths.filter(Files::isRegularFile).toList()) {
                sizes.put(path.relativize(file).toString(), Files.size(file));
            }
        }
        return sizes;
    }

    private static List<Path> findPaths(Path path, String pattern) throws IOException {
        try (Stream<Path> paths = Files.walk(path)) {
            return paths.filter(each -> each.toString().matches(".*" + pattern))
                    .sorted()
                    .toList();
        }
    }

    private static void flipBit(Path file, double fraction) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) (bytes.length * fraction)] ^= 1;
        Files.delete(file); // it may be a link
        Files.write(file, bytes);
    }
}
