package dev.quorumgate.admin.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.admin.cli.doctor.Findings.Severity;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.state.rules.Rules;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScrapeConfigCheckTest {
    private static final ScrapeConfigCheck.ScrapedCluster THREE_NODES =
            new ScrapeConfigCheck.ScrapedCluster(Set.of("host1", "host2", "host3"), 3, List.of());

    private static final String RECOMMENDED_CONFIG = """
            global: {scrape_interval: 15s}
            scrape_configs:
              - job_name: other
                scrape_interval: 10m
                static_configs: [{targets: ["host1:9100", "host2:9100"]}]
              - job_name: quorumgate-pushed
                honor_labels: true
                params: {"collect[]": [pushed]}
                static_configs: [{targets: ["balancer:80"]}]
              - job_name: nodes
                params: {"collect[]": [node]}
                static_configs: [{targets: ["host1:9091"]}, {targets: ["host2:9091", "host3:9091"]}]
            """;

    private static final String PUSHGATEWAY_CONFIG = """
            scrape_configs:
              - job_name: pushgateway
                honor_labels: true
                static_configs:
                  - targets: ["gateway:9091"]
            """;

    private static final String ACCESS = """
            access:
              - {user: prometheus, may: [scrape]}
              - {user: batch, may: [push]}
              - {user: etl, match: '{job="etl"}', may: [scrape]}
              - {user: ops, may: [admin]}
            """;

    @Test
    void acceptsRecommendedConfig() {
        assertThat(runCheck(RECOMMENDED_CONFIG, THREE_NODES)).containsExactly("OK: no common error found");
    }

    @Test
    void acceptsPushgatewayConfigForSingleNode() {
        assertThat(runCheck(
                        PUSHGATEWAY_CONFIG, new ScrapeConfigCheck.ScrapedCluster(Set.of("127.0.0.1"), 1, List.of())))
                .containsExactly("OK: no common error found");
    }

    @ParameterizedTest(name = "{2}")
    @CsvSource(delimiter = '|', textBlock = """
            honor_labels: true | honor_labels: false | ERROR: without honor_labels
            params: {"collect[]": [pushed]} | params: {} | ERROR: it has one target
            "balancer:80" | "host1:9091", "host2:9091" | ERROR: each pushed series is scraped from 2 targets
            job_name: quorumgate-pushed | job_name: quorumgate-pushed, scrape_interval: 10m | ERROR: scraped every 600 s
            job_name: quorumgate-pushed | job_name: quorumgate-pushed, scrape_interval: 150s | WARNING: scraped every 150 s
            [node] | [pushed] | ERROR: each pushed series is scraped by several jobs
            [node] | [all] | ERROR: collect[]=all returns 400
            [pushed] | [node] | ERROR: no job scrapes the pushed series
            {targets: ["host1:9091"]}, | '' | WARNING: it scrapes 2 of 3 nodes
            scrape_configs: | rules: | ERROR: no job in it seems to scrape this cluster
            scrape_configs: | '[' | ERROR: it is not valid YAML
            """)
    void reportsCommonConfigErrors(String correct, String wrong, String finding) {
        String replacement = wrong.replace(", scrape_interval", "\n    scrape_interval");

        List<String> findings = runCheck(RECOMMENDED_CONFIG.replace(correct, replacement), THREE_NODES);

        assertThat(findings).anyMatch(each -> each.startsWith(finding)).noneMatch(each -> each.startsWith("OK"));
    }

    @Test
    void reportsPushgatewayConfigUsedForCluster() {
        assertThat(runCheck(PUSHGATEWAY_CONFIG, THREE_NODES))
                .hasSize(1)
                .first()
                .asString()
                .startsWith("ERROR: it has one target")
                .contains("the nodes' own counters come from a different node each time");
        assertThat(runCheck(PUSHGATEWAY_CONFIG.replace("\"gateway:9091\"", "a:9091, b:9091, c:9091"), THREE_NODES))
                .hasSize(1)
                .first()
                .asString()
                .startsWith("ERROR: each pushed series is scraped from 3 targets");
    }

    @Test
    void checksScrapeJobSelectedByName() {
        ScrapeConfigCheck.ScrapedCluster named = new ScrapeConfigCheck.ScrapedCluster(Set.of(), 1, List.of("batch"));
        String file = PUSHGATEWAY_CONFIG.replace("pushgateway", "batch").replace("true", "false");

        assertThat(runCheck(file, named)).singleElement().asString().startsWith("ERROR: without honor_labels");
    }

    @Test
    void limitsWhatAliasesRepeat() {
        StringBuilder aliases = new StringBuilder("a0: &a0 {x: y}\n");
        for (int i = 1; i < 24; i++) {
            aliases.append("a%d: &a%d {<<: *a%d, z: *a%d}\n".formatted(i, i, i - 1, i - 1));
        }

        assertThat(runCheck(aliases + RECOMMENDED_CONFIG, THREE_NODES))
                .singleElement()
                .asString()
                .contains("the aliases up to here repeat");
        assertThat(runCheck(aliases.substring(0, aliases.indexOf("a5:")) + RECOMMENDED_CONFIG, THREE_NODES))
                .allMatch(finding -> finding.startsWith("OK"));
    }

    @Test
    void reportsYamlErrorLineWithoutLeakingContent() {
        assertThat(runCheck("basic_auth:\n  password: [secret\njobs: 1\n", THREE_NODES))
                .singleElement()
                .asString()
                .startsWith("ERROR: it is not valid YAML: line 3: ")
                .doesNotContain("secret");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            scheme: http                                                | 2 | ERROR: the nodes require basic auth
            authorization: {credentials: secret}                        | 2 | ERROR: the nodes require basic auth
            basic_auth: {username: prometheus}                          | 2 | ERROR: the nodes require basic auth
            basic_auth: {password: secret}                              | 2 | ERROR: no node has the user ""
            basic_auth: {username: promethues, password: secret}        | 2 | ERROR: no node has the user "promethues"
            basic_auth: {username: batch, password: secret}             | 2 | ERROR: the user "batch" lacks the permission
            basic_auth: {username: etl, password: secret}               | 1 | ERROR: the user "etl" may scrape only some
            basic_auth: {username: prometheus, password_file: password} | 1 | OK
            basic_auth: {username: ops, password_ref: password}         | 1 | OK
            basic_auth: {username_file: user, password: secret}         | 1 | OK
            """)
    void reportsScrapeJobsLackingCredentialsOrPermission(String setting, int count, String finding) throws Exception {
        ScrapeAuthCheck access =
                new ScrapeAuthCheck(false, Set.of("prometheus", "batch", "etl", "ops"), RulesParser.parse(ACCESS));

        assertThat(runCheck(configWithJobSetting(setting), THREE_NODES, access))
                .hasSize(count)
                .allSatisfy(each -> assertThat(each).startsWith(finding).doesNotContain("secret"));
    }

    @Test
    void onlyCertificateIdentifiesUserWithoutBasicAuth() throws Exception {
        ScrapeAuthCheck access = new ScrapeAuthCheck(false, Set.of(), RulesParser.parse(ACCESS));

        assertThat(runCheck(
                        configWithJobSetting("basic_auth: {username: prometheus, password: secret}"),
                        THREE_NODES,
                        access))
                .hasSize(2)
                .allMatch(each -> each.startsWith("ERROR: an anonymous client lacks the permission"));
        assertThat(runCheck(configWithJobSetting("tls_config: {cert_file: prometheus.crt}"), THREE_NODES, access))
                .containsExactly("OK: no common error found");
    }

    @Test
    void reportsPlaintextScrapeJobWhenNodesUseTls() {
        ScrapeAuthCheck access = new ScrapeAuthCheck(true, Set.of(), Rules.NONE);

        assertThat(runCheck(RECOMMENDED_CONFIG, THREE_NODES, access))
                .containsExactly("ERROR: the nodes use TLS, and the job does not");
        assertThat(runCheck(configWithJobSetting("scheme: https"), THREE_NODES, access))
                .containsExactly("OK: no common error found");
    }

    private static String configWithJobSetting(String setting) {
        return RECOMMENDED_CONFIG.replace("    params:", "    " + setting + "\n    params:");
    }

    private static List<String> runCheck(String text, ScrapeConfigCheck.ScrapedCluster cluster) {
        return runCheck(text, cluster, ScrapeAuthCheck.UNRESTRICTED);
    }

    private static List<String> runCheck(
            String text, ScrapeConfigCheck.ScrapedCluster cluster, ScrapeAuthCheck access) {
        Findings findings = new Findings();
        ScrapeConfigCheck.run(text, cluster, access, findings);
        findings.toList().stream()
                .filter(each -> each.severity() != Severity.OK)
                .forEach(each -> assertThat(each.advice()).as(each.message()).isNotEmpty());
        return findings.toList().stream()
                .map(each -> each.severity() + ": " + each.message())
                .toList();
    }
}
