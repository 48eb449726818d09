package dev.quorumgate.clustertests.faults;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.NamedNetwork;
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
 * acknowledged push is lost, no scrape is incorrect, and the nodes converge.
 *
 * <p>Method: injects a seeded sequence of {@link Faults}, and heals each before the next. One workload pushes to the
 * nodes that have a quorum, another pushes to all nodes, and all nodes are scraped. {@code -Dchaos.seed=N} repeats a
 * sequence, but not its timing relative to the workloads. {@code scripts/chaos} runs the test for any duration.
 */
@ClusterTest
class ChaosTest {
    private static final String MINUTES = "3";
    private static final int PUSHES_MEANWHILE_MAX = 600;
    private static final int DISK_MEGABYTES = 512;
    private static final List<Faults.Kind> KINDS = List.copyOf(EnumSet.allOf(Faults.Kind.class));

    @Tag("long")
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    @Test
    void promisesHoldThroughSuccessiveFaults(TestRun run) throws Exception {
        assumeTrue(Shell.has("strace"), "skipped: the program 'strace' is missing");
        Random random = new Random(Long.getLong("chaos.seed", 1));
        Instant end =
                Instant.now().plus(Duration.ofMinutes(Long.parseLong(System.getProperty("chaos.minutes", MINUTES))));
        NamespaceNetwork network = NamespaceNetwork.create(run);
        NamedNetwork names = new NamedNetwork(run, network);
        FaultyDisks faultyDisks = FaultyDisks.create(run);
        TestCluster cluster = run.cluster()
                .network(names)
                .prefixOf("n1", faultyDisks.prefix("n1"))
                .prefixOf("n2", faultyDisks.prefix("n2"))
                .prefixOf("n3", faultyDisks.prefix("n3"))
                .flags("--raft.snapshot-entries=300", "--storage.reserve=24MiB")
                .build();
        Map<String, SmallDisk> disks = new HashMap<>();
        for (ClusterNode node : cluster.all()) {
            disks.put(node.name(), SmallDisk.under(run, node, DISK_MEGABYTES));
        }
        cluster.startAll();
        cluster.awaitAllReady();
        Scenario scenario = Scenario.begin(run, cluster);
        Faults faults = new Faults(run, cluster, network, names, faultyDisks, disks, scenario.watch(), random);
        PushLoad safe = scenario.load(cluster.all());
        PushLoad reckless = scenario.recklessLoad(cluster.all());
        ShortRuns shortRuns =
                new ShortRuns(cluster.all().stream().map(ClusterNode::gateway).toList());
        run.atEnd(shortRuns::close);
        Map<Faults.Kind, Integer> counts = new EnumMap<>(Faults.Kind.class);

        while (Instant.now().isBefore(end)) {
            Faults.Kind kind = KINDS.get(random.nextInt(KINDS.size()));
            ClusterNode victim = cluster.all().get(random.nextInt(cluster.all().size()));
            int pushesMeanwhile = random.nextInt(PUSHES_MEANWHILE_MAX);
            run.note(Instant.now() + " " + kind + " " + victim);
            if (kind.stopsAllPushes()) {
                safe.pause();
                faults.begin(kind, victim);
                faults.end();
                safe.resumeTo(cluster.all());
            } else if (kind.takesTimeToNotice()) {
                safe.pause();
                faults.begin(kind, victim);
                safe.resumeTo(cluster.except(victim));
                safe.awaitMore(pushesMeanwhile);
                faults.end();
            } else {
                safe.sendTo(kind.leavesAMajority() ? cluster.all() : cluster.except(victim));
                faults.begin(kind, victim);
                safe.awaitMore(pushesMeanwhile);
                faults.end();
            }
            cluster.awaitAllReady();
            counts.merge(kind, 1, Integer::sum);
        }
        reckless.awaitMore(1);

        run.note("faults: " + counts + "; runs with an export and a ping: " + shortRuns.finish());
        scenario.endAndCheck();
    }
}
