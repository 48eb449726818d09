package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.sun.net.httpserver.HttpServer;
import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.clustertests.features.SampleJobs;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.shipped.AlertRules;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import dev.quorumgate.clustertests.harness.shipped.Guide;
import dev.quorumgate.clustertests.harness.shipped.Wrapper;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.yaml.snakeyaml.Yaml;

/**
 * Goal: with the shipped alerts and the manual's configuration, each team is notified of its own failed and missed
 * runs. The learned intervals of plain pushers are discarded, and no outage is reported as a job's recovery.
 */
@ClusterTest
@Tag("long")
class TeamAlertsTest {
    private static final String RULES = """
            rules:
            - {match: '{job="index"}', expected_every: 1s, grace: 1s, labels: {team: search}}
            - {match: '{job="invoices"}', labels: {team: payments}}
            """;

    private static final List<String> TEAMS =
            List.of("payments", "search", "ads", "billing", "data", "identity", "infra", "mail", "maps", "shop");

    private static final String HASH_OF_SECRET = "$2y$04$IEgWgBuj8E47NmgHNysSMO/PpUNZafWbgyH9SBB969vcEo2m29Fge";

    /** Longer than the shortened {@code keep_firing_for}, a scrape, an evaluation and a notification together. */
    private static final Duration RESOLVE_TIME = Duration.ofSeconds(20);

    /** Maps each received notification (receiver, summary and description) to its job page URL. */
    private final Map<String, String> notifications = new ConcurrentHashMap<>();

    /** The job of each "resolved" notification. */
    private final List<String> resolvedJobs = new CopyOnWriteArrayList<>();

    private final List<String> slackMessages = new CopyOnWriteArrayList<>();

    private final AtomicInteger heartbeats = new AtomicInteger();
    private volatile String password = "secret";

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
                                "/payments The job dump is failing on db-2. exit code 137 (SIGKILL) on {instance=\"db-2\",team=\"payments\"}",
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
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void companyDeclaresItsJobsInDirectoryAndMovesToPasswords(TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("prometheus-alertmanager"), "skipped: the program 'prometheus-alertmanager' is missing");
        Path rules = run.directory("rules");
        for (String team : TEAMS) {
            Files.writeString(rules.resolve(team + ".yml"), declareJobs(team));
        }
        String access =
                "access: [{user: (anonymous), match: '{}', may: push}, {user: (anonymous), may: scrape}]\nscopes:\n"
                        + TEAMS.stream()
                                .map("  %1$s.yml: '{job=~\"%1$s-.*\"}'\n"::formatted)
                                .collect(Collectors.joining());
        Files.writeString(rules.resolve("00-platform.yml"), access);
        Path web = Files.writeString(run.directory("web").resolve("web.yml"), "{}");
        TestCluster cluster = run.cluster()
                .flags("--rules.file=" + rules, "--web.config.file=" + web)
                .start();
        String alertmanager = startAlertmanager(run, startWebhook(run));
        Prometheus prometheus = startPrometheus(run, cluster, alertmanager);
        Gateway gateway = cluster.followers().get(0).gateway();

        curl(gateway.url() + "/ping/job/search-7/1");
        curl(gateway.url() + "/ping/job/payments-0/2");
        Await.untilAsserted(
                "each team has its messages",
                () -> assertThat(notifications)
                        .containsOnlyKeys(
                                "/search The job search-7 is failing. exit code 1",
                                "/search The job search-crawl is overdue. a run was due at TIME",
                                "/search The job search-index is overdue. a run was due at TIME",
                                "/payments The job payments-0 is failing. exit code 2"));
        assertThat(curl("http://" + alertmanager + "/api/v2/alerts?filter=severity%3Dcritical&filter=team%3Dpayments"))
                .contains("payments-0");
        assertThat(cluster.cli().runChecked("job", "list", "--limit=0").out().lines())
                .hasSizeGreaterThan(5000);

        AtomicBoolean isDone = new AtomicBoolean();
        run.addCleanup(() -> isDone.set(true));
        String plaintext = "127.0.0.1:" + FreePorts.allocate();
        Balancers.startHaProxy(
                run,
                "haproxy",
                cluster.allNodes().stream().map(node -> node.address().http()).toList(),
                "",
                List.of(
                        "BALANCER_PLAINTEXT=" + plaintext,
                        "BALANCER_CERTIFICATE="
                                + Certificates.create(run.directory("balancer"), "tls")
                                        .certificate("tls")));
        Gateway legacy = new Gateway(URI.create("http://" + plaintext));
        Await.until(
                "the plaintext port accepts pushes",
                () -> Shell.run(List.of("curl", "-fs", legacy.url() + "/ping/job/mail-1"))
                        .succeeded());
        FutureTask<Void> pushes = new FutureTask<>(() -> pushUntil(isDone, cluster.allNodes(), legacy));
        new Thread(pushes).start();
        Files.writeString(web, "basic_auth_users: {payments: " + HASH_OF_SECRET + "}");
        Await.untilAsserted(
                "the operator sees that the team still pushes anonymously",
                () -> assertThat(prometheus.query("quorumgate_anonymous_push_time_seconds{pushed_job='payments-1'}"))
                        .hasSize(3));
        Files.writeString(
                rules.resolve("payments.yml"),
                declareJobs("payments") + "access: [{user: payments, may: [push, read]}]");
        Files.writeString(rules.resolve("00-platform.yml"), access.replace("{}", "{job!~\"payments-.*\"}"));
        Await.until(
                "the team needs its password",
                () -> gateway.push("/job/payments-2", "m 1\n").status() == 401);
        long closedAt = Instant.now().getEpochSecond();
        Await.untilAsserted(
                "only the other teams push anonymously",
                () -> assertThat(prometheus.query(
                                "max by (pushed_job) (quorumgate_anonymous_push_time_seconds) > " + (closedAt + 5)))
                        .hasSize(TEAMS.size() - 1));
        rotatePassword(cluster, web, prometheus);
        isDone.set(true);
        pushes.get();

        Files.delete(rules.resolve("payments.yml"));
        cluster.leader().log().awaitMessage("alarm=" + Alarm.Kind.BAD_CONFIG);
        assertThat(gateway.get("/rules?q=payments.yml").text()).contains("differs from these rules", "payments-0");
        pushAsTeam(gateway, "payments");
        Files.writeString(rules.resolve("payments.yml"), "rules: [{match: '{}', grace: soon}]");
        Await.untilAsserted("only the team sees the cause of its error", () -> {
            assertThat(curl(gateway.url().replace("//", "//payments:rotated@") + "/rules"))
                    .contains("payments.yml:1:30: grace: expected a duration");
            assertThat(gateway.get("/rules").text())
                    .contains("payments.yml blocks all changes")
                    .doesNotContain("soon");
        });
    }

    /** Follows the three steps of the guide, while the team keeps pushing. */
    private void rotatePassword(TestCluster cluster, Path web, Prometheus prometheus) throws Exception {
        String hash = Shell.runChecked(List.of("htpasswd", "-nbBC", "4", "", "rotated"))
                .strip()
                .substring(1);
        Files.writeString(web, "basic_auth_users: {payments: [" + hash + ", " + HASH_OF_SECRET + "]}");
        String lastUse = "quorumgate_old_password_time_seconds{user='payments', pushed_job='payments-1'}";
        Await.untilAsserted(
                "all nodes know both passwords",
                () -> assertThat(prometheus.query(lastUse)).hasSize(3));
        assertThat(curl(cluster.leader().gateway().url().replace("//", "//payments:rotated@") + "/credentials"))
                .contains("payments-1", "an old password");

        password = "rotated";
        Await.until(
                "the old password is unused",
                () -> prometheus.query(lastUse + " > time() - 5").isEmpty());

        Files.writeString(web, "basic_auth_users: {payments: " + hash + "}");
        for (ClusterNode node : cluster.allNodes()) {
            Await.until(
                    "the old password is rejected",
                    () -> !Shell.run(List.of(
                                    "curl",
                                    "-fs",
                                    "-upayments:secret",
                                    node.gateway().url() + "/rules"))
                            .succeeded());
        }
    }

    @ParameterizedTest
    @EnumSource
    void criticalJobMutesOtherTeamOnlyWithStockInhibitRules(InhibitRules rules, TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("prometheus-alertmanager"), "skipped: the program 'prometheus-alertmanager' is missing");
        TestCluster cluster = run.cluster().nodes(1).start();
        cluster.cli().applyRules("rules: [{match: '{team=\"search\"}', labels: {severity: critical}}]");
        String alertmanager = startAlertmanager(run, startWebhook(run), rules);
        startPrometheus(run, cluster, alertmanager);
        String ping = cluster.leader().gateway().url() + "/ping/job/dump/team/";

        curl(ping + "search/1");
        Await.until("the critical alert has arrived", () -> !notifications.isEmpty());
        curl(ping + "data/113?host=%3C!channel%3E");

        if (rules == InhibitRules.STOCK) {
            Await.untilAsserted(
                    "the other team's alert is muted",
                    () -> assertThat(curl("http://" + alertmanager + "/api/v2/alerts?filter=team%3Ddata"))
                            .contains("\"state\":\"suppressed\""));
            return;
        }
        Await.untilAsserted(
                "Slack has the reason and the link",
                () -> assertThat(slackMessages)
                        .singleElement()
                        .asString()
                        .containsPattern(
                                "The job dump is failing. exit code 113 .* <http://\\S+/job\\?name=dump\\|Open")
                        .contains("&lt;!channel")
                        .doesNotContain("<!channel"));
    }

    /** The inhibit rules with which the guide's configuration is tested. */
    enum InhibitRules {
        GUIDE,
        CHART,
        /** The chart's example without our label, as kube-prometheus-stack ships it. */
        STOCK;

        String apply(String guide) throws IOException {
            String example = Files.readString(Build.root().resolve("docker/helm/quorumgate/examples/scrape.yaml"))
                    .lines()
                    .filter(line -> line.startsWith("#       "))
                    .map(line -> line.substring("#       ".length()) + "\n")
                    .collect(Collectors.joining());
            return this == GUIDE
                    ? guide
                    : guide.substring(0, guide.indexOf("inhibit_rules:"))
                            + (this == CHART ? example : example.replace(", problem_id", ""));
        }
    }

    /**
     * Returns a file with 500 jobs that are not due yet. The first is critical, and two more of one team are overdue.
     */
    private static String declareJobs(String team) {
        StringBuilder text = new StringBuilder("rules:\n");
        for (int i = 0; i < 500; i++) {
            text.append("  - match: '{job=\"%s-%d\"}'\n    schedule: '%d 3 * * *'\n    grace: 2h\n"
                            .formatted(team, i, i % 60))
                    .append(i == 0 ? "    labels: {severity: critical}\n" : "");
        }
        if (team.equals("search")) {
            text.append("  - {match: '{job=~\"search-(index|crawl)\"}', expected_every: 1s, grace: 1s}\n");
        }
        return text + "  - {match: '{}', labels: {team: %s}}\n".formatted(team);
    }

    private Void pushUntil(AtomicBoolean isDone, List<ClusterNode> nodes, Gateway legacy) throws Exception {
        for (int i = 0; !isDone.get(); i++) {
            pushAsTeam(nodes.get(i % nodes.size()).gateway(), TEAMS.get(i % TEAMS.size()));
            pushAsTeam(legacy, "mail");
        }
        return null;
    }

    /** Only one team has a password, and its client sends it only after a challenge. */
    private void pushAsTeam(Gateway gateway, String team) throws Exception {
        Shell.runChecked(List.of(
                "sh",
                "-c",
                "echo 'm 1' | curl -fsS --data-binary @- "
                        + (team.equals("payments") ? "--anyauth -u payments:" + password + " " : "") + gateway.url()
                        + "/metrics/job/" + team + "-1"));
    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void reportsOnlyRealRecoveriesAcrossOutages(TestRun run) throws Exception {
        assumeTrue(
                Shell.isOnPath("prometheus-alertmanager"), "skipped: the program 'prometheus-alertmanager' is missing");
        TestCluster cluster = run.cluster().start();
        cluster.cli().applyRules(RULES);
        Prometheus prometheus = startPrometheus(run, cluster, startAlertmanager(run, startWebhook(run)));
        for (String job : List.of("dump", "fixed-during-failover", "fixed-before", "fixed-after")) {
            ping(cluster, job, 1);
        }
        Await.until("four failures and a missed run have arrived", () -> notifications.size() == 5);

        ClusterNode oldLeader = cluster.leader();
        oldLeader.kill();
        ping(cluster, "fails-during-failover", 1);
        ping(cluster, "fixed-during-failover", 0);
        Await.until(
                "two nodes report a failure and a recovery",
                () -> !resolvedJobs.isEmpty()
                        && notifications.keySet().stream().anyMatch(text -> text.contains("fails-during-failover")));
        oldLeader.start();
        cluster.awaitAllReady();
        prometheus.awaitScrapingFor(RESOLVE_TIME);
        assertThat(resolvedJobs).as("after a restart of one node").containsExactly("fixed-during-failover");
        assertThat(heartbeats).hasPositiveValue();

        ClusterNode survivor = cluster.leader();
        ping(cluster, "fixed-before", 0);
        for (ClusterNode node : cluster.nodesExcept(survivor)) {
            node.kill();
        }
        Await.until(
                "quorum is lost",
                () -> prometheus.query("quorumgate_raft_has_leader == 1").isEmpty());
        prometheus.awaitScrapingFor(RESOLVE_TIME);
        assertThat(resolvedJobs).as("without quorum").doesNotContain("dump", "index", "fixed-after");

        int heartbeatsBefore = heartbeats.get();
        survivor.kill();
        prometheus.awaitScrapingFor(RESOLVE_TIME);
        assertThat(resolvedJobs).as("without nodes").doesNotContain("dump", "index", "fixed-after");
        assertThat(heartbeats).hasValue(heartbeatsBefore);

        cluster.startAll();
        cluster.awaitAllReady();
        ping(cluster, "fixed-after", 0);
        Await.until("the heartbeat is back", () -> heartbeats.get() > heartbeatsBefore);
        Await.until("the recovery has arrived", () -> resolvedJobs.contains("fixed-after"));
        prometheus.awaitScrapingFor(RESOLVE_TIME);
        assertThat(resolvedJobs).containsExactlyInAnyOrder("fixed-during-failover", "fixed-before", "fixed-after");
        assertThat(prometheus.unhealthyRules()).isEmpty();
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
                "guide", Guide.readCodeBlock("jobs.md", "Wrap a job", "crontab"),
                "page", gateway.get("/").text().replace("&#34;", "\""));
        List<String> expected = new ArrayList<>();

        for (Map.Entry<String, String> source : sources.entrySet()) {
            String job = source.getKey();
            String options = source.getValue()
                    .replaceFirst("(?s).*?quorumgate-run backup (.*?) -- .*", "$1")
                    .replaceFirst("http://\\S+", gateway.url());
            Wrapper.run(gateway.url(), job + "-fails " + options, "false");
            Wrapper.run(gateway.url(), job + "-stops " + options.replace("1d", "1s --grace 1s"), "true");
            expected.add("/operators The job " + job + "-fails is failing. exit code 1 on {host=\""
                    + Shell.runChecked(List.of("uname", "-n")).strip() + "\"}");
            expected.add("/operators The job " + job + "-stops is overdue. a run was due at TIME");
        }

        Await.untilAsserted(
                "the operators are notified", () -> assertThat(notifications).containsOnlyKeys(expected));
    }

    @Test
    void teamPrometheusAlertsOnTeamJobsWithDocumentedRules(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Gateway gateway = cluster.node("n1").gateway();
        for (String ping : List.of(
                "dump/team/payments/1", "billing/team/payments?expected_every=1s&grace=1s", "index/team/search/1")) {
            curl(gateway.url() + "/ping/job/" + ping);
        }
        cluster.cli().applyRules("access: [{user: '*', match: '{team=\"payments\"}', may: scrape}]");
        String advice = Files.readString(Build.root().resolve("docs/reference/prometheus.md"))
                .split("Copy four rules", 2)[1]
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
                .withReplacement("keep_firing_for: 3m", "keep_firing_for: 10s")
                .withReplacement("} > 300", "} > 1")
                .text();
    }

    private static void ping(TestCluster cluster, String job, int exitCode) throws Exception {
        curl(cluster.leader().gateway().url() + "/ping/job/" + job + "/team/payments/" + exitCode);
    }

    private static String curl(String url) throws Exception {
        return Shell.runChecked(List.of("curl", "-fsS", "--retry", "3", url));
    }

    private String startWebhook(TestRun run) throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            JsonObject message = JsonParser.parseString(body).getAsJsonObject();
            if (exchange.getRequestURI().getPath().equals("/heartbeat")) {
                heartbeats.incrementAndGet();
            }
            if (message.has("attachments")) {
                JsonObject attachment =
                        message.getAsJsonArray("attachments").get(0).getAsJsonObject();
                slackMessages.add(attachment.get("text").getAsString());
            }
            for (JsonElement alert : message.has("alerts") ? message.getAsJsonArray("alerts") : new JsonArray()) {
                JsonObject annotations = alert.getAsJsonObject().getAsJsonObject("annotations");
                if (!annotations.has("job_url")) {
                    continue;
                }
                if (alert.getAsJsonObject().get("status").getAsString().equals("resolved")) {
                    resolvedJobs.add(alert.getAsJsonObject()
                            .getAsJsonObject("labels")
                            .get("pushed_job")
                            .getAsString());
                } else {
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
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("ok".getBytes(StandardCharsets.UTF_8));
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
        return startAlertmanager(run, webhook, InhibitRules.GUIDE);
    }

    private static String startAlertmanager(TestRun run, String webhook, InhibitRules rules) throws Exception {
        String route = rules.apply(readYamlExample("Route the alerts"))
                .replaceAll("https://[^/]+", webhook)
                .replace("_interval: 1m", "_interval: 1s")
                .replace("route:\n", "route:\n  group_wait: 1s\n  group_interval: 1s\n");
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

    private static Prometheus startPrometheus(TestRun run, TestCluster cluster, String alertmanager) throws Exception {
        Path directory = run.directory("prometheus");
        Files.writeString(directory.resolve("alerts.yml"), alertRulesWithShortDelays());
        Files.writeString(directory.resolve("heartbeat.yml"), readYamlExample("Add an external heartbeat"));
        Path configuration = Files.writeString(directory.resolve("prometheus.yml"), """
    global: {scrape_interval: 2s, evaluation_interval: 2s}
    rule_files: [alerts.yml, heartbeat.yml]
    %s
    scrape_configs:
      - {job_name: quorumgate, honor_labels: true, params: {'collect[]': [node]}, static_configs: [{targets: %s}]}
    """.formatted(
                        readYamlExample("Set up Prometheus").replace("alertmanager:9093", alertmanager),
                        cluster.allNodes().stream()
                                .map(node -> "'" + node.gateway().url().replace("http://", "") + "'")
                                .toList()));
        return Prometheus.start(
                run,
                "prometheus",
                List.of(),
                configuration,
                "127.0.0.1:" + FreePorts.allocate(),
                List.of("--rules.alert.resend-delay=2s"));
    }
}
