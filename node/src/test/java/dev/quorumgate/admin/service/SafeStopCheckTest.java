package dev.quorumgate.admin.service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.StopPermission;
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
    private boolean isSlow;
    private Runnable beforeReport = () -> {};
    private final ScheduledExecutorService clock = Executors.newSingleThreadScheduledExecutor();

    @AfterEach
    void stopClock() {
        clock.shutdownNow();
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
    void waitsWhileTheMajorityNeedsIt(
            int voters, String silent, String drained, String queued, String permitted, Stop expected)
            throws Exception {
        hasVoters(voters);
        for (String name : names(permitted)) {
            assertThat(stop(name)).isEqualTo(Stop.SAFE);
        }
        cluster.silent.addAll(names(silent));
        cluster.drained.addAll(names(drained + " " + queued));
        names(queued).forEach(name -> cluster.permissionOf(name).queueFor(Duration.ofHours(1)));

        SetDrainedReply reply = call(request("n1"));

        assertThat(reply.getStop()).isEqualTo(expected);
        assertThat(reply.getAwayList())
                .containsExactlyInAnyOrderElementsOf(names(String.join(" ", silent, drained, queued, permitted)));
        assertThat(reply.getStoppingList()).isEqualTo(names(permitted));
        assertThat(state("n1")).isEqualTo(expected == Stop.SAFE ? StopState.PERMITTED : StopState.QUEUED);
    }

    /**
     * At least one node may stop after the first round of requests. After the second round, as many nodes may stop as
     * the quorum tolerates.
     */
    @ParameterizedTest
    @CsvSource({"3, n2 n3, 1", "4, n1 n2 n4, 1", "5, n1 n5, 2", "5, n1 n3 n5, 2", "5, n2 n3 n4 n5, 2"})
    void simultaneousRequestsLeaveExactlyAMajority(int voters, String asking, int allowed) throws Exception {
        for (int seed = 0; seed < Integer.getInteger("seeds", 30); seed++) {
            hasVoters(voters);

            assertThat(interleave(names(asking), seed)).as("seed %d", seed).isBetween(1, allowed);
            assertThat(interleave(names(asking), seed)).as("seed %d", seed).isEqualTo(allowed);
        }
    }

    /**
     * Stop requests from all nodes do not imply a cluster shutdown: the first node may only be restarting, or a queued
     * client may have been killed.
     */
    @Test
    void ifAllNodesAskOneStopsAtOnceAndTheOthersOnlyIfAFullStopIsAllowed() throws Exception {
        for (int seed = 0; seed < 30; seed++) {
            hasVoters(3);

            assertThat(interleave(names("n1 n2 n3"), seed)).as("seed %d", seed).isOne();
            assertThat(interleave(names("n1 n2 n3"), seed)).as("seed %d", seed).isOne();
            for (String name : names("n1 n2 n3")) {
                StopState before = state(name);
                call(request(name).setAcceptNoMajority(true));
                assertThat(state(name)).as("seed %d", seed).isEqualTo(before);
            }
            for (String name : names("n1 n2 n3")) {
                call(request(name).setAllowFullStop(true));
                assertThat(state(name)).as("seed %d", seed).isEqualTo(StopState.PERMITTED);
            }
        }
    }

    @Test
    void aSilentVoterIsNoPartOfAFullStop() throws Exception {
        hasVoters(3);
        cluster.silent.add("n3");

        for (String name : names("n1 n2 n1 n2")) {
            assertThat(call(request(name).setAcceptNoMajority(true).setAllowFullStop(true))
                            .getStop())
                    .isEqualTo(Stop.COSTS_MAJORITY);
        }
    }

    @Test
    void theClaimsOfAllOthersAreNoPermission() throws Exception {
        hasVoters(3);
        names("n1 n2").forEach(name -> cluster.permissionOf(name).claim());

        assertThat(stop("n3")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void anUnhealthyVoterIsNoSupportButMayStop() throws Exception {
        hasVoters(3);
        cluster.unhealthy.add("n3");
        cluster.drained.add("n3");

        assertThat(stop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
        assertThat(stop("n3")).isEqualTo(Stop.SAFE);
    }

    @Test
    void aSlowConfirmationIsNoLostMajority() throws Exception {
        hasVoters(3);
        cluster.silent.add("n3");
        cluster.leading = "n2";
        isSlow = true;

        assertThat(call(request("n1").setAcceptNoMajority(true)).getStop()).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void aNodeWhoseClientHasGivenUpStays() throws Exception {
        hasVoters(3);
        assertThat(stop("n3")).isEqualTo(Stop.SAFE);
        assertThat(call(request("n2").setWaitMillis(20)).getStop()).isEqualTo(Stop.COSTS_MAJORITY);
        await().until(() -> state("n2") == StopState.STAYING);

        assertThat(stop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
        assertThat(call(request("n1").setForceClusterId(cluster.clusterId())).getStop())
                .isEqualTo(Stop.SAFE);
    }

    @Test
    void undrainTakesThePermissionBack() throws Exception {
        hasVoters(3);
        assertThat(stop("n3")).isEqualTo(Stop.SAFE);

        assertThat(call(request("n3").setDrained(false)).getWasDrained()).isTrue();

        assertThat(stop("n2")).isEqualTo(Stop.SAFE);
        assertThat(stop("n3")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void aRevokedClaimIsNotGranted() throws Exception {
        hasVoters(3);
        beforeReport = cluster.permissionOf("n1")::revoke;

        assertThat(stop("n1")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void aPermissionFromAnOutageCountsAfterIt() throws Exception {
        hasVoters(3);
        cluster.silent.addAll(names("n1 n2"));
        assertThat(call(request("n3").setAcceptNoMajority(true)).getStop()).isEqualTo(Stop.COSTS_NOTHING);
        cluster.silent.clear();

        assertThat(stop("n2")).isEqualTo(Stop.COSTS_MAJORITY);
    }

    @Test
    void nonVotersNeitherWaitNorBlock() throws Exception {
        hasVoters(3);
        cluster.nonVoters.addAll(names("n4 n5"));

        assertThat(List.of(stop("n4"), stop("n3"), stop("n5"))).containsOnly(Stop.SAFE);
    }

    @Test
    void aSingleNodeNeedsForce() throws Exception {
        hasVoters(1);

        assertThatThrownBy(() -> stop("n1")).hasMessageContaining("the last ready member");
        assertThat(call(request("n1").setForceClusterId(cluster.clusterId())).getStop())
                .isEqualTo(Stop.SAFE);
    }

    /**
     * A node on the older version waits for drained nodes whose names sort earlier, so those nodes return to service to
     * avoid a deadlock.
     */
    @ParameterizedTest
    @CsvSource({"n1, true", "n3, false"})
    void aDrainedNodeOfAnOlderVersionGoesFirst(String older, boolean staysDrained) throws Exception {
        hasVoters(3);
        cluster.older.add(older);
        cluster.drained.addAll(List.of(older, "n2"));

        assertThat(stop("n2")).isEqualTo(Stop.COSTS_MAJORITY);
        assertThat(cluster.drained.contains("n2")).isEqualTo(staysDrained);
    }

    /**
     * Requests a stop on each node, in a random interleaving, and returns how many nodes may stop. One thread runs at a
     * time, until it next fetches a member report.
     */
    private int interleave(List<String> names, int seed) throws Exception {
        Semaphore paused = new Semaphore(0);
        List<Semaphore> turns = new ArrayList<>();
        beforeReport = () -> {
            Semaphore turn = new Semaphore(0);
            turns.add(turn);
            paused.release();
            turn.acquireUninterruptibly();
        };
        List<FutureTask<Stop>> calls = new ArrayList<>();
        for (String name : names) {
            FutureTask<Stop> call = new FutureTask<>(() -> stop(name));
            calls.add(call);
            new Thread(() -> {
                        call.run();
                        paused.release();
                    })
                    .start();
            paused.acquire();
        }
        SplittableRandom random = new SplittableRandom(seed);
        while (!turns.isEmpty()) {
            turns.remove(random.nextInt(turns.size())).release();
            paused.acquire();
        }
        beforeReport = () -> {};
        int permitted = 0;
        for (FutureTask<Stop> call : calls) {
            permitted += call.get() == Stop.SAFE ? 1 : 0;
        }
        return permitted;
    }

    private void hasVoters(int voters) {
        cluster = new FakeCluster();
        for (int i = 1; i <= voters; i++) {
            cluster.held.put("n" + i, List.of());
        }
    }

    private StopState state(String name) {
        return cluster.permissionOf(name).state();
    }

    private Stop stop(String name) throws Exception {
        return call(request(name)).getStop();
    }

    private static SetDrainedRequest.Builder request(String name) {
        return SetDrainedRequest.newBuilder().setName(name).setDrained(true).setBeforeStop(true);
    }

    private SetDrainedReply call(SetDrainedRequest.Builder request) throws Exception {
        return Context.current()
                .withDeadlineAfter(30, TimeUnit.SECONDS, clock)
                .call(() -> new DrainCalls(new Node(request.getName())).set(request.build(), CallDeadline.ofCall()));
    }

    /** The fake cluster as seen from one follower. */
    private final class Node extends FakeCluster {
        private final String name;

        Node(String name) {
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
        public CompletableFuture<Long> mark(Duration timeout) {
            return cluster.mark(timeout);
        }

        @Override
        public CompletableFuture<Member> confirmedLeader(Duration timeout) {
            return isSlow ? CompletableFuture.failedFuture(new TimeoutException()) : cluster.confirmedLeader(timeout);
        }

        @Override
        public CompletableFuture<NodeReport> reportOf(Member member, long appliedIndex, Duration timeout) {
            beforeReport.run();
            return cluster.reportOf(member, appliedIndex, timeout);
        }

        @Override
        public boolean setDrained(boolean isDrained) {
            return isDrained ? !cluster.drained.add(name) : cluster.drained.remove(name);
        }

        @Override
        public StopPermission stopPermission() {
            return cluster.permissionOf(name);
        }
    }

    private static List<String> names(String text) {
        return Arrays.stream(text.split(" ")).filter(name -> !name.isEmpty()).toList();
    }
}
