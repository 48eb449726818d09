package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.storage.directory.DataLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a node that has lost its data directory bootstraps no empty cluster beside its backups, and none from an
 * outdated file, but can still restore them, join its cluster, or start without data.
 */
@ClusterTest
class LostVolumesTest {
    private static final int CANNOT_START = 1;

    private Path backups;

    @BeforeEach
    void createBackupDirectory(TestRun run) throws IOException {
        backups = run.directory("backups");
    }

    @Test
    void singleNodeStartsOnlyOnceItsBackupsAreMovedAway(TestRun run) throws Exception {
        Path file = addBackupOf("n1");
        addBackupOf("n2");
        ClusterNode node =
                run.cluster().nodes(1).flags("--backup.path=" + backups).build().node("n1");

        Cli.Result check = Cli.of(run, List.of())
                .run("serve", "--check", "--storage.path=" + node.storage(), "--backup.path=" + backups);
        node.start();

        assertThat(check.err()).contains("--backup.restore-from=" + file);
        assertExitsWith(node, "--backup.restore-from=" + file);
        assertThat(DataLayout.identityFile(node.storage())).doesNotExist();

        Files.delete(file);
        node.start();
        TestCluster.awaitReady(node);
    }

    @Test
    void singleNodeRestoresItsBackupUnlessItHasALaterOne(TestRun run) throws Exception {
        Path file = addBackupOf("n1");
        String[] flags = {"--backup.path=" + backups, "--backup.restore-from=" + file};
        ClusterNode node = run.cluster().flags(flags).startSingle("n1");
        assertThat(Nodes.scrape(node)).contains(Fixtures.BACKUP_SAMPLE);
        node.log().awaitMessage("took and verified a scheduled backup");
        node.kill();
        Directories.delete(node.storage());

        Cli.Result check =
                Cli.of(run, List.of()).run("serve", "--check", "--storage.path=" + node.storage(), flags[0], flags[1]);
        node.start();

        assertThat(check.err()).contains("lacks the pushes in this node's later backup");
        assertExitsWith(node, "lacks the pushes in this node's later backup");
        assertThat(DataLayout.identityFile(node.storage())).doesNotExist();

        Directories.deleteContents(backups);
        addBackupOf("n1");
        node.start();
        TestCluster.awaitReady(node);
        assertThat(Nodes.scrape(node)).contains(Fixtures.BACKUP_SAMPLE);
    }

    /** The other member has no backups, but must not bootstrap either. */
    @ParameterizedTest
    @ValueSource(strings = {"--cluster.auto-join", "--no-cluster.auto-join"})
    void clusterStartsOnlyFromBackupIfOneMemberHasBackups(String autoJoin, TestRun run) throws Exception {
        Path file = addBackupOf("n1");
        TestCluster cluster = run.cluster()
                .nodes(2)
                .flags("--backup.path=" + backups, autoJoin)
                .build();

        cluster.node("n1").start();
        cluster.node("n1").log().awaitMessage("--backup.restore-from=" + file);
        cluster.node("n2").start();

        assertExitsWith(cluster.node("n1"), "--backup.restore-from=" + file);
        cluster.node("n2").log().awaitMessage("bootstrap is waiting for n1");
        assertThat(cluster.node("n2").isRunning()).isTrue();
        cluster.node("n2").kill();
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(DataLayout.raftDirectory(node.storage())).doesNotExist();
            Directories.delete(node.storage());
            cluster.restore(node, file);
        }
        cluster.startAll();
        cluster.awaitAllReady();
        assertThat(Nodes.scrape(cluster.node("n2"))).contains(Fixtures.BACKUP_SAMPLE);
    }

    @Test
    void memberWithBackupsIsReplaced(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .flags("--backup.path=" + backups)
                .nodeFlags("n3", "--cluster.auto-join")
                .start();
        ClusterNode joining = cluster.node("n3");
        ClusterNode rejected = cluster.node("n2");
        InProcessCli cli = InProcessCli.of(cluster.node("n1"));

        restartWithOnlyBackups(joining);
        joining.log().awaitMessage("the cluster already exists");
        cli.runChecked("member", "replace", "n3", "--wait=60s");
        TestCluster.awaitReady(joining);

        restartWithOnlyBackups(rejected);
        assertExitsWith(rejected, "A member that lost its data must not vote again");
    }

    private void restartWithOnlyBackups(ClusterNode node) throws Exception {
        node.kill();
        Directories.delete(node.storage());
        addBackupOf(node.name());
        node.start();
    }

    private Path addBackupOf(String node) throws IOException {
        return Files.copy(Fixtures.BACKUP, backups.resolve("20251121T100000Z-" + node + "-5f3a9c01-17.qgb"));
    }

    private static void assertExitsWith(ClusterNode node, String message) throws Exception {
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines()).last().asString().contains(message);
    }
}
