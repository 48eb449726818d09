package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorumgate.http.JobScene;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestRules;
import dev.quorumgate.state.command.Command;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: rules determine whether a job is overdue and whether its runs have failed. */
class JobRulesApiTest {
    private static final String BACKUP = "/metrics/job/backup";

    private JobScene scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobScene(TestServer.with());
        server = scene.server;
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    @ParameterizedTest(name = "{0} for {1}")
    @CsvSource({
        "m == 0, 0, failing",
        "m == 0, 1, new",
        "m==0, NaN, new",
        "m != 1, NaN, failing",
        "m < 1e3, 999, failing",
        "m < 1e3, 1000, new",
        "m <= -1.5, -1.5, failing",
        "m > 0, +Inf, failing",
        "m > 0, 0, new",
        "m >= .5, 0.5, failing",
        "other == 0, 0, new"
    })
    void comparesAPushedValue(String condition, String value, String state) throws IOException {
        rule("failed_when: '" + condition + "'").put(BACKUP, "m " + value + "\n");

        assertThat(scene.job("backup").get("state").asText()).isEqualTo(state);
    }

    @Test
    void aConditionAppliesToStoredValuesUntilTheyAreReplaced() throws IOException {
        server.put(BACKUP, "ok{db=\"a\"} 1\nok{db=\"b\"} 0\n");
        rule("failed_when: ['errors > 0', 'ok == 0']");
        assertThat(scene.states())
                .containsExactly("backup failing, condition: ok{db=\"b\"} is 0 (failed_when: ok == 0)");
        assertThat(scene.strip("backup")).isEqualTo("failed");

        server.post(BACKUP, "errors 0\n");
        assertThat(scene.samples("quorumgate_job_failing"))
                .singleElement()
                .asString()
                .contains("cause=\"condition\"");
        assertThat(server.get("/groups?failing=true").text()).contains("failed_when: ok == 0");

        server.post(BACKUP, "ok 1\n");
        assertThat(scene.states()).containsExactly("backup new");
    }

    @Test
    void aFailureOutlivesItsValue() throws IOException {
        rule("failed_when: ['errors > 0', 'ok == 0']").put(BACKUP, "ok 0\n");

        server.post(BACKUP, "errors 0\n");
        server.delete("/api/v2/series/job/backup?match=ok");
        assertThat(scene.states())
                .containsExactly("backup failing, condition: the value 0 was pushed (failed_when: ok == 0)");

        server.put(BACKUP, "errors 0\n");
        assertThat(scene.states()).containsExactly("backup new");
    }

    @Test
    void theStripEndsWithTheLatestRunAndItsReason() throws IOException {
        scene.ago("1H");
        rule("expected_every: 1d");
        int seconds = 9;
        for (String ping : List.of("a/1", "b/0", "b/0", "c/2")) {
            scene.ago(seconds-- + "S").get("/ping/job/backup/instance/" + ping);
        }

        assertThat(scene.strip("backup")).isEqualTo("ok failed");
        assertThat(scene.job("backup").at("/runs/1/reason").asText()).isEqualTo("exit code 2");
    }

    @Test
    void theStripHasNoRunsOfHiddenGroups() throws IOException {
        scene.ago("3H").get("/ping/job/backup/instance/b/0");
        scene.ago("1H").get("/ping/job/backup/instance/a/9");

        server.rules("access: [{user: '*', match: 'instance=\"b\"', may: scrape}]");

        assertThat(scene.strip("backup")).isEqualTo("ok");
    }

    @Test
    void theStripKeepsTheFailureOfADeletedGroup() throws IOException {
        scene.ago("2H").get("/ping/job/backup/pod/a/1");
        scene.ago("1H").get("/ping/job/backup/pod/b/0");

        server.delete(BACKUP + "/pod/a");

        assertThat(scene.strip("backup")).isEqualTo("failed ok");
        assertThat(scene.states()).containsExactly("backup new");
    }

    @Test
    void theStripShowsAnOutageThatIsShorterThanTheGrace() throws IOException {
        Instant hour = Instant.ofEpochSecond(Instant.now().getEpochSecond() / 300 * 300 - 1500);
        scene.at(hour);
        rule("schedule: '*/5 * * * *', grace: 3h");
        for (int minute : new int[] {0, 5, 20, 25}) {
            scene.at(hour.plusSeconds(60L * minute + 2)).put(BACKUP, "m 1\n");
        }

        assertThat(scene.strip("backup")).isEqualTo("ok ok missed missed ok ok");
    }

    @Test
    void aScheduleThatMovesWithItsCrontabRaisesNoAlarm() throws IOException {
        OffsetDateTime due = OffsetDateTime.now(ZoneOffset.UTC).minusHours(7);
        scene.ago("9H").put(BACKUP, "m 1\n");

        server.live();
        rule("schedule: '" + due.getMinute() + " " + due.getHour() + " * * *'");

        assertThat(scene.states()).containsExactly("backup ok");
    }

    @Test
    void aScheduleForOneHostIsNotMetByAnother() throws IOException {
        scene.ago("5H").rules("rules: [{match: '{job=\"backup\",instance=\"b\"}', schedule: '@hourly'}]");
        server.live().put(BACKUP + "/instance/a", "m 1\n");
        assertThat(scene.states()).containsExactly("backup overdue");

        server.put(BACKUP + "/instance/b", "m 1\n");
        server.delete(BACKUP + "/instance/b");
        assertThat(scene.states()).containsExactly("backup ok");
    }

    @Test
    void aSumIsJudgedByItsLastPushAndNotByItsTotal() throws IOException {
        rule("aggregate: true, failed_when: 'errors_total > 0'").put(BACKUP, "errors_total 2\n");
        assertThat(scene.states())
                .containsExactly("backup failing, condition: the value 2 was pushed (failed_when: errors_total > 0)");

        server.put(BACKUP, "errors_total 0\n");
        assertThat(scene.states()).containsExactly("backup new");
    }

    @Test
    void theStripHasOneEntryForEachRunOnAllHosts() throws IOException {
        scene.ago("10H");
        rule("failed_when: 'ok == 0'");
        for (int hours : new int[] {9, 8, 7, 6, 5, 4, 1, 0}) {
            for (int host = 3; host > 0; host--) {
                scene.ago(hours + "H" + host + "M")
                        .put(BACKUP + "/host/" + host, hours == 5 && host == 2 ? "ok 0\n" : "ok 1\n");
            }
        }

        assertThat(scene.strip("backup")).isEqualTo("ok ok ok ok failed ok missed missed ok ok");
        assertThat(scene.states()).containsExactly("backup ok");
    }

    @Test
    void aScheduleExpectsAJobThatHasNeverPushed() throws IOException {
        ZonedDateTime due =
                ZonedDateTime.now(ZoneId.of("Asia/Kolkata")).minusHours(2).truncatedTo(ChronoUnit.MINUTES);
        String schedule = "schedule: '" + due.getMinute() + " " + due.getHour() + " * * *', timezone: Asia/Kolkata";
        scene.ago("30H");
        rule(schedule);

        assertThat(scene.states()).containsExactly("backup overdue");
        assertThat(scene.strip("backup")).isEqualTo("missed missed");
        assertThat(scene.samples("quorumgate_job_overdue_seconds")).hasSize(1);
        assertThat(server.get("/").text()).contains("Has never run.");

        server.live();
        rule(schedule + ", max_groups: 5");
        assertThat(scene.states()).as("after another change of the rules").containsExactly("backup overdue");

        server.get("/ping/job/backup");
        assertThat(scene.states()).containsExactly("backup ok");
        assertThat(scene.strip("backup")).isEqualTo("missed missed ok");
        assertThat(Instant.parse(scene.job("backup").at("/schedule/next_time").asText()))
                .isEqualTo(due.plusDays(1).toInstant());
    }

    @Test
    void aNewScheduleDoesNotDemandEarlierRunsOfAJobWithoutGroups() throws IOException {
        rule("schedule: '@hourly'");

        assertThat(scene.states()).containsExactly("backup new");
        assertThat(scene.strip("backup")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1h, overdue", "3h, ok"})
    void aScheduleJudgesAnImportedGroup(String grace, String state) throws IOException {
        OffsetDateTime due = OffsetDateTime.now(ZoneOffset.UTC).minusHours(2);
        Command.Push push = (Command.Push) TestRules.put(GroupingKey.ofJob("backup"), "m 1\n");
        Command.Times times = new Command.Times(
                ChronoUnit.NANOS.between(Instant.EPOCH, due.minusHours(23).toInstant()), 0);
        server.log
                .append(new Command.Push(
                        push.key(), push.families(), push.scope(), true, push.limits(), "", Optional.of(times)))
                .join();

        rule("schedule: '" + due.getMinute() + " " + due.getHour() + " * * *', grace: " + grace);

        assertThat(scene.states()).containsExactly("backup " + state);
    }

    @Test
    void aScheduledJobThatDeletesItsGroupHasRun() throws IOException {
        scene.ago("5H");
        rule("schedule: '@hourly'");
        server.live().put(BACKUP, "m 1\n");
        server.delete(BACKUP);

        assertThat(scene.job("backup").get("state").asText()).isNotEqualTo("overdue");
    }

    @Test
    void neverTurnsTheJudgementOff() throws IOException {
        for (int hours = 20; hours > 10; hours--) {
            scene.ago(hours + "H").put(BACKUP, "m 1\n");
        }
        assertThat(scene.states()).containsExactly("backup overdue");

        rule("each_group: true");
        assertThat(scene.states()).as("until its groups have a history").containsExactly("backup overdue");

        rule("expected_every: never");

        assertThat(scene.states()).containsExactly("backup ok");
        assertThat(scene.samples("quorumgate_job_")).isEmpty();
        assertThat(scene.job("backup").get("suggested_rule").isNull()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "each_group: true",
                "each_group: true, expected_every: 1h",
                "each_group: true, schedule: '@hourly'"
            })
    void eachGroupNamesTheSilentHosts(String settings) throws IOException {
        scene.ago("13H");
        rule(settings);
        for (int hours = 12; hours >= 0; hours--) {
            for (int host = 0; host < (hours > 3 ? 11 : 1); host++) {
                scene.ago(hours + "H").put(BACKUP + "/instance/web-" + host, "m 1\n");
            }
        }

        assertThat(scene.states()).containsExactly("backup overdue");
        assertThat(scene.job("backup").get("overdue_groups").findValuesAsText("instance"))
                .hasSize(10)
                .doesNotContain("web-0");
        assertThat(server.get("/").text()).contains("10 of 11 overdue", "web-10");
        assertThat(server.get("/group?job=backup&instance=web-1").text()).contains("This group is overdue");
        assertThat(server.get("/group?job=backup&instance=web-0").text()).doesNotContain("This group is overdue");

        server.delete("/api/v2/groups?match=job=%22backup%22,instance!=%22web-0%22");
        assertThat(scene.states()).containsExactly("backup ok");
    }

    @Test
    void theSuggestedRuleIsValidAndMatchesItsJob() throws IOException {
        server.put("/metrics/job/it's%20%22%C3%A4%22", "m 1\n");

        server.rules("rules:\n" + scene.get("jobs").at("/jobs/0/suggested_rule").asText());

        assertThat(scene.get("jobs").get("jobs"))
                .singleElement()
                .satisfies(
                        job -> assertThat(job.at("/schedule/source").asText()).isEqualTo("schedule"));
    }

    @Test
    void aGroupShowsItsRulesItsExpiryAndThatItIsASum() throws IOException {
        server.rules("""
                rules:
                  - {match: '{job="backup"}', expire_after: 2h, aggregate: true}
                  - {match: '{job="other"}', expire_after: 1h}
                  - {match: '{}', expire_after: 3h, max_groups: 4}
                """).put(BACKUP, "copied_bytes_total 29687012345\n");

        JsonNode group = scene.get("groups").at("/groups/0");
        assertThat(group.get("aggregated").asBoolean()).isTrue();
        assertThat(Instant.parse(group.get("expiry_time").asText()))
                .isCloseTo(Instant.now().plus(Duration.ofHours(2)), within(1, ChronoUnit.MINUTES));
        assertThat(group.get("rules").toString())
                .contains("expire_after: 2h", "max_groups: 4")
                .doesNotContain("1h", "3h");
        assertThat(server.get("/group?job=backup").text())
                .contains("expire_after: 2h", "27.6 GiB", "29687012345")
                .doesNotContain("Replace the whole group");
        assertThat(server.get("/rules").text()).contains("1 of 4 groups", "0 groups", "aggregate: true");
    }

    private TestServer rule(String settings) {
        return server.rules("rules: [{match: '{job=\"backup\"}', " + settings + "}]");
    }
}
