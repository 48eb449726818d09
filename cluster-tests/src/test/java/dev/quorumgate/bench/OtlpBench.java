package dev.quorumgate.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.TestRun;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.common.v1.AnyValue;
import io.opentelemetry.proto.common.v1.KeyValue;
import io.opentelemetry.proto.metrics.v1.AggregationTemporality;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import io.opentelemetry.proto.metrics.v1.ScopeMetrics;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Compares OTLP exports of ten data points with pushes of ten samples. Also tracks a node's memory while every export
 * comes from a new process.
 */
final class OtlpBench {
    private static final double FLOOD_SECONDS = 40;
    private static final int FLOOD_ROUNDS = 6;
    private static final int POINTS = 10;
    private static final int JOBS = 10;
    private static final double MIB = 1 << 20;

    /**
     * The heap size of a node with a 512 MiB memory limit. With a large heap, G1 uses more memory to collect less
     * often, which would hide a leak.
     */
    private static final NodeSetup SMALL_HEAP =
            new NodeSetup("small heap", NodeSetup.DEFAULT.home(), List.of("env", "QUORUMGATE_JAVA_OPTS=-Xmx205m"));

    private static final AtomicLong EXPORTS = new AtomicLong();

    private OtlpBench() {}

    /** Sends OTLP exports instead of pushes to a running server. */
    private record Exporters(BenchSubject server, AggregationTemporality temporality, boolean processPerExport)
            implements BenchSubject.Decorator {
        private static final long FIXED_START_NANOS = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());

        @Override
        public byte[] buildPush(int process, byte[] unused) {
            long number = EXPORTS.incrementAndGet();
            long now = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis());
            ExportMetricsServiceRequest.Builder request = ExportMetricsServiceRequest.newBuilder();
            ResourceMetrics.Builder resource = request.addResourceMetricsBuilder();
            resource.getResourceBuilder()
                    .addAttributes(attribute("service.name", (processPerExport ? "short-" : "long-") + process % JOBS))
                    .addAttributes(attribute("service.instance.id", Long.toString(processPerExport ? number : process)))
                    .addAttributes(attribute("telemetry.sdk.language", "java"));
            ScopeMetrics.Builder scope = resource.addScopeMetricsBuilder();
            for (int i = 0; i < POINTS; i++) {
                scope.addMetricsBuilder()
                        .setName("batch.records." + i)
                        .setDescription("Records that were read.")
                        .getSumBuilder()
                        .setIsMonotonic(true)
                        .setAggregationTemporality(temporality)
                        .addDataPointsBuilder()
                        .setStartTimeUnixNano(processPerExport ? now : FIXED_START_NANOS)
                        .setTimeUnixNano(now)
                        .setAsInt(number);
            }
            return RawHttp.buildRequest(
                    "POST", "/v1/metrics", request.build().toByteArray(), "Content-Type: application/x-protobuf");
        }

        private static KeyValue attribute(String key, String value) {
            return KeyValue.newBuilder()
                    .setKey(key)
                    .setValue(AnyValue.newBuilder().setStringValue(value))
                    .build();
        }
    }

    static String run(BenchPlan plan) throws Exception {
        try (TestRun run = new TestRun(Path.of("bench/otlp"))) {
            QuorumgateSubject node = QuorumgateSubject.start(run, 1, SMALL_HEAP);
            BenchSubject flood = new Exporters(node, AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE, true);
            Table memory = measureMemory(plan, node, flood);
            Map<String, BenchSubject> workloads = new LinkedHashMap<>();
            workloads.put("pushes", node);
            workloads.put(
                    "cumulative, running processes",
                    new Exporters(node, AggregationTemporality.AGGREGATION_TEMPORALITY_CUMULATIVE, false));
            workloads.put("cumulative, each from a new process", flood);
            workloads.put("deltas", new Exporters(node, AggregationTemporality.AGGREGATION_TEMPORALITY_DELTA, true));
            Table rates = AggregationBench.comparePushRates(plan, workloads);
            Exposition metrics = node.cluster().leader().gateway().nodeMetrics();
            assertThat(metrics.samples())
                    .allSatisfy((series, value) -> assertThat(
                                    series.matches("quorumgate_otlp_points_total.*refused.*") ? value : 0)
                            .isZero());
            return rates + "\n" + memory;
        }
    }

    private static Table measureMemory(BenchPlan plan, QuorumgateSubject node, BenchSubject flood) throws Exception {
        String[] columns = IntStream.rangeClosed(1, FLOOD_ROUNDS)
                .mapToObj(round -> "after %.0f s".formatted(plan.scaleSeconds(round * FLOOD_SECONDS)))
                .toArray(String[]::new);
        Table table = new Table("", columns);
        for (String column : columns) {
            plan.saturate(flood, FLOOD_SECONDS);
            table.add("processes so far", column, (double) EXPORTS.get());
            table.add(
                    "memory for senders, MiB",
                    column,
                    node.cluster().leader().gateway().nodeMetrics().valueOf("quorumgate_otlp_sender_memory_bytes")
                            / MIB);
            table.add(
                    "resident memory, MiB",
                    column,
                    ProcessStats.residentMib(node.pids().get(0)));
        }
        return table;
    }
}
