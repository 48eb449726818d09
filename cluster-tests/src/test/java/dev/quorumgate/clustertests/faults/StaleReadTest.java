package dev.quorumgate.clustertests.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.machine.NamespaceNetwork;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.clustertests.ratisonly.RatisOnlyNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Goal: no scrape misses a push that was acknowledged before the scrape started, even on a leader that does not know
 * that it has been deposed.
 *
 * <p>Method: each round isolates or freezes the leader, while all nodes are scraped continuously. The followers elect a
 * new leader, which acknowledges more pushes. To prove that the test can fail, the same rounds must find stale reads on
 * nodes that rely only on Ratis's linearizable reads.
 */
@ClusterTest
@Isolated("scrapes must arrive before the old leader notices that it is alone")
class StaleReadTest {
    private static final int ROUNDS = 4;
    private static final int ROUNDS_LONG = 60;
    /** The round limit for nodes without the read barrier. Their tests stop at the first stale read. */
    private static final int ROUNDS_MAX = 20;

    private static final int SCRAPERS_PER_NODE = 2;
    private static final int CONCURRENT_SCRAPES = 40;
    private static final int PUSHES_DURING_FAULT = 20;
    /** Ratis serves a repeated read at the same log index without contacting other members. */
    private static final int SCRAPES_BEFORE_FAULT = 5;

    private static final String SHORT_SCRAPE_TIMEOUT = "--scrape.timeout=1s";

    /** A fault that is injected into the leader. */
    private interface Fault {
        void inject(ClusterNode leader) throws Exception;

        void heal(ClusterNode leader) throws Exception;
    }

    @Test
    void noScrapeOfAnIsolatedLeaderIsStale(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster =
                run.cluster().network(network).flags(SHORT_SCRAPE_TIMEOUT).start();

        runRounds(ROUNDS, run, cluster, partitionFault(network));
    }

    @Tag("long")
    @Test
    void noScrapeOfAFrozenLeaderIsStale(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SHORT_SCRAPE_TIMEOUT).start();

        runRounds(ROUNDS, run, cluster, freezeFault());
    }

    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @Test
    void noScrapeOfAnIsolatedLeaderIsStaleInManyRounds(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster =
                run.cluster().network(network).flags(SHORT_SCRAPE_TIMEOUT).start();

        runRounds(ROUNDS_LONG, run, cluster, partitionFault(network));
    }

    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @Test
    void noScrapeOfAFrozenLeaderIsStaleInManyRounds(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SHORT_SCRAPE_TIMEOUT).start();

        runRounds(ROUNDS_LONG, run, cluster, freezeFault());
    }

    @Tag("long")
    @Test
    void findsStaleReadsOfAnIsolatedLeaderWithRatisAlone(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster()
                .network(network)
                .program(Program.ofMainClass(RatisOnlyNode.class))
                .start();

        runUntilStaleRead(run, cluster, partitionFault(network));
    }

    /**
     * Depends on a race: a resumed leader reads its queued messages in any order, and may learn of the new leader
     * first.
     */
    @Tag("long")
    @Test
    void findsStaleReadsOfAFrozenLeaderWithRatisAlone(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().program(Program.ofMainClass(RatisOnlyNode.class)).start();

        runUntilStaleRead(run, cluster, freezeFault());
    }

    private static Fault partitionFault(NamespaceNetwork network) {
        return new Fault() {
            @Override
            public void inject(ClusterNode leader) throws Exception {
                network.isolate(leader);
            }

            @Override
            public void heal(ClusterNode leader) throws Exception {
                network.heal();
            }
        };
    }

    private static Fault freezeFault() {
        return new Fault() {
            @Override
            public void inject(ClusterNode leader) throws Exception {
                leader.process().pause();
            }

            @Override
            public void heal(ClusterNode leader) throws Exception {
                leader.process().resume();
            }
        };
    }

    private static void runRounds(int rounds, TestRun run, TestCluster cluster, Fault fault) throws Exception {
        Scenario scenario = Scenario.start(run, cluster, SCRAPERS_PER_NODE);
        PushLoad load = scenario.startLoad(cluster.allNodes());

        for (int i = 0; i < rounds; i++) {
            runRound(scenario, load, cluster, fault);
            cluster.awaitAllReady();
        }

        scenario.stopAndVerify();
    }

    private static void runUntilStaleRead(TestRun run, TestCluster cluster, Fault fault) throws Exception {
        Scenario scenario = Scenario.start(run, cluster, SCRAPERS_PER_NODE);
        PushLoad load = scenario.startLoad(cluster.allNodes());

        int rounds = 1;
        runRound(scenario, load, cluster, fault);
        while (rounds < ROUNDS_MAX && scenario.history().invalidScrapeCount() == 0) {
            cluster.awaitAllReady();
            runRound(scenario, load, cluster, fault);
            rounds++;
        }

        scenario.stop();
        run.logNote("Ratis alone: %d of %d scrapes were stale after %d rounds"
                .formatted(
                        scenario.history().invalidScrapeCount(),
                        scenario.history().scrapeCount(),
                        rounds));
        scenario.history().firstViolations().forEach(run::logNote);
        assertThat(scenario.history().invalidScrapeCount())
                .as("stale reads found")
                .isPositive();
    }

    private static void runRound(Scenario scenario, PushLoad load, TestCluster cluster, Fault fault) throws Exception {
        ClusterNode leader = cluster.leader();
        load.setTargets(cluster.nodesExcept(leader));
        load.pause();
        scenario.scrapeMonitor().awaitMoreScrapes(leader, SCRAPES_BEFORE_FAULT);

        fault.inject(leader);
        // Push directly to the new leader. The other node would try the old leader first, which would give the old
        // leader time to notice that it is deposed.
        load.resumeWithTargets(List.of(TestCluster.leaderAmong(cluster.nodesExcept(leader))));
        load.awaitMorePushes(1);
        CompletableFuture<Void> scrapes = scenario.scrapeMonitor().sendBurst(leader, CONCURRENT_SCRAPES);
        load.awaitMorePushes(PUSHES_DURING_FAULT);
        fault.heal(leader);
        scrapes.join();
    }
}
