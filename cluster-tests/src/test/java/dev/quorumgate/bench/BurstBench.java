package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Burst;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Measures how newly started clusters handle a {@link Burst} of simultaneous pushes, both as soon as they are ready and
 * after an idle period.
 */
final class BurstBench {
    private static final int CLIENTS = 3000;
    private static final double IDLE_SECONDS = 20;
    private static final byte[] BODY = Burst.tenGauges().getBytes(StandardCharsets.US_ASCII);

    private final Plan plan;
    private final Map<String, Start> columns = new LinkedHashMap<>();

    private interface Start {
        Subject in(TestRun run) throws IOException, InterruptedException;
    }

    BurstBench(Plan plan, List<Setup> setups) {
        this.plan = plan;
        for (Setup setup : setups) {
            columns.put(setup.column(3), run -> QuorumgateSubject.start(run, 3, setup));
        }
        columns.put("etcd", run -> EtcdSubject.start(run, List.of()));
    }

    Table run() throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/burst"))) {
            burst(PushgatewaySubject.start(run)); // warms up the load generator's JVM
        }
        Table table = new Table("etcd", columns.keySet().toArray(String[]::new));
        for (int round = 0; round < plan.rounds(); round++) {
            for (double idle : new double[] {0, plan.seconds(IDLE_SECONDS)}) {
                for (Map.Entry<String, Start> column : columns.entrySet()) {
                    measure(table, column.getKey(), column.getValue(), idle);
                }
            }
        }
        return table;
    }

    private void measure(Table table, String column, Start start, double idleSeconds)
            throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/burst"))) {
            long begun = System.nanoTime();
            Subject subject = start.in(run);
            table.add("start until ready, s", column, (System.nanoTime() - begun) / 1e9);
            TimeUnit.MILLISECONDS.sleep((long) (idleSeconds * 1e3));
            Burst burst = burst(subject);
            String row = "burst of %,d clients %.0f s later, maximum latency, s"
                    .formatted(plan.groups(CLIENTS), idleSeconds);
            table.add(row, column, burst.slowest().toMillis() / 1000.0);
            table.addToSum("failed in all bursts", column, burst.failed());
        }
    }

    private Burst burst(Subject subject) throws IOException {
        return Burst.run(subject.addresses(), plan.groups(CLIENTS), client -> subject.push(client, BODY));
    }
}
