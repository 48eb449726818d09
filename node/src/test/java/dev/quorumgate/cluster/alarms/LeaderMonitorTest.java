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
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/**
 * Checks that a prolonged period with no leader or with two leaders raises an alarm, and that a normal election does
 * not.
 */
class LeaderMonitorTest {
    private static final NodeId SELF = NodeId.of("n1");
    private static final NodeId OTHER = NodeId.of("n2");
    private static final int ROUNDS_TO_ALARM = 12;

    private final AlarmRegistry registry = new AlarmRegistry(Clock.systemUTC(), () -> {});
    private final TestReports reports = new TestReports();
    private final LeaderMonitor monitor = new LeaderMonitor(SELF, registry, Duration.ofSeconds(1), reports::nanos);
    private ClusterConfiguration members = SampleReport.MEMBERS;
    private boolean isFenced;

    @Test
    void isUnhealthyWhileRunningQuorumHasNoLeader() {
        runRounds(ROUNDS_TO_ALARM, Optional.empty(), () -> reportPeerRole(Role.CANDIDATE));

        assertThat(registry.activeAlarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(monitor.unhealthyReason()).isPresent();

        runRounds(1, Optional.of(OTHER), () -> {});
        assertHealthyWithoutAlarms();
    }

    @Test
    void raisesAlarmButStaysHealthyAfterQuorumLoss() {
        reportPeerRole(Role.FOLLOWER);

        runRounds(ROUNDS_TO_ALARM, Optional.empty(), () -> {});

        assertThat(registry.activeAlarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(monitor.unhealthyReason()).isEmpty();
    }

    @Test
    void leaderIsUnhealthyWhileSecondLeaderPersists() {
        runRounds(ROUNDS_TO_ALARM, Optional.of(SELF), () -> reportPeerRole(Role.LEADER));

        assertThat(registry.activeAlarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.TWO_LEADERS);
        assertThat(monitor.unhealthyReason()).isPresent();

        runRounds(4, Optional.of(SELF), () -> {});
        assertHealthyWithoutAlarms();
    }

    @Test
    void electionsRaiseNoAlarm() {
        for (int i = 0; i < 3; i++) {
            runRounds(ROUNDS_TO_ALARM, Optional.of(OTHER), monitor::recordOtherLeader);
            assertHealthyWithoutAlarms();
            runRounds(5, Optional.empty(), () -> reportPeerRole(Role.CANDIDATE));
            assertHealthyWithoutAlarms();
            runRounds(2, Optional.of(SELF), monitor::recordOtherLeader); // a stale leader
            runRounds(ROUNDS_TO_ALARM, Optional.of(SELF), () -> reportPeerRole(Role.FOLLOWER));
            assertHealthyWithoutAlarms();
        }
    }

    @Test
    void joiningNodeRaisesNoAlarmWithoutLeader() {
        members = ClusterConfiguration.NONE;

        runRounds(ROUNDS_TO_ALARM, Optional.empty(), () -> {});

        assertHealthyWithoutAlarms();
    }

    @Test
    void startingVotersAndNonVotersDoNotCountTowardQuorum() {
        runRounds(
                ROUNDS_TO_ALARM,
                Optional.empty(),
                () -> reports.recordResponses(SampleReport.of("n2").role(Role.NONE), SampleReport.of("n4")));

        assertThat(registry.activeAlarms()).extracting(Alarm::kind).containsExactly(Alarm.Kind.NO_LEADER);
        assertThat(monitor.unhealthyReason()).isEmpty();
    }

    @Test
    void fencedNodeRaisesNoAlarmWithoutLeader() {
        isFenced = true;

        runRounds(ROUNDS_TO_ALARM, Optional.empty(), () -> {});

        assertHealthyWithoutAlarms();
    }

    private void reportPeerRole(Role role) {
        reports.recordResponses(SampleReport.of("n2").role(role));
    }

    private void runRounds(int count, Optional<NodeId> leader, Runnable beforeRound) {
        for (int i = 0; i < count; i++) {
            beforeRound.run();
            reports.advanceClock(Duration.ofSeconds(1));
            long leaderTerm = leader.equals(Optional.of(SELF)) ? 7 : 0;
            NodeReport.Disk disk = SampleReport.of("n1").build().disk();
            monitor.check(
                    new LocalState(
                            SELF,
                            members,
                            leader,
                            leaderTerm,
                            List.of(),
                            false,
                            false,
                            isFenced,
                            0,
                            Instant.EPOCH,
                            TableQuota.UNLIMITED,
                            disk),
                    reports.memberReports.snapshot(members, SELF));
        }
    }

    private void assertHealthyWithoutAlarms() {
        assertThat(registry.activeAlarms()).isEmpty();
        assertThat(monitor.unhealthyReason()).isEmpty();
    }
}
