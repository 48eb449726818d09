package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Burst;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Sends a {@link Burst} to processes that have been idle since their start. Each round starts new ones. */
final class BurstBench {
    private static final int CLIENTS = 3000;
    private static final double IDLE_SECONDS = 10;
    private static final byte[] BODY = Burst.tenGauges().getBytes(StandardCharsets.US_ASCII);

    private final Plan plan;
    private final Table table = new Table("etcd", "3 nodes", "etcd", "1 node", "Pushgateway");

    private interface Start {
        Subject in(TestRun run) throws IOException, InterruptedException;
    }

    BurstBench(Plan plan) {
        this.plan = plan;
    }

    Table run() throws IOException, InterruptedException {
        measure(PushgatewaySubject::start); // warms up the JVM of the load
        for (int round = 0; round < plan.rounds(); round++) {
            add("3 nodes", run -> QuorumgateSubject.start(run, 3, List.of()));
            add("etcd", run -> EtcdSubject.start(run, List.of()));
            add("1 node", run -> QuorumgateSubject.start(run, 1, List.of()));
            add("Pushgateway", PushgatewaySubject::start);
        }
        return table;
    }

    private void add(String column, Start start) throws IOException, InterruptedException {
        Burst burst = measure(start);
        System.err.println("bench: " + column + ": " + burst);
        String row = "burst of %,d clients, ".formatted(plan.groups(CLIENTS));
        table.add(row + "slowest answer, s", column, burst.slowest().toMillis() / 1000.0);
        table.addToSum(row + "failed in all rounds", column, burst.failed());
    }

    private Burst measure(Start start) throws IOException, InterruptedException {
        try (TestRun run = new TestRun(Path.of("bench/burst"))) {
            Subject subject = start.in(run);
            TimeUnit.MILLISECONDS.sleep((long) (plan.seconds(IDLE_SECONDS) * 1e3));
            return Burst.run(subject.addresses(), plan.groups(CLIENTS), client -> subject.push(client, BODY));
        }
    }
}
