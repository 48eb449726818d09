package dev.quorumgate.app.wiring;

import dev.quorumgate.cluster.alarms.ClusterPeers;
import dev.quorumgate.cluster.health.MemberReports;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.peer.PeerClient;
import dev.quorumgate.cluster.raft.RaftNode;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.gateway.telemetry.MemberContacts;
import dev.quorumgate.gateway.telemetry.Readiness;
import dev.quorumgate.state.command.TableRoom;
import dev.quorumgate.storage.folder.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** The cluster, by the state of Raft and the reports of the members. */
final class RaftClusterPeers implements ClusterPeers {
    private final RaftNode node;
    private final PeerClient peers;
    private final Readiness readiness;
    private final MemberContacts contacts;
    private final MemberReports reports;

    RaftClusterPeers(
            RaftNode node, PeerClient peers, Readiness readiness, MemberContacts contacts, MemberReports reports) {
        this.reports = reports;
        this.node = node;
        this.peers = peers;
        this.readiness = readiness;
        this.contacts = contacts;
    }

    @Override
    public boolean leads() {
        return node.status()
                .map(status -> status.role() == RaftStatus.Role.LEADER)
                .orElse(false);
    }

    @Override
    public Optional<Member> leader() {
        return node.leader();
    }

    @Override
    public boolean isDrained() {
        return readiness.isDrained();
    }

    @Override
    public boolean isAside() {
        return node.participation().isAside();
    }

    @Override
    public long term() {
        return node.status().map(RaftStatus::term).orElse(0L);
    }

    @Override
    public List<Member> voters() {
        return node.configuration().voters();
    }

    @Override
    public List<Member> members() {
        return node.configuration().all();
    }

    @Override
    public int recordedFormat() {
        return node.recordedFormat();
    }

    @Override
    public void recordFormat() {
        node.recordFormat();
    }

    @Override
    public CompletableFuture<?> transferLeadership(NodeId next, Duration timeout) {
        return node.transferLeadership(next, timeout);
    }

    @Override
    public CompletableFuture<NodeReport> ask(Member member, boolean pushesRefused, long term, Duration timeout) {
        long begun = System.nanoTime();
        CompletableFuture<NodeReport> answer = peers.reportToLeader(
                member,
                pushesRefused,
                term,
                node.leader().isPresent() || isAside() ? Optional.empty() : Optional.of(node.id()),
                timeout);
        Futures.whenDone(answer, (report, failure) -> {
            contacts.record(member, report != null && report.role() != RaftStatus.Role.NONE);
            if (report == null) {
                reports.failed(member.id());
            } else {
                reports.answered(member.id(), report, Duration.ofNanos(System.nanoTime() - begun));
            }
        });
        return answer;
    }

    @Override
    public TableRoom tableRoom() {
        return node.tableRoom();
    }
}
