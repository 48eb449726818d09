package dev.quorumgate.clustertests.harness.programs;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Runs a real Prometheus server, and queries it with PromQL. By default, the server scrapes one target every two
 * seconds.
 */
public final class Prometheus {
    private static final String FIRING = "ALERTS{alertstate=\"firing\"}";
    /** Long waits are split into steps of this length, which is well below the polling timeout. */
    private static final Duration WAIT_STEP = Duration.ofSeconds(20);

    private final Gateway http;

    /** A series with its samples in chronological order. */
    public record Series(Map<String, String> labels, List<Sample> samples) {}

    /** A scraped value, with the scrape's start time in epoch milliseconds. */
    public record Sample(long millis, double value) {}

    private Prometheus(Gateway http) {
        this.http = http;
    }

    /**
     * Starts a Prometheus server that runs until the test ends. Skips the test if Prometheus is unavailable.
     *
     * @param target the {@code host:port} to scrape with {@code honor_labels}, like a Pushgateway
     * @param collect the value of {@code collect[]}: {@code pushed}, {@code node}, or empty for all metrics
     */
    public static Prometheus start(TestRun run, String target, String collect, String... flags)
            throws IOException, InterruptedException {
        return start(run, "prometheus", target, collect, List.of(), List.of(flags));
    }

    /** Starts a Prometheus server that scrapes the pushed metrics with a single {@code scrape_protocols} entry. */
    public static Prometheus startWithProtocol(TestRun run, String target, String protocol)
            throws IOException, InterruptedException {
        return start(
                run,
                "prometheus-" + protocol,
                target,
                "pushed",
                List.of("    scrape_protocols: [" + protocol + "]"),
                List.of());
    }

    /** Starts a Prometheus server that scrapes a node every second, under the job name that the dashboards select. */
    public static Prometheus startForDashboards(TestRun run, String target) throws IOException, InterruptedException {
        Path configuration = Files.writeString(
                run.directory("prometheus").resolve("prometheus.yml"),
                "scrape_configs: [{job_name: quorumgate, honor_labels: true, scrape_interval: 1s, static_configs: [{targets: ['%s']}]}]"
                        .formatted(target));
        return start(run, "prometheus", List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), List.of());
    }

    /** Starts the given Prometheus binary, which scrapes the pushed metrics. */
    public static Prometheus startBinary(TestRun run, Path program, String name, String target)
            throws IOException, InterruptedException {
        Path configuration = writeConfiguration(run, name, target, "pushed", List.of());
        return start(run, program, name, List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), List.of());
    }

    /** Starts a Prometheus server with extra YAML lines in its scrape job, such as TLS or basic auth settings. */
    public static Prometheus startWithSettings(TestRun run, String target, List<String> settings)
            throws IOException, InterruptedException {
        return start(run, "prometheus", target, "", settings, List.of());
    }

    private static Prometheus start(
            TestRun run, String name, String target, String collect, List<String> settings, List<String> flags)
            throws IOException, InterruptedException {
        Path configuration = writeConfiguration(run, name, target, collect, settings);
        return start(run, name, List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), flags);
    }

    private static Path writeConfiguration(
            TestRun run, String name, String target, String collect, List<String> settings) throws IOException {
        return Files.writeString(run.directory(name).resolve("prometheus.yml"), """
                global:
                  scrape_interval: 2s
                  scrape_timeout: 2s
                scrape_configs:
                  - job_name: gateway
                    honor_labels: true
                    params: {%s}
                    static_configs:
                      - targets: ['%s']
                %s
                """.formatted(
                collect.isEmpty() ? "" : "'collect[]': [" + collect + "]", target, String.join("\n", settings)));
    }

    /**
     * Starts a Prometheus server with the given configuration file.
     *
     * @param prefix the words to prepend to the command line
     * @param address the {@code host:port} to listen on
     */
    public static Prometheus start(
            TestRun run, String name, List<String> prefix, Path configuration, String address, List<String> flags)
            throws IOException, InterruptedException {
        return start(run, ClientTools.fetchProgram("prometheus"), name, prefix, configuration, address, flags);
    }

    private static Prometheus start(
            TestRun run,
            Path program,
            String name,
            List<String> prefix,
            Path configuration,
            String address,
            List<String> flags)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(prefix);
        command.addAll(List.of(
                program.toString(),
                "--config.file=" + configuration,
                "--storage.tsdb.path=" + run.directory(name).resolve("data"),
                "--web.listen-address=" + address));
        command.addAll(flags);
        run.newProcess(name, command).start();
        Prometheus prometheus = new Prometheus(new Gateway(URI.create("http://" + address)));
        Await.until("Prometheus is ready", prometheus.http::isReady);
        return prometheus;
    }

    /** Waits until Prometheus has kept scraping for the given duration. Requires at least one earlier scrape. */
    public void awaitScrapingFor(Duration span) {
        long end = lastScrapeMillis() + span.toMillis();
        for (long goal = 0; goal < end; ) {
            goal = Math.min(end, lastScrapeMillis() + WAIT_STEP.toMillis());
            long next = goal;
            Await.until("Prometheus has gone on for a while", () -> lastScrapeMillis() >= next);
        }
    }

    /** Returns the name and identifying labels of each firing alert. */
    public Set<String> firingAlerts() {
        return formatAlerts(query(FIRING));
    }

    /** Returns the alerts that have fired since the given time in epoch milliseconds. */
    public Set<String> alertsFiredSince(long millis) {
        return formatAlerts(queryHistory(FIRING).stream()
                .filter(alert -> alert.samples().stream().anyMatch(sample -> sample.millis() >= millis))
                .toList());
    }

    /** Returns the {@code runbook_url} of each pending or firing alert, by alert name. */
    public Map<String, String> runbookUrls() throws IOException, InterruptedException {
        Map<String, String> urls = new TreeMap<>();
        for (JsonElement element : fetchApiData("/api/v1/alerts").getAsJsonArray("alerts")) {
            JsonObject alert = element.getAsJsonObject();
            urls.put(
                    alert.getAsJsonObject("labels").get("alertname").getAsString(),
                    alert.getAsJsonObject("annotations").get("runbook_url").getAsString());
        }
        return urls;
    }

    /** Returns the rules that failed their last evaluation or have not been evaluated yet. */
    public List<JsonObject> unhealthyRules() throws IOException, InterruptedException {
        return fetchApiData("/api/v1/rules").getAsJsonArray("groups").asList().stream()
                .flatMap(group -> group.getAsJsonObject().getAsJsonArray("rules").asList().stream())
                .map(JsonElement::getAsJsonObject)
                .filter(rule -> !rule.get("health").getAsString().equals("ok"))
                .toList();
    }

    private JsonObject fetchApiData(String path) throws IOException, InterruptedException {
        Response response = http.get(path);
        if (response.status() != 200) {
            throw new IllegalStateException(path + ": " + response);
        }
        return JsonParser.parseString(response.text()).getAsJsonObject().getAsJsonObject("data");
    }

    private static Set<String> formatAlerts(List<Series> alerts) {
        return alerts.stream()
                .map(alert -> {
                    Map<String, String> labels = new TreeMap<>(alert.labels());
                    String name = labels.remove("alertname");
                    labels.keySet().removeAll(List.of("__name__", "alertstate", "severity", "problem_id"));
                    return name + labels;
                })
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private long lastScrapeMillis() {
        return queryHistory("up").stream()
                .flatMap(series -> series.samples().stream())
                .mapToLong(Sample::millis)
                .max()
                .orElseThrow();
    }

    /** Waits until {@code count} more scrapes have been stored, failed ones included. */
    public void awaitScrapes(int count) {
        double goal = countScrapes() + count;
        Await.until("Prometheus has scraped " + goal + " times", () -> countScrapes() >= goal);
    }

    /** Waits until the latest scrape of every target has succeeded. */
    public void awaitAllTargetsUp() {
        Await.until("Prometheus has scraped all well", () -> {
            List<Series> up = query("up");
            return !up.isEmpty()
                    && up.stream().allMatch(each -> each.samples().get(0).value() == 1);
        });
    }

    /** Returns the value of a PromQL expression that must yield exactly one series. */
    public double queryValue(String expression) {
        List<Series> series = query(expression);
        if (series.size() != 1) {
            throw new IllegalStateException(expression + " gives " + series);
        }
        return series.get(0).samples().get(0).value();
    }

    /** Returns the type of a metric in the last scrape, or an empty string if no target has the metric. */
    public String typeOf(String metric) throws IOException, InterruptedException {
        JsonObject metadata = fetchApiData("/api/v1/metadata");
        // OpenMetrics names a counter without its suffix.
        String name = metadata.has(metric) ? metric : metric.replaceFirst("_total$", "");
        return metadata.has(name)
                ? metadata.getAsJsonArray(name)
                        .get(0)
                        .getAsJsonObject()
                        .get("type")
                        .getAsString()
                : "";
    }

    /** Returns the last hour of samples of all series that match the selector. */
    public List<Series> queryHistory(String selector) {
        return query(selector + "[1h]");
    }

    /** Evaluates a PromQL expression. Each series has one sample, or several for a range vector. */
    public List<Series> query(String expression) {
        String path = "/api/v1/query?query=" + URLEncoder.encode(expression, StandardCharsets.UTF_8);
        try {
            List<Series> result = new ArrayList<>();
            for (JsonElement element : fetchApiData(path).getAsJsonArray("result")) {
                result.add(parseSeries(element.getAsJsonObject()));
            }
            return result;
        } catch (IOException e) {
            throw new IllegalStateException(expression, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(expression, e);
        }
    }

    private double countScrapes() {
        return query("count_over_time(up[1h])").stream()
                .mapToDouble(series -> series.samples().get(0).value())
                .sum();
    }

    private static Series parseSeries(JsonObject object) {
        Map<String, String> labels = new TreeMap<>();
        object.getAsJsonObject("metric")
                .entrySet()
                .forEach(label -> labels.put(label.getKey(), label.getValue().getAsString()));
        List<Sample> samples = new ArrayList<>();
        if (object.has("value")) {
            samples.add(parseSample(object.getAsJsonArray("value")));
        } else if (object.has("values")) {
            object.getAsJsonArray("values").forEach(each -> samples.add(parseSample(each.getAsJsonArray())));
        } // otherwise a native histogram; query it with a function such as histogram_count
        return new Series(labels, samples);
    }

    private static Sample parseSample(JsonArray pair) {
        long millis = pair.get(0).getAsBigDecimal().movePointRight(3).longValueExact();
        return new Sample(millis, Exposition.parseValue(pair.get(1).getAsString()));
    }
}
