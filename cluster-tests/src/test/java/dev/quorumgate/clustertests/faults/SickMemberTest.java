package dev.quorumgate.clustertests.faults;

import static dev.quorumgate.clustertests.faults.Degradation.fsync;
import static dev.quorumgate.clustertests.faults.Degradation.loss;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.faults.Degradation.Place;
import dev.quorumgate.clustertests.harness.ClassArchive;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
import dev.quorumgate.clustertests.harness.Waiting;
import dev.quorumgate.clustertests.history.PushLoad;
import dev.quorumgate.clustertests.history.Scenario;
import dev.quorumgate.clustertests.history.TimedPushes;
import dev.quorumgate.clustertests.history.Timeline;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Goal: a partially failed member never stops a healthy quorum. Service resumes within ten seconds, no acknowledged
 * push is lost, {@code doctor} names the member and the cause, and the member recovers once the cause is removed.
 *
 * <p>Method: injects each {@link Sickness} into the leader and into a follower, under pushes and scrapes through
 * HAProxy. The tests share a cluster until a test fails. {@code -Dsick.only=REGEX} selects cases by part of their name,
 * such as {@code HANGING_DISK on the LEADER}.
 *
 * <p>A {@link Degradation} is milder, and self-fencing (stepping aside, in the manual) must not make it worse. HAProxy
 * and each surviving node get one push per second. {@code -Dsick.build=REVISION} runs these cases on an earlier
 * release.
 */
@Tag("long")
@ClusterTest
class SickMemberTest {
    private static final Duration PROMISED = Duration.ofSeconds(10);
    private static final Duration WATCHED = PROMISED.plusSeconds(4);
    private static final Duration PATIENCE = Duration.ofSeconds(25);
    private static final Duration PUSH_PAUSE = Duration.ofMillis(150);
    private static final int PUSHES = 20;

    private static @Nullable TestRun sharedRun;
    private static @Nullable SickCluster shared;
    private static int clusters;
    private static int loads;

    private boolean passed;

    enum Role {
        LEADER,
        FOLLOWER
    }

    record Row(Sickness sickness, Role role) {
        @Override
        public String toString() {
            return sickness + " on the " + role;
        }
    }

    static Stream<Row> rows() {
        return Stream.of(Sickness.values())
                .flatMap(sickness -> Stream.of(Role.values()).map(role -> new Row(sickness, role)))
                .filter(SickMemberTest::isSelected);
    }

    static Stream<Degradation> degradations() {
        return Stream.of(
                        fsync(300, 300, 300),
                        fsync(1500, 1500, 1500),
                        // With 4 s, many pushes complete close to the client timeout.
                        fsync(4000, 4000, 4000).mayFail(15),
                        fsync(600, 0, 0),
                        fsync(1500, 0, 0),
                        fsync(4000, 0, 0).mayFail(2),
                        fsync(1500, 600, 600),
                        fsync(4000, 300, 300).mayFail(8),
                        fsync(4000, 0, 600).mayFail(12),
                        fsync(4000, 600, 600).mayFail(12),
                        // The leader's disk hangs.
                        fsync(3_600_000, 600, 600).mayFail(14),
                        fsync(0, 4000, 0),
                        fsync(600, 600, 600).thenKill(Place.OTHER),
                        fsync(1500, 0, 0).thenKill(Place.OTHER),
                        fsync(0, 1500, 0).thenKill(Place.OTHER),
                        fsync(0, 4000, 0).thenKill(Place.OTHER).mayFail(12),
                        fsync(0, 300, 0).thenKill(Place.LEADER).mayFail(5),
                        loss(1, Place.values()),
                        loss(5, Place.LEADER),
                        loss(5, Place.FOLLOWER),
                        loss(20, Place.LEADER).mayFail(2),
                        loss(20, Place.FOLLOWER).mayFail(2),
                        loss(5, Place.FOLLOWER).thenKill(Place.OTHER),
                        loss(5, Place.values()).thenKill(Place.LEADER))
                .filter(SickMemberTest::isSelected);
    }

    private static boolean isSelected(Object row) {
        return Pattern.compile(System.getProperty("sick.only", ""))
                .matcher(row.toString())
                .find();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("degradations")
    void aDegradedClusterKeepsServing(Degradation fault, TestRun run) throws Exception {
        SickCluster cluster = healthyCluster(run);
        List<ClusterNode> nodes = leaderFirst(cluster);
        String row = "row" + ++loads + "-";
        List<TimedPushes> targets = Stream.concat(
                        Stream.of(new TimedPushes(row + "HAProxy", cluster.balancer())),
                        Stream.of(Place.values())
                                .filter(place -> !fault.dying().equals(Optional.of(place)))
                                .map(place -> new TimedPushes(
                                        row + place, place.in(nodes).gateway())))
                .toList();

        Faults.Step heal = cluster.begin(fault, nodes);
        run.note(nodes + " are degraded since " + Instant.now());
        if (fault.dying().isPresent()) {
            pushEachSecond(targets, PROMISED);
            fault.dying().get().in(nodes).kill();
        }
        pushEachSecond(targets, PROMISED.multipliedBy(2));
        run.note(fault + ": " + targets.stream().map(TimedPushes::awaitSummary).toList());
        heal.take();
        cluster.nodes().startAll();
        cluster.nodes().awaitAllReady();

        Exposition stored = Exposition.parse(cluster.nodes().awaitEqualStates().text());
        for (TimedPushes target : targets) {
            assertThat(stored.samples().keySet()).containsAll(target.awaitAcknowledged());
            assertThat(target.awaitFailures()).as(target.awaitSummary()).isLessThanOrEqualTo(fault.failuresMax());
        }
        passed = true;
    }

    private static void pushEachSecond(List<TimedPushes> targets, Duration time) {
        Instant begun = Instant.now();
        for (int second = 1; second <= time.toSeconds(); second++) {
            targets.forEach(TimedPushes::send);
            Waiting.until(begun.plusSeconds(second));
        }
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("rows")
    void theOthersGoOn(Row row, TestRun run) throws Exception {
        SickCluster cluster = healthyCluster(run);
        Scenario scenario = Scenario.beginBehind(run, cluster.nodes(), cluster.balancer());
        PushLoad load = lightLoad(scenario, cluster);
        Timeline pushes = load.timeline();
        Timeline scrapes = scenario.watch().timeline();
        ClusterNode victim = row.role() == Role.LEADER
                ? cluster.nodes().leader()
                : cluster.nodes().followers().get(0);
        // NO_DNS kills the victim, so the finding names a survivor.
        ClusterNode named = row.sickness() == Sickness.NO_DNS ? cluster.witness(victim) : victim;
        String finding =
                "(?=.*\\b" + named + "\\b).*" + Pattern.quote(row.sickness().cause()) + ".*";
        SoftAssertions softly = new SoftAssertions();

        Faults.Step heal = cluster.begin(row.sickness(), victim);
        Instant begun = Instant.now();
        run.note(victim + " is sick since " + begun);
        List<String> findings = awaitFinding(cluster, victim, finding);
        softly.assertThat(findings)
                .as("findings of doctor, of which one must match %s", finding)
                .anyMatch(each -> each.matches(finding));
        run.note("doctor after %d ms: %s".formatted(millisSince(begun), findings));
        if (row.sickness() == Sickness.EXCHANGED_ADDRESSES) {
            // Two of three members are unreachable until DNS is updated, so the recovery time counts from that update.
            heal.take();
            begun = Instant.now();
        }
        softly.assertThat(awaitService(begun, pushes, scrapes))
                .as("pushes and scrapes succeed during the fault")
                .isTrue();
        run.note("the last failed or slow push ended after %d ms, and the last such scrape after %d ms"
                .formatted(
                        pushes.troubleSince(begun).toMillis(),
                        scrapes.troubleSince(begun).toMillis()));

        heal.take();
        awaitReturn(run, victim);
        cluster.nodes().awaitAllReady();
        load.awaitMore(PUSHES);
        Waiting.untilAsserted(
                "doctor sees that the cause has ended",
                () -> assertThat(cluster.findings(cluster.witness(victim))).noneMatch(each -> each.matches(finding)));

        softly.check(scenario::endAndCheck);
        softly.assertThat(pushes.failuresBegunAfter(begun.plus(PROMISED)))
                .as("late pushes that failed")
                .isEmpty();
        softly.assertThat(scrapes.failuresBegunAfter(begun.plus(PROMISED)))
                .as("late scrapes that failed")
                .isEmpty();
        softly.assertAll();
        passed = true;
    }

    /** If all disks are slow, a new leader would be no better, and a load balancer without backends would be worse. */
    @ParameterizedTest(name = "each sync takes {0}")
    @ValueSource(strings = {"PT1.2S", "PT1H"})
    void nobodyStepsAsideIfAllDisksAreSick(Duration eachSync, TestRun run) throws Exception {
        SickCluster cluster = healthyCluster(run);
        Scenario scenario = Scenario.beginBehind(run, cluster.nodes(), cluster.balancer());
        PushLoad load = lightLoad(scenario, cluster);
        List<ClusterNode> nodes = cluster.nodes().all();
        long term = scenario.lastTerm();

        for (ClusterNode node : nodes) {
            cluster.disks().slowDown(node, eachSync);
        }
        assertNobodyStepsAside(nodes, PROMISED);
        for (ClusterNode node : nodes) {
            cluster.disks().heal(node);
        }
        // The member that recovers last must not self-fence either.
        assertNobodyStepsAside(nodes, PROMISED.dividedBy(2));
        cluster.nodes().awaitAllReady();
        load.awaitMore(PUSHES);

        scenario.endAndCheck();
        assertThat(scenario.lastTerm()).as("the term").isEqualTo(term);
        passed = true;
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("elections")
    void electsALeader(Election election, TestRun run) throws Exception {
        SickCluster cluster = healthyCluster(run);
        List<ClusterNode> nodes = leaderFirst(cluster);
        TimedPushes before = new TimedPushes("row" + ++loads, cluster.balancer());
        Faults.Step heal = cluster.begin(election.disks(), nodes);
        pushEachSecond(List.of(before), Election.SETTLING);

        Instant begun = Instant.now();
        election.cause(nodes, cluster.cli(Place.LEADER.in(nodes)));
        Gateway survivor = Place.OTHER.in(nodes).gateway();
        Waiting.until(
                "a push is stored",
                () -> survivor.isReady()
                        && survivor.push("/job/elected", "m 1\n").status() == 200);
        run.note("%s: the first push was stored after %d ms".formatted(election, millisSince(begun)));

        heal.take();
        cluster.nodes().startAll();
        cluster.nodes().awaitAllReady();
        assertThat(Exposition.parse(cluster.nodes().awaitEqualStates().text())
                        .samples()
                        .keySet())
                .containsAll(before.awaitAcknowledged());
        passed = true;
    }

    static Stream<Election> elections() {
        return Election.ALL.stream().filter(SickMemberTest::isSelected);
    }

    private static List<ClusterNode> leaderFirst(SickCluster cluster) {
        List<ClusterNode> nodes = new ArrayList<>(cluster.nodes().followers());
        nodes.add(0, cluster.nodes().leader());
        return nodes;
    }

    @AfterEach
    void endTheClusterOfAFailedTest() {
        if (!passed) {
            endTheCluster();
        }
    }

    @AfterAll
    static void endTheCluster() {
        TestRun ending = sharedRun;
        sharedRun = null;
        shared = null;
        if (ending != null) {
            ending.close();
        }
    }

    private static SickCluster healthyCluster(TestRun run) throws Exception {
        if (shared == null) {
            sharedRun = new TestRun(Path.of("SickMemberTest", "cluster-" + ++clusters));
            ClassArchive.options(); // keeps building the archive out of the first timed doctor run
            shared = new SickCluster(sharedRun);
        }
        run.note("the logs of the nodes are in ../cluster-" + clusters);
        shared.awaitAllInTheBalancer();
        shared.awaitNoImpairment();
        return shared;
    }

    private static PushLoad lightLoad(Scenario scenario, SickCluster cluster) {
        PushLoad load = scenario.recklessLoad("row" + ++loads + "-", cluster.balancer());
        load.pace(PUSH_PAUSE);
        load.awaitMore(PUSHES);
        return load;
    }

    /**
     * Polls {@code doctor} until a finding matches. Returns the last findings even after a timeout, so that the test
     * can take its remaining measurements.
     */
    private static List<String> awaitFinding(SickCluster cluster, ClusterNode victim, String finding) {
        Instant end = Instant.now().plus(PATIENCE);
        return Awaitility.await("doctor answers")
                .atMost(PATIENCE.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1)) // each run starts a JVM
                .until(
                        () -> cluster.findings(cluster.witness(victim)),
                        all -> all.stream().anyMatch(each -> each.matches(finding))
                                || Instant.now().isAfter(end));
    }

    /**
     * Waits for a successful push and scrape that start a few seconds after the recovery deadline. Returns false on
     * timeout.
     */
    private static boolean awaitService(Instant begun, Timeline pushes, Timeline scrapes) {
        Instant late = begun.plus(WATCHED);
        return Awaitility.await("the service returns")
                .atMost(PATIENCE.multipliedBy(2))
                .until(
                        () -> pushes.hasSuccessBegunAfter(late) && scrapes.hasSuccessBegunAfter(late),
                        isBack -> isBack || Instant.now().isAfter(begun.plus(PATIENCE)));
    }

    private static void awaitReturn(TestRun run, ClusterNode victim) throws Exception {
        Instant healed = Instant.now();
        Waiting.until(
                victim + " is ready or has ended",
                () -> !victim.isRunning() || victim.gateway().isReady());
        if (!victim.isRunning()) {
            run.note(victim + " has ended with exit code " + victim.process().awaitExit() + ", and is restarted");
            victim.start();
            TestCluster.awaitReady(victim);
        }
        run.note("%s is back %d ms after the cause has ended".formatted(victim, millisSince(healed)));
    }

    private static void assertNobodyStepsAside(List<ClusterNode> nodes, Duration time) {
        Instant end = Instant.now().plus(time);
        Awaitility.await().atMost(time.plus(PATIENCE)).until(() -> {
            for (ClusterNode node : nodes) {
                assertThat(node.gateway().get("/-/ready").text())
                        .as(node.name())
                        .doesNotContain("taken itself out of service");
            }
            return Instant.now().isAfter(end);
        });
    }

    private static long millisSince(Instant time) {
        return Duration.between(time, Instant.now()).toMillis();
    }
}
