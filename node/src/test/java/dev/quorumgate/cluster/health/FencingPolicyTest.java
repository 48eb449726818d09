package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FencingPolicyTest {
    private static final boolean DEGRADED = true;
    private static final boolean HEALTHY = false;

    private final TestReports reports = new TestReports();
    private final FencingPolicy policy = new FencingPolicy();
    private final SampleReport n2 = SampleReport.of("n2");
    private final SampleReport n3 = SampleReport.of("n3");
    private boolean mustLead;

    @Test
    void fencesAfterGracePeriodAndUnfencesAfterRecovery() {
        assertThat(isFencedAfter(2, DEGRADED, n2, n3)).isFalse();
        assertThat(isFencedAfter(1, DEGRADED, n2, n3)).isTrue();
        assertThat(isFencedAfter(2, HEALTHY, n2, n3)).isTrue();
        assertThat(isFencedAfter(1, HEALTHY, n2, n3)).isFalse();
        assertThat(policy.impairment()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, true", "20, false"})
    void briefImpairmentsNeverFenceButAreReportedIfFrequent(int secondsBetween, boolean isReported) {
        for (int i = 0; i < 15; i++) {
            assertThat(isFencedAfter(secondsBetween, HEALTHY, n2, n3)).isFalse();
            assertThat(isFencedAfter(2, DEGRADED, n2, n3)).isFalse();
        }
        assertThat(policy.isImpairmentPersistent()).isEqualTo(isReported);
    }

    @Test
    void doesNotFenceIfAnotherVoterIsImpaired() {
        assertThat(isFencedAfter(60, DEGRADED, n2, n3.markImpaired())).isFalse();
        assertThat(policy.isImpairmentPersistent()).isTrue();
    }

    @Test
    void nonVoterDoesNotCountTowardRemainingQuorum() {
        assertThat(isFencedAfter(60, DEGRADED, n2, SampleReport.of("n4"))).isFalse();
    }

    @Test
    void unfencesIfAnotherVoterMissesSeveralPolls() {
        assertThat(isFencedAfter(3, DEGRADED, n2, n3)).isTrue();

        reports.recordFailure("n3");
        assertThat(isFencedAfter(2, DEGRADED, n2)).isTrue();
        assertThat(isFencedAfter(2, DEGRADED, n2)).isFalse();
    }

    @Test
    void doesNotFenceWhileNodeMustRemainLeader() {
        mustLead = true;
        assertThat(isFencedAfter(60, DEGRADED, n2, n3)).isFalse();
        mustLead = false;
        assertThat(isFencedAfter(1, DEGRADED, n2, n3)).isTrue();
    }

    @Test
    void doesNotFenceIfPeersCannotReachEachOther() {
        assertThat(isFencedAfter(60, DEGRADED, n2.withUnreachablePeer("n3"), n3.withUnreachablePeer("n2")))
                .isFalse();
    }

    @Test
    void unfencesAndBacksOffIfPeersCannotElectLeader() {
        assertThat(isFencedAfter(3, DEGRADED, n2, n3)).isTrue();
        assertThat(isFencedAfter(1, DEGRADED, n2, SampleReport.of("n3").alarm(Alarm.Kind.NO_LEADER, "")))
                .isFalse();
        assertThat(isFencedAfter(500, DEGRADED, n2, n3)).isFalse();
    }

    @Test
    void unfencesOnlyIfPeerImpairmentPersists() {
        isFencedAfter(3, DEGRADED, n2, n3);

        assertThat(isFencedAfter(2, DEGRADED, n2, n3.markImpaired())).isTrue();
        assertThat(isFencedAfter(1, DEGRADED, n2, n3.alarm(Alarm.Kind.IMPAIRED, "")))
                .isFalse();
    }

    private boolean isFencedAfter(int seconds, boolean isDegraded, SampleReport... responding) {
        for (int i = 0; i < seconds * TickClock.PER_SECOND; i++) {
            reports.advanceClock(Duration.ofMillis(TickClock.MILLIS));
            reports.recordResponses(responding);
            policy.tick(
                    isDegraded
                            ? Optional.of(FencingState.Impairment.withPushForwarding("its disk hangs"))
                            : Optional.empty(),
                    mustLead,
                    reports.peerStatuses(),
                    3);
        }
        return policy.isFenced();
    }
}
