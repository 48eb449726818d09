package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: for each deployment pattern of hosts and containers, the API, the metrics and the CLI show the job state that
 * the manual predicts.
 *
 * <p>Method: ten nightly runs of each pattern are reported through each result source, with and without group expiry.
 */
@Tag("slow")
class CheckPatternsTest {
    /**
     * The test scenarios. The columns are the name, each sender's nightly outcomes, the job state, the alert count, and
     * the end of the run timeline. A sender's outcomes may be followed by a ping setting.
     *
     * <p>Outcomes: {@code .} succeeds, {@code X} fails, {@code R} succeeds on retry, {@code L} succeeds on a retry 14
     * hours later, {@code D} dies after starting, and {@code _} does not run.
     */
    private static final String TABLE = """
            all hosts are good       | instance/db-1 ..........; instance/db-2 ..........                           | ok      | 0 | ....
            a host has recovered     | instance/db-1 .......XX.; instance/db-2 ..........                           | ok      | 0 | .XX.
            a host fails             | instance/db-1 .........X; instance/db-2 ..........                           | failing | 1 | ...X
            a new fleet has a fault  | instance/db-1 _________X; instance/db-2 _________.; instance/db-3 _________. | failing | 1 | X
            it fails and is silent   | instance/db-1 .......X__; instance/db-2 ..........                           | failing | 2 | .X__
            it fails as others join  | instance/db-1 .......XXX; instance/db-2 ________..; instance/db-3 _________. | failing | 1 | .XXX
            a new host fails, dies   | instance/db-1 _______X__; instance/db-2 ..........                           | failing | 2 | .X__
            prod is silent           | env/prod ......____; env/staging ..........                                  | overdue | 1 | .____
            a database is silent     | db/a-pgsql ........__; db/a-mssql ..........                                 | overdue | 1 | .__
            a namespace is silent    | ns/a/pod/etl-SLOT-POD ........__; ns/b/pod/etl-SLOT-POD ..........           | overdue | 1 | .__
            a CronJob has healed     | instance/etl-SLOT-POD/node/nNIGHT .......XX.                                 | ok      | 0 | .
            a CronJob retries        | instance/etl-SLOT-POD ......RRRR                                             | ok      | 0 | X.
            a start by hand failed   | instance/etl-SLOT-POD ..........; instance/etl-manual-POD _______X__         | ok      | 0 | X..
            all pods die             | instance/etl-SLOT-POD .......DDD                                             | failing | 1 | X
            a shard fails            | pod/etl-SLOT-0-POD .........X; pod/etl-SLOT-1-POD ..........                 | failing | 1 | ...X
            a CronJob is suspended   | instance/etl-SLOT-POD .......___                                             | overdue | 1 | .___
            one of two CronJobs ends | instance/a-SLOT-POD ........__; instance/b-SLOT-POD ..........               | overdue | 1 | .__
            a Deployment is mended   | pod/a-7d9c6b5f48-q4wzn .......XX_; pod/a-5c8f7d6b94-t2xkm _________.         | ok      | 0 | .XX.
            a replica fails          | pod/a-7d9c6b5f48-q4wzn .........X; pod/a-7d9c6b5f48-t2xkm ..........         | failing | 1 | ...X
            a container is recreated | instance/3f9a0c17be21 .......XX_; instance/c04d9e6b1a77 _________.           | failing | 2 | .XX_
            CI has healed            | attempt/rNIGHT .......X..                                                    | failing | 2 | X__
            the same, mended         | attempt/rNIGHT .......X.. run_labels=attempt                                 | ok      | 0 | .X..
            a tenant fails           | db/3f9a0c17be21 .........X; db/c04d9e6b1a77 ..........                       | failing | 1 | ...X
            a backfill succeeds      | ds/2026-03-19 _________X; ds/2026-03-01 _________.                           | failing | 1 | X
            the last build fails     | attempt/rNIGHT .........X                                                    | failing | 2 | _X
            CI stops                 | attempt/rNIGHT .......___                                                    | overdue | 1 | ___
            a new crontab is broken  | instance/db-1 ..........; instance/db-2 ______.___                           | overdue | 1 | .___
            two of them are          | instance/db-1 ..........; instance/db-2 ______.___; instance/db-3 ______.___ | overdue | 1 | .___
            hosts join after a trial | instance/db-1 _____X____; instance/db-2 _______...; instance/db-3 ________.. | failing | 2 | ___
            staging builds succeed   | env/prod/build/NIGHT _______X__; env/staging/build/NIGHT ..........          | failing | 2 | X__
            another team succeeds    | team/a/attempt/rNIGHT .......X__; team/b/attempt/rNIGHT ..........           | failing | 3 | X__
            CI stops for prod        | env/prod/attempt/rNIGHT .......___; env/staging/attempt/rNIGHT ..........    | overdue | 1 | ___
            CI runs beside a host    | instance/db-1 ..........; attempt/rNIGHT ......X...                          | failing | 2 | X___
            one good build follows   | build/NIGHT ........X.                                                       | ok      | 0 | .X.
            a build is retried late  | build/NIGHT .....L....                                                       | ok      | 0 | ....
            builds in a pool         | agent/a/build/NIGHT ._._._X___; agent/b/build/NIGHT _._._._...               | failing | 2 | X___
            dates in a pool          | instance/worker-1/ds/2026031NIGHT ._._._.___; instance/worker-2/ds/2026031NIGHT _._._._... | overdue | 1 | ___
            a branch is deleted      | branch/fix/build/NIGHT ____.X____; branch/main/build/NIGHT ..........        | failing | 2 | ___
            preview environments     | env/pr-NIGHT/build/NIGHT ......X...                                          | failing | 2 | X___
            a fixed job id fails     | job_id/pg15-dump .........X; job_id/s3-sync ..........                       | failing | 1 | ...X
            a fixed job id is silent | job_id/101 ......____; job_id/102 ..........                                 | overdue | 1 | .____
            a GitLab job has healed  | ci_job_id/NIGHT ........X.                                                   | ok      | 0 | .X.
            ports are no builds      | db/5432 _________X run_labels=; db/5433 _________. run_labels=; db/5434 _________. run_labels= | failing | 1 | X
            an incomplete list       | attempt/rNIGHT _______... run_labels=                                        | overdue | 1 | __
            a rerun by hand          | instance/db-1 .........X; instance/laptop _________.                         | failing | 1 | X
            the same, mended         | instance/db-1 .........X; instance/laptop _________. run_labels=instance     | ok      | 0 | X.
            a pool of agents         | agent/a ._._._.___; agent/b _._._._...                                       | overdue | 1 | ___
            the same, mended         | agent/a ._._._.___; agent/b _._._._... run_labels=agent                      | ok      | 0 | ....
            a host is replaced       | instance/vm-a .......___; instance/vm-b _______...                           | overdue | 1 | ___
            the same, mended         | instance/vm-a .......___; instance/vm-b _______... run_labels=instance       | ok      | 0 | ....
            """;

    private static final int NIGHTS = 10;
    private static JobFixture scene;

    private final Instant lastNight = Instant.now().minus(Duration.ofHours(9));
    private Instant time = Instant.EPOCH;
    private int pods;

    enum ResultSource {
        PING,
        CONDITION,
        PROCESS,
        REFUSAL
    }

    @BeforeAll
    static void start() throws IOException {
        scene = new JobFixture(TestServer.builder());
    }

    @AfterAll
    static void stop() {
        scene.close();
    }

    static Stream<Arguments> cases() {
        return TABLE.lines()
                .map(line -> line.split(" +\\| ", -1))
                .flatMap(row -> Stream.of(ResultSource.values())
                        // Only a ping reports a start.
                        .filter(source -> source == ResultSource.PING || !row[1].endsWith("DD"))
                        .flatMap(source -> Stream.of(false, true)
                                .map(expires -> Arguments.of(
                                        row[0], source, expires, row[1], row[2], Integer.valueOf(row[3]), row[4]))));
    }

    /** Returns a sample of the cases that covers every pattern, while varying the result source and group expiry. */
    static Stream<Arguments> sampledCases() {
        List<Arguments> allCases = cases().toList();
        return IntStream.range(0, allCases.size()).filter(i -> i % 7 == 0).mapToObj(allCases::get);
    }

    @ParameterizedTest(name = "{0}: {1}, expiry: {2}")
    @MethodSource("sampledCases")
    void sampledPatternsShowExpectedJobState(
            String name,
            ResultSource source,
            boolean expires,
            String senders,
            String state,
            int alerts,
            String timeline)
            throws IOException {
        apiMetricsAndCliShowExpectedJobState(name, source, expires, senders, state, alerts, timeline);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}: {1}, expiry: {2}")
    @MethodSource("cases")
    void apiMetricsAndCliShowExpectedJobState(
            String name,
            ResultSource source,
            boolean expires,
            String senders,
            String state,
            int alerts,
            String timeline)
            throws IOException {
        String nights = simulateNights(source, expires, senders);

        JsonNode job = scene.getJson("jobs?job=etl").at("/jobs/0");
        assertThat(job.path("state").asText()).as(name).isEqualTo(state);
        assertThat(job.get("group_count").asInt() == 0).isEqualTo(expires);
        assertThat(formatTimeline(job)).endsWith(timeline);
        // A refused push explains the missed run after it, which then has no alert.
        assertThat(scene.scrapeSamples("quorumgate_job_problem"))
                .hasSizeBetween(
                        source == ResultSource.REFUSAL && state.equals("failing") ? Math.max(1, alerts - 1) : alerts,
                        alerts);
        assertThat(scrapeRunCounts())
                .containsExactly(
                        source == ResultSource.REFUSAL ? 0 : countOutcomes(nights, "XRL"),
                        countOutcomes(nights, ".RL"),
                        countOutcomes(nights, "D"));
        JsonNode cliJob = scene.fetchJobViaCli("etl");
        assertThat(cliJob.get("state").asText()).isEqualTo(state);
        assertThat(formatTimeline(cliJob)).isEqualTo(formatTimeline(job));
        assertThat(cliJob.get("checks").findValuesAsText("state"))
                .contains(state)
                .isEqualTo(job.get("checks").findValuesAsText("state"));
    }

    /** Simulates all nightly runs, and returns their concatenated outcome symbols. */
    private String simulateNights(ResultSource source, boolean expires, String senders) throws IOException {
        scene.server.log.clear();
        scene.atTime(lastNight.minus(Duration.ofDays(NIGHTS)))
                .applyRules(
                        "rules: [{match: '{}', failed_when: 'ok == 0', resource_labels: [instance, env, db, ns, pod, node, attempt, agent, build, team, ds, branch, job_id, ci_job_id]"
                                + (expires ? ", expire_after: 1s, keep_push_time: 0s" : "") + "}]");
        StringBuilder outcomes = new StringBuilder();
        for (int night = 0; night < NIGHTS; night++) {
            time = lastNight.minus(Duration.ofDays(NIGHTS - 1 - night));
            for (String sender : senders.split("; ", -1)) {
                String[] parts = (sender + " ").split(" ", -1);
                char outcome = parts[1].charAt(night);
                outcomes.append(outcome);
                for (char attempt : (outcome == 'R' || outcome == 'L'
                                ? "X."
                                : outcome == '_' ? "" : String.valueOf(outcome))
                        .toCharArray()) {
                    String labels = parts[0].replace("SLOT", "" + (29_000_000 + 1440 * night))
                            .replace("POD", "x" + (2000 + pods++))
                            .replace("NIGHT", "" + night);
                    time = time.plus(Duration.ofHours(outcome == 'L' && attempt == '.' ? 14 : 0));
                    reportRun(source, labels, attempt, "?expected_every=1d&" + parts[2]);
                }
            }
            scene.expireGroups();
        }
        return outcomes.toString();
    }

    private void reportRun(ResultSource source, String labels, char outcome, String settings) throws IOException {
        String path = "/job/etl/" + labels;
        advanceClock().get("/ping" + path + (source == ResultSource.PING ? "/start" : "/log") + settings);
        if (outcome == 'D') {
            return;
        }
        switch (source) {
            case PING -> advanceClock().get("/ping" + path + (outcome == '.' ? "/0" : "/1"));
            case PROCESS ->
                scene.exportOkGauge(
                        labels.replaceAll("([^/]+)/([^/]+)/?", "$1=$2 ") + "service.name=etl",
                        time.plusSeconds(1),
                        outcome == '.' ? 1 : 0);
            case REFUSAL -> advanceClock().post("/metrics" + path, outcome == '.' ? "ok 1\n" : "ok no\n");
            case CONDITION -> {
                if (labels.startsWith("attempt")) {
                    advanceClock().post("/metrics" + path, "step 1\n");
                }
                advanceClock().post("/metrics" + path, outcome == '.' ? "ok 1\n" : "ok 0\n");
            }
        }
    }

    private TestServer advanceClock() {
        time = time.plusSeconds(20);
        return scene.atTime(time);
    }

    private static String formatTimeline(JsonNode job) {
        return job.get("runs").findValuesAsText("result").stream()
                .map(Map.of("ok", ".", "failed", "X", "missed", "_")::get)
                .collect(Collectors.joining());
    }

    /** Returns the numbers of failed, successful and unfinished runs. */
    private static List<Integer> scrapeRunCounts() throws IOException {
        return scene.scrapeSamples("quorumgate_job_runs_total").stream()
                .map(line -> Integer.valueOf(line.replaceFirst(".* ", "")))
                .toList();
    }

    private static int countOutcomes(String nights, String outcomes) {
        return (int)
                nights.chars().filter(outcome -> outcomes.indexOf(outcome) >= 0).count();
    }
}
