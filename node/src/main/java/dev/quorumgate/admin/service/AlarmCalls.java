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
    private final CallForwarder forwarder;

    AlarmCalls(ClusterAdmin admin, CallForwarder forwarder) {
        this.admin = admin;
        this.forwarder = forwarder;
    }

    ClearAlarmsReply clear(ClearAlarmsRequest request, CallDeadline deadline) throws Exception {
        if (ForwardingHeader.isForwarded()) {
            return clearLocalAlarms(request);
        }
        ClusterView view = MemberPoll.collectReports(admin, deadline);
        ClearAlarmsReply.Builder reply = ClearAlarmsReply.newBuilder();
        for (Member member : view.configuration().allMembers()) {
            if (member.id().equals(admin.self().id())) {
                reply.mergeFrom(clearLocalAlarms(request));
            } else if (view.reportOf(member.id()).isPresent()) {
                reply.mergeFrom(
                        forwarder.forwardUnary(member, AdminServiceGrpc.getClearAlarmsMethod(), request, deadline));
            } else if (member.name().equals(request.getMember())) {
                throw new MemberUnreachableException(
                        member.name(),
                        member.adminAddress(),
                        member.name() + " cannot be queried: "
                                + view.unreachable().getOrDefault(member.id(), "it does not respond"));
            }
        }
        boolean isFiltered = !request.getMember().isEmpty() || request.getKind() != AlarmKind.ALARM_KIND_UNSPECIFIED;
        if (isFiltered && reply.getClearedCount() + reply.getRemainingCount() == 0) {
            throw GrpcErrors.notFound("there is no such alarm; see: quorumgate alarm list");
        }
        return reply.build();
    }

    private ClearAlarmsReply clearLocalAlarms(ClearAlarmsRequest request) {
        ClearAlarmsReply.Builder reply = ClearAlarmsReply.newBuilder();
        for (Alarm alarm : admin.localReport().alarms()) {
            if (!matchesRequest(alarm, request)) {
                continue;
            }
            if (admin.recheckAlarm(alarm, request.getDryRun())) {
                reply.addCleared(alarm.toProto());
            } else {
                reply.addRemaining(alarm.toProto());
            }
        }
        return reply.build();
    }

    private static boolean matchesRequest(Alarm alarm, ClearAlarmsRequest request) {
        return (request.getMember().isEmpty() || request.getMember().equals(alarm.member()))
                && (request.getKind() == AlarmKind.ALARM_KIND_UNSPECIFIED
                        || request.getKind().name().equals(alarm.kind().name()));
    }
}
