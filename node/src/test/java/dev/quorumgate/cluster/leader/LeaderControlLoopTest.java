package dev.quorumgate.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.quorumgate.cluster.alarms.AlarmRegistry;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.HeapBudgets;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.MemberReports;
import dev.quorumgate.cluster.reports.ReportPoller;
import dev.quorumgate.state.command.LogFormat;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneOffset;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the leader, n1, admits only entries that all members can store. Nodes n2 and n3 are voters, and n4 is a
 * non-voter.
 */
class LeaderControlLoopTest {
    private static final int FORMAT = LogFormat.OLDEST_WRITTEN + 1;
    private static final int ENTRY_BYTES = 1000;
    private static final long HEAP = 1L << 30;
    private static final long SMALL_HEAP = 1L << 27;
    private static final long TABLE_BYTES = 1L << 30;

    private long nanos;
    private Duration localSkew = Duration.ZERO;
    private final InstantSource wallClock = () -> Instant.EPOCH.plusNanos(nanos).plus(localSkew);
    private final Clock clock = wallClock.withZone(ZoneOffset.UTC);
    private final QuorumClock quorumClock = new QuorumClock(clock, () -> nanos);
    private final Map<String, Duration> memberSkews = new HashMap<>();
    private final FakePeers peers = new FakePeers();
    private final AlarmRegistry registry = new AlarmRegistry(clock, () -> {});
    private final PushAdmission admission = new PushAdmission(
            TABLE_BYTES,
            TABLE_BYTES,
            () -> new NodeReport.Heap(new HeapBudgets(HEAP), 0, false),
            quorumClock,
            () -> {});
    private final SampleReport n2 = sampleReport("n2");
    private final SampleReport n3 = sampleReport("n3");
    private final SampleReport n4 = sampleReport("n4");
    private final MemberReports reports = new MemberReports(() -> nanos);
    private final LeaderControlLoop controlLoop =
            new LeaderControlLoop(peers, registry, admission, quorumClock, () -> nanos, Runnable::run);
    private final ReportPoller poller = new ReportPoller(peers, reports, controlLoop, clock, Runnable::run);

    @Test
    void ignoresReportsFromBeforeBecomingLeader() {
        peers.isLeader = false;
        runRounds(1, n2, n3, n4);
        assertThat(admission.hasEntryLimits()).isFalse();

        peers.isLeader = true;
        poll();
        assertThat(admission.hasEntryLimits()).isFalse();
        assertThat(peers.formatRecordings).isZero();

        respond(peers.drainPendingRequests(), n2, n3.logFormatMax(FORMAT - 1), n4);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT - 1);
        assertThat(peers.formatRecordings).isPositive();
    }

    @Test
    void ignoresReportsRequestedInEarlierTerm() {
        runRounds(1, n2, n3, n4);
        poll();
        List<FakePeers.Request> staleRequests = peers.drainPendingRequests();

        peers.term += 2;
        poll();
        respond(staleRequests, n2, n3, n4);

        assertThat(admission.hasEntryLimits()).isFalse();
    }

    @Test
    void keepsWaitingForNonVoterAfterPreElectionRequestFails() {
        peers.isLeader = false;
        poll();
        List<FakePeers.Request> staleRequests = peers.drainPendingRequests();

        nanos++;
        peers.isLeader = true;
        respond(staleRequests);

        assertThat(peers.pending).as("a new tenure polls at once").hasSize(3);
        respond(peers.drainPendingRequests().subList(0, 2), n2, n3);
        assertThat(admission.hasEntryLimits()).isFalse();
    }

    @Test
    void waitsThreeSecondsForUnresponsiveVoter() {
        runRounds(4, n2, n4);
        assertThat(admission.hasEntryLimits()).isFalse();

        runRounds(1, n2, n4);
        assertThat(admission.hasEntryLimits()).isTrue();
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void unreachableVoterBlocksLogFormatUpgrade() {
        runRounds(1, n2, n3, n4);
        runRounds(3, n2, n4);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        runRounds(1, n2, n4);
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void startingVoterBlocksLogFormatUpgradeExceptInNewCluster() {
        runRounds(1, n2, n3.role(RaftStatus.Role.NONE), n4);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        peers.recordedFormat = LogFormat.OLDEST_WRITTEN;
        runRounds(1, n2, n3, n4);
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void nonVoterLimitsLogFormatOnlyAfterFirstResponse() {
        poll();
        List<FakePeers.Request> requests = peers.drainPendingRequests();
        respond(requests.subList(0, 2), n2, n3);
        assertThat(admission.hasEntryLimits()).isFalse();

        respond(requests.subList(2, 3));
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        runRounds(1, n2, n3, n4.logFormatMax(FORMAT - 1));
        runRounds(60, n2, n3);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT - 1);
    }

    @Test
    void keepsHeapAndEntrySizeLimitsOfUnreachableMember() {
        runRounds(1, n2, n3.heapBytes(SMALL_HEAP).entryBytesMax(100), n4);
        runRounds(60, n2, n4);

        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(SMALL_HEAP));
        assertThat(admission.entryRejectionReason(100)).isEmpty();
        assertThat(admission.entryRejectionReason(101).orElseThrow()).contains("node n3 can store 100");
    }

    /** Version 0.1.0 reports neither size. Limits of zero would evict the trash, and reject every push. */
    @Test
    void ignoresLimitsOfOutdatedMember() {
        peers.recordedFormat = LogFormat.OLDEST_WRITTEN;
        peers.quota = quotaForHeap(HEAP);

        runRounds(10, n2, n3.logFormatMax(3).heapBytes(0).entryBytesMax(0), n4);

        assertThat(admission.hasEntryLimits()).isTrue();
        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(HEAP));
        assertThat(admission.entryRejectionReason(ENTRY_BYTES)).isEmpty();
    }

    @Test
    void dropsLimitsOfRemovedMember() {
        runRounds(
                1,
                n2,
                n3.heapBytes(SMALL_HEAP)
                        .entryBytesMax(100)
                        .logFormatMax(FORMAT - 1)
                        .markImpaired(),
                n4);

        peers.members = peers.members.withoutMember(SampleReport.member("n3"));
        poll();

        assertThat(reports.lastProblem(NodeId.of("n3"))).isEmpty();
        assertThat(admission.entryRejectionReason(ENTRY_BYTES)).isEmpty();
        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(HEAP));
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);
    }

    @Test
    void entrySizeLimitIgnoresNonVoters() {
        runRounds(1, n2, n3, n4.entryBytesMax(100));

        assertThat(admission.entryRejectionReason(ENTRY_BYTES)).isEmpty();
    }

    @Test
    void keepsPreviousTableQuotaUntilAllHeapSizesAreKnown() {
        peers.quota = quotaForHeap(SMALL_HEAP);
        runRounds(1, n2, n3);
        peers.quota = new TableQuota(1, 1, 1); // brief memory pressure
        runRounds(10, n2, n3);
        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(SMALL_HEAP));

        runRounds(2, n2, n3, n4);
        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(HEAP));
    }

    /** A new leader appends entries before its control loop first runs. */
    @Test
    void followerTracksReplicatedTableQuota() {
        peers.isLeader = false;
        peers.quota = quotaForHeap(HEAP);
        runRounds(2, n2, n3);
        peers.quota = quotaForHeap(SMALL_HEAP);
        runRounds(1, n2, n3);

        assertThat(admission.tableQuota()).isEqualTo(quotaForHeap(SMALL_HEAP));
    }

    @Test
    void notifiesVotersImmediatelyWhenPushesAreRejected() {
        runRounds(1, n2, n3, n4);
        assertThat(peers.pending).isEmpty();

        runRounds(1, n2.alarm(Alarm.Kind.NOSPACE, ""), n3.alarm(Alarm.Kind.NOSPACE, ""), n4);

        assertThat(admission.pushRejectionReason().orElseThrow()).contains("n2", "n3");
        assertThat(peers.pending)
                .filteredOn(FakePeers.Request::pushesRefused)
                .extracting(FakePeers.Request::member, FakePeers.Request::term)
                .containsExactly(tuple("n2", 7L), tuple("n3", 7L));
    }

    @Test
    void keepsTrashWhilePushesAreRejected() {
        runRounds(1, n2.alarm(Alarm.Kind.NOSPACE, ""), n3.alarm(Alarm.Kind.NOSPACE, ""), n4);

        assertThat(admission.pushRejectionReason()).isPresent();
        assertThat(admission.trashBytesMax()).isEqualTo(quotaForHeap(HEAP).trashBytes());
    }

    @Test
    void localAlarmRejectsPushesOnlyOnLeader() {
        registry.raise(Alarm.Kind.NOMEMORY, "n1", "");
        poll();
        assertThat(admission.pushRejectionReason().orElseThrow()).startsWith("the memory of n1");

        peers.isLeader = false;
        poll();
        assertThat(admission.pushRejectionReason()).isEmpty();
    }

    @Test
    void onlyLeaderRequestsToVotersIncludeTerm() {
        poll();
        assertThat(peers.drainPendingRequests())
                .extracting(FakePeers.Request::term)
                .containsExactly(7L, 7L, 0L);

        peers.isLeader = false;
        poll();
        assertThat(peers.drainPendingRequests())
                .extracting(FakePeers.Request::term)
                .containsExactly(0L, 0L, 0L);
    }

    @Test
    void leaderChecksVoterClocksOncePerResponse() {
        memberSkews.putAll(Map.of("n2", Duration.ofSeconds(5), "n4", Duration.ofSeconds(5)));
        runRounds(2, n2, n3, n4);
        assertThat(registry.activeAlarms()).isEmpty();
        runRounds(1, n2, n3, n4);
        assertThat(registry.activeAlarms())
                .extracting(Alarm::kind, Alarm::member)
                .containsExactly(tuple(Alarm.Kind.CLOCK_SKEW, "n2"));

        peers.isLeader = false;
        runRounds(5, n2, n3, n4);
        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void leaderWithWrongClockRaisesAlarmAboutItself() {
        runRounds(1, n2, n3);
        localSkew = Duration.ofSeconds(-30);
        assertThat(admission.isClockSettled()).isFalse();

        runRounds(5, n2, n3);
        assertThat(admission.isClockSettled()).isTrue();
        assertThat(registry.activeAlarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.member()).isEqualTo("n1");
            assertThat(alarm.detail()).startsWith("its clock is 30.0 s behind");
        });

        localSkew = Duration.ZERO;
        runRounds(1, n2, n3);
        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void leaderRaisesClockSkewAlarmWhileClusterTimeIsAhead() {
        runRounds(1, n2, n3);
        peers.clusterTime = clock.instant().plusSeconds(3);
        runRounds(1, n2, n3);
        assertThat(registry.activeAlarms()).isEmpty();

        peers.clusterTime = clock.instant().plus(Duration.ofDays(30));
        runRounds(1, n2, n3);
        assertThat(registry.activeAlarms())
                .extracting(Alarm::kind, Alarm::member)
                .containsExactly(tuple(Alarm.Kind.CLOCK_SKEW, "n1"));

        peers.isLeader = false;
        runRounds(1);
        assertThat(registry.activeAlarms()).isEmpty();
    }

    @Test
    void drainedLeaderRetriesTransferToHealthyVoterWithBackoff() {
        peers.isDrained = true;
        runRounds(3, n2.markImpaired(), sampleReport("n3").markDrained(), n4);
        assertThat(peers.transfers).isEmpty();

        runRounds(7, n2, n3, n4);
        assertThat(peers.transfers).as("after 0, 2 and 6 s").containsExactly("n3", "n3", "n3");
    }

    @Test
    void onlyDivergedLeaderTransfersToVoterWithBrokenLink() {
        n2.withUnreachablePeer("n3");
        n3.withUnreachablePeer("n2");
        runRounds(1, n2, n3);
        peers.isDrained = true;
        runRounds(3, n2, n3);
        assertThat(peers.transfers).isEmpty();

        peers.isDiverged = true;
        runRounds(1, n2, n3);
        assertThat(peers.transfers).hasSize(1);
    }

    @Test
    void drainedLeaderDoesNotTransferToStuckVoter() {
        SampleReport stuck = sampleReport("n2").appliedIndex(39);
        SampleReport drained = sampleReport("n3").overdueIndex(40).markDrained();
        runRounds(1, stuck, drained);
        peers.isDrained = true;

        runRounds(3, stuck, drained);

        assertThat(peers.transfers).isEmpty();
    }

    @Test
    void transfersLeadershipToBetterConnectedVoter() {
        runRounds(21, n2.withLeaderlessPeer("n3"), n4);
        assertThat(peers.transfers).isEmpty();

        runRounds(1, n2, n4);
        assertThat(peers.transfers).containsExactly("n2");
    }

    @Test
    void keepsLeadershipIfLeaderlessMemberCanReachLeader() {
        for (int i = 0; i < 30; i++) {
            reports.recordLeaderlessPoll(NodeId.of("n3"));
            runRounds(1, sampleReport("n2").withLeaderlessPeer("n3"), n4);
        }
        assertThat(peers.transfers).isEmpty();
    }

    private void runRounds(int count, SampleReport... responding) {
        for (int i = 0; i < count; i++) {
            poll();
            respond(peers.drainPendingRequests(), responding);
        }
    }

    private void poll() {
        nanos += TimeUnit.SECONDS.toNanos(1);
        poller.poll();
    }

    /** Completes the requests to the responding members, and fails the remaining requests with a timeout. */
    private void respond(List<FakePeers.Request> requests, SampleReport... responding) {
        for (FakePeers.Request request : requests) {
            Stream.of(responding)
                    .map(sample -> sample.clock(Instant.EPOCH
                                    .plusNanos(nanos)
                                    .plus(memberSkews.getOrDefault(request.member(), Duration.ZERO)))
                            .build())
                    .filter(report -> report.self().name().equals(request.member()))
                    .findAny()
                    .ifPresentOrElse(
                            request.response()::complete,
                            () -> request.response().completeExceptionally(new TimeoutException()));
        }
    }

    private static SampleReport sampleReport(String name) {
        return SampleReport.of(name)
                .logFormatMax(FORMAT)
                .entryBytesMax(ENTRY_BYTES)
                .heapBytes(HEAP);
    }

    private static TableQuota quotaForHeap(long heapBytes) {
        return new HeapBudgets(heapBytes).tableQuota(TABLE_BYTES, 0, false);
    }
}
