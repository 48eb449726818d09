package dev.quorumgate.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorumgate.FreePorts;
import dev.quorumgate.cluster.model.FencingState;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.TestReports;
import dev.quorumgate.common.grpc.DnsCache;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks that a node reports itself as impaired only if its working network links do not reach a quorum. */
class LinkMonitorTest {
    private final TestReports reports = new TestReports();
    private final String closedPort = "127.0.0.1:" + FreePorts.take();
    private final LinkMonitor watch = new LinkMonitor(TestReports.SELF, address -> new LinkProbe(closedPort));

    @Test
    void oneBadLinkOfTwoIsNoImpairmentAndTwoAre() {
        assertThat(after(5, complaint("n2"), SampleReport.of("n3"), complaint("n4")))
                .isEmpty();
        assertThat(after(1, complaint("n2"), complaint("n3"))).contains("n2 and n3 cannot reach its admin port");
    }

    @Test
    void aComplaintRightAfterAStartOrAPartitionDoesNotCount() {
        assertThat(after(3, complaint("n2"), complaint("n3"))).isEmpty();
        reports.fail("n2");
        assertThat(after(3, complaint("n2"), complaint("n3"))).isEmpty();
        assertThat(after(1, complaint("n2"), complaint("n3"))).isPresent();
    }

    @Test
    void aMemberIsUnreachableUntilItRespondsEvenIfRaftIsNotRunningThere() {
        reports.answer(SampleReport.of("n3"), SampleReport.of("n4"));
        DnsCache.of(closedPort).refresh();
        await().untilAsserted(() -> {
            after(1);
            assertThat(watch.unreachable(reports.rows())).containsExactly(NodeId.of("n2"));
        });

        after(1, SampleReport.of("n2").role(RaftStatus.Role.NONE));
        assertThat(watch.unreachable(reports.rows())).isEmpty();
    }

    private static SampleReport complaint(String member) {
        return SampleReport.of(member).unreachable("n1");
    }

    private Optional<String> after(int seconds, SampleReport... responding) {
        Optional<FencingState.Impairment> found = Optional.empty();
        for (int i = 0; i < seconds * TickClock.PER_SECOND; i++) {
            reports.advance(Duration.ofMillis(TickClock.MILLIS));
            reports.answer(responding);
            found = watch.tick(reports.rows(), 3);
        }
        return found.map(FencingState.Impairment::cause);
    }
}
