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
    private final String closedPort = "127.0.0.1:" + FreePorts.allocate();
    private final LinkMonitor monitor = new LinkMonitor(TestReports.SELF, address -> new LinkProbe(closedPort));

    @Test
    void isImpairedOnlyIfLinksToBothVotersFail() {
        assertThat(impairmentAfter(5, cannotReachN1Report("n2"), SampleReport.of("n3"), cannotReachN1Report("n4")))
                .isEmpty();
        assertThat(impairmentAfter(1, cannotReachN1Report("n2"), cannotReachN1Report("n3")))
                .contains("n2 and n3 cannot reach its admin port");
    }

    @Test
    void ignoresLinkFailureReportsJustAfterStartupOrPartition() {
        assertThat(impairmentAfter(3, cannotReachN1Report("n2"), cannotReachN1Report("n3")))
                .isEmpty();
        reports.recordFailure("n2");
        assertThat(impairmentAfter(3, cannotReachN1Report("n2"), cannotReachN1Report("n3")))
                .isEmpty();
        assertThat(impairmentAfter(1, cannotReachN1Report("n2"), cannotReachN1Report("n3")))
                .isPresent();
    }

    @Test
    void respondingMemberIsReachableEvenBeforeRaftStarts() {
        reports.recordResponses(SampleReport.of("n3"), SampleReport.of("n4"));
        DnsCache.of(closedPort).refresh();
        await().untilAsserted(() -> {
            impairmentAfter(1);
            assertThat(monitor.findUnreachableMembers(reports.peerStatuses())).containsExactly(NodeId.of("n2"));
        });

        impairmentAfter(1, SampleReport.of("n2").role(RaftStatus.Role.NONE));
        assertThat(monitor.findUnreachableMembers(reports.peerStatuses())).isEmpty();
    }

    private static SampleReport cannotReachN1Report(String member) {
        return SampleReport.of(member).withUnreachablePeer("n1");
    }

    private Optional<String> impairmentAfter(int seconds, SampleReport... responding) {
        Optional<FencingState.Impairment> impairment = Optional.empty();
        for (int i = 0; i < seconds * TickClock.PER_SECOND; i++) {
            reports.advanceClock(Duration.ofMillis(TickClock.MILLIS));
            reports.recordResponses(responding);
            impairment = monitor.tick(reports.peerStatuses(), 3);
        }
        return impairment.map(FencingState.Impairment::cause);
    }
}
