package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a node with an incomplete or outdated data directory does not make the cluster lose an acknowledged push.
 *
 * <p>Method: while a node is stopped, move files out of its data directory, or swap the whole directory.
 */
@ClusterTest
class WrongDirectoryTest {
    private static final int CANNOT_START = 1;
    private static final int GROUPS = 5;

    @Tag("long")
    @Test
    void failsToStartWithoutVoteFileOrLog(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        push(cluster.leader(), "before");
        ClusterNode node = cluster.followers().get(0);
        assertThat(node.process().stop()).isZero(); // takes a snapshot
        Path raft = node.storage().resolve("raft");
        Path group = listFiles(raft, "").get(0);

        assertStartupFailsWithout(
                listFiles(raft, ""), node, "lacks 'raft/" + group.getFileName() + "', the directory of its cluster");
        assertStartupFailsWithout(listFiles(group, "current"), node, "/current/raft-meta' with the term and the vote");
        assertStartupFailsWithout(
                listFiles(group.resolve("current"), "raft-meta"), node, "raft-meta' with the term and the vote");
        assertStartupFailsWithout(listFiles(group.resolve("current"), "log_"), node, "/current/log_*' with the log");

        node.start();
        TestCluster.awaitReady(node);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void directoryFromEarlierClusterDoesNotOverwriteCurrentData(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        for (int i = 0; i < 4 * GROUPS; i++) {
            push(cluster.node("n1"), "old" + i); // a longer log than the new cluster will have
        }
        stop(cluster.allNodes());
        Path oldStorage = run.directory("old").resolve("n1");
        Files.move(cluster.node("n1").storage(), oldStorage);
        for (ClusterNode node : cluster.allNodes()) {
            Directories.delete(node.storage());
        }
        cluster.startAll();
        cluster.awaitAllReady();
        for (int i = 0; i < GROUPS; i++) {
            push(cluster.node("n2"), "new" + i);
        }
        ClusterNode first = cluster.node("n1");
        ClusterNode second = cluster.node("n2");
        stop(List.of(first, cluster.node("n3")));
        Path currentStorage = run.directory("right").resolve("n1");
        Files.move(first.storage(), currentStorage);
        Files.move(oldStorage, first.storage());

        first.start();

        assertStartupFails(
                first,
                "'n2' at " + second.address().admin() + " knows member 'n1' by a different data directory",
                "Put back the data directory that 'n1' last used",
                "quorumgate member replace n1");

        // If no other member is running, the node may start on the old directory, which has a different cluster ID.
        stop(List.of(second));
        first.start();
        cluster.node("n3").start();
        second.start();
        TestCluster.awaitReady(second);
        TestCluster.awaitReady(cluster.node("n3"));
        assertThat(first.gateway().isReady()).isFalse();
        first.kill();
        Files.move(first.storage(), oldStorage);
        Files.move(currentStorage, first.storage());
        first.start();
        TestCluster.awaitReady(first);
        assertThat(cluster.awaitEqualStates().text())
                .contains("new0", "new1", "new2", "new3", "new4")
                .doesNotContain("old");
    }

    private static void push(ClusterNode node, String job) throws Exception {
        assertThat(node.gateway().push("/job/" + job, "m 1\n").status()).isEqualTo(200);
    }

    private static void stop(List<ClusterNode> nodes) throws Exception {
        for (ClusterNode node : nodes) {
            node.process().terminate();
        }
        for (ClusterNode node : nodes) {
            assertThat(node.process().awaitExit()).as("exit code of %s", node).isZero();
        }
    }

    private static List<Path> listFiles(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .filter(file -> !file.toString().endsWith(".conf"))
                    .toList();
        }
    }

    /** Moves the given files away, asserts that the node fails to start, and puts the files back. */
    private static void assertStartupFailsWithout(List<Path> files, ClusterNode node, String message) throws Exception {
        assertThat(files).isNotEmpty();
        Path tempDirectory = Files.createTempDirectory(node.storage().getParent(), "away");
        for (Path file : files) {
            Files.move(file, tempDirectory.resolve(file.getFileName()));
        }
        node.start();
        assertStartupFails(node, message, "If it was moved away, put it back", "quorumgate member replace " + node);
        for (Path file : files) {
            Files.move(tempDirectory.resolve(file.getFileName()), file);
        }
    }

    private static void assertStartupFails(ClusterNode node, String... messageParts) throws InterruptedException {
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines())
                .last()
                .asString()
                .startsWith("quorumgate serve: ")
                .contains(messageParts);
    }
}
