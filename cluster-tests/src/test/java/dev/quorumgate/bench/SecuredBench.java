package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;

/** Compares a {@link SecuredCluster} with etcd over TLS. The CPU times include HAProxy, but not the clients. */
record SecuredBench(BenchPlan plan, List<NodeSetup> setups) {
    private static final String ETCD = "etcd, TLS";
    private static final double WARM_UP_SECONDS = 15;
    private static final double ROUND_SECONDS = 3;

    private record ConnectionPerPush(BenchSubject server) implements BenchSubject.Decorator {
        @Override
        public boolean connectsPerPush() {
            return true;
        }

        @Override
        public SocketFactory sockets() {
            return server.sockets();
        }

        @Override
        public byte[] buildPush(int group, byte[] body) {
            return server.buildPush(group, body);
        }
    }

    Table run() throws Exception {
        try (ConcurrentClusters clusters = new ConcurrentClusters()) {
            TestRun etcd = clusters.newRun();
            Path tls = SecuredCluster.createCertificate(etcd);
            Map<String, BenchSubject> subjects = new LinkedHashMap<>();
            for (NodeSetup setup : setups) {
                subjects.put(setup.columnTitle(3) + ", secured", SecuredCluster.start(clusters.newRun(), setup, tls));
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

    private void measure(Table table, String condition, String column, BenchSubject subject)
            throws IOException, InterruptedException {
        PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
        table.add("pushes/s, " + condition, column, result.perSecond());
        table.add("CPU for a push, " + condition + ", µs", column, result.cpuMicros());
    }
}
