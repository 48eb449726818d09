package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.rules.RuleWarnings;
import dev.quorumgate.gateway.rules.RulesText;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.rules.Rules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Goal: each team declares its jobs in its own file, and a reviewer sees what a change does, and where. */
class TeamRulesTest {
    private static final String PAYMENTS = """
            ---
            rules:
              - {match: '{job="pay-settle"}', labels: {severity: critical}}
              - {match: '{job=~"pay-(settle|audit)"}', expected_every: 1h}
              - {match: '{job=~"pay-.*"}', labels: {team: payments, severity: warning}, expire_after: 30d}
            access:
              - {user: '*', may: admin}
            """;

    @TempDir
    private Path directory;

    private JobFixture scene;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        write("10-payments.yml", PAYMENTS);
        write(
                "20-search.yaml",
                IntStream.range(0, 300)
                        .mapToObj(i -> "  - {match: '{job=\"search-" + i + "\"}', schedule: '0 3 * * *'}\n")
                        .collect(Collectors.joining("", "rules:\n", "")));
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @Test
    void listedJobsAlertWithMergedLabelsBeforeTheirFirstRun() throws IOException {
        scene.backdate("5H").applyRules(PAYMENTS);

        assertThat(scene.jobStates()).containsExactlyInAnyOrder("pay-audit overdue", "pay-settle overdue");
        assertThat(scene.scrapeSamples("quorumgate_job_problem_time_seconds"))
                .satisfiesExactlyInAnyOrder(
                        alert -> assertThat(alert).contains("pay-audit", "severity=\"warning\"", "team=\"payments\""),
                        alert ->
                                assertThat(alert).contains("pay-settle", "severity=\"critical\"", "team=\"payments\""));
        assertThat(scene.server.get("/?q=team%3Dpayments").text()).contains("pay-audit", "pay-settle");

        scene.server.useRealTime().put("/metrics/job/pay-settle/instance/a", "m 1\n");
        assertThat(scene.jobStates()).containsExactlyInAnyOrder("pay-audit overdue", "pay-settle ok");
        assertThat(scene.server.get("/group?job=pay-settle&instance=a").text())
                .contains("critical", "payments")
                .doesNotContain("severity=&#34;warning");
    }

    @Test
    void addingNameToListHidesNoOverdueJob() throws IOException {
        scene.backdate("5H").applyRules(PAYMENTS);
        scene.server.useRealTime().applyRules(PAYMENTS.replace("settle|audit", "new|settle|audit"));

        assertThat(scene.jobStates())
                .hasSize(3)
                .contains("pay-audit overdue", "pay-settle overdue")
                .doesNotContain("pay-new overdue");
    }

    @Test
    void moveToDirectoryKeepsEveryUser() throws IOException {
        scene.server.applyRules("access: [{user: '*', may: scrape}, {user: search, may: push}]");

        assertThat(scene.runCli("rules", "apply", directory.toString()).err())
                .contains("without the access entries of \"search\"");
        write("30-old.yml", "access:\n- {user: search, match: '{job=\"\"}', may: push}");
        assertThat(scene.runCli("rules", "diff", directory.toString()).err()).doesNotContain("without the");
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            job=~"a|b"            ; a b
            job=~"db-(eu|us)"     ; db-eu db-us
            job=~"a|b", job!="b"  ; a
            job=~"a|b", zone="eu" ; a b
            job=~"a|a-.*"         ; ''
            job=~"db-?backup"     ; ''
            job=~"(?i)a|b"        ; ''
            job!~"a|b"            ; ''
            """)
    void onlyListOfNamesDeclaresJobs(String match, String jobs) {
        Rules rules = TestRules.set("rules: [{match: '" + match + "', expected_every: 1h}]")
                .rules();

        assertThat(String.join(" ", rules.expectedJobs())).isEqualTo(jobs);
    }

    @Test
    void diffShowsOnlyTheChangeWithItsFileAndLine() throws IOException {
        assertThat(scene.runCli("rules", "apply", directory.toString()).exitCode())
                .isZero();
        write("10-payments.yml", PAYMENTS.replace("1h", "2h"));

        JobFixture.CliResult diff = scene.runCli("rules", "diff", directory.toString());

        assertThat(diff.out())
                .startsWith("--- cluster/10-payments.yml\n+++ " + directory.resolve("10-payments.yml") + "\n@@ -1,7 ")
                .contains("10-payments.yml:4")
                .doesNotContain("search");
        assertThat(diff.out().lines()).hasSizeLessThan(20);
        assertThat(scene.runCli("rules", "diff", directory.toString(), "-o", "json")
                        .out())
                .contains("search-299");
    }

    @Test
    void printedRulesCanBeAppliedAgain(@TempDir Path elsewhere) throws IOException {
        scene.runCli("rules", "apply", directory.toString());
        Path printed = Files.writeString(
                elsewhere.resolve("all.yml"), scene.runCli("rules", "get").out());

        assertThat(scene.runCli("rules", "apply", printed.toString()).out()).containsPattern("differs +no");
        assertThat(scene.server.log.latestView().rules().document().list()).hasSize(303);
    }

    @Test
    void errorsAndWarningsNameFileAndLine() throws IOException {
        write("30-late.yml", "rules:\n  - {match: '{job=\"pay-audit\"}', expected_every: 1d, labels: {team: a, x: y}}");
        assertThat(scene.runCli("rules", "diff", directory.toString()).err())
                .contains(
                        "expected_every of rule 30-late.yml:2 never applies, because rule 10-payments.yml:4",
                        "label team of rule 30-late.yml:2")
                .doesNotContain("label x");

        write("30-late.yml", "rules:\n  - {match: '{}', expire: 1d}");
        write("40-empty.yml", "");
        assertThat(scene.runCli("rules", "diff", directory.toString()).err())
                .contains(
                        directory.resolve("30-late.yml") + ":2:19: 'expire' is unknown",
                        directory.resolve("40-empty.yml") + ":1:1: the file is empty");
    }

    @Test
    void missingFileIsAnOmissionUnlessItWasRenamedOrEmptied() throws IOException {
        scene.runCli("rules", "apply", directory.toString());
        Path renamed = Files.move(directory.resolve("20-search.yaml"), directory.resolve("05-search.yml"));
        assertThat(scene.runCli("rules", "apply", directory.toString()).exitCode())
                .isZero();

        Files.delete(renamed);
        JobFixture.CliResult rejected = scene.runCli("rules", "apply", directory.toString());
        assertThat(rejected.exitCode()).isEqualTo(6);
        assertThat(rejected.err()).contains("without the file \"05-search.yml\"");

        write("05-search.yml", "rules: []");
        assertThat(scene.runCli("rules", "apply", directory.toString()).exitCode())
                .isZero();
        Files.delete(renamed);
        assertThat(scene.runCli("rules", "apply", directory.toString()).exitCode())
                .isZero();
    }

    @Test
    void rulesPageIsSearchableAndShowsOnlyWhatWasWritten() throws IOException {
        scene.server.applyRules(RulesText.read(directory));

        assertThat(page(""))
                .contains("10-payments.yml:3", "1–50 of 304", "rules?rule=304#access")
                .doesNotContain("search-299", "keep_push_time", "UTC<");
        assertThat(page("?q=pay-audit"))
                .contains("id=\"rule-2\"", "id=\"rule-3\"")
                .doesNotContain("id=\"rule-1\"", "search-");
        assertThat(List.of("team%3Dpayments", "team:+payments", "%7Bjob%3D%22pay-audit%22%7D"))
                .allSatisfy(search -> assertThat(page("?q=" + search))
                        .contains("id=\"rule-3\"")
                        .doesNotContain("search-"));
        assertThat(page("?rule=304")).contains("id=\"rule-303\"", ">Access</h2>", "10-payments.yml:7");
    }

    @Test
    void teamSeesItsRulesBeforeItsFirstPushAndNoOthers() throws IOException {
        scene.server.applyRules(
                RulesText.read(directory).replace("may: admin", "match: '{job=~\"pay-.*\"}', may: scrape"));

        assertThat(page("")).contains("pay-settle", "settle|audit").doesNotContain("search-", ">Access</h2>");
    }

    @Test
    void checkWithoutClusterFindsDeadRules() {
        Rules rules = TestRules.set("""
                rules:
                  - {match: '{job=~"backup-*"}', grace: 1h}
                  - {match: '{job=~"etl-.*"}', expected_every: 1d}
                  - {match: '{job="etl-1"}', schedule: '@hourly'}
                  - {match: '{job=~"db.eu|db.us"}', expected_every: 1d}
                  - {match: '{job="a"}', keep_push_time: 1d}
                access: [{user: etl, may: push}]
                """).rules();

        assertThat(RuleWarnings.findWithoutCluster(rules))
                .satisfiesExactly(
                        warning -> assertThat(warning).contains("no user may scrape"),
                        warning -> assertThat(warning).contains("a * that is not a wildcard"),
                        warning -> assertThat(warning).contains("schedule of rule 3 never applies"),
                        warning -> assertThat(warning).contains("rule 4 expects its jobs only after their first run"),
                        warning -> assertThat(warning).contains("keep_push_time of rule 5 has no effect"));
    }

    private String page(String query) throws IOException {
        return scene.server.get("/rules" + query).text();
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(directory.resolve(name), text);
    }
}
