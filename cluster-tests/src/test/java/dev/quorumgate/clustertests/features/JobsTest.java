package dev.quorumgate.clustertests.features;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: all nodes agree on jobs and deleted groups, even after failures, and report the same state to the CLI and to
 * Prometheus.
 */
@ClusterTest
class JobsTest {
    @Tag("long")
    @Test
    void jobsAndTrashSurviveLeaderCrash(TestRun run) throws Exception {
        TestCluster cluster = SampleJobs.start(run, run.cluster().flags("--web.enable-admin-api"), 300);
        ClusterNode leader = cluster.leader();
        Gateway follower = cluster.followers().get(0).gateway();
        assertThat(follower.push("/job/backup/instance/db-2", "backup_bytes 1,5\n")
                        .status())
                .isEqualTo(400);
        assertThat(follower.push("/job/cleanup/instance/web-17", "files_removed 3\n")
                        .status())
                .isEqualTo(200);
        String scrape = follower.scrapePushed().text();
        JsonElement jobs = fetchJobs(follower);
        assertThat(cluster.cli().runChecked("job", "list").out())
                .containsPattern(
                        "backup +failing +2 .*\ninvoices +overdue +1 .* 1d 0h .*\ncleanup +ok .*\nfleet-0 +new +300 .*too few runs");
        assertThat(cluster.cli()
                        .runChecked("group", "get", "--job=backup", "-g", "instance=db-2")
                        .err())
                .contains("this group is failing: ");
        assertThat(cluster.cli().runChecked("job", "refused").out()).contains("backup_bytes 1,5");

        assertThat(follower.send("PUT", "/api/v1/admin/wipe", "").status()).isEqualTo(202);
        assertThat(follower.scrapePushed().text()).isEmpty();
        leader.kill();
        leader.start();
        cluster.awaitAllReady();
        assertThat(cluster.cli()
                        .runChecked("group", "restore", "--since=10m", "--timeout=30s")
                        .out())
                .containsPattern("restored +304");

        assertThat(cluster.awaitEqualStates().text()).isEqualTo(scrape).doesNotContain("quorumgate_");
        for (ClusterNode node : cluster.allNodes()) {
            Await.untilAsserted(
                    "the same jobs on " + node,
                    () -> assertThat(fetchJobs(node.gateway())).isEqualTo(jobs));
        }
    }

    @Tag("long")
    @Test
    void undoesSingleDeletionAfterRestartFromSnapshot(TestRun run) throws Exception {
        TestCluster cluster = SampleJobs.start(run, run.cluster().nodes(1), 0);
        ClusterNode node = cluster.leader();
        Cli cli = cluster.cli();
        cli.runChecked("group", "delete", "--match={job=\"backup\"}", "--expect=2");
        cli.runChecked("group", "delete", "--match={job=\"invoices\"}");
        cli.runChecked("snapshot", "create");
        node.kill();
        node.start();
        cluster.awaitAllReady();
        JsonObject first = cli.runChecked("group", "restore", "--dry-run", "-o", "json")
                .json()
                .getAsJsonArray("deletions")
                .get(1)
                .getAsJsonObject();

        assertThat(cli.run("group", "restore").exitCode()).isEqualTo(2);
        cli.runChecked("group", "restore", "--deletion=" + first.get("id"));

        assertThat(node.gateway().scrapePushed().text())
                .contains("backup_bytes")
                .doesNotContain("invoices");
        assertThat(cli.run("group", "restore", "--match=job=backup").exitCode()).isEqualTo(3);
        node.gateway().push("/job/other", "# TYPE invoices_sent summary\ninvoices_sent_count 1\n");
        assertThat(cli.run("group", "restore", "--all").exitCode()).isEqualTo(6);
    }

    @Tag("long")
    @Test
    void deletionsCannotBeUndoneIfTrashSizeIsZero(TestRun run) throws Exception {
        TestCluster cluster = SampleJobs.start(run, run.cluster().nodes(1).flags("--storage.trash-size=0"), 0);

        assertThat(cluster.cli()
                        .runChecked(
                                "group",
                                "delete-series",
                                "--job=backup",
                                "-g",
                                "instance=db-1",
                                "--match=backup_bytes",
                                "--dry-run")
                        .err())
                .contains("cannot be undone");

        assertThat(cluster.cli()
                        .runChecked("group", "delete", "--match={job=\"invoices\"}")
                        .err())
                .contains("1 of the deleted groups cannot be restored");
        assertThat(cluster.leader()
                        .gateway()
                        .send("DELETE", "/api/v2/groups?search=job=backup", "")
                        .text())
                .contains("\"not_restorable\":2");

        assertThat(cluster.cli().run("group", "restore", "--all").exitCode()).isEqualTo(3);
    }

    @Tag("long")
    @Test
    void prometheusSeesJobAsOverdueUntilNextPush(TestRun run) throws Exception {
        ClusterNode node = SampleJobs.start(run, run.cluster().nodes(1), 0).leader();
        Prometheus prometheus = Prometheus.start(run, node.address().http(), "node");
        prometheus.awaitAllTargetsUp();

        assertThat(prometheus.query("quorumgate_job_overdue_seconds > 4 * 3600 < 5 * 3600"))
                .extracting(series -> series.labels().get("pushed_job"))
                .containsExactly("invoices");
        node.gateway().push("/job/invoices/instance/batch-01", "invoices_sent 1\n");

        Await.until(
                "no job is overdue",
                () -> prometheus.query("quorumgate_job_overdue_seconds").isEmpty());
    }

    private static JsonElement fetchJobs(Gateway gateway) throws Exception {
        return JsonParser.parseString(gateway.get("/api/v2/jobs").text())
                .getAsJsonObject()
                .get("jobs");
    }
}
