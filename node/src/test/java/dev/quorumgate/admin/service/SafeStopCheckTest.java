package dev.quorumgate.admin.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.StopPermission;
import dev.quorumgate.cluster.model.UnsafeOperationException;
import dev.quorumgate.proto.admin.NodeReport.StopState;
import dev.quorumgate.proto.admin.SetDrainedReply;
import dev.quorumgate.proto.admin.SetDrainedReply.Stop;
import dev.quorumgate.proto.admin.SetDrainedRequest;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Goal: a quorum remains after all permitted nodes have stopped, and a node has to wait only when the quorum depends on
 * that node.
 */
class SafeStopCheckTest {
    private FakeCluster cluster = new FakeCluster();
    private boolean isLeaderCheckSlow;
    private Runnable beforeReport = () -> {};
    private final ScheduledExecutorService scheduler = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopScheduler() {
        scheduler.shutdownNow();
    }

    /** In every case, n1 requests permission to stop. */
    @ParameterizedTest
    @CsvSource({
        "3, '',    '',    '',    '',    SAFE",
        "3, n2,    '',    '',    '',    COSTS_MAJORITY",
        "3, '',    n2 n3, '',    '',    SAFE",
        "3, '',    '',    n2,    '',    SAFE",
        "3, '',    '',    '',    n3,    COSTS_MAJORITY",
        "3, '',    n2,    '',    n3,    COSTS_MAJORITY",
        "3, '',    '',    n2,    n3,    COSTS_MAJORITY",
        "3, n2,    n3,    '',    '',    COSTS_MAJORITY",
        "3, n2,    '',    n3,    '',    COSTS_MAJORITY",
        "3, n2 n3, '',    '',    '',    COSTS_NOTHING",
        "5, n2,    '',    n3,    '',    SAFE",
        "5, '',    '',    '',    n3,    SAFE",
        "5, n2,    '',    '',    n3,    COSTS_MAJORITY",
        "5, '',    '',    '',    n4 n5, COSTS_MAJORITY",
    })
    void nodeWaitsWhileNeededForQuorum(
            int voters, String unreachable, String drained, String queued, String permitted, Stop expected)
            throws Exception {
        createCluster(voters);
        for (String name : splitNames(permitted)) {
            assertThat(requestStop(name)).isEqualTo(Stop.SAFE);
        }
        cluster.unreachable.addAll(splitNames(unreachable));
        cluster.drained.addAll(splitNames(drained + " " + queued));
        splitNames(queued).forEach(name -> cluster.stopPermissionOf(name).recordWaitingClient(Duration.ofHours(1)));

        SetDrainedReply reply = callSetDrained(stopRequest("n1"));

        assertThat(reply.getStop()).isEqualTo(expected);
        assertThat(reply.getAwayList())
                .containsExactlyInAnyOrderElementsOf(
                        splitNames(String.join(" ", unreachable, drained, queued, permitted)));
        assertThat(reply.getStoppingList()).isEqualTo(splitNames(permitted));
        assertThat(stopState("n1")).isEqualTo(expected == Stop.SAFE ? StopState.PERMITTED : StopState.QUEUED);
    }

    /**
     * At least one node may stop after the first round of requests. After the second round, as many nodes may stop as
     * the quorum tolerates.
     */
    @ParameterizedTest
    @CsvSource({"3, n2 n3, 1", "4, n1 n2 n4, 1", "5, n1 n5, 2", "5, n1 n3 n5, 2", "5, n2 n3 n4 n5, 2"})
    void concurrentStopRequestsLeaveMinimalQuorum(int voters, String requesters, int allowed) throws Exception {
        for (int seed = 0; seed < Integer.getInteger("seeds", 30); seed++) {
            createCluster(voters);

            assertThat(interleaveStopRequests(splitNames(requesters), seed))
                    .as("seed %d", seed)
                    .isBetween(1, allowed);
            assertThat(interleaveStopRequests(splitNames(requesters), seed))
                    .as("seed %d", seed)
                    .isEqualTo(allowed);
        }
    }

    /**
     * Stop requests from all nodes do not imply a cluster shutdown: the first node may only be restarting, or a queued
     * client may have been killed.
     */
    @Test
    void stoppingAllNodesRequiresAllowFullStop() throws Exception {
        for (int seed = 0; seed < 30; seed++) {
            createCluster(3);

            assertThat(interleaveStopRequests(splitNames("n1 n2 n3"), seed))
                    .as("seed %d", seed)
                    .isOne();
            assertThat(interleaveStopRequests(splitNames("n1 n2 n3"), seed))
                    .as("seed %d", seed)
                    .isOne();
            for (String name : splitNames("n1 n2 n3")) {
                StopState before = stopState(name);
                callSetDrained(stopRequest(name).setAcceptNoMajority(true));
                assertThat(stopState(name)).as("seed %d", seed).isEqualTo(before);
            }
            for (String name : splitNames("n1 n2 n3")) {
                callSetDrained(stopRequest(name).setAllowFullStop(true));
                assertThat(stopState(name)).as("seed %d", seed).isEqualTo(StopState.PERMITTED);
            }
        }
    }

    /** In every case, n2 cannot reach n3. */
    @ParameterizedTest
    @CsvSource({
        "3, n1, '', n1, COSTS_MAJORITY",
        "3, n2, '', n1, COSTS_MAJORITY",
        "3, n3, '', n1, SAFE",
        "3, n1, '', n2, SAFE",
        "3, n1, '', n3, SAFE",
        "5, n1, '', n1, SAFE",
        "5, n1, n4, n1, COSTS_MAJORITY",
        "5, n1, n4, n5, SAFE",
        "5, n1, n2, n1, SAFE",
    })
    void nodeWaitsWhileOthersNeedBrokenLink(int voters, String leader, String permitted, String stopping, Stop expected)
            throws Exception {
        createCluster(voters);
        cluster.reportedLeader = leader;
        cluster.brokenLinks.put("n2", "n3");
        for (String name : splitNames(permitted)) {
            assertThat(requestStop(name)).isEqualTo(Stop.SAFE);
        }

        assertThat(requestStop(stopping)).isEqualTo(expected);

        cluster.brokenLinks.clear();
        assertThat(requestStop(stopping)).as("after the repair").isEqualTo(Stop.SAFE);
    }

    @Test
    void unreachableVoterPreventsFullStop() throws Exception {
        createCluster(3);
        cluster.unreachable.add("n3");

        for (String name : splitNames("n1 n2 n1 n2")) {
            assertThat(callSetDrained(
                                    stopRequest(name).setAcceptNoMajority(true).setAllowFullStop(true))
                            .getStop())
                    .isEqualTo(Stop.COSTS_MAJORITY);
        }
    }

    @Test
    void deniesStopWhileAllPeersAreRequestingStop() throws Exception {
        createCluster(3);
        splitNames("n1 n2").forEach(name -> cluster.stopPermissionOf(name).claim());

        assertThat(requestStop("n3")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void unhealthyVoterMayStopButDoesNotCountTowardQuorum() throws Exception {
        createCluster(3);
        cluster.unhealthy.add("n3");
        cluster.drained.add("n3");

        assertThat(requestStop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
        assertThat(requestStop("n3")).isEqualTo(Stop.SAFE);
    }

    @Test
    void slowLeaderConfirmationIsNotTreatedAsQuorumLoss() throws Exception {
        createCluster(3);
        cluster.unreachable.add("n3");
        cluster.reportedLeader = "n2";
        isLeaderCheckSlow = true;

        assertThat(callSetDrained(stopRequest("n1").setAcceptNoMajority(true)).getStop())
                .isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void queuedStopRequestExpiresAfterClientTimeout() throws Exception {
        createCluster(3);
        assertThat(requestStop("n3")).isEqualTo(Stop.SAFE);
        assertThat(callSetDrained(stopRequest("n2").setWaitMillis(20)).getStop())
                .isEqualTo(Stop.COSTS_MAJORITY);
        await().until(() -> stopState("n2") == StopState.STAYING);

        assertThat(requestStop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
        assertThat(callSetDrained(stopRequest("n1").setForceClusterId(cluster.clusterId()))
                        .getStop())
                .isEqualTo(Stop.SAFE);
    }

    @Test
    void undrainRevokesStopPermission() throws Exception {
        createCluster(3);
        assertThat(requestStop("n3")).isEqualTo(Stop.SAFE);

        assertThat(callSetDrained(stopRequest("n3").setDrained(false)).getWasDrained())
                .isTrue();

        assertThat(requestStop("n2")).isEqualTo(Stop.SAFE);
        assertThat(requestStop("n3")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void deniesStopRequestRevokedDuringCheck() throws Exception {
        createCluster(3);
        beforeReport = cluster.stopPermissionOf("n1")::revoke;

        assertThat(requestStop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void stopPermissionGrantedDuringOutageSurvivesRecovery() throws Exception {
        createCluster(3);
        cluster.unreachable.addAll(splitNames("n1 n2"));
        assertThat(callSetDrained(stopRequest("n3").setAcceptNoMajority(true)).getStop())
                .isEqualTo(Stop.COSTS_NOTHING);
        cluster.unreachable.clear();

        assertThat(requestStop("n2")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void nonVotersMayStopAndDoNotBlockVoters() throws Exception {
        createCluster(3);
        cluster.nonVoters.addAll(splitNames("n4 n5"));

        assertThat(List.of(requestStop("n4"), requestStop("n3"), requestStop("n5")))
                .containsOnly(Stop.SAFE);
    }

    @Test
    void stoppingSingleNodeRequiresForce() throws Exception {
        createCluster(1);

        assertThatThrownBy(() -> requestStop("n1"))
                .hasMessageContaining("the last ready member")
                .isInstanceOfSatisfying(
                        UnsafeOperationException.class,
                        e -> assertThat(e.suggestedAlternative()).contains("without draining"));
        assertThat(callSetDrained(stopRequest("n1").setForceClusterId(cluster.clusterId()))
                        .getStop())
                .isEqualTo(Stop.SAFE);
    }

    /**
     * Requests a stop on each node, in a random interleaving, and returns how many nodes may stop. One thread runs at a
     * time, until it next fetches a member report.
     */
    private int interleaveStopRequests(List<String> names, int seed) throws Exception {
        Semaphore paused = new Semaphore(0);
        List<Semaphore> permits = new ArrayList<>();
        beforeReport = () -> {
            Semaphore permit = new Semaphore(0);
            permits.add(permit);
            paused.release();
            permit.acquireUninterruptibly();
        };
        List<FutureTask<Stop>> calls = new ArrayList<>();
        for (String name : names) {
            FutureTask<Stop> call = new FutureTask<>(() -> requestStop(name));
            calls.add(call);
            new Thread(() -> {
                        call.run();
                        paused.release();
                    })
                    .start();
            paused.acquire();
        }
        SplittableRandom random = new SplittableRandom(seed);
        while (!permits.isEmpty()) {
            permits.remove(random.nextInt(permits.size())).release();
            paused.acquire();
        }
        beforeReport = () -> {};
        int permitted = 0;
        for (FutureTask<Stop> call : calls) {
            permitted += call.get() == Stop.SAFE ? 1 : 0;
        }
        return permitted;
    }

    private void createCluster(int voters) {
        cluster = new FakeCluster();
        for (int i = 1; i <= voters; i++) {
            cluster.digestsByVoter.put("n" + i, List.of());
        }
    }

    private StopState stopState(String name) {
        return cluster.stopPermissionOf(name).state();
    }

    private Stop requestStop(String name) throws Exception {
        return callSetDrained(stopRequest(name)).getStop();
    }

    private static SetDrainedRequest.Builder stopRequest(String name) {
        return SetDrainedRequest.newBuilder().setName(name).setDrained(true).setBeforeStop(true);
    }

    private SetDrainedReply callSetDrained(SetDrainedRequest.Builder request) throws Exception {
        return Context.current()
                .withDeadlineAfter(30, TimeUnit.SECONDS, scheduler)
                .call(() -> new DrainCalls(new FollowerAdmin(request.getName()))
                        .setDrained(request.build(), CallDeadline.ofCurrentCall()));
    }

    /** The fake cluster as seen from one follower. */
    private final class FollowerAdmin extends FakeCluster {
        private final String name;

        FollowerAdmin(String name) {
            this.name = name;
        }

        @Override
        public Member self() {
            return member(name);
        }

        @Override
        public Optional<Member> leader() {
            return Optional.empty();
        }

        @Override
        public ClusterConfiguration configuration() {
            return cluster.configuration();
        }

        @Override
        public CompletableFuture<Long> appendBarrier(Duration timeout) {
            return cluster.appendBarrier(timeout);
        }

        @Override
        public CompletableFuture<Member> findConfirmedLeader(Duration timeout) {
            return isLeaderCheckSlow
                    ? CompletableFuture.failedFuture(new TimeoutException())
                    : cluster.findConfirmedLeader(timeout);
        }

        @Override
        public CompletableFuture<NodeReport> fetchReport(Member member, long appliedIndex, Duration timeout) {
            beforeReport.run();
            return cluster.fetchReport(member, appliedIndex, timeout);
        }

        @Override
        public boolean setDrained(boolean isDrained) {
            return isDrained ? !cluster.drained.add(name) : cluster.drained.remove(name);
        }

        @Override
        public StopPermission stopPermission() {
            return cluster.stopPermissionOf(name);
        }
    }

    private static List<String> splitNames(String text) {
        return Arrays.stream(text.split(" ")).filter(name -> !name.isEmpty()).toList();
    }
}
