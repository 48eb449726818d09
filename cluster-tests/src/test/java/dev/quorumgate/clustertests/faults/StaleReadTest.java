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

    private static final int SCRAPERS_EACH = 2;
    private static final int SCRAPES_AT_ONCE = 40;
    private static final int PUSHES_MEANWHILE = 20;
    /** Ratis serves a repeated read at the same log index without contacting other members. */
    private static final int SCRAPES_BEFORE_THE_FAULT = 5;

    private static final String SHORT_SCRAPES = "--scrape.timeout=1s";

    /** A fault that is injected into the leader. */
    private interface Fault {
        void begin(ClusterNode leader) throws Exception;

        void end(ClusterNode leader) throws Exception;
    }

    @Test
    void noScrapeOfAnIsolatedLeaderIsStale(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster =
                run.cluster().network(network).flags(SHORT_SCRAPES).start();

        play(ROUNDS, run, cluster, cutOff(network));
    }

    @Tag("long")
    @Test
    void noScrapeOfAFrozenLeaderIsStale(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SHORT_SCRAPES).start();

        play(ROUNDS, run, cluster, frozen());
    }

    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @Test
    void noScrapeOfAnIsolatedLeaderIsStaleInManyRounds(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster =
                run.cluster().network(network).flags(SHORT_SCRAPES).start();

        play(ROUNDS_LONG, run, cluster, cutOff(network));
    }

    @Tag("long")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    @Test
    void noScrapeOfAFrozenLeaderIsStaleInManyRounds(TestRun run) throws Exception {
        TestCluster cluster = run.cluster().flags(SHORT_SCRAPES).start();

        play(ROUNDS_LONG, run, cluster, frozen());
    }

    @Tag("long")
    @Test
    void findsStaleReadsOfAnIsolatedLeaderWithRatisAlone(TestRun run) throws Exception {
        NamespaceNetwork network = NamespaceNetwork.create(run);
        TestCluster cluster = run.cluster()
                .network(network)
                .program(Program.ofTests(RatisOnlyNode.class))
                .start();

        playUntilStale(run, cluster, cutOff(network));
    }

    /**
     * Depends on a race: a resumed leader reads its queued messages in any order, and may learn of the new leader
     * first.
     */
    @Tag("long")
    @Test
    void findsStaleReadsOfAFrozenLeaderWithRatisAlone(TestRun run) throws Exception {
        TestCluster cluster =
                run.cluster().program(Program.ofTests(RatisOnlyNode.class)).start();

        playUntilStale(run, cluster, frozen());
    }

    private static Fault cutOff(NamespaceNetwork network) {
        return new Fault() {
            @Override
            public void begin(ClusterNode leader) throws Exception {
                network.isolate(leader);
            }

            @Override
            public void end(ClusterNode leader) throws Exception {
                network.heal();
            }
        };
    }

    private static Fault frozen() {
        return new Fault() {
            @Override
            public void begin(ClusterNode leader) throws Exception {
                leader.process().pause();
            }

            @Override
            public void end(ClusterNode leader) throws Exception {
                leader.process().resume();
            }
        };
    }

    private static void play(int rounds, TestRun run, TestCluster cluster, Fault fault) throws Exception {
        Scenario scenario = Scenario.begin(run, cluster, SCRAPERS_EACH);
        PushLoad load = scenario.load(cluster.all());

        for (int i = 0; i < rounds; i++) {
            playOne(scenario, load, cluster, fault);
            cluster.awaitAllReady();
        }

        scenario.endAndCheck();
    }

    private static void playUntilStale(TestRun run, TestCluster cluster, Fault fault) throws Exception {
        Scenario scenario = Scenario.begin(run, cluster, SCRAPERS_EACH);
        PushLoad load = scenario.load(cluster.all());

        int rounds = 1;
        playOne(scenario, load, cluster, fault);
        while (rounds < ROUNDS_MAX && scenario.history().wrongScrapes() == 0) {
            cluster.awaitAllReady();
            playOne(scenario, load, cluster, fault);
            rounds++;
        }

        scenario.end();
        run.note("Ratis alone: %d of %d scrapes were stale after %d rounds"
                .formatted(scenario.history().wrongScrapes(), scenario.history().scrapes(), rounds));
        scenario.history().firstWrongs().forEach(run::note);
        assertThat(scenario.history().wrongScrapes()).as("stale reads found").isPositive();
    }

    private static void playOne(Scenario scenario, PushLoad load, TestCluster cluster, Fault fault) throws Exception {
        ClusterNode leader = cluster.leader();
        load.sendTo(cluster.except(leader));
        load.pause();
        scenario.watch().awaitMore(leader, SCRAPES_BEFORE_THE_FAULT);

        fault.begin(leader);
        // Push directly to the new leader. The other node would try the old leader first, which would give the old
        // leader time to notice that it is deposed.
        load.resumeTo(List.of(TestCluster.leaderAmong(cluster.except(leader))));
        load.awaitMore(1);
        CompletableFuture<Void> scrapes = scenario.watch().burst(leader, SCRAPES_AT_ONCE);
        load.awaitMore(PUSHES_MEANWHILE);
        fault.end(leader);
        scrapes.join();
    }
}
