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
    private final Plan plan;
    private final Setup setup;
    private final String ours;
    private final Table table;

    ClusterBench(Plan plan, Setup setup) {
        this.plan = plan;
        this.setup = setup;
        this.ours = setup.column(3);
        this.table = new Table("etcd", ours, "etcd");
    }

    Table run() throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/three"))) {
            QuorumgateSubject nodes = onThisDisk(run);
            try (TestRun slow = new TestRun(Path.of("bench/slow"))) {
                Subject etcd = EtcdSubject.start(slow, SlowDisk.prefix(SLOW_SYNC));
                cold("slow disk, ", "etcd", etcd);
                slowDown(slow, nodes);
                new Pair(plan, table, nodes, etcd).pushes("slow disk, warm");
            }
        }
        try (TestRun run = new TestRun(Path.of("bench/three-slow"))) {
            Subject nodes = QuorumgateSubject.start(run, 3, setup);
            slowDown(run, nodes);
            cold("slow disk, ", ours, nodes);
        }
        shareOfWarmRate("");
        shareOfWarmRate("slow disk, ");
        return table;
    }

    /**
     * Delays the fsync calls of the nodes. Only the Raft log thread is traced, because running the whole JVM under
     * strace would slow all other threads too.
     */
    private static void slowDown(TestRun run, Subject nodes) throws IOException, InterruptedException {
        for (long pid : nodes.pids()) {
            SlowDisk.attach(run, pid, SLOW_SYNC);
        }
    }

    /** Measures how the push rate grows under load, and skips the slow-disk scenarios. */
    Table warmUp() throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/three"))) {
            onThisDisk(run);
        }
        return table;
    }

    private void shareOfWarmRate(String condition) {
        for (String column : table.columns()) {
            table.add(
                    "%sfirst %.0f s, %% of the warm rate".formatted(condition, plan.seconds(COLD_SECONDS)),
                    column,
                    100
                            * table.median(coldRow(condition), column)
                            / table.median("pushes/s, " + condition + "warm", column));
        }
    }

    /** Measures both clusters on the local disk, and returns the warmed-up Quorumgate nodes. */
    private QuorumgateSubject onThisDisk(TestRun ofNodes) throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/etcd"))) {
            Subject etcd = EtcdSubject.start(run, List.of());
            plan.saturate(etcd, COLD_SECONDS); // warms up the load generator's JVM
        }
        try (TestRun run = new TestRun(Path.of("bench/etcd"))) {
            Subject etcd = EtcdSubject.start(run, List.of());
            cold("", "etcd", etcd);
            QuorumgateSubject nodes = QuorumgateSubject.start(ofNodes, 3, setup);
            cold("", ours, nodes);
            plan.saturate(nodes, EARLY_SECONDS - COLD_SECONDS);
            // One continuous round per cluster. Alternating short rounds would give the JIT compilers extra time while
            // etcd is measured.
            String early = "pushes/s, after %.0f s of load".formatted(plan.seconds(EARLY_SECONDS));
            table.add(early, ours, plan.saturate(nodes, COLD_SECONDS).perSecond());
            plan.saturate(nodes, WARM_SECONDS - EARLY_SECONDS - COLD_SECONDS);
            table.add(early, "etcd", plan.saturate(etcd, COLD_SECONDS).perSecond());
            Pair pair = new Pair(plan, table, nodes, etcd);
            pair.pushes("warm");
            if (setup.equals(Setup.DEFAULT)) {
                pair.idle();
            }
            return nodes;
        }
    }

    private void cold(String condition, String column, Subject subject) throws IOException, InterruptedException {
        table.add(
                coldRow(condition), column, plan.saturate(subject, COLD_SECONDS).perSecond());
    }

    private String coldRow(String condition) {
        return "pushes/s, %sfirst %.0f s".formatted(condition, plan.seconds(COLD_SECONDS));
    }
}
