package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class MemberReportsTest {
    private static final NodeId N1 = NodeId.of("n1");
    private static final NodeId N2 = NodeId.of("n2");

    private final AtomicLong nanos = new AtomicLong();
    private final MemberReports reports = new MemberReports(nanos::get);

    @Test
    void theReasonOfAnExitLastsUntilTheMemberIsBack() {
        answer(SampleReport.of("n2"), 1);
        reports.exits(N2, "cannot write the log");
        answer(SampleReport.of("n2"), 1);
        reports.failed(N2);
        assertThat(reports.lastProblem(N2)).contains("cannot write the log");

        answer(SampleReport.of("n2"), 1);
        assertThat(reports.lastProblem(N2)).isEmpty();
    }

    @Test
    void aComplaintRightAfterACutDoesNotCount() {
        reports.failed(N2);
        for (int second = 1; second <= 4; second++) {
            answer(SampleReport.of("n2").unreachable("n1"), 1);
            assertThat(reports.cannotReach(N2, N1)).isEqualTo(second == 4);
        }
    }

    @Test
    void aLongLinkIsSuspectOnlyIfAnAnswerIsLaterThanUsual() {
        answer(SampleReport.of("n2"), 600);
        assertThat(reports.isSuspect(N2)).isFalse();
        answer(SampleReport.of("n2"), 800);
        assertThat(reports.isSuspect(N2)).isTrue();
    }

    private void answer(SampleReport report, int millis) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(1));
        reports.answered(N2, report.build(), Duration.ofMillis(millis));
    }
}
