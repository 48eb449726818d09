package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.FailureCause;
import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.gateway.jobs.model.PastRun;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.rules.Permissions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Verifies that the settings, run counts and failures of one check do not affect the job's other checks. */
@Tag("slow")
class ChecksTest {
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

    private void ping(String ago, String path) throws IOException {
        assertThat(scene.backdate(ago).get("/ping/job/a" + path).text()).isEqualTo("OK");
    }

    private Job job() {
        return TestJobs.evaluator(server.log.latestView(), Permissions.ALL, Instant.now())
                .findJob("a")
                .orElseThrow();
    }

    private List<String> alerts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_problem");
    }

    private String scrapeRunCounts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_runs_total").stream()
                .map(line -> line.replaceAll(".*result=|[\"}]", ""))
                .collect(Collectors.joining(", "));
    }

    @Test
    void checksOfSameJobKeepSeparateSchedules() throws IOException {
        ping("5H", "/kind/hourly?expected_every=1h");
        ping("1M", "/kind/nightly?expected_every=1d");

        assertThat(alerts())
                .singleElement()
                .asString()
                .contains("kind=\"hourly\"", "overdue")
                .doesNotContain("severity");
    }

    @Test
    void overdueHostWithLearnedScheduleRaisesInfoAlert() throws IOException {
        for (int hours = 12; hours >= 0; hours--) {
            for (String host : hours > 3 ? List.of("x", "y") : List.of("y")) {
                scene.backdate(hours + "H").put("/metrics/job/a/instance/" + host, "m 1\n");
            }
        }
        assertThat(scene.jobStates()).containsExactly("a overdue");
        assertThat(alerts())
                .singleElement()
                .asString()
                .contains("pushed_instance=\"x\"", "severity=\"info\"", "schedule_origin=\"learned\"");
        List<Job.Advice> advice = job().checks().get(0).advice().stream().toList();
        assertThat(advice).extracting(Job.Advice::parameter).containsExactly("");

        server.applyRules("rules:\n" + advice.get(0).rule());
        assertThat(alerts()).singleElement().asString().doesNotContain("learned");

        server.applyRules("rules: [{match: '{}', expected_every: 1h, labels: {severity: page}}]");
        assertThat(scene.jobStates()).containsExactly("a overdue");
        assertThat(alerts()).singleElement().asString().contains("pushed_instance=\"x\"", "severity=\"page\"");

        server.applyRules("rules: [{match: '{}', expected_every: 1d}]");
        assertThat(alerts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void ruleDoesNotHideOverdueHostWithPingSchedule(int runs) throws IOException {
        for (int hours = 9; hours >= 0; hours--) {
            for (String host : hours > 9 - runs ? List.of("x", "y") : List.of("y")) {
                ping(hours + "H", "/instance/" + host + "?expected_every=1h");
            }
        }
        List<String> withoutRule = alerts();

        server.applyRules("rules: [{match: '{}', expected_every: 1h}]");

        assertThat(scene.jobStates()).containsExactly("a overdue");
        assertThat(alerts()).hasSize(1).isEqualTo(withoutRule);
    }

    @ParameterizedTest
    @ValueSource(strings = {"build=1", "ds=2026-03-01"})
    void retiringExactRunIdRemovesOnlyMatchingGroup(String label) throws IOException {
        ping("2H", "/" + label.replace('=', '/').replaceFirst("1$", "2"));
        ping("1H", "/" + label.replace('=', '/') + "/1");

        assertThat(scene.runCli("job", "retire", "a", "-g", label).exitCode()).isZero();

        assertThat(job().groupCount()).isEqualTo(1);
        assertThat(alerts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "run_labels: []", "each_group: true"})
    void ruleExpectsEachCheckToRun(String setting) throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1h, " + setting + "}]");
        scene.backdate("5H").put("/metrics/job/a/env/prod", "m 1\n");
        scene.backdate("4H").put("/metrics/job/a/env/prod", "m 1\n");
        server.delete("/metrics/job/a/env/prod");
        scene.backdate("1M").put("/metrics/job/a/env/staging", "m 1\n");

        assertThat(alerts()).singleElement().asString().contains("env=\"prod\"").doesNotContain("info", "run_labels");
    }

    @Test
    void eachGroupTurnsOffAutomaticGroupingAndRejectsFalse(@TempDir Path directory) throws IOException {
        ping("2M", "/build/1/1");
        ping("1M", "/build/2/0");
        Path file = Files.writeString(directory.resolve("rules.yml"), "rules: [{match: '{}', each_group: false}]");

        assertThat(scene.runCli("rules", "apply", file.toString()).err())
                .contains("each_group", "run_labels: [instance]");
        assertThat(alerts()).isEmpty();

        server.applyRules("rules: [{match: '{}', each_group: true}]");
        assertThat(alerts()).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"'', 4", "pod, 4", "'', 250", "pod, 250"})
    void addingRunLabelsMergesChecksOfOldRuns(String incomplete, int runs) throws IOException {
        for (int run = runs; run > 0; run--) {
            ping(run + "H", "/pod/p" + run + "/build/" + run + "/0?expected_every=1h&run_labels=" + incomplete);
        }
        assertThat(scene.jobStates()).containsExactly("a overdue");

        ping("1M", "/pod/p0/build/0/0?expected_every=1h&run_labels=pod,build");

        assertThat(job().checkCount()).isOne();
        assertThat(alerts()).isEmpty();
    }

    @Test
    void emptyingRunLabelsDoesNotRestoreAutomaticGrouping() throws IOException {
        ping("3M", "/tenant/3f9a0c17be21/1?run_labels=tenant");
        ping("2M", "/tenant/3f9a0c17be22?run_labels=tenant");
        ping("1M", "/tenant/3f9a0c17be23?run_labels=");

        assertThat(job().checkCount()).isEqualTo(3);
        assertThat(job().state()).isEqualTo(Job.State.FAILING);
    }

    @ParameterizedTest
    @CsvSource({"'', FAILING", "run_labels: [], FAILING", "run_labels: [host_name], OK"})
    void newOtlpHostsClearFailureOnlyIfRunLabelsNamesHost(String setting, Job.State state) throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1d, failed_when: 'ok == 0', " + setting + "}]");
        for (int host = 0; host < 3; host++) {
            scene.exportOkGauge(
                    "service.name=a host.name=db-" + host,
                    Instant.now().minus(Duration.ofHours(50 - 24L * host)),
                    host);
        }

        assertThat(job().state()).isEqualTo(state);
        assertThat(alerts()).allMatch(alert -> alert.contains("run_labels: [host_name]"));
    }

    @Test
    void runLabelsInPingMergeAndSplitChecks() throws IOException {
        ping("3M", "/agent/x/1");
        ping("2M", "/agent/y?run_labels=agent");
        assertThat(job().checkCount()).isEqualTo(1);

        ping("1M", "/agent/z?run_labels=none");
        assertThat(job().checkCount()).isEqualTo(3);
    }

    @Test
    void warnsAboutMisspelledGrace() throws IOException {
        assertThat(server.get("/ping/job/a?expected_every=1d&garce=5m").text())
                .contains("write grace instead of garce");
    }

    @Test
    void warnsAboutMisspelledRunLabel() throws IOException {
        assertThat(server.get("/ping/job/a/instance/x?run_labels=instnace").text())
                .contains("warning: run_labels names no label");
    }

    @Test
    void hostParameterDoesNotCreateSeparateCheck() throws IOException {
        ping("2M", "/1?host=x");
        assertThat(alerts()).singleElement().asString().contains("host=\\\"x\\\"");

        ping("1M", "/0?host=y");
        assertThat(alerts()).isEmpty();
        assertThat(job().runs()).extracting(PastRun::host).containsExactly("x", "y");
    }

    @Test
    void overlappingPodsCountAsSingleRun() throws IOException {
        ping("9M", "/pod/a-29000000-x7k2p/start");
        ping("8M", "/pod/a-29000000-b4n8q/start");
        ping("7M", "/pod/a-29000000-x7k2p/1");
        ping("6M", "/pod/a-29000000-b4n8q/0");

        assertThat(job().state()).isEqualTo(Job.State.FAILING);
        assertThat(scene.runTimeline("a")).isEqualTo("failed:120");
    }

    @Test
    void refusalOfUnstoredPodIsClearedByNextPushNotByPing() throws IOException {
        scene.backdate("3M").put("/metrics/job/a/pod/a-29000000-x7k2p", "m one\n");
        ping("2M", "/pod/a-29000001-b4n8q");
        assertThat(alerts()).hasSize(1);

        scene.backdate("1M").put("/metrics/job/a/pod/a-29000001-b4n8q", "m 1\n");
        server.delete("/metrics/job/a/pod/a-29000001-b4n8q");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void buildsShareFailAfterCount() throws IOException {
        List<Integer> alerts = new ArrayList<>();
        for (int build = 1; build <= 3; build++) {
            ping(9 - build + "S", "/agent/x/build/" + build + (build <= 2 ? "/1" : "/0") + "?fail_after=2");
            alerts.add(alerts().size());
        }

        assertThat(alerts).containsExactly(0, 1, 0);
    }

    @Test
    void exportsFromOtherHostsDoNotClearFailure() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'ok == 0', expected_every: 1d}]");
        for (int host = 0; host < 30; host++) {
            scene.exportOkGauge(
                    "service.name=a host.name=db-" + host, Instant.now().minusSeconds(100 - host), Math.min(host, 1));
        }
        assertThat(job().failure().map(FailureCause::host)).contains("db-0");
        assertThat(job().checks().get(0).advice()).isEmpty();

        scene.exportOkGauge("service.name=a host.name=db-0", Instant.now(), 1);
        assertThat(job().failure()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/start", "/log"})
    void runWithExportAndFailurePingCountsOnce(String firstPing) throws IOException {
        ping("3S", firstPing);
        scene.exportOkGauge("service.name=a", Instant.now().minusSeconds(2), 1);
        ping("0S", "/1");

        assertThat(scrapeRunCounts()).isEqualTo("failed 1, ok 0, unfinished 0");
        assertThat(job().runs()).extracting(PastRun::result).containsExactly(PastRun.Result.FAILED);
    }

    @Test
    void runIsCountedWithWorstResult() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'ok == 0'}]");
        for (int run = 0; run < 4; run++) {
            scene.backdate(9 - run + "H1S").put("/metrics/job/a", "ok " + run / 2 + "\n");
            ping(9 - run + "H", "/" + run % 2);
        }
        ping("3H", "/start?max_duration=1m");
        ping("2H", "/0");

        assertThat(scrapeRunCounts()).isEqualTo("failed 3, ok 1, unfinished 1");
        assertThat(scene.runTimeline("a")).startsWith("failed failed ok failed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyPostDoesNotCountAsRun(boolean aggregates) throws IOException {
        server.applyRules("rules: [{match: '{}', expected_every: 1h, failed_when: 'errors_total > 0', aggregate: "
                + aggregates + "}]");
        scene.backdate("3H").post("/metrics/job/a", "errors_total 1\n");
        scene.backdate("1M").post("/metrics/job/a", "");

        assertThat(alerts()).hasSize(2);
        assertThat(scene.runTimeline("a")).isEqualTo("failed missed missed");
    }

    @ParameterizedTest
    @ValueSource(strings = {"/build/", "/agent/x/build/"})
    void oldBuildsFollowNewScheduleEvenAfterTwoPings(String build) throws IOException {
        ping("50H", build + "1?expected_every=1h");
        ping("49H59M", build + "1/1");
        ping("26H", build + "2?expected_every=1d");
        ping("2H", build + "3?expected_every=1d");

        assertThat(alerts()).isEmpty();
    }

    @Test
    void numberedHostsAreNotTreatedAsBuilds() throws IOException {
        for (int host = 1; host <= 3; host++) {
            ping(9 - host + "S", "/instance/web-100" + host + (host == 1 ? "/1" : "/0"));
        }
        assertThat(alerts()).hasSize(1);
    }

    @Test
    void refusalIsClearedByOtherAgentsPushNotByPing() throws IOException {
        scene.backdate("4M").put("/metrics/job/a/agent/y", "m 1\n");
        scene.backdate("3M").put("/metrics/job/a/agent/x", "m one\n");
        ping("2M", "/agent/y?run_labels=agent");
        assertThat(alerts()).hasSize(1);

        scene.backdate("1M").put("/metrics/job/a/agent/y", "m 1\n");
        assertThat(alerts()).isEmpty();
    }

    @Test
    void hungPodFailsDespiteSuccessfulParallelPod() throws IOException {
        ping("3H1S", "/pod/a-29000000-x7k2p/start?max_duration=1h");
        ping("3H", "/pod/a-29000000-b4n8q/start");
        ping("2H59M", "/pod/a-29000000-b4n8q/0");

        assertThat(alerts()).singleElement().asString().contains("unfinished");
    }

    @Test
    void failureWithoutHostIsClearedByAnyLaterProcess() throws IOException {
        server.applyRules("rules: [{match: '{}', failed_when: 'ok == 0'}]");
        scene.exportOkGauge("service.name=a", Instant.now().minusSeconds(9), 0);
        assertThat(alerts()).hasSize(1);

        scene.exportOkGauge("service.name=a host.name=x", Instant.now(), 1);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void twoRulesForSameJobRaiseSeparateAlerts() throws IOException {
        server.applyRules(
                "rules: [{match: 'i=~\"x.\"', expected_every: 1h, labels: {team: x}}, {match: '{}', expected_every: 1h, labels: {team: y}}]");
        for (String host : List.of("x1", "x2", "y1", "y2")) {
            ping("3H", "/i/" + host);
        }
        assertThat(alerts()).hasSize(2);
    }

    @Test
    void ruleSuggestedForCronJobIgnoresOtherCronJobs() throws IOException {
        for (int hours = 12; hours >= 0; hours--) {
            for (String name : hours > 3 ? List.of("x", "y") : List.of("y")) {
                ping(hours + "H", "/pod/" + name + "-" + (29_000_900 - 60 * hours) + "-x7k2p");
            }
        }
        List<Job.Advice> advice = job().checks().get(0).advice().stream().toList();

        server.applyRules("rules:\n" + advice.get(advice.size() - 1).rule());

        assertThat(alerts()).singleElement().asString().contains("x-*").doesNotContain("learned");
    }

    @Test
    void unfinishedRunShowsOnlyItsOwnOutput() throws IOException {
        ping("5H", "/start?rid=one&max_duration=1h");
        server.post("/ping/job/a/log?rid=one", "from one");
        assertThat(job().failure().orElseThrow().output()).isEqualTo("from one");

        server.post("/ping/job/a/log?rid=two", "from two");
        assertThat(job().failure().orElseThrow().output()).isEmpty();

        scene.backdate("1M").post("/ping/job/a/1?rid=one", "killed");
        assertThat(job().failure().orElseThrow().output()).isEqualTo("killed");
    }

    @ParameterizedTest
    @CsvSource({
        "expect_every=1d, expected_every",
        "expected_every=1day, expected a duration",
        "schedule=0+3+*+*+*&timezone=Berlin, Berlin"
    })
    void invalidScheduleFailsCheckUntilOneIsStated(String setting, String reason) throws IOException {
        scene.backdate("3M").get("/ping/job/a/start?" + setting);
        ping("2M", "/0?grace=1h");
        assertThat(alerts())
                .singleElement()
                .asString()
                .contains("cause=\"schedule\"", reason)
                .doesNotContain("info");

        server.applyRules("rules: [{match: '{}', expected_every: 1d}]");
        assertThat(alerts()).isEmpty();

        server.applyRules("rules: []");
        ping("1M", "/0?expected_every=never");
        server.get("/ping/job/a/0?" + setting);
        assertThat(alerts()).isEmpty();
    }

    @Test
    void unreadableResultIsReasonOfFailure() throws IOException {
        server.get("/ping/job/a?status=aborted");

        assertThat(job().failure().orElseThrow().reason()).contains("status=aborted", "/fail");
    }
}
