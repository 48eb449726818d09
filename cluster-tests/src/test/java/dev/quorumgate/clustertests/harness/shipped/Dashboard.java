package dev.quorumgate.clustertests.harness.shipped;

import com.google.gson.Gson;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The panels of a dashboard in {@code docker/monitoring}, with the job set to "quorumgate", and other variables to
 * "All".
 */
public record Dashboard(JsonObject json) {
    private static final Path FILE = Build.root().resolve("docker/monitoring/dashboard.json");

    public static Dashboard load() throws IOException {
        return new Dashboard(JsonParser.parseString(Files.readString(FILE)).getAsJsonObject());
    }

    /** Loads the dashboard for job owners, for one team or a pattern. */
    public static Dashboard loadJobs(String team) throws IOException {
        String text = Files.readString(FILE.resolveSibling("jobs-dashboard.json"))
                .replace("$team", team)
                .replace("$pushed_job", ".*")
                .replaceAll("\\$__(interval|range)", "1h");
        return new Dashboard(JsonParser.parseString(text).getAsJsonObject());
    }

    /** Returns a copy of the dashboard with {@code $__rate_interval} replaced by the given interval. */
    public Dashboard withRateInterval(String interval) {
        return new Dashboard(JsonParser.parseString(json.toString().replace("$__rate_interval", interval))
                .getAsJsonObject());
    }

    /** Returns all panels, including row panels. */
    public List<JsonObject> panels() {
        return streamObjects(json.getAsJsonArray("panels")).toList();
    }

    /** Returns the queries by panel title, with the dashboard variables substituted. */
    public Map<String, List<String>> queries() {
        Map<String, List<String>> queries = new TreeMap<>();
        for (JsonObject panel : panels()) {
            if (panel.has("targets")) {
                queries.put(
                        panel.get("title").getAsString(),
                        streamObjects(panel.getAsJsonArray("targets"))
                                .map(target -> target.get("expr")
                                        .getAsString()
                                        .replace("$__rate_interval", "5m")
                                        .replace("$job", "quorumgate")
                                        .replace("$instance", ".*"))
                                .toList());
            }
        }
        return queries;
    }

    /** Runs all queries, and returns the titles of the panels in which some query returns no finite value. */
    public List<String> findEmptyPanels(Prometheus prometheus) {
        return queries().entrySet().stream()
                .filter(panel -> panel.getValue().stream()
                        .anyMatch(query -> prometheus.query(query).stream()
                                .noneMatch(series -> Double.isFinite(sampleValue(series)))))
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Renders the panels as text with Grafana's library: one line for each stat panel, with its colour, and one for
     * each table row.
     */
    public String renderAsText(Prometheus prometheus) throws IOException, InterruptedException {
        Map<String, List<Prometheus.Series>> responses = new TreeMap<>();
        queries()
                .forEach((title, panelQueries) -> responses.put(
                        title,
                        prometheus.query(panelQueries.get(0)).stream()
                                .filter(series -> Double.isFinite(sampleValue(series)))
                                .toList()));
        return Shell.run(
                        List.of(
                                "node",
                                Build.root()
                                        .resolve("cluster-tests/src/test/clients/node/panels.js")
                                        .toString(),
                                FILE.toString()),
                        Map.of("NODE_PATH", ClientTools.fetchLibrary("grafana").toString()),
                        new Gson().toJson(responses))
                .output();
    }

    /** Queries the value of a single-value panel. Returns NaN if there is no data. */
    public double queryValue(Prometheus prometheus, String title) {
        return queryValuesByLabel(prometheus, title, "").getOrDefault("", Double.NaN);
    }

    /** Runs a panel's first query, and returns the results keyed by the value of the given label. */
    public Map<String, Double> queryValuesByLabel(Prometheus prometheus, String title, String label) {
        Map<String, Double> values = new TreeMap<>();
        String query = Objects.requireNonNull(queries().get(title), title).get(0);
        prometheus
                .query(query)
                .forEach(series -> values.put(series.labels().getOrDefault(label, ""), sampleValue(series)));
        return values;
    }

    private static double sampleValue(Prometheus.Series series) {
        return series.samples().get(0).value();
    }

    private static Stream<JsonObject> streamObjects(JsonArray array) {
        return array.asList().stream().map(JsonElement::getAsJsonObject);
    }
}
