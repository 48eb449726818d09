package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.gateway.jobs.model.Job;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.state.rules.Permissions;
import java.io.IOException;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Goal: a healthy job that follows a recipe of the manual, but has a label that changes from run to run, gets one piece
 * of advice, and is ok once it follows that.
 */
class RecipeAdviceTest {
    /** The queries of the manual's pings. An empty one stands for a push under the manual's rule. */
    private static final List<String> QUERIES = List.of(
            "?expected_every=1d",
            "?rid=RUN&expected_every=1d&run_labels=",
            "?schedule=0+3+*+*+*&timezone=Europe/Berlin",
            "",
            "");

    private static final List<String> CHANGING_LABELS = List.of(
            "/id/UUID",
            "/ds/2026-03-DAY",
            "/container/3f9a0c17beDAY",
            "/agent/POOL",
            "/agent/POOL/id/UUID",
            "/agent/POOL/build/DAY/commit/c0ffeeDAY",
            "/pod/etl-DAY-7x2kp9q");

    private final JobFixture scene = new JobFixture(TestServer.builder());

    RecipeAdviceTest() throws IOException {
        scene.backdate("999H");
    }

    @AfterEach
    void stop() {
        scene.close();
    }

    static IntStream seeds() {
        return IntStream.range(0, Integer.getInteger("advice.seeds", 35));
    }

    @Tag("slow")
    @ParameterizedTest
    @MethodSource("seeds")
    void jobIsOkAfterItsOnePieceOfAdvice(int seed) throws IOException {
        Random random = new Random(seed);
        String query = QUERIES.get(seed % QUERIES.size());
        String changing = CHANGING_LABELS.get(seed % CHANGING_LABELS.size());
        List<String> hosts = changing.contains("POOL") || random.nextBoolean()
                ? List.of("/team/data")
                : List.of("/instance/db-1", "/instance/db-2", "/instance/db-3");
        String rules = query.isEmpty()
                ? "- {match: '{job=\"a\"}', expected_every: 1d" + (random.nextBoolean() ? ", run_labels: []}" : "}")
                : "- {match: '{job=\"other\"}', grace: 1h}";
        scene.server.applyRules("rules:\n" + rules);
        int days = 8 + random.nextInt(12);
        int failsOn = random.nextInt(2 * days);
        ZonedDateTime today =
                ZonedDateTime.now(ZoneId.of("Europe/Berlin")).minusHours(4).with(LocalTime.of(3, 5));
        for (int day = 0; day <= days; day++) {
            String labels = changing.replace("UUID", new UUID(random.nextLong(), day).toString())
                    .replace("DAY", Integer.toString(10 + day))
                    .replace("POOL", "agent-" + (day < 3 ? day : 1 + random.nextInt(2)));
            scene.atTime(today.minusDays(days - day).toInstant());
            for (String host : hosts) {
                report(host + labels, query.replace("RUN", "run-" + day), day == failsOn && day < days - 2);
            }
        }
        assertThat(job().state()).isIn(Job.State.OVERDUE, Job.State.FAILING);
        assertThat(advice()).hasSize(1);
        Job.Advice advice = advice().get(0);
        assertThat(advice.parameter().isEmpty()).isEqualTo(query.isEmpty());
        assertThat(TestJobs.problems(scene.server.log.latestView(), Instant.now())
                        .alerts())
                .extracting(JobAlert::changingLabels)
                .filteredOn(names -> !names.isEmpty())
                .allMatch(names -> advice.rule().contains(names.toString()));

        if (query.isEmpty() || random.nextBoolean()) {
            scene.server.applyRules("rules:\n" + advice.rule() + rules);
        } else {
            scene.backdate("1M");
            for (String host : hosts) {
                report(host + changing, query + "&" + advice.parameter(), false);
            }
        }

        assertThat(job().state()).isEqualTo(Job.State.OK);
        assertThat(job().checkCount()).isEqualTo(hosts.size());
    }

    @ParameterizedTest
    @CsvSource({
        "/id/a, /id/b, id",
        "/task/0b5e2c1a-7d3f-4a69-9c21-5f8e7a6b4d30, /task/1b5e2c1a-7d3f-4a69-9c21-5f8e7a6b4d31, task",
        "/shard/a/attempt/1, /shard/a/attempt/2, attempt",
        "/shard/a, /shard/b, ",
        "/full/true, /full/false, ",
        "/instance/db-1/id/a, /instance/db-2/id/b, "
    })
    void successfulRerunUnderNewIdGetsAdvice(String first, String rerun, String label) throws IOException {
        scene.backdate("10M");
        report(first, "?expected_every=1d", true);
        scene.backdate("9M");
        report(rerun, "?expected_every=1d", false);

        assertThat(advice().stream().map(Job.Advice::parameter))
                .containsExactlyElementsOf(label == null ? List.of() : List.of("run_labels=" + label));
        if (label != null) {
            scene.server.applyRules("rules:\n" + advice().get(0).rule());
            assertThat(job().state()).isEqualTo(Job.State.OK);
        }
    }

    @Test
    void stateInPathOfPushesGetsOnlyARule() throws IOException {
        String rule = "- {match: '{job=\"a\"}', expected_every: 1d}";
        scene.server.applyRules("rules:\n" + rule);
        for (int days = 7; days >= 0; days--) {
            scene.backdate(24 * days + 2 + "H");
            report("/database/shop/state/started", "", false);
            scene.backdate(24 * days + 1 + "H");
            report("/database/shop/state/" + (days == 3 || days == 5 ? "failed" : "succeeded"), "", false);
        }
        assertThat(scene.server.get("/job?name=a").text())
                .contains("run_labels: [state]")
                .doesNotContain("ping URL");
        assertThat(scene.runCli("job", "list", "--job=a").err())
                .contains("run_labels: [state]")
                .doesNotContain("in a ping");

        scene.server.applyRules("rules:\n" + rule + "\n" + advice().get(0).rule());

        assertThat(job().state()).isEqualTo(Job.State.OK);
    }

    @Test
    void idInPlaceOfLabelNameGetsOneBox() throws IOException {
        for (int days = 5; days >= 0; days--) {
            scene.backdate(24 * days + 1 + "H");
            report("/c0ffee1" + days + "a", "?expected_every=1d", false);
        }

        assertThat(advice()).singleElement().extracting(Job.Advice::parameter).isEqualTo("rid=ID");
        assertThat(scene.server.get("/job?name=a").text())
                .containsOnlyOnce("class=\"extra advice\"")
                .doesNotContain("run_labels: [");
    }

    private void report(String labels, String query, boolean fails) throws IOException {
        if (query.isEmpty()) {
            assertThat(scene.server.put("/metrics/job/a" + labels, "m 1\n").status())
                    .isEqualTo(200);
        } else {
            assertThat(scene.server
                            .get("/ping/job/a" + labels + (fails ? "/1" : "/0") + query)
                            .text())
                    .isEqualTo("OK");
        }
    }

    private List<Job.Advice> advice() {
        return job().checks().stream()
                .flatMap(check -> check.advice().stream())
                .distinct()
                .toList();
    }

    private Job job() {
        return TestJobs.evaluator(scene.server.log.latestView(), Permissions.ALL, Instant.now())
                .findJob("a")
                .orElseThrow();
    }
}
