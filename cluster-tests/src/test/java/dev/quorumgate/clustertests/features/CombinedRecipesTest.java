package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.FreePorts;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.harness.programs.ClientAccess;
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
    private static final String MONITORING = "operating/monitoring.md";
    private static final String AUTHENTICATION = "Authentication and TLS";
    private static final String SDK = "Configure the SDK";
    private static final String HASH_OF_SECRET = "$2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2";

    /** The expected result of each PromQL expression. */
    private final Map<String, Integer> values = new LinkedHashMap<>();

    private final Map<String, String> types = new LinkedHashMap<>();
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
        ca = Certificates.make(directory, "node").ca();
        Path web = write("web.yml", """
                tls_server_config: {cert_file: node.crt, key_file: node.key}
                basic_auth_users: {batch: %1$s, prometheus: %1$s, admin: %1$s}
                """.formatted(HASH_OF_SECRET));
        run.node(
                        "n1",
                        List.of(
                                "--web.listen-address=" + address.http(),
                                "--cluster.listen-address=" + address.raft(),
                                "--admin.listen-address=" + address.admin(),
                                "--storage.path=" + run.directory("data"),
                                "--web.config.file=" + web))
                .start();
        cli = Cli.of(run, List.of(address.admin()));
        cli.require("health", "--wait=60s");
        cli.applyRules(find("clustering.md", "Start a cluster", "echo '(access: .*)'") + "\n");
        environment.putAll(ClientAccess.secured(url, ca, "batch:secret").environment());
    }

    @Test
    void eachRecipeWorksAndKeepsTheEarlierOnesWorking() throws Throwable {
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
                this::exportWithAWarningFromGo,
                this::exportThroughCollector,
                this::enableOptionalFeatures,
                this::openDashboard,
                this::awaitMovedPartition);
        for (Executable step : steps) {
            step.execute();
            checkAllRecipes();
        }
        assertThat(prometheus.value("min(min_over_time(up[1h]))")).isOne();
        assertThat(prometheus.unhealthyRules()).isEmpty();
    }

    private void checkAllRecipes() throws Exception {
        shell(Guide.block(PUSHING, "Shell", "sh"));
        shell(find(AGGREGATION, "Aggregation", "    (echo .*)"));
        values.merge("calls_total{job='functions'}", 1, Integer::sum);
        awaitValues(prometheus, values);
        for (Map.Entry<String, String> type : types.entrySet()) {
            assertThat(prometheus.typeOf(type.getKey())).as(type.getKey()).isEqualTo(type.getValue());
        }
        assertThat(shell("curl -so /dev/null -w '%{http_code}' " + url + "/metrics"))
                .as("batch may not scrape")
                .isEqualTo("403");
    }

    private void pushWithEachClient() throws Exception {
        Map<String, String> programs = Map.of(
                "push.py",
                "from functools import partial\nfrom prometheus_client.exposition import basic_auth_handler\n"
                        + Guide.block(PUSHING, "Python", "python")
                                .replace("timeout=10", "timeout=10, " + credentials("Python")),
                "push.go",
                Guide.block(PUSHING, "Go", "go").replace(".Push()", credentials("Go") + ".Push()"),
                "Push.java",
                "import io.prometheus.metrics.exporter.pushgateway.Scheme;\n"
                        + Guide.block(PUSHING, "Java", "java")
                                .replace(
                                        ".build()",
                                        credentials("Java") + find(PUSHING, AUTHENTICATION, "`(\\.scheme.*?)`")
                                                + ".build()"),
                "push.js",
                Guide.block(PUSHING, "Node.js", "js").replace("timeout:", credentials("Node.js") + ", timeout:"));
        for (Map.Entry<String, String> program : programs.entrySet()) {
            send(program.getKey(), program.getValue().replace("db-1", program.getKey()));
            values.put("etl_rows{job='etl',instance='" + program.getKey() + "'}", 42);
        }
        values.put("etl_rows{job='etl',instance='db-1'}", 42);
        types.put("etl_rows", "gauge");
    }

    private void exportWithEachSdk() throws Exception {
        environment.putAll(Map.of(
                "OTEL_SERVICE_NAME",
                "etl",
                "OTEL_EXPORTER_OTLP_ENDPOINT",
                url,
                "OTEL_EXPORTER_OTLP_HEADERS",
                shell(find(OTLP, SDK, "    (export .*)") + "; printf %s \"$OTEL_EXPORTER_OTLP_HEADERS\"")));
        Pattern.compile("`(OTEL_\\w+)=(.*?)`")
                .matcher(Guide.textAfter(OTLP, SDK).split("\n## ", 2)[0])
                .results()
                .forEach(setting ->
                        environment.put(setting.group(1), setting.group(2).replace("ca.crt", ca.toString())));
        send("Export.java", """
                import io.opentelemetry.sdk.*;
                import io.opentelemetry.sdk.autoconfigure.*;
                import java.util.concurrent.*;
                class Export { public static void main(String[] arguments) { %s } }
                """.formatted(Guide.block(OTLP, SDK, "java")));
        send("export.py", Guide.block(OTLP, SDK, "python"));
        send("export.js", Guide.block(OTLP, SDK, "js"));
        assertThat(shell(curlExport())).isEqualToIgnoringWhitespace("{}");
        values.put("rows_total{job='etl'}", 4 * 42);
        types.put("rows_total", "counter");
    }

    /**
     * Simulates a partition that moves between two Micrometer consumers. Both keep running, but the first stops
     * reporting the partition.
     */
    private void movePartition() throws Exception {
        addRule(OTLP, "Gauges");
        startConsumer("900", "3");
        startConsumer("5", "100000");
        awaitValues(prometheus, Map.of("lag{job='consumer'}", 905));
        values.put("peak_bytes{job='consumer'}", 900);
    }

    private void startConsumer(String lag, String exports) throws Exception {
        List<String> command = new ArrayList<>(List.of("env"));
        environment.forEach((name, value) -> command.add(name + "=" + value));
        command.addAll(List.of(
                "OTEL_SERVICE_NAME=consumer", "OTEL_RESOURCE_ATTRIBUTES=service.instance.id=" + UUID.randomUUID()));
        command.addAll(ClientTools.framework("micrometer", "Consumer", lag, exports));
        run.process("consumer-" + lag, command).start();
    }

    private void awaitMovedPartition() {
        Awaitility.await()
                .atMost(Duration.ofMinutes(7))
                .pollInterval(Duration.ofSeconds(1))
                .untilAsserted(() ->
                        assertThat(prometheus.value("lag{job='consumer'}")).isEqualTo(5));
    }

    private void pushOtherTypes() throws Exception {
        Shell.Result java = ClientTools.java(
                "exporter", "Exporter", new ClientAccess(url, environment), "PROMETHEUS_PROTOBUF", "push");
        assertThat(java.exitCode()).as(java.output()).isZero();
        push("legacy", "# TYPE retries counter\nretries 3");
        values.putAll(Map.of("java_size_bytes_bucket{le='100.0'}", 1, "java_native_bytes_count", 3, "retries", 3));
        types.putAll(Map.of("java_size_bytes", "histogram", "java_duration_seconds", "summary", "retries", "counter"));
    }

    private void limitCardinality() throws Exception {
        addRule(AGGREGATION, "Limit cardinality");
        push("pages/instance/a", "views_total{session_id=\"1\"} 1");
        push("pages/instance/b", "views_total{session_id=\"2\"} 2");
        values.put("views_total{job='pages'}", 3);
    }

    private void migrateFromOtherGateways() throws Exception {
        addRule(AGGREGATION, "prom-aggregation-gateway");
        addRule(AGGREGATION, "Gravel Gateway");
        for (int i = 0; i < 2; i++) {
            push("web", "clicks 2");
            push("queue", "queued_items 2\nworkers 2");
            push("queue/kind/info", "starts_total 2");
        }
        values.putAll(Map.of("clicks", 4, "queued_items", 4, "workers", 2, "starts_total", 2));
    }

    private void promoteResourceAttribute() throws Exception {
        addRule(OTLP, "Groups");
        for (String session : List.of("a", "b")) {
            send(
                    "export.py",
                    Guide.block(OTLP, SDK, "python").replace("add(42)", "add(42, {'session.id': '" + session + "'})"),
                    Map.of(
                            "OTEL_SERVICE_NAME",
                            "shop",
                            "OTEL_RESOURCE_ATTRIBUTES",
                            "deployment.environment.name=test"));
        }
        values.put("rows_total{job='shop',deployment_environment_name='test'}", 84);
    }

    private void exportWithAWarningFromGo() throws Exception {
        for (int bound : List.of(5, 10)) {
            shell("OTEL_SERVICE_NAME=go " + ClientTools.peer("otelgo") + " -bound " + bound);
        }
        assertThat(shell("curl -fsS -u admin:secret '" + url + "/job?name=go'")).contains("the total has buckets");
        values.put("step_count{job='go'}", 2);
        types.put("step", "histogram");
    }

    private void exportThroughCollector() throws Exception {
        String collector = "127.0.0.1:" + FreePorts.take();
        Path configuration = write(
                "collector.yml",
                Guide.block(OTLP, "Behind a Collector", "yaml")
                        .replaceAll("(?m)^( +)# ", "$1")
                        .replace("ca.crt", ca.toString())
                        .replace("localhost:4317", "127.0.0.1:" + FreePorts.take())
                        .replace("localhost:4318", collector));
        run.process("collector", List.of(ClientTools.peer("otelcol").toString(), "--config=" + configuration))
                .start();
        Waiting.until(
                "the Collector listens",
                () -> Shell.run(List.of("curl", collector)).succeeded());
        shell(curlExport().replace("localhost:9091", collector));
        values.merge("rows_total{job='etl'}", 42, Integer::sum);
    }

    /** Enables created timestamps and native histograms, with the settings for Prometheus versions before 3.8. */
    private void enableOptionalFeatures() throws Exception {
        String section = "Optional Prometheus features";
        String classic = find(MONITORING, section, "`(always_scrape.*?)`");
        Prometheus withZeros = startPrometheus(
                "zeros", classic, List.of(find(MONITORING, section, "`(--enable-feature=created.*?)`")));
        Prometheus withNative = startPrometheus(
                "native", classic, List.of(find(MONITORING, section, "`(--enable-feature=native.*?)`")));
        push("functions", "# TYPE errors_total counter\nerrors_total 1");
        String bucket = "java_size_bytes_bucket{le='100.0'}";
        awaitValues(withZeros, Map.of(bucket, 1, "increase(errors_total[5m]) >= bool 1", 1));
        awaitValues(withNative, Map.of(bucket, 1, "histogram_count(java_native_bytes)", 3));
    }

    /** Checks that the dashboard panels have data with Grafana's default rate interval of one minute. */
    private void openDashboard() throws Exception {
        Dashboard dashboard = Dashboard.shipped();
        assertThat(dashboard.withRateInterval("1m").emptyPanels(prometheus))
                .isEqualTo(dashboard.withRateInterval("1h").emptyPanels(prometheus))
                .hasSizeLessThan(dashboard.queries().size() / 4);
    }

    private Prometheus startPrometheus(String name, String setting, List<String> flags) throws Exception {
        String tls = find(MONITORING, AUTHENTICATION, "`(scheme: .*?)`") + "\n    "
                + find(MONITORING, AUTHENTICATION, "`(tls_config: .*?)`").replace("FILE", ca.toString());
        String configuration = Guide.block(MONITORING, AUTHENTICATION, "yaml")
                .replace(
                        "alerts.yml",
                        Build.root().resolve("docker/monitoring/alerts.yml").toString())
                .replace(
                        "/etc/prometheus/quorumgate.password",
                        write("password", "secret").toString())
                .replace("static_configs:", String.join("\n    ", tls, setting, "static_configs:"));
        return Prometheus.start(
                run, name, List.of(), write(name + ".yml", configuration), "127.0.0.1:" + FreePorts.take(), flags);
    }

    private static void awaitValues(Prometheus server, Map<String, Integer> expected) {
        Waiting.untilAsserted(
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
        String example = Guide.block(page, heading, "yaml");
        boolean hasList = cli.require("rules", "get").out().contains("rules:");
        Path entries = write("entries.yml", hasList ? example.replace("rules:\n", "") : example);
        Cli.Result result = cli.with("EDITOR", "cat " + entries + " >>")
                .runInTerminal(find(AGGREGATION, "Aggregation", "    (quorumgate .*)"), "y\n");
        assertThat(result.exitCode()).as("%s", result).isZero();
        assertThat(result.out()).doesNotContain("never applies");
    }

    private void push(String path, String body) throws Exception {
        shell("echo '" + body + "' | curl -fsS --data-binary @- " + url + "/metrics/job/" + path);
    }

    private String shell(String script) throws Exception {
        return send("recipe.sh", script.replace("curl ", "curl " + credentials("curl") + " "));
    }

    private String send(String file, String source) throws Exception {
        return send(file, source, Map.of());
    }

    /** Runs a sender, which must succeed. The recipes only log a failed push, so this also checks the output. */
    private String send(String file, String source, Map<String, String> overrides) throws Exception {
        Map<String, String> variables = new HashMap<>(environment);
        variables.putAll(overrides);
        Shell.Result result = ClientTools.runSource(write(file, source), variables);
        assertThat(result.exitCode()).as("%s: %s", source, result.output()).isZero();
        assertThat(result.output()).doesNotContain("cannot push", "curl:");
        return result.output();
    }

    /** Writes a file, replacing the manual's example addresses with the node's address. */
    private Path write(String name, String text) throws IOException {
        return Files.writeString(
                directory.resolve(name),
                text.replaceAll("http://\\w+:9091", url).replaceAll("\\w+:9091", address.http()));
    }

    private static String credentials(String client) throws IOException {
        return find(PUSHING, AUTHENTICATION, "\\| " + client + " \\| `(.*?)`");
    }

    private static String curlExport() throws IOException {
        return find(OTLP, SDK, "(?s)    (curl .*?)\n\n");
    }

    /** Returns capture group 1 of the first match after a heading in a manual page. */
    private static String find(String page, String heading, String pattern) throws IOException {
        Matcher match = Pattern.compile(pattern).matcher(Guide.textAfter(page, heading));
        assertThat(match.find()).as("%s in %s", pattern, page).isTrue();
        return match.group(1);
    }
}
