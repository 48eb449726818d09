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
    private static final boolean SICK = true;
    private static final boolean WELL = false;

    private final TestReports reports = new TestReports();
    private final FencingPolicy rule = new FencingPolicy();
    private final SampleReport n2 = SampleReport.of("n2");
    private final SampleReport n3 = SampleReport.of("n3");
    private boolean mustLead;

    @Test
    void stepsAsideAfterAGraceAndReturnsAfterARecovery() {
        assertThat(isAsideAfter(2, SICK, n2, n3)).isFalse();
        assertThat(isAsideAfter(1, SICK, n2, n3)).isTrue();
        assertThat(isAsideAfter(2, WELL, n2, n3)).isTrue();
        assertThat(isAsideAfter(1, WELL, n2, n3)).isFalse();
        assertThat(rule.impairment()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, true", "4, true", "20, false"})
    void hiccupsTakeNoNodeOutButFrequentOnesAreReported(int secondsBetween, boolean isReported) {
        for (int i = 0; i < 15; i++) {
            assertThat(isAsideAfter(secondsBetween, WELL, n2, n3)).isFalse();
            assertThat(isAsideAfter(2, SICK, n2, n3)).isFalse();
        }
        assertThat(rule.isLasting()).isEqualTo(isReported);
    }

    @Test
    void staysIfAnotherVoterHasTroubleToo() {
        assertThat(isAsideAfter(60, SICK, n2, n3.impaired())).isFalse();
        assertThat(rule.isLasting()).isTrue();
    }

    @Test
    void aMemberWithoutAVoteIsNoSubstitute() {
        assertThat(isAsideAfter(60, SICK, n2, SampleReport.of("n4"))).isFalse();
    }

    @Test
    void returnsIfAnotherVoterMissesSeveralPolls() {
        assertThat(isAsideAfter(3, SICK, n2, n3)).isTrue();

        reports.fail("n3");
        assertThat(isAsideAfter(2, SICK, n2)).isTrue();
        assertThat(isAsideAfter(2, SICK, n2)).isFalse();
    }

    @Test
    void staysWhileItMustLead() {
        mustLead = true;
        assertThat(isAsideAfter(60, SICK, n2, n3)).isFalse();
        mustLead = false;
        assertThat(isAsideAfter(1, SICK, n2, n3)).isTrue();
    }

    @Test
    void staysIfItIsTheOnlyLinkBetweenTheOthers() {
        assertThat(isAsideAfter(60, SICK, n2.unreachable("n3"), n3.unreachable("n2")))
                .isFalse();
    }

    @Test
    void returnsForALongTimeIfTheOthersCannotElect() {
        assertThat(isAsideAfter(3, SICK, n2, n3)).isTrue();
        assertThat(isAsideAfter(1, SICK, n2, SampleReport.of("n3").alarm(Alarm.Kind.NO_LEADER, "")))
                .isFalse();
        assertThat(isAsideAfter(500, SICK, n2, n3)).isFalse();
    }

    @Test
    void onlyALastingImpairmentOfAnotherVoterBringsItBack() {
        isAsideAfter(3, SICK, n2, n3);

        assertThat(isAsideAfter(2, SICK, n2, n3.impaired())).isTrue();
        assertThat(isAsideAfter(1, SICK, n2, n3.alarm(Alarm.Kind.IMPAIRED, ""))).isFalse();
    }

    private boolean isAsideAfter(int seconds, boolean isSick, SampleReport... answering) {
        for (int i = 0; i < seconds * TickClock.PER_SECOND; i++) {
            reports.advance(Duration.ofMillis(TickClock.MILLIS));
            reports.answer(answering);
            rule.tick(
                    isSick ? Optional.of(FencingState.Impairment.forwardingPushes("its disk hangs")) : Optional.empty(),
                    mustLead,
                    reports.rows(),
                    3);
        }
        return rule.isAside();
    }
}
