package dev.quorumgate.cluster.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
    private static final NodeId N2 = NodeId.of("n2");

    private final TestReports fixture = new TestReports();
    private final MemberReports reports = fixture.memberReports;

    @Test
    void keepsExitReasonUntilMemberRestarts() {
        advanceAndRespond(SampleReport.of("n2"), 1);
        reports.recordExit(N2, "cannot write the log");
        advanceAndRespond(SampleReport.of("n2"), 1);
        fixture.recordFailure("n2");
        assertThat(reports.lastProblem(N2)).contains("cannot write the log");

        advanceAndRespond(SampleReport.of("n2"), 1);
        assertThat(reports.lastProblem(N2)).isEmpty();
    }

    @Test
    void outOfOrderResponseDoesNotReplaceNewerReport() {
        advanceAndRespond(SampleReport.of("n2"), 1);
        fixture.recordResponse(SampleReport.of("n2").markImpaired(), Duration.ofMillis(500));

        assertThat(reports.lastProblem(N2)).isEmpty();
    }

    private void advanceAndRespond(SampleReport report, int roundTripMillis) {
        fixture.advanceClock(Duration.ofSeconds(1));
        fixture.recordResponse(report, Duration.ofMillis(roundTripMillis));
    }
}
