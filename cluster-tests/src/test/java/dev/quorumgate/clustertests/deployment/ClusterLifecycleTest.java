package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.OlderBuild;
import dev.quorumgate.clustertests.harness.Program;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.programs.Prometheus;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Sample;
import dev.quorumgate.clustertests.harness.programs.Prometheus.Series;
import dev.quorumgate.clustertests.harness.shipped.AlertRules;
import dev.quorumgate.clustertests.harness.shipped.ComposedCluster;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Goal: no push and no Prometheus query is affected while the nodes fail one at a time, until every node has failed.
 * Alerts fire only for lasting problems.
 *
 * <p>Method: run the services of {@code docker/compose.yaml}, including a real HAProxy with the shipped configuration.
 * Clients that never retry push through HAProxy, and a real Prometheus scrapes through it, with the shipped alerts and
 * their real durations. Each node is upgraded from the previous release, killed, drained and restarted, and replaced;
 * then one node stays down. Finally, each sample in Prometheus is compared with the pushes that were acknowledged when
 * its scrape started.
 */
@ClusterTest
@Tag("long")
class ClusterLifecycleTest {
    private static final int PUSHES_EACH_PHASE = 60;
    private static final int TARGETS = 4;
    /** The scrape interval and timeout. It exceeds the time that a scrape may have to wait for a new leader. */
    private static final String SCRAPE_INTERVAL = "5s";

    /** The most leader elections in 15 minutes that do not fire the QuorumgateLeaderChanges alert. */
    private static final int ELECTIONS_MAX = 4;

    private static final String PUSHED_METRIC = "load_value";

    /**
     * How long a node stays down: the longest {@code for} duration of the alerts about a dead member
     * (QuorumgateTargetDown), plus a margin.
     */
    private static final Duration DOWNTIME = Duration.ofSeconds(120 + 25);

    /** A fault or maintenance operation on one node. The node is running again when the operation returns. */
    private interface Disruption {
        void applyTo(ClusterNode node) throws Exception;
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void noPushFailsDuringUpgradesCrashesDrainsAndReplacements(TestRun run) throws Exception {
        MonitoredCluster fixture = MonitoredCluster.start(run, OlderBuild.previousRelease());

        fixture.disruptEachNode(
                "upgraded",
                node -> fixture.drainAndRestart(node, fixture.compose.createUpgradedNode(node, Program.QUORUMGATE)));
        fixture.disruptEachNode("killed", fixture::killAndRestart);
        fixture.disruptEachNode("drained", node -> fixture.drainAndRestart(node, node));
        fixture.assertFired("while each node was upgraded, killed and drained");
        fixture.disruptEachNode("replaced", fixture::replace);
        // Each node has now restarted four times within an hour. An alert rule cannot know that the restarts were
        // intended.
        Set<String> fired = new TreeSet<>();
        for (ClusterNode node : fixture.cluster.allNodes()) {
            fired.add("QuorumgateRestarts{instance=" + node.name() + ", job=quorumgate}");
        }
        fixture.assertFiring("when each node was replaced as well", fired);
        Set<String> restartAlerts = Set.copyOf(fired);

        ClusterNode dead = fixture.cluster.followers().get(0);
        dead.kill();
        fixture.prometheus.awaitScrapingFor(DOWNTIME);
        fired.add("QuorumgateMemberDown{job=quorumgate, member=" + dead.name() + "}");
        fired.add("QuorumgateQuorumAtRisk{job=quorumgate}");
        fired.add("QuorumgateTargetDown{instance=" + fixture.compose.host(dead) + ":9091, job=quorumgate}");
        fixture.assertFiring("while " + dead + " is dead", fired);
        dead.start();
        fixture.awaitRecovery(dead);
        fixture.prometheus.awaitScrapingFor(Duration.ofSeconds(20));
        fixture.assertFiring("when " + dead + " is back", restartAlerts);

        fixture.assertFired("in all", fired.toArray(String[]::new));
        fixture.stopAndVerify();
    }

    /** Three nodes behind a load balancer, with a continuous push load and a Prometheus that monitors them. */
    private static final class MonitoredCluster {
        private final TestRun run;
        private final ComposedCluster compose;
        private final TestCluster cluster;
        private final Scenario scenario;
        private final PushLoad load;
        private final Prometheus prometheus;
        private final long startMillis;
        private final long firstTerm;

        private MonitoredCluster(
                TestRun run, ComposedCluster compose, Scenario scenario, PushLoad load, Prometheus prometheus) {
            this.run = run;
            this.compose = compose;
            this.cluster = compose.cluster();
            this.scenario = scenario;
            this.load = load;
            this.prometheus = prometheus;
            this.startMillis = System.currentTimeMillis();
            this.firstTerm = scenario.lastTerm();
        }

        static MonitoredCluster start(TestRun run, Program program) throws Exception {
            ComposedCluster compose = ComposedCluster.create(run, program, Map.of());
            compose.startNodes();
            Gateway balancer = compose.startHaProxy();
            Scenario scenario = Scenario.startBehindBalancer(run, compose.cluster(), balancer);
            PushLoad load = scenario.startLoad(balancer);
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            Prometheus prometheus = compose.startPrometheus(SCRAPE_INTERVAL, AlertRules.load());
            prometheus.awaitScrapes(2 * TARGETS);
            return new MonitoredCluster(run, compose, scenario, load, prometheus);
        }

        /**
         * Disrupts each follower and then the leader, so that every pass hits the leader once and causes no extra
         * elections.
         */
        void disruptEachNode(String description, Disruption disruption) throws Exception {
            List<ClusterNode> leaderLast = new ArrayList<>(cluster.followers());
            leaderLast.add(cluster.leader());
            for (ClusterNode node : leaderLast) {
                disruption.applyTo(node);
                load.awaitMorePushes(PUSHES_EACH_PHASE);
            }
            prometheus.awaitScrapes(2 * TARGETS);
            run.logNote("each node was %s, the leader last: %d pushes acknowledged so far, %d failed"
                    .formatted(
                            description,
                            load.acknowledgedCount(),
                            load.failures().size()));
        }

        void killAndRestart(ClusterNode node) throws Exception {
            node.kill();
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            node.start();
            awaitRecovery(node);
        }

        void drainAndRestart(ClusterNode node, ClusterNode successor) throws Exception {
            compose.execChecked("drain", node.name());
            assertThat(node.process().stop()).isZero();
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            successor.start();
            awaitRecovery(successor);
        }

        void replace(ClusterNode node) throws Exception {
            node.kill();
            load.awaitMorePushes(PUSHES_EACH_PHASE);
            ClusterNode successor = compose.createReplacement(node);
            // Only the two running nodes: a joining node does not know the leader.
            String members = cluster.runningNodes().stream()
                    .map(each -> compose.host(each) + ":9192")
                    .collect(Collectors.joining(",", "--endpoints=", ""));
            successor.start();
            successor.log().awaitMessage("quorumgate member replace " + node.name());
            compose.execChecked(
                    "member", "replace", node.name(), compose.formatMember(successor), "--wait=60s", members);
            awaitRecovery(successor);
        }

        void awaitRecovery(ClusterNode node) throws IOException, InterruptedException {
            TestCluster.awaitReady(node);
            compose.execChecked("health", "--wait=60s");
        }

        /**
         * Asserts that exactly the given alerts have fired since the test started, including alerts that have resolved.
         */
        void assertFired(String phase, String... alerts) {
            Set<String> fired = prometheus.alertsFiredSince(startMillis);
            run.logNote("alerts that fired %s: %s".formatted(phase, fired));
            assertThat(fired).as("alerts %s", phase).isEqualTo(withLeaderChangeAlert(Set.of(alerts)));
        }

        /** Asserts that exactly the given alerts are currently firing. */
        void assertFiring(String phase, Set<String> alerts) {
            Set<String> firing = prometheus.firingAlerts();
            run.logNote("alerts that fire %s: %s".formatted(phase, firing));
            assertThat(firing).as("alerts %s", phase).isEqualTo(withLeaderChangeAlert(alerts));
        }

        /**
         * Adds QuorumgateLeaderChanges to the expected alerts if there were more than the four planned elections.
         * Elections can fail and repeat on an overloaded machine.
         */
        private Set<String> withLeaderChangeAlert(Set<String> alerts) {
            Set<String> expected = new TreeSet<>(alerts);
            if (scenario.lastTerm() - firstTerm > ELECTIONS_MAX) {
                expected.add("QuorumgateLeaderChanges{job=quorumgate}");
            }
            return expected;
        }

        void stopAndVerify() throws Exception {
            prometheus.awaitScrapes(2 * TARGETS);
            scenario.stopAndVerify();
            assertThat(scenario.scrapeMonitor().failures()).isEmpty();
            assertThat(scenario.scrapeMonitor().unavailableCount()).isZero();
            verifyPrometheusSeries();
        }

        private void verifyPrometheusSeries() {
            List<Series> pushed = prometheus.queryHistory(PUSHED_METRIC);
            List<Sample> scrapes =
                    prometheus.queryHistory("up{job=\"pushed\"}").get(0).samples();
            run.logNote("%d scrapes by Prometheus through HAProxy, of %d series, in %d s"
                    .formatted(
                            scrapes.size(),
                            pushed.size(),
                            TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis() - startMillis)));
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(prometheus.queryValue("min_over_time(up{job=\"pushed\"}[1h])"))
                    .as("no scrape failed")
                    .isEqualTo(1);
            softly.assertThat(prometheus.query("count_over_time(" + PUSHED_METRIC
                            + "[1h]) != on() group_left() count_over_time(up{job=\"pushed\"}[1h])"))
                    .as("series with a gap: fewer samples than there were scrapes")
                    .isEmpty();
            softly.assertThat(prometheus.queryValue("sum(resets(" + PUSHED_METRIC + "[1h]))"))
                    .as("values that fell")
                    .isZero();
            softly.assertThat(prometheus.queryValue("count(" + PUSHED_METRIC + ")"))
                    .isEqualTo(pushed.size());
            softly.assertThat(pushed)
                    .as("no sample is stale")
                    .isNotEmpty()
                    .allSatisfy(series -> assertThat(scenario.history().findViolations(series))
                            .isEmpty());
            softly.assertThat(prometheus.query("quorumgate_scrape_stale == 1")).isEmpty();
            softly.assertThat(prometheus.queryValue("count(up{job=\"quorumgate\"} == 1)"))
                    .isEqualTo(3);
            softly.assertAll();
        }
    }
}
