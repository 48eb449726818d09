package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.GrpcErrors;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.Alarm;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.common.grpc.ForwardingHeader;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.AlarmKind;
import dev.quorumgate.proto.admin.ClearAlarmsReply;
import dev.quorumgate.proto.admin.ClearAlarmsRequest;

/** Handles the RPC that clears alarms whose cause is resolved. Each member rechecks the alarms that it raised. */
final class AlarmCalls {
    private final ClusterAdmin admin;
    private final CallForwarder forwarding;
    private final ReplicaVerifier verification;

    AlarmCalls(ClusterAdmin admin, CallForwarder forwarding, ReplicaVerifier verification) {
        this.admin = admin;
        this.forwarding = forwarding;
        this.verification = verification;
    }

    ClearAlarmsReply clear(ClearAlarmsRequest request, CallDeadline deadline) throws Exception {
        if (ForwardingHeader.isForwarded()) {
            return here(request);
        }
        ClusterView view = MemberPoll.ask(admin, deadline);
        boolean needsComparison = view.reports().values().stream()
                .flatMap(report -> report.alarms().stream())
                .anyMatch(alarm -> alarm.kind() == Alarm.Kind.DIVERGED && isRequested(alarm, request));
        if (needsComparison && !request.getDryRun()) {
            verification.run(1, deadline); // a member that matches the majority clears the alarm
        }
        ClearAlarmsReply.Builder reply = ClearAlarmsReply.newBuilder();
        for (Member member : view.configuration().all()) {
            if (member.id().equals(admin.self().id())) {
                reply.mergeFrom(here(request));
            } else if (view.of(member.id()).isPresent()) {
                reply.mergeFrom(forwarding.call(member, AdminServiceGrpc.getClearAlarmsMethod(), request, deadline));
            } else if (member.name().equals(request.getMember())) {
                throw new MemberUnreachableException(
                        member.name(),
                        member.adminAddress(),
                        member.name() + " cannot be queried: "
                                + view.silent().getOrDefault(member.id(), "it does not respond"));
            }
        }
        boolean isFiltered = !request.getMember().isEmpty() || request.getKind() != AlarmKind.ALARM_KIND_UNSPECIFIED;
        if (isFiltered && reply.getClearedCount() + reply.getRemainingCount() == 0 && !needsComparison) {
            throw GrpcErrors.notFound("there is no such alarm; see: quorumgate alarm list");
        }
        return reply.build();
    }

    private ClearAlarmsReply here(ClearAlarmsRequest request) {
        ClearAlarmsReply.Builder reply = ClearAlarmsReply.newBuilder();
        for (Alarm alarm : admin.report().alarms()) {
            if (!isRequested(alarm, request)) {
                continue;
            }
            if (admin.recheck(alarm, request.getDryRun())) {
                reply.addCleared(alarm.toMessage());
            } else {
                reply.addRemaining(alarm.toMessage());
            }
        }
        return reply.build();
    }

    private static boolean isRequested(Alarm alarm, ClearAlarmsRequest request) {
        return (request.getMember().isEmpty() || request.getMember().equals(alarm.member()))
                && (request.getKind() == AlarmKind.ALARM_KIND_UNSPECIFIED
                        || request.getKind().name().equals(alarm.kind().name()));
    }
}
