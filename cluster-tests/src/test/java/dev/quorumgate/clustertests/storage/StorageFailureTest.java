package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node with a corrupt or full disk never serves wrong data and never appears healthy. It exits with a message
 * that gives the problem and the fix, and the other nodes continue.
 *
 * <p>Method: change one byte of a log segment or snapshot while the node is down, fill its disk (a small in-memory file
 * system) under load, or delete a directory.
 */
@ClusterTest
class StorageFailureTest {
    private static final int CANNOT_START = 1;
    private static final int CANNOT_APPLY = 10;
    private static final int LOG_FAILED = 11;
    private static final int RAFT_STOPPED = 13;
    private static final int NO_SPACE = 14;
    private static final int PUSHES = 60;
    private static final int BODY_BYTES = 4 << 10;
    private static final int DISK_MEGABYTES = 48;

    @Tag("long")
    @Test
    void failsToStartWithCorruptLog(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();
        ClusterNode victim = cluster.followers().get(0);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(victim));
        load.awaitMorePushes(PUSHES);
        victim.kill();
        Path segment = FileCorruption.findNewestFile(victim.storage(), "log_.*");
        // Corrupt the first third of the segment, because the bytes after the last entry are only preallocated space.
        FileCorruption.invertByte(segment, 1000);

        victim.start();

        assertThat(victim.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(victim.log().linesSinceStartup())
                .last()
                .asString()
                .startsWith("quorumgate serve: the Raft log in '" + victim.storage())
                .contains("is damaged", "put an intact copy of the data directory back", "quorumgate member replace");
        replaceWithEmptyNode(cluster, victim);
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();
    }

    /**
     * Without this check, the node would keep acknowledging pushes written to deleted files, which vanish when its
     * process exits.
     */
    @Test
    void nodeExitsWhenDataDirectoryIsDeleted(TestRun run) throws Exception {
        ClusterNode node = startWithPushes(run, 1);

        Directories.delete(node.storage());

        assertThat(node.process().awaitExit()).isEqualTo(LOG_FAILED);
        assertThat(node.log().lines())
                .last()
                .asString()
                .contains("stopped: ", "was deleted while this node was running");
    }

    /**
     * Ratis mistakes an entry with a corrupt length for a partial write, and deletes that entry and all later entries.
     */
    @Tag("long")
    @Test
    void corruptEntryLengthFailsStartupWithoutTruncatingLog(TestRun run) throws Exception {
        ClusterNode node = startWithPushes(run, 5);
        node.kill();
        Path segment = FileCorruption.findNewestFile(node.storage(), "log_inprogress_.*");
        List<Long> entries = FileCorruption.findEntryOffsets(segment);
        assertThat(entries).hasSizeGreaterThan(5);
        long lengthOffset = entries.get(entries.size() - 5);
        FileCorruption.flipBit(segment, lengthOffset, 6);
        Map<Path, String> before = FileCorruption.computeDigests(node.storage().resolve("raft"));

        node.start();

        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().linesSinceStartup())
                .last()
                .asString()
                .startsWith("quorumgate serve: the Raft log in '" + node.storage())
                .contains("log segment '" + segment + "' is damaged at byte " + lengthOffset + ": entry ")
                .contains("Nothing was changed", "put an intact copy of the data directory back", "recover plan");
        assertThat(FileCorruption.computeDigests(node.storage().resolve("raft")))
                .isEqualTo(before);

        FileCorruption.flipBit(segment, lengthOffset, 6);
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().scrapePushed().text()).contains("job=\"j0\"", "job=\"j4\"");
    }

    /** A power failure leaves zeros where sectors were not written yet. */
    @Test
    void truncatesPartiallyWrittenEntryOnlyIfNeverApplied(TestRun run) throws Exception {
        ClusterNode node = startWithPushes(run, 5);
        String acknowledged = node.gateway().scrapePushed().text();
        node.gateway().push("/job/half", "m{text=\"" + "x".repeat(BODY_BYTES) + "\"} 1\n");
        node.kill();
        Path segment = FileCorruption.findNewestFile(node.storage(), "log_inprogress_.*");
        List<Long> entries = FileCorruption.findEntryOffsets(segment);
        long lastEntryOffset = entries.get(entries.size() - 1);
        FileCorruption.zeroTail(segment, (lastEntryOffset / 512 + 2) * 512);

        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().linesSinceStartup())
                .last()
                .asString()
                .contains("the log ends with entry ", ", but this node has applied entry ");

        Files.delete(FileCorruption.findNewestFile(
                node.storage(), "applied")); // an entry that was not on disk was never applied
        node.start();

        TestCluster.awaitReady(node);
        assertThat(node.gateway().scrapePushed().text()).isEqualTo(acknowledged);
        assertThat(node.log().linesSinceStartup())
                .anyMatch(line -> line.contains("was not completely written when this node stopped")
                        && line.contains("truncated at byte " + lastEntryOffset + " of log segment '" + segment + "'"));
    }

    /** Follows the advice of a startup error. */
    private static void replaceWithEmptyNode(TestCluster cluster, ClusterNode broken) throws Exception {
        Directories.deleteContents(broken.storage());
        cluster.unregister(broken);
        Cli cli = cluster.cli();
        ClusterNode empty = cluster.addJoiningNodeAt(broken.address(), broken.storage(), broken.name());
        empty.start();
        cli.runChecked("member", "replace", broken.name(), "--wait=60s");
        TestCluster.awaitReady(empty);
    }

    private static ClusterNode startWithPushes(TestRun run, int pushes) throws Exception {
        ClusterNode node = run.cluster().nodes(1).start().node("n1");
        for (int i = 0; i < pushes; i++) {
            assertThat(node.gateway().push("/job/j" + i, "m " + i + "\n").status())
                    .isEqualTo(200);
        }
        return node;
    }

    @Tag("long")
    @Test
    void failsToStartWithCorruptSnapshot(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        ClusterNode victim = cluster.followers().get(0);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(victim));
        load.awaitMorePushes(PUSHES);
        assertThat(victim.process().stop()).isZero(); // takes a snapshot
        Path table = FileCorruption.findNewestFile(victim.storage().resolve("raft"), ".*\\.sst");
        FileCorruption.invertByte(table, Files.size(table) / 3);

        victim.start();

        assertThat(victim.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(victim.log().linesSinceStartup())
                .last()
                .asString()
                .startsWith("quorumgate serve: snapshot '" + victim.storage())
                .contains("is damaged", "Start this node with an empty data directory", "quorumgate member replace");
        replaceWithEmptyNode(cluster, victim);
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void nodeWithFullDiskExitsWhileClusterContinues(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags("--raft.snapshot-log-size=256KiB", "--storage.reserve=16MiB")
                .build();
        Map<ClusterNode, SmallDisk> disks = new HashMap<>();
        for (ClusterNode node : cluster.allNodes()) {
            disks.put(node, SmallDisk.mountFor(run, node, DISK_MEGABYTES));
        }
        cluster.startAll();
        cluster.awaitAllReady();
        ClusterNode victim = cluster.leader();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(victim), BODY_BYTES);
        load.awaitMorePushes(PUSHES);

        SmallDisk disk = Objects.requireNonNull(disks.get(victim));
        disk.fill();

        assertThat(victim.process().awaitExit()).isIn(CANNOT_APPLY, LOG_FAILED, NO_SPACE);
        assertThat(victim.log().linesSinceStartup())
                .last()
                .asString()
                .containsPattern("stopped: .*(No space left|are free)");
        load.awaitMorePushes(PUSHES);
        disk.free();
        victim.start();
        TestCluster.awaitReady(victim);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void nodeRecreatesLostStoreDirectory(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--raft.snapshot-entries=50").start();
        ClusterNode victim = cluster.leader();

        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(victim), BODY_BYTES);
        load.awaitMorePushes(PUSHES);
        Path live = victim.storage().resolve("live");

        Files.move(live, live.resolveSibling("elsewhere"));

        Await.until("the store exists again", () -> Files.exists(live.resolve("CURRENT")));
        load.awaitMorePushes(PUSHES);
        assertThat(victim.process().stop()).isZero();
        victim.start();
        TestCluster.awaitReady(victim);
        scenario.stopAndVerify();
    }

    @Test
    @Tag("long")
    void nodeWithLostLogExitsWhileClusterContinues(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags("--raft.snapshot-log-size=256KiB").start();
        ClusterNode victim = cluster.leader();
        Path log = FileCorruption.findNewestFile(victim.storage().resolve("raft"), "log_.*")
                .resolveSibling("");

        // Ratis usually stops without a log message, so this failure is the hardest to notice. A leader with a new
        // entry may report the log failure first.
        assertExitsOnDirectoryLoss(log, Set.of(RAFT_STOPPED, LOG_FAILED), "Ra(tis|ft log)", victim, run, cluster);
    }

    /**
     * Moves a directory away under load, asserts that the node exits, then restores the directory and restarts the
     * node. Open files stay usable, so the node fails only when it creates a file.
     */
    private static void assertExitsOnDirectoryLoss(
            Path directory, Set<Integer> exitCodes, String reason, ClusterNode victim, TestRun run, TestCluster cluster)
            throws Exception {
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(victim), BODY_BYTES);
        load.awaitMorePushes(PUSHES);
        Path movedDirectory = directory.resolveSibling("elsewhere");

        Files.move(directory, movedDirectory);

        assertThat(victim.process().awaitExit()).isIn(exitCodes);
        assertThat(victim.log().linesSinceStartup())
                .anyMatch(line -> line.matches(".*this node stops: .*" + reason + ".*"));
        load.awaitMorePushes(PUSHES);
        Directories.delete(directory);
        Files.move(movedDirectory, directory);
        victim.start();
        TestCluster.awaitReady(victim);
        scenario.stopAndVerify();
    }
}
