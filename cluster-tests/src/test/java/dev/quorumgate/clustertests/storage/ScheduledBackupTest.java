package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: nodes take backups on a schedule, and a deleted job can be restored from a backup.
 *
 * <p>Method: real nodes share a backup directory.
 */
@ClusterTest
class ScheduledBackupTest {
    @Tag("long")
    @Test
    void backsUpOnceDirectoryExistsAndRestoresDeletedJob(TestRun run) throws Exception {
        Path directory = run.directory("backups").resolve("shared");
        TestCluster cluster = run.cluster()
                .flags("--backup.path=" + directory, "--backup.interval=1d", "--push.enable-utf8-names")
                .start();
        Cli cli = cluster.cli();
        Gateway gateway = cluster.followers().get(0).gateway();
        String rules = "rules: [{match: '{job=\"etl\"}', aggregate: true}]\n";
        cli.applyRules(rules);
        assertThat(gateway.push("/job/etl", "rows_total 100\n{\"größe.max\"} 3\n")
                        .status())
                .isEqualTo(200);
        gateway.push("/job/other", "other 1\n");
        gateway.get("/ping/job/etl/3");
        Await.until("the backups fail", () -> gateway.nodeMetrics().valueOf("quorumgate_backup_failing") == 1);
        assertThat(cli.run("doctor", "-o", "json").out())
                .contains("scheduled backups fail", "no such file or directory");

        Files.createDirectory(directory);
        for (ClusterNode node : cluster.allNodes()) {
            Await.until(
                    "there is a backup",
                    () -> node.gateway().nodeMetrics().valueOf("quorumgate_backup_timestamp_seconds") > 0);
        }
        assertThat(cli.runChecked("backup", "inspect", directory.toString(), "--rules")
                        .out())
                .isEqualTo(rules);
        gateway.delete("/job/etl");
        gateway.delete("/job/other");
        cli.runChecked("backup", "save", directory.resolve("too-late.qgb").toString());
        gateway.push("/job/etl", "rows_total 5\n");
        String total = "rows_total{instance=\"\",job=\"etl\"} ";

        assertThat(cli.runChecked("import", directory.toString(), "--job", "etl", "--dry-run")
                        .out())
                .contains("would be added to the totals", "the same rules");
        assertThat(gateway.scrapePushed().text()).contains(total + "5\n");
        for (int added : List.of(1, 0)) {
            assertThat(cli.runChecked("import", directory.toString(), "--job", "etl", "-o", "json")
                            .json()
                            .get("totals_added")
                            .getAsInt())
                    .isEqualTo(added);
            assertThat(cluster.awaitEqualStates().text())
                    .contains(total + "105\n", "quorumgate_last_run_exit_code")
                    .doesNotContain("job=\"other\"");
        }
        assertThat(gateway.get("/api/v1/metrics").text()).contains("größe.max");
        assertThat(cli.run("import", directory.toString(), "--job", "typo").exitCode())
                .isEqualTo(3);
    }

    @Tag("long")
    @Test
    void pipedBackupIsCompleteOrFails(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.node("n1");
        node.gateway().push("/job/etl", "rows 7\n");
        Path bucket = run.directory("bucket");
        assertThat(runUploadScript(node, bucket).exitCode()).isZero();
        Path object = FileCorruption.findNewestFile(bucket, ".*\\.qgb");
        node.gateway().push("/job/etl", "rows 8\nlater 1\n"); // the deletion lets the import revert this push
        node.gateway().delete("/job/etl");
        byte[] bytes = Files.readAllBytes(object);
        Path truncated = Files.write(object.resolveSibling("cut"), Arrays.copyOf(bytes, bytes.length - 1));

        assertThat(cluster.cli().run("import", truncated.toString()).err())
                .contains("nothing was imported", "truncated");
        assertThat(node.gateway().scrapePushed().text()).doesNotContain("etl");
        cluster.cli().runChecked("import", object.toString());
        assertThat(node.gateway().scrapePushed().text())
                .contains("rows{instance=\"\",job=\"etl\"} 7")
                .doesNotContain("later");

        node.kill();
        Path failed = run.directory("failed");
        assertThat(runUploadScript(node, failed).exitCode()).isEqualTo(4);
        assertThat(failed).isDirectoryContaining("glob:**.part").isDirectoryNotContaining("glob:**.qgb");
    }

    /** Runs the manual's backup upload script, with a directory in place of the S3 bucket. */
    private static Shell.Result runUploadScript(ClusterNode node, Path bucket) throws Exception {
        String script = Files.readString(Build.root().resolve("docs/reference/backups.md"))
                .split("```bash\n", 2)[1]
                .split("```", 2)[0]
                .replace("s3://my-bucket/quorumgate", bucket.toString());
        String shellStubs = """
                quorumgate() { "$JAVA" dev.quorumgate.app.Main "$@"; }
                aws() { case $2 in cp) cat "$3" >"$4" ;; mv) mv "$3" "$4" ;; esac; }
                """;
        return Shell.run(
                List.of("bash", "-c", shellStubs + script),
                Map.of(
                        "JAVA",
                        System.getProperty("java.home") + "/bin/java",
                        "CLASSPATH",
                        Build.nodeClassPath(),
                        "QUORUMGATE_ENDPOINTS",
                        node.address().admin(),
                        "QUORUMGATE_TIMEOUT",
                        "20s"),
                "");
    }
}
