package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Browser;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.proxy.EmptySite;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: real OTLP senders, despite their quirks, produce correct totals or a warning, and never cause a job to be
 * reported as failing.
 */
@ClusterTest
@Tag("long")
class OtlpSendersTest {
    /** More processes than fit into 1 MiB of sender memory. */
    private static final int PROCESSES = 2_000;

    @Test
    void aggregatesEveryRunOfMicrometerAndJavaAgent(TestRun run) throws Exception {
        Gateway node = run.cluster().nodes(1).start().leader().gateway();
        for (String temporality : List.of("cumulative", "delta")) {
            for (String kind : List.of("percentiles", "plain", "agent")) {
                String job = kind + "-" + temporality;
                for (int i = 0; i < 3; i++) {
                    export(node, ClientTools.micrometerCommand(kind), job, temporality, "service.instance.id=host1");
                }
                String sampleSuffix = "{instance=\"\",job=\"" + job + "\"} 3\n";
                assertThat(fetchWithCurl(node, "/metrics?collect[]=pushed"))
                        .contains(
                                "runs_total" + sampleSuffix,
                                "call_" + (kind.equals("agent") ? "" : "milli") + "seconds_count" + sampleSuffix);
            }
        }
        assertThat(fetchWithCurl(node, "/api/v2/jobs")).doesNotContain("\"failing\"");
    }

    @Test
    void forkedWorkersProduceCorrectTotalOrWarning(TestRun run) throws Exception {
        Gateway node = run.cluster().nodes(1).start().leader().gateway();

        List<String> withProcessDetector =
                new ArrayList<>(List.of("env", "OTEL_EXPERIMENTAL_RESOURCE_DETECTORS=process"));
        withProcessDetector.addAll(ClientTools.pythonWorkersCommand("otel-python-new", "workers.py"));

        export(node, ClientTools.pythonWorkersCommand("otel-python-new", "pool.py"), "before", "cumulative", "");
        export(node, withProcessDetector, "named", "cumulative", "");
        export(node, ClientTools.pythonWorkersCommand("otel-python-new", "workers.py"), "unnamed", "cumulative", "");
        export(node, ClientTools.pythonWorkersCommand("otel-python", "workers.py"), "deltas", "delta", "");
        export(node, ClientTools.pythonWorkersCommand("otel-python", "workers.py"), "old", "cumulative", "");

        assertThat(fetchWithCurl(node, "/metrics?collect[]=pushed"))
                .contains(
                        "job=\"before\"} 4000\n",
                        "job=\"named\"} 110\n",
                        "job=\"deltas\"} 110\n",
                        "job=\"unnamed\"} 1110\n");
        assertThat(fetchWithCurl(node, "/api/v2/jobs?job=unnamed"))
                .contains("a value that this one has inherited counts again");
        assertThat(fetchWithCurl(node, "/api/v2/jobs?job=old"))
                .contains("as after a fork")
                .doesNotContain("\"failing\"");
        assertThat(fetchWithCurl(node, "/")).contains("as after a fork");
    }

    @Test
    void acceptsExportFromDefaultBrowserExporter(TestRun run) throws Exception {
        Gateway node = run.cluster()
                .nodes(1)
                .flags("--web.cors.origin=http://127.*")
                .start()
                .leader()
                .gateway();
        Browser browser = Browser.open(run);
        browser.navigateTo(EmptySite.start(run));

        browser.runScript(
                Files.readString(ClientTools.fetchLibrary("otel-browser").resolve("sdk.js")) + """
    const exporter = new otel.OTLPMetricExporter({url: arguments[0]});
    const provider = new otel.MeterProvider({readers: [new otel.PeriodicExportingMetricReader({exporter})]});
    provider.getMeter('shop').createCounter('clicks').add(7);
    return provider.forceFlush();
    """,
                node.url() + "/v1/metrics");

        Await.untilAsserted(
                "the export counts",
                () -> assertThat(fetchWithCurl(node, "/metrics")).containsPattern("clicks_total.* 7\n"));
    }

    /** Each run records the value 3 in a histogram, once by OTLP export and once by push. */
    @Test
    void histogramIncreaseIsCorrectWhenBucketBoundsAlternate(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        cluster.cli().applyRules("rules: [{match: '{job=\"pushed\"}', aggregate: true}]");
        Gateway node = cluster.leader().gateway();
        Prometheus prometheus = Prometheus.start(
                run,
                node.url().replace("http://", ""),
                "pushed",
                "--enable-feature=created-timestamp-zero-ingestion,native-histograms");
        prometheus.awaitAllTargetsUp();

        List<Integer> bounds = List.of(5, 5, 4, 5, 4, 4, 4, 5, 4, 5, 5);
        for (int bound : bounds) {
            pushAndExportHistogram(node, bound);
            prometheus.awaitScrapes(2);
            assertThat(prometheus.queryValue("max(histogram_quantile(0.99, rate(step_bucket[5m])))"))
                    .isLessThanOrEqualTo(5);
        }

        assertThat(prometheus.queryValue("sum(resets(step_bucket[5m]))")).isZero();
        for (String series : List.of("step_count", "step_bucket{le=~'5.*'}")) {
            // Prometheus extrapolates from the last scrape to the query time.
            assertThat(prometheus.query("increase(" + series + "[5m])"))
                    .hasSize(2)
                    .allSatisfy(
                            each -> assertThat(each.samples().get(0).value()).isBetween(11.0, 11.9));
        }
    }

    @Test
    void liveProcessesBeyondTheReservedMemoryLoseNoIncrement(TestRun run) throws Exception {
        Gateway node = run.cluster()
                .flags("--otlp.sender-memory=1MiB")
                .startSingle("n1")
                .gateway();

        assertThat(exportTwiceAndReadTotal(node, "cumulative")).isEqualTo(2L * PROCESSES);
        assertThat(exportTwiceAndReadTotal(node, "delta")).isEqualTo(2L * PROCESSES);
    }

    /** Simulates processes that each increment and export ten counters twice. Returns the total of one counter. */
    private static long exportTwiceAndReadTotal(Gateway node, String temporality) throws Exception {
        boolean isDelta = temporality.equals("delta");
        long start = System.currentTimeMillis();
        for (int round = 1; round <= 2; round++) {
            String sum = """
    {"aggregationTemporality": %d, "isMonotonic": true, "dataPoints": [{"startTimeUnixNano": "%d000000", "timeUnixNano": "%d000001", "asInt": %d}]}
    """.formatted(isDelta ? 1 : 2, start, System.currentTimeMillis(), isDelta ? 1 : round);
            String metrics = IntStream.range(0, 10)
                    .mapToObj(i -> "{\"name\": \"c" + i + "\", \"sum\": " + sum + "}")
                    .collect(Collectors.joining(","));
            for (int first = 0; first < PROCESSES; first += 100) {
                String body = IntStream.range(first, first + 100)
                        .mapToObj(process -> """
    {"resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "%s"}},
      {"key": "service.instance.id", "value": {"stringValue": "p%d"}}]}, "scopeMetrics": [{"metrics": [%s]}]}
    """.formatted(temporality, process, metrics))
                        .collect(Collectors.joining(",", "{\"resourceMetrics\": [", "]}"));
                assertThat(node.post("/v1/metrics", "application/json", body).status())
                        .isEqualTo(200);
            }
        }
        String series = "c0_total{instance=\"\",job=\"" + temporality + "\"} ";
        return fetchWithCurl(node, "/metrics")
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToLong(line -> Long.parseLong(line.substring(series.length())))
                .findFirst()
                .orElseThrow();
    }

    private static void pushAndExportHistogram(Gateway node, int bound) throws Exception {
        assertThat(node.push(
                                "/job/pushed",
                                "# TYPE step histogram\nstep_bucket{le=\"%d\"} 1\nstep_bucket{le=\"100\"} 1\nstep_count 1\nstep_sum 3\n"
                                        .formatted(bound))
                        .status())
                .isEqualTo(200);
        Shell.runChecked(List.of(
                "curl", "-fsS", node.url() + "/v1/metrics", "-H", "Content-Type: application/json", "-d", """
    {"resourceMetrics": [{"scopeMetrics": [{"metrics": [{"name": "step", "histogram": {"aggregationTemporality": 1, "dataPoints":
      [{"timeUnixNano": "%d000001", "count": 1, "sum": 3, "explicitBounds": [%d, 100], "bucketCounts": [1, 0, 0]}]}}]}]}]}
    """.formatted(
                                System.currentTimeMillis(), bound)));
    }

    private static void export(Gateway node, List<String> command, String job, String temporality, String attributes)
            throws Exception {
        Shell.Result result = Shell.run(
                command,
                Map.of(
                        "OTEL_SERVICE_NAME",
                        job,
                        "OTEL_EXPORTER_OTLP_ENDPOINT",
                        node.url(),
                        "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE",
                        temporality,
                        "OTEL_RESOURCE_ATTRIBUTES",
                        attributes,
                        "OTEL_LOGS_EXPORTER",
                        "none"),
                "");
        assertThat(result.succeeded()).as(result.output()).isTrue();
    }

    private static String fetchWithCurl(Gateway node, String path) throws Exception {
        return Shell.runChecked(List.of("curl", "-sfg", node.url() + path));
    }
}
