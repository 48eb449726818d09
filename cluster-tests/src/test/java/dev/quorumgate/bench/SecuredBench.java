package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.net.SocketFactory;

/** Compares a {@link SecuredCluster} with etcd over TLS. The CPU times include HAProxy, but not the clients. */
record SecuredBench(Plan plan, List<Setup> setups) {
    private static final String ETCD = "etcd, TLS";
    private static final double WARM_UP_SECONDS = 15;
    private static final double ROUND_SECONDS = 3;

    private record ConnectionPerPush(Subject server) implements Subject.WithOtherRequests {
        @Override
        public boolean connectsPerPush() {
            return true;
        }

        @Override
        public SocketFactory sockets() {
            return server.sockets();
        }

        @Override
        public byte[] push(int group, byte[] body) {
            return server.push(group, body);
        }
    }

    Table run() throws Exception {
        try (SideBySide clusters = new SideBySide()) {
            TestRun etcd = clusters.newRun();
            Path tls = SecuredCluster.createCertificate(etcd);
            Map<String, Subject> subjects = new LinkedHashMap<>();
            for (Setup setup : setups) {
                subjects.put(setup.column(3) + ", secured", SecuredCluster.start(clusters.newRun(), setup, tls));
            }
            subjects.put(ETCD, EtcdSubject.startWithTls(etcd, tls));
            for (Subject subject : subjects.values()) {
                plan.saturate(subject, WARM_UP_SECONDS);
                plan.saturate(new ConnectionPerPush(subject), WARM_UP_SECONDS);
            }
            Table table = new Table(ETCD, subjects.keySet().toArray(String[]::new));
            for (int round = 0; round < 2 * plan.rounds() + 1; round++) {
                for (Map.Entry<String, Subject> each : subjects.entrySet()) {
                    measure(table, "a connection per push", each.getKey(), new ConnectionPerPush(each.getValue()));
                    measure(table, "reused connections", each.getKey(), each.getValue());
                }
            }
            return table;
        }
    }

    private void measure(Table table, String condition, String column, Subject subject)
            throws IOException, InterruptedException {
        PushLoad.Result result = plan.saturate(subject, ROUND_SECONDS);
        table.add("pushes/s, " + condition, column, result.perSecond());
        table.add("CPU for a push, " + condition + ", µs", column, result.cpuMicros());
    }
}
