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
    private static final double RESOLUTION = 1e-6;

    private final TestRun run;
    private final Supplier<List<NodeLog>> logs;
    private final Supplier<Response> finalScrape;
    private final History history = new History();
    private final ScrapeWatch watch;
    private final List<PushLoad> loads = new ArrayList<>();
    private final List<PushLoad> loadsThatMayFail = new ArrayList<>();

    private Scenario(TestRun run, TestCluster cluster, Function<History, ScrapeWatch> watch) {
        this(run, () -> cluster.all().stream().map(ClusterNode::log).toList(), cluster::awaitEqualStates, watch);
    }

    private Scenario(
            TestRun run,
            Supplier<List<NodeLog>> logs,
            Supplier<Response> finalScrape,
            Function<History, ScrapeWatch> watch) {
        this.run = run;
        this.logs = logs;
        this.finalScrape = finalScrape;
        this.watch = watch.apply(history);
        run.atEnd(this.watch::end);
    }

    /** Starts a scenario that continuously scrapes all nodes. */
    public static Scenario begin(TestRun run, TestCluster cluster) {
        return begin(run, cluster, 1);
    }

    /** Starts a scenario that continuously scrapes each node with several concurrent clients. */
    public static Scenario begin(TestRun run, TestCluster cluster, int scrapersEach) {
        return new Scenario(run, cluster, history -> ScrapeWatch.start(history, cluster.all(), scrapersEach));
    }

    /**
     * Starts a scenario that scrapes only through a load balancer. A direct scrape of a node that cannot confirm its
     * state would fail, and the node would count the failure.
     */
    public static Scenario beginBehind(TestRun run, TestCluster cluster, Gateway balancer) {
        return new Scenario(run, cluster, history -> ScrapeWatch.behind(history, balancer));
    }

    /**
     * Starts a scenario that scrapes through the load balancer of machines that were set up with the manual's commands.
     */
    public static Scenario beginBehind(TestRun run, Machines machines) {
        Gateway balancer = machines.scraper(Machines.GATEWAY);
        return new Scenario(
                run,
                machines::logs,
                () -> balancer.scrapePushedAsync().join(),
                history -> ScrapeWatch.behind(history, balancer));
    }

    /** Starts a push load in which every push must succeed. */
    public PushLoad load(List<ClusterNode> targets) {
        return load(targets, 0);
    }

    /** Starts a push load in which every push must succeed, with bodies padded by the given number of bytes. */
    public PushLoad load(List<ClusterNode> targets, int paddingBytes) {
        return begun(loads, "load", PushLoad.gateways(targets), paddingBytes);
    }

    /** Starts a push load through a load balancer. Every push must succeed. */
    public PushLoad load(Gateway balancer) {
        return begun(loads, "load", List.of(balancer), 0);
    }

    /** Starts a push load for nodes that may go down. Pushes may fail, but acknowledged pushes must not be lost. */
    public PushLoad recklessLoad(List<ClusterNode> targets) {
        return begun(loadsThatMayFail, "reckless", PushLoad.gateways(targets), 0);
    }

    /**
     * Starts a push load through a load balancer, in which pushes may fail. Scenarios that share a cluster must use
     * different load names.
     */
    public PushLoad recklessLoad(String name, Gateway balancer) {
        return begun(loadsThatMayFail, name, List.of(balancer), 0);
    }

    private PushLoad begun(List<PushLoad> all, String name, List<Gateway> targets, int paddingBytes) {
        PushLoad load = PushLoad.start(name + all.size(), history, targets, paddingBytes);
        run.atEnd(load::end);
        all.add(load);
        return load;
    }

    public History history() {
        return history;
    }

    public ScrapeWatch watch() {
        return watch;
    }

    /** Returns the highest Raft term for which a node logged a leader. */
    public long lastTerm() {
        return LeadersByTerm.of(logs.get()).keySet().stream().max(Long::compare).orElse(0L);
    }

    /** Stops all push loads and scrapers. */
    public void end() throws InterruptedException {
        for (PushLoad load : loads) {
            load.end();
        }
        for (PushLoad load : loadsThatMayFail) {
            load.end();
        }
        watch.end();
    }

    /** Stops all push loads and scrapers, waits for the replicas to converge, and checks all consistency invariants. */
    public void endAndCheck() throws InterruptedException {
        end();
        Response last = finalScrape.get();
        Exposition shown = Exposition.parse(last.text());
        tell();
        SoftAssertions softly = new SoftAssertions();
        softly.assertThat(loads)
                .allSatisfy(load ->
                        assertThat(load.failures()).as("pushes that failed").isEmpty());
        softly.assertThat(history.firstWrongs())
                .as("%d scrapes were wrong, of %d", history.wrongScrapes(), history.scrapes())
                .isEmpty();
        for (Register register : history.registers()) {
            checkValue(softly, register, shown);
            checkPushTime(softly, register, shown);
        }
        softly.assertThat(LeadersByTerm.of(logs.get()))
                .as("leaders in the logs, by term")
                .isNotEmpty()
                .allSatisfy((term, leaders) ->
                        assertThat(leaders).as("leaders of term %d", term).hasSize(1));
        softly.assertAll();
        assertThat(history.scrapes()).as("scrapes that were judged").isPositive();
    }

    private void tell() {
        for (PushLoad load : loads) {
            run.note("%d pushes acknowledged, %d failed, the slowest took %d ms"
                    .formatted(
                            load.acknowledged(),
                            load.failures().size(),
                            load.slowest().toMillis()));
        }
        for (PushLoad load : loadsThatMayFail) {
            run.note("%d pushes acknowledged by nodes that go down, %d failed"
                    .formatted(load.acknowledged(), load.failures().size()));
        }
        run.note("%d scrapes judged, %d answered 503, %d broken off, %d wrong; leaders by term %s"
                .formatted(
                        history.scrapes(),
                        watch.unavailable(),
                        watch.failures().size(),
                        history.wrongScrapes(),
                        LeadersByTerm.of(logs.get())));
    }

    /** Checks that a series has its last acknowledged value, or the value of a later push with an unknown outcome. */
    private static void checkValue(SoftAssertions softly, Register register, Exposition shown) {
        double value = shown.samples().getOrDefault(register.series(), 0.0);
        double acknowledged = register.acknowledged();
        if (register.isInDoubt()) {
            softly.assertThat(value).as(register.series()).isIn(acknowledged, (double) register.sent());
        } else {
            softly.assertThat(value).as(register.series()).isEqualTo(acknowledged);
        }
    }

    /**
     * Checks that the push time lies between the last push's request and response. A push that was applied again after
     * its response would have a later time.
     */
    private static void checkPushTime(SoftAssertions softly, Register register, Exposition shown) {
        Register.Window window = register.window();
        if (window != null && !register.isInDoubt() && register.acknowledged() == register.sent()) {
            softly.assertThat(shown.value(register.pushTimeSeries()))
                    .as(register.pushTimeSeries())
                    .isBetween(seconds(window.sent()) - RESOLUTION, seconds(window.answered()) + RESOLUTION);
        }
    }

    private static double seconds(Instant instant) {
        return instant.getEpochSecond() + instant.getNano() / NANOS_PER_SECOND;
    }
}
