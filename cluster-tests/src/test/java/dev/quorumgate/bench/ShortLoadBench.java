package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Compares three nodes with etcd under the load of batch jobs: a few seconds at full speed, and then a pause. */
record ShortLoadBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final double LOAD_SECONDS = 4;

    /** The interval between two loads on the same cluster. The other clusters are measured in between. */
    private static final double PERIOD_SECONDS = 24;

    private static final double IDLE_SECONDS = 60;

    Table run() throws IOException, InterruptedException {
        try (ConcurrentClusters clusters = new ConcurrentClusters();
                TestRun run = new TestRun(Path.of("bench/etcd"))) {
            Map<String, BenchSubject> subjects = clusters.start(setups, 3);
            BenchSubject etcd = EtcdSubject.start(run, List.of());
            subjects.put("etcd", etcd);
            plan.saturate(etcd, 2 * LOAD_SECONDS); // warms up the load generator's JVM
            Table table = new Table("etcd", subjects.keySet().toArray(String[]::new));
            double slotSeconds = PERIOD_SECONDS / subjects.size();
            for (int round = 0; round < 2 * plan.rounds() + 1; round++) {
                for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                    PushLoad.Result result = plan.saturate(column.getValue(), LOAD_SECONDS);
                    table.add("pushes/s, short loads", column.getKey(), result.perSecond());
                    table.add("CPU for a push, µs", column.getKey(), result.cpuMicros());
                    recordMemory(table, "at the end of a load", column);
                    plan.pause(slotSeconds - LOAD_SECONDS);
                }
            }
            // Keep the staggered schedule, so that every cluster has been idle for the same time.
            plan.pause(IDLE_SECONDS + 2 * LOAD_SECONDS - PERIOD_SECONDS - slotSeconds);
            for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                plan.pause(slotSeconds - LOAD_SECONDS);
                String idlePhase = "after %.0f idle seconds".formatted(plan.scaleSeconds(IDLE_SECONDS));
                recordMemory(table, idlePhase, column);
                table.add(
                        "pushes/s, one load " + idlePhase,
                        column.getKey(),
                        plan.saturate(column.getValue(), LOAD_SECONDS).perSecond());
            }
            return table;
        }
    }

    private static void recordMemory(Table table, String phase, Map.Entry<String, BenchSubject> column)
            throws IOException {
        for (long pid : column.getValue().pids()) {
            table.add("resident MiB of a process, " + phase, column.getKey(), ProcessStats.residentMib(pid));
        }
    }
}
