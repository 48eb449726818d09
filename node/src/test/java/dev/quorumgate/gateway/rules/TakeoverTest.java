package dev.quorumgate.gateway.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.command.LogFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: no file silently changes the groups of another, and a team's changes to its own groups cause no warning.
 */
class TakeoverTest {
    private final JobFixture scene = new JobFixture(new TestServer.Builder());

    @TempDir
    Path directory;

    TakeoverTest() throws IOException {}

    @BeforeEach
    void storeRulesAndGroups() throws IOException {
        write("payments.yml", "rules: [{match: '{job=~\"pay-.*\"}', labels: {team: payments}, expected_every: 1d}]");
        write("zz-defaults.yml", "rules: [{match: '{}', labels: {severity: warning}}]");
        assertThat(scene.runCli("rules", "apply", directory.toString()).exitCode())
                .isZero();
        scene.server.put("/metrics/job/pay-settle/instance/a", "m 1\n");
        scene.server.put("/metrics/job/pay-settle/instance/b", "m 1\n");
        scene.server.put("/metrics/job/ads-settle", "m 1\n");
    }

    @AfterEach
    void close() {
        scene.close();
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            analytics.yml | {match: '{job=~".*-settle"}', labels: {team: ads}}        | label team
            analytics.yml | {match: '{instance!=""}', expire_after: 1h}               | expire_after
            web.yml       | {match: '{instance!=""}', aggregate: true}                | aggregate
            web.yml       | {match: '{instance!=""}', max_groups: 0}                 | max_groups: 0
            analytics.yml | {match: '{}', schedule: '0 3 * * *'}                      | schedule
            web.yml       | {match: '{}', schedule: '0 3 * * *'}                      |
            analytics.yml | {match: '{job=~".*-settle"}', labels: {team: payments}}   |
            analytics.yml | {match: '{job=~"ads-.*"}', labels: {severity: critical}}  |
            payments.yml  | {match: '{job=~"pay-.*"}', labels: {severity: critical}}  |
            """)
    void changeToGroupsOfAnotherFileCausesWarning(String file, String rule, String setting) throws IOException {
        write(file, "rules: [" + rule + "]");

        JobFixture.CliResult diff = scene.runCli("rules", "diff", directory.toString(), "-o", "json");
        JobFixture.CliResult apply = scene.runCli("rules", "apply", directory.toString());

        assertThat(diff.out()).contains("\"needs_confirmation\" : false");
        assertThat(apply.exitCode()).isZero();
        assertThat(apply.err().contains("alters")).isEqualTo(setting != null);
        if (setting != null) {
            String warning = "rule " + file + ":1 alters " + setting + " of 2 groups for which payments.yml has rules";
            assertThat(List.of(diff.err(), apply.err())).allMatch(text -> text.contains(warning));
            assertThat(diff.out()).contains("taken_over", "instance=\\\"b\\\"");
            assertThat(scene.runCli("rules", "diff", directory.toString()).err())
                    .doesNotContain("alters");
        }
    }

    @Test
    void scopeEntitlesFileToOverrideTheOperatorsRules() throws IOException {
        write(
                "zz-defaults.yml",
                "scopes: {payments.yml: '{job=~\"pay-.*\"}'}\nrules: [{match: '{instance!=\"\"}', grace: 1h}]");
        assertThat(scene.runCli("rules", "apply", directory.toString(), "--yes").exitCode())
                .isZero();
        write("payments.yml", "# ours\nrules: [{match: '{}', grace: 2h, expected_every: 1d}]");

        JobFixture.CliResult apply = scene.runCli("rules", "apply", directory.toString());

        assertThat(apply.exitCode()).isZero();
        assertThat(apply.err()).doesNotContain("alters");
        assertThat(scene.server.get("/job?name=pay-settle").text()).contains("the schedule of rule payments.yml:2");
        assertThat(scene.server.get("/group?job=pay-settle&instance=a").text()).contains("Rule payments.yml:2");
        assertThat(scene.runCli("group", "get", "--job=pay-settle", "-g", "instance=a", "-o", "json")
                        .out())
                .contains("rule payments.yml:2 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"scopes: {}", "access: [{user: '*', may: read}]"})
    void scopesAndReadNeedAllMembersUpgraded(String text) throws IOException {
        try (JobFixture mixed = new JobFixture(new TestServer.Builder())) {
            mixed.server.log.useFormat(LogFormat.OLDEST_WRITTEN);
            write("zz-defaults.yml", text.replace("{}", "{payments.yml: '{}'}"));

            assertThat(mixed.runCli("rules", "diff", directory.toString()).err())
                    .contains("0.8.0 or later on all members");
            assertThat(mixed.runCli("rules", "apply", directory.toString(), "--yes")
                            .exitCode())
                    .isEqualTo(6);
            assertThat(mixed.server.log.commands()).isEmpty();
        }
    }
}
