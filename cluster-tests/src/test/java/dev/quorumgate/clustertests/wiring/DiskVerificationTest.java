package dev.quorumgate.clustertests.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.raft.logfile.OfflineRaftStorage;
import dev.quorumgate.cluster.raft.ratis.SnapshotDirectory;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.LoopDisk;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.storage.rocks.ReadOnlyStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: the verification of snapshots and backups finds damage on the disk that the page cache hides.
 *
 * <p>Method: flips a bit in the image of a {@link LoopDisk}.
 */
@ClusterTest
class DiskVerificationTest {
    /**
     * After a push, the node verifies a new snapshot, which shares the damaged table. Otherwise it verifies the old.
     */
    @ParameterizedTest
    @CsvSource({".sst, true", "MANIFEST, false"})
    void singleNodeRepairsSnapshotBeforeReboot(String name, boolean isPushedLater, TestRun run) throws Exception {
        ClusterNode node = createNode(run);
        LoopDisk disk = LoopDisk.mountFor(run, node);
        InProcessCli cli = InProcessCli.of(node);
        start(node);
        Nodes.push(node, "/job/early", "early 1\n");
        Path file = takeSnapshot(node).listFiles().stream()
                .filter(each -> each.getFileName().toString().contains(name))
                .findFirst()
                .orElseThrow();

        disk.flipBitBelowPageCache(file);
        if (isPushedLater) {
            Nodes.push(node, "/job/late", "late 1\n");
        }
        cli.runChecked("snapshot", "create");

        node.log().awaitMessage("rebuilding the store from memory");
        String before = Nodes.scrape(node);
        LoopDisk.simulatePowerLoss(List.of(disk));
        start(node);
        assertThat(Nodes.scrape(node)).contains("early{").isEqualTo(before);
    }

    /** {@code inspect} makes the check that precedes the deletion or replacement of an older backup. */
    @Test
    void commandsRejectDamagedBackup(TestRun run) throws Exception {
        ClusterNode node = createNode(run);
        LoopDisk disk = LoopDisk.mountFor(run, node);
        Path file = Files.write(node.storage().resolve("saved.qgb"), Files.readAllBytes(Fixtures.BACKUP));
        InProcessCli.OFFLINE.runChecked("backup", "verify", file);

        disk.flipBitBelowPageCache(file);

        assertThat(file).hasSameBinaryContentAs(Fixtures.BACKUP);
        for (String command : List.of("inspect", "verify")) {
            Cli.Result result = InProcessCli.OFFLINE.run("backup", command, file);
            assertThat(result.err()).as(command).contains("the backup is damaged");
        }
    }

    @Test
    void verifiesOnFileSystemWithoutDirectIo(TestRun run) throws Exception {
        ClusterNode node = createNode(run);
        Path memory = run.directory("memory");
        SmallDisk.mountWithoutDirectIo(run, node, memory);
        start(node);
        Nodes.push(node, "/job/a", "a 1\n");

        InProcessCli.of(node).runChecked("backup", "save", memory.resolve("saved.qgb"));

        SnapshotDirectory snapshot = takeSnapshot(node);
        // The first use extracts RocksDB's library beside the store, which would keep the mount busy.
        ReadOnlyStore.verify(snapshot.path(), snapshot.position().index());
        for (Path file : snapshot.listFiles()) {
            Files.copy(file, memory.resolve(file.getFileName()));
        }
        ReadOnlyStore.verify(memory, snapshot.position().index());
    }

    private static SnapshotDirectory takeSnapshot(ClusterNode node) throws Exception {
        InProcessCli cli = InProcessCli.of(node);
        String clusterId = cli.clusterId();
        cli.runChecked("snapshot", "create");
        return OfflineRaftStorage.of(node.storage(), clusterId).snapshots().get(0);
    }

    private static ClusterNode createNode(TestRun run) throws Exception {
        return run.cluster().nodes(1).flags("--storage.reserve=16MiB").build().node("n1");
    }

    private static void start(ClusterNode node) throws Exception {
        node.start();
        TestCluster.awaitReady(node);
    }
}
