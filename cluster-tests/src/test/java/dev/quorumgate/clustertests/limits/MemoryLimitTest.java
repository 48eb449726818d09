package dev.quorumgate.clustertests.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Build;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.Shell;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.MemoryLimit;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: three members with 1,000 groups stay within 256 MiB each during snapshots, elections, backups and drains.
 *
 * <p>Method: the launcher starts each node in its own cgroup. CLI commands run in the same cgroup, as they do in a
 * container.
 */
@ClusterTest
@Tag("long")
class MemoryLimitTest {
    private static final int LIMIT_MIB = 256;
    private static final int GROUPS = 1000;
    private static final int CLIENTS = 50;
    private static final String LAUNCHER =
            Build.root().resolve("scripts/quorumgate").toString();

    private final Map<String, MemoryLimit> limits = new TreeMap<>();
    private int rounds;

    @Test
    void threeMembersStayWithin256MibEach(TestRun run) throws Exception {
        Shell.runChecked(List.of(LAUNCHER, "--version"));
        TestCluster.Builder builder = run.cluster()
                .nodes(3)
                .program(temporary -> List.of(LAUNCHER, "serve"))
                .useProductionDefaults()
                .flags("--raft.snapshot-entries=1000");
        for (String name : List.of("n1", "n2", "n3")) {
            MemoryLimit limit = MemoryLimit.of(run, name, LIMIT_MIB);
            limits.put(name, limit);
            builder.commandPrefix(name, limit.commandPrefix());
        }
        TestCluster cluster = builder.start();
        pushAndRead(cluster, 20);

        ClusterNode killed = cluster.leader();
        killed.kill();
        pushAndRead(cluster, 20);
        killed.start();
        cluster.awaitAllReady();
        pushAndRead(cluster, 10);

        for (ClusterNode node : cluster.allNodes()) {
            String backup = Files.createDirectories(run.directory("backups"))
                    .resolve(node.name() + ".qgb")
                    .toString();
            runCliInNodeCgroup(node, "backup", "save", backup);
            runCliInNodeCgroup(node, "backup", "verify", backup);
            run.logNote(node + " has " + memoryLimitOf(node).anonymousMib() + " MiB apart from files");
        }
        for (ClusterNode node : cluster.allNodes()) {
            runCliInNodeCgroup(node, "drain", node.name(), "--wait", "60s");
            assertThat(node.process().stop()).isZero();
            node.start();
            cluster.awaitAllReady();
            pushAndRead(cluster, 2);
        }

        assertThat(cluster.awaitEqualStates().text().lines().filter(line -> line.startsWith("rows_0{")))
                .hasSize(GROUPS)
                .allMatch(line -> line.endsWith(" " + rounds));
        for (MemoryLimit limit : limits.values()) {
            assertThat(limit.oomKillCount()).isZero();
        }
    }

    /**
     * Replaces all groups the given number of times. After each round, scrapes a node and loads its web UI home page.
     */
    private void pushAndRead(TestCluster cluster, int times) throws Exception {
        List<ClusterNode> nodes = cluster.runningNodes();
        for (int time = 0; time < times; time++) {
            rounds++;
            String body = IntStream.range(0, 10)
                    .mapToObj(i ->
                            "# HELP rows_%d Rows that the last run has read.\nrows_%d %d\n".formatted(i, i, rounds))
                    .collect(Collectors.joining());
            for (int first = 0; first < GROUPS; first += CLIENTS) {
                List<CompletableFuture<Response>> responses = IntStream.range(first, first + CLIENTS)
                        .mapToObj(group -> nodes.get(group % nodes.size())
                                .gateway()
                                .pushAsync(ManyGroups.path("batch", group), body))
                        .toList();
                assertThat(responses.stream().map(CompletableFuture::join))
                        .allMatch(response -> response.status() == 200);
            }
            for (String path : List.of("/metrics", "/")) {
                assertThat(nodes.get(time % nodes.size()).gateway().get(path).status())
                        .isEqualTo(200);
            }
        }
    }

    private MemoryLimit memoryLimitOf(ClusterNode node) {
        return Objects.requireNonNull(limits.get(node.name()));
    }

    private void runCliInNodeCgroup(ClusterNode node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(memoryLimitOf(node).commandPrefix());
        command.addAll(List.of("env", "QUORUMGATE_ENDPOINTS=" + node.address().admin(), LAUNCHER));
        command.addAll(List.of(arguments));
        Shell.runChecked(command);
    }
}
