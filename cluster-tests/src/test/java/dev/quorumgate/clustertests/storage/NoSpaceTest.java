package dev.quorumgate.clustertests.storage;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonElement;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.Cli;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SmallDisk;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Goal: a full disk blocks only the operations that need space. Full disks on a minority of members fail no push. When
 * too few members have space, pushes are rejected with 507 while scrapes and deletions continue. Pushes resume without
 * a restart once space is freed.
 *
 * <p>Method: run nodes on small in-memory file systems, which the test fills with a file and frees again.
 */
@ClusterTest
class NoSpaceTest {
    private static final int DISK_MEGABYTES = 96;
    private static final String RESERVE = "--storage.reserve=24MiB";
    private static final long CRITICALLY_FULL = 5L << 20;

    private static final long NEARLY_FULL = 16L << 20;
    private static final int PUSHES = 60;

    private static final int CANNOT_START = 1;
    private static final int NO_SPACE = 14;

    @Tag("long")
    @Test
    void singleNodeRejectsOnlyPushesUntilSpaceIsFreed(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().nodes(1).flags(RESERVE).build();
        ClusterNode node = cluster.node("n1");
        SmallDisk disk = SmallDisk.mountFor(run, node, DISK_MEGABYTES);
        cluster.startAll();
        cluster.awaitAllReady();
        push(node, "kept");
        push(node, "deleted");

        disk.fill();

        Response refused = awaitPushRejected(node);
        assertThat(refused.text())
                .startsWith("not stored: the disk of n1 (")
                .contains(
                        "24 MiB must stay free) is nearly full; free some space there. Scrapes and deletions still work");
        assertThat(refused.header("Retry-After")).isEqualTo("10");
        assertThat(node.gateway().delete("/job/deleted").status()).isEqualTo(202);
        Response scrape = node.gateway().scrapePushed();
        assertThat(scrape.status()).isEqualTo(200);
        assertThat(scrape.text()).contains("job=\"kept\"").doesNotContain("job=\"deleted\"");
        assertThat(node.gateway().isReady()).isTrue();
        assertThat(node.gateway()
                        .nodeMetrics()
                        .value("quorumgate_pushes_refused_total{instance=\"n1\",reason=\"no_space\"}"))
                .isPositive();

        disk.free();

        awaitPushStored(node);
        assertThat(node.process().stop()).isZero();
        disk.fillLeaving(CRITICALLY_FULL);
        node.start();
        assertThat(node.process().awaitExit()).isEqualTo(CANNOT_START);
        assertThat(node.log().linesSinceStartup())
                .last()
                .asString()
                .contains("are free on the disk of '" + node.storage() + "', 24 MiB must stay free")
                .contains("(--storage.reserve); free some space", "then start this node again");
        disk.free();
        node.start();
        TestCluster.awaitReady(node);
        assertThat(node.gateway().scrapePushed().text()).contains("job=\"kept\"");
    }

    @Tag("long")
    @Test
    void rejectsPushesOnlyWhenMajorityOfDisksIsFull(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(RESERVE, TestCluster.LONG_ELECTION_TIMEOUT).build();
        Map<ClusterNode, SmallDisk> disks = mountSmallDisks(run, cluster);
        cluster.startAll();
        cluster.awaitAllReady();
        ClusterNode leader = cluster.leader();
        ClusterNode first = cluster.nodesExcept(leader).get(0);
        ClusterNode second = cluster.nodesExcept(leader).get(1);
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());
        load.awaitMorePushes(PUSHES);

        diskOf(disks, first).fillLeaving(NEARLY_FULL);
        awaitAlarms(cluster, first);
        load.awaitMorePushes(PUSHES);
        load.pause();
        push(second, "deleted");
        diskOf(disks, second).fillLeaving(NEARLY_FULL);
        awaitAlarms(cluster, first, second);

        for (ClusterNode node : cluster.allNodes()) {
            Response refused = awaitPushRejected(node);
            assertThat(refused.text())
                    .startsWith("not stored: the disks of " + first + " (")
                    .contains(" free, 24 MiB must stay free), " + second + " (")
                    .contains("are nearly full; free some space there. Scrapes and deletions still work");
        }
        assertThat(leader.gateway().delete("/job/deleted").status()).isEqualTo(202);
        for (ClusterNode node : cluster.allNodes()) {
            Response scrape = node.gateway().scrapePushed();
            assertThat(scrape.status()).isEqualTo(200);
            assertThat(scrape.text()).doesNotContain("job=\"deleted\"");
        }
        assertThat(cluster.cli().runChecked("status").out()).contains("the disks of " + first + " (");
        // With even less space, the nodes keep running: they no longer write, and exiting would lose the quorum and
        // fail scrapes.
        diskOf(disks, first).free();
        diskOf(disks, first).fill();
        awaitAlarms(cluster, first, second);
        awaitPushRejected(leader);

        diskOf(disks, first).fillLeaving(NEARLY_FULL); // with less space, the node would exit once pushes resume
        diskOf(disks, second).free();
        awaitAlarms(cluster, first);
        awaitPushStored(second);
        diskOf(disks, first).free();
        awaitAlarms(cluster);
        load.resume();
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();
        assertThat(cluster.runningNodes()).hasSize(3);
    }

    @Tag("long")
    @Test
    void exitsCleanlyBeforeFullDiskCorruptsFiles(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(RESERVE).build();
        Map<ClusterNode, SmallDisk> disks = mountSmallDisks(run, cluster);
        cluster.startAll();
        cluster.awaitAllReady();
        ClusterNode full = cluster.leader();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.nodesExcept(full));
        load.awaitMorePushes(PUSHES);

        diskOf(disks, full).fillLeaving(CRITICALLY_FULL);

        assertThat(full.process().awaitExit()).isEqualTo(NO_SPACE);
        assertThat(full.log().linesSinceStartup())
                .last()
                .asString()
                .contains("stopped: ", "are free on the disk of '" + full.storage(), "then start this node again");
        load.awaitMorePushes(PUSHES);
        diskOf(disks, full).fillLeaving(CRITICALLY_FULL); // the node freed some space on exit
        full.start();
        assertThat(full.process().awaitExit()).isEqualTo(CANNOT_START);
        diskOf(disks, full).free();
        full.start();
        TestCluster.awaitReady(full);
        load.awaitMorePushes(PUSHES);
        scenario.stopAndVerify();
    }

    @Tag("long")
    @Test
    void smallerDiskReserveClearsAlarm(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().nodes(1).flags("--storage.reserve=64MiB").build();
        ClusterNode node = cluster.node("n1");
        SmallDisk disk = SmallDisk.mountFor(run, node, DISK_MEGABYTES);
        cluster.startAll();
        cluster.awaitAllReady();
        push(node, "kept");
        disk.fillLeaving(48L << 20);
        awaitPushRejected(node);

        assertThat(node.process().stop()).isZero();
        run.newProcess(
                        "smaller",
                        node.process().command().stream()
                                .map(argument -> argument.startsWith("--storage.reserve=") ? RESERVE : argument)
                                .toList())
                .start();

        Await.until("the node is ready", node.gateway()::isReady);
        awaitPushStored(node);
        assertThat(node.gateway().scrapePushed().text()).contains("job=\"kept\"", "job=\"again\"");
        assertThat(Cli.of(run, List.of(node.address().admin()))
                        .runChecked("alarm", "list")
                        .out())
                .doesNotContain("NOSPACE");
    }

    private static Map<ClusterNode, SmallDisk> mountSmallDisks(TestRun run, TestCluster cluster) throws Exception {
        Map<ClusterNode, SmallDisk> disks = new HashMap<>();
        for (ClusterNode node : cluster.allNodes()) {
            disks.put(node, SmallDisk.mountFor(run, node, DISK_MEGABYTES));
        }
        return disks;
    }

    private static SmallDisk diskOf(Map<ClusterNode, SmallDisk> disks, ClusterNode node) {
        return Objects.requireNonNull(disks.get(node));
    }

    /** Waits until the NOSPACE alarm is raised for exactly the given nodes. */
    private static void awaitAlarms(TestCluster cluster, ClusterNode... full) {
        List<String> expected =
                Arrays.stream(full).map(ClusterNode::name).sorted().toList();
        Await.until("the alarm NOSPACE is up for " + expected + " and nobody else", () -> {
            List<String> raised = new ArrayList<>();
            for (JsonElement alarm : cluster.cli()
                    .runChecked("alarm", "list", "-o", "json")
                    .json()
                    .getAsJsonArray("alarms")) {
                assertThat(alarm.getAsJsonObject().get("kind").getAsString()).isEqualTo("NOSPACE");
                raised.add(alarm.getAsJsonObject().get("member").getAsString());
            }
            return raised.equals(expected);
        });
    }

    private static void push(ClusterNode node, String job) throws Exception {
        assertThat(node.gateway().push("/job/" + job, "m 1\n").status()).isEqualTo(200);
    }

    private static Response awaitPushRejected(ClusterNode node) {
        Response[] last = new Response[1];
        Await.until("pushes to " + node + " are refused for want of room", () -> {
            last[0] = node.gateway().push("/job/refused", "m 1\n");
            return last[0].status() == 507;
        });
        return Objects.requireNonNull(last[0]);
    }

    private static void awaitPushStored(ClusterNode node) {
        Await.until(
                "pushes to " + node + " are stored",
                () -> node.gateway().push("/job/again", "m 1\n").status() == 200);
    }
}
