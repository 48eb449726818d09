package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: the Raft log can be on a separate disk.
 *
 * <p>Method: mount a file system at the {@code raft} directory, with the {@code lost+found} directory of a new disk.
 */
@ClusterTest
class LogDiskTest {
    private static final int MEGABYTES = 96;

    @Tag("long")
    @Test
    void restartsAndBacksUpWithLogOnSeparateDisk(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--storage.reserve=24MiB").build();
        ClusterNode node = cluster.node("n1");
        Path raft = Files.createDirectories(node.storage().resolve("raft"));
        SmallDisk disk = SmallDisk.mountAt(run, node, raft, MEGABYTES);
        Files.createDirectory(raft.resolve("lost+found"));
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().push("/job/a", "m 1\n").status()).isEqualTo(200);
        String stored = node.gateway().scrapePushed().text();

        assertThat(node.process().stop()).isZero(); // takes a snapshot
        node.start();

        TestCluster.awaitReady(node);
        assertThat(node.gateway().scrapePushed().text()).isEqualTo(stored);
        Path backup = run.directory("backups").resolve("backup");
        cluster.cli().runChecked("backup", "save", backup.toString());
        disk.fill();
        Await.until(
                "pushes are refused",
                () -> node.gateway().push("/job/b", "m 1\n").status() == 507);
        node.log().awaitMessage("are free on the disk of '" + raft + "'");
    }
}
