package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Compares three nodes with etcd under the load of batch jobs: a few seconds at full speed, and then a pause. */
record ShortLoadBench(Plan plan, List<Setup> setups) {
    private static final double LOAD_SECONDS = 4;

    /** The interval between two loads on the same cluster. The other clusters are measured in between. */
    private static final double PERIOD_SECONDS = 24;

    private static final double IDLE_SECONDS = 60;

    Table run() throws IOException, InterruptedException {
        try (SideBySide clusters = new SideBySide();
                TestRun run = new TestRun(Path.of("bench/etcd"))) {
            Map<String, Subject> subjects = clusters.start(setups, 3);
            Subject etcd = EtcdSubject.start(run, List.of());
            subjects.put("etcd", etcd);
            plan.saturate(etcd, 2 * LOAD_SECONDS); // warms up the load generator's JVM
            Table table = new Table("etcd", subjects.keySet().toArray(String[]::new));
            double turnSeconds = PERIOD_SECONDS / subjects.size();
            for (int round = 0; round < 2 * plan.rounds() + 1; round++) {
                for (Map.Entry<String, Subject> each : subjects.entrySet()) {
                    PushLoad.Result result = plan.saturate(each.getValue(), LOAD_SECONDS);
                    table.add("pushes/s, short loads", each.getKey(), result.perSecond());
                    table.add("CPU for a push, µs", each.getKey(), result.cpuMicros());
                    addMemory(table, "at the end of a load", each);
                    plan.pause(turnSeconds - LOAD_SECONDS);
                }
            }
            // Keep the staggered schedule, so that every cluster has been idle for the same time.
            plan.pause(IDLE_SECONDS + 2 * LOAD_SECONDS - PERIOD_SECONDS - turnSeconds);
            for (Map.Entry<String, Subject> each : subjects.entrySet()) {
                plan.pause(turnSeconds - LOAD_SECONDS);
                String later = "after %.0f idle seconds".formatted(plan.seconds(IDLE_SECONDS));
                addMemory(table, later, each);
                table.add(
                        "pushes/s, one load " + later,
                        each.getKey(),
                        plan.saturate(each.getValue(), LOAD_SECONDS).perSecond());
            }
            return table;
        }
    }

    private static void addMemory(Table table, String when, Map.Entry<String, Subject> column) throws IOException {
        for (long pid : column.getValue().pids()) {
            table.add("resident MiB of a process, " + when, column.getKey(), ProcessFigures.residentMib(pid));
        }
    }
}
