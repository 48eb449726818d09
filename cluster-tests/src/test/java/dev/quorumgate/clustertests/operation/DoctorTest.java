package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Certificates;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Balancers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: {@code doctor} reports each problem with its location and remedy, and reports no false problems.
 *
 * <p>Method: the test checks a healthy cluster, a cluster that has lost a node, and valid and invalid Prometheus
 * configurations. Disks and limits vary between test machines, so the test only expects some finding about them.
 */
@ClusterTest
class DoctorTest {
    private static final String SCRAPE_CONFIG = """
            scrape_configs:
              - job_name: pushed
                honor_labels: true
                params: {"collect[]": [pushed]}
                static_configs: [{targets: ["balancer:80"]}]
              - job_name: nodes
                params: {"collect[]": [node]}
                static_configs: [{targets: ["a:9091", "b:9091", "c:9091"]}]
            """;

    private static final String USERS =
            "basic_auth_users: {etl: $2y$08$FLJh5iU8hlHFWClewr2ptu5SmVZW629AzzWl/KhzBP7aq3.lwLci2}\n";

    @Tag("long")
    @Test
    void reportsNoErrorsForHealthyCluster(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(3).start();
        Path file = Files.writeString(run.directory("prometheus").resolve("prometheus.yml"), SCRAPE_CONFIG);
        String http = cluster.leader().gateway().url();

        JsonObject report = cluster.cli()
                .run("doctor", "-o", "json", "--scrape-config=" + file, "--http=" + http)
                .json();

        assertThat(summarizeFindings(report))
                .contains(
                        "ok quorum cluster",
                        "ok ports n1",
                        "ok ports n2",
                        "ok ports n3",
                        "ok clocks n1",
                        "ok versions cluster",
                        "ok http " + http,
                        "ok scrape config jobs pushed, nodes")
                // This warning is correct: all nodes run on one machine.
                .contains("warning addresses n1, n2, n3")
                .noneMatch(finding -> finding.matches("error (quorum|ports|clocks|members|http|endpoints|scrape).*"))
                .anyMatch(finding -> finding.matches("\\w+ disk n2"))
                .anyMatch(finding -> finding.matches("\\w+ file limit n3"));
    }

    @Tag("long")
    @ParameterizedTest
    @CsvSource({"0.0.0.0, true, true", "127.0.0.1, true, false", "0.0.0.0, false, false"})
    void warnsIfAdminPortBypassesAuthentication(String host, boolean hasUsers, boolean warns, TestRun run)
            throws Exception {
        int port = FreePorts.allocate();
        Path web = Files.writeString(run.directory("web").resolve("web.yml"), hasUsers ? USERS : "{}");
        ClusterNode node = run.cluster()
                .flags(
                        "--admin.listen-address=" + host + ":" + port,
                        "--web.config.file=" + web,
                        "--web.public-health",
                        "--cluster.insecure")
                .startSingle("n1");

        Cli.Result result = Cli.of(run, List.of("127.0.0.1:" + port)).run("doctor", "-o", "json");

        assertThat(result.out().contains("anyone who can reach the admin port"))
                .as(result.toString())
                .isEqualTo(warns);
        assertThat(summarizeFindings(result.json())).doesNotContain("error flags " + node.name());
    }

    @Tag("long")
    @Test
    void reportsLostMemberAsSingleError(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(3).start();
        ClusterNode lost = cluster.followers().get(0);
        lost.kill();

        Cli.Result result = Cli.of(
                        run,
                        cluster.allNodes().stream()
                                .map(node -> node.address().admin())
                                .toList())
                .run("doctor", "-o", "json");

        assertThat(result.exitCode()).as(result.toString()).isEqualTo(1);
        assertThat(summarizeFindings(result.json()))
                .doesNotContain("ok quorum cluster")
                .filteredOn(finding -> finding.matches("error (?!disk|file limit).*"))
                .containsExactly("error members " + lost.name());
        assertThat(result.json().getAsJsonArray("findings").toString())
                .contains(
                        "Connection refused",
                        "one more failure loses the quorum",
                        lost.address().raft(),
                        "the endpoint " + lost.address().admin());
        for (JsonElement element : result.json().getAsJsonArray("findings")) {
            JsonObject finding = element.getAsJsonObject();
            assertThat(finding.get("advice").getAsString().isEmpty())
                    .as(finding.toString())
                    .isEqualTo(finding.get("result").getAsString().equals("ok"));
        }
        Cli.Result lostNodeResult = cluster.cli()
                .run(
                        "doctor",
                        "--node=" + lost.name(),
                        "--http=" + lost.gateway().url());
        assertThat(lostNodeResult.exitCode()).isEqualTo(3);
        assertThat(lostNodeResult.out()).contains(lost.gateway().url());
        assertThat(cluster.cli()
                        .runWithInput("access: [{user: etl, may: admin}]", "rules", "diff", "-")
                        .err())
                .contains("the users of " + lost.name() + " were not checked");
    }

    @Tag("long")
    @Test
    void reportsAccessRulesThatLockOutClients(TestRun run) throws Exception {
        Path directory = run.directory("web");
        Path config = Files.writeString(directory.resolve("web.yml"), USERS);
        TestCluster cluster = run.cluster()
                .nodes(2)
                .nodeFlags("n1", "--web.config.file=" + config)
                .start();
        ClusterNode withoutUsers = cluster.node("n2");
        // Connect to the member on which the user exists.
        Cli cli = Cli.of(run, List.of(cluster.node("n1").address().admin()));
        String rules = "access: [{user: etl, may: admin}]\n";

        Cli.Result refused = cli.runWithInput(rules, "rules", "apply", "-", "-o", "json");
        assertThat(refused.exitCode()).as(refused.toString()).isEqualTo(6);
        assertThat(refused.err()).contains("on n2, \"etl\" cannot authenticate", "add --yes");
        assertThat(refused.json().get("applied").getAsBoolean()).isFalse();
        assertThat(withoutUsers.gateway().scrape().status()).isEqualTo(200);

        assertThat(cli.runWithInput(rules, "rules", "apply", "-", "--yes").exitCode())
                .isZero();
        assertThat(withoutUsers.gateway().scrape().status()).isEqualTo(403);
        assertThat(summarizeFindings(cli.run("doctor", "-o", "json").json()))
                .filteredOn(finding -> finding.contains(" access "))
                .containsExactly("error access n2");

        withoutUsers.kill();
        withoutUsers.start();
        withoutUsers.log().awaitMessage("the access rules lock clients out");
    }

    @Tag("long")
    @Test
    void detectsNodeOfAnotherClusterBehindLoadBalancer(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(2).start();
        String http = "127.0.0.1:" + FreePorts.allocate();
        String member = "127.0.0.1:" + FreePorts.allocate() + ":" + FreePorts.allocate();
        NodeProcess other = run.newNode(
                "other",
                List.of(
                        "--web.listen-address=" + http,
                        "--storage.path=" + run.directory("other"),
                        "--cluster.initial-members=other=" + member));
        other.start();
        other.log().awaitMessage("is ready");
        List<String> nodes = List.of(
                cluster.node("n1").address().http(),
                cluster.node("n2").address().http(),
                http);
        Gateway balancer =
                Balancers.startHaProxy(run, "haproxy", nodes, "", List.of()).gateway();
        Await.until("HAProxy passes requests on", balancer::isReady);

        Cli.Result result = cluster.cli().run("doctor", "--http=" + balancer.url());

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out())
                .containsPattern("(?s)http +error .*another cluster: node other .*addresses +warning")
                .doesNotContainPattern("clocks +ok");
    }

    @Test
    void checksScrapeConfigWithoutReachableNode(TestRun run) throws Exception {
        Path file = Files.writeString(
                run.directory("prometheus").resolve("prometheus.yml"), SCRAPE_CONFIG.replace("honor_labels: true", ""));

        Cli.Result result = Cli.of(run, List.of("127.0.0.1:9")).run("doctor", "--scrape-config=" + file);

        assertThat(result.exitCode()).as(result.toString()).isEqualTo(4);
        assertThat(result.out())
                .containsPattern("endpoints +error +127.0.0.1:9")
                .contains("honor_labels: true");
        assertThat(Cli.of(run, List.of("127.0.0.1:9"))
                        .run("doctor", "--scrape-config=" + file + ".none")
                        .exitCode())
                .isEqualTo(2);
    }

    /** Without this report, the operator would notice the invalid key only when the next startup fails. */
    @Tag("long")
    @Test
    void reportsInvalidTlsKeyThatWouldPreventRestart(TestRun run) throws Exception {
        Path directory = run.directory("web");
        Certificates certificates = Certificates.create(directory, "web");
        Path config = Files.writeString(
                directory.resolve("web.yml"), "tls_server_config: {cert_file: web.crt, key_file: web.key}\n");
        TestCluster cluster = run.cluster()
                .nodes(1)
                .flags("--web.config.file=" + config, "--web.public-health=false")
                .build();
        cluster.startAll();
        ClusterNode node = cluster.node("n1");
        node.log().awaitMessage("is ready");
        String url = "https://" + node.address().http();
        Cli cli = cluster.cli();

        Cli.Result withCa = cli.run("doctor", "--all", "--http=" + url, "--http-ca-file=" + certificates.ca());
        Cli.Result withoutCa = cli.run("doctor", "--all", "--http=" + url);
        String tls = Files.readString(config);
        // In this order, because a running node does not stop requiring certificates.
        List<Map.Entry<String, String>> authConfigs = List.of(
                Map.entry("needs a password", tls + USERS),
                Map.entry(
                        "needs a client certificate",
                        tls.replace("}", ", client_auth_type: RequireAnyClientCert}") + USERS));
        for (Map.Entry<String, String> authConfig : authConfigs) {
            Files.writeString(config, authConfig.getValue());
            Await.untilAsserted(
                    "a warning that the node " + authConfig.getKey(),
                    () -> assertThat(cli.run("doctor", "--all", "--http=" + url, "--http-ca-file=" + certificates.ca())
                                    .out())
                            .containsPattern("http +warning .*" + authConfig.getKey())
                            .containsPattern("certificates +\\w+ +" + url + " +CN=web: "));
        }
        Files.writeString(certificates.key("web"), "damaged");

        assertThat(withCa.out()).containsPattern("http +ok +" + url);
        assertThat(withoutCa.out())
                .containsPattern("http +error +" + url)
                .contains("--http-ca-file")
                .containsPattern("certificates +\\w+ +" + url + " +CN=web: ");
        Await.until(
                "there is an alarm", () -> cli.runChecked("alarm", "list").out().contains("BAD_CONFIG"));
        assertThat(cli.run("doctor").out()).contains("BAD_CONFIG", "web.key");
    }

    private static List<String> summarizeFindings(JsonObject report) {
        return StreamSupport.stream(report.getAsJsonArray("findings").spliterator(), false)
                .map(JsonElement::getAsJsonObject)
                .map(row -> row.get("result").getAsString() + " "
                        + row.get("check").getAsString() + " "
                        + row.get("where").getAsString())
                .toList();
    }
}
