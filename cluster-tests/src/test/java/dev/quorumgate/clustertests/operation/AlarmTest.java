package dev.quorumgate.clustertests.operation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.FaultyDisks;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.storage.FileCorruption;
import dev.quorumgate.clustertests.storage.WrongValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: operators see each alarm with its remedy, and can make members recheck the cause.
 *
 * <p>Method: the test runs {@code alarm list} and {@code alarm clear} during and after a full disk, with a corrupt byte
 * in the store, and with a member whose Raft log contains a different value under a valid checksum.
 */
@ClusterTest
class AlarmTest {
    private static final int FAILED = 1;
    private static final int USAGE = 2;
    private static final int NOT_FOUND = 3;
    private static final int REFUSED = 6;
    private static final int DEGRADED = 9;

    @Tag("long")
    @Test
    void noSpaceAlarmPersistsUntilDiskSpaceIsFreed(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--storage.reserve=24MiB").build();
        SmallDisk disk = SmallDisk.mountFor(run, cluster.node("n1"), 96);
        cluster.startAll();
        cluster.awaitAllReady();
        Cli cli = cluster.cli();
        assertThat(cli.runChecked("alarm", "list").out()).doesNotContain("NOSPACE");
        assertThat(cli.run("alarm", "clear").exitCode()).isZero();
        assertThat(cli.run("alarm", "clear", "n1").exitCode()).isEqualTo(NOT_FOUND);
        assertThat(cli.run("alarm", "clear", "n1", "FULL").exitCode()).isEqualTo(USAGE);

        disk.fillLeaving(16L << 20);
        Await.until(
                "the alarm is up", () -> cli.runChecked("alarm", "list").out().contains("NOSPACE"));

        assertThat(cli.runChecked("alarm", "list").out())
                .containsPattern("MEMBER +KIND +SINCE +DETAIL")
                .containsPattern("n1 +NOSPACE .*24 MiB must stay free");
        assertThat(cli.runChecked("alarm", "list", "-o", "yaml").out()).contains("kind: NOSPACE");
        assertThat(cli.runChecked("alarm", "list", "-o", "json")
                        .json()
                        .getAsJsonArray("alarms")
                        .get(0)
                        .getAsJsonObject()
                        .keySet())
                .contains("member", "kind", "since", "detail");
        assertThat(cli.run("health").exitCode()).isEqualTo(DEGRADED);
        assertThat(cli.runChecked("status").out()).contains("NOSPACE");
        Cli.Result rejectedClear = cli.run("alarm", "clear", "n1", "nospace");
        assertThat(rejectedClear.exitCode()).as(rejectedClear.toString()).isEqualTo(REFUSED);
        assertThat(rejectedClear.out()).containsPattern("n1 +NOSPACE +no ");
        assertThat(cluster.node("n1").gateway().nodeMetrics().samples())
                .anySatisfy((series, value) -> assertThat(series)
                        .contains("quorumgate_alarm{")
                        .contains("kind=\"no_space\"")
                        .contains("member=\"n1\""));

        disk.free();

        assertThat(cli.run("alarm", "clear", "--dry-run").exitCode()).isZero();
        assertThat(cli.run("alarm", "clear").exitCode()).isZero();
        assertThat(cli.runChecked("alarm", "list").out()).doesNotContain("NOSPACE");
        assertThat(cli.run("health").exitCode()).isZero();
    }

    /** Follows the runbook for a single node whose disk has failed. */
    @Tag("long")
    @Test
    void importsGroupsFromCorruptSingleNodeIntoNewNode(TestRun run) throws Exception {
        FaultyDisks disks = FaultyDisks.create(run);
        TestCluster cluster = disks.installIn(run.cluster().nodes(1)).start();
        ClusterNode node = cluster.node("n1");
        Cli cli = cluster.cli();
        cli.applyRules("rules: [{match: '{}', aggregate: true}]");
        assertThat(node.gateway().push("/job/a", "m_total 100\n").status()).isEqualTo(200);
        cli.runChecked("snapshot", "create");
        Path table = FileCorruption.findNewestFile(node.storage().resolve("raft"), ".*\\.sst");
        FileCorruption.invertByte(table, Files.size(table) / 3);
        disks.fail(node);

        Cli.Result backup = cli.run(
                "backup", "save", run.directory("backups").resolve("all.qgb").toString());

        assertThat(backup.exitCode()).as(backup.toString()).isNotZero();
        node.log().awaitMessage("alarm=CORRUPT");
        assertAlarm(cli, "n1", "CORRUPT");
        Cli.Result rejectedClear = cli.run("alarm", "clear");
        assertThat(rejectedClear.exitCode()).as(rejectedClear.toString()).isEqualTo(REFUSED);
        assertThat(rejectedClear.err()).contains("still exists");

        ClusterNode fresh = run.cluster().startSingle("fresh");
        Cli freshCli = Cli.of(run, List.of(fresh.address().admin()));
        freshCli.applyRules(cli.runChecked("rules", "get").out());
        freshCli.runChecked("import", node.gateway().url());
        fresh.gateway().push("/job/a", "m_total 5\n");
        assertThat(fresh.gateway().scrapePushed().text()).contains("m_total{instance=\"\",job=\"a\"} 105\n");

        disks.heal(node);

        Await.until(
                "the node has repaired its snapshot",
                () -> !cli.runChecked("alarm", "list").out().contains("CORRUPT"));
    }

    /** Simulates a node that applied a log entry differently, as a bug or faulty memory might cause. */
    @Tag("long")
    @Test
    void replacingDivergedMemberClearsAlarm(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();
        ClusterNode divergedNode = cluster.followers().get(0);
        WrongValue.pushRightValue(cluster);
        Cli cli = cluster.cli();
        WrongValue.restartWithWrongValue(run, divergedNode);
        divergedNode.log().awaitMessage("alarm=DIVERGED");

        Cli.Result verify = cli.run("verify");

        assertThat(verify.exitCode()).as(verify.toString()).isEqualTo(FAILED);
        assertThat(verify.out()).contains("job=\"a\"");
        assertAlarm(cli, divergedNode.name(), "DIVERGED");
        Cli.Result rejectedClear = cli.run("alarm", "clear");
        assertThat(rejectedClear.exitCode()).as(rejectedClear.toString()).isEqualTo(REFUSED);
        assertThat(rejectedClear.err()).contains("still exists");

        assertReplacementRepairs(run, cluster, divergedNode);
    }

    @Tag("long")
    @Test
    void backupRepairsCorruptSnapshot(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();
        ClusterNode corruptNode = cluster.followers().get(0);
        WrongValue.pushRightValue(cluster);
        Cli cli = cluster.cli();
        cli.runChecked("snapshot", "create");
        Path table = FileCorruption.findNewestFile(corruptNode.storage().resolve("raft"), ".*\\.sst");
        FileCorruption.invertByte(table, Files.size(table) / 3);
        String file = run.directory("backups").resolve("all.qgb").toString();

        cli.runChecked("backup", "save", "--from", corruptNode.name(), file);

        cli.runChecked("backup", "verify", file);
        corruptNode.log().awaitMessage("rebuilding the store from memory");
        corruptNode.kill();
        corruptNode.start();
        TestCluster.awaitReady(corruptNode);
        cli.runChecked("verify");
    }

    private static void assertReplacementRepairs(TestRun run, TestCluster cluster, ClusterNode broken)
            throws Exception {
        broken.process().stop();
        cluster.unregister(broken);
        Cli cli = cluster.cli();
        ClusterNode fresh = cluster.addJoiningNodeAt(broken.address(), run.directory("empty"), broken.name());
        fresh.start();

        cli.runChecked("member", "replace", broken.name(), "--wait", "60s");
        cli.runChecked("verify");

        assertThat(cli.runChecked("alarm", "list").out()).doesNotContain("CORRUPT", "DIVERGED");
        TestCluster.awaitReady(fresh);
        assertThat(fresh.gateway().scrapePushed().text()).contains(WrongValue.RIGHT_SAMPLE);
    }

    private static void assertAlarm(Cli cli, String member, String kind) throws Exception {
        assertThat(cli.runChecked("alarm", "list").out()).containsPattern(member + " +" + kind + " ");
    }
}
