package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SlowDisk;
import dev.quorumgate.clustertests.harness.machine.SlowLinks;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node that needs log entries that its peers have purged receives a snapshot, and then has the same state as
 * its peers. Taking a snapshot does not delay clients.
 *
 * <p>Method: frequent snapshots and small log segments make the peers purge the entries that the node needs. A message
 * that the node logs proves that it installed a snapshot.
 */
@ClusterTest
@Isolated("a node must catch up while the load goes on")
class SnapshotTest {
    private static final String[] SMALL_SNAPSHOTS = {"--raft.snapshot-entries=50", "--raft.snapshot-log-size=256KiB"};
    private static final int BODY_BYTES = 4 << 10;
    private static final int PUSHES_BEFORE = 20;
    private static final int LARGE_BODY_BYTES = 2 << 20;
    private static final long SLOW_BYTES_PER_SECOND = 1 << 20;
    private static final String INSTALLED = "installed a snapshot from the leader";

    @Test
    void followerBehindPurgedLogCatchesUpBySnapshot(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        ClusterNode lagging = cluster.followers().get(0);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(lagging), BODY_BYTES);
        load.awaitMorePushes(PUSHES_BEFORE);
        long lastAppliedIndex = appliedIndex(lagging);
        lagging.kill();

        awaitLogPurged(cluster.nodesExcept(lagging), lastAppliedIndex + 2);
        lagging.start();
        TestCluster.awaitReady(lagging);

        lagging.log().awaitMessage(INSTALLED);
        scenario.stopAndVerify();
        assertRestartsFromLocalState(lagging, cluster);
    }

    @Tag("long")
    @Test
    void joiningMemberCatchesUpBySnapshot(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        Scenario scenario = Scenario.start(run, cluster);
        scenario.startLoad(cluster.allNodes(), BODY_BYTES).awaitMorePushes(PUSHES_BEFORE);
        awaitLogPurged(cluster.allNodes(), 2);

        ClusterNode joining = cluster.addJoiningNode("n4");
        joining.start();
        cluster.cli().runChecked("member", "add", joining.address().toMemberSpec("n4"), "--wait=30s", "--timeout=60s");
        TestCluster.awaitReady(joining);

        joining.log().awaitMessage(INSTALLED);
        scenario.stopAndVerify();
        assertRestartsFromLocalState(joining, cluster);
    }

    /**
     * The old snapshots and the log must not be deleted while the new snapshot is only in the page cache, where a power
     * failure would lose it.
     */
    @Test
    void syncsReceivedSnapshotBeforeReplacingOldSnapshots(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("strace"), "skipped: the program 'strace' is missing");
        Path trace = run.directory("trace").resolve("calls");
        List<String> tracer =
                List.of("strace", "-D", "-f", "-y", "-qq", "--seccomp-bpf", "-etrace=fsync,/^rename", "-o" + trace);
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(SMALL_SNAPSHOTS)
                .commandPrefix("n2", tracer)
                .start();
        Scenario.start(run, cluster).startLoad(cluster.allNodes(), BODY_BYTES).awaitMorePushes(PUSHES_BEFORE);
        awaitLogPurged(cluster.allNodes(), 2);
        ClusterNode joining = cluster.addJoiningNode("n2");
        joining.start();

        cluster.cli().runChecked("member", "add", joining.address().toMemberSpec("n2"), "--wait=30s", "--timeout=60s");

        joining.log().awaitMessage(INSTALLED);
        List<String> calls = Files.readAllLines(trace);
        List<String> before = calls.stream()
                .takeWhile(call -> !call.matches(".*rename.*/sm\".*"))
                .toList();
        assertThat(before)
                .hasSizeLessThan(calls.size())
                .anyMatch(call -> call.matches(".*fsync.*/tmp/snapshot-.*\\.sst>.*"))
                .anyMatch(call -> call.matches(".*fsync.*/tmp/snapshot-.*/CURRENT>.*"));
    }

    /** The leader's snapshots are slow, because it would otherwise repair this one before the transfer ends. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {".*\\.sst", "MANIFEST-.*", "CURRENT"})
    void memberDiscardsCorruptSnapshotFromLeader(String filePattern, TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(SMALL_SNAPSHOTS)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .commandPrefix("n1", SlowDisk.prefixForSnapshots(Duration.ofSeconds(3)))
                .start();
        ClusterNode leader = cluster.node("n1");
        Cli cli = cluster.cli();
        ClusterNode joining = cluster.addJoiningNode("n2");
        joining.start();
        corruptNewSnapshot(leader, cli, filePattern);

        cli.runChecked("member", "add", cluster.memberSpec(joining), "--wait=30s", "--timeout=60s");

        joining.log().awaitMessage("discarded a snapshot from the leader");
        joining.log().awaitMessage(INSTALLED);
        cluster.awaitAllReady();
        assertThat(cluster.leader()).isEqualTo(leader);
        assertRestartsFromLocalState(joining, cluster);
    }

    /** No push follows the damage, so the repaired snapshot has the same index as the one that is being sent. */
    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {".*\\.sst", "MANIFEST-.*", "CURRENT"})
    void idleLeaderRepairsSnapshotThatFollowerNeeds(String filePattern, TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(SMALL_SNAPSHOTS)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.leader();
        ClusterNode lagging = cluster.followers().get(0);
        lagging.kill();
        corruptNewSnapshot(leader, cluster.cli(), filePattern);

        lagging.start();

        leader.log().awaitMessage("rebuilding the store from memory");
        lagging.log().awaitMessage(INSTALLED);
        cluster.awaitAllReady();
        assertThat(cluster.leader()).isEqualTo(leader);
        assertRestartsFromLocalState(lagging, cluster);
    }

    /** Makes the leader purge the start of its log, and flips a bit in a file of its newest snapshot. */
    private static void corruptNewSnapshot(ClusterNode leader, Cli cli, String filePattern) throws Exception {
        String body = "m{text=\"" + randomText(BODY_BYTES) + "\"} 1\n";
        for (int i = 0; i < 40; i++) {
            assertThat(leader.gateway().push("/job/j" + i, body).status()).isEqualTo(200);
            // The log is purged up to the second-newest snapshot.
            if (i % 20 == 19) {
                cli.runChecked("snapshot", "create", leader.name(), "--timeout=60s");
            }
        }
        awaitLogPurged(List.of(leader), 10);
        Path file = FileCorruption.findNewestFile(leader.storage().resolve("raft"), filePattern);
        FileCorruption.flipBit(file, Files.size(file) * 2 / 3, 0);
    }

    /** The heap has room for the groups, but not for a copy of them. */
    @Test
    void sendsSnapshotThatWouldNotFitIntoHeap(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(1)
                .program(Program.withHeap("64m"))
                .flags("--raft.snapshot-log-size=8MiB")
                .start();
        ClusterNode leader = cluster.node("n1");
        String body = "m{text=\"" + randomText(400_000) + "\"} 1\n";
        for (int i = 0; i < 66; i++) {
            assertThat(leader.gateway().push("/job/j" + i, body).status()).isEqualTo(200);
        }
        Cli cli = cluster.cli();
        cli.runChecked("snapshot", "create");
        ClusterNode joining = cluster.addJoiningNode("n2");
        joining.start();

        cli.runChecked("member", "add", cluster.memberSpec(joining), "--wait=30s", "--timeout=60s");

        joining.log().awaitMessage(INSTALLED);
        assertThat(leader.gateway().push("/job/after", "m 1\n").status()).isEqualTo(200);
        assertThat(leader.log().lines()).noneMatch(line -> line.contains("NOMEMORY"));
    }

    @Tag("long")
    @Test
    void attemptsToReachDeadMemberRetainNoSnapshots(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(SMALL_SNAPSHOTS)
                .flags(TestCluster.LONG_ELECTION_TIMEOUT)
                .start();
        ClusterNode leader = cluster.leader();
        ClusterNode dead = cluster.followers().get(0);
        dead.kill();
        String silence =
                "quorumgate_raft_follower_silence_seconds{instance=\"%s\",member=\"%s\"}".formatted(leader, dead);
        Await.until(
                "the member counts as down",
                () -> leader.gateway().nodeMetrics().value(silence) > 11);
        Scenario.start(run, cluster).startLoad(List.of(leader), BODY_BYTES);
        awaitLogPurged(List.of(leader), 10);

        // Ratis starts another transfer at least every 8 s.
        Await.until(Instant.now().plusSeconds(20));

        awaitLogPurged(List.of(leader), appliedIndex(leader));
    }

    /** The leader takes many snapshots during the transfer, and normally retains only the latest two. */
    @Tag("long")
    @Test
    void transferCompletesOverSlowNetworkUnderLoad(TestRun run) throws Exception {
        SlowLinks links = SlowLinks.create(run, Duration.ZERO);
        TestCluster cluster =
                run.cluster().network(links).flags(SMALL_SNAPSHOTS).start();
        ClusterNode lagging = cluster.followers().get(0);
        List<ClusterNode> others = cluster.nodesExcept(lagging);
        String body = "m{text=\"" + randomText(LARGE_BODY_BYTES) + "\"} 1\n";
        for (int i = 0; i < 8; i++) {
            assertThat(others.get(0).gateway().push("/job/large" + i, body).status())
                    .isEqualTo(200);
        }
        long lastAppliedIndex = appliedIndex(lagging);
        lagging.kill();
        Scenario scenario = Scenario.start(run, cluster);
        scenario.startLoad(others, BODY_BYTES);
        awaitLogPurged(others, lastAppliedIndex + 2);

        links.limitBandwidth(SLOW_BYTES_PER_SECOND);
        lagging.start();
        lagging.log().awaitMessage(INSTALLED);
        links.limitBandwidth(Long.MAX_VALUE);
        TestCluster.awaitReady(lagging);

        scenario.stopAndVerify();
        assertThat(Directories.listRecursively(lagging.storage().resolve("raft")))
                .noneMatch(file -> lagging.storage().relativize(file).toString().contains("/tmp/"));
    }

    @Test
    void snapshotDoesNotBlockPushesOrScrapes(TestRun run) throws Exception {
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--raft.snapshot-entries=10")
                .commandPrefix("n1", SlowDisk.prefixForSnapshots(Duration.ofMinutes(10)))
                .start()
                .node("n1");
        for (int i = 0; i < 10; i++) {
            assertThat(node.gateway().push("/job/before", "m 1\n").status()).isEqualTo(200);
        }
        Await.until("a snapshot is being written", () -> isWritingSnapshot(node));

        assertThat(node.gateway().push("/job/meanwhile", "m 2\n").status()).isEqualTo(200);

        assertThat(node.gateway().scrapePushed().text()).contains("job=\"meanwhile\"} 2");
        assertThat(isWritingSnapshot(node)).isTrue();
        node.kill(); // a graceful shutdown would wait for the snapshot
    }

    private static boolean isWritingSnapshot(ClusterNode node) throws IOException {
        try (Stream<Path> paths = Files.find(
                node.storage().resolve("raft"), 3, (path, attributes) -> path.endsWith("checkpoint.unfinished.tmp"))) {
            return paths.findAny().isPresent();
        }
    }

    /** Returns random text, which RocksDB cannot compress. */
    private static String randomText(int length) {
        return new Random(1)
                .ints(length, 'a', 'z' + 1)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /**
     * Ratis deletes the whole log when it installs a newer snapshot. The node must not mistake the missing log for data
     * loss.
     */
    @Tag("long")
    @Test
    void restartsWithInstalledSnapshotAndNoLog(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        ClusterNode lagging = cluster.followers().get(0);
        lagging.kill();
        List<ClusterNode> others = cluster.nodesExcept(lagging);
        String body = "m{text=\"" + "x".repeat(BODY_BYTES) + "\"} 1\n";
        for (int i = 0; i < 200; i++) {
            assertThat(others.get(0).gateway().push("/job/j" + i % 10, body).status())
                    .isEqualTo(200);
        }
        for (ClusterNode other : others) {
            cluster.cli().runChecked("snapshot", "create", other.name());
        }
        awaitLogPurged(others, 10);

        lagging.start();
        TestCluster.awaitReady(lagging);

        lagging.log().awaitMessage(INSTALLED);
        assertThat(firstLogIndex(lagging.storage())).as("it has no log").isZero();
        assertRestartsFromLocalState(lagging, cluster);
    }

    /** Asserts that the node restarts from its installed snapshot, and needs no new snapshot from the leader. */
    private static void assertRestartsFromLocalState(ClusterNode node, TestCluster cluster) throws Exception {
        node.kill();
        node.start();
        TestCluster.awaitReady(node);

        cluster.awaitEqualStates();
        assertThat(node.log().contains(INSTALLED)).as("needs another snapshot").isFalse();
    }

    private static long appliedIndex(ClusterNode node) throws Exception {
        return (long) node.gateway().nodeMetrics().valueOf("quorumgate_raft_applied_index");
    }

    /** Waits until all given nodes have purged their logs up to and including {@code index}. */
    private static void awaitLogPurged(List<ClusterNode> nodes, long index) {
        for (ClusterNode node : nodes) {
            Await.until(node + " has deleted its log up to " + index, () -> firstLogIndex(node.storage()) > index);
        }
    }

    /**
     * Returns the first log index, or 0 if there is no log. The index comes from Ratis's segment file names,
     * {@code log_FIRST-LAST} and {@code log_inprogress_FIRST}.
     */
    private static long firstLogIndex(Path storage) throws IOException {
        return Directories.listRecursively(storage.resolve("raft")).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("log_(inprogress_)?\\d+.*"))
                .mapToLong(name -> Long.parseLong(name.replaceAll("log_(?:inprogress_)?(\\d+).*", "$1")))
                .min()
                .orElse(0);
    }
}
