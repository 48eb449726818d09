package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: a scrape has the values that real SDKs recorded, even behind a Collector with the manual's configuration.
 *
 * <p>Method: each combination of SDK, temporality, resource and route is a job that runs twice, and prints the metric,
 * table and value that it records. Totals must equal the sums of these values, and the gauge must have the series of
 * the second run. {@code -Dsdks.build=REVISION -Dsdks.gauges=MODE} runs the matrix on an earlier release.
 */
@Tag("long")
@ClusterTest
class SdkMatrixTest {
    private static final String GAUGE = "size";
    private static final List<String> METRICS = List.of("rows_total", "seen_total", "steps_(count|sum)", GAUGE);

    /**
     * The runs of a sender with delta temporality and no instance ID can be distinguished only by the gap between them.
     */
    private static final Duration RUN_GAP = Duration.ofSeconds(151);

    private final Map<String, Double> expected = new TreeMap<>();

    private record SenderConfig(String language, String temporality, String resource, String route) {
        String job() {
            return String.join("-", language, temporality, resource, route);
        }

        /**
         * Python gives each series its own start time, and sends no instance ID. A part with only new series that
         * overtakes the rest of its export therefore looks like a new run. The route "ordered" has the manual's remedy.
         */
        boolean isAmbiguous(String metric) {
            return metric.equals(GAUGE) && job().matches("python-cumulative-.*-splitting");
        }
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void scrapeMatchesRecordedValuesForEverySdkConfiguration(TestRun run) throws Exception {
        String revision = System.getProperty("sdks.build", "");
        TestCluster cluster = run.cluster()
                .nodes(1)
                .program(revision.isEmpty() ? Program.QUORUMGATE : OlderBuild.of(revision))
                .start();
        Gateway gateway = cluster.leader().gateway();
        cluster.cli()
                .applyRules("rules: [{match: '{}', aggregate: true, gauges: %s}]"
                        .formatted(System.getProperty("sdks.gauges", "last_run")));
        List<NodeProcess> collectors = new ArrayList<>();
        Map<String, String> routes = new TreeMap<>(Map.of("direct", gateway.url()));
        for (String route : List.of("batching", "splitting", "ordered")) {
            String address = "127.0.0.1:" + FreePorts.allocate();
            collectors.add(startCollector(run, route, address, gateway));
            routes.put(route, "http://" + address);
        }
        List<SenderConfig> senders = Stream.of("java", "python", "node")
                .flatMap(language -> Stream.of("cumulative", "delta")
                        .flatMap(temporality -> Stream.of("default", "custom")
                                .flatMap(resource -> routes.keySet().stream()
                                        .map(route -> new SenderConfig(language, temporality, resource, route)))))
                .toList();

        Map<SenderConfig, Instant> endTimes = new HashMap<>();
        for (SenderConfig sender : senders) {
            runSender(sender, Objects.requireNonNull(routes.get(sender.route)), "dropped", "orders");
            endTimes.put(sender, Instant.now());
        }
        expected.keySet().removeIf(series -> series.startsWith(GAUGE));
        for (SenderConfig sender : senders) {
            Awaitility.await()
                    .atMost(RUN_GAP.multipliedBy(2))
                    .until(() -> Instant.now()
                            .isAfter(
                                    Objects.requireNonNull(endTimes.get(sender)).plus(RUN_GAP)));
            runSender(sender, Objects.requireNonNull(routes.get(sender.route)), "orders", "users", "invoices");
        }
        for (NodeProcess collector : collectors) {
            assertThat(collector.stop()).as("it has sent its queue").isZero();
        }

        Map<String, Double> scraped =
                Exposition.parse(gateway.scrapePushed().text()).samples();
        List<String> mismatches = senders.stream()
                .flatMap(sender -> METRICS.stream()
                        .filter(metric -> !sender.isAmbiguous(metric))
                        .filter(metric ->
                                selectSamples(expected, sender, metric).isEmpty()
                                        || !selectSamples(scraped, sender, metric)
                                                .equals(selectSamples(expected, sender, metric)))
                        .map(metric -> "%s %s: %s instead of %s"
                                .formatted(
                                        sender.job(),
                                        metric,
                                        selectSamples(scraped, sender, metric).values(),
                                        selectSamples(expected, sender, metric).values())))
                .toList();
        mismatches.forEach(run::logNote);
        assertThat(mismatches)
                .as("%d wrong cells of %d", mismatches.size(), senders.size() * METRICS.size())
                .isEmpty();
    }

    private void runSender(SenderConfig sender, String endpoint, String... tables) throws Exception {
        Shell.Result result = Shell.run(
                Stream.concat(ClientTools.otlpExporterCommand(sender.language, "Tables").stream(), Stream.of(tables))
                        .toList(),
                Map.of(
                        "RESOURCE",
                        sender.resource,
                        "OTEL_SERVICE_NAME",
                        sender.job(),
                        "OTEL_EXPORTER_OTLP_ENDPOINT",
                        endpoint,
                        "OTEL_EXPORTER_OTLP_PROTOCOL",
                        "http/protobuf",
                        "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE",
                        sender.temporality),
                "");
        assertThat(result.succeeded()).as(result.output()).isTrue();
        Pattern.compile("(?m)^(\\w+) (\\S+) (\\d+)$")
                .matcher(result.output())
                .results()
                .forEach(line -> {
                    String table = line.group(2).equals("-") ? "" : ",table=\"" + line.group(2) + "\"";
                    expected.merge(
                            "%s{instance=\"\",job=\"%s\"%s}".formatted(line.group(1), sender.job(), table),
                            Double.valueOf(line.group(3)),
                            Double::sum);
                });
    }

    private static Map<String, Double> selectSamples(Map<String, Double> samples, SenderConfig sender, String metric) {
        Map<String, Double> selected = new TreeMap<>(samples);
        selected.keySet()
                .removeIf(Pattern.compile(metric + "\\{.*job=\"" + sender.job() + "\".*")
                        .asMatchPredicate()
                        .negate());
        return selected;
    }

    private static NodeProcess startCollector(TestRun run, String route, String address, Gateway gateway)
            throws Exception {
        String manual = Files.readString(Build.root().resolve("docs/reference/otlp.md"))
                .split("# Behind a Collector\n", 2)[1]
                .split("```(yaml)?\n", 3)[1];
        assertThat(manual).contains("batch: {}", "# sending_queue:");
        Path configuration = Files.writeString(
                run.directory(route).resolve("collector.yml"),
                manual.replace("localhost:4318", address)
                        .replace("localhost:4317", "127.0.0.1:" + FreePorts.allocate())
                        .replace("http://gateway:9091", gateway.url())
                        .replace("# sending_queue:", route.equals("ordered") ? "sending_queue:" : "#")
                        .replace(
                                "batch: {}",
                                route.equals("batching")
                                        ? "batch: {timeout: 10s}"
                                        : "batch: {send_batch_size: 2, send_batch_max_size: 2}"));
        NodeProcess collector = run.newProcess(
                route, List.of(ClientTools.fetchProgram("otelcol").toString(), "--config=" + configuration));
        collector.start();
        Awaitility.await("the Collector listens")
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .until(() ->
                        new Gateway(URI.create("http://" + address)).get("/").status() > 0);
        return collector;
    }
}
