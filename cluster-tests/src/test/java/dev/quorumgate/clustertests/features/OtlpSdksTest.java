package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.proxy.ResponseDropper;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: many short-lived processes with OpenTelemetry SDKs give Prometheus one correct series for each counter and
 * histogram.
 *
 * <p>Method: the processes export through the shipped HAProxy configuration, while responses are dropped and the leader
 * is killed. The programs are in {@code src/test/clients}.
 */
@ClusterTest
@Tag("long")
class OtlpSdksTest {
    private static final Path HAPROXY = Path.of("/usr/sbin/haproxy");
    private static final String FEATURES = "--enable-feature=created-timestamp-zero-ingestion,native-histograms";
    private static final int FLUSHES = 3;

    /** Selects all counters of the test programs, excluding the Java SDK's internal metrics. */
    private static final String TOTALS_SELECTOR = "{job='etl',__name__=~'rows_total|step_duration_milliseconds_.*'}";

    private record Sender(String language, String protocol, String temporality) {}

    private static final List<Sender> KINDS = List.of(
            new Sender("node", "http/json", "delta"),
            new Sender("python", "grpc", "cumulative"),
            new Sender("java", "grpc", "delta"),
            new Sender("node", "http/protobuf", "cumulative"),
            new Sender("python", "http/protobuf", "delta"),
            new Sender("java", "http/protobuf", "cumulative"),
            new Sender("node", "grpc", "cumulative"),
            new Sender("python", "grpc", "delta"),
            new Sender("java", "grpc", "cumulative"),
            new Sender("node", "grpc", "delta"),
            new Sender("python", "http/protobuf", "cumulative"),
            new Sender("java", "http/protobuf", "delta"),
            new Sender("node", "http/protobuf", "delta"),
            new Sender("node", "http/json", "cumulative"));

    @Test
    void exportsOfFewProcessesAreCountedOnceDespiteRetries(TestRun run) throws Exception {
        assertExportsCountedOnce(run, 6, 5);
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void exportsOf300ProcessesAreCountedOnceDespiteRetries(TestRun run) throws Exception {
        assertExportsCountedOnce(run, 300, 15);
    }

    private static void assertExportsCountedOnce(TestRun run, int processes, int responsesPerLoss) throws Exception {
        assumeTrue(Files.isExecutable(HAPROXY), "skipped: the program 'haproxy' is missing");
        Map<String, List<String>> commands = new HashMap<>();
        for (String language : List.of("java", "node", "python")) {
            commands.put(language, ClientTools.otlpExporterCommand(language));
        }
        List<Integer> grpcPorts = List.of(FreePorts.allocate(), FreePorts.allocate(), FreePorts.allocate());
        TestCluster.Builder builder = run.cluster();
        for (int i = 0; i < grpcPorts.size(); i++) {
            builder.nodeFlags("n" + (i + 1), "--otlp.grpc-listen-address=127.0.0.1:" + grpcPorts.get(i));
        }
        TestCluster cluster = builder.start();
        ResponseDropper dropper = new ResponseDropper(responsesPerLoss);
        run.addCleanup(dropper::close);
        String balancer = startHaProxy(run, cluster, grpcPorts, dropper);
        Prometheus prometheus = Prometheus.start(run, balancer, "pushed", FEATURES);

        ExecutorService executor = Executors.newFixedThreadPool(3);
        run.addCleanup(executor::shutdownNow);
        List<Future<Shell.Result>> results = IntStream.range(0, processes)
                .mapToObj(i -> KINDS.get(i % KINDS.size()))
                .map(kind -> executor.submit(
                        () -> export(Objects.requireNonNull(commands.get(kind.language)), kind, balancer)))
                .toList();
        results.get(processes / 3 - 1).get();
        ClusterNode leader = cluster.leader();
        leader.process().kill();
        if (processes > KINDS.size()) {
            results.get(2 * processes / 3).get();
            leader.start();
        }
        for (Future<Shell.Result> result : results) {
            assertThat(result.get().succeeded()).as(result.get().output()).isTrue();
        }

        assertThat(dropper.droppedCount()).isGreaterThanOrEqualTo(FLUSHES * processes / responsesPerLoss);
        Await.untilAsserted("Prometheus has the totals", () -> assertTotals(prometheus, processes));
        List<Prometheus.Series> history = prometheus.queryHistory(TOTALS_SELECTOR);
        assertThat(history)
                .hasSize(2 + 16 + 2)
                .allSatisfy(series -> assertThat(series.samples())
                        .extracting(Prometheus.Sample::value)
                        .startsWith(0.0)
                        .isSorted());
        assertThat(prometheus.query("push_time_seconds")).hasSize(1);
    }

    /**
     * Asserts the totals, given that each process observes the durations 7, 14 and 21, and the sizes 10, 100 and 1000.
     */
    private static void assertTotals(Prometheus prometheus, int processes) {
        Map<String, Integer> perProcess = new TreeMap<>(Map.of(
                "rows_total{table='orders'}", 6,
                "rows_total{table='users'}", 3,
                "step_duration_milliseconds_sum", 42,
                "histogram_count(row_size_bytes)", 3,
                "histogram_sum(row_size_bytes)", 1110));
        for (int size : List.of(10, 100, 1000)) {
            perProcess.put(
                    "round(histogram_count(row_size_bytes) * histogram_fraction(%s, %s, row_size_bytes))"
                            .formatted(size * 0.9, size * 1.1),
                    1);
        }
        perProcess.forEach((expression, value) -> assertThat(prometheus.query(expression))
                .as(expression)
                .extracting(series -> series.samples().get(0).value())
                .containsExactly((double) value * processes));
        for (Prometheus.Series bucket : prometheus.query("step_duration_milliseconds_bucket")) {
            double bound =
                    Exposition.parseValue(Objects.requireNonNull(bucket.labels().get("le")));
            assertThat(bucket.samples().get(0).value())
                    .isEqualTo((double) processes
                            * IntStream.of(7, 14, 21)
                                    .filter(value -> value <= bound)
                                    .count());
        }
        assertThat(prometheus.queryValue("queue_fill_ratio")).isEqualTo(0.5);
    }

    @ParameterizedTest(name = "with optional features: {0}")
    @ValueSource(booleans = {false, true})
    void documentedPrometheusAgentRemoteWritesTotals(boolean hasFeatures, TestRun run) throws Exception {
        String node = run.cluster().nodes(1).start().leader().gateway().url().replace("http://", "");
        String address = "127.0.0.1:" + FreePorts.allocate();
        Prometheus backend = Prometheus.start(
                run,
                "backend",
                List.of(),
                Files.writeString(run.directory("backend").resolve("empty.yml"), ""),
                address,
                List.of("--web.enable-remote-write-receiver", FEATURES));
        String recipe = Files.readString(Build.root().resolve("docs/reference/prometheus.md"))
                .split("# Remote write\n", 2)[1];
        Path configuration = Files.writeString(
                run.directory("agent").resolve("agent.yml"),
                recipe.split("```(yaml)?\n", 3)[1]
                        .replace("15s", "1s")
                        .replace("gateway:9091", node)
                        .replace("https://metrics.example.org/api/v1/push", "http://" + address + "/api/v1/write"));
        assertThat(recipe).contains("prometheus --agent --config.file=agent.yml\n");
        run.newProcess(
                        "agent",
                        List.of(
                                ClientTools.fetchProgram("prometheus").toString(),
                                "--agent",
                                "--config.file=" + configuration,
                                hasFeatures ? FEATURES : "--enable-feature=",
                                "--web.listen-address=127.0.0.1:" + FreePorts.allocate(),
                                "--storage.agent.path=" + run.directory("agent").resolve("data")))
                .start();
        Await.until("the agent sends samples", () -> !backend.query("up").isEmpty());

        export(ClientTools.otlpExporterCommand("node"), KINDS.get(0), node);

        if (!hasFeatures) {
            Await.until(
                    "the backend has the totals",
                    () -> backend.query("rows_total == 6 or row_size_bytes_sum == 1110")
                                    .size()
                            == 2);
            return;
        }
        Await.untilAsserted("the backend has the totals", () -> assertTotals(backend, 1));
        assertThat(backend.queryHistory(TOTALS_SELECTOR))
                .allSatisfy(
                        series -> assertThat(series.samples().get(0).value()).isZero());
        assertThat(backend.queryValue("increase(rows_total{table='orders'}[5m])"))
                .isGreaterThanOrEqualTo(6);
    }

    /**
     * Runs one exporting process. Raises the export timeout, because all processes share a busy machine. The Python SDK
     * reads the timeout as seconds.
     */
    private static Shell.Result export(List<String> command, Sender kind, String address)
            throws IOException, InterruptedException {
        return Shell.run(
                Stream.concat(command.stream(), Stream.of(Integer.toString(FLUSHES)))
                        .toList(),
                Map.of(
                        "OTEL_SERVICE_NAME",
                        "etl",
                        "OTEL_EXPORTER_OTLP_ENDPOINT",
                        "http://" + address,
                        "OTEL_EXPORTER_OTLP_PROTOCOL",
                        kind.protocol,
                        "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE",
                        kind.temporality,
                        "OTEL_EXPORTER_OTLP_TIMEOUT",
                        kind.language.equals("python") ? "30" : "30000"),
                "");
    }

    private static String startHaProxy(
            TestRun run, TestCluster cluster, List<Integer> grpcPorts, ResponseDropper dropper) throws IOException {
        String address = "127.0.0.1:" + FreePorts.allocate();
        List<String> command = new ArrayList<>(
                List.of("env", "BALANCER=" + address, "BALANCER_METRICS=127.0.0.1:" + FreePorts.allocate()));
        for (int i = 1; i <= grpcPorts.size(); i++) {
            command.add("QUORUMGATE_" + i + "="
                    + dropper.proxyHttp(cluster.node("n" + i).address().httpPort()));
            command.add("QUORUMGATE_GRPC_" + i + "=" + dropper.proxyGrpc(grpcPorts.get(i - 1)));
        }
        command.addAll(List.of(
                HAPROXY.toString(),
                "-db",
                "-f",
                Build.root().resolve("docker/haproxy.cfg").toString()));
        run.newProcess("haproxy", command).start();
        Await.until("HAProxy passes requests on", new Gateway(URI.create("http://" + address))::isReady);
        return address;
    }
}
