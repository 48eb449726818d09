package dev.quorumgate.clustertests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.harness.Cli;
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
 * their real durations. Each node is upgraded from an earlier revision, killed, drained and restarted, and replaced;
 * then one node stays down. Finally, each sample in Prometheus is compared with the pushes that were acknowledged when
 * its scrape started.
 */
@ClusterTest
@Tag("long")
class WholeLifeTest {
    private static final int PUSHES_EACH_PHASE = 60;
    private static final int TARGETS = 4;
    /** The scrape interval and timeout. It exceeds the time that a scrape may have to wait for a new leader. */
    private static final String INTERVAL = "5s";

    /** The most leader elections in 15 minutes that do not fire the QuorumgateLeaderChanges alert. */
    private static final int ORDINARY_ELECTIONS = 4;

    private static final String PUSHED = "load_value";

    /**
     * How long a node stays down: the longest {@code for} duration of the alerts about a dead member
     * (QuorumgateTargetDown), plus a margin.
     */
    private static final Duration DEAD = Duration.ofSeconds(120 + 25);

    private static final String OLDER_REVISION = System.getProperty("older.revision", "c496888");

    /** A fault or maintenance operation on one node. The node is running again when the operation returns. */
    private interface Event {
        void happenTo(ClusterNode node) throws Exception;
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void upgradesFailuresDrainsAndReplacementsFailNoPush(TestRun run) throws Exception {
        Life life = Life.begin(run, OlderBuild.of(OLDER_REVISION));

        life.eachInTurn(
                "upgraded", node -> life.drainAndRestart(node, life.compose.upgraded(node, Program.QUORUMGATE)));
        life.eachInTurn("killed", life::killAndRestart);
        life.eachInTurn("drained", node -> life.drainAndRestart(node, node));
        life.assertFired("while each node was upgraded, killed and drained");
        life.eachInTurn("replaced", life::replace);
        // Each node has now restarted four times within an hour. An alert rule cannot know that the restarts were
        // intended.
        Set<String> fired = new TreeSet<>();
        for (ClusterNode node : life.cluster.all()) {
            fired.add("QuorumgateRestarts{instance=" + node.name() + ", job=quorumgate}");
        }
        life.assertFiring("when each node was replaced as well", fired);
        Set<String> lasting = Set.copyOf(fired);

        ClusterNode dead = life.cluster.followers().get(0);
        dead.kill();
        life.prometheus.awaitTime(DEAD);
        fired.add("QuorumgateMemberDown{job=quorumgate, member=" + dead.name() + "}");
        fired.add("QuorumgateQuorumAtRisk{job=quorumgate}");
        fired.add("QuorumgateTargetDown{instance=" + life.compose.host(dead) + ":9091, job=quorumgate}");
        life.assertFiring("while " + dead + " is dead", fired);
        dead.start();
        life.awaitBack(dead);
        life.prometheus.awaitTime(Duration.ofSeconds(20));
        life.assertFiring("when " + dead + " is back", lasting);

        life.assertFired("in all", fired.toArray(String[]::new));
        life.endAndCheck();
    }

    /** Three nodes behind a load balancer, with a continuous push load and a Prometheus that monitors them. */
    private static final class Life {
        private final TestRun run;
        private final ComposedCluster compose;
        private final TestCluster cluster;
        private final Scenario scenario;
        private final PushLoad load;
        private final Prometheus prometheus;
        private final long begunMillis;
        private final long firstTerm;

        private Life(TestRun run, ComposedCluster compose, Scenario scenario, PushLoad load, Prometheus prometheus) {
            this.run = run;
            this.compose = compose;
            this.cluster = compose.cluster();
            this.scenario = scenario;
            this.load = load;
            this.prometheus = prometheus;
            this.begunMillis = System.currentTimeMillis();
            this.firstTerm = scenario.lastTerm();
        }

        static Life begin(TestRun run, Program program) throws Exception {
            ComposedCluster compose = ComposedCluster.create(run, program, Map.of());
            compose.startNodes();
            Gateway balancer = compose.startHaProxy();
            Scenario scenario = Scenario.beginBehind(run, compose.cluster(), balancer);
            PushLoad load = scenario.load(balancer);
            load.awaitMore(PUSHES_EACH_PHASE);
            Prometheus prometheus = compose.startPrometheus(INTERVAL, AlertRules.shipped());
            prometheus.awaitScrapes(2 * TARGETS);
            return new Life(run, compose, scenario, load, prometheus);
        }

        /**
         * Disrupts each follower and then the leader, so that every pass hits the leader once and causes no extra
         * elections.
         */
        void eachInTurn(String what, Event event) throws Exception {
            List<ClusterNode> leaderLast = new ArrayList<>(cluster.followers());
            leaderLast.add(cluster.leader());
            for (ClusterNode node : leaderLast) {
                event.happenTo(node);
                load.awaitMore(PUSHES_EACH_PHASE);
            }
            prometheus.awaitScrapes(2 * TARGETS);
            run.note("each node was %s, the leader last: %d pushes acknowledged so far, %d failed"
                    .formatted(what, load.acknowledged(), load.failures().size()));
        }

        void killAndRestart(ClusterNode node) throws Exception {
            node.kill();
            load.awaitMore(PUSHES_EACH_PHASE);
            node.start();
            awaitBack(node);
        }

        void drainAndRestart(ClusterNode node, ClusterNode coming) throws Exception {
            cluster.cli().require("drain", node.name());
            assertThat(node.process().stop()).isZero();
            load.awaitMore(PUSHES_EACH_PHASE);
            coming.start();
            awaitBack(coming);
        }

        void replace(ClusterNode node) throws Exception {
            node.kill();
            load.awaitMore(PUSHES_EACH_PHASE);
            ClusterNode coming = compose.replacement(node);
            Cli members = cluster.cli(); // only the two running nodes: a joining node does not know the leader
            coming.start();
            coming.log().awaitSaying("quorumgate member replace " + node.name());
            members.require("member", "replace", node.name(), compose.spelled(coming), "--wait=60s", "--timeout=60s");
            awaitBack(coming);
        }

        void awaitBack(ClusterNode node) throws IOException, InterruptedException {
            TestCluster.awaitReady(node);
            cluster.cli().require("health", "--wait=60s");
        }

        /**
         * Asserts that exactly the given alerts have fired since the test started, including alerts that have resolved.
         */
        void assertFired(String when, String... alerts) {
            Set<String> fired = prometheus.firedSince(begunMillis);
            run.note("alerts that fired %s: %s".formatted(when, fired));
            assertThat(fired).as("alerts %s", when).isEqualTo(withChangesOfLeaders(Set.of(alerts)));
        }

        /** Asserts that exactly the given alerts are currently firing. */
        void assertFiring(String when, Set<String> alerts) {
            Set<String> firing = prometheus.firing();
            run.note("alerts that fire %s: %s".formatted(when, firing));
            assertThat(firing).as("alerts %s", when).isEqualTo(withChangesOfLeaders(alerts));
        }

        /**
         * Adds QuorumgateLeaderChanges to the expected alerts if there were more than the four planned elections.
         * Elections can fail and repeat on an overloaded machine.
         */
        private Set<String> withChangesOfLeaders(Set<String> alerts) {
            Set<String> all = new TreeSet<>(alerts);
            if (scenario.lastTerm() - firstTerm > ORDINARY_ELECTIONS) {
                all.add("QuorumgateLeaderChanges{job=quorumgate}");
            }
            return all;
        }

        void endAndCheck() throws Exception {
            prometheus.awaitScrapes(2 * TARGETS);
            scenario.endAndCheck();
            assertThat(scenario.watch().failures()).isEmpty();
            assertThat(scenario.watch().unavailable()).isZero();
            checkWhatPrometheusHas();
        }

        private void checkWhatPrometheusHas() {
            List<Series> pushed = prometheus.history(PUSHED);
            List<Sample> scrapes =
                    prometheus.history("up{job=\"pushed\"}").get(0).samples();
            run.note("%d scrapes by Prometheus through HAProxy, of %d series, in %d s"
                    .formatted(
                            scrapes.size(),
                            pushed.size(),
                            TimeUnit.MILLISECONDS.toSeconds(System.currentTimeMillis() - begunMillis)));
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(prometheus.value("min_over_time(up{job=\"pushed\"}[1h])"))
                    .as("no scrape failed")
                    .isEqualTo(1);
            softly.assertThat(prometheus.query("count_over_time(" + PUSHED
                            + "[1h]) != on() group_left() count_over_time(up{job=\"pushed\"}[1h])"))
                    .as("series with a gap: fewer samples than there were scrapes")
                    .isEmpty();
            softly.assertThat(prometheus.value("sum(resets(" + PUSHED + "[1h]))"))
                    .as("values that fell")
                    .isZero();
            softly.assertThat(prometheus.value("count(" + PUSHED + ")")).isEqualTo(pushed.size());
            softly.assertThat(pushed)
                    .as("no sample is stale")
                    .isNotEmpty()
                    .allSatisfy(series ->
                            assertThat(scenario.history().judge(series)).isEmpty());
            softly.assertThat(prometheus.query("quorumgate_scrape_stale == 1")).isEmpty();
            softly.assertThat(prometheus.value("count(up{job=\"quorumgate\"} == 1)"))
                    .isEqualTo(3);
            softly.assertAll();
        }
    }
}
