package dev.quorumgate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the throughput of pushes that are aggregated into one group with that of pushes that replace one group per
 * sender. Also compares totals with few series and with many.
 */
final class AggregationBench {
    private static final double ROUND_SECONDS = 3;
    private static final int MANY_SERIES = 100_000;
    private static final int SERIES_PER_FILL = 5_000;

    private AggregationBench() {}

    /**
     * Sends pushes with a custom path and body to a running server.
     *
     * @param path maps a group number to the URL path after {@code /metrics/job/}
     * @param body derives the request body from the default body of ten gauges
     */
    private record CustomPushes(
            BenchSubject server, IntFunction<String> path, UnaryOperator<String> body, boolean sendKeys)
            implements BenchSubject.Decorator {
        @Override
        public byte[] buildPush(int group, byte[] gauges) {
            String text = body.apply(new String(gauges, StandardCharsets.US_ASCII));
            return ("PUT /metrics/job/" + path.apply(group) + " HTTP/1.1\r\nHost: bench\r\n"
                            + (sendKeys
                                    ? "Idempotency-Key: "
                                            + ThreadLocalRandom.current().nextLong() + "\r\n"
                                    : "")
                            + "Content-Length: " + text.length() + "\r\n\r\n" + text)
                    .getBytes(StandardCharsets.US_ASCII);
        }
    }

    static String run(BenchPlan plan) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/aggregation"))) {
            QuorumgateSubject node = QuorumgateSubject.start(run, 1, NodeSetup.DEFAULT);
            node.cluster().cli().applyRules("rules: [{match: 'job=~\"sum.*\"', aggregate: true}]");
            UnaryOperator<String> counters = gauges -> gauges.replace(" gauge\n", " counter\n");
            IntFunction<String> perSenderPath = group -> "batch/instance/host-" + group;
            Map<String, BenchSubject> workloads = new LinkedHashMap<>();
            workloads.put("own groups", new CustomPushes(node, perSenderPath, counters, false));
            workloads.put("one sum", new CustomPushes(node, any -> "sum", counters, false));
            workloads.put("one sum, with keys", new CustomPushes(node, any -> "sum", counters, true));
            workloads.put(
                    "one sum of a histogram", new CustomPushes(node, any -> "sum", any -> histogramBody(), false));
            workloads.put(
                    "Pushgateway, own groups",
                    new CustomPushes(PushgatewaySubject.start(run), perSenderPath, counters, false));
            Map<String, BenchSubject> sizes = new LinkedHashMap<>();
            sizes.put("one of 10 series", prefillSeries(node, 10));
            sizes.put("one of 100,000 series", prefillSeries(node, MANY_SERIES));
            return comparePushRates(plan, workloads) + "\n" + comparePushRates(plan, sizes);
        }
    }

    /** Measures each subject's push rate and CPU time per push. The first column is the reference for the ratios. */
    static Table comparePushRates(BenchPlan plan, Map<String, BenchSubject> columns) throws Exception {
        for (BenchSubject subject : columns.values()) {
            plan.saturate(subject, NodeBench.WARM_UP_SECONDS / 3);
        }
        Table table =
                new Table(columns.keySet().iterator().next(), columns.keySet().toArray(String[]::new));
        for (int round = 0; round < 3 * plan.rounds(); round++) {
            for (Map.Entry<String, BenchSubject> column : columns.entrySet()) {
                PushLoad.Result result = new PushLoad(column.getValue(), BenchPlan.CLIENTS)
                        .run(BenchPlan.CLIENTS, plan.scaleSeconds(ROUND_SECONDS));
                table.add("pushes/s", column.getKey(), result.perSecond());
                table.add("CPU for a push, µs", column.getKey(), result.cpuMicros());
            }
        }
        return table;
    }

    /**
     * Stores a counter with the given number of series, and returns a subject whose pushes each increment a random
     * series.
     */
    private static BenchSubject prefillSeries(QuorumgateSubject node, int series) throws Exception {
        String job = "sum" + series;
        for (int first = 0; first < series; first += SERIES_PER_FILL) {
            String lines = IntStream.range(first, Math.min(series, first + SERIES_PER_FILL))
                    .mapToObj(AggregationBench::counterLine)
                    .collect(Collectors.joining());
            assertThat(node.cluster()
                            .leader()
                            .gateway()
                            .push("/job/" + job, lines)
                            .status())
                    .isEqualTo(200);
        }
        return new CustomPushes(
                node, any -> job, any -> counterLine(ThreadLocalRandom.current().nextInt(series)), false);
    }

    private static String counterLine(int number) {
        return "views_total{page=\"/articles/" + number + "\"} 1\n";
    }

    /** Returns a push body with one histogram that has the default buckets of the Prometheus client libraries. */
    private static String histogramBody() {
        return Stream.of("0.005", "0.01", "0.025", "0.05", "0.1", "0.25", "0.5", "1", "2.5", "5", "10", "+Inf")
                .map(bound -> "run_seconds_bucket{le=\"" + bound + "\"} 1\n")
                .collect(Collectors.joining(
                        "", "# TYPE run_seconds histogram\n", "run_seconds_sum 0.004\nrun_seconds_count 1\n"));
    }
}
