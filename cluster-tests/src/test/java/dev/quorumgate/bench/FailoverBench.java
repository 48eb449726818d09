package dev.quorumgate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.faults.ElectionScenario;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.SlowDisk;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures the time from each {@link ElectionScenario} event to the first stored write, for three nodes and for etcd.
 */
final class FailoverBench {
    private static final String QUORUMGATE_COLUMN = NodeSetup.DEFAULT.columnTitle(3);
    private static final long ATTEMPT_MILLIS = 200;
    private static final byte[] BODY = "m 1\n".getBytes(StandardCharsets.UTF_8);

    private FailoverBench() {}

    static Table run(BenchPlan plan) throws Exception {
        Table table = new Table("etcd", QUORUMGATE_COLUMN, "etcd");
        try (TestRun run = new TestRun(Path.of("bench/failover"))) {
            FaultyDisks disks = FaultyDisks.create(run);
            QuorumgateSubject nodes = QuorumgateSubject.start(
                    disks.installIn(run.cluster()), NodeSetup.DEFAULT.launcher(), /* usesTls= */ false);
            // The first command builds a class archive, which must not count as the time of a drain.
            nodes.cluster().cli().runChecked("status");
            for (int round = 0; round < plan.rounds(); round++) {
                for (ElectionScenario election : ElectionScenario.ALL) {
                    table.add(election + ", s", QUORUMGATE_COLUMN, measureQuorumgate(election, nodes, disks));
                    if (election.event() != ElectionScenario.Event.LEADER_DRAINED) {
                        table.add(election + ", s", "etcd", measureEtcd(election));
                    }
                }
            }
        }
        return table;
    }

    private static double measureQuorumgate(ElectionScenario election, QuorumgateSubject subject, FaultyDisks disks)
            throws Exception {
        TestCluster cluster = subject.cluster();
        List<ClusterNode> nodes = new ArrayList<>(cluster.followers());
        nodes.add(0, cluster.leader());
        for (int i = 0; i < nodes.size(); i++) {
            disks.slowDown(nodes.get(i), Duration.ofMillis(election.syncMillis().get(i)));
        }
        TimeUnit.SECONDS.sleep(ElectionScenario.SETTLING_TIME.toSeconds());

        long startNanos = System.nanoTime();
        election.trigger(nodes, cluster.cli());
        double seconds = (awaitFirstWrite(
                                subject,
                                BenchSubject.loopback(nodes.get(2).address().httpPort()))
                        - startNanos)
                / 1e9;

        for (ClusterNode node : nodes) {
            disks.heal(node);
        }
        cluster.startAll();
        cluster.awaitAllReady();
        return seconds;
    }

    /**
     * Returns etcd's failover time in seconds. The disks are slow from startup, so a single slow member takes longest
     * to start and becomes a follower.
     */
    private static double measureEtcd(ElectionScenario election) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/failover-etcd"))) {
            List<List<String>> prefixes = new ArrayList<>();
            for (int millis : election.syncMillis()) {
                prefixes.add(SlowDisk.prefixForAllSyncs(Duration.ofMillis(millis)));
            }
            EtcdSubject etcd = EtcdSubject.startWithPrefixes(run, prefixes);
            awaitFirstWrite(etcd, etcd.addresses().get(0));
            int leader = etcd.findLeaderIndex();
            assertThat(election.syncMillis().get(leader))
                    .as("the fsync latency of etcd's leader")
                    .isEqualTo(election.syncMillis().get(0));
            List<NodeProcess> leaderFirst = new ArrayList<>(etcd.processes());
            Collections.swap(leaderFirst, 0, leader);

            long startNanos = System.nanoTime();
            election.killOrRestart(leaderFirst);
            return (awaitFirstWrite(etcd, etcd.addresses().get(leader == 0 ? 2 : 0)) - startNanos) / 1e9;
        }
    }

    /**
     * Retries a write until it succeeds, and returns the {@link System#nanoTime} of the success. Attempts overlap,
     * because an early attempt may hang.
     */
    private static long awaitFirstWrite(BenchSubject subject, InetSocketAddress address) throws Exception {
        CompletableFuture<Long> stored = new CompletableFuture<Long>().orTimeout(2, TimeUnit.MINUTES);
        Runnable attempt = () -> {
            try (RawHttp http = new RawHttp(address, subject.usesTls())) {
                if (http.send(subject.buildPush(0, BODY)).status() == 200) {
                    stored.complete(System.nanoTime());
                }
            } catch (IOException e) {
                // The server is not listening yet.
            }
        };
        while (!stored.isDone()) {
            new Thread(attempt, "write").start();
            TimeUnit.MILLISECONDS.sleep(ATTEMPT_MILLIS);
        }
        return stored.get();
    }
}
