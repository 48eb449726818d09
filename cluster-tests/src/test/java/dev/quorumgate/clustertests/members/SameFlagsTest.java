package dev.quorumgate.clustertests.members;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: with {@code --cluster.auto-join} and {@code --backup.restore-from}, the flags of a node never have to change.
 */
@ClusterTest
@Tag("long")
class SameFlagsTest {
    @ParameterizedTest(name = "{0} nodes")
    @ValueSource(ints = {1, 3})
    void restoresBackupOnlyIfNoMemberHasData(int nodes, TestRun run) throws Exception {
        Path backup = run.directory("backups").resolve("saved.qgb");
        TestCluster source = run.cluster().nodes(1).start();
        assertThat(source.leader().gateway().push("/job/saved", "a 1\n").status())
                .isEqualTo(200);
        source.cli().runChecked("backup", "save", backup.toString());
        source.leader().kill();
        Directories.delete(source.node("n1").storage());

        TestCluster cluster = run.cluster()
                .nodes(nodes)
                .flags("--backup.restore-from=" + backup, "--cluster.auto-join=" + (nodes > 1))
                .start();
        ClusterNode first = cluster.node("n1");
        assertThat(first.gateway().push("/job/later", "a 1\n").status()).isEqualTo(200);
        Files.delete(backup);
        if (nodes > 1) {
            first.kill();
            Directories.delete(first.storage());
            first.start();
            first.log().awaitMessage("is waiting to be added");
            cluster.cli().runChecked("member", "replace", "n1", "--wait=60s");
        }
        first.kill();
        first.start();
        cluster.awaitAllReady();

        assertThat(cluster.awaitEqualStates().text()).contains("job=\"saved\"", "job=\"later\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing.qgb", "damaged.qgb"})
    void badBackupFailsStartupWithoutInitializingDirectory(String name, TestRun run) throws Exception {
        Path file = Files.writeString(run.directory("backups").resolve("damaged.qgb"), "no backup")
                .resolveSibling(name);
        ClusterNode node = run.cluster()
                .nodes(1)
                .flags("--backup.restore-from=" + file)
                .build()
                .node("n1");

        node.start();

        assertThat(node.process().awaitExit()).isNotZero();
        assertThat(node.log().lines())
                .anyMatch(line -> line.contains("--backup.restore-from: ") && line.contains(name));
        assertThat(node.storage().resolve("identity")).doesNotExist();
    }

    @Test
    void bootstrapWaitsIfOnlySomeMembersRestoreBackup(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodeFlags("n1", "--backup.restore-from=saved.qgb").build();
        cluster.node("n1").start();
        cluster.node("n2").start();

        cluster.node("n2").log().awaitMessage("set --backup.restore-from on all members");
        assertThat(cluster.node("n2").gateway().isReady()).isFalse();
    }
}
