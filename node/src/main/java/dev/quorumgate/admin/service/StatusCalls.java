package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.admin.service.base.QuorumMessages;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.NodeReport;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.cluster.quorum.Connectivity;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.ListAlarmsReply;
import dev.quorumgate.proto.admin.StatusReply;
import dev.quorumgate.storage.directory.NodeId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * Handles the RPCs that report the cluster's status, health and alarms.
 *
 * <p>Status needs no leader, and waits up to 1.5 s for the members' reports. Without a leader, lag is measured against
 * the highest known commit index. The status names a leader only if a quorum confirms it.
 */
final class StatusCalls {
    private final ClusterAdmin admin;

    private record MemberHealth(HealthReply.Member.Builder row, Optional<NodeReport> report) {}

    StatusCalls(ClusterAdmin admin) {
        this.admin = admin;
    }

    StatusReply identifyCluster() {
        boolean hasCluster = !admin.configuration().allMembers().isEmpty();
        return StatusReply.newBuilder()
                .setClusterId(hasCluster ? admin.clusterId() : "")
                .build();
    }

    StatusReply collectStatus(CallDeadline deadline) {
        CompletableFuture<Member> confirmedLeader =
                admin.findConfirmedLeader(deadline.remainingAtMost(MemberPoll.TIMEOUT));
        ClusterView view = MemberPoll.collectReports(admin, deadline);
        Optional<Member> leader = confirmedLeader
                .handle((member, failure) -> Optional.ofNullable(member))
                .join();
        StatusReply.Builder reply = StatusReply.newBuilder()
                .setClusterId(admin.clusterId())
                .setAnsweredBy(admin.self().name())
                .setLeader(leader.map(Member::name).orElse(""))
                .setTerm(view.term())
                .setQuorum(QuorumMessages.toProto(view.quorumSafety()));
        view.pushRejectionReason(leader.isPresent()).ifPresent(reply::setPushesRefusedBecause);
        return reply.addAllMembers(view.buildStatusRows(admin.localReport())).build();
    }

    HealthReply checkHealth(CallDeadline deadline) throws Exception {
        long startNanos = System.nanoTime();
        long index = deadline.await(admin.appendBarrier(deadline.remoteCallTimeout()));
        long commitMillis = millisSince(startNanos);
        HealthReply.Builder reply = HealthReply.newBuilder().setIndex(index).setCommitMillis(commitMillis);
        ClusterConfiguration configuration = admin.configuration();
        Map<NodeId, CompletableFuture<MemberHealth>> checks = new TreeMap<>();
        configuration
                .allMembers()
                .forEach(member -> checks.put(member.id(), checkMemberHealth(member, index, startNanos, deadline)));
        Connectivity connectivity = ClusterView.of(
                        configuration, checks.values().stream().flatMap(check -> check.join().report().stream()))
                .connectivity();
        checks.forEach((id, check) -> {
            HealthReply.Member.Builder row = check.join().row();
            if (row.getProblem().isEmpty()) {
                row.setProblem(String.join("; ", connectivity.describeLinksFrom(id)));
            }
            reply.addMembers(row);
        });
        return reply.build();
    }

    ListAlarmsReply listAlarms(CallDeadline deadline) {
        ClusterView view = MemberPoll.collectReports(admin, deadline);
        ListAlarmsReply.Builder reply = ListAlarmsReply.newBuilder();
        view.reports()
                .values()
                .forEach(report -> reply.addAllAlarms(report.message().getAlarmsList()));
        view.unreachable().keySet().forEach(id -> reply.addSilent(id.name()));
        return reply.build();
    }

    private CompletableFuture<MemberHealth> checkMemberHealth(
            Member member, long index, long startNanos, CallDeadline deadline) {
        return admin.fetchReport(member, index, deadline.remaining()).handle((report, failure) -> {
            HealthReply.Member.Builder row = HealthReply.Member.newBuilder()
                    .setName(member.name())
                    .setMillis(millisSince(startNanos))
                    .setReached(report != null && report.appliedIndex() >= index);
            if (report == null) {
                row.setProblem(
                        failure == null
                                ? "does not respond"
                                : String.valueOf(Futures.unwrap(failure).getMessage()));
            } else if (report.appliedIndex() < index) {
                row.setProblem("has applied " + report.appliedIndex() + " of " + index);
            } else if (report.role() == RaftStatus.Role.LEADER
                    && !report.configuration().hasMember(admin.self().id())
                    && admin.configuration().hasMember(admin.self().id())) {
                // The member's index belongs to a different Raft log. The TWO_LEADERS alarm takes several seconds to
                // fire.
                row.setReached(false)
                        .setProblem("leads a cluster without " + admin.self().name());
            } else {
                String alarms = report.alarms().stream()
                        .filter(alarm -> !alarm.asksOnlyForRestart())
                        .map(alarm -> alarm.kind() + ": " + alarm.detail())
                        .collect(Collectors.joining("; "));
                // A restarting node keeps responding until it exits, but must not count as healthy yet.
                row.setProblem(
                        alarms.isEmpty()
                                ? report.pushRejectionReason()
                                        .or(report::notReadyReason)
                                        .or(() -> describeNonVoterRisk(member))
                                        .orElse("")
                                : alarms);
            }
            return new MemberHealth(row, Optional.ofNullable(report));
        });
    }

    private Optional<String> describeNonVoterRisk(Member member) {
        ClusterConfiguration members = admin.configuration();
        return !members.isVoter(member.id())
                        && ClusterConfiguration.hasTooFewVoters(
                                members.voters().size(), members.allMembers().size())
                ? Optional.of("is a non-voter, so the cluster tolerates no failure; run: quorumgate member promote "
                        + member.name())
                : Optional.empty();
    }

    private static long millisSince(long startNanos) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos);
    }
}
