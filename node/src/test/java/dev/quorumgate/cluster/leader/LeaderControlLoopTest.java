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
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that the leader, n1, admits only entries that all members can store. Nodes n2 and n3 are voters, and n4 is a
 * non-voter.
 */
class LeaderControlLoopTest {
    private static final int FORMAT = 9;
    private static final int ENTRY_BYTES = 1000;
    private static final long HEAP = 1L << 30;
    private static final long SMALL_HEAP = 1L << 27;
    private static final long TABLE_BYTES = 1L << 30;

    private final Clock clock = Clock.fixed(Instant.EPOCH, ZoneOffset.UTC);
    private final FakePeers peers = new FakePeers();
    private final AlarmRegistry board = new AlarmRegistry(clock, () -> {});
    private final PushAdmission admission = new PushAdmission(
            TABLE_BYTES, TABLE_BYTES, () -> new NodeReport.Heap(new HeapBudgets(HEAP), false), () -> {});
    private final SampleReport n2 = report("n2");
    private final SampleReport n3 = report("n3");
    private final SampleReport n4 = report("n4");
    private long nanos;
    private final MemberReports reports = new MemberReports(() -> nanos);
    private final LeaderControlLoop round = new LeaderControlLoop(peers, board, admission, () -> nanos, Runnable::run);
    private final ReportPoller poller = new ReportPoller(peers, reports, round, clock, Runnable::run);

    @Test
    void usesNoReportFromBeforeItsTenure() {
        peers.leads = false;
        rounds(1, n2, n3, n4);
        assertThat(admission.knowsEntryLimits()).isFalse();

        peers.leads = true;
        poll();
        assertThat(admission.knowsEntryLimits()).isFalse();
        assertThat(peers.formatRecordings).isZero();

        respond(peers.takePending(), n2, n3.logFormatMax(8), n4);
        assertThat(admission.commonFormat()).isEqualTo(8);
        assertThat(peers.formatRecordings).isPositive();
    }

    @Test
    void usesNoReportThatItRequestedInAnEarlierTerm() {
        rounds(1, n2, n3, n4);
        poll();
        List<FakePeers.Request> earlier = peers.takePending();

        peers.term += 2;
        poll();
        respond(earlier, n2, n3, n4);

        assertThat(admission.knowsEntryLimits()).isFalse();
    }

    @Test
    void aFailedRequestFromBeforeItsTenureDoesNotEndTheWaitForANonVoter() {
        peers.leads = false;
        poll();
        List<FakePeers.Request> earlier = peers.takePending();

        nanos++;
        peers.leads = true;
        respond(earlier);

        assertThat(peers.pending).as("a new tenure polls at once").hasSize(3);
        respond(peers.takePending().subList(0, 2), n2, n3);
        assertThat(admission.knowsEntryLimits()).isFalse();
    }

    @Test
    void waitsThreeSecondsForAVoterThatHasNotResponded() {
        rounds(4, n2, n4);
        assertThat(admission.knowsEntryLimits()).isFalse();

        rounds(1, n2, n4);
        assertThat(admission.knowsEntryLimits()).isTrue();
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void aSilentVoterHoldsEveryFormatBack() {
        rounds(1, n2, n3, n4);
        rounds(3, n2, n4);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        rounds(1, n2, n4);
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void aStartingVoterHoldsTheFormatBackExceptInANewCluster() {
        rounds(1, n2, n3.role(RaftStatus.Role.NONE), n4);
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        peers.recordedFormat = 8;
        rounds(1, n2, n3, n4);
        assertThat(admission.commonFormat()).isZero();
    }

    @Test
    void aNonVoterHoldsTheFormatBackUnlessItHasNeverResponded() {
        poll();
        List<FakePeers.Request> requests = peers.takePending();
        respond(requests.subList(0, 2), n2, n3);
        assertThat(admission.knowsEntryLimits()).isFalse();

        respond(requests.subList(2, 3));
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);

        rounds(1, n2, n3, n4.logFormatMax(8));
        rounds(60, n2, n3);
        assertThat(admission.commonFormat()).isEqualTo(8);
    }

    @Test
    void theHeapAndEntrySizeOfASilentMemberStillCount() {
        rounds(1, n2, n3.heap(SMALL_HEAP).entryBytesMax(100), n4);
        rounds(60, n2, n4);

        assertThat(admission.tableQuota()).isEqualTo(quotaIn(SMALL_HEAP));
        assertThat(admission.refusesEntryBecause(100)).isEmpty();
        assertThat(admission.refusesEntryBecause(101).orElseThrow()).contains("node n3 can store 100");
    }

    @Test
    void aRemovedMemberLimitsNothing() {
        rounds(1, n2, n3.heap(SMALL_HEAP).entryBytesMax(100).logFormatMax(8).impaired(), n4);

        peers.members = peers.members.without(SampleReport.member("n3"));
        poll();

        assertThat(reports.lastProblem(NodeId.of("n3"))).isEmpty();
        assertThat(admission.refusesEntryBecause(ENTRY_BYTES)).isEmpty();
        assertThat(admission.tableQuota()).isEqualTo(quotaIn(HEAP));
        assertThat(admission.commonFormat()).isEqualTo(FORMAT);
    }

    @Test
    void neitherANonVoterNorAnUnreportedSizeLimitsEntries() {
        rounds(1, n2, n3.entryBytesMax(0), n4.entryBytesMax(100));

        assertThat(admission.refusesEntryBecause(ENTRY_BYTES)).isEmpty();
    }

    @Test
    void theTablesKeepTheInheritedQuotaUntilAllHeapsAreKnown() {
        peers.quota = quotaIn(SMALL_HEAP);
        rounds(1, n2, n3);
        peers.quota = new TableQuota(1, 1, 1); // brief memory pressure
        rounds(10, n2, n3);
        assertThat(admission.tableQuota()).isEqualTo(quotaIn(SMALL_HEAP));

        rounds(2, n2, n3, n4);
        assertThat(admission.tableQuota()).isEqualTo(quotaIn(HEAP));
    }

    /** A new leader appends entries before its control loop first runs. */
    @Test
    void aFollowerTracksTheQuotaForItsFirstEntriesAsLeader() {
        peers.leads = false;
        peers.quota = quotaIn(HEAP);
        rounds(2, n2, n3);
        peers.quota = quotaIn(SMALL_HEAP);
        rounds(1, n2, n3);

        assertThat(admission.tableQuota()).isEqualTo(quotaIn(SMALL_HEAP));
    }

    @Test
    void sendsAChangedRefusalToTheVotersAtOnce() {
        rounds(1, n2, n3, n4);
        assertThat(peers.pending).isEmpty();

        rounds(1, n2.alarm(Alarm.Kind.NOSPACE, ""), n3.alarm(Alarm.Kind.NOSPACE, ""), n4);

        assertThat(admission.refusesPushesBecause().orElseThrow()).contains("n2", "n3");
        assertThat(peers.pending)
                .filteredOn(FakePeers.Request::pushesRefused)
                .extracting(FakePeers.Request::member, FakePeers.Request::term)
                .containsExactly(tuple("n2", 7L), tuple("n3", 7L));
    }

    @Test
    void refusesPushesForItsOwnAlarmOnlyWhileItLeads() {
        board.raise(Alarm.Kind.NOMEMORY, "n1", "");
        poll();
        assertThat(admission.refusesPushesBecause().orElseThrow()).startsWith("the memory of n1");

        peers.leads = false;
        poll();
        assertThat(admission.refusesPushesBecause()).isEmpty();
    }

    @Test
    void onlyRequestsOfTheLeaderToVotersCarryATerm() {
        poll();
        assertThat(peers.takePending()).extracting(FakePeers.Request::term).containsExactly(7L, 7L, 0L);

        peers.leads = false;
        poll();
        assertThat(peers.takePending()).extracting(FakePeers.Request::term).containsExactly(0L, 0L, 0L);
    }

    @Test
    void comparesTheClocksOfVotersOncePerResponseWhileItLeads() {
        Instant ahead = Instant.ofEpochSecond(5);
        rounds(2, n2.clock(ahead), n3, n4.clock(ahead));
        assertThat(board.all()).isEmpty();
        rounds(1, n2, n3, n4);
        assertThat(board.all())
                .extracting(Alarm::kind, Alarm::member)
                .containsExactly(tuple(Alarm.Kind.CLOCK_SKEW, "n2"));

        peers.leads = false;
        rounds(5, n2, n3, n4);
        assertThat(board.all()).isEmpty();
    }

    @Test
    void theLeaderRaisesTheClockAlarmWhileClusterTimeIsAhead() {
        peers.timeAhead = Duration.ofSeconds(2);
        rounds(1);
        assertThat(board.all()).isEmpty();

        peers.timeAhead = Duration.ofDays(30);
        rounds(1);
        assertThat(board.all())
                .extracting(Alarm::kind, Alarm::member)
                .containsExactly(tuple(Alarm.Kind.CLOCK_SKEW, "n1"));

        peers.leads = false;
        rounds(1);
        assertThat(board.all()).isEmpty();
    }

    @Test
    void aDrainedLeaderHandsOverToAHealthyVoterAndBacksOff() {
        peers.isDrained = true;
        rounds(3, n2.impaired(), report("n3").drained(), n4);
        assertThat(peers.transfers).isEmpty();

        rounds(7, n2, n3, n4);
        assertThat(peers.transfers).as("after 0, 2 and 6 s").containsExactly("n3", "n3", "n3");
    }

    @Test
    void handsOverToAVoterThatReachesMoreMembers() {
        rounds(21, n2.leaderless("n3"), n4);
        assertThat(peers.transfers).isEmpty();

        rounds(1, n2, n4);
        assertThat(peers.transfers).containsExactly("n2");
    }

    @Test
    void keepsLeadingIfTheLeaderlessMemberReachesItToo() {
        for (int i = 0; i < 30; i++) {
            reports.askedWithoutLeader(NodeId.of("n3"));
            rounds(1, report("n2").leaderless("n3"), n4);
        }
        assertThat(peers.transfers).isEmpty();
    }

    private void rounds(int count, SampleReport... responding) {
        for (int i = 0; i < count; i++) {
            poll();
            respond(peers.takePending(), responding);
        }
    }

    private void poll() {
        nanos += TimeUnit.SECONDS.toNanos(1);
        poller.poll();
    }

    /** Completes the requests to the responding members, and fails the remaining requests with a timeout. */
    private static void respond(List<FakePeers.Request> requests, SampleReport... responding) {
        for (FakePeers.Request request : requests) {
            Stream.of(responding)
                    .map(SampleReport::build)
                    .filter(report -> report.self().name().equals(request.member()))
                    .findAny()
                    .ifPresentOrElse(
                            request.response()::complete,
                            () -> request.response().completeExceptionally(new TimeoutException()));
        }
    }

    private static SampleReport report(String name) {
        return SampleReport.of(name)
                .logFormatMax(FORMAT)
                .entryBytesMax(ENTRY_BYTES)
                .heap(HEAP);
    }

    private static TableQuota quotaIn(long heapBytes) {
        return new HeapBudgets(heapBytes).tables(TABLE_BYTES, false);
    }
}
