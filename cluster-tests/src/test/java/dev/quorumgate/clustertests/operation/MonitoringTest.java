package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.ClientTools;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.AlertRules;
import dev.quorumgate.clustertests.harness.shipped.Dashboard;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: the alerts fire exactly when they should and link to their runbooks, and the dashboard shows correct values.
 * Both also work with basic auth and access rules.
 *
 * <p>Method: promtool checks the alert rules and dashboard queries, and runs the rule unit tests. A real Prometheus
 * scrapes a cluster with the monitoring guide's scrape jobs, and evaluates the rules and every dashboard query.
 */
@ClusterTest
class MonitoringTest {
    private static final Path DOCKER = Build.root().resolve("docker");
    private static final Path DOCS = Build.root().resolve("docs");
    private static final Path ALERTS = DOCKER.resolve("monitoring/alerts.yml");
    private static final Pattern ALERT = Pattern.compile("alert: (\\w+)\\n((?: {8}.*\\n)+)");
    private static final Pattern EXPRESSION =
            Pattern.compile("^ {8}expr: (?:\\|\\n)?(.*\\n(?: {10}.*\\n)*)", Pattern.MULTILINE);
    private static final List<Path> CASES =
            List.of(ALERTS.resolveSibling("alerts.test.yml"), ALERTS.resolveSibling("alerts-daily.test.yml"));

    private static final String PASSWORD = "secret";
    private static final String USERS = """
            basic_auth_users:
              prometheus: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
              ops: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
              batch: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2
            """;
    private static final String OTHER_PERMISSIONS = "  - {user: batch, may: [push]}\n  - {user: ops, may: [admin]}\n";
    private static final String RULES = """
            rules:
              - {match: '{job="team"}', max_groups: 1}
              - {match: '{job="short"}', expire_after: 1s, keep_push_time: 0s}
            """;

    /**
     * The alerts expected for the faults that {@link MonitoredCluster#start} and
     * {@link MonitoredCluster#assertAlertsAndPanels} inject.
     */
    private static final List<String> EXPECTED_ALERTS = List.of(
            "QuorumgateDiskLow{instance=n3, job=quorumgate}",
            "QuorumgateNoSpace{job=quorumgate, member=n3}",
            "QuorumgateQuorumAtRisk{job=quorumgate}",
            "QuorumgateJobOverdue{instance=batch-01, job=quorumgate, pushed_job=invoices, schedule_origin=learned}",
            "QuorumgateJobFailing{instance=second, job=quorumgate, pushed_job=team}",
            "QuorumgateBackupOld{job=quorumgate}",
            "QuorumgatePushesRefused{job=quorumgate, reason=limit}",
            "QuorumgateLimitReached{job=quorumgate, limit=max_groups, match={job=\"team\"}, rule=1}");

    @Test
    void everyAlertHasPassingPromtoolTest() throws Exception {
        assertPromtoolSucceeds("check", "rules", "--lint=all", ALERTS.toString());
        StringBuilder cases = new StringBuilder();
        for (Path file : CASES) {
            assertPromtoolSucceeds("test", "rules", file.toString());
            cases.append(Files.readString(file));
        }

        assertThat(readAlertRules().keySet())
                .allSatisfy(alert ->
                        assertThat(cases).contains("ALERTS{alertname=\"" + alert + "\", alertstate=\"firing\""));
    }

    @Test
    void documentedPrometheusConfigsAreValid(TestRun run) throws Exception {
        Path directory = run.directory("prometheus");
        Files.copy(ALERTS, directory.resolve("alerts.yml"));

        for (ScrapeJobs jobs : ScrapeJobs.values()) {
            assertPromtoolSucceeds(
                    "check",
                    "config",
                    Files.writeString(directory.resolve("prometheus.yml"), jobs.read())
                            .toString());
        }
    }

    @Test
    void everyAlertHasDescriptionAndRunbook() throws IOException {
        Map<String, String> alerts = readAlertRules();
        assertThat(alerts).hasSizeGreaterThan(15).allSatisfy((alert, rule) -> {
            assertThat(rule).containsPattern("severity: (critical|warning|info|'.*warning.*')}");
            assertThat(rule).contains("summary: ", "description: ");
            assertThat(rule)
                    .contains(
                            "runbook_url: '{{ query \"quorumgate_docs:info\" | first | label \"url\" }}/docs?page=docs/runbooks/"
                                    + alert + ".md'\n");
            assertThat(DOCS.resolve("runbooks/" + alert + ".md"))
                    .content()
                    .startsWith("# " + alert + "\n")
                    .contains("**Impact:**", "## Diagnosis", "## Mitigation", "**The alert resolves**");
            assertThat(DOCS.resolve("runbooks/README.md")).content().contains("(" + alert + ".md)");
        });
        try (Stream<Path> pages = Files.list(DOCS.resolve("runbooks"))) {
            assertThat(pages.map(page -> page.getFileName().toString().replace(".md", ""))
                            .filter(page -> !page.equals("README")))
                    .containsExactlyInAnyOrderElementsOf(alerts.keySet());
        }
    }

    @Test
    void dashboardHasValidQueriesAndPanelDefinitions(TestRun run) throws Exception {
        Dashboard dashboard = Dashboard.load();
        List<String> rules = new ArrayList<>(List.of("groups:", "  - name: dashboard", "    rules:"));
        for (String expression : queryExpressions(dashboard)) {
            rules.add("      - record: dashboard:expression" + rules.size());
            rules.add("        expr: '" + expression.replace("'", "''") + "'");
        }

        assertPromtoolSucceeds(
                "check",
                "rules",
                Files.write(run.directory("dashboard").resolve("rules.yml"), rules)
                        .toString());
        assertThat(dashboard.json().get("schemaVersion").getAsInt()).isGreaterThanOrEqualTo(41);
        Set<Integer> ids = new TreeSet<>();
        for (JsonObject panel : dashboard.panels()) {
            assertThat(ids.add(panel.get("id").getAsInt()))
                    .as("%s has an id of its own", panel)
                    .isTrue();
            if (!panel.get("type").getAsString().equals("row")) {
                assertThat(panel.getAsJsonObject("datasource").get("uid").getAsString())
                        .isEqualTo("${datasource}");
                assertThat(panel.get("description").getAsString()).isNotEmpty();
            }
        }
        assertThat(dashboard.panels())
                .filteredOn(panel -> panel.toString().contains("${web:raw}/job?name="))
                .extracting(panel -> panel.get("title").getAsString())
                .containsExactly("Failing jobs", "Overdue jobs");
        assertThat(rowTitles(dashboard))
                .containsExactly(
                        "Overview",
                        "Pushes",
                        "Jobs and rules",
                        "OTLP and totals",
                        "Scrapes",
                        "Raft",
                        "Storage",
                        "Nodes",
                        "JVM");
    }

    @Tag("long")
    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void alertsAndPanelsWorkWithAndWithoutBasicAuth(TestRun run) throws Exception {
        MonitoredCluster monitored = MonitoredCluster.start(run);
        TestCluster cluster = monitored.cluster();
        Dashboard dashboard = Dashboard.load();
        Prometheus anonymous = monitored.startPrometheus(ScrapeJobs.WITHOUT_AUTH);
        Await.until(
                "no backup is reported", () -> anonymous.firingAlerts().contains("QuorumgateNoBackup{job=quorumgate}"));
        assertThat(dashboard.queryValue(anonymous, "Last backup age")).isEqualTo(-1);
        Instant beforeBackup = Instant.now();
        monitored
                .cli()
                .runChecked(
                        "backup",
                        "save",
                        run.directory("backups").resolve("all.qgb").toString(),
                        "--from=n2");
        // Prometheus may discover its targets seconds apart, and an increase needs an earlier sample.
        Await.until(
                "all nodes were scraped",
                () -> anonymous.query("quorumgate_groups_expired_total").size() == 3);
        monitored.assertAlertsAndPanels(anonymous, "");
        Await.until("the expiry is shown", () -> dashboard.queryValue(anonymous, "Expired groups") >= 1);

        Files.writeString(monitored.webConfig(), USERS);
        monitored.assertCannotBeScraped(anonymous);
        assertThat(monitored.runDoctor(ScrapeJobs.WITHOUT_AUTH))
                .contains("the nodes require basic auth, and the job has no credentials");

        monitored.cli().applyRules(RULES + "access:\n" + OTHER_PERMISSIONS);
        cluster.node("n2").kill();
        cluster.node("n2").start();
        cluster.awaitAllReady();
        Prometheus secured = monitored.startPrometheus(ScrapeJobs.WITH_AUTH);
        monitored.assertCannotBeScraped(secured);
        assertThat(monitored.runDoctor(ScrapeJobs.WITH_AUTH)).contains("lacks the permission", "scrapes get 403");

        monitored.cli().applyRules(RULES + "access:\n  - {user: prometheus, may: scrape}\n" + OTHER_PERMISSIONS);
        assertThat(monitored.runDoctor(ScrapeJobs.WITH_AUTH)).contains("no common error found");
        monitored.assertAlertsAndPanels(secured, PASSWORD);
        assertThat(dashboard.queryValue(secured, "Last backup age"))
                .as("after a restart of the node that sent it")
                .isBetween(1.0, Duration.between(beforeBackup, Instant.now()).toSeconds() + 1.0);

        monitored.assertQuorumLossIsReported(secured);
        assertThat(referencedMetricNames())
                .hasSizeGreaterThan(30)
                .filteredOn(name -> !name.equals("quorumgate_raft_link_broken")) // BrokenLinkTest provokes it
                .allSatisfy(
                        name -> assertThat(secured.queryHistory(name)).as(name).isNotEmpty());
    }

    /**
     * A cluster that exposes every metric, because it has certificates, an overdue job, limits, a snapshot, and low
     * disk space on n3.
     */
    private record MonitoredCluster(TestRun run, TestCluster cluster, Cli cli, Path webConfig) {
        private static final HttpClient CLIENT = HttpClient.newHttpClient();

        static MonitoredCluster start(TestRun run) throws Exception {
            Certificates certificates = Certificates.create(run.directory("tls"), "n1", "n2", "n3", "operator");
            Path webConfig = Files.writeString(run.directory("web").resolve("web.yml"), "basic_auth_users: {}\n");
            TestCluster.Builder builder = run.cluster()
                    .flags(
                            "--raft.snapshot-entries=10",
                            "--limit.groups=100",
                            TestCluster.LONG_ELECTION_TIMEOUT,
                            "--web.config.file=" + webConfig);
            for (String name : List.of("n1", "n2", "n3")) {
                builder.nodeFlags(
                        name,
                        "--cluster.tls-cert-file=" + certificates.certificate(name),
                        "--cluster.tls-key-file=" + certificates.key(name),
                        "--cluster.tls-ca-file=" + certificates.ca());
            }
            long free = Files.getFileStore(run.directory("tls")).getUsableSpace();
            builder.nodeFlags("n3", "--storage.reserve=" + 2 * free);
            TestCluster cluster = SampleJobs.start(run, builder, 0);
            Cli cli = cluster.cli()
                    .withEnv(
                            "QUORUMGATE_TLS_CERT_FILE",
                            certificates.certificate("operator").toString())
                    .withEnv(
                            "QUORUMGATE_TLS_KEY_FILE",
                            certificates.key("operator").toString())
                    .withEnv("QUORUMGATE_TLS_CA_FILE", certificates.ca().toString());
            cli.applyRules(RULES);
            return new MonitoredCluster(run, cluster, cli, webConfig);
        }

        /**
         * Starts Prometheus with a scrape configuration from the monitoring guide. Node n1 stands in for the load
         * balancer.
         */
        Prometheus startPrometheus(ScrapeJobs jobs) throws Exception {
            String name = "prometheus-" + jobs;
            Path directory = run.directory(name);
            Files.writeString(
                    directory.resolve("alerts.yml"),
                    AlertRules.load()
                            .withReplacement("for: 26h", "for: 1m")
                            .withReplacement("> 26 * 3600", "> 1")
                            .withReplacement("+ 2 * 3600", "+ 1")
                            // Disable two alerts that a busy test machine can trigger.
                            .withReplacement("sync_p99_seconds > 0.1", "sync_p99_seconds > 100")
                            .withReplacement("[15m:]) > 4", "[15m:]) > 100")
                            .withSpeedup(30)
                            .text());
            Path password = Files.writeString(directory.resolve("password"), PASSWORD + "\n");
            String text = jobs.read()
                    .replace("/etc/prometheus/quorumgate.password", password.toString())
                    .replace("gateway:9091", cluster.node("n1").address().http());
            for (int i = 1; i <= 3; i++) {
                text = text.replace(
                        "host" + i + ":9091", cluster.node("n" + i).address().http());
            }
            Path configuration = Files.writeString(
                    directory.resolve("prometheus.yml"),
                    "global: {scrape_interval: 2s, evaluation_interval: 1s}\n" + text);
            return Prometheus.start(
                    run, name, List.of(), configuration, "127.0.0.1:" + FreePorts.allocate(), List.of());
        }

        /** Runs {@code doctor} on the configuration of a previously started Prometheus, and returns the JSON report. */
        String runDoctor(ScrapeJobs jobs) throws Exception {
            Path file = run.directory("prometheus-" + jobs).resolve("prometheus.yml");
            return cli.run("doctor", "--scrape-config=" + file, "--output=json").out();
        }

        /**
         * Causes a refused push, and asserts that the expected alerts fire and the panels show the expected values.
         *
         * @param password the basic auth password, or empty to send no credentials
         */
        void assertAlertsAndPanels(Prometheus prometheus, String password) throws Exception {
            Dashboard dashboard = Dashboard.load();
            prometheus.awaitAllTargetsUp();
            assertThat(push("/job/short", password)).isEqualTo(200);
            Await.untilAsserted("these alerts and no others, and a number in each panel", () -> {
                assertThat(push("/job/team/instance/first", password)).isEqualTo(200);
                assertThat(push("/job/team/instance/second", password)).isEqualTo(429);
                assertThat(prometheus.firingAlerts()).containsExactlyInAnyOrderElementsOf(EXPECTED_ALERTS);
                assertThat(dashboard.findEmptyPanels(prometheus)).isEmpty();
            });
            Await.untilAsserted("the numbers of the web pages", () -> {
                // SampleJobs has 4 groups with 6 series, and the job "team" adds one of each.
                assertThat(dashboard.queryValue(prometheus, "Groups")).isEqualTo(5);
                assertThat(dashboard.queryValue(prometheus, "Series")).isEqualTo(7);
                assertThat(dashboard.queryValuesByLabel(prometheus, "Limit usage", "limit"))
                        .isEqualTo(Map.of("max_groups", 1.0, "--limit.groups", 0.05));
                assertThat(dashboard.queryValuesByLabel(prometheus, "Overdue jobs", "pushed_job"))
                        .containsOnlyKeys("invoices");
                assertThat(dashboard.queryValuesByLabel(prometheus, "Failing jobs", "pushed_job"))
                        .containsOnlyKeys("team");
                assertThat(dashboard.queryValue(prometheus, "Jobs failing")).isEqualTo(1);
                Map.of(
                                "Has leader",
                                1,
                                "Failure tolerance",
                                0,
                                "Nodes scraped",
                                3,
                                "Targets down",
                                0,
                                "Pushes lost",
                                0,
                                "Jobs overdue",
                                1,
                                "Highest limit usage",
                                1)
                        .forEach((title, number) -> assertThat(dashboard.queryValue(prometheus, title))
                                .as(title)
                                .isEqualTo((double) number));
            });
            assertThat(prometheus.unhealthyRules()).isEmpty();
            assertRunbookLinksWork(prometheus, password);
        }

        void assertCannotBeScraped(Prometheus prometheus) throws Exception {
            long startMillis = System.currentTimeMillis();
            Dashboard dashboard = Dashboard.load();
            Await.untilAsserted("no target can be scraped", () -> {
                assertThat(prometheus.firingAlerts()).contains("QuorumgateCannotBeScraped{job=quorumgate}");
                assertThat(dashboard.queryValue(prometheus, "Targets down")).isEqualTo(4);
            });
            prometheus.awaitScrapingFor(Duration.ofSeconds(2));
            assertThat(prometheus.alertsFiredSince(startMillis))
                    .noneMatch(alert -> alert.startsWith("QuorumgateNoLeader"));
            assertThat(dashboard.queryValue(prometheus, "Nodes scraped")).isZero();
            assertThat(dashboard.queryValue(prometheus, "Alarms"))
                    .as("unknown, not 0")
                    .isNaN();
            assertRunbookLinksWork(prometheus, PASSWORD);
        }

        void assertQuorumLossIsReported(Prometheus prometheus) throws Exception {
            Dashboard dashboard = Dashboard.load();
            cluster.node("n2").kill();
            cluster.node("n3").kill();
            Await.until(
                    "no leader is reported",
                    () -> prometheus.firingAlerts().contains("QuorumgateNoLeader{job=quorumgate}"));
            assertThat(push("/job/lost", PASSWORD)).isEqualTo(503);
            Await.untilAsserted("the panels on the majority", () -> {
                assertThat(dashboard.queryValue(prometheus, "Pushes lost")).isEqualTo(1);
                assertThat(dashboard.queryValue(prometheus, "Has leader")).isZero();
                assertThat(dashboard.queryValue(prometheus, "Failure tolerance"))
                        .isEqualTo(-1);
                assertThat(dashboard.queryValuesByLabel(prometheus, "Replication lag", "member"))
                        .isEqualTo(Map.of("n1", 0.0));
                assertThat(dashboard.queryValuesByLabel(prometheus, "Time since last contact", "member"))
                        .containsOnlyKeys("n2", "n3")
                        .allSatisfy((member, seconds) -> assertThat(seconds).isPositive());
                assertThat(dashboard.queryValue(prometheus, "Last backup age"))
                        .as("although its node is down")
                        .isPositive();
                // That panel needs a scrape of the pushed metrics.
                assertThat(dashboard.findEmptyPanels(prometheus)).containsExactly("Least recently pushed groups");
            });
            assertThat(prometheus.firingAlerts()).noneMatch(alert -> alert.startsWith("QuorumgateCannotBeScraped"));
            assertRunbookLinksWork(prometheus, PASSWORD);
        }

        private static void assertRunbookLinksWork(Prometheus prometheus, String password) throws Exception {
            Map<String, String> runbooks = prometheus.runbookUrls();
            assertThat(runbooks).isNotEmpty();
            for (Map.Entry<String, String> runbook : runbooks.entrySet()) {
                HttpResponse<String> page =
                        send(HttpRequest.newBuilder(URI.create(runbook.getValue())), "ops", password);
                assertThat(page.statusCode()).as(runbook.getValue()).isEqualTo(200);
                assertThat(page.body()).contains(">" + runbook.getKey() + "</h1>");
            }
        }

        private int push(String group, String password) throws IOException, InterruptedException {
            URI uri = URI.create(cluster.node("n1").gateway().url() + "/metrics" + group);
            return send(HttpRequest.newBuilder(uri).PUT(BodyPublishers.ofString("m 1\n")), "batch", password)
                    .statusCode();
        }

        private static HttpResponse<String> send(HttpRequest.Builder request, String user, String password)
                throws IOException, InterruptedException {
            if (!password.isEmpty()) {
                byte[] login = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
                request.header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login));
            }
            return CLIENT.send(
                    request.version(HttpClient.Version.HTTP_1_1)
                            .timeout(Duration.ofSeconds(60))
                            .build(),
                    BodyHandlers.ofString());
        }
    }

    /** The guide's scrape jobs, without the settings that the guide says to omit for an unsecured cluster. */
    private enum ScrapeJobs {
        WITH_AUTH("scheme|tls_config"),
        WITHOUT_AUTH("scheme|tls_config|basic_auth");

        private final String omittedKeys;

        ScrapeJobs(String omittedKeys) {
            this.omittedKeys = omittedKeys;
        }

        String read() throws IOException {
            return Guide.readCodeBlock("operating/monitoring.md", "Scrape jobs", "yaml")
                    .replaceAll(" +(" + omittedKeys + "): .*\n", "");
        }
    }

    private static Set<String> referencedMetricNames() throws IOException {
        Set<String> names = new TreeSet<>();
        EXPRESSION
                .matcher(Files.readString(ALERTS))
                .results()
                .forEach(rule -> names.addAll(extractMetricNames(rule.group(1))));
        queryExpressions(Dashboard.load()).forEach(expression -> names.addAll(extractMetricNames(expression)));
        return names;
    }

    /**
     * Returns the metric names in a PromQL expression: all words except strings, matchers, label lists, functions and
     * keywords.
     */
    private static Set<String> extractMetricNames(String expression) {
        String bare = expression
                .replaceAll("\"[^\"]*\"", "")
                .replaceAll("\\{[^}]*}|\\[[^\\]]*]", "")
                .replaceAll("\\b(by|on|without|ignoring|group_left|group_right) *\\([^)]*\\)", "");
        Matcher names =
                Pattern.compile("(?<![\\w.])[a-zA-Z_:][\\w:]*+(?! *\\()").matcher(bare);
        return names.results()
                .map(name -> name.group())
                .filter(name -> !Set.of("and", "or", "unless").contains(name))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Map<String, String> readAlertRules() throws IOException {
        Map<String, String> alerts = new TreeMap<>();
        ALERT.matcher(Files.readString(ALERTS)).results().forEach(rule -> alerts.put(rule.group(1), rule.group(2)));
        return alerts;
    }

    private static List<String> rowTitles(Dashboard dashboard) {
        return dashboard.panels().stream()
                .filter(panel -> panel.get("type").getAsString().equals("row"))
                .map(panel -> panel.get("title").getAsString())
                .toList();
    }

    private static List<String> queryExpressions(Dashboard dashboard) {
        return dashboard.queries().values().stream().flatMap(List::stream).toList();
    }

    private static void assertPromtoolSucceeds(String... arguments) throws IOException, InterruptedException {
        List<String> command =
                new ArrayList<>(List.of(ClientTools.fetchProgram("promtool").toString()));
        command.addAll(List.of(arguments));
        Shell.Result result = Shell.run(command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
