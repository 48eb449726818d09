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
    void refusesToStartWithoutItsVoteOrItsLog(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        push(cluster.leader(), "before");
        ClusterNode node = cluster.followers().get(0);
        assertThat(node.process().stop()).isZero(); // takes a snapshot
        Path raft = node.storage().resolve("raft");
        Path group = list(raft, "").get(0);

        assertRefusesWithout(
                list(raft, ""), node, "lacks 'raft/" + group.getFileName() + "', the directory of its cluster");
        assertRefusesWithout(list(group, "current"), node, "/current/raft-meta' with the term and the vote");
        assertRefusesWithout(
                list(group.resolve("current"), "raft-meta"), node, "raft-meta' with the term and the vote");
        assertRefusesWithout(list(group.resolve("current"), "log_"), node, "/current/log_*' with the log");

        node.start();
        TestCluster.awaitReady(node);
        cluster.awaitEqualStates();
    }

    @Tag("long")
    @Test
    void theDirectoryOfAnEarlierClusterDoesNotReplaceTheDataOfTheNewOne(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        for (int i = 0; i < 4 * GROUPS; i++) {
            push(cluster.node("n1"), "old" + i); // a longer log than the new cluster will have
        }
        stop(cluster.all());
        Path old = run.directory("old").resolve("n1");
        Files.move(cluster.node("n1").storage(), old);
        for (ClusterNode node : cluster.all()) {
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
        Path right = run.directory("right").resolve("n1");
        Files.move(first.storage(), right);
        Files.move(old, first.storage());

        first.start();

        assertRefuses(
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
        Files.move(first.storage(), old);
        Files.move(right, first.storage());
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

    private static List<Path> list(Path directory, String prefix) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> file.getFileName().toString().startsWith(prefix))
                    .filter(file -> !file.toString().endsWith(".conf"))
                    .toList();
        }
    }

    /** Moves the given files away, asserts that the node fails to start, and puts the files back. */
    private static void assertRefusesWithout(List<Path> parts, ClusterNode node, String words) throws Exception {
        assertThat(parts).isNotEmpty();
        Path away = Files.createTempDirectory(node.storage().getParent(), "away");
        for (Path part : parts) {
            Files.move(part, away.resolve(part.getFileName()));
        }
        node.start();
        assertRefuses(node, words, "If it was moved away, put it back", "quorumgate member replace " + node);
        for (Path part : parts) {
            Files.move(away.resolve(part.getFileName()), part);
        }
    }

    private static void assertRefuses(ClusterNode node, String... words) throws InterruptedException {
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines())
                .last()
                .asString()
                .startsWith("quorumgate serve: ")
                .contains(words);
    }
}
