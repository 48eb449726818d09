package dev.quorumgate.bench;

import static java.util.Objects.requireNonNull;

import dev.quorumgate.clustertests.harness.RequestBurst;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.TlsDirectory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Measures how newly started clusters handle a {@link RequestBurst} of simultaneous pushes, both as soon as they are
 * ready and after an idle period.
 */
final class BurstBench {
    private static final int CLIENTS = 3000;
    private static final double IDLE_SECONDS = 60;
    private static final byte[] BODY = RequestBurst.tenGaugesBody().getBytes(StandardCharsets.US_ASCII);

    private final BenchPlan plan;
    private final Map<String, SubjectStarter> columns = new LinkedHashMap<>();

    private interface SubjectStarter {
        BenchSubject start(TestRun run) throws Exception;
    }

    private BurstBench(BenchPlan plan) {
        this.plan = plan;
    }

    static Table runPlaintext(BenchPlan plan, List<NodeSetup> setups) throws Exception {
        BurstBench bench = new BurstBench(plan);
        for (NodeSetup setup : setups) {
            bench.columns.put(setup.columnTitle(3), run -> QuorumgateSubject.startCold(run, 3, setup));
        }
        bench.columns.put("etcd", run -> EtcdSubject.start(run, List.of()));
        return bench.run("etcd", 0, plan.scaleSeconds(IDLE_SECONDS));
    }

    /** Sends each push over HTTPS to a {@link SecuredCluster}. */
    static Table runSecured(BenchPlan plan, List<NodeSetup> setups) throws Exception {
        try (TestRun certificates = new TestRun(Path.of("bench/certificates"))) {
            Path tls = TlsDirectory.create(certificates).node();
            BurstBench bench = new BurstBench(plan);
            for (NodeSetup setup : setups) {
                bench.columns.put(
                        setup.columnTitle(3) + ", secured",
                        run -> SecuredCluster.start(run, setup, tls, /* staysCold= */ true));
            }
            bench.columns.put("etcd, TLS", run -> EtcdSubject.startWithTls(run, tls));
            return bench.run("etcd, TLS", 0);
        }
    }

    private Table run(String etcd, double... idleSeconds) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/burst"))) {
            sendBurst(requireNonNull(columns.get(etcd)).start(run)); // warms up the load generator's JVM
        }
        Table table = new Table(etcd, columns.keySet().toArray(String[]::new));
        for (int round = 0; round < plan.rounds(); round++) {
            for (double idle : idleSeconds) {
                for (Map.Entry<String, SubjectStarter> column : columns.entrySet()) {
                    measure(table, column.getKey(), column.getValue(), idle);
                }
            }
        }
        return table;
    }

    private void measure(Table table, String column, SubjectStarter starter, double idleSeconds) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/burst"))) {
            long startNanos = System.nanoTime();
            BenchSubject subject = starter.start(run);
            table.add("start until ready, s", column, (System.nanoTime() - startNanos) / 1e9);
            TimeUnit.MILLISECONDS.sleep((long) (idleSeconds * 1e3));
            RequestBurst burst = sendBurst(subject);
            String row = "burst of %,d clients %.0f s later, maximum latency, s"
                    .formatted(plan.scaleCount(CLIENTS), idleSeconds);
            table.add(row, column, burst.maxLatency().toMillis() / 1000.0);
            table.addToSum("failed in all bursts", column, burst.failureCount());
        }
    }

    private RequestBurst sendBurst(BenchSubject subject) throws IOException {
        IntFunction<byte[]> pushes = client -> subject.buildPush(client, BODY);
        return subject.usesTls()
                ? RequestBurst.runOverTls(subject.addresses(), plan.scaleCount(CLIENTS), pushes)
                : RequestBurst.run(subject.addresses(), plan.scaleCount(CLIENTS), pushes);
    }
}
