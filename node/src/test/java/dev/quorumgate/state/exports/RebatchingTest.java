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
    void changesNoValue(int seed) {
        Random random = new Random(seed);
        String resource = RESOURCES.get(seed % 4) + " service.name=etl";
        boolean isDelta = seed / 4 % 2 == 0;
        etl.rule("aggregate: true, gauges: {size: last_run, pool: sum}");

        for (int run = 1; run <= 2; run++) {
            long[] times = {etl.after(600), 0, 0, 0};
            for (int step = 1; step <= 3; step++) {
                times[step] = etl.after(60);
                List<ResourceMetrics> parts = new ArrayList<>();
                for (int process = 0; process < 2; process++) {
                    List<Metric.Builder> metrics = export(times, step, isDelta, 2 * run + process);
                    // The first chunk of an export carries the process's start time.
                    for (int from = 0, to; from < metrics.size(); from = to) {
                        to = from + 1 + random.nextInt(metrics.size() - from);
                        parts.addAll(TestExports.request(TestExports.resource(
                                        resource.formatted(2 * run + process),
                                        metrics.subList(from, to).toArray(Metric.Builder[]::new)))
                                .getResourceMetricsList());
                    }
                }
                sendMergedAndRepeated(parts, random);
            }

            assertThat(values("rows_total")).containsExactly(6.0 * run, 4.0 * run, 2.0 * run);
            assertThat(values("size")).hasSize(6).containsOnly(2.0 * run, 2.0 * run + 1);
            assertThat(values("pool")).containsExactly(6.0);
        }
    }

    /**
     * Builds the metrics of one export like the Python SDK: each series has a separate start time, and a gauge is sent
     * only after it was set.
     */
    private static List<Metric.Builder> export(long[] times, int step, boolean isDelta, int process) {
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

    private void sendMergedAndRepeated(List<ResourceMetrics> parts, Random random) {
        for (int from = 0, to; from < parts.size(); from = to) {
            to = from + 1 + random.nextInt(parts.size() - from);
            var request = ExportMetricsServiceRequest.newBuilder()
                    .addAllResourceMetrics(parts.subList(from, to))
                    .build();
            do {
                assertThat(etl.node.export(request).refusals()).isEmpty();
            } while (random.nextInt(3) == 0);
        }
    }

    private List<Double> values(String name) {
        List<Double> values = new ArrayList<>();
        MetricCursor series = etl.node
                .latest()
                .family(GroupingKey.ofJob("etl"), name)
                .orElseThrow()
                .family()
                .cursor();
        while (series.nextMetric()) {
            var value = CumulativeToDelta.decode(series.value());
            values.add(value.getCounter().getValue() + value.getGauge().getValue());
        }
        return values;
    }
}
