package dev.quorumgate.state.exports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.metrics.model.MetricCursor;
import dev.quorumgate.metrics.parse.otlp.TestExports;
import dev.quorumgate.metrics.sum.CumulativeToDelta;
import io.opentelemetry.proto.collector.metrics.v1.ExportMetricsServiceRequest;
import io.opentelemetry.proto.metrics.v1.Metric;
import io.opentelemetry.proto.metrics.v1.ResourceMetrics;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that totals and gauges are unaffected when an OpenTelemetry Collector splits, merges and retries requests. Uses
 * seeded random runs of two processes each.
 */
class RebatchingTest {
    private static final List<String> RESOURCES =
            List.of("team=data", "service.instance.id=w%d", "host.name=h process.pid=%d", "service.instance.id=%024d");

    private final ExportingJob etl = new ExportingJob();

    static IntStream seeds() {
        return IntStream.range(0, 32);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void splitMergedAndRetriedRequestsYieldSameValues(int seed) {
        Random random = new Random(seed);
        String resource = RESOURCES.get(seed % 4) + " service.name=etl";
        boolean isDelta = seed / 4 % 2 == 0;
        etl.setRule("aggregate: true, gauges: {size: last_run, pool: sum}");

        for (int run = 1; run <= 2; run++) {
            long[] times = {etl.advanceClock(600), 0, 0, 0};
            for (int step = 1; step <= 3; step++) {
                times[step] = etl.advanceClock(60);
                List<ResourceMetrics> chunks = new ArrayList<>();
                for (int process = 0; process < 2; process++) {
                    List<Metric.Builder> metrics = buildMetrics(times, step, isDelta, 2 * run + process);
                    // The first chunk of an export carries the process's start time.
                    for (int from = 0, to; from < metrics.size(); from = to) {
                        to = from + 1 + random.nextInt(metrics.size() - from);
                        chunks.addAll(TestExports.request(TestExports.resource(
                                        resource.formatted(2 * run + process),
                                        metrics.subList(from, to).toArray(Metric.Builder[]::new)))
                                .getResourceMetricsList());
                    }
                }
                sendMergedWithRetries(chunks, random);
            }

            assertThat(storedValues("rows_total")).containsExactly(6.0 * run, 4.0 * run, 2.0 * run);
            assertThat(storedValues("size")).hasSize(6).containsOnly(2.0 * run, 2.0 * run + 1);
            assertThat(storedValues("pool")).containsExactly(6.0);
        }
    }

    /**
     * Builds the metrics of one export like the Python SDK: each series has a separate start time, and a gauge is sent
     * only after it was set.
     */
    private static List<Metric.Builder> buildMetrics(long[] times, int step, boolean isDelta, int process) {
        long time = times[step] + 2L * process;
        List<Metric.Builder> metrics = new ArrayList<>();
        for (int table = 0; table < step; table++) {
            metrics.add(TestExports.counter(
                    "rows",
                    isDelta ? TestExports.DELTA : TestExports.CUMULATIVE,
                    TestExports.point(isDelta ? 1 : step - table, "table=" + table)
                            .setStartTimeUnixNano(times[isDelta ? step - 1 : table]
                                    + 2L * process
                                    + (table == step - 1 || !isDelta ? 100 : 0))
                            .setTimeUnixNano(time)));
        }
        metrics.add(gauge("size", process, "table=" + process + step, time));
        metrics.add(gauge("pool", step, "", time));
        return metrics;
    }

    private static Metric.Builder gauge(String name, int value, String labels, long time) {
        Metric.Builder gauge = Metric.newBuilder().setName(name);
        gauge.getGaugeBuilder()
                .addDataPoints(TestExports.point(value, labels)
                        .clearStartTimeUnixNano()
                        .setTimeUnixNano(time));
        return gauge;
    }

    private void sendMergedWithRetries(List<ResourceMetrics> chunks, Random random) {
        for (int from = 0, to; from < chunks.size(); from = to) {
            to = from + 1 + random.nextInt(chunks.size() - from);
            var request = ExportMetricsServiceRequest.newBuilder()
                    .addAllResourceMetrics(chunks.subList(from, to))
                    .build();
            do {
                assertThat(etl.node.export(request).refusals()).isEmpty();
            } while (random.nextInt(3) == 0);
        }
    }

    private List<Double> storedValues(String name) {
        List<Double> values = new ArrayList<>();
        MetricCursor series = etl.node
                .latestView()
                .family(GroupingKey.ofJob("etl"), name)
                .orElseThrow()
                .family()
                .cursor();
        while (series.nextMetric()) {
            var value = CumulativeToDelta.decodeValue(series.value());
            values.add(value.getCounter().getValue() + value.getGauge().getValue());
        }
        return values;
    }
}
