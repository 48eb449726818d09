package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.SlowDisk;
import dev.quorumgate.clustertests.harness.machine.SlowLinks;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Goal: slow disks and slow network links increase latency, but cause no failures. */
@Tag("long")
@ClusterTest
class SlowMemberTest {
    private static final int PUSHES = 120;
    private static final int CHECKS = 40;
    private static final int MEASURED_PUSHES = 3000;

    /** Uses a healthy follower as the CPU baseline, because both followers do the same work in the same period. */
    @Test
    void followerWithSlowDiskStaysReadyWithoutExcessCpu(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().flags(TestCluster.LONG_ELECTION_TIMEOUT).start();

        ClusterNode slow = cluster.node("n3");
        if (cluster.leader().equals(slow)) {
            cluster.cli().runChecked("leader", "transfer", "n1");
        }
        ClusterNode leader = cluster.leader();
        ClusterNode healthy = cluster.followers().stream()
                .filter(each -> !each.equals(slow))
                .findFirst()
                .orElseThrow();
        // Tracing the whole process would double its CPU time.
        SlowDisk.attach(run, slow.process().pid(), Duration.ofMillis(300));
        // The first entries of a term cost the slow node several extra syncs.
        push(leader, 1);
        TestCluster.awaitReady(slow);
        List<Boolean> ready = new ArrayList<>();
        for (int i = 0; i < CHECKS; i++) {
            push(leader, PUSHES / CHECKS);
            ready.add(slow.gateway().isReady());
            ready.add(healthy.gateway().isReady());
        }

        Duration slowBefore = cpuTime(slow);
        Duration healthyBefore = cpuTime(healthy);
        push(leader, MEASURED_PUSHES);
        TestCluster.awaitReady(slow);
        Duration slowCpu = cpuTime(slow).minus(slowBefore);
        Duration healthyCpu = cpuTime(healthy).minus(healthyBefore);

        run.logNote("CPU of the slow one: %d ms, of the healthy one: %d ms"
                .formatted(slowCpu.toMillis(), healthyCpu.toMillis()));
        assertThat(ready).doesNotContain(false);
        assertThat(slowCpu).isLessThan(healthyCpu.multipliedBy(5).dividedBy(4));
        Await.until(
                "an alarm names the slow disk",
                () -> cluster.cli().run("alarm", "list").out().matches("(?s).*n3\\s+SLOW_DISK.*"));
    }

    @Test
    void pushesAndScrapesSucceedOnSlowLinks(TestRun run) throws Exception {
        TestCluster cluster = run.cluster()
                .network(SlowLinks.create(run, Duration.ofMillis(300)))
                .flags(TestCluster.LONG_ELECTION_TIMEOUT) // votes must arrive within the election timeout
                .start();
        Scenario scenario = Scenario.start(run, cluster);
        PushLoad load = scenario.startLoad(cluster.allNodes());

        load.awaitMorePushes(PUSHES);

        scenario.stopAndVerify();
        assertThat(scenario.scrapeMonitor().unavailableCount()).isZero();
    }

    private static void push(ClusterNode node, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            assertThat(node.gateway().push("/job/a", "m " + i + "\n").status()).isEqualTo(200);
        }
    }

    private static Duration cpuTime(ClusterNode node) {
        return ProcessHandle.of(node.process().pid())
                .flatMap(process -> process.info().totalCpuDuration())
                .orElseThrow();
    }
}
