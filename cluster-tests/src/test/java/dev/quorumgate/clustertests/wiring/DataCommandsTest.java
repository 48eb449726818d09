package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.recovery.BackupFile;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.WrongClock;
import dev.quorumgate.clustertests.harness.programs.Pushgateway;
import dev.quorumgate.clustertests.storage.FileCorruption;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Goal: each CLI command that changes stored data or writes files has its effect. In {@code node},
 * {@code HttpAdminParityTest} covers pushes and deletions, {@code RecoveryTest} covers {@code recover}, and
 * {@code TlsCommandsTest} covers {@code tls}.
 *
 * <p>Method: the tests check the result of a command, and never rely on its own report.
 */
@ClusterTest
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataCommandsTest {
    private static final int REFUSED = 6;

    private ClusterNode node;
    private InProcessCli cli;

    @BeforeAll
    void startNode(TestRun run) throws Exception {
        node = run.cluster().startSingle("n1");
        cli = InProcessCli.of(node);
    }

    @Test
    void savesAndRestoresBackup(TestRun run) throws Exception {
        Path backup = run.directory("backups").resolve("saved.qgb");
        TestCluster restored = run.cluster().nodes(1).build();
        push(node, "/job/saved", "saved 1\n");

        cli.runChecked("backup", "save", backup);
        restored.restore(restored.node("n1"), backup);

        restored.startAll();
        restored.awaitAllReady();
        assertThat(scrape(restored.node("n1"))).isEqualTo(scrape(node));
        assertThat(node.gateway().nodeMetrics().valueOf("quorumgate_backup_timestamp_seconds"))
                .isPositive();
    }

    @Test
    void rehearsalStartsOnlyOnLoopback(TestRun run) throws Exception {
        Path backup = run.directory("backups").resolve("saved.qgb");
        cli.runChecked("backup", "save", backup);

        Cli.Result restored = Cli.of(run, List.of())
                .runChecked("backup", "restore", backup.toString(), "--storage.path=" + run.directory("rehearsal"));

        assertThat(restored.out()).contains("--web.listen-address=127.0.0.1:9091");
        assertThat(restored.err()).contains("To serve clients");
    }

    @Test
    void rewindsBackupWhoseClusterTimeIsAhead(TestRun run) throws Exception {
        Path saved = run.directory("backups").resolve("saved.qgb");
        Path rewound = saved.resolveSibling("rewound.qgb");
        WrongClock clock = WrongClock.create(run);
        ClusterNode ahead =
                run.cluster().commandPrefix("ahead", clock.commandPrefix()).startSingle("ahead");
        clock.setAhead();
        push(ahead, "/job/a", "m 1\n");
        clock.correct();
        InProcessCli.of(ahead).runChecked("backup", "save", saved);

        InProcessCli.OFFLINE.runChecked("backup", "rewind", saved, rewound);

        assertThat(readClusterTime(saved)).isInTheFuture();
        assertThat(readClusterTime(rewound)).isInThePast();
    }

    private static Instant readClusterTime(Path backup) throws IOException {
        return Instant.ofEpochSecond(
                0, BackupFile.verify(backup).manifest().position().timeNanos());
    }

    @Test
    void importsFromPushgateway(TestRun run) throws Exception {
        Gateway source = Pushgateway.start(run);
        Nodes.requireOk(source.push("/job/old", "imported 5\n"));

        cli.runChecked("import", source.url());

        assertThat(scrape(node)).contains("imported{instance=\"\",job=\"old\"} 5\n");
    }

    @Test
    void importsPersistenceFile() throws Exception {
        cli.runChecked("import", Fixtures.PUSHGATEWAY_FILE);

        assertThat(scrape(node)).contains(Fixtures.PUSHGATEWAY_SAMPLE);
    }

    @Test
    void importsJobFromBackup() throws Exception {
        cli.runChecked("import", Fixtures.BACKUP, "--job=base");

        assertThat(scrape(node)).contains(Fixtures.BACKUP_SAMPLE);
    }

    @Test
    void importedTotalsOfAnotherClusterStayRight(TestRun run) throws Exception {
        String rules = "rules: [{match: 'job=\"orders\"', aggregate: true}]";
        Path backup = run.directory("backups").resolve("totals.qgb");
        ClusterNode lost = run.cluster().startSingle("lost");
        InProcessCli.of(lost).applyRules(run, rules);
        push(lost, "/job/orders", "# TYPE orders_total counter\norders_total 100\n");
        exportCumulative(lost, "shop", 80);
        exportCumulative(lost, "early", 80);
        InProcessCli.of(lost).runChecked("backup", "save", backup);
        long savedSecond = Instant.now().getEpochSecond();
        Await.until("a job's first run is after the backup", () -> Instant.now().getEpochSecond() > savedSecond);
        ClusterNode target = run.cluster().startSingle("target");
        exportCumulative(target, "early", 90);

        Cli.Result first = InProcessCli.of(target).run("import", backup, "-o", "json");
        InProcessCli.of(target).applyRules(run, rules);
        InProcessCli.of(target).runChecked("import", backup, "--job=orders");
        push(target, "/job/orders", "# TYPE orders_total counter\norders_total 5\n");
        exportCumulative(target, "shop", 90);

        assertThat(first.out()).contains("no rule of this cluster aggregates it", "would be counted twice");
        assertThat(scrape(target))
                .contains("orders_total{instance=\"\",job=\"orders\"} 105\n")
                .contains("rows_total{instance=\"\",job=\"shop\"} 90\n")
                .contains("rows_total{instance=\"\",job=\"early\"} 90\n");
    }

    private static void exportCumulative(ClusterNode node, String job, int value) throws Exception {
        Nodes.requireOk(node.gateway()
                .post("/v1/metrics", "application/json", """
                {"resourceMetrics": [{
                  "resource": {"attributes": [{"key": "service.name", "value": {"stringValue": "%s"}}]},
                  "scopeMetrics": [{"metrics": [{"name": "rows", "sum": {"aggregationTemporality": 2, "isMonotonic": true,
                    "dataPoints": [{"asInt": %d, "startTimeUnixNano": 1001, "timeUnixNano": %d000001}]}}]}]}]}""".formatted(job, value, System.currentTimeMillis())));
    }

    @Test
    void editsRules(TestRun run) throws Exception {
        cli.applyRules(run, "rules: [{match: 'job=\"limited\"', max_groups: 7}]");

        Cli.of(run, List.of(node.address().admin()))
                .withEnv("EDITOR", "sed -i s/7/8/")
                .runChecked("rules", "edit", "--yes");

        assertThat(cli.runChecked("rules", "get").out()).contains("max_groups: 8");
    }

    @Test
    void createsSnapshot() throws Exception {
        push(node, "/job/a", "m 1\n");
        double appliedIndex = Double.parseDouble(node.gateway().scrapePushed().header("Quorumgate-Applied-Index"));

        cli.runChecked("snapshot", "create");

        assertThat(node.gateway().nodeMetrics().valueOf("quorumgate_raft_snapshot_index"))
                .isGreaterThanOrEqualTo(appliedIndex);
    }

    /** The node raises CORRUPT only if it cannot write a new snapshot either. */
    @Test
    void clearsAlarmOnceItsCauseIsResolved(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        ClusterNode damaged = run.cluster()
                .commandPrefix("damaged", disks.commandPrefix("damaged"))
                .startSingle("damaged");
        InProcessCli admin = InProcessCli.of(damaged);
        push(damaged, "/job/a", "m 1\n");
        admin.runChecked("snapshot", "create");
        FileCorruption.invertByte(
                FileCorruption.findNewestFile(damaged.storage().resolve("raft"), ".*\\.sst"), 0);
        disks.fail(damaged);
        admin.run("snapshot", "create");
        Nodes.awaitAlarm(damaged, Alarm.Kind.CORRUPT);
        assertThat(admin.run("alarm", "clear").exitCode()).isEqualTo(REFUSED);
        disks.heal(damaged);

        admin.runChecked("alarm", "clear");

        assertThat(admin.runChecked("alarm", "list").out()).doesNotContain("CORRUPT");
    }
}
