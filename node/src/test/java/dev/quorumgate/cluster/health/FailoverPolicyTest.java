package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailoverPolicyTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
        # fsync of the leader and the two others in ms; election and push timeout in s; result
             1500,   5,   5, 1,  6, false
         2000,   5,   5, 1,  6, true
         2000, 200, 200, 1,  6, true
         4000,   5, 600, 1,  6, false
         2000, 600, 600, 1,  6, false
         2500, 600, 600, 3,  7, true
         2000,   5,   5, 5,  6, false
         6000,   5,   5, 5,  6, true
         4000, 300, 300, 1,  6, true
         4000, 300, 300, 1, 20, false
        60000,   5, 600, 1,  6, true
        60000, 600, 600, 1,  6, true
        """)
    void failsOverOnlyIfFsyncLatenciesJustifyElection(
            int leaderMillis, int n2Millis, int n3Millis, int electionSeconds, int pushSeconds, boolean failsOver) {
        FailoverPolicy policy =
                new FailoverPolicy(Duration.ofSeconds(electionSeconds), Duration.ofSeconds(pushSeconds));
        TestReports reports = new TestReports();
        reports.recordResponses(
                SampleReport.of("n2").syncMillis(n2Millis),
                SampleReport.of("n3").syncMillis(n3Millis),
                SampleReport.of("n4"));

        assertThat(policy.shouldFailOver(Duration.ofMillis(leaderMillis), false, reports.peerStatuses(), 3))
                .isEqualTo(failsOver);
    }

    @Test
    void quorumLatencyIncludesSlowVoterOnlyIfVoteMayBeNeeded() {
        assertThat(quorumLatencyWithSlowVoter(SampleReport.of("n3"))).hasMillis(5);
        assertThat(quorumLatencyWithSlowVoter(SampleReport.of("n3").role(RaftStatus.Role.LEADER)))
                .hasMillis(600);
        assertThat(quorumLatencyWithSlowVoter(SampleReport.of("n3").markImpaired()))
                .hasMillis(600);
    }

    private static Duration quorumLatencyWithSlowVoter(SampleReport fast) {
        TestReports reports = new TestReports();
        reports.recordResponses(SampleReport.of("n2").syncMillis(600), fast.syncMillis(5), SampleReport.of("n4"));
        return FailoverPolicy.quorumSyncLatency(reports.peerStatuses(), 3);
    }
}
