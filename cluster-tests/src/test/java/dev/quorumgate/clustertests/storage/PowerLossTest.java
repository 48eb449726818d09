package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.LoopDisk;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: if all members lose power at once, they restart without intervention, and keep every acknowledged push and
 * every vote that elected a leader.
 *
 * <p>Method: each node has a {@link LoopDisk}. Each round pushes to its own groups, so that no later push can hide a
 * loss. {@code -Dpower.seed} varies the timing of the power cuts.
 */
@Tag("long")
@ClusterTest
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class PowerLossTest {
    private static final int ROUNDS = 3;

    /** Slows down snapshots and elections enough for a power cut to fall between their steps. */
    private static final Duration SYNC_LATENCY = Duration.ofMillis(40);

    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void keepsAcknowledgedPushesAndVotes(int nodes, TestRun run) throws Exception {
        SharedPowerCluster site = new SharedPowerCluster(run, nodes);
        for (ClusterNode node : site.cluster.allNodes()) {
            site.syncs.slowDown(node, SYNC_LATENCY);
        }

        for (int round = 0; round < ROUNDS; round++) {
            site.cutPowerDuringPushes(() -> true);
            site.cutPowerDuringPushes(() -> site.existsOnAnyNode("sm/checkpoint.unfinished.tmp"));
            site.cutPowerDuringElection();
        }

        site.start();
        site.scenario.stopAndVerify();
    }

    /** Serves as a negative control: shows that the simulated power loss exposes a missing fsync. */
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void losesPushesWithoutFsync(int nodes, TestRun run) throws Exception {
        SharedPowerCluster site = new SharedPowerCluster(run, nodes);
        for (ClusterNode node : site.cluster.allNodes()) {
            site.syncs.ignoreSyncs(node);
        }

        site.cutPowerDuringPushes(() -> true);

        site.start();
        assertThatThrownBy(site.scenario::stopAndVerify)
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("[load_value{");
    }

    private record Vote(long term, String candidate) {}

    /** A running cluster whose nodes share a power supply. */
    private static final class SharedPowerCluster {
        private final Random random = new Random(Long.getLong("power.seed", 1));
        private final List<LoopDisk> disks = new ArrayList<>();
        private final List<Path> raftDirectories = new ArrayList<>();
        private final FaultyDisks syncs;
        private final TestCluster cluster;
        private final Scenario scenario;

        SharedPowerCluster(TestRun run, int nodes) throws Exception {
            syncs = FaultyDisks.create(run);
            cluster = syncs.installIn(run.cluster())
                    .nodes(nodes)
                    .flags("--raft.snapshot-entries=40", "--raft.snapshot-log-size=256KiB", "--storage.reserve=16MiB")
                    .build();
            for (ClusterNode node : cluster.allNodes()) {
                disks.add(LoopDisk.mountFor(run, node));
            }
            start();
            for (ClusterNode node : cluster.allNodes()) {
                try (Stream<Path> found =
                        Files.find(node.storage(), 3, (path, attributes) -> path.endsWith("current"))) {
                    raftDirectories.add(found.findAny().orElseThrow().resolve(".."));
                }
            }
            scenario = Scenario.start(run, cluster);
        }

        void start() throws IOException {
            cluster.startAll();
            cluster.awaitAllReady();
        }

        void cutPowerDuringPushes(Callable<Boolean> isDue) throws Exception {
            start();
            PushLoad load = scenario.startBestEffortLoad(cluster.allNodes());
            load.awaitMorePushes(50 + random.nextInt(100));
            cutPowerSoonAfter(isDue);
            load.stop();
        }

        void cutPowerDuringElection() throws Exception {
            cluster.startAll();
            List<Vote> before = readStoredVotes();
            cutPowerSoonAfter(() -> existsOnAnyNode("current/raft-meta.next")
                    || !readStoredVotes().equals(before));
        }

        boolean existsOnAnyNode(String file) {
            return raftDirectories.stream().anyMatch(directory -> Files.exists(directory.resolve(file)));
        }

        private void cutPowerSoonAfter(Callable<Boolean> isDue) throws Exception {
            Await.until("the power cut is due", isDue);
            Await.until(Instant.now().plus(SYNC_LATENCY.multipliedBy(random.nextInt(6))));
            LoopDisk.simulatePowerLoss(disks);

            long leaderTerm = scenario.lastTerm();
            assertThat(readStoredVotes())
                    .as("members that have stored a vote in term %d, which had a leader, or a later term", leaderTerm)
                    .filteredOn(vote -> vote.term() > leaderTerm
                            || (vote.term() == leaderTerm && !vote.candidate().isEmpty()))
                    .hasSizeGreaterThan(disks.size() / 2);
        }

        private List<Vote> readStoredVotes() throws IOException {
            List<Vote> votes = new ArrayList<>();
            for (Path directory : raftDirectories) {
                Properties vote = new Properties();
                vote.load(new StringReader(Files.readString(directory.resolve("current/raft-meta"))));
                assertThat(vote).as("the vote in %s", directory).containsKeys("term", "votedFor");
                votes.add(new Vote(Long.parseLong(vote.getProperty("term")), vote.getProperty("votedFor")));
            }
            return votes;
        }
    }
}
