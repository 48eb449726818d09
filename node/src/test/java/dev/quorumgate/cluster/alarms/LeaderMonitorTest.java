package dev.quorumgate.cluster.alarms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus.Role;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that a prolonged period with no leader or with two leaders raises an alarm, and that a normal election does
 * not.
 */
class LeaderMonitorTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final NodeId OTHER = NodeId.of("n2");
    private static final int LONG = 12;

    private final AlarmRegistry board = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final TestReports reports = new TestReports();
    private final LeaderMonitor watch = new LeaderMonitor(SELF, board, Duration.ofSeconds(1), reports::nanos);
    private ClusterConfiguration members = SampleReport.MEMBERS;
    private boolean isAside;

    @Test
    void aRunningMajorityWithoutALeaderIsUnhealthyUntilItHasOne() {
        rounds(LONG, Optional.empty(), () -> answer(Role.CANDIDATE));

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(watch.unhealthyBecause()).isPresent();

        rounds(1, Optional.of(OTHER), () -> {});
        assertAllIsWell();
    }

    @Test
    void theSurvivorOfALostMajorityRaisesTheAlarmAndIsNotToBeRestarted() {
        answer(Role.FOLLOWER);

        rounds(LONG, Optional.empty(), () -> {});

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(watch.unhealthyBecause()).isEmpty();
    }

    @Test
    void aLeaderThatKeepsHearingAnotherOneIsUnhealthy() {
        rounds(LONG, Optional.of(SELF), () -> answer(Role.LEADER));

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.TWO_LEADERS);
        assertThat(watch.unhealthyBecause()).isPresent();

        rounds(4, Optional.of(SELF), () -> {});
        assertAllIsWell();
    }

    @Test
    void electionsRaiseNoAlarm() {
        for (int i = 0; i < 3; i++) {
            rounds(LONG, Optional.of(OTHER), watch::heardAnotherLeader);
            assertAllIsWell();
            rounds(5, Optional.empty(), () -> answer(Role.CANDIDATE));
            assertAllIsWell();
            rounds(2, Optional.of(SELF), watch::heardAnotherLeader); // a stale leader
            rounds(LONG, Optional.of(SELF), () -> answer(Role.FOLLOWER));
            assertAllIsWell();
        }
    }

    @Test
    void aNodeThatWaitsToBeAddedNeedsNoLeader() {
        members = ClusterConfiguration.NONE;

        rounds(LONG, Optional.empty(), () -> {});

        assertAllIsWell();
    }

    @Test
    void neitherAStartingVoterNorANonVoterMakesARunningMajority() {
        rounds(
                LONG,
                Optional.empty(),
                () -> reports.answer(SampleReport.of("n2").role(Role.NONE), SampleReport.of("n4")));

        assertThat(board.all()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(watch.unhealthyBecause()).isEmpty();
    }

    @Test
    void aNodeThatHasSteppedAsideNeedsNoLeader() {
        isAside = true;

        rounds(LONG, Optional.empty(), () -> {});

        assertAllIsWell();
    }

    private void answer(Role role) {
        reports.answer(SampleReport.of("n2").role(role));
    }

    private void rounds(int count, Optional<NodeId> leader, Runnable inEach) {
        for (int i = 0; i < count; i++) {
            inEach.run();
            reports.advance(Duration.ofSeconds(1));
            long leaderTerm = leader.equals(Optional.of(SELF)) ? 7 : 0;
            NodeReport.Disk disk = SampleReport.of("n1").build().disk();
            watch.check(
                    new LocalState(
                            SELF,
                            members,
                            leader,
                            leaderTerm,
                            false,
                            isAside,
                            0,
                            Duration.ZERO,
                            TableQuota.UNLIMITED,
                            disk),
                    reports.table.snapshot(members, SELF));
        }
    }

    private void assertAllIsWell() {
        assertThat(board.all()).isEmpty();
        assertThat(watch.unhealthyBecause()).isEmpty();
    }
}
