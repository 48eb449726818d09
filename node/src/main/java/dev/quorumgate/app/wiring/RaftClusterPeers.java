package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.DiskSpaceMonitor;
import dev.quorumgate.cluster.health.Readiness;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.cluster.reports.ClusterPeers;
import dev.quorumgate.cluster.reports.LocalState;
import dev.quorumgate.storage.directory.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Gives {@code ReportPoller} and {@code LeaderControlLoop} access to the local Raft node and to the other members. */
final class RaftClusterPeers implements ClusterPeers {
    private final RaftNode node;
    private final PeerClient peers;
    private final Readiness readiness;
    private final DiskSpaceMonitor disk;

    RaftClusterPeers(RaftNode node, PeerClient peers, Readiness readiness, DiskSpaceMonitor disk) {
        this.node = node;
        this.peers = peers;
        this.readiness = readiness;
        this.disk = disk;
    }

    @Override
    public LocalState localState() {
        return new LocalState(
                node.id(),
                node.configuration(),
                node.leader().map(Member::id),
                node.status()
                        .filter(status -> status.role() == RaftStatus.Role.LEADER)
                        .map(RaftStatus::term)
                        .orElse(0L),
                node.followers(),
                readiness.isDrained(),
                node.divergence().isPresent(),
                node.fencingState().isFenced(),
                node.recordedLogFormat(),
                Instant.EPOCH.plusNanos(node.latestView().position().timeNanos()),
                node.tableQuota(),
                disk.latestReading());
    }

    @Override
    public void recordLogFormat() {
        node.recordLogFormat();
    }

    @Override
    public CompletableFuture<?> transferLeadership(NodeId next, Duration timeout) {
        return node.transferLeadership(next, timeout);
    }

    @Override
    public CompletableFuture<NodeReport> requestReport(
            Member member, boolean pushesRefused, long term, Duration timeout) {
        boolean needsLeader = node.leader().isEmpty() && !node.fencingState().isFenced();
        return peers.pollReport(
                member, pushesRefused, term, needsLeader ? Optional.of(node.id()) : Optional.empty(), timeout);
    }
}
