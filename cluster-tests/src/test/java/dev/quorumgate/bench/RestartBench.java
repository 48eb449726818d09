package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.FutureTask;

/**
 * Measures a rolling restart of three nodes while pushes go through HAProxy with the shipped configuration. A failed
 * push aborts the benchmark.
 */
final class RestartBench {
    private static final double PER_SECOND = 300;
    private static final double ROUND_SECONDS = 5;

    private record Balancer(List<InetSocketAddress> addresses, List<Long> pids) implements BenchSubject {}

    private RestartBench() {}

    static Table run(BenchPlan plan) throws Exception {
        Table table = new Table(
                NodeSetup.WITHOUT_CACHE.columnTitle(3),
                NodeSetup.DEFAULT.columnTitle(3),
                NodeSetup.BURST.columnTitle(3),
                NodeSetup.WITHOUT_CACHE.columnTitle(3));
        for (NodeSetup setup : NodeSetup.ALL) {
            try (TestRun run = new TestRun(Path.of("bench/restart"))) {
                TestCluster cluster = QuorumgateSubject.startCold(run, 3, setup).cluster();
                PushLoad load = new PushLoad(startBalancer(run, cluster), plan.scaleCount(1_000));
                load.runAtRate(PER_SECOND, BenchPlan.CLIENTS, ROUND_SECONDS);
                FutureTask<Double> restart = new FutureTask<>(() -> timeRollingRestart(cluster));
                new Thread(restart, "restart").start();
                long maxLatencyMicros = 0;
                // The load continues for a full round after the last node is ready.
                for (boolean isLast = false; !isLast; ) {
                    isLast = restart.isDone();
                    PushLoad.Result round = load.runAtRate(PER_SECOND, BenchPlan.CLIENTS, ROUND_SECONDS);
                    maxLatencyMicros =
                            Math.max(maxLatencyMicros, round.latencies().getMaxValue());
                }
                table.add("rolling restart under 300 pushes/s, s", setup.columnTitle(3), restart.get());
                table.add("its maximum latency, s", setup.columnTitle(3), maxLatencyMicros / 1e6);
            }
        }
        return table;
    }

    private static BenchSubject startBalancer(TestRun run, TestCluster cluster) throws Exception {
        List<String> nodes =
                cluster.allNodes().stream().map(node -> node.address().http()).toList();
        Gateway gateway =
                Balancers.startHaProxy(run, "haproxy", nodes, "", List.of()).gateway();
        Await.until("HAProxy passes requests on", gateway::isReady);
        return new Balancer(
                List.of(BenchSubject.loopback(URI.create(gateway.url()).getPort())), List.of());
    }

    /** Restarts the nodes one at a time, and returns the elapsed seconds. */
    private static double timeRollingRestart(TestCluster cluster) throws Exception {
        long startNanos = System.nanoTime();
        for (ClusterNode node : cluster.allNodes()) {
            node.process().stop();
            node.start();
            cluster.awaitAllReady();
        }
        return (System.nanoTime() - startNanos) / 1e9;
    }
}
