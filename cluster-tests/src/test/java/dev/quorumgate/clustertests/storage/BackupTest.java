package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Directories;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeAddress;
import dev.quorumgate.clustertests.harness.NodeProcess;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a backup of a running cluster captures exactly one log index and causes no push to fail. A restored cluster
 * serves the same data as the original, and rejects the original's members.
 *
 * <p>Method: run the backup CLI commands against real nodes under load.
 */
@ClusterTest
class BackupTest {
    /**
     * The maximum number of backups taken to get one whose log index a scrape has also observed. The load is paused for
     * the last attempt.
     */
    private static final int ATTEMPTS = 6;

    @Tag("long")
    @Test
    void backupUnderLoadMatchesStateAtItsLogIndex(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());
        load.awaitMorePushes(100);
        HashesByIndex served = HashesByIndex.startRecording(run, cluster);

        Path file = run.directory("backups").resolve("a.qgb");
        for (ClusterNode node : List.of(cluster.leader(), cluster.followers().get(0))) {
            JsonObject saved = saveBackupAtScrapedIndex(cluster.cli(), file, load, node, served);
            assertThat(saved.get("hash").getAsString())
                    .isEqualTo(served.hashes.get(saved.get("index").getAsLong()));
            assertThat(saved.get("node").getAsString()).isEqualTo(node.name());
        }

        scenario.stopAndVerify();
        for (ClusterNode node : cluster.allNodes()) {
            assertThat(node.storage().resolve("raft/pins"))
                    .satisfiesAnyOf(
                            pins -> assertThat(pins).doesNotExist(),
                            pins -> assertThat(pins).isEmptyDirectory());
        }
    }

    @Tag("long")
    @Test
    void restoresClusterBackupToSingleNode(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Response before = populateAndScrape(cluster);
        Path file = run.directory("backups").resolve("a.qgb");
        JsonObject saved = cluster.cli()
                .runChecked("backup", "save", file.toString(), "-o", "json")
                .json();
        assertThat(saved.get("hash").getAsString()).isEqualTo(before.header("Quorumgate-State-Hash"));
        Path storage = run.directory("backups").resolve("alone");

        JsonObject restored = cluster.cli()
                .runChecked("backup", "restore", file.toString(), "--storage.path=" + storage, "-o", "json")
                .json();

        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess singleNode = run.newNode(
                "alone",
                List.of(
                        "--storage.path=" + storage,
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--shutdown.delay=0s"));
        singleNode.start();
        Gateway gateway = new Gateway(address.httpUri());
        Await.until("the restored node is ready", gateway::isReady);
        assertThat(gateway.scrapePushed().text()).isEqualTo(before.text());
        assertThat(restored.get("new_cluster_id")).isNotEqualTo(restored.get("cluster_id"));
        assertThat(gateway.push("/job/later", "later 1\n").status()).isEqualTo(200);
    }

    @Tag("long")
    @Test
    void restoresAllMembersAndRejectsOldDataDirectory(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Response before = populateAndScrape(cluster);
        String file = run.directory("backups").resolve("a.qgb").toString();
        Cli cli = cluster.cli();
        cli.runChecked("backup", "save", file);
        for (ClusterNode node : cluster.allNodes()) {
            node.process().stop();
        }
        ClusterNode third = cluster.node("n3");
        Path oldStorage = run.directory("backups").resolve("old-n3");
        Files.move(third.storage(), oldStorage);

        for (ClusterNode node : cluster.allNodes()) {
            Directories.delete(node.storage());
            cluster.restore(node, Path.of(file));
        }
        cluster.startAll();
        cluster.awaitAllReady();
        assertThat(cluster.awaitEqualStates().text()).isEqualTo(before.text());
        assertThat(third.gateway().push("/job/later", "later 1\n").status()).isEqualTo(200);

        // Put the third member's old data directory back.
        third.process().stop();
        Path restored = run.directory("backups").resolve("restored-n3");
        Files.move(third.storage(), restored);
        Files.move(oldStorage, third.storage());
        third.start();
        assertThat(third.process().awaitExit()).isEqualTo(1);
        assertThat(String.join("\n", third.log().lastLines(1))).contains("copied or restored from an earlier cluster");

        // A member that is restored again after it has started voting is also rejected, because it has lost its vote.
        Directories.delete(third.storage());
        cluster.restore(third, Path.of(file));
        third.start();
        assertThat(third.process().awaitExit()).isEqualTo(1);
        assertThat(String.join("\n", third.log().lastLines(1)))
                .contains("is known to 'n", "with a different data directory");

        Directories.delete(third.storage());
        Files.move(restored, third.storage());
        third.start();
        cluster.awaitAllReady();
        assertThat(cluster.awaitEqualStates().text()).contains("job=\"later\"");
    }

    @Tag("long")
    @Test
    void backupCommandsSupportOutputFormatsAndExitCodes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        populateAndScrape(cluster);
        Cli cli = cluster.cli();
        Path file = run.directory("backups").resolve("a.qgb");
        String name = file.toString();

        Cli.Result table = cli.runChecked("backup", "save", name);
        assertThat(table.out()).contains("index ", "groups ", "hash ");
        assertThat(cli.runChecked("backup", "inspect", name, "-o", "yaml").out())
                .contains("cluster_id: ", "sha256: ");
        assertThat(cli.runChecked("backup", "verify", name, "-o", "json")
                        .json()
                        .get("intact")
                        .getAsBoolean())
                .isTrue();

        assertThat(cli.run("backup", "save", name).exitCode()).isEqualTo(6);
        assertThat(cli.run("backup", "save", name, "--overwrite").exitCode()).isZero();
        assertThat(cli.run("backup", "save", name + "2", "--from", "nobody").exitCode())
                .isEqualTo(3);
        assertThat(cli.run("backup", "save", name + "2", "--endpoints", "127.0.0.1:1")
                        .exitCode())
                .isEqualTo(4);
        assertThat(cli.run("backup", "inspect", name + "2").exitCode()).isEqualTo(3);
        assertThat(cli.run("backup", "restore", name).exitCode()).isEqualTo(2);
        Cli.Result occupied = cli.run(
                "backup",
                "restore",
                name,
                "--storage.path=" + cluster.node("n1").storage());
        assertThat(occupied.exitCode()).isEqualTo(6);
        assertThat(occupied.err()).contains("is not empty");
        assertThat(cli.run("backup", "restore", name, "--storage.path=" + file + ".dir", "--dry-run")
                        .exitCode())
                .isZero();
        assertThat(Path.of(file + ".dir")).doesNotExist();

        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 60] ^= 1;
        Files.write(file, bytes);
        for (String command : List.of("inspect", "verify")) {
            Cli.Result result = cli.run("backup", command, name);
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("the backup is damaged: the frame at byte ");
            assertThat(result.out()).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void backsUpFromNonVoter(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Response before = populateAndScrape(cluster);
        Cli cli = cluster.cli(); // uses only n1: a joining node knows no leader
        ClusterNode joining = cluster.addJoiningNode("n2");
        joining.start();
        String memberAddress =
                joining.address().raft() + ":" + joining.address().adminPort();
        cli.runChecked("member", "add", "n2=" + memberAddress, "--wait=30s");
        TestCluster.awaitReady(joining);

        JsonObject saved = cli.runChecked(
                        "backup",
                        "save",
                        run.directory("backups").resolve("a.qgb").toString(),
                        "--from=n2",
                        "-o",
                        "json")
                .json();

        assertThat(saved.get("node").getAsString()).isEqualTo("n2");
        // While a new member is slow to catch up, the leader appends a barrier entry, whose timestamp is part of the
        // hash.
        Response after = cluster.node("n1").gateway().scrapePushed();
        assertThat(after.text()).isEqualTo(before.text());
        assertThat(saved.get("hash").getAsString()).isEqualTo(after.header("Quorumgate-State-Hash"));
    }

    @Tag("long")
    @Test
    void backupWithoutQuorumRequiresAllowStale(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--scrape.timeout=2s").start();
        Response before = populateAndScrape(cluster);
        cluster.node("n1").kill();
        cluster.node("n2").kill();
        Path file = run.directory("backups").resolve("a.qgb");

        Cli.Result refused = cluster.cli().run("backup", "save", file.toString());
        assertThat(refused.exitCode()).isEqualTo(5);
        assertThat(refused.err()).contains("--allow-stale");
        assertThat(file).doesNotExist();

        JsonObject stale = cluster.cli()
                .runChecked("backup", "save", file.toString(), "--allow-stale", "-o", "json")
                .json();
        assertThat(stale.get("hash").getAsString()).isEqualTo(before.header("Quorumgate-State-Hash"));
    }

    private static JsonObject saveBackupAtScrapedIndex(
            Cli cli, Path file, PushLoad load, ClusterNode source, HashesByIndex served) throws Exception {
        for (int i = 1; i < ATTEMPTS; i++) {
            JsonObject saved = saveBackup(cli, file, source);
            if (served.hashes.containsKey(saved.get("index").getAsLong())) {
                return saved;
            }
        }
        load.pause();
        JsonObject saved = saveBackup(cli, file, source);
        Await.until(
                "a scrape has met the index of a backup",
                () -> served.hashes.containsKey(saved.get("index").getAsLong()));
        load.resume();
        return saved;
    }

    private static JsonObject saveBackup(Cli cli, Path file, ClusterNode source) throws Exception {
        return cli.runChecked("backup", "save", file.toString(), "--from", source.name(), "--overwrite", "-o", "json")
                .json();
    }

    /** Pushes metrics of several types, and returns the scrape. */
    private static Response populateAndScrape(TestCluster cluster) throws Exception {
        Gateway gateway = cluster.leader().gateway();
        for (int i = 0; i < 30; i++) {
            String body = "# HELP m of " + i + "\n# TYPE m gauge\nm{a=\"" + i + "\"} " + i
                    + "\n# TYPE h histogram\nh_bucket{le=\"1\"} 1\nh_bucket{le=\"+Inf\"} 2\nh_sum 3\nh_count 2\n";
            assertThat(gateway.push("/job/j" + i + "/zone/ü", body).status()).isEqualTo(200);
        }
        assertThat(gateway.push("/job/j0", "m 1\nm 1\n").status()).isEqualTo(400);
        gateway.delete("/job/j1/zone/ü");
        return cluster.awaitEqualStates();
    }

    /** Continuously scrapes all nodes, and records the reported state hashes by log index. */
    private static final class HashesByIndex {
        private final Map<Long, String> hashes = new ConcurrentHashMap<>();
        private final AtomicBoolean stopped = new AtomicBoolean();

        static HashesByIndex startRecording(TestRun run, TestCluster cluster) {
            HashesByIndex recorder = new HashesByIndex();
            List<Thread> threads = cluster.allNodes().stream()
                    .map(node -> new Thread(() -> recorder.scrapeUntilStopped(node.gateway()), "hashes-of-" + node))
                    .toList();
            threads.forEach(Thread::start);
            run.addCleanup(() -> {
                recorder.stopped.set(true);
                for (Thread thread : threads) {
                    thread.join();
                }
            });
            return recorder;
        }

        private void scrapeUntilStopped(Gateway gateway) {
            try {
                while (!stopped.get()) {
                    Response response = gateway.scrapePushed();
                    if (response.status() == 200) {
                        hashes.put(
                                Long.parseLong(response.header("Quorumgate-Applied-Index")),
                                response.header("Quorumgate-State-Hash"));
                    }
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
