package dev.quorumgate.gateway.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.quorumgate.http.JobFixture;
import dev.quorumgate.http.TestServer;
import dev.quorumgate.http.push.TestPings;
import dev.quorumgate.metrics.model.GroupingKey;
import dev.quorumgate.state.apply.TestPushes;
import dev.quorumgate.state.apply.TestReplica;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.state.runs.FailureHistory;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Verifies that each check keeps its last ten failures, and what ends them. */
class FailureHistoryTest {
    private final JobFixture scene = new JobFixture(new TestServer.Builder().enableAdminApi());
    private final TestServer server = scene.server;

    FailureHistoryTest() throws IOException {}

    @AfterEach
    void close() {
        scene.close();
    }

    private List<String> failures(String job, String field) throws IOException {
        List<String> values = new ArrayList<>();
        scene.fetchJobViaCli(job)
                .at("/checks/0/failures")
                .forEach(run -> values.add(run.path(field).asText()));
        return values;
    }

    @Test
    void keepsTheLastTenWithTheirDetailsHoweverManySuccessesFollow() throws IOException {
        for (int run = 0; run < 50; run++) {
            String query = "?expected_every=1h&host=db-" + run + "&rid=run-" + run;
            scene.backdate((50 - run) + "H").get("/ping/job/etl/start" + query);
            scene.backdate((49 - run) + "H" + (run < 12 ? "59M" : "55M"))
                    .post("/ping/job/etl/" + (run < 12 ? run + 1 : 0) + query, "log " + run);
        }

        JsonNode check = scene.fetchJobViaCli("etl").at("/checks/0");

        assertThat(failures("etl", "output")).hasSize(10).startsWith("log 11").endsWith("log 2");
        assertThat(check.at("/failures/0").toString()).contains("exit code 12", "db-11", "\"duration_seconds\":60");
        assertThat(check.get("usual_duration_seconds").asInt()).isEqualTo(300);
        assertThat(scene.runCli("job", "list", "--job=etl").err())
                .containsSubsequence("on db-11 after 1m", "exit code 12", "log 11", "log 2");
        assertThat(server.get("/job?name=etl").text()).contains("Last failures", "exit code 3", "Usually takes 5 min");
    }

    @Test
    void outputNeedsItsPermission() throws IOException {
        server.post("/ping/job/etl/1", "a secret");
        server.post("/ping/job/etl/2", "");

        assertThat(server.get("/api/v2/jobs?job=etl").text())
                .contains("The output is hidden")
                .doesNotContain("a secret");
        assertThat(server.get("/job?name=etl").text()).doesNotContain("a secret");
        assertThat(server.grantAdminToEveryone().get("/job?name=etl").text()).contains("a secret");
    }

    @Test
    void keepsConditionsRejectionsProcessesAndUnfinishedRuns() throws IOException {
        scene.backdate("99H").applyRules("rules: [{match: '{}', failed_when: 'ok == 0', max_duration: 1m}]");
        scene.backdate("40H").put("/metrics/job/etl", "ok 0\n");
        scene.backdate("39H").put("/metrics/job/etl", "ok many\n");
        scene.backdate("38H").get("/ping/job/etl/start?rid=lost");
        scene.exportOkGauge(
                "service.name=otel service.instance.id=first", Instant.now().minus(Duration.ofHours(37)), 0);
        for (int hours = 30; hours > 0; hours--) {
            scene.backdate(hours + "H").put("/metrics/job/etl", "ok 1\n");
            server.get("/ping/job/etl/0");
            scene.exportOkGauge(
                    "service.name=otel service.instance.id=" + hours,
                    Instant.now().minus(Duration.ofMinutes(60L * hours - 1)),
                    1);
        }

        assertThat(String.join("\n", failures("etl", "reason")))
                .containsSubsequence("did not finish", "parsing error", "ok == 0");
        assertThat(failures("otel", "reason")).containsExactly("the process has reported 0 (failed_when: ok == 0)");
    }

    @Test
    void repeatedRejectionsDisplaceOnlyEachOther() throws IOException {
        scene.backdate("40H").post("/ping/job/etl/3", "Tuesday");
        for (int hours = 30; hours > 0; hours--) {
            scene.backdate(hours + "H").post("/metrics/job/etl", "rows many" + hours + "\n");
        }

        assertThat(failures("etl", "output")).hasSize(10).endsWith("Tuesday");
    }

    @Test
    void keepsARunThatSucceededTooLate() throws IOException {
        scene.backdate("9H").get("/ping/job/etl/start?max_duration=1h");
        scene.backdate("6H").get("/ping/job/etl/0");
        scene.backdate("30M").get("/ping/job/etl/start");
        scene.backdate("1M").get("/ping/job/etl/0");

        assertThat(failures("etl", "reason")).containsExactly("the run succeeded only after its time limit");
        assertThat(scene.fetchJobViaCli("etl").get("state").asText()).isEqualTo("new");
    }

    @Test
    void failedPodsOutliveTheirGroups() throws IOException {
        scene.backdate("99H")
                .applyRules("rules: [{match: '{}', expire_after: 1s, keep_push_time: 0s, expected_every: 1h}]");
        for (int run = 0; run < 60; run++) {
            scene.backdate((60 - run) + "H")
                    .post("/ping/job/etl/pod/etl-" + (29_000_000 + run) + "-x7k2p/" + (run < 12 ? 1 : 0), "log " + run);
        }
        scene.expireGroups();

        new RunPruner(TestJobs.EVALUATORS, server.log::latestView, server.log::append, () -> true).run(Instant.now());

        assertThat(server.log.latestView().history().tombstones().byKey().size())
                .isEqualTo(30);
        assertThat(failures("etl", "output")).hasSize(10).startsWith("log 11").endsWith("log 2");
    }

    @ParameterizedTest
    @CsvSource({"POST, /api/v2/jobs/retire?job=etl", "PUT, /api/v1/admin/wipe"})
    void aRetiredCheckStartsWithoutFailuresUntilAnUndo(String method, String path) throws IOException {
        scene.backdate("4H").post("/ping/job/etl/1", "first");
        scene.backdate("3H").post("/ping/job/etl/1", "second");
        scene.backdate("2H").request(method, path, "");
        scene.backdate("1H").post("/ping/job/etl/1", "third");
        assertThat(failures("etl", "output")).containsExactly("third");

        scene.backdate("0S").post("/api/v2/trash/restore?search=etl", "");

        assertThat(failures("etl", "output")).containsExactly("third", "second", "first");
    }

    @Test
    void failuresLeaveTheMemoryWithTheTrash() throws IOException {
        scene.backdate("30H").post("/ping/job/etl/1", "log");
        server.post("/api/v2/jobs/retire?job=etl", "");
        assertThat(server.log.latestView().history().failures().bytes()).isPositive();

        scene.backdate("0S").get("/ping/job/other");

        assertThat(server.log.latestView().history().failures().bytes()).isZero();
    }

    @Test
    void aNoisyJobLosesItsOwnFailuresFirst() {
        TestReplica replica = new TestReplica();
        replica.limitTables(new TableQuota(160_000, Long.MAX_VALUE, Long.MAX_VALUE));
        for (int run = 0; run < 200; run++) {
            replica.advanceTime(Duration.ofMinutes(1));
            replica.run(TestPings.parse(run < 10 ? "/ping/job/quiet/1" : "/ping/job/noisy/shard/" + run + "/1"));
        }
        replica.restart();

        FailureHistory history = replica.view().history().failures();

        assertThat(history.bytes()).isBetween(19_000L, 20_000L);
        assertThat(history.ofGroup(GroupingKey.ofJob("quiet")).runs()).hasSize(10);
        assertThat(history.ofGroup(TestPushes.key("noisy", "shard", "10")).runs())
                .isEmpty();
        assertThat(history.ofGroup(TestPushes.key("noisy", "shard", "199")).runs())
                .hasSize(1);

        replica.limitTables(new TableQuota(40_000, Long.MAX_VALUE, Long.MAX_VALUE));
        replica.drainBacklog();

        assertThat(replica.view().history().failures().bytes()).isBetween(4000L, 5000L);
    }

    @Test
    void olderLogFormatKeepsOnlyTheLastOutput() throws IOException {
        server.log.useFormat(LogFormat.OLDEST_WRITTEN);
        scene.backdate("2H").post("/ping/job/etl/1", "first");
        scene.backdate("1H").post("/ping/job/etl/1", "second");

        assertThat(failures("etl", "output")).containsExactly("second", "");
    }
}
