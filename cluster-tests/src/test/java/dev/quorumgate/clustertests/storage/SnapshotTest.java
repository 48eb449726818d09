package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.machine.SlowDisk;
import dev.quorumgate.clustertests.harness.machine.SlowLinks;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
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
    void aFollowerBehindTheLogCatchesUpBySnapshot(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        ClusterNode away = cluster.followers().get(0);
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(cluster.except(away), BODY_BYTES);
        load.awaitMore(PUSHES_BEFORE);
        long lastIndexOfIts = appliedIndex(away);
        away.kill();

        awaitLogBegins(cluster.except(away), lastIndexOfIts + 2);
        away.start();
        TestCluster.awaitReady(away);

        away.log().awaitSaying(INSTALLED);
        scenario.endAndCheck();
        assertRestartsAsItIs(away, cluster);
    }

    @Tag("long")
    @Test
    void aJoiningMemberCatchesUpBySnapshot(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        Scenario scenario = Scenario.begin(run, cluster);
        scenario.load(cluster.all(), BODY_BYTES).awaitMore(PUSHES_BEFORE);
        awaitLogBegins(cluster.all(), 2);

        ClusterNode late = cluster.join("n4");
        late.start();
        cluster.cli().require("member", "add", late.address().member("n4"), "--wait=30s", "--timeout=60s");
        TestCluster.awaitReady(late);

        late.log().awaitSaying(INSTALLED);
        scenario.endAndCheck();
        assertRestartsAsItIs(late, cluster);
    }

    /**
     * The old snapshots and the log must not be deleted while the new snapshot is only in the page cache, where a power
     * failure would lose it.
     */
    @Test
    void aReceivedSnapshotIsOnDiskBeforeItReplacesTheOthers(TestRun run) throws Exception {
        assumeTrue(Shell.has("strace"), "skipped: the program 'strace' is missing");
        Path trace = run.directory("trace").resolve("calls");
        String tracer = "strace -D -f -y -qq --seccomp-bpf -e trace=fsync,/^rename -o " + trace;
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags(SMALL_SNAPSHOTS)
                .prefixOf("n2", List.of(tracer.split(" ")))
                .start();
        Scenario.begin(run, cluster).load(cluster.all(), BODY_BYTES).awaitMore(PUSHES_BEFORE);
        awaitLogBegins(cluster.all(), 2);
        ClusterNode late = cluster.join("n2");
        late.start();

        cluster.cli().require("member", "add", late.address().member("n2"), "--wait=30s", "--timeout=60s");

        late.log().awaitSaying(INSTALLED);
        List<String> calls = Files.readAllLines(trace);
        List<String> before = calls.stream()
                .takeWhile(call -> !call.matches(".*rename.*/sm\".*"))
                .toList();
        assertThat(before)
                .hasSizeLessThan(calls.size())
                .anyMatch(call -> call.matches(".*fsync.*/tmp/snapshot-.*\\.sst>.*"))
                .anyMatch(call -> call.matches(".*fsync.*/tmp/snapshot-.*/CURRENT>.*"));
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {".*\\.sst", "MANIFEST-.*", "CURRENT"})
    void aDamagedSnapshotStaysOnTheLeader(String damagedFile, TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags(SMALL_SNAPSHOTS)
                .flags(TestCluster.NO_ELECTION)
                .start();
        ClusterNode leader = cluster.leader();
        ClusterNode away = cluster.followers().get(0);
        away.kill();
        for (int i = 0; i < 130; i++) {
            String body = "m{text=\"" + random(BODY_BYTES) + "\"} 1\n";
            assertThat(leader.gateway().push("/job/j" + i, body).status()).isEqualTo(200);
        }
        cluster.cli().require("snapshot", "create", leader.name());
        awaitLogBegins(List.of(leader), 10);
        // While the third member is drained, the leader has no successor, and must send its own snapshot.
        String healthy = cluster.followers().get(0).name();
        cluster.cli().require("drain", healthy);
        Path file = DamagedFiles.newest(leader.storage().resolve("raft"), damagedFile);
        DamagedFiles.flipBit(file, Files.size(file) * 2 / 3, 0);

        away.start();

        away.log().awaitSaying("discarded a snapshot from the leader");
        leader.log().awaitSaying("CORRUPT");
        assertThat(cluster.cli().run("doctor").out()).containsPattern(leader + ": .*CORRUPT");
        cluster.cli().require("undrain", healthy);
        cluster.awaitAllReady();
        assertThat(cluster.leader()).isNotEqualTo(leader);
        assertRestartsAsItIs(away, cluster);
    }

    /** The leader takes many snapshots during the transfer, and normally retains only the latest two. */
    @Tag("long")
    @Test
    void finishesOverASlowNetworkDuringPushes(TestRun run) throws Exception {
        SlowLinks links = SlowLinks.create(run, Duration.ZERO);
        TestCluster cluster =
                run.cluster().network(links).flags(SMALL_SNAPSHOTS).start();
        ClusterNode away = cluster.followers().get(0);
        List<ClusterNode> others = cluster.except(away);
        String body = "m{text=\"" + random(LARGE_BODY_BYTES) + "\"} 1\n";
        for (int i = 0; i < 8; i++) {
            assertThat(others.get(0).gateway().push("/job/large" + i, body).status())
                    .isEqualTo(200);
        }
        long lastIndexOfIts = appliedIndex(away);
        away.kill();
        Scenario scenario = Scenario.begin(run, cluster);
        scenario.load(others, BODY_BYTES);
        awaitLogBegins(others, lastIndexOfIts + 2);

        links.limitTo(SLOW_BYTES_PER_SECOND);
        away.start();
        away.log().awaitSaying(INSTALLED);
        links.limitTo(Long.MAX_VALUE);
        TestCluster.awaitReady(away);

        scenario.endAndCheck();
        assertThat(Directories.filesBelow(away.storage().resolve("raft")))
                .noneMatch(file -> away.storage().relativize(file).toString().contains("/tmp/"));
    }

    @Test
    void pushesAndScrapesDoNotWaitForASnapshot(TestRun run) throws Exception {
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--raft.snapshot-entries=10")
                .prefixOf("n1", SlowDisk.prefixForSnapshots(Duration.ofMinutes(10)))
                .start()
                .node("n1");
        for (int i = 0; i < 10; i++) {
            assertThat(node.gateway().push("/job/before", "m 1\n").status()).isEqualTo(200);
        }
        Waiting.until("a snapshot is being written", () -> isWritingSnapshot(node));

        assertThat(node.gateway().push("/job/meanwhile", "m 2\n").status()).isEqualTo(200);

        assertThat(node.gateway().scrapePushed().text()).contains("job=\"meanwhile\"} 2");
        assertThat(isWritingSnapshot(node)).isTrue();
        node.kill(); // a graceful shutdown would wait for the snapshot
    }

    private static boolean isWritingSnapshot(ClusterNode node) throws IOException {
        try (Stream<Path> paths = Files.find(
                node.storage().resolve("raft"), 3, (path, any) -> path.endsWith("checkpoint.unfinished.tmp"))) {
            return paths.findAny().isPresent();
        }
    }

    /** Returns random text, which RocksDB cannot compress. */
    private static String random(int length) {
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
    void restartsWithOnlyTheSnapshotFromTheLeader(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SMALL_SNAPSHOTS).start();
        ClusterNode away = cluster.followers().get(0);
        away.kill();
        List<ClusterNode> others = cluster.except(away);
        String body = "m{text=\"" + "x".repeat(BODY_BYTES) + "\"} 1\n";
        for (int i = 0; i < 200; i++) {
            assertThat(others.get(0).gateway().push("/job/j" + i % 10, body).status())
                    .isEqualTo(200);
        }
        for (ClusterNode other : others) {
            cluster.cli().require("snapshot", "create", other.name());
        }
        awaitLogBegins(others, 10);

        away.start();
        TestCluster.awaitReady(away);

        away.log().awaitSaying(INSTALLED);
        assertThat(firstLogIndex(away.storage())).as("it has no log").isZero();
        assertRestartsAsItIs(away, cluster);
    }

    /** Asserts that the node restarts from its installed snapshot, and needs no new snapshot from the leader. */
    private static void assertRestartsAsItIs(ClusterNode node, TestCluster cluster) throws Exception {
        node.kill();
        node.start();
        TestCluster.awaitReady(node);

        cluster.awaitEqualStates();
        assertThat(node.log().says(INSTALLED)).as("needs another snapshot").isFalse();
    }

    private static long appliedIndex(ClusterNode node) throws Exception {
        return (long) node.gateway().nodeMetrics().valueOf("quorumgate_raft_applied_index");
    }

    /** Waits until all given nodes have purged their logs up to and including {@code index}. */
    private static void awaitLogBegins(List<ClusterNode> nodes, long index) {
        for (ClusterNode node : nodes) {
            Waiting.until(node + " has deleted its log up to " + index, () -> firstLogIndex(node.storage()) > index);
        }
    }

    /**
     * Returns the first log index, or 0 if there is no log. The index comes from Ratis's segment file names,
     * {@code log_FIRST-LAST} and {@code log_inprogress_FIRST}.
     */
    private static long firstLogIndex(Path storage) throws IOException {
        return Directories.filesBelow(storage.resolve("raft")).stream()
                .map(file -> file.getFileName().toString())
                .filter(name -> name.matches("log_(inprogress_)?\\d+.*"))
                .mapToLong(name -> Long.parseLong(name.replaceAll("log_(?:inprogress_)?(\\d+).*", "$1")))
                .min()
                .orElse(0);
    }
}
