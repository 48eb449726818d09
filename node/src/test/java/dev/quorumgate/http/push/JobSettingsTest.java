package dev.quorumgate.http.push;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.common.text.Reason;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.JobProblems;
import dev.quorumgate.gateway.jobs.TestJobs;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.JobOrder;
import dev.quorumgate.gateway.rules.InvalidRulesException;
import dev.quorumgate.gateway.rules.JobSettingsParser;
import dev.quorumgate.gateway.rules.RuleWarnings;
import dev.quorumgate.gateway.rules.RulesParser;
import dev.quorumgate.gateway.rules.UnmonitoredJobs;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.server.QueryString;
import dev.quorumgate.metrics.format.GoQuote;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.Command;
import dev.quorumgate.state.rules.JobSettings;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.rules.Rules;
import dev.quorumgate.state.rules.ScheduleSpec;
import dev.quorumgate.state.rules.StoreLimits;
import dev.quorumgate.state.runs.JobRunCounters;
import dev.quorumgate.state.view.StateView;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Goal: a job can set its own schedule through ping parameters. */
class JobSettingsTest {
    private JobFixture scene;
    private TestServer server;

    @BeforeEach
    void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
        server = scene.backdate("999H");
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    private String ping(String ago, String path) throws IOException {
        return scene.backdate(ago).get("/ping/job/" + path).text();
    }

    @Test
    void pingScheduleSurvivesGroupDeletionUntilCleared() throws IOException {
        ping("30H", "a/0?schedule=0+3+*+*+*&schedule=Sat%2012:00&timezone=europe/berlin");
        ping("30H", "a/log?grace=2h");
        server.delete("/metrics/job/a");

        assertThat(scene.jobStates()).containsExactly("a overdue");
        assertThat(scene.fetchJob("a").at("/schedule/origin").asText()).isEqualTo("ping");
        assertThat(scene.fetchJob("a").at("/description/settings").toString())
                .contains("0 3 * * *; Sat 12:00", "Europe/Berlin", "grace: 2h");

        ping("29H", "a?schedule=none");
        assertThat(scene.jobStates()).containsExactly("a new");
    }

    @Test
    void pingSettingsCannotHideFailuresOfAnotherTeam() throws IOException {
        ping("2M", "shared/team/b/3");
        server.applyRules("access: [{user: '*', match: '{team=\"a\"}', may: push}, {user: '*', may: scrape}]");

        assertThat(ping("1M", "shared/team/a/0?fail_after=10")).isEqualTo("OK");
        assertThat(ping("1M", "shared/team/a/0?run_labels=team")).contains("may not push");
        assertThat(ping("1M", "own/team/a/1?fail_after=10")).isEqualTo("OK");
        assertThat(scene.jobStates()).containsExactly("shared failing, exit_code: exit code 3", "own new");
    }

    @Test
    void ruleOverridesPingSettings() throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: never, fail_after: 1}]");
        ping("30H", "a?expected_every=1h");
        ping("30H", "b/1?fail_after=3");

        assertThat(scene.jobStates()).containsExactly("b failing, exit_code: exit code 1", "a ok");
    }

    @ParameterizedTest
    @CsvSource({
        "schedule=H+2+*+*+*, Jenkins",
        "schedule=, five fields",
        "grace=90, such as 90s",
        "tz=UTC, write timezone",
        "schedule=daily&timezone=Mars, Europe/Berlin"
    })
    void invalidSettingWarnsButKeepsRunAndSchedule(String query, String advice) throws IOException {
        ping("2M", "a?expected_every=1h");

        assertThat(ping("1M", "a/7?" + query)).startsWith("OK\nwarning: ").contains(advice);
        assertThat(scene.jobStates()).containsExactly("a failing, exit_code: exit code 7");
        assertThat(scene.fetchJob("a").at("/schedule/interval_seconds").asInt()).isEqualTo(3600);
        assertThat(server.get("/").text()).contains(advice);
    }

    @ParameterizedTest
    @CsvSource({
        "expected_every=none&schedule=0+3+*+*+*, ''",
        "schedule=none&expected_every=1d, ''",
        "expected_every=1d&timezone=Europe/Berlin, timezone needs schedule",
        "expected_every=1d&grace=3600&fail_after=0, 'got \"3600\"; fail_after: expected'",
        "expected_every=1d&run_labels=job, run_labels: expected",
        "expected_every=1d&schedule=H+2+*+*+*, Jenkins",
        "expected_every=9d&schedule=daily, expected_every is ignored"
    })
    void validScheduleSurvivesOtherSettings(String query, String warning) throws IOException {
        String response = ping("72H", "a/0?" + query);

        assertThat(response).contains(warning);
        assertThat(response.contains("warning: ")).isEqualTo(!warning.isEmpty());
        assertThat(scene.jobStates()).containsExactly("a overdue");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            expect_every=1d                     | write expected_every instead of expect_every
            expectedEvery=1d&grace=soon         | write expected_every instead of expectedEvery
            excepted_every=1d                   | write expected_every instead of excepted_every
            amp;expected_every=1d               | write expected_every instead of amp;expected_every
            every=1day                          | write expected_every instead of every
            interval=1h                         | write expected_every instead of interval
            shedule=daily                       | write schedule instead of shedule
            Schedule=daily                      | write schedule instead of Schedule
            cron=0+3+*+*+*                      | write schedule instead of cron
            expected_every=1day                 | got "1day"
            expected_every=                     | got ""
            schedule=H+2+*+*+*                  | Jenkins
            schedule=daily&timezone=Berlin      | such as Europe/Berlin
            schedule=daily&tz=UTC               | write timezone instead of tz
            schedule=daily&timezon=Asia/Tokyo   | write timezone instead of timezon
            timezone=UTC                        | timezone needs schedule
            schedule=daily+UTC&timezone=CET     | the time zones CET and UTC conflict
            schedule=3:00+UTC&schedule=4:00+CET | the time zones UTC and CET conflict
            schedule=TZ=Mars+0+3+*+*+*          | got 'Mars'
            schedule=daily+Mars                 | the time zone is unknown
            """)
    void failedAttemptToStateScheduleNamesItsMistake(String query, String mistake) {
        JobSettingsParser.Result result = JobSettingsParser.parse(QueryString.parse(query));

        assertThat(result.settings().schedule()).isEmpty();
        assertThat(result.scheduleError().text()).contains(mistake).doesNotContain("soon");
        assertThat(result.error().text()).contains(result.scheduleError().text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "period=2026-12&create=1&env=&interval=0",
                "scheduler=airflow&scheduled=03:00&schedule_id=7&reschedule=1&module=a",
                "cron=1&expected=100&expected_rows=5&expected_ver=2&tz=UTC",
                "grace=soon&run-labels=pod",
                "schedule=none&timezone=UTC",
                "expected_every=never&shedule=daily",
                "expected_every=1d&schedule=H+2+*+*+*"
            })
    void otherParametersAreNoFailedSchedule(String query) {
        assertThat(JobSettingsParser.parse(QueryString.parse(query))
                        .scheduleError()
                        .text())
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            *-*-* 02:00:00 UTC                    | ''      | *-*-* 02:00:00 | UTC
            Mon-Sat 3:00 Europe/Berlin            | ''      | Mon-Sat 3:00   | Europe/Berlin
            daily utc                             | Etc/UTC | daily          | Etc/UTC
            CRON_TZ=America/Chicago 0 9 * * *     | ''      | 0 9 * * *      | America/Chicago
            TZ="Asia/Tokyo"\\r\\n0 9 * * mon\\r\\n | ''      | 0 9 * * mon    | Asia/Tokyo
            3:00 CET; 15:00 CET                   | CET     | 3:00; 15:00    | CET
            0 9 * * sat                           | CET     | 0 9 * * sat    | CET
            """)
    void zoneInScheduleAppliesInPingsAndRules(String text, String timezone, String cron, String zone)
            throws InvalidRulesException {
        String schedule = text.translateEscapes();
        JobSettingsParser.Result ping = JobSettingsParser.parse(
                timezone.isEmpty()
                        ? Map.of("schedule", List.of(schedule))
                        : Map.of("schedule", List.of(schedule), "timezone", List.of(timezone)));
        String rule = "rules: [{match: '{}', schedule: " + GoQuote.quote(schedule)
                + (timezone.isEmpty() ? "" : ", timezone: " + timezone) + "}]";

        assertThat(ping.error().text()).isEmpty();
        assertThat(ping.settings().schedule()).contains(ScheduleSpec.ofCron(cron, zone));
        assertThat(RulesParser.parse(rule).list().get(0).schedule())
                .isEqualTo(ping.settings().schedule());
    }

    @Test
    void validScheduleSurvivesForbiddenRunLabels() throws IOException {
        server.applyRules("access: [{user: '*', match: '{team=\"a\"}', may: push}, {user: '*', may: scrape}]");

        assertThat(ping("72H", "a/team/a/0?run_labels=team&expected_every=1d")).contains("may not push");
        assertThat(scene.jobStates()).containsExactly("a overdue");
    }

    @ParameterizedTest
    @CsvSource({
        "'0?rid=a start?rid=a', false",
        "'start?rid=a 0?rid=a start?rid=a', false",
        "'0 start', false",
        "'0?rid=a start?rid=b', true",
        "'start 0 start', true",
        "'start?rid=a 0?rid=a start?rid=a 0?rid=a start?rid=a', true"
    })
    void startThatArrivesAfterItsOwnEndIsNoNewRun(String pings, boolean isNewRun) throws IOException {
        scene.backdate("13H");
        for (String suffix : pings.split(" ", -1)) {
            server.get("/ping/job/a/" + suffix);
        }

        assertThat(scene.jobStates().get(0)).startsWith(isNewRun ? "a failing, unfinished" : "a new");
        assertThat(server.log
                        .latestView()
                        .history()
                        .runCounters()
                        .forJob("a")
                        .count(JobRunCounters.Result.UNFINISHED, Long.MAX_VALUE))
                .isEqualTo(isNewRun ? 1 : 0);
    }

    @ParameterizedTest
    @CsvSource({"true, 10, false", "true, 30, true", "false, 30, false", "false, 90, true"})
    void repeatedStartIsNewRunSoonerThanDelayedStart(boolean wasStarted, int delaySeconds, boolean isNewRun)
            throws IOException {
        if (wasStarted) {
            ping("13H" + delaySeconds + "S", "a/start?rid=a");
        }
        ping("13H" + (delaySeconds - 1) + "S", "a/0?rid=a");
        ping("13H", "a/start?rid=a");

        assertThat(scene.jobStates().get(0)).startsWith(isNewRun ? "a failing, unfinished" : "a new");
    }

    @Test
    void groupKeepsItsOwnTimeLimitAmongShorterGroupsOfItsCheck() throws IOException {
        ping("30H", "a/pod/long/start?run_labels=pod");
        ping("27H", "a/pod/long/0");
        for (int i = 0; i < 40; i++) {
            ping("20H", "a/pod/short/start?run_labels=pod");
            server.get("/ping/job/a/pod/short/0");
        }
        ping("2H", "a/pod/long/start?run_labels=pod");

        assertThat(TestJobs.evaluator(server.log.latestView(), Permissions.ALL, Instant.now())
                        .findFailingGroupKeys())
                .isEmpty();
    }

    @Test
    void groupUsesTheTimeLimitOfItsCheck() throws IOException {
        ping("30H", "a/task/long/pod/p1/start?run_labels=pod");
        ping("27H", "a/task/long/pod/p1/0");
        for (int i = 0; i < 200; i++) {
            ping("20H", "a/task/short/start");
            server.get("/ping/job/a/task/short/0");
        }
        ping("2H", "a/task/long/pod/p2/start?run_labels=pod");

        StateView view = server.log.latestView();
        assertThat(TestJobs.evaluator(view, Permissions.ALL, Instant.now()).findFailingGroupKeys())
                .isEmpty();
        assertThat(TestJobs.evaluator(view, Permissions.ALL, Instant.now().plus(Duration.ofHours(5)))
                        .findFailingGroupKeys())
                .hasSize(1);
    }

    @Test
    void tenThousandJobsAreTrackedWithBoundedAlerts() {
        TestReplica replica = new TestReplica();
        JobSettings daily = JobSettingsParser.parse(Map.of("schedule", List.of("0 3 * * *")))
                .settings();
        replica.applyAll(IntStream.range(0, 21_000)
                .mapToObj(i -> new Command.Ping(
                        GroupingKey.ofJob("nightly-" + i),
                        Command.Signal.LOG,
                        0,
                        0,
                        "",
                        "",
                        daily,
                        Reason.NONE,
                        Reason.NONE,
                        Reason.NONE,
                        true,
                        StoreLimits.UNLIMITED,
                        "host:1"))
                .toList());

        assertThat(JobList.of(
                                TestJobs.evaluator(replica.view(), Permissions.ALL, Instant.now()),
                                any -> true,
                                JobOrder.PROBLEMS_FIRST)
                        .count(Job.State.OVERDUE))
                .isEqualTo(21_000);
        assertThat(TestJobs.problems(replica.view(), Instant.now()).alerts()).hasSize(JobProblems.ALERTS_MAX);
    }

    @Test
    void ruleChangeWarnsOfShadowedSettingsAndUnmonitoredJobs() throws Exception {
        String rulesYaml =
                "rules: [{match: '{job=~\"etl-.*\"}', expected_every: 7d, failed_when: 'ok == 0'}, {match: '{job=\"etl-orders\"}', schedule: [daily, '12:00']}]";
        server.applyRules(rulesYaml);
        ping("1M", "etl-users");

        assertThat(RuleWarnings.find(Rules.NONE, RulesParser.parse(rulesYaml), Map.of()))
                .singleElement()
                .asString()
                .startsWith("schedule of rule 2 never applies");
        assertThat(UnmonitoredJobs.findWarnings(Rules.NONE, server.log.latestView()))
                .hasSize(2)
                .allMatch(line -> line.endsWith("\"etl-orders\", \"etl-users\""));
    }
}
