package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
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
    private static final double PIECE_SECONDS = 5;

    private record Balancer(List<InetSocketAddress> addresses, List<Long> pids) implements Subject {}

    private RestartBench() {}

    static Table run(Plan plan) throws Exception {
        Table table = new Table(
                Setup.WITHOUT_CACHE.column(3),
                Setup.DEFAULT.column(3),
                Setup.THROUGHPUT.column(3),
                Setup.WITHOUT_CACHE.column(3));
        for (Setup setup : Setup.ALL) {
            try (TestRun run = new TestRun(Path.of("bench/restart"))) {
                TestCluster cluster = QuorumgateSubject.start(run, 3, setup).cluster();
                PushLoad load = new PushLoad(balancer(run, cluster), plan.groups(1_000));
                load.runAt(PER_SECOND, Plan.CLIENTS, PIECE_SECONDS);
                FutureTask<Double> restart = new FutureTask<>(() -> restart(cluster));
                new Thread(restart, "restart").start();
                long slowestMicros = 0;
                // The load continues for a full round after the last node is ready.
                for (boolean isLast = false; !isLast; ) {
                    isLast = restart.isDone();
                    PushLoad.Result piece = load.runAt(PER_SECOND, Plan.CLIENTS, PIECE_SECONDS);
                    slowestMicros = Math.max(slowestMicros, piece.latencies().getMaxValue());
                }
                table.add("rolling restart under 300 pushes/s, s", setup.column(3), restart.get());
                table.add("its maximum latency, s", setup.column(3), slowestMicros / 1e6);
            }
        }
        return table;
    }

    private static Subject balancer(TestRun run, TestCluster cluster) throws Exception {
        List<String> nodes =
                cluster.all().stream().map(node -> node.address().http()).toList();
        Gateway gateway =
                Balancers.startHaProxy(run, "haproxy", nodes, "", List.of()).gateway();
        Waiting.until("HAProxy passes requests on", gateway::isReady);
        return new Balancer(List.of(Subject.loopback(URI.create(gateway.url()).getPort())), List.of());
    }

    /** Restarts the nodes one at a time, and returns the elapsed seconds. */
    private static double restart(TestCluster cluster) throws Exception {
        long begun = System.nanoTime();
        for (ClusterNode node : cluster.all()) {
            node.process().stop();
            node.start();
            cluster.awaitAllReady();
        }
        return (System.nanoTime() - begun) / 1e9;
    }
}
