package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Borgmatic;
import dev.quorumgate.clustertests.harness.programs.CronDaemon;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: unmodified cron jobs and borgmatic report their runs, and all nodes evaluate each job identically, even after
 * restarts and a leader change.
 *
 * <p>Method: Debian's cron daemon and borgmatic send pings to three nodes. Other jobs fail by a rule, by a malformed
 * push, and by never running.
 */
@ClusterTest
@Tag("long")
class RealSendersTest {
    private static final String RULES = """
            rules:
              - {match: '{job="export"}', failed_when: 'export_success == 0'}
              - {match: '{job="silent"}', schedule: '* * * * *', grace: 1s}
            access: [{user: '*', may: admin}]
            """;
    private static final String CRONTAB = """
            * * * * * root false; curl -fsS %1$s/ping/job/backup/$?
            * * * * * root true; curl -fsS %2$s/ping/job/cleanup/instance/web-1/$?
            * * * * * root curl -fsS %1$s/ping/job/report/start; out=$(ls /no/such/report 2>&1); curl -fsS --data-raw "$out" %3$s/ping/job/report/$?
            """;

    @Test
    @Timeout(value = 6, unit = TimeUnit.MINUTES)
    void nodesAgreeOnRunsAfterRestartsAndLeaderChange(TestRun run) throws Exception {
        CronDaemon.assumeAvailable();
        Borgmatic.assumeAvailable();
        TestCluster cluster = run.cluster().start();
        cluster.cli().applyRules(RULES);
        ClusterNode rejectingNode = cluster.followers().get(0);
        Gateway gateway = rejectingNode.gateway();

        runGoodAndFailingBackup(run, gateway);
        assertThat(gateway.push("/job/export", "export_success 0\n").status()).isEqualTo(200);
        assertThat(gateway.push("/job/typo", "rows 1,5\n").status()).isEqualTo(400);
        runCronOnce(run, cluster);
        Await.until(
                "the job that never ran is overdue",
                () -> stringField(requireJob(fetchJobs(gateway), "silent"), "state")
                        .equals("overdue"));

        Map<String, JsonObject> jobs = fetchJobs(gateway);
        assertFailing(requireJob(jobs, "backup"), "exit_code", "exit code 1");
        assertFailing(requireJob(jobs, "report"), "exit_code", "exit code 2");
        assertFailing(requireJob(jobs, "borg"), "exit_code", "the job reported a failure");
        assertFailing(requireJob(jobs, "export"), "condition", "export_success is 0");
        assertFailing(requireJob(jobs, "typo"), "refused", "1,5");
        assertThat(stringField(requireJob(jobs, "report").get("last_output"), "text"))
                .contains("/no/such/report");
        assertThat(runResults(requireJob(jobs, "cleanup"))).containsOnly("ok");
        assertThat(runResults(requireJob(jobs, "silent"))).containsOnly("missed");
        assertThat(gateway.scrapePushed().text())
                .contains("quorumgate_last_run_exit_code{instance=\"web-1\",job=\"cleanup\"} 0\n")
                .contains("quorumgate_last_run_duration_seconds{instance=\"\",job=\"report\"}");
        assertJobsOnAllNodes(cluster, jobs, "at first");
        assertCliListsSameJobs(cluster, jobs);

        rejectingNode.kill();
        cluster.startAll();
        assertJobsOnAllNodes(cluster, jobs, "after a restart of the node that refused the push");

        ClusterNode leader = cluster.leader();
        leader.kill();
        TestCluster.leaderAmong(cluster.nodesExcept(leader));
        cluster.startAll();
        assertJobsOnAllNodes(cluster, jobs, "after a change of the leader");

        for (ClusterNode node : cluster.allNodes()) {
            cluster.cli().runChecked("snapshot", "create", node.name());
        }
        for (ClusterNode node : cluster.allNodes()) {
            node.kill();
        }
        cluster.startAll();
        assertJobsOnAllNodes(cluster, jobs, "after a restart of all nodes from their snapshots");
        assertCliListsSameJobs(cluster, jobs);
    }

    private static void runGoodAndFailingBackup(TestRun run, Gateway gateway) throws Exception {
        Borgmatic borgmatic = Borgmatic.create(run, gateway.url() + "/ping/job/borg?expected_every=1d");
        Shell.Result good = borgmatic.backUp();
        assertThat(good.succeeded()).as(good.output()).isTrue();
        assertThat(runResults(requireJob(fetchJobs(gateway), "borg"))).containsExactly("ok");

        Directories.delete(borgmatic.repository());
        assertThat(borgmatic.backUp().succeeded()).isFalse();

        JsonObject job = requireJob(fetchJobs(gateway), "borg");
        assertThat(runResults(job)).containsExactly("ok", "failed");
        assertThat(job.getAsJsonArray("runs"))
                .allSatisfy(each -> assertThat(
                                each.getAsJsonObject().get("duration_seconds").getAsDouble())
                        .isPositive());
        assertThat(stringField(job.get("last_output"), "text")).contains("Error running actions for repository");
    }

    /**
     * Runs the cron daemon until each crontab line has run, and then kills it so that the run history stops changing.
     */
    private static void runCronOnce(TestRun run, TestCluster cluster) throws Exception {
        Object[] urls =
                cluster.allNodes().stream().map(node -> node.gateway().url()).toArray();
        NodeProcess cron = CronDaemon.start(run, CRONTAB.formatted(urls));
        Gateway gateway = cluster.leader().gateway();
        Awaitility.await("each line of the crontab has run")
                .atMost(Duration.ofMinutes(2))
                .pollInterval(Duration.ofMillis(500))
                .failFast("cron has ended", () -> !cron.isRunning())
                .untilAsserted(() -> {
                    Map<String, JsonObject> jobs = fetchJobs(gateway);
                    assertThat(List.of("backup", "cleanup", "report")).allSatisfy(name -> {
                        assertThat(jobs).containsKey(name);
                        assertThat(runResults(requireJob(jobs, name))).isNotEmpty();
                    });
                });
        cron.kill();
    }

    private static void assertFailing(JsonObject job, String cause, String reason) {
        assertThat(stringField(job, "state")).as("%s", job).isEqualTo("failing");
        assertThat(stringField(job.get("last_failure"), "cause")).isEqualTo(cause);
        assertThat(stringField(job.get("last_failure"), "reason")).contains(reason);
    }

    private static void assertJobsOnAllNodes(TestCluster cluster, Map<String, JsonObject> jobs, String when)
            throws Exception {
        cluster.awaitAllReady();
        cluster.awaitEqualStates();
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(withoutLaterMissedRuns(fetchJobs(node.gateway())))
                    .as("the jobs on %s %s", node, when)
                    .containsExactlyEntriesOf(withoutLaterMissedRuns(jobs));
        }
    }

    /**
     * Returns the jobs without the data that changes over time. The overdue job misses a run every minute, so only its
     * first run is kept.
     */
    private static Map<String, JsonObject> withoutLaterMissedRuns(Map<String, JsonObject> jobs) {
        JsonObject overdue = requireJob(jobs, "silent").deepCopy();
        overdue.add("runs", overdue.getAsJsonArray("runs").get(0));
        Map<String, JsonObject> stable = new LinkedHashMap<>(jobs);
        stable.put("silent", overdue);
        return stable;
    }

    private static void assertCliListsSameJobs(TestCluster cluster, Map<String, JsonObject> jobs) throws Exception {
        Map<String, JsonObject> listed = indexJobsByName(
                cluster.cli().runChecked("job", "list", "-o", "json").json());
        assertThat(listed.keySet()).containsExactlyElementsOf(jobs.keySet());
        jobs.forEach((name, job) -> {
            JsonObject row = requireJob(listed, name);
            assertThat(row.get("state")).as(name).isEqualTo(job.get("state"));
            assertThat(runResults(row)).as(name).startsWith(runResults(job).toArray(String[]::new));
            if (!job.get("last_failure").isJsonNull()) {
                assertThat(stringField(row, "failure")).isEqualTo(stringField(job.get("last_failure"), "reason"));
                assertThat(stringField(row, "failure_cause")).isEqualTo(stringField(job.get("last_failure"), "cause"));
            }
        });
    }

    private static JsonObject requireJob(Map<String, JsonObject> jobs, String name) {
        return Objects.requireNonNull(jobs.get(name), name);
    }

    private static Map<String, JsonObject> fetchJobs(Gateway gateway) throws Exception {
        Response response = gateway.get("/api/v2/jobs");
        assertThat(response.status()).as("%s", response).isEqualTo(200);
        return indexJobsByName(JsonParser.parseString(response.text()).getAsJsonObject());
    }

    private static Map<String, JsonObject> indexJobsByName(JsonObject list) {
        Map<String, JsonObject> jobs = new LinkedHashMap<>();
        list.getAsJsonArray("jobs").forEach(job -> jobs.put(stringField(job, "job"), job.getAsJsonObject()));
        return jobs;
    }

    private static List<String> runResults(JsonObject job) {
        return job.getAsJsonArray("runs").asList().stream()
                .map(each -> stringField(each, "result"))
                .toList();
    }

    private static String stringField(JsonElement object, String name) {
        return object.getAsJsonObject().get(name).getAsString();
    }
}
