package dev.quorumgate.cluster.recovery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.admin.cli.Cli;
import dev.quorumgate.cluster.model.LogPosition;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.raft.TestNode;
import dev.quorumgate.state.view.StateView;
import dev.quorumgate.state.view.Views;
import dev.quorumgate.storage.backup.DamagedBackupException;
import dev.quorumgate.storage.directory.DataDirectory;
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
    private static final String LIST = "n1=127.0.0.1:1:2,n2=127.0.0.1:3:4";

    @TempDir
    Path directory;

    private Path data;
    private StateView last = StateView.EMPTY;

    @BeforeEach
    void leaveADirectory() throws Exception {
        data = directory.resolve("data");
        try (TestNode node = TestNode.start(directory.resolve("running"), CLUSTER, 20)) {
            node.fill(1, 40);
            await().until(() -> node.snapshotIndex() > 20);
            node.fill(2, 5);
            last = node.read();
            node.copyTo(data);
        }
        mark(data, CLUSTER.toString());
    }

    @Test
    void plansWithAllAvailableDirectories() throws Exception {
        RecoveryPlan plan = plan();

        assertThat(plan.last().index()).isEqualTo(last.position().appliedIndex());
        assertThat(plan.best().contents()).isEqualTo(DirectorySummary.Contents.of(last));
        assertThat(plan.best().damage()).isEmpty();
        assertThat(plan.best().snapshotIndex().orElseThrow())
                .isPositive()
                .isLessThan(plan.last().index());
        assertThat(plan.best().term()).hasValue(plan.last().term());
        assertThat(plan.configuration().voters())
                .singleElement()
                .satisfies(voter -> assertThat(voter.name()).isEqualTo("n1"));
        assertThat(plan.isMajorityHere()).isTrue();
    }

    @Test
    void planningChangesNothing() throws Exception {
        Map<String, Long> before = files(data.resolve("raft"));

        plan();

        assertThat(files(data.resolve("raft"))).isEqualTo(before);
    }

    @Test
    void followsThePlan() throws Exception {
        Map<String, Long> before = files(data.resolve("raft"));
        Recovery.Done done = recover();

        assertThat(done.copy()).isEqualTo(directory.resolve("data.before-recovery-20260102T030405Z"));
        assertThat(files(done.copy().resolve("raft"))).isEqualTo(before);
        BackupFile.Facts facts = BackupFile.verify(directory.resolve("data.recovered.qgb"));
        assertThat(facts.hash()).isEqualTo(last.position().comparableHash());
        assertThat(facts.manifest().position().index())
                .isEqualTo(last.position().appliedIndex());
        assertThat(done.restore().clusterId()).isNotEqualTo(CLUSTER);
        try (TestNode again = TestNode.start(data, done.restore().clusterId(), 20_000)) {
            assertThat(withoutIndex(again.read())).isEqualTo(withoutIndex(last));
            again.fill(3, 3);
        }
    }

    @Test
    void cannotBeAppliedTwice() throws Exception {
        recover();
        Map<String, Long> recovered = files(data.resolve("raft"));

        assertThatThrownBy(this::recover)
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("was recovered before: there is '" + directory.resolve("data.before-recovery-"));
        assertThat(files(data.resolve("raft"))).isEqualTo(recovered);
    }

    @Test
    void keepsTheDirectoryInPlaceWhenItFails() throws Exception {
        Map<String, Long> before = files(data.resolve("raft"));

        assertThatThrownBy(() -> recover(file -> Files.writeString(file, "no backup any more")))
                .isInstanceOf(DamagedBackupException.class);

        assertThat(files(data.resolve("raft"))).isEqualTo(before);
        assertThat(beside()).containsExactly("data", "running");
        assertThat(recover().copy()).isDirectory();
    }

    @Tag("long")
    @Test
    void replacesTheFilesOfAKilledRun() throws Exception {
        Files.writeString(directory.resolve("data.recovered.qgb.part"), "half");
        Files.writeString(directory.resolve("data.recovered.qgb"), "of another time");
        Files.createDirectories(directory.resolve("data.recovering/raft/half"));

        Recovery.Done done = recover();

        assertThat(BackupFile.verify(done.file()).hash())
                .isEqualTo(last.position().comparableHash());
        assertThat(beside())
                .containsExactly("data", "data.before-recovery-20260102T030405Z", "data.recovered.qgb", "running");
    }

    @Tag("long")
    @Test
    void reportsWhereAKilledRunMovedTheDirectory() throws Exception {
        Path copy = recover().copy();
        WorkingCopy.delete(data);

        assertThatThrownBy(this::plan)
                .hasMessage("there is no data directory '" + data + "', but '" + copy
                        + "': a recovery was interrupted after it"
                        + " had moved the directory aside. Put it back (mv " + copy + " " + data
                        + "), and recover it again");
    }

    @Test
    void movesTheTargetOfALink() throws Exception {
        Path link = Files.createSymbolicLink(directory.resolve("link"), data);

        try (RecoverySources survivors = RecoverySources.take(List.of(link))) {
            new Recovery(survivors.plan(), "test", NOW)
                    .apply((file, storage) -> BackupRestorer.alone(file, storage, MEMBER));
        }

        assertThat(link).isSymbolicLink();
        assertThat(directory.resolve("data.before-recovery-20260102T030405Z")).isDirectory();
        assertThat(link.resolve("identity")).exists();
    }

    /** {@code BadDayTest} covers the full recovery of a data directory that is the root of a volume. */
    @Test
    void keepsTheOldContentOfAVolumeInsideIt() throws Exception {
        Path root = Path.of("/dev/shm");
        assumeTrue(Files.isDirectory(root));

        assertThat(new DirectorySwap(root, NOW).copy()).isEqualTo(root.resolve("shm.before-recovery-20260102T030405Z"));
    }

    @Test
    void doesNotCountADirectoryThatWasNeverUsed() throws Exception {
        try (DataDirectory opened = DataDirectory.open(data)) {
            opened.mark(DataDirectory.Identity.fresh("n1", CLUSTER.toString(), "i2", ""));
        }

        RecoveryPlan plan = plan();

        assertThat(plan.isMajorityHere()).isFalse();
        assertThat(plan.best().damage())
                .singleElement()
                .asString()
                .contains("never participated in the cluster with this directory");
    }

    @Test
    void doesNotCountADirectoryWithoutItsVote() throws Exception {
        Files.delete(under(data, "/current/raft-meta").get(0));

        RecoveryPlan plan = plan();

        assertThat(plan.isMajorityHere()).isFalse();
        assertThat(plan.best().damage()).singleElement().asString().contains("raft-meta");
    }

    @Test
    void refusesToBuildAClusterFromNothing() throws Exception {
        WorkingCopy.delete(data.resolve("raft"));
        Files.createDirectories(data.resolve("raft"));

        assertThat(plan().holdsAllAcknowledged()).isFalse();
        assertThatThrownBy(this::recover)
                .isInstanceOf(RefusedForSafetyException.class)
                .hasMessageContaining("'" + data + "' has no data for a new cluster");
        assertThat(beside()).containsExactly("data", "running");
    }

    /** An unreadable snapshot may be intact, so falling back to an older snapshot could lose data. */
    @Test
    void makesNoPlanWhenASnapshotIsUnreadableButNotDamaged() throws Exception {
        List<Path> manifests = under(data, "/sm/snapshot\\.\\d+_\\d+/MANIFEST-\\d+");
        Path newest = manifests.get(manifests.size() - 1);
        Files.delete(newest);
        Files.createSymbolicLink(newest, newest); // unreadable even for root

        assertThatThrownBy(this::plan)
                .isNotInstanceOf(CorruptStoreException.class)
                .hasMessageContaining("cannot read snapshot '" + newest.getParent() + "'")
                .hasMessageContaining("its content is unknown");
    }

    @Test
    void stopsReadingWhereTheTermDecreases() throws Exception {
        List<Path> snapshots = under(data, "/sm/snapshot\\.\\d+_\\d+");
        Path newest = snapshots.get(snapshots.size() - 1);
        String index = newest.toString().replaceAll(".*_", "");
        Files.move(newest, newest.resolveSibling("snapshot.99_" + index));

        RecoveryPlan plan = plan();

        assertThat(plan.last()).isEqualTo(new LogPosition(99, Long.parseLong(index)));
        assertThat(plan.best().damage()).singleElement().asString().contains("the previous entry has term 99");
    }

    @Test
    void anIncompleteLastEntryIsNoDamage() throws Exception {
        Path open = under(data, "/current/log_inprogress_\\d+").get(0);
        long end = endOfEntries(open);
        try (RandomAccessFile file = new RandomAccessFile(open.toFile(), "rw")) {
            file.setLength(end - 2);
        }
        Files.delete(under(data, "/applied").get(0)); // an unfinished entry was never applied

        Replayed cut = replayed();

        assertThat(cut.index).isEqualTo(last.position().appliedIndex() - 1);
        assertThat(cut.damage).isEmpty();
        assertThat(open).hasSize(end - 2);
    }

    /** Protects an operator who tries to recover nodes that only need a restart. */
    @Test
    void refusesWithAMajorityPresentUnlessTheClusterIsNamed() {
        String directoryName = data.toString();
        StringWriter words = new StringWriter();

        assertThat(run(words, "recover", "apply", directoryName, "--yes")).isEqualTo(6);
        assertThat(words.toString())
                .contains("a majority of the voters; start these nodes again", "--force " + CLUSTER);
        assertThat(run(words, "recover", "apply", directoryName, "--yes", "--force", "another"))
                .isEqualTo(2);
        assertThat(run(words, "recover", "apply", directoryName, "--node", "n7"))
                .isEqualTo(2);
        assertThat(data.resolveSibling("data.recovered.qgb")).doesNotExist();

        assertThat(run(
                        words,
                        "recover",
                        "apply",
                        directoryName,
                        "--yes",
                        "--force",
                        CLUSTER.toString(),
                        "--members",
                        LIST))
                .isZero();
        assertThat(words.toString())
                .contains("n2    quorumgate backup restore FILE --storage.path=DIR --node=n2 --members=" + LIST + "\n");
    }

    private static int run(StringWriter words, String... arguments) {
        PrintWriter out = new PrintWriter(words);
        return Cli.run(List.of(arguments), out, out);
    }

    @Test
    void refusesADirectoryInUse() throws Exception {
        try (DataDirectory used = DataDirectory.open(data)) {
            assertThatThrownBy(() -> RecoverySources.take(List.of(used.path())))
                    .isInstanceOf(RefusedForSafetyException.class)
                    .hasMessageContaining(
                            "is in use by process " + ProcessHandle.current().pid());
        }
    }

    @Test
    void fallsBackToAnOlderSnapshotAndTheLog() throws Exception {
        List<Path> snapshots = under(data, "/sm/snapshot\\.\\d+_\\d+/\\d+\\.sst");
        flip(snapshots.get(snapshots.size() - 1), 0.5);

        RecoveryPlan plan = plan();

        assertThat(plan.best().damage()).anySatisfy(what -> assertThat(what).contains("is unusable"));
        assertThat(plan.holdsAllAcknowledged()).isFalse();
        // The log before the newest snapshot may have been deleted. The plan then ends at the gap, and reports it.
        assertThat(plan.last().index()).isLessThanOrEqualTo(last.position().appliedIndex());
        assertThat(plan.last().index() == last.position().appliedIndex()
                        || plan.best().damage().stream().anyMatch(what -> what.contains("missing")))
                .isTrue();
    }

    @Test
    void stopsReadingWhereTheLogIsDamaged() throws Exception {
        Path open = under(data, "/current/log_inprogress_\\d+").get(0);
        Replayed intact = replayed();
        long at = endOfEntries(open) - 1;
        try (RandomAccessFile file = new RandomAccessFile(open.toFile(), "rw")) {
            file.seek(at - 5);
            int before = file.read();
            file.seek(at - 5);
            file.write(before ^ 1);
        }

        Replayed damaged = replayed();

        assertThat(damaged.index).isEqualTo(intact.index - 1);
        assertThat(damaged.damage)
                .singleElement()
                .satisfies(what -> assertThat(what).contains("log segment '" + open + "' is damaged at byte "));
    }

    @Test
    void readsPastDamageThatTheSnapshotCovers() throws Exception {
        Replayed intact = replayed();
        Path segment = under(data, "/current/log_.*").get(0);
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            int inFirstEntry = SegmentedRaftLogFormat.getHeaderLength() + 8;
            file.seek(inFirstEntry);
            int before = file.read();
            file.seek(inFirstEntry);
            file.write(before ^ 1);
        }

        assertThat(replayed()).isEqualTo(intact);
    }

    /**
     * Returns the offset after the segment's last nonzero byte. That byte belongs to the last entry, because
     * preallocated space is zero.
     */
    private static long endOfEntries(Path segment) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "r")) {
            long at = file.length() - 1;
            for (file.seek(at); file.read() == 0; file.seek(at)) {
                at--;
            }
            return at + 1;
        }
    }

    private record Replayed(long index, List<String> damage) {}

    private Replayed replayed() throws IOException {
        RecoveryPlan plan = plan();
        return new Replayed(plan.last().index(), plan.best().damage());
    }

    private RecoveryPlan plan() throws IOException {
        try (RecoverySources survivors = RecoverySources.take(List.of(data))) {
            return survivors.plan();
        }
    }

    private Recovery.Done recover() throws IOException {
        return recover(file -> {});
    }

    private interface Mishap {
        void happenTo(Path file) throws IOException;
    }

    private Recovery.Done recover(Mishap mishap) throws IOException {
        try (RecoverySources survivors = RecoverySources.take(List.of(data))) {
            return new Recovery(survivors.plan(), "test", NOW).apply((file, storage) -> {
                BackupRestorer restore = BackupRestorer.alone(file, storage, MEMBER);
                mishap.happenTo(file);
                return restore;
            });
        }
    }

    /** Returns the sorted names of the data directory and its siblings. */
    private List<String> beside() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.map(each -> each.getFileName().toString()).sorted().toList();
        }
    }

    private static void mark(Path path, String clusterId) throws IOException {
        try (DataDirectory opened = DataDirectory.open(path)) {
            opened.mark(DataDirectory.Identity.fresh("n1", clusterId, "i1", "").founding());
        }
    }

    private static List<String> withoutIndex(StateView groups) {
        List<String> lines = Views.dump(groups);
        return lines.subList(1, lines.size());
    }

    /** Returns the size of each file below the directory, by relative path. */
    private static Map<String, Long> files(Path path) throws IOException {
        Map<String, Long> sizes = new TreeMap<>();
        try (Stream<Path> all = Files.walk(path)) {
            for (Path each : all.filter(Files::isRegularFile).toList()) {
                sizes.put(path.relativize(each).toString(), Files.size(each));
            }
        }
        return sizes;
    }

    private static List<Path> under(Path path, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(path)) {
            return all.filter(each -> each.toString().matches(".*" + pattern))
                    .sorted()
                    .toList();
        }
    }

    private static void flip(Path file, double place) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[(int) (bytes.length * place)] ^= 1;
        Files.delete(file); // it may be a link
        Files.write(file, bytes);
    }
}
