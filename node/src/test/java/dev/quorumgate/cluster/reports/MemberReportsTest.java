package dev.quorumgate.cluster.reports;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
    private static final NodeId N2 = NodeId.of("n2");

    private final TestReports test = new TestReports();
    private final MemberReports reports = test.table;

    @Test
    void theReasonOfAnExitLastsUntilTheMemberIsBack() {
        answer(SampleReport.of("n2"), 1);
        reports.exits(N2, "cannot write the log");
        answer(SampleReport.of("n2"), 1);
        test.fail("n2");
        assertThat(reports.lastProblem(N2)).contains("cannot write the log");

        answer(SampleReport.of("n2"), 1);
        assertThat(reports.lastProblem(N2)).isEmpty();
    }

    @Test
    void anOvertakenResponseDoesNotReplaceANewerOne() {
        answer(SampleReport.of("n2"), 1);
        test.answer(SampleReport.of("n2").impaired(), Duration.ofMillis(500));

        assertThat(reports.lastProblem(N2)).isEmpty();
    }

    private void answer(SampleReport report, int millis) {
        test.advance(Duration.ofSeconds(1));
        test.answer(report, Duration.ofMillis(millis));
    }
}
