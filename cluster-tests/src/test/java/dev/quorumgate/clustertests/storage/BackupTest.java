package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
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
import dev.quorumgate.clustertests.harness.Waiting;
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
    void aBackupMatchesItsIndexUnderLoad(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Scenario scenario = Scenario.begin(run, cluster);
        PushLoad load = scenario.load(cluster.all());
        load.awaitMore(100);
        HashesByIndex served = HashesByIndex.watch(run, cluster);

        Path file = run.directory("backups").resolve("a.qgb");
        for (ClusterNode node : List.of(cluster.leader(), cluster.followers().get(0))) {
            JsonObject saved = saveOneThatAScrapeHasMet(cluster.cli(), file, load, node, served);
            assertThat(saved.get("hash").getAsString())
                    .isEqualTo(served.hashes.get(saved.get("index").getAsLong()));
            assertThat(saved.get("node").getAsString()).isEqualTo(node.name());
        }

        scenario.endAndCheck();
        for (ClusterNode node : cluster.all()) {
            assertThat(node.storage().resolve("raft/pins"))
                    .satisfiesAnyOf(
                            pins -> assertThat(pins).doesNotExist(),
                            pins -> assertThat(pins).isEmptyDirectory());
        }
    }

    @Tag("long")
    @Test
    void restoresToASingleNode(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Response before = filled(cluster);
        Path file = run.directory("backups").resolve("a.qgb");
        JsonObject saved = cluster.cli()
                .require("backup", "save", file.toString(), "-o", "json")
                .json();
        assertThat(saved.get("hash").getAsString()).isEqualTo(before.header("Quorumgate-State-Hash"));
        Path storage = run.directory("backups").resolve("alone");

        JsonObject restored = cluster.cli()
                .require("backup", "restore", file.toString(), "--storage.path=" + storage, "-o", "json")
                .json();

        NodeAddress address = NodeAddress.onLoopback();
        NodeProcess alone = run.node(
                "alone",
                List.of(
                        "--storage.path=" + storage,
                        "--web.listen-address=" + address.http(),
                        "--cluster.listen-address=" + address.raft(),
                        "--admin.listen-address=" + address.admin(),
                        "--shutdown.delay=0s"));
        alone.start();
        Gateway gateway = new Gateway(address.httpUri());
        Waiting.until("the restored node is ready", gateway::isReady);
        assertThat(gateway.scrapePushed().text()).isEqualTo(before.text());
        assertThat(restored.get("new_cluster_id")).isNotEqualTo(restored.get("cluster_id"));
        assertThat(gateway.push("/job/later", "later 1\n").status()).isEqualTo(200);
    }

    @Tag("long")
    @Test
    void restoresToAllMembersAndRefusesTheOldOnes(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().start();
        Response before = filled(cluster);
        String file = run.directory("backups").resolve("a.qgb").toString();
        Cli cli = cluster.cli();
        cli.require("backup", "save", file);
        for (ClusterNode node : cluster.all()) {
            node.process().stop();
        }
        ClusterNode third = cluster.node("n3");
        Path old = run.directory("backups").resolve("old-n3");
        Files.move(third.storage(), old);

        for (ClusterNode node : cluster.all()) {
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
        Files.move(old, third.storage());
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
    void describesABackupInEachFormat(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        filled(cluster);
        Cli cli = cluster.cli();
        Path file = run.directory("backups").resolve("a.qgb");
        String name = file.toString();

        Cli.Result table = cli.require("backup", "save", name);
        assertThat(table.out()).contains("index ", "groups ", "hash ");
        assertThat(cli.require("backup", "inspect", name, "-o", "yaml").out()).contains("cluster_id: ", "sha256: ");
        assertThat(cli.require("backup", "verify", name, "-o", "json")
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
        assertThat(cli.run(
                                "backup",
                                "restore",
                                name,
                                "--storage.path=" + cluster.node("n1").storage())
                        .exitCode())
                .isEqualTo(6);
        assertThat(cli.run("backup", "restore", name, "--storage.path=" + file + ".dir", "--dry-run")
                        .exitCode())
                .isZero();
        assertThat(Path.of(file + ".dir")).doesNotExist();

        byte[] bytes = Files.readAllBytes(file);
        bytes[bytes.length - 60] ^= 1;
        Files.write(file, bytes);
        for (String command : List.of("inspect", "verify")) {
            Cli.Result damaged = cli.run("backup", command, name);
            assertThat(damaged.exitCode()).isEqualTo(1);
            assertThat(damaged.err()).contains("the backup is damaged: the frame at byte ");
            assertThat(damaged.out()).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void backsUpANonVotingMember(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).start();
        Response before = filled(cluster);
        Cli cli = cluster.cli(); // uses only n1: a joining node knows no leader
        ClusterNode coming = cluster.join("n2");
        coming.start();
        String spelled = coming.address().raft() + ":" + coming.address().adminPort();
        cli.require("member", "add", "n2=" + spelled, "--wait=30s");
        TestCluster.awaitReady(coming);

        JsonObject saved = cli.require(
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
    void isMarkedStaleWithoutAMajorityOrRefused(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags("--scrape.timeout=2s").start();
        Response before = filled(cluster);
        cluster.node("n1").kill();
        cluster.node("n2").kill();
        Path file = run.directory("backups").resolve("a.qgb");

        Cli.Result refused = cluster.cli().run("backup", "save", file.toString());
        assertThat(refused.exitCode()).isEqualTo(5);
        assertThat(refused.err()).contains("--allow-stale");
        assertThat(file).doesNotExist();

        JsonObject stale = cluster.cli()
                .require("backup", "save", file.toString(), "--allow-stale", "-o", "json")
                .json();
        assertThat(stale.get("hash").getAsString()).isEqualTo(before.header("Quorumgate-State-Hash"));
    }

    private static JsonObject saveOneThatAScrapeHasMet(
            Cli cli, Path file, PushLoad load, ClusterNode from, HashesByIndex served) throws Exception {
        for (int i = 1; i < ATTEMPTS; i++) {
            JsonObject saved = save(cli, file, from);
            if (served.hashes.containsKey(saved.get("index").getAsLong())) {
                return saved;
            }
        }
        load.pause();
        JsonObject saved = save(cli, file, from);
        Waiting.until(
                "a scrape has met the index of a backup",
                () -> served.hashes.containsKey(saved.get("index").getAsLong()));
        load.resume();
        return saved;
    }

    private static JsonObject save(Cli cli, Path file, ClusterNode from) throws Exception {
        return cli.require("backup", "save", file.toString(), "--from", from.name(), "--overwrite", "-o", "json")
                .json();
    }

    /** Pushes metrics of several types, and returns the scrape. */
    private static Response filled(TestCluster cluster) throws Exception {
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
        private final AtomicBoolean ended = new AtomicBoolean();

        static HashesByIndex watch(TestRun run, TestCluster cluster) {
            HashesByIndex watch = new HashesByIndex();
            List<Thread> threads = cluster.all().stream()
                    .map(node -> new Thread(() -> watch.scrape(node.gateway()), "hashes-of-" + node))
                    .toList();
            threads.forEach(Thread::start);
            run.atEnd(() -> {
                watch.ended.set(true);
                for (Thread thread : threads) {
                    thread.join();
                }
            });
            return watch;
        }

        private void scrape(Gateway gateway) {
            try {
                while (!ended.get()) {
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
