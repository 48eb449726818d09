package dev.quorumgate.clustertests.wiring;

import static dev.quorumgate.clustertests.wiring.Nodes.push;
import static dev.quorumgate.clustertests.wiring.Nodes.scrape;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.FreePorts;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.storage.directory.DataLayout;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a node runs each of its startup checks and one-time tasks.
 *
 * <p>Method: starts nodes with flags or data that make the step visible.
 */
@ClusterTest
class StartupStepsTest {
    private static final int CANNOT_START = 1;

    @ParameterizedTest
    @CsvSource({
        "--storage.reserve=1000000GiB, set a smaller --storage.reserve",
        "--push.max-body-size=256MiB, this size needs a heap of more than"
    })
    void failsIfMachineIsTooSmall(String flag, String message, TestRun run) throws Exception {
        assertStartupFails(createNode(run, flag), message);
    }

    @Test
    void failsIfRaftPortIsInUse(TestRun run) throws Exception {
        ClusterNode node = createNode(run);

        try (ServerSocket other = new ServerSocket(node.address().raftPort(), 1, InetAddress.getLoopbackAddress())) {
            assertStartupFails(node, "--cluster.listen-address: cannot listen on '127.0.0.1:" + other.getLocalPort());
        }
    }

    @Test
    void failsAfterInterruptedRestore(TestRun run) throws Exception {
        ClusterNode node = createNode(run);
        Files.createDirectories(DataLayout.restoreWorkDirectory(node.storage()));

        Cli.Result check = Cli.of(run, List.of()).run("serve", "--check", "--storage.path=" + node.storage());

        assertThat(check.err()).contains("was interrupted; repeat it");
        assertStartupFails(node, "was interrupted; repeat it");
    }

    @Test
    void failsWithDataDirectoryOfEarlierClusterWithSameMembers(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(2).start();
        ClusterNode node = cluster.node("n1");
        Path earlier = run.directory("earlier");
        for (ClusterNode each : cluster.allNodes()) {
            each.kill();
            Files.move(each.storage(), earlier.resolve(each.name()));
        }
        cluster.startAll();
        cluster.awaitAllReady();

        node.kill();
        Directories.delete(node.storage());
        Files.move(earlier.resolve(node.name()), node.storage());

        assertStartupFails(node, "was probably copied or restored from an earlier cluster");
    }

    @Test
    void missingBackupLeavesDataDirectoryUninitialized(TestRun run) throws Exception {
        ClusterNode node = createNode(run, "--backup.restore-from=missing.qgb");

        assertStartupFails(node, "missing.qgb' does not exist");

        assertThat(DataLayout.identityFile(node.storage())).doesNotExist();
    }

    /** The missing backup stops the node before it opens a port on all interfaces. */
    @Test
    void warnsAboutRiskyFlags(TestRun run) throws Exception {
        ClusterNode node = createNode(
                run,
                "--storage.trash-size=1GiB",
                "--cluster.insecure",
                "--admin.listen-address=:" + FreePorts.allocate(),
                "--backup.restore-from=missing.qgb");

        assertStartupFails(node, "missing.qgb' does not exist");

        assertThat(node.log().lines())
                .anyMatch(line -> line.contains("--storage.trash-size does not fit"))
                .anyMatch(line -> line.contains("serves other nodes without TLS"));
    }

    @Test
    void singleNodeStartsFromBackup(TestRun run) throws Exception {
        ClusterNode node =
                run.cluster().flags("--backup.restore-from=" + Fixtures.BACKUP).startSingle("n1");

        assertThat(scrape(node)).contains(Fixtures.BACKUP_SAMPLE);
    }

    /** A named pipe in place of a temporary file blocks the importing member just before it finishes. */
    @Test
    void holdsRequestsUntilRestartedMemberHasImportedPersistenceFile(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .nodes(2)
                .nodeFlags("n1", "--persistence.file=missing", "--scrape.timeout=1s", "--push.timeout=1s")
                .nodeFlags("n2", "--persistence.file=" + Fixtures.PUSHGATEWAY_FILE)
                .build();
        ClusterNode waiting = cluster.node("n1");
        ClusterNode importing = cluster.node("n2");
        importing.start();
        importing.log().awaitMessage("bootstrap is waiting for");
        Path pipe = importing.storage().resolve("takeover.next");
        Shell.runChecked(List.of("mkfifo", pipe.toString()));

        waiting.start();

        String reason = "waiting for member n2 to migrate";
        waiting.log().awaitMessage(reason);
        assertThat(waiting.gateway().scrapePushed().text()).contains(reason);
        assertThat(waiting.gateway().push("/job/early", "m 1\n").text()).contains(reason);

        importing.kill();
        Files.delete(pipe);
        importing.start();

        importing.log().awaitMessage("migrated the Pushgateway's persistence file");
        Await.until(
                "the metric is served",
                () -> waiting.gateway().scrapePushed().text().contains(Fixtures.PUSHGATEWAY_SAMPLE));
    }

    @Test
    void restartWarmsScrapeCacheAndWarnsAboutLockout(TestRun run) throws Exception {
        ClusterNode node = run.cluster().startSingle("n1");
        String body = IntStream.range(0, 10_000)
                .mapToObj(i -> "m{i=\"" + i + "\"} 1\n")
                .collect(Collectors.joining());
        for (int i = 0; i < 10; i++) {
            push(node, "/job/j" + i, body);
        }
        InProcessCli.of(node).applyRules(run, "access: [{user: unknown, may: admin}]");

        node.kill();
        node.start();

        node.log().awaitMessage("rendered the first scrape");
        node.log().awaitMessage("the access rules lock clients out");
    }

    /** Only a log entry shrinks the trash, and on an idle node only the backlog resumer appends one. */
    @Test
    void restartWithSmallerHeapShrinksTrash(TestRun run) throws Exception {
        long smallerQuotaBytes = 4 << 20;
        TestCluster cluster = run.cluster().nodes(1).start();
        ClusterNode node = cluster.node("n1");
        for (int i = 0; i < 6; i++) {
            push(node, "/job/a/instance/" + i, "m{text=\"" + "x".repeat(1 << 20) + "\"} 1\n");
        }
        InProcessCli.of(node).runChecked("group", "delete", "--match=job=\"a\"", "--yes");
        Await.until("the groups are in the trash", () -> trashBytes(node) > smallerQuotaBytes);
        node.kill();

        cluster.replaceProgram(node, Program.withHeap("64m")).start();

        cluster.awaitAllReady();
        Await.until("the trash has shrunk", () -> trashBytes(node) <= smallerQuotaBytes);
    }

    private static double trashBytes(ClusterNode node) throws Exception {
        return node.gateway().nodeMetrics().valueOf("quorumgate_store_trash_bytes");
    }

    private static ClusterNode createNode(TestRun run, String... flags) throws Exception {
        return run.cluster().nodes(1).flags(flags).build().node("n1");
    }

    private static void assertStartupFails(ClusterNode node, String message) throws Exception {
        node.start();

        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().lines()).last().asString().contains(message);
    }
}
