package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.admin.service.base.QuorumMessages;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterConfiguration;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.RaftStatus;
import dev.quorumgate.common.concurrent.Futures;
import dev.quorumgate.proto.admin.HealthReply;
import dev.quorumgate.proto.admin.ListAlarmsReply;
import dev.quorumgate.proto.admin.StatusReply;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Handles the RPCs that report the cluster's status, health and alarms. */
final class StatusCalls {
    private final ClusterAdmin admin;

    StatusCalls(ClusterAdmin admin) {
        this.admin = admin;
    }

    StatusReply status(CallDeadline deadline) {
        CompletableFuture<Member> confirmed = admin.confirmedLeader(deadline.upTo(MemberPoll.TIME));
        ClusterView view = MemberPoll.ask(admin, deadline);
        Optional<Member> leader =
                confirmed.handle((found, failure) -> Optional.ofNullable(found)).join();
        StatusReply.Builder reply = StatusReply.newBuilder()
                .setClusterId(admin.clusterId())
                .setAnsweredBy(admin.self().name())
                .setLeader(leader.map(Member::name).orElse(""))
                .setTerm(view.term())
                .setQuorum(QuorumMessages.message(view.safetyInService()));
        view.pushesRefusedBecause(leader.isPresent()).ifPresent(reply::setPushesRefusedBecause);
        return reply.addAllMembers(view.rows(admin.report())).build();
    }

    HealthReply health(CallDeadline deadline) throws Exception {
        long begun = System.nanoTime();
        long index = deadline.await(admin.mark(deadline.leftForAnother()));
        long committed = millisSince(begun);
        HealthReply.Builder reply = HealthReply.newBuilder().setIndex(index).setCommitMillis(committed);
        Map<Member, CompletableFuture<HealthReply.Member>> members = admin.configuration().all().stream()
                .collect(Collectors.toMap(member -> member, member -> reached(member, index, begun, deadline)));
        members.entrySet().stream()
                .sorted(Comparator.comparing(each -> each.getKey().id()))
                .forEach(each -> reply.addMembers(each.getValue().join()));
        return reply.build();
    }

    ListAlarmsReply alarms(CallDeadline deadline) {
        ClusterView view = MemberPoll.ask(admin, deadline);
        ListAlarmsReply.Builder reply = ListAlarmsReply.newBuilder();
        view.reports()
                .values()
                .forEach(report -> reply.addAllAlarms(report.message().getAlarmsList()));
        view.silent().keySet().forEach(id -> reply.addSilent(id.name()));
        return reply.build();
    }

    private CompletableFuture<HealthReply.Member> reached(
            Member member, long index, long begun, CallDeadline deadline) {
        return admin.reportOf(member, index, deadline.left()).handle((report, failure) -> {
            HealthReply.Member.Builder row = HealthReply.Member.newBuilder()
                    .setName(member.name())
                    .setMillis(millisSince(begun))
                    .setReached(report != null && report.appliedIndex() >= index);
            if (report == null) {
                row.setProblem(
                        failure == null
                                ? "does not respond"
                                : String.valueOf(Futures.cause(failure).getMessage()));
            } else if (report.appliedIndex() < index) {
                row.setProblem("has applied " + report.appliedIndex() + " of " + index);
            } else if (report.role() == RaftStatus.Role.LEADER
                    && !report.configuration().has(admin.self().id())
                    && admin.configuration().has(admin.self().id())) {
                // The member's index belongs to a different Raft log. The TWO_LEADERS alarm takes several seconds to
                // fire.
                row.setReached(false)
                        .setProblem("leads a cluster without " + admin.self().name());
            } else {
                String alarms = report.alarms().stream()
                        .map(alarm -> alarm.kind() + ": " + alarm.detail())
                        .collect(Collectors.joining("; "));
                // A restarting node keeps responding until it exits, but must not count as healthy yet.
                row.setProblem(
                        alarms.isEmpty()
                                ? report.pushesRefusedBecause()
                                        .or(report::unreadyBecause)
                                        .or(() -> missingVote(member))
                                        .orElse("")
                                : alarms);
            }
            return row.build();
        });
    }

    private Optional<String> missingVote(Member member) {
        ClusterConfiguration members = admin.configuration();
        return !members.isVoter(member.id())
                        && ClusterConfiguration.lacksVotes(
                                members.voters().size(), members.all().size())
                ? Optional.of("is a non-voter, so the cluster tolerates no failure; run: quorumgate member promote "
                        + member.name())
                : Optional.empty();
    }

    private static long millisSince(long begun) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begun);
    }
}
