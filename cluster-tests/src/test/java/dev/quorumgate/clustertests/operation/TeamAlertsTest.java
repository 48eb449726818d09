package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.AlertRules;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/**
 * Goal: with the shipped alerts and the manual's configuration, each team is notified of its own failed and missed
 * runs. Alerts based only on a learned interval are discarded.
 */
@ClusterTest
@Tag("long")
class TeamAlertsTest {
    private static final String RULES = """
            rules:
            - {match: '{job="index"}', expected_every: 1s, grace: 1s, labels: {team: search}}
            - {match: '{job="invoices"}', labels: {team: payments}}
            """;

    /** Maps each received notification (receiver, summary and description) to its job page URL. */
    private final Map<String, String> notifications = new ConcurrentHashMap<>();

    @Test
    void routesJobAlertsToOwningTeam(TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("prometheus-alertmanager"), "skipped: the program 'prometheus-alertmanager' is missing");
        TestCluster cluster = SampleJobs.start(run, run.cluster(), 0); // "invoices" is overdue by its learned interval
        cluster.cli().applyRules(RULES);
        String alertmanager = startAlertmanager(run, startWebhook(run));
        startPrometheus(run, cluster, alertmanager);
        Await.untilAsserted(
                "the guess is discarded",
                () -> assertThat(curl("http://" + alertmanager + "/api/v2/alerts?filter=pushed_job%3Dinvoices"))
                        .contains("\"receivers\":[{\"name\":\"discard\"}]"));
        String ping = cluster.followers().get(0).gateway().url() + "/ping/job/";

        curl(ping + "dump/team/payments/instance/db-1/113");
        Await.until("two messages have arrived", () -> notifications.size() >= 2);
        cluster.cli()
                .runChecked("leader", "transfer", cluster.followers().get(0).name());
        curl(ping + "dump/team/payments/instance/db-2/KILL");
        curl(ping + "dump/team/search/instance/db-3/114");
        curl(ping + "dump/team/search/instance/db-4/0");
        curl(ping + "billing/team/payments?expected_every=1s&grace=1s");

        Await.untilAsserted(
                "each team has its messages",
                () -> assertThat(notifications)
                        .containsOnlyKeys(
                                "/payments The job dump is failing on db-1. exit code 113 on {instance=\"db-1\",team=\"payments\"}",
                                "/payments The job dump is failing on db-2. exit code 137 on {instance=\"db-2\",team=\"payments\"}",
                                "/payments The job billing is overdue. a run was due at TIME on {team=\"payments\"}",
                                "/search The job dump is failing on db-3. exit code 114 on {instance=\"db-3\",team=\"search\"}",
                                "/search The job index is overdue. a run was due at TIME"));

        cluster.cli().applyRules(RULES.replace("team: payments", "team: payments, severity: warning"));
        Await.untilAsserted(
                "a rule has raised the severity of the guess",
                () -> assertThat(notifications.keySet())
                        .anyMatch(message -> message.startsWith(
                                "/payments The job invoices is overdue on batch-01, based on its learned interval.")));
        for (Map.Entry<String, String> message : notifications.entrySet()) {
            String job = message.getKey().split(" ", -1)[3];
            assertThat(message.getValue()).endsWith("/job?name=" + job);
            assertThat(curl(message.getValue())).containsPattern("(?s)<h1.*" + job + ".*</h1>");
        }

        String silence =
                Files.readString(Build.root().resolve("docs/alerts.md")).replaceFirst("(?s).*`(amtool [^`]+)`.*", "$1");
        Shell.runChecked(List.of("sh", "-c", silence.replace("alertmanager:9093", alertmanager)));
        assertThat(curl("http://" + alertmanager + "/api/v2/alerts?silenced=false&filter=pushed_job%3Ddump"))
                .contains("db-2", "db-3")
                .doesNotContain("db-1");
    }

    @Test
    void quickStartPingExamplesAlertOnFailedAndMissedRuns(TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("prometheus-alertmanager"), "skipped: the program 'prometheus-alertmanager' is missing");
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.leader().gateway();
        startPrometheus(run, cluster, startAlertmanager(run, startWebhook(run)));
        Map<String, String> sources = Map.of(
                "readme", Files.readString(Build.root().resolve("README.md")),
                "guide", Guide.readCodeBlock("jobs.md", "Report a run with curl", "crontab"),
                "page", gateway.get("/").text().replace("&#34;", "\""));
        List<String> expected = new ArrayList<>();

        for (Map.Entry<String, String> source : sources.entrySet()) {
            String job = source.getKey();
            String ping = source.getValue()
                    .replaceFirst("(?s).*?(code=\\$\\?; curl.*?) \\|\\| true.*", "$1")
                    .replaceFirst("http://[^/]+", gateway.url());
            Shell.runChecked(List.of("sh", "-c", "false; " + ping.replace("backup", job + "-fails")));
            Shell.runChecked(List.of(
                    "sh",
                    "-c",
                    "true; " + ping.replace("backup", job + "-stops").replace("=1d", "=1s&grace=1s")));
            expected.add("/operators The job " + job + "-fails is failing. exit code 1");
            expected.add("/operators The job " + job + "-stops is overdue. a run was due at TIME");
        }

        Await.untilAsserted(
                "the operators are notified", () -> assertThat(notifications).containsOnlyKeys(expected));
    }

    @Test
    void teamPrometheusAlertsOnTeamJobsWithThreeDocumentedRules(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.node("n1").gateway();
        for (String ping : List.of(
                "dump/team/payments/1", "billing/team/payments?expected_every=1s&grace=1s", "index/team/search/1")) {
            curl(gateway.url() + "/ping/job/" + ping);
        }
        cluster.cli().applyRules("access: [{user: '*', match: '{team=\"payments\"}', may: scrape}]");
        String advice = Files.readString(Build.root().resolve("docs/reference/prometheus.md"))
                .split("Copy three rules", 2)[1]
                .split("\n", 2)[0];
        Map<String, List<Map<String, List<Map<String, Object>>>>> alerts = new Yaml().load(alertRulesWithShortDelays());
        alerts.getOrDefault("groups", List.of())
                .forEach(group -> group.getOrDefault("rules", List.of())
                        .removeIf(
                                rule -> !advice.contains("`" + rule.getOrDefault("alert", rule.get("record")) + "`")));
        Path directory = run.directory("prometheus");
        Files.writeString(directory.resolve("alerts.yml"), new Yaml().dump(alerts));
        Path configuration = Files.writeString(directory.resolve("prometheus.yml"), """
                global: {scrape_interval: 2s, evaluation_interval: 2s}
                rule_files: [alerts.yml]
                scrape_configs: [{job_name: team, params: {'collect[]': [jobs]}, static_configs: [{targets: ['%s']}]}]
                """.formatted(
                        cluster.node("n1").address().http()));

        Prometheus prometheus = Prometheus.start(
                run, "prometheus", List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), List.of());

        Await.untilAsserted(
                "only the team's own alerts fire",
                () -> assertThat(prometheus.query("ALERTS{alertstate='firing'}"))
                        .extracting(alert -> alert.labels().get("alertname") + " "
                                + alert.labels().get("pushed_job"))
                        .containsExactlyInAnyOrder("QuorumgateJobFailing dump", "QuorumgateJobOverdue billing"));
        assertThat(prometheus.runbookUrls().values())
                .hasSize(2)
                .allSatisfy(url -> assertThat(curl(url)).contains("Mitigation"));
    }

    private static String alertRulesWithShortDelays() throws IOException {
        return AlertRules.load()
                .withReplacement("for: 1m", "for: 2s")
                .withReplacement("> 300 unless", "> 1 unless")
                .text();
    }

    private static String curl(String url) throws Exception {
        return Shell.runChecked(List.of("curl", "-fsS", "--retry", "3", url));
    }

    private String startWebhook(TestRun run) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            for (JsonElement alert :
                    JsonParser.parseString(body).getAsJsonObject().getAsJsonArray("alerts")) {
                JsonObject annotations = alert.getAsJsonObject().getAsJsonObject("annotations");
                if (annotations.has("job_url")) {
                    notifications.put(
                            exchange.getRequestURI() + " "
                                    + annotations.get("summary").getAsString() + " "
                                    + annotations
                                            .get("description")
                                            .getAsString()
                                            .replaceFirst("\\S+T\\S+Z", "TIME"),
                            annotations.get("job_url").getAsString());
                }
            }
            exchange.sendResponseHeaders(200, -1);
            exchange.close();
        });
        server.start();
        run.addCleanup(() -> server.stop(0));
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Returns the first YAML block after a heading in {@code docs/alerts.md}. */
    private static String readYamlExample(String heading) throws IOException {
        return Files.readString(Build.root().resolve("docs/alerts.md"))
                .split("# " + heading + "\n", 2)[1]
                .split("```(yaml)?\n", 3)[1];
    }

    private static String startAlertmanager(TestRun run, String webhook) throws Exception {
        String route = readYamlExample("Route the alerts")
                .replace("https://chat.example.org", webhook)
                .replace("route:\n", "route:\n  group_wait: 1s\n");
        Path directory = run.directory("alertmanager");
        String address = "127.0.0.1:" + FreePorts.allocate();
        run.newProcess(
                        "alertmanager",
                        List.of(
                                "prometheus-alertmanager",
                                "--config.file=" + Files.writeString(directory.resolve("alertmanager.yml"), route),
                                "--storage.path=" + directory,
                                "--cluster.listen-address=",
                                "--web.listen-address=" + address))
                .start();
        Await.until("Alertmanager is ready", new Gateway(URI.create("http://" + address))::isReady);
        return address;
    }

    private static void startPrometheus(TestRun run, TestCluster cluster, String alertmanager) throws Exception {
        Path directory = run.directory("prometheus");
        Files.writeString(directory.resolve("alerts.yml"), alertRulesWithShortDelays());
        Path configuration = Files.writeString(directory.resolve("prometheus.yml"), """
    global: {scrape_interval: 2s, evaluation_interval: 2s}
    rule_files: [alerts.yml]
    %s
    scrape_configs:
      - {job_name: quorumgate, honor_labels: true, params: {'collect[]': [node]}, static_configs: [{targets: %s}]}
    """.formatted(
                        readYamlExample("Set up Prometheus").replace("alertmanager:9093", alertmanager),
                        cluster.allNodes().stream()
                                .map(node -> "'" + node.gateway().url().replace("http://", "") + "'")
                                .toList()));
        Prometheus.start(
                run,
                "prometheus",
                List.of(),
                configuration,
                "127.0.0.1:" + FreePorts.allocate(),
                List.of("--rules.alert.resend-delay=2s"));
    }
}
