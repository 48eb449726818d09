package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SlowDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Compares a three-node cluster with a three-member etcd, before and after warm-up, on the local disk and on a
 * simulated slow disk.
 */
final class ClusterBench {
    private static final Duration SLOW_SYNC = Duration.ofMillis(2);
    private static final double COLD_SECONDS = 10;
    private static final double EARLY_SECONDS = 30;
    private static final double WARM_SECONDS = 180;
    private final BenchPlan plan;
    private final NodeSetup setup;
    private final String quorumgateColumn;
    private final Table table;

    ClusterBench(BenchPlan plan, NodeSetup setup) {
        this.plan = plan;
        this.setup = setup;
        this.quorumgateColumn = setup.columnTitle(3);
        this.table = new Table("etcd", quorumgateColumn, "etcd");
    }

    Table run() throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/three"))) {
            QuorumgateSubject nodes = measureOnLocalDisk(run);
            try (TestRun slow = new TestRun(Path.of("bench/slow"))) {
                BenchSubject etcd = EtcdSubject.start(slow, SlowDisk.commandPrefix(SLOW_SYNC));
                measureColdRate("slow disk, ", "etcd", etcd);
                slowDownDisks(slow, nodes);
                new PairedComparison(plan, table, nodes, etcd).measurePushes("slow disk, warm");
            }
        }
        try (TestRun run = new TestRun(Path.of("bench/three-slow"))) {
            BenchSubject nodes = QuorumgateSubject.startCold(run, 3, setup);
            slowDownDisks(run, nodes);
            measureColdRate("slow disk, ", quorumgateColumn, nodes);
        }
        addColdToWarmRatio("");
        addColdToWarmRatio("slow disk, ");
        return table;
    }

    /**
     * Delays the fsync calls of the nodes. Only the Raft log thread is traced, because running the whole JVM under
     * strace would slow all other threads too.
     */
    private static void slowDownDisks(TestRun run, BenchSubject nodes) throws IOException, InterruptedException {
        for (long pid : nodes.pids()) {
            SlowDisk.attach(run, pid, SLOW_SYNC);
        }
    }

    /** Measures how the push rate grows under load, and skips the slow-disk scenarios. */
    Table measureWarmUp() throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/three"))) {
            measureOnLocalDisk(run);
        }
        return table;
    }

    private void addColdToWarmRatio(String condition) {
        for (String column : table.columns()) {
            table.add(
                    "%sfirst %.0f s, %% of the warm rate".formatted(condition, plan.scaleSeconds(COLD_SECONDS)),
                    column,
                    100
                            * table.median(coldRowTitle(condition), column)
                            / table.median("pushes/s, " + condition + "warm", column));
        }
    }

    /** Measures both clusters on the local disk, and returns the warmed-up Quorumgate nodes. */
    private QuorumgateSubject measureOnLocalDisk(TestRun nodesRun) throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/etcd"))) {
            BenchSubject etcd = EtcdSubject.start(run, List.of());
            plan.saturate(etcd, COLD_SECONDS); // warms up the load generator's JVM
        }
        try (TestRun run = new TestRun(Path.of("bench/etcd"))) {
            BenchSubject etcd = EtcdSubject.start(run, List.of());
            measureColdRate("", "etcd", etcd);
            QuorumgateSubject nodes = QuorumgateSubject.startCold(nodesRun, 3, setup);
            measureColdRate("", quorumgateColumn, nodes);
            plan.saturate(nodes, EARLY_SECONDS - COLD_SECONDS);
            // One continuous round per cluster. Alternating short rounds would give the JIT compilers extra time while
            // etcd is measured.
            String earlyRow = "pushes/s, after %.0f s of load".formatted(plan.scaleSeconds(EARLY_SECONDS));
            table.add(
                    earlyRow,
                    quorumgateColumn,
                    plan.saturate(nodes, COLD_SECONDS).perSecond());
            plan.saturate(nodes, WARM_SECONDS - EARLY_SECONDS - COLD_SECONDS);
            table.add(earlyRow, "etcd", plan.saturate(etcd, COLD_SECONDS).perSecond());
            PairedComparison pair = new PairedComparison(plan, table, nodes, etcd);
            pair.measurePushes("warm");
            if (setup.equals(NodeSetup.DEFAULT)) {
                pair.measureIdleCpu();
            }
            return nodes;
        }
    }

    private void measureColdRate(String condition, String column, BenchSubject subject)
            throws IOException, InterruptedException {
        table.add(
                coldRowTitle(condition),
                column,
                plan.saturate(subject, COLD_SECONDS).perSecond());
    }

    private String coldRowTitle(String condition) {
        return "pushes/s, %sfirst %.0f s".formatted(condition, plan.scaleSeconds(COLD_SECONDS));
    }
}
