package dev.quorumgate.cluster.leader;

import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.SampleReport;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.state.command.TableQuota;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;

/** A fake cluster from the perspective of node n1. Status requests stay pending until the test completes them. */
final class FakePeers implements ClusterPeers {
    record Request(String member, boolean pushesRefused, long term, CompletableFuture<NodeReport> response) {}

    final List<Request> pending = new ArrayList<>();
    final List<String> transfers = new ArrayList<>();
    ClusterConfiguration members = SampleReport.MEMBERS;
    boolean isLeader = true;
    long term = 7;
    boolean isDrained;
    boolean isDiverged;
    int recordedFormat;
    TableQuota quota = TableQuota.UNLIMITED;
    Instant clusterTime = Instant.EPOCH;
    int formatRecordings;

    @Override
    public LocalState localState() {
        return new LocalState(
                NodeId.of("n1"),
                members,
                Optional.of(NodeId.of(isLeader ? "n1" : "n2")),
                isLeader ? term : 0,
                List.of(),
                isDrained,
                isDiverged,
                false,
                recordedFormat,
                clusterTime,
                quota,
                SampleReport.of("n1").build().disk());
    }

    @Override
    public void recordLogFormat() {
        formatRecordings++;
    }

    @Override
    public CompletableFuture<?> transferLeadership(NodeId next, Duration timeout) {
        transfers.add(next.name());
        return CompletableFuture.failedFuture(new TimeoutException());
    }

    @Override
    public CompletableFuture<NodeReport> requestReport(
            Member member, boolean pushesRefused, long term, Duration timeout) {
        Request request = new Request(member.name(), pushesRefused, term, new CompletableFuture<>());
        pending.add(request);
        return request.response();
    }

    List<Request> drainPendingRequests() {
        List<Request> requests = List.copyOf(pending);
        pending.clear();
        return requests;
    }
}
