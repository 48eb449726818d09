package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientSettings;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

/**
 * Goal: the manual's recipes for pushing, aggregation, OTLP and scraping give the documented results, and do not break
 * each other.
 *
 * <p>Method: reads the recipes from the manual, and applies them in sequence to one node with TLS, basic auth and
 * access rules. Each recipe gets the node's address, and credentials as the manual describes. After each step, the
 * first senders run again, and Prometheus must have every value and type expected so far.
 */
@ClusterTest
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES) // the first run compiles two Go programs
@SuppressWarnings("NullAway.Init") // JUnit calls startGateway first
class CombinedRecipesTest {
    private static final String PUSHING = "pushing.md";
    private static final String AGGREGATION = "aggregation.md";
    private static final String OTLP = "opentelemetry.md";
    private static final String OTLP_REFERENCE = "reference/otlp.md";
    private static final String TOTALS = "reference/aggregation.md";
    private static final String PROMETHEUS = "reference/prometheus.md";
    private static final String MONITORING = "operating/monitoring.md";
    private static final String AUTHENTICATION = "Authentication and TLS";
    private static final String SDK = "Configure the SDK";
    private static final String HASH_OF_SECRET = "$2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2";

    /** The expected result of each PromQL expression. */
    private final Map<String, Integer> expectedValues = new LinkedHashMap<>();

    private final Map<String, String> expectedTypes = new LinkedHashMap<>();
    private final Map<String, String> environment = new HashMap<>();
    private final NodeAddress address = NodeAddress.onLoopback();
    private final String url = "https://" + address.http();
    private TestRun run;
    private Path directory;
    private Path ca;
    private Cli cli;
    private Prometheus prometheus;

    @BeforeEach
    void startGateway(TestRun testRun) throws Exception {
        run = testRun;
        directory = run.directory("files");
        ca = Certificates.create(directory, "node").ca();
        Path web = writeWithNodeAddress("web.yml", """
                tls_server_config: {cert_file: node.crt, key_file: node.key}
                basic_auth_users: {batch: %1$s, prometheus: %1$s, admin: %1$s}
                """.formatted(HASH_OF_SECRET));
        run.newNode(
                        "n1",
                        List.of(
                                "--web.listen-address=" + address.http(),
                                "--cluster.listen-address=" + address.raft(),
                                "--admin.listen-address=" + address.admin(),
                                "--storage.path=" + run.directory("data"),
                                "--web.config.file=" + web))
                .start();
        cli = Cli.of(run, List.of(address.admin()));
        cli.runChecked("health", "--wait=60s");
        cli.applyRules(findInManual("clustering.md", "Start a cluster", "echo '(access: .*)'") + "\n");
        environment.putAll(
                ClientSettings.withTlsAndAuth(url, ca, "batch:secret").environment());
    }

    @Test
    void documentedRecipesWorkInCombination() throws Throwable {
        prometheus = startPrometheus("prometheus", "", List.of());
        addRule(AGGREGATION, "Aggregation");
        List<Executable> steps = List.of(
                this::pushWithEachClient,
                this::exportWithEachSdk,
                this::movePartition,
                this::pushOtherTypes,
                this::limitCardinality,
                this::migrateFromOtherGateways,
                this::promoteResourceAttribute,
                this::exportChangedBucketsFromGo,
                this::exportThroughCollector,
                this::enableOptionalFeatures,
                this::checkDashboardPanels,
                this::awaitMovedPartition);
        for (Executable step : steps) {
            step.execute();
            checkAllRecipes();
        }
        assertThat(prometheus.queryValue("min(min_over_time(up[1h]))")).isOne();
        assertThat(prometheus.unhealthyRules()).isEmpty();
    }

    private void checkAllRecipes() throws Exception {
        runShell(Guide.readCodeBlock(PUSHING, "Shell", "sh"));
        runShell(findInManual(AGGREGATION, "Aggregation", "    (echo .*)"));
        expectedValues.merge("calls_total{job='functions'}", 1, Integer::sum);
        awaitValues(prometheus, expectedValues);
        for (Map.Entry<String, String> type : expectedTypes.entrySet()) {
            assertThat(prometheus.typeOf(type.getKey())).as(type.getKey()).isEqualTo(type.getValue());
        }
        assertThat(runShell("curl -so /dev/null -w '%{http_code}' " + url + "/metrics"))
                .as("batch may not scrape")
                .isEqualTo("403");
    }

    private void pushWithEachClient() throws Exception {
        Map<String, String> programs = Map.of(
                "push.py",
                "from functools import partial\nfrom prometheus_client.exposition import basic_auth_handler\n"
                        + Guide.readCodeBlock(PUSHING, "Python", "python")
                                .replace("timeout=10", "timeout=10, " + credentialsSnippet("Python")),
                "push.go",
                Guide.readCodeBlock(PUSHING, "Go", "go").replace(".Push()", credentialsSnippet("Go") + ".Push()"),
                "Push.java",
                "import io.prometheus.metrics.exporter.pushgateway.Scheme;\n"
                        + Guide.readCodeBlock(PUSHING, "Java", "java")
                                .replace(
                                        ".build()",
                                        credentialsSnippet("Java")
                                                + findInManual(PUSHING, AUTHENTICATION, "`(\\.scheme.*?)`")
                                                + ".build()"),
                "push.js",
                Guide.readCodeBlock(PUSHING, "Node.js", "js")
                        .replace("timeout:", credentialsSnippet("Node.js") + ", timeout:"));
        for (Map.Entry<String, String> program : programs.entrySet()) {
            runSender(program.getKey(), program.getValue().replace("db-1", program.getKey()));
            expectedValues.put("etl_rows{job='etl',instance='" + program.getKey() + "'}", 42);
        }
        expectedValues.put("etl_rows{job='etl',instance='db-1'}", 42);
        expectedTypes.put("etl_rows", "gauge");
    }

    private void exportWithEachSdk() throws Exception {
        environment.putAll(Map.of(
                "OTEL_SERVICE_NAME",
                "etl",
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                url,
                "OTEL_EXPORTER_OTLP_HEADERS",
                runShell(findInManual(OTLP, SDK, "    (export .*)") + "; printf %s \"$OTEL_EXPORTER_OTLP_HEADERS\"")));
        Pattern.compile("`(OTEL_\\w+)=(.*?)`")
                .matcher(Guide.readTextAfter(OTLP, SDK).split("\n## ", 2)[0])
                .results()
                .forEach(setting ->
                        environment.put(setting.group(1), setting.group(2).replace("ca.crt", ca.toString())));
        runSender("Export.java", """
                import io.opentelemetry.sdk.*;
                import io.opentelemetry.sdk.autoconfigure.*;
                import java.util.concurrent.*;
                class Export { public static void main(String[] arguments) { %s } }
                """.formatted(Guide.readCodeBlock(OTLP, SDK, "java")));
        runSender("export.py", Guide.readCodeBlock(OTLP, SDK, "python"));
        runSender("export.js", Guide.readCodeBlock(OTLP, SDK, "js"));
        assertThat(runShell(curlExportCommand())).isEqualToIgnoringWhitespace("{}");
        expectedValues.put("rows_total{job='etl'}", 4 * 42);
        expectedTypes.put("rows_total", "counter");
    }

    /**
     * Simulates a partition that moves between two Micrometer consumers. Both keep running, but the first stops
     * reporting the partition.
     */
    private void movePartition() throws Exception {
        addRule(OTLP_REFERENCE, "Gauges");
        startConsumer("900", "3");
        startConsumer("5", "100000");
        awaitValues(prometheus, Map.of("lag{job='consumer'}", 905));
        expectedValues.put("peak_bytes{job='consumer'}", 900);
    }

    private void startConsumer(String lag, String exports) throws Exception {
        List<String> command = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(
                "OTEL_SERVICE_NAME=consumer", "OTEL_RESOURCE_ATTRIBUTES=service.instance.id=" + UUID.randomUUID()));
        command.addAll(ClientTools.frameworkCommand("micrometer", "Consumer", lag, exports));
        run.newProcess("consumer-" + lag, command).start();
    }

    private void awaitMovedPartition() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(7))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(prometheus.queryValue("lag{job='consumer'}")).isEqualTo(5));
    }

    private void pushOtherTypes() throws Exception {
        Shell.Result java = ClientTools.runJavaClient(
                "exporter", "Exporter", new ClientSettings(url, environment), "PROMETHEUS_PROTOBUF", "push");
        assertThat(java.exitCode()).as(java.output()).isZero();
        push("legacy", "# TYPE retries counter\nretries 3");
        expectedValues.putAll(
                Map.of("java_size_bytes_bucket{le='100.0'}", 1, "java_native_bytes_count", 3, "retries", 3));
        expectedTypes.putAll(
                Map.of("java_size_bytes", "histogram", "java_duration_seconds", "summary", "retries", "counter"));
    }

    private void limitCardinality() throws Exception {
        addRule(AGGREGATION, "Limit cardinality");
        push("pages/instance/a", "views_total{session_id=\"1\"} 1");
        push("pages/instance/b", "views_total{session_id=\"2\"} 2");
        expectedValues.put("views_total{job='pages'}", 3);
    }

    private void migrateFromOtherGateways() throws Exception {
        addRule(TOTALS, "prom-aggregation-gateway");
        addRule(TOTALS, "Gravel Gateway");
        for (int i = 0; i < 2; i++) {
            push("web", "clicks 2");
            push("queue", "queued_items 2\nworkers 2");
            push("queue/kind/info", "starts_total 2");
        }
        expectedValues.putAll(Map.of("clicks", 4, "queued_items", 4, "workers", 2, "starts_total", 2));
    }

    private void promoteResourceAttribute() throws Exception {
        addRule(OTLP_REFERENCE, "Groups");
        for (String session : List.of("a", "b")) {
            runSender(
                    "export.py",
                    Guide.readCodeBlock(OTLP, SDK, "python")
                            .replace("add(42)", "add(42, {'session.id': '" + session + "'})"),
                    Map.of(
                            "OTEL_SERVICE_NAME",
                            "shop",
                            "OTEL_RESOURCE_ATTRIBUTES",
                            "deployment.environment.name=test"));
        }
        expectedValues.put("rows_total{job='shop',deployment_environment_name='test'}", 84);
    }

    private void exportChangedBucketsFromGo() throws Exception {
        for (int bound : List.of(5, 10)) {
            runShell("OTEL_SERVICE_NAME=go " + ClientTools.fetchProgram("otelgo") + " -bound " + bound);
        }
        assertThat(runShell("curl -fsS -u admin:secret '" + url + "/job?name=go'"))
                .contains("the total has buckets");
        expectedValues.put("step_count{job='go'}", 2);
        expectedTypes.put("step", "histogram");
    }

    private void exportThroughCollector() throws Exception {
        String collector = "127.0.0.1:" + FreePorts.allocate();
        Path configuration = writeWithNodeAddress(
                "collector.yml",
                Guide.readCodeBlock(OTLP_REFERENCE, "Behind a Collector", "yaml")
                        .replaceAll("(?m)^( +)# ", "$1")
                        .replace("ca.crt", ca.toString())
                        .replace("localhost:4317", "127.0.0.1:" + FreePorts.allocate())
                        .replace("localhost:4318", collector));
        run.newProcess(
                        "collector",
                        List.of(ClientTools.fetchProgram("otelcol").toString(), "--config=" + configuration))
                .start();
        Await.until(
                "the Collector listens",
                () -> Shell.run(List.of("curl", collector)).succeeded());
        runShell(curlExportCommand().replace("localhost:9091", collector));
        expectedValues.merge("rows_total{job='etl'}", 42, Integer::sum);
    }

    /** Enables created timestamps and native histograms, with the settings for Prometheus versions before 3.8. */
    private void enableOptionalFeatures() throws Exception {
        String section = "Optional Prometheus features";
        String classic = findInManual(PROMETHEUS, section, "`(always_scrape.*?)`");
        Prometheus withZeros = startPrometheus(
                "zeros", classic, List.of(findInManual(PROMETHEUS, section, "`(--enable-feature=created.*?)`")));
        Prometheus withNative = startPrometheus(
                "native", classic, List.of(findInManual(PROMETHEUS, section, "`(--enable-feature=native.*?)`")));
        push("functions", "# TYPE errors_total counter\nerrors_total 1");
        String bucket = "java_size_bytes_bucket{le='100.0'}";
        awaitValues(withZeros, Map.of(bucket, 1, "increase(errors_total[5m]) >= bool 1", 1));
        awaitValues(withNative, Map.of(bucket, 1, "histogram_count(java_native_bytes)", 3));
    }

    /** Checks that the dashboard panels have data with Grafana's default rate interval of one minute. */
    private void checkDashboardPanels() throws Exception {
        Dashboard dashboard = Dashboard.load();
        assertThat(dashboard.withRateInterval("1m").findEmptyPanels(prometheus))
                .isEqualTo(dashboard.withRateInterval("1h").findEmptyPanels(prometheus))
                .hasSizeLessThan(dashboard.queries().size() / 4);
    }

    private Prometheus startPrometheus(String name, String setting, List<String> flags) throws Exception {
        String configuration = Guide.readCodeBlock(MONITORING, "Scrape jobs", "yaml")
                .replaceAll("\\w+-ca\\.crt", ca.toString())
                .replace(
                        "alerts.yml",
                        Build.root().resolve("docker/monitoring/alerts.yml").toString())
                .replace(
                        "/etc/prometheus/quorumgate.password",
                        writeWithNodeAddress("password", "secret").toString())
                .replace("static_configs:", String.join("\n    ", setting, "static_configs:"));
        return Prometheus.start(
                run,
                name,
                List.of(),
                writeWithNodeAddress(name + ".yml", configuration),
                "127.0.0.1:" + FreePorts.allocate(),
                flags);
    }

    private static void awaitValues(Prometheus server, Map<String, Integer> expected) {
        Await.untilAsserted(
                "Prometheus has the values",
                () -> expected.forEach((query, value) -> assertThat(server.query(query))
                        .as(query)
                        .extracting(series -> series.samples().get(0).value())
                        .containsExactly((double) value)));
    }

    /**
     * Runs the manual's rule-editing command in a terminal, with an editor that appends the example under the heading.
     */
    private void addRule(String page, String heading) throws Exception {
        String example = Guide.readCodeBlock(page, heading, "yaml");
        boolean hasList = cli.runChecked("rules", "get").out().contains("rules:");
        Path entries = writeWithNodeAddress("entries.yml", hasList ? example.replace("rules:\n", "") : example);
        Cli.Result result = cli.withEnv("EDITOR", "cat " + entries + " >>")
                .runInTerminal(findInManual(AGGREGATION, "Aggregation", "    (quorumgate .*)"), "y\n");
        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out()).doesNotContain("never applies");
    }

    private void push(String path, String body) throws Exception {
        runShell("echo '" + body + "' | curl -fsS --data-binary @- " + url + "/metrics/job/" + path);
    }

    private String runShell(String script) throws Exception {
        return runSender("recipe.sh", script.replace("curl ", "curl " + credentialsSnippet("curl") + " "));
    }

    private String runSender(String file, String source) throws Exception {
        return runSender(file, source, Map.of());
    }

    /** Runs a sender, which must succeed. The recipes only log a failed push, so this also checks the output. */
    private String runSender(String file, String source, Map<String, String> overrides) throws Exception {
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(overrides);
        Shell.Result result = ClientTools.runSource(writeWithNodeAddress(file, source), variables);
        assertThat(result.exitCode()).as("%s: %s", source, result.output()).isZero();
        assertThat(result.output()).doesNotContain("cannot push", "curl:");
        return result.output();
    }

    /** Writes a file, replacing the manual's example addresses with the node's address. */
    private Path writeWithNodeAddress(String name, String text) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                text.replaceAll("http://\\w+:9091", url).replaceAll("\\w+:9091", address.http()));
    }

    private static String credentialsSnippet(String client) throws IOException {
        return findInManual(PUSHING, AUTHENTICATION, "\\| " + client + " \\| `(.*?)`");
    }

    private static String curlExportCommand() throws IOException {
        return findInManual(OTLP_REFERENCE, "Endpoints", "(?s)    (curl .*?)\n\n");
    }

    /** Returns capture group 1 of the first match after a heading in a manual page. */
    private static String findInManual(String page, String heading, String pattern) throws IOException {
        Matcher match = Pattern.compile(pattern).matcher(Guide.readTextAfter(page, heading));
        assertThat(match.find()).as("%s in %s", pattern, page).isTrue();
        return match.group(1);
    }
}
