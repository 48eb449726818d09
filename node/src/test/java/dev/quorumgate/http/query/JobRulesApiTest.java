package dev.quorumgate.http.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorumgate.http.JobFixture;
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

    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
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
    void failedWhenComparesPushedValue(String condition, String value, String state) throws IOException {
        applyBackupRule("failed_when: '" + condition + "'").put(BACKUP, "m " + value + "\n");

        assertThat(scene.fetchJob("backup").get("state").asText()).isEqualTo(state);
    }

    @Test
    void failedWhenAppliesToStoredValuesUntilReplaced() throws IOException {
        server.put(BACKUP, "ok{db=\"a\"} 1\nok{db=\"b\"} 0\n");
        applyBackupRule("failed_when: ['errors > 0', 'ok == 0']");
        assertThat(scene.jobStates())
                .containsExactly("backup failing, condition: ok{db=\"b\"} is 0 (failed_when: ok == 0)");
        assertThat(scene.runTimeline("backup")).isEqualTo("failed");

        server.post(BACKUP, "errors 0\n");
        assertThat(scene.scrapeSamples("quorumgate_job_failing"))
                .singleElement()
                .asString()
                .contains("cause=\"condition\"");
        assertThat(server.get("/groups?failing=true").text()).contains("failed_when: ok == 0");

        server.post(BACKUP, "ok 1\n");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void jobKeepsFailingAfterFailingSeriesIsDeleted() throws IOException {
        applyBackupRule("failed_when: ['errors > 0', 'ok == 0']").put(BACKUP, "ok 0\n");

        server.post(BACKUP, "errors 0\n");
        server.delete("/api/v2/series/job/backup?match=ok");
        assertThat(scene.jobStates())
                .containsExactly("backup failing, condition: the value 0 was pushed (failed_when: ok == 0)");

        server.put(BACKUP, "errors 0\n");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void timelineEndsWithLatestRunAndFailureReason() throws IOException {
        scene.backdate("1H");
        applyBackupRule("expected_every: 1d");
        int seconds = 9;
        for (String ping : List.of("a/1", "b/0", "b/0", "c/2")) {
            scene.backdate(seconds-- + "S").get("/ping/job/backup/instance/" + ping);
        }

        assertThat(scene.runTimeline("backup")).isEqualTo("ok failed");
        assertThat(scene.fetchJob("backup").at("/runs/1/reason").asText()).isEqualTo("exit code 2");
    }

    @Test
    void timelineOmitsRunsOfGroupsWithoutScrapePermission() throws IOException {
        scene.backdate("3H").get("/ping/job/backup/instance/b/0");
        scene.backdate("1H").get("/ping/job/backup/instance/a/9");

        server.applyRules("access: [{user: '*', match: 'instance=\"b\"', may: scrape}]");

        assertThat(scene.runTimeline("backup")).isEqualTo("ok");
    }

    @Test
    void timelineKeepsFailureOfDeletedGroup() throws IOException {
        scene.backdate("2H").get("/ping/job/backup/pod/a/1");
        scene.backdate("1H").get("/ping/job/backup/pod/b/0");

        server.delete(BACKUP + "/pod/a");

        assertThat(scene.runTimeline("backup")).isEqualTo("failed ok");
        assertThat(scene.jobStates()).containsExactly("backup failing, exit_code: exit code 1");
    }

    @Test
    void timelineShowsOutageShorterThanGracePeriod() throws IOException {
        Instant hour = Instant.ofEpochSecond(Instant.now().getEpochSecond() / 300 * 300 - 1500);
        scene.atTime(hour);
        applyBackupRule("schedule: '*/5 * * * *', grace: 3h");
        for (int minute : new int[] {0, 5, 20, 25}) {
            scene.atTime(hour.plusSeconds(60L * minute + 2)).put(BACKUP, "m 1\n");
        }

        assertThat(scene.runTimeline("backup")).isEqualTo("ok ok missed missed ok ok");
    }

    @Test
    void newScheduleIgnoresDueTimesBeforeItWasSet() throws IOException {
        OffsetDateTime due = OffsetDateTime.now(ZoneOffset.UTC).minusHours(7);
        scene.backdate("9H").put(BACKUP, "m 1\n");

        server.useRealTime();
        applyBackupRule("schedule: '" + due.getMinute() + " " + due.getHour() + " * * *'");

        assertThat(scene.jobStates()).containsExactly("backup ok");
    }

    @Test
    void hostScheduleIsNotSatisfiedByOtherHost() throws IOException {
        scene.backdate("5H").applyRules("rules: [{match: '{job=\"backup\",instance=\"b\"}', schedule: '@hourly'}]");
        server.useRealTime().put(BACKUP + "/instance/a", "m 1\n");
        assertThat(scene.jobStates()).containsExactly("backup overdue");

        server.put(BACKUP + "/instance/b", "m 1\n");
        server.delete(BACKUP + "/instance/b");
        assertThat(scene.jobStates()).containsExactly("backup ok");
    }

    @Test
    void failedWhenUsesLastPushInsteadOfAggregatedTotal() throws IOException {
        applyBackupRule("aggregate: true, failed_when: 'errors_total > 0'").put(BACKUP, "errors_total 2\n");
        assertThat(scene.jobStates())
                .containsExactly("backup failing, condition: the value 2 was pushed (failed_when: errors_total > 0)");

        server.put(BACKUP, "errors_total 0\n");
        assertThat(scene.jobStates()).containsExactly("backup new");
    }

    @Test
    void timelineMergesHostsIntoSingleEntryPerRun() throws IOException {
        scene.backdate("10H");
        applyBackupRule("failed_when: 'ok == 0'");
        for (int hours : new int[] {9, 8, 7, 6, 5, 4, 1, 0}) {
            for (int host = 3; host > 0; host--) {
                scene.backdate(hours + "H" + host + "M")
                        .put(BACKUP + "/host/" + host, hours == 5 && host == 2 ? "ok 0\n" : "ok 1\n");
            }
        }

        assertThat(scene.runTimeline("backup")).isEqualTo("ok ok ok ok failed ok missed missed ok ok");
        assertThat(scene.jobStates()).containsExactly("backup ok");
    }

    @Test
    void scheduledJobThatNeverPushedBecomesOverdue() throws IOException {
        ZonedDateTime due =
                ZonedDateTime.now(ZoneId.of("Asia/Kolkata")).minusHours(2).truncatedTo(ChronoUnit.MINUTES);
        String schedule = "schedule: '" + due.getMinute() + " " + due.getHour() + " * * *', timezone: Asia/Kolkata";
        scene.backdate("30H");
        applyBackupRule(schedule);

        assertThat(scene.jobStates()).containsExactly("backup overdue");
        assertThat(scene.runTimeline("backup")).isEqualTo("missed missed");
        assertThat(scene.scrapeSamples("quorumgate_job_overdue_seconds")).hasSize(1);
        assertThat(server.get("/").text()).contains("Has never run.");

        server.useRealTime();
        applyBackupRule(schedule + ", max_groups: 5");
        assertThat(scene.jobStates()).as("after another change of the rules").containsExactly("backup overdue");

        server.get("/ping/job/backup");
        assertThat(scene.jobStates()).containsExactly("backup ok");
        assertThat(scene.runTimeline("backup")).isEqualTo("missed missed ok");
        assertThat(Instant.parse(
                        scene.fetchJob("backup").at("/schedule/next_time").asText()))
                .isEqualTo(due.plusDays(1).toInstant());
    }

    @Test
    void newScheduleExpectsNoPastRunsOfJobWithoutGroups() throws IOException {
        applyBackupRule("schedule: '@hourly'");

        assertThat(scene.jobStates()).containsExactly("backup new");
        assertThat(scene.runTimeline("backup")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1h, overdue", "3h, ok"})
    void scheduleAppliesToPushTimeOfImportedGroup(String grace, String state) throws IOException {
        OffsetDateTime due = OffsetDateTime.now(ZoneOffset.UTC).minusHours(2);
        Command.Push push = (Command.Push) TestRules.put(GroupingKey.ofJob("backup"), "m 1\n");
        Command.ImportMetadata times = new Command.ImportMetadata(
                ChronoUnit.NANOS.between(Instant.EPOCH, due.minusHours(23).toInstant()), 0);
        server.log
                .append(new Command.Push(
                        push.key(), push.families(), push.scope(), true, push.limits(), "", Optional.of(times)))
                .join();

        applyBackupRule("schedule: '" + due.getMinute() + " " + due.getHour() + " * * *', grace: " + grace);

        assertThat(scene.jobStates()).containsExactly("backup " + state);
    }

    @Test
    void scheduledJobIsNotOverdueAfterDeletingItsGroup() throws IOException {
        scene.backdate("5H");
        applyBackupRule("schedule: '@hourly'");
        server.useRealTime().put(BACKUP, "m 1\n");
        server.delete(BACKUP);

        assertThat(scene.fetchJob("backup").get("state").asText()).isNotEqualTo("overdue");
    }

    @Test
    void expectedEveryNeverDisablesOverdueDetection() throws IOException {
        for (int hours = 20; hours > 10; hours--) {
            scene.backdate(hours + "H").put(BACKUP, "m 1\n");
        }
        assertThat(scene.jobStates()).containsExactly("backup overdue");

        applyBackupRule("each_group: true");
        assertThat(scene.jobStates()).as("until its groups have a history").containsExactly("backup overdue");

        applyBackupRule("expected_every: never");

        assertThat(scene.jobStates()).containsExactly("backup ok");
        assertThat(scene.scrapeSamples("quorumgate_job_")).isEmpty();
        assertThat(scene.fetchJob("backup").get("suggested_rule").isNull()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "each_group: true",
                "each_group: true, expected_every: 1h",
                "each_group: true, schedule: '@hourly'"
            })
    void eachGroupRuleListsOverdueHosts(String settings) throws IOException {
        scene.backdate("13H");
        applyBackupRule(settings);
        for (int hours = 12; hours >= 0; hours--) {
            for (int host = 0; host < (hours > 3 ? 11 : 1); host++) {
                scene.backdate(hours + "H").put(BACKUP + "/instance/web-" + host, "m 1\n");
            }
        }

        assertThat(scene.jobStates()).containsExactly("backup overdue");
        assertThat(scene.fetchJob("backup").get("overdue_groups").findValuesAsText("instance"))
                .hasSize(10)
                .doesNotContain("web-0");
        assertThat(server.get("/").text()).contains("10 of 11 overdue", "web-10");
        assertThat(server.get("/group?job=backup&instance=web-1").text()).contains("This group is overdue");
        assertThat(server.get("/group?job=backup&instance=web-0").text()).doesNotContain("This group is overdue");

        server.delete("/api/v2/groups?match=job=%22backup%22,instance!=%22web-0%22");
        assertThat(scene.jobStates()).containsExactly("backup ok");
    }

    @Test
    void suggestedRuleIsValidAndMatchesItsJob() throws IOException {
        server.put("/metrics/job/it's%20%22%C3%A4%22", "m 1\n");

        server.applyRules(
                "rules:\n" + scene.getJson("jobs").at("/jobs/0/suggested_rule").asText());

        assertThat(scene.getJson("jobs").get("jobs"))
                .singleElement()
                .satisfies(
                        job -> assertThat(job.at("/schedule/source").asText()).isEqualTo("schedule"));
    }

    @Test
    void groupShowsRulesExpiryTimeAndAggregation() throws IOException {
        server.applyRules("""
                rules:
                  - {match: '{job="backup"}', expire_after: 2h, aggregate: true}
                  - {match: '{job="other"}', expire_after: 1h}
                  - {match: '{}', expire_after: 3h, max_groups: 4}
                """).put(BACKUP, "copied_bytes_total 29687012345\n");

        JsonNode group = scene.getJson("groups").at("/groups/0");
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

    private TestServer applyBackupRule(String settings) {
        return server.applyRules("rules: [{match: '{job=\"backup\"}', " + settings + "}]");
    }
}
