package dev.quorumgate.clustertests.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.NodeLog;
import dev.quorumgate.clustertests.harness.Response;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.shipped.Machines;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.assertj.core.api.SoftAssertions;

/**
 * Pushes to and scrapes a cluster continuously while a test injects faults, and checks the consistency invariants
 * afterwards.
 */
public final class Scenario {
    private static final double NANOS_PER_SECOND = 1e9;
    /**
     * The tolerance for push times, in seconds. As a double, a current Unix time has a resolution of a quarter of a
     * microsecond.
     */
    private static final double TOLERANCE_SECONDS = 1e-6;

    private final TestRun run;
    private final Supplier<List<NodeLog>> logs;
    private final Supplier<Response> finalScrape;
    private final History history = new History();
    private final ScrapeMonitor scrapeMonitor;
    private final List<PushLoad> loads = new ArrayList<>();
    private final List<PushLoad> loadsThatMayFail = new ArrayList<>();

    private Scenario(TestRun run, TestCluster cluster, Function<History, ScrapeMonitor> scrapeMonitor) {
        this(
                run,
                () -> cluster.allNodes().stream().map(ClusterNode::log).toList(),
                cluster::awaitEqualStates,
                scrapeMonitor);
    }

    private Scenario(
            TestRun run,
            Supplier<List<NodeLog>> logs,
            Supplier<Response> finalScrape,
            Function<History, ScrapeMonitor> scrapeMonitor) {
        this.run = run;
        this.logs = logs;
        this.finalScrape = finalScrape;
        this.scrapeMonitor = scrapeMonitor.apply(history);
        run.addCleanup(this.scrapeMonitor::stop);
    }

    /** Starts a scenario that continuously scrapes all nodes. */
    public static Scenario start(TestRun run, TestCluster cluster) {
        return start(run, cluster, 1);
    }

    /** Starts a scenario that continuously scrapes each node with several concurrent clients. */
    public static Scenario start(TestRun run, TestCluster cluster, int scrapersPerNode) {
        return new Scenario(run, cluster, history -> ScrapeMonitor.start(history, cluster.allNodes(), scrapersPerNode));
    }

    /**
     * Starts a scenario that scrapes only through a load balancer. A direct scrape of a node that cannot confirm its
     * state would fail, and the node would count the failure.
     */
    public static Scenario startBehindBalancer(TestRun run, TestCluster cluster, Gateway balancer) {
        return new Scenario(run, cluster, history -> ScrapeMonitor.startBehindBalancer(history, balancer));
    }

    /**
     * Starts a scenario that scrapes through the load balancer of machines that were set up with the manual's commands.
     */
    public static Scenario startBehindBalancer(TestRun run, Machines machines) {
        Gateway balancer = machines.scrapeClient(Machines.GATEWAY);
        return new Scenario(
                run,
                machines::logs,
                () -> balancer.scrapePushedAsync().join(),
                history -> ScrapeMonitor.startBehindBalancer(history, balancer));
    }

    /** Starts a push load in which every push must succeed. */
    public PushLoad startLoad(List<ClusterNode> targets) {
        return startLoad(targets, 0);
    }

    /** Starts a push load in which every push must succeed, with bodies padded by the given number of bytes. */
    public PushLoad startLoad(List<ClusterNode> targets, int paddingBytes) {
        return startAndRegisterLoad(loads, "load", PushLoad.gateways(targets), paddingBytes);
    }

    /** Starts a push load through a load balancer. Every push must succeed. */
    public PushLoad startLoad(Gateway balancer) {
        return startAndRegisterLoad(loads, "load", List.of(balancer), 0);
    }

    /** Starts a push load for nodes that may go down. Pushes may fail, but acknowledged pushes must not be lost. */
    public PushLoad startBestEffortLoad(List<ClusterNode> targets) {
        return startAndRegisterLoad(loadsThatMayFail, "reckless", PushLoad.gateways(targets), 0);
    }

    /**
     * Starts a push load through a load balancer, in which pushes may fail. Scenarios that share a cluster must use
     * different load names.
     */
    public PushLoad startBestEffortLoad(String name, Gateway balancer) {
        return startAndRegisterLoad(loadsThatMayFail, name, List.of(balancer), 0);
    }

    private PushLoad startAndRegisterLoad(
            List<PushLoad> registry, String name, List<Gateway> targets, int paddingBytes) {
        PushLoad load = PushLoad.start(name + registry.size(), history, targets, paddingBytes);
        run.addCleanup(load::stop);
        registry.add(load);
        return load;
    }

    public History history() {
        return history;
    }

    public ScrapeMonitor scrapeMonitor() {
        return scrapeMonitor;
    }

    /** Returns the highest Raft term for which a node logged a leader. */
    public long lastTerm() {
        return LeadersByTerm.of(logs.get()).keySet().stream().max(Long::compare).orElse(0L);
    }

    /** Stops all push loads and scrapers. */
    public void stop() throws InterruptedException {
        for (PushLoad load : loads) {
            load.stop();
        }
        for (PushLoad load : loadsThatMayFail) {
            load.stop();
        }
        scrapeMonitor.stop();
    }

    /** Stops all push loads and scrapers, waits for the replicas to converge, and checks all consistency invariants. */
    public void stopAndVerify() throws InterruptedException {
        stop();
        Response lastScrape = finalScrape.get();
        Exposition exposition = Exposition.parse(lastScrape.text());
        logSummary();
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(loads)
                .allSatisfy(load ->
                        assertThat(load.failures()).as("pushes that failed").isEmpty());
        softly.assertThat(history.firstViolations())
                .as("%d scrapes were wrong, of %d", history.invalidScrapeCount(), history.scrapeCount())
                .isEmpty();
        for (Register register : history.registers()) {
            checkValue(softly, register, exposition);
            checkPushTime(softly, register, exposition);
        }
        softly.assertThat(LeadersByTerm.of(logs.get()))
                .as("leaders in the logs, by term")
                .isNotEmpty()
                .allSatisfy((term, leaders) ->
                        assertThat(leaders).as("leaders of term %d", term).hasSize(1));
        softly.assertAll();
        assertThat(history.scrapeCount()).as("scrapes that were judged").isPositive();
    }

    private void logSummary() {
        for (PushLoad load : loads) {
            run.logNote("%d pushes acknowledged, %d failed, the slowest took %d ms"
                    .formatted(
                            load.acknowledgedCount(),
                            load.failures().size(),
                            load.maxLatency().toMillis()));
        }
        for (PushLoad load : loadsThatMayFail) {
            run.logNote("%d pushes acknowledged by nodes that go down, %d failed"
                    .formatted(load.acknowledgedCount(), load.failures().size()));
        }
        run.logNote("%d scrapes judged, %d answered 503, %d broken off, %d wrong; leaders by term %s"
                .formatted(
                        history.scrapeCount(),
                        scrapeMonitor.unavailableCount(),
                        scrapeMonitor.failures().size(),
                        history.invalidScrapeCount(),
                        LeadersByTerm.of(logs.get())));
    }

    /** Checks that a series has its last acknowledged value, or the value of a later push with an unknown outcome. */
    private static void checkValue(SoftAssertions softly, Register register, Exposition exposition) {
        double value = exposition.samples().getOrDefault(register.series(), 0.0);
        double acknowledged = register.lastAcknowledgedValue();
        if (register.hasUnknownOutcome()) {
            softly.assertThat(value).as(register.series()).isIn(acknowledged, (double) register.lastSentValue());
        } else {
            softly.assertThat(value).as(register.series()).isEqualTo(acknowledged);
        }
    }

    /**
     * Checks that the push time lies between the last push's request and response. A push that was applied again after
     * its response would have a later time.
     */
    private static void checkPushTime(SoftAssertions softly, Register register, Exposition exposition) {
        Register.PushWindow window = register.lastPushWindow();
        if (window != null
                && !register.hasUnknownOutcome()
                && register.lastAcknowledgedValue() == register.lastSentValue()) {
            softly.assertThat(exposition.value(register.pushTimeSeries()))
                    .as(register.pushTimeSeries())
                    .isBetween(
                            toEpochSeconds(window.lastSentValue()) - TOLERANCE_SECONDS,
                            toEpochSeconds(window.responded()) + TOLERANCE_SECONDS);
        }
    }

    private static double toEpochSeconds(Instant instant) {
        return instant.getEpochSecond() + instant.getNano() / NANOS_PER_SECOND;
    }
}
