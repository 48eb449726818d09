package dev.quorumgate.clustertests.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.DnsNetwork;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.clustertests.history.ShortRuns;
import java.time.Duration;
import java.time.Instant;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: all guarantees hold through successive faults on random nodes. No push to a node with a quorum fails, no
 * acknowledged push is lost, no scrape is incorrect, and the nodes never diverge.
 *
 * <p>Method: injects a seeded sequence of {@link FaultInjector}, and heals each before the next. One workload pushes to
 * the nodes that have a quorum, another pushes to all nodes, and all nodes are scraped. {@code -Dchaos.seed=N} repeats
 * a sequence, but not its timing relative to the workloads. {@code scripts/chaos} runs the test for any duration.
 */
@ClusterTest
class ChaosTest {
    private static final String DEFAULT_MINUTES = "3";
    private static final int PUSHES_PER_FAULT_MAX = 600;
    private static final int DISK_MEGABYTES = 512;
    private static final List<FaultInjector.Kind> KINDS = List.copyOf(EnumSet.allOf(FaultInjector.Kind.class));

    /** The faults that start each run, because a run of a few minutes has no time for every kind. */
    private static final List<FaultInjector.Kind> FIRST_KINDS = List.of(
            FaultInjector.Kind.SNAPSHOT_FOR_FORMER_LEADER,
            FaultInjector.Kind.PURGE_AFTER_ELECTION,
            FaultInjector.Kind.CUT_LINK,
            FaultInjector.Kind.DELAYED_MESSAGES);

    @Tag("long")
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    @Test
    void staysAvailableAndConsistentThroughRandomFaults(TestRun run) throws Exception {
        assumeTrue(Shell.isOnPath("strace"), "skipped: the program 'strace' is missing");
        Random random = new Random(Long.getLong("chaos.seed", 1));
        Instant end = Instant.now()
                .plus(Duration.ofMinutes(Long.parseLong(System.getProperty("chaos.minutes", DEFAULT_MINUTES))));
        NamespaceNetwork network = NamespaceNetwork.create(run);
        DnsNetwork names = new DnsNetwork(run, network);
        FaultyDisks faultyDisks = FaultyDisks.create(run);
        TestCluster cluster = run.cluster()
                .network(names)
                .commandPrefix("n1", faultyDisks.commandPrefix("n1"))
                .commandPrefix("n2", faultyDisks.commandPrefix("n2"))
                .commandPrefix("n3", faultyDisks.commandPrefix("n3"))
                .flags("--raft.snapshot-entries=300", "--storage.reserve=24MiB")
                .build();
        Map<String, SmallDisk> disks = new HashMap<>();
        for (ClusterNode node : cluster.allNodes()) {
            disks.put(node.name(), SmallDisk.mountFor(run, node, DISK_MEGABYTES));
        }
        cluster.startAll();
        cluster.awaitAllReady();
        Scenario scenario = Scenario.start(run, cluster);
        FaultInjector faults =
                new FaultInjector(run, cluster, network, names, faultyDisks, disks, scenario.scrapeMonitor(), random);
        PushLoad quorumLoad = scenario.startLoad(cluster.allNodes());
        PushLoad bestEffortLoad = scenario.startBestEffortLoad(cluster.allNodes());
        ShortRuns shortRuns = new ShortRuns(
                cluster.allNodes().stream().map(ClusterNode::gateway).toList());
        run.addCleanup(shortRuns::close);
        Map<FaultInjector.Kind, Integer> counts = new EnumMap<>(FaultInjector.Kind.class);

        for (int i = 0; Instant.now().isBefore(end); i++) {
            FaultInjector.Kind kind = chooseKind(i, random);
            ClusterNode victim =
                    cluster.allNodes().get(random.nextInt(cluster.allNodes().size()));
            int faultPushes = random.nextInt(PUSHES_PER_FAULT_MAX);
            run.logNote(Instant.now() + " " + kind + " " + victim);
            if (kind == FaultInjector.Kind.SNAPSHOT_FOR_FORMER_LEADER) {
                quorumLoad.pause();
                bestEffortLoad.pause();
                shortRuns.pause();
                faults.inject(kind, victim);
                faults.heal();
                shortRuns.resume();
                bestEffortLoad.resume();
                quorumLoad.resumeWithTargets(cluster.allNodes());
            } else if (kind.stopsAllPushes()) {
                quorumLoad.pause();
                faults.inject(kind, victim);
                faults.heal();
                quorumLoad.resumeWithTargets(cluster.allNodes());
            } else if (kind.hasDetectionDelay()) {
                quorumLoad.pause();
                faults.inject(kind, victim);
                quorumLoad.resumeWithTargets(cluster.nodesExcept(victim));
                quorumLoad.awaitMorePushes(faultPushes);
                faults.heal();
            } else {
                quorumLoad.setTargets(kind.canVictimAcceptPushes() ? cluster.allNodes() : cluster.nodesExcept(victim));
                faults.inject(kind, victim);
                quorumLoad.awaitMorePushes(faultPushes);
                faults.heal();
            }
            cluster.awaitAllReady();
            counts.merge(kind, 1, Integer::sum);
        }
        bestEffortLoad.awaitMorePushes(1);

        run.logNote("faults: " + counts + "; runs with an export and a ping: " + shortRuns.finish());
        scenario.stopAndVerify();
        cluster.cli().runChecked("verify");
    }

    private static FaultInjector.Kind chooseKind(int round, Random random) {
        String onlyKind = System.getProperty("chaos.fault", "");
        if (!onlyKind.isEmpty()) {
            return FaultInjector.Kind.valueOf(onlyKind);
        }
        return round < FIRST_KINDS.size() ? FIRST_KINDS.get(round) : KINDS.get(random.nextInt(KINDS.size()));
    }
}
