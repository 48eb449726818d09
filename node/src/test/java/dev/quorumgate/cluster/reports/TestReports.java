package dev.quorumgate.cluster.reports;

import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

/** A fixture with the status reports that node n1 has collected from its peers, and a clock that the test advances. */
public final class TestReports {
    public static final NodeId SELF = NodeId.of("n1");

    private long nanos;
    public final MemberReports memberReports = new MemberReports(this::nanos);

    public long nanos() {
        return nanos;
    }

    public void advanceClock(Duration time) {
        nanos += time.toNanos();
    }

    public void recordResponses(SampleReport... reports) {
        Stream.of(reports).forEach(report -> recordResponse(report, Duration.ZERO));
    }

    public void recordResponse(SampleReport sample, Duration roundTrip) {
        NodeReport report = sample.build();
        memberReports.recordResponse(
                report.self().id(),
                new MemberStatus.Response(report, Instant.EPOCH, nanos - roundTrip.toNanos(), nanos));
    }

    public void recordFailure(String member) {
        memberReports.recordFailedRequest(NodeId.of(member), nanos);
    }

    /** Returns the current status of the peers n2, n3 and n4. */
    public List<MemberStatus> peerStatuses() {
        return memberReports.snapshot(SampleReport.MEMBERS, SELF);
    }
}
