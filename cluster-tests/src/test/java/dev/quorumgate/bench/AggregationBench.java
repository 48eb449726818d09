package dev.quorumgate.bench;

import dev.quorumgate.clustertests.harness.TestRun;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** Compares senders that add to one group with senders that replace groups of their own. All push ten counters. */
final class AggregationBench {
    private static final String OWN_GROUPS = "own groups";
    private static final double ROUND_SECONDS = 3;

    private AggregationBench() {}

    /** The same server with other requests. */
    private record Senders(Subject server, boolean shareAGroup, boolean sendKeys) implements Subject {
        @Override
        public List<InetSocketAddress> addresses() {
            return server.addresses();
        }

        @Override
        public List<Long> pids() {
            return server.pids();
        }

        @Override
        public byte[] push(int group, byte[] gauges) {
            String body = new String(gauges, StandardCharsets.US_ASCII).replace(" gauge\n", " counter\n");
            return ("PUT /metrics/job/" + (shareAGroup ? "sums" : "batch") + "/instance/host-"
                            + (shareAGroup ? 0 : group) + " HTTP/1.1\r\nHost: bench\r\n"
                            + (sendKeys
                                    ? "Idempotency-Key: "
                                            + ThreadLocalRandom.current().nextLong() + "\r\n"
                                    : "") + "Content-Length: " + body.length() + "\r\n\r\n" + body)
                    .getBytes(StandardCharsets.US_ASCII);
        }
    }

    static Table run(Plan plan) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/aggregation"))) {
            QuorumgateSubject node = QuorumgateSubject.start(run, 1, List.of());
            node.cluster().cli().applyRules("rules: [{match: 'job=\"sums\"', aggregate: true}]");
            Map<String, Subject> columns = new LinkedHashMap<>();
            columns.put(OWN_GROUPS, new Senders(node, false, false));
            columns.put("one sum", new Senders(node, true, false));
            columns.put("one sum, with keys", new Senders(node, true, true));
            for (Subject subject : columns.values()) {
                plan.saturate(subject, NodeBench.WARM_UP_SECONDS / 2);
            }
            columns.put("Pushgateway, own groups", new Senders(PushgatewaySubject.start(run), false, false));
            Table table = new Table(OWN_GROUPS, columns.keySet().toArray(String[]::new));
            for (int round = 0; round < 3 * plan.rounds(); round++) {
                for (Map.Entry<String, Subject> column : columns.entrySet()) {
                    PushLoad.Result result = new PushLoad(column.getValue(), Plan.CLIENTS)
                            .run(Plan.CLIENTS, plan.seconds(ROUND_SECONDS));
                    table.add("pushes/s", column.getKey(), result.perSecond());
                    table.add("CPU for a push, µs", column.getKey(), result.cpuMicros());
                }
            }
            return table;
        }
    }
}
