package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.TlsDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Compares a {@link SecuredCluster} with etcd over TLS, and one node with a Pushgateway over TLS. */
record SecuredBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final String ETCD = "etcd, TLS";
    private static final String PUSHGATEWAY = "Pushgateway, no checks";
    private static final double WARM_UP_SECONDS = 15;
    private static final double ROUND_SECONDS = 3;

    private record ConnectionPerPush(BenchSubject server) implements BenchSubject.Decorator {
        @Override
        public boolean connectsPerPush() {
            return true;
        }

        @Override
        public boolean usesTls() {
            return server.usesTls();
        }

        @Override
        public byte[] buildPush(int group, byte[] body) {
            return server.buildPush(group, body);
        }
    }

    String run() throws Exception {
        return compareClusters() + "\n" + compareNodes();
    }

    private Table compareClusters() throws Exception {
        try (ConcurrentClusters clusters = new ConcurrentClusters()) {
            TestRun etcd = clusters.newRun();
            Path tls = TlsDirectory.create(etcd).node();
            Map<String, BenchSubject> subjects = new LinkedHashMap<>();
            for (NodeSetup setup : setups) {
                TestRun run = clusters.newRun();
                SecuredCluster cluster = SecuredCluster.start(run, setup, tls, /* staysCold= */ false);
                subjects.put(setup.columnTitle(3), cluster);
                if (setup.equals(NodeSetup.DEFAULT)) {
                    subjects.put("the same behind HAProxy", cluster.behindHaProxy(run, tls));
                }
            }
            subjects.put(ETCD, EtcdSubject.startWithTls(etcd, tls));
            for (BenchSubject subject : subjects.values()) {
                plan.saturate(subject, WARM_UP_SECONDS);
                plan.saturate(new ConnectionPerPush(subject), WARM_UP_SECONDS);
            }
            Table table = new Table(ETCD, subjects.keySet().toArray(String[]::new));
            for (int round = 0; round < 2 * plan.rounds() + 1; round++) {
                for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                    measure(table, "a connection per push", column.getKey(), new ConnectionPerPush(column.getValue()));
                    measure(table, "reused connections", column.getKey(), column.getValue());
                }
            }
            return table;
        }
    }

    private Table compareNodes() throws Exception {
        List<NodeSetup> burst = setups.stream()
                .filter(setup -> setup.prefix().equals(NodeSetup.BURST.prefix()))
                .toList();
        Table table = new Table(
                PUSHGATEWAY,
                Stream.concat(burst.stream().map(setup -> setup.columnTitle(1)), Stream.of(PUSHGATEWAY))
                        .toArray(String[]::new));
        compareHandshakes(table, burst, "P-256", "ec -pkeyopt ec_paramgen_curve:P-256");
        compareHandshakes(table, burst, "RSA", "rsa:2048");
        return table;
    }

    private void compareHandshakes(Table table, List<NodeSetup> burst, String keyType, String opensslKey)
            throws Exception {
        try (ConcurrentClusters nodes = new ConcurrentClusters()) {
            TestRun pushgateway = nodes.newRun();
            Path tls = pushgateway.directory("tls");
            Shell.runChecked(List.of(
                    "sh",
                    "-c",
                    "cd $0 && openssl req -x509 -newkey $1 -nodes -keyout key -out crt -subj /CN=node",
                    tls.toString(),
                    opensslKey));
            String config = "--web.config.file="
                    + Files.writeString(tls.resolve("web.yml"), "tls_server_config: {cert_file: crt, key_file: key}\n");

            Map<String, BenchSubject> subjects = new LinkedHashMap<>();
            for (NodeSetup setup : burst) {
                subjects.put(
                        setup.columnTitle(1),
                        new ConnectionPerPush(
                                QuorumgateSubject.start(nodes.newRun(), 1, setup, /* usesTls= */ true, config)));
            }
            subjects.put(PUSHGATEWAY, new ConnectionPerPush(PushgatewaySubject.startWithTls(pushgateway, config)));
            for (BenchSubject subject : subjects.values()) {
                plan.saturate(subject, WARM_UP_SECONDS / 2);
            }
            for (int round = 0; round < 2 * plan.rounds() + 1; round++) {
                for (Map.Entry<String, BenchSubject> column : subjects.entrySet()) {
                    measure(table, "a connection per push, " + keyType, column.getKey(), column.getValue());
                }
            }
        }
    }

    private void measure(Table table, String condition, String column, BenchSubject subject)
            throws IOException, InterruptedException {
        PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
        table.add("pushes/s, " + condition, column, result.perSecond());
        table.add("CPU for a push, " + condition + ", µs", column, result.cpuMicros());
    }
}
