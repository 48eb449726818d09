package dev.quorumgate.clustertests.faults;

import static dev.quorumgate.clustertests.faults.Degradation.packetLoss;
import static dev.quorumgate.clustertests.faults.Degradation.slowFsync;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.clustertests.faults.Degradation.InitialRole;
import dev.quorumgate.clustertests.harness.Await;
import dev.quorumgate.clustertests.harness.ClassArchive;
import dev.quorumgate.clustertests.harness.ClusterNode;
import dev.quorumgate.clustertests.harness.ClusterTest;
import dev.quorumgate.clustertests.harness.Exposition;
import dev.quorumgate.clustertests.harness.Gateway;
import dev.quorumgate.clustertests.harness.TestCluster;
import dev.quorumgate.clustertests.harness.TestRun;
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
import java.util.function.Predicate;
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
 * <p>Method: injects each {@link PartialFailure} into the leader and into a follower, under pushes and scrapes through
 * HAProxy. The tests share a cluster until a test fails. {@code -Dsick.only=REGEX} selects cases by part of their name,
 * such as {@code HANGING_DISK on the LEADER}.
 *
 * <p>A {@link Degradation} is milder, and self-fencing (stepping aside, in the manual) must not make it worse. HAProxy
 * and each surviving node get one push per second. {@code -Dsick.build=REVISION} runs these cases on an earlier
 * release.
 */
@Tag("long")
@ClusterTest
class DegradedMemberTest {
    private static final Duration RECOVERY_TIME = Duration.ofSeconds(10);
    private static final Duration OBSERVATION_TIME = RECOVERY_TIME.plusSeconds(4);
    private static final Duration TIMEOUT = Duration.ofSeconds(25);
    private static final Duration PUSH_INTERVAL = Duration.ofMillis(150);
    private static final int PUSHES = 20;

    private static @Nullable TestRun sharedRun;
    private static @Nullable DegradableCluster shared;
    private static int clusters;
    private static int loads;

    private boolean passed;

    enum Role {
        LEADER,
        FOLLOWER
    }

    record FailureCase(PartialFailure failure, Role role) {
        @Override
        public String toString() {
            return failure + " on the " + role;
        }
    }

    static Stream<FailureCase> failureCases() {
        return Stream.of(PartialFailure.values())
                .flatMap(failure -> Stream.of(Role.values()).map(role -> new FailureCase(failure, role)))
                .filter(DegradedMemberTest::isSelected);
    }

    static Stream<Degradation> degradations() {
        return Stream.of(
                        slowFsync(300, 300, 300),
                        slowFsync(1500, 1500, 1500),
                        // With 4 s, many pushes complete close to the client timeout.
                        slowFsync(4000, 4000, 4000).allowFailures(15),
                        slowFsync(600, 0, 0),
                        slowFsync(1500, 0, 0),
                        slowFsync(4000, 0, 0).allowFailures(2),
                        slowFsync(1500, 600, 600),
                        slowFsync(4000, 300, 300).allowFailures(8),
                        slowFsync(4000, 0, 600).allowFailures(12),
                        slowFsync(4000, 600, 600).allowFailures(12),
                        // The leader's disk hangs.
                        slowFsync(3_600_000, 600, 600).allowFailures(14),
                        slowFsync(0, 4000, 0),
                        slowFsync(600, 600, 600).thenKill(InitialRole.OTHER),
                        slowFsync(1500, 0, 0).thenKill(InitialRole.OTHER),
                        slowFsync(0, 1500, 0).thenKill(InitialRole.OTHER),
                        slowFsync(0, 4000, 0).thenKill(InitialRole.OTHER).allowFailures(12),
                        slowFsync(0, 300, 0).thenKill(InitialRole.LEADER).allowFailures(5),
                        packetLoss(1, InitialRole.values()),
                        packetLoss(5, InitialRole.LEADER),
                        packetLoss(5, InitialRole.FOLLOWER),
                        packetLoss(20, InitialRole.LEADER).allowFailures(2),
                        packetLoss(20, InitialRole.FOLLOWER).allowFailures(2),
                        packetLoss(5, InitialRole.FOLLOWER).thenKill(InitialRole.OTHER),
                        packetLoss(5, InitialRole.values()).thenKill(InitialRole.LEADER))
                .filter(DegradedMemberTest::isSelected);
    }

    private static boolean isSelected(Object testCase) {
        return Pattern.compile(System.getProperty("sick.only", ""))
                .matcher(testCase.toString())
                .find();
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("degradations")
    void keepsServingWithSlowDisksOrPacketLoss(Degradation fault, TestRun run) throws Exception {
        DegradableCluster cluster = acquireHealthyCluster(run);
        List<ClusterNode> nodes = nodesWithLeaderFirst(cluster);
        String jobPrefix = "row" + ++loads + "-";
        List<TimedPushes> targets = Stream.concat(
                        Stream.of(new TimedPushes(jobPrefix + "HAProxy", cluster.balancer())),
                        Stream.of(InitialRole.values())
                                .filter(role -> !fault.victim().equals(Optional.of(role)))
                                .map(role -> new TimedPushes(
                                        jobPrefix + role, role.selectFrom(nodes).gateway())))
                .toList();

        FaultInjector.Action heal = cluster.inject(fault, nodes);
        run.logNote(nodes + " are degraded since " + Instant.now());
        if (fault.victim().isPresent()) {
            pushEachSecond(targets, RECOVERY_TIME);
            fault.victim().get().selectFrom(nodes).kill();
        }
        pushEachSecond(targets, RECOVERY_TIME.multipliedBy(2));
        run.logNote(
                fault + ": " + targets.stream().map(TimedPushes::awaitSummary).toList());
        assertReportedToleranceHolds(run, cluster, InitialRole.FOLLOWER.selectFrom(nodes));
        heal.run();
        cluster.nodes().startAll();
        cluster.nodes().awaitAllReady();

        Exposition stored = Exposition.parse(cluster.nodes().awaitEqualStates().text());
        for (TimedPushes target : targets) {
            assertThat(stored.samples().keySet()).containsAll(target.awaitAcknowledged());
            assertThat(target.awaitFailureCount()).as(target.awaitSummary()).isLessThanOrEqualTo(fault.failuresMax());
        }
        passed = true;
    }

    /**
     * If {@code status} says that one more member may fail, stops a member so that the quorum needs {@code degraded},
     * and checks that a push succeeds. Then starts the member again.
     */
    private static void assertReportedToleranceHolds(TestRun run, DegradableCluster cluster, ClusterNode degraded)
            throws Exception {
        List<ClusterNode> others = cluster.nodes().nodesExcept(degraded).stream()
                .filter(ClusterNode::isRunning)
                .toList();
        ClusterNode survivor = others.get(0);
        String status =
                cluster.cli(survivor).runChecked("status", "--timeout=10s").out();
        run.logNote(status);
        if (status.contains("1 more may fail")) {
            ClusterNode stopped = others.get(1);
            stopped.process().stop();
            Awaitility.await("a push succeeds without " + stopped)
                    .atMost(RECOVERY_TIME)
                    .pollDelay(Duration.ZERO)
                    .until(() ->
                            survivor.gateway().push("/job/tolerated", "m 1\n").status() == 200);
            stopped.start();
            TestCluster.awaitReady(stopped);
        }
    }

    private static void pushEachSecond(List<TimedPushes> targets, Duration time) {
        Instant start = Instant.now();
        for (int second = 1; second <= time.toSeconds(); second++) {
            targets.forEach(TimedPushes::send);
            Await.until(start.plusSeconds(second));
        }
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("failureCases")
    void quorumKeepsServingWhenMemberPartiallyFails(FailureCase testCase, TestRun run) throws Exception {
        DegradableCluster cluster = acquireHealthyCluster(run);
        Scenario scenario = Scenario.startBehindBalancer(run, cluster.nodes(), cluster.balancer());
        PushLoad load = startLightLoad(scenario, cluster);
        Timeline pushes = load.timeline();
        Timeline scrapes = scenario.scrapeMonitor().timeline();
        ClusterNode victim = testCase.role() == Role.LEADER
                ? cluster.nodes().leader()
                : cluster.nodes().followers().get(0);
        // NO_DNS kills the victim, so the finding names a survivor.
        ClusterNode reportedNode =
                testCase.failure() == PartialFailure.NO_DNS ? cluster.unaffectedMember(victim) : victim;
        String finding = "(?=.*\\b" + reportedNode + "\\b).*"
                + Pattern.quote(testCase.failure().cause()) + ".*";
        SoftAssertions softly = new SoftAssertions();

        FaultInjector.Action heal = cluster.inject(testCase.failure(), victim);
        Instant start = Instant.now();
        run.logNote(victim + " is sick since " + start);
        List<String> findings = awaitFinding(cluster, victim, finding);
        softly.assertThat(findings)
                .as("findings of doctor, of which one must match %s", finding)
                .anyMatch(each -> each.matches(finding));
        run.logNote("doctor after %d ms: %s".formatted(millisSince(start), findings));
        if (testCase.failure() == PartialFailure.EXCHANGED_ADDRESSES) {
            // Two of three members are unreachable until DNS is updated, so the recovery time counts from that update.
            heal.run();
            start = Instant.now();
        }
        softly.assertThat(awaitServiceRecovery(start, pushes, scrapes))
                .as("pushes and scrapes succeed during the fault")
                .isTrue();
        run.logNote("the last failed or slow push ended after %d ms, and the last such scrape after %d ms"
                .formatted(
                        pushes.disruptionSince(start).toMillis(),
                        scrapes.disruptionSince(start).toMillis()));
        Instant observedUntil = Instant.now();
        softly.check(() -> assertReportedToleranceHolds(run, cluster, victim));
        Instant toleranceCheckedAt = Instant.now();
        Predicate<Timeline.Failure> isWithoutStoppedMember =
                failure -> failure.startTime().isBefore(observedUntil)
                        || failure.startTime().isAfter(toleranceCheckedAt);

        heal.run();
        awaitMemberRecovery(run, victim);
        cluster.nodes().awaitAllReady();
        load.awaitMorePushes(PUSHES);
        Await.untilAsserted(
                "doctor sees that the cause has ended",
                () -> assertThat(cluster.doctorFindings(cluster.unaffectedMember(victim)))
                        .noneMatch(each -> each.matches(finding)));

        softly.check(scenario::stopAndVerify);
        softly.assertThat(pushes.failuresStartedAfter(start.plus(RECOVERY_TIME)))
                .as("late pushes that failed")
                .filteredOn(isWithoutStoppedMember)
                .isEmpty();
        softly.assertThat(scrapes.failuresStartedAfter(start.plus(RECOVERY_TIME)))
                .as("late scrapes that failed")
                .filteredOn(isWithoutStoppedMember)
                .isEmpty();
        softly.assertAll();
        passed = true;
    }

    /** If all disks are slow, a new leader would be no better, and a load balancer without backends would be worse. */
    @ParameterizedTest(name = "each sync takes {0}")
    @ValueSource(strings = {"PT1.2S", "PT1H"})
    void noMemberSelfFencesIfAllDisksAreSlow(Duration syncLatency, TestRun run) throws Exception {
        DegradableCluster cluster = acquireHealthyCluster(run);
        Scenario scenario = Scenario.startBehindBalancer(run, cluster.nodes(), cluster.balancer());
        PushLoad load = startLightLoad(scenario, cluster);
        List<ClusterNode> nodes = cluster.nodes().allNodes();
        long term = scenario.lastTerm();

        for (ClusterNode node : nodes) {
            cluster.disks().slowDown(node, syncLatency);
        }
        assertNoMemberSelfFences(nodes, RECOVERY_TIME);
        for (ClusterNode node : nodes) {
            cluster.disks().heal(node);
        }
        // The member that recovers last must not self-fence either.
        assertNoMemberSelfFences(nodes, RECOVERY_TIME.dividedBy(2));
        cluster.nodes().awaitAllReady();
        load.awaitMorePushes(PUSHES);

        scenario.stopAndVerify();
        assertThat(scenario.lastTerm()).as("the term").isEqualTo(term);
        passed = true;
    }

    @ParameterizedTest(name = "{0}", allowZeroInvocations = true)
    @MethodSource("elections")
    void electsLeaderAfterLeaderLossDespiteSlowDisks(ElectionScenario election, TestRun run) throws Exception {
        DegradableCluster cluster = acquireHealthyCluster(run);
        List<ClusterNode> nodes = nodesWithLeaderFirst(cluster);
        TimedPushes before = new TimedPushes("row" + ++loads, cluster.balancer());
        FaultInjector.Action heal = cluster.inject(election.diskDegradation(), nodes);
        pushEachSecond(List.of(before), ElectionScenario.SETTLING_TIME);

        Instant start = Instant.now();
        election.trigger(nodes, cluster.cli(InitialRole.LEADER.selectFrom(nodes)));
        Gateway survivor = InitialRole.OTHER.selectFrom(nodes).gateway();
        Await.until(
                "a push is stored",
                () -> survivor.isReady()
                        && survivor.push("/job/elected", "m 1\n").status() == 200);
        run.logNote("%s: the first push was stored after %d ms".formatted(election, millisSince(start)));

        heal.run();
        cluster.nodes().startAll();
        cluster.nodes().awaitAllReady();
        assertThat(Exposition.parse(cluster.nodes().awaitEqualStates().text())
                        .samples()
                        .keySet())
                .containsAll(before.awaitAcknowledged());
        passed = true;
    }

    static Stream<ElectionScenario> elections() {
        return ElectionScenario.ALL.stream().filter(DegradedMemberTest::isSelected);
    }

    private static List<ClusterNode> nodesWithLeaderFirst(DegradableCluster cluster) {
        List<ClusterNode> nodes = new ArrayList<>(cluster.nodes().followers());
        nodes.add(0, cluster.nodes().leader());
        return nodes;
    }

    @AfterEach
    void closeClusterIfTestFailed() {
        if (!passed) {
            closeCluster();
        }
    }

    @AfterAll
    static void closeCluster() {
        TestRun closingRun = sharedRun;
        sharedRun = null;
        shared = null;
        if (closingRun != null) {
            closingRun.close();
        }
    }

    private static DegradableCluster acquireHealthyCluster(TestRun run) throws Exception {
        if (shared == null) {
            sharedRun = new TestRun(Path.of("DegradedMemberTest", "cluster-" + ++clusters));
            ClassArchive.jvmOptions(); // keeps building the archive out of the first timed doctor run
            shared = new DegradableCluster(sharedRun);
        }
        run.logNote("the logs of the nodes are in ../cluster-" + clusters);
        shared.awaitAllBackendsActive();
        shared.awaitNoImpairment();
        return shared;
    }

    private static PushLoad startLightLoad(Scenario scenario, DegradableCluster cluster) {
        PushLoad load = scenario.startBestEffortLoad("row" + ++loads + "-", cluster.balancer());
        load.setPushInterval(PUSH_INTERVAL);
        load.awaitMorePushes(PUSHES);
        return load;
    }

    /**
     * Polls {@code doctor} until a finding matches. Returns the last findings even after a timeout, so that the test
     * can take its remaining measurements.
     */
    private static List<String> awaitFinding(DegradableCluster cluster, ClusterNode victim, String finding) {
        Instant end = Instant.now().plus(TIMEOUT);
        return Awaitility.await("doctor answers")
                .atMost(TIMEOUT.multipliedBy(2))
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1)) // each run starts a JVM
                .until(
                        () -> cluster.doctorFindings(cluster.unaffectedMember(victim)),
                        findings -> findings.stream().anyMatch(each -> each.matches(finding))
                                || Instant.now().isAfter(end));
    }

    /**
     * Waits for a successful push and scrape that start a few seconds after the recovery deadline. Returns false on
     * timeout.
     */
    private static boolean awaitServiceRecovery(Instant start, Timeline pushes, Timeline scrapes) {
        Instant late = start.plus(OBSERVATION_TIME);
        return Awaitility.await("the service returns")
                .atMost(TIMEOUT.multipliedBy(2))
                .until(
                        () -> pushes.hasSuccessStartedAfter(late) && scrapes.hasSuccessStartedAfter(late),
                        recovered -> recovered || Instant.now().isAfter(start.plus(TIMEOUT)));
    }

    private static void awaitMemberRecovery(TestRun run, ClusterNode victim) throws Exception {
        Instant healed = Instant.now();
        Await.until(
                victim + " is ready or has ended",
                () -> !victim.isRunning() || victim.gateway().isReady());
        if (!victim.isRunning()) {
            run.logNote(victim + " has ended with exit code " + victim.process().awaitExit() + ", and is restarted");
            victim.start();
            TestCluster.awaitReady(victim);
        }
        run.logNote("%s is back %d ms after the cause has ended".formatted(victim, millisSince(healed)));
    }

    private static void assertNoMemberSelfFences(List<ClusterNode> nodes, Duration time) {
        Instant end = Instant.now().plus(time);
        Awaitility.await().atMost(time.plus(TIMEOUT)).until(() -> {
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
