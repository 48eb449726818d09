package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.admin.service.base.CallForwarder;
import dev.quorumgate.admin.service.base.MemberPoll;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.cluster.model.Member;
import dev.quorumgate.cluster.model.MemberUnreachableException;
import dev.quorumgate.common.grpc.ForwardingHeader;
import dev.quorumgate.gateway.telemetry.RefusalCounts;
import dev.quorumgate.proto.admin.AdminServiceGrpc;
import dev.quorumgate.proto.admin.TopReply;
import dev.quorumgate.proto.admin.TopRequest;
import io.grpc.StatusRuntimeException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * Finds the jobs with the most refused pushes in the cluster. Each member counts only the pushes that it received, so
 * this class merges the members' counts.
 */
final class RefusedPushRanking {
    private final ClusterAdmin admin;
    private final CallForwarder forwarder;
    private final RefusalCounts refusals;

    RefusedPushRanking(ClusterAdmin admin, CallForwarder forwarder, RefusalCounts refusals) {
        this.admin = admin;
        this.forwarder = forwarder;
        this.refusals = refusals;
    }

    /**
     * Adds the jobs with the most refused pushes to the reply, along with the names of the members that did not
     * respond.
     */
    void addTo(TopReply.Builder reply, int limit, CallDeadline deadline) {
        if (ForwardingHeader.isForwarded() || admin.configuration().allMembers().size() <= 1) {
            refusals.topJobs(limit).forEach(entry -> reply.addJobsByRefusals(toProto(entry)));
            return;
        }
        Map<String, TopReply.RefusedJob> byJob = new HashMap<>();
        refusals.topJobs(TopCalls.LIMIT_MAX).forEach(entry -> mergeCount(toProto(entry), byJob));
        ClusterView view = MemberPoll.collectReports(admin, deadline);
        for (Member member : view.configuration().allMembers()) {
            if (member.id().equals(admin.self().id())) {
                continue;
            }
            if (view.reportOf(member.id()).isEmpty() || !tryMergeMemberCounts(member, byJob, deadline)) {
                reply.addSilent(member.name());
            }
        }
        byJob.values().stream()
                .sorted(Comparator.comparingLong(TopReply.RefusedJob::getRefused)
                        .reversed()
                        .thenComparing(TopReply.RefusedJob::getJob))
                .limit(limit)
                .forEach(reply::addJobsByRefusals);
    }

    private boolean tryMergeMemberCounts(Member member, Map<String, TopReply.RefusedJob> byJob, CallDeadline deadline) {
        try {
            TopRequest request =
                    TopRequest.newBuilder().setLimit(TopCalls.LIMIT_MAX).build();
            forwarder
                    .forwardUnary(member, AdminServiceGrpc.getTopMethod(), request, deadline)
                    .getJobsByRefusalsList()
                    .forEach(job -> mergeCount(job, byJob));
            return true;
        } catch (MemberUnreachableException | StatusRuntimeException e) {
            return false;
        }
    }

    private static void mergeCount(TopReply.RefusedJob job, Map<String, TopReply.RefusedJob> byJob) {
        byJob.merge(
                job.getJob(),
                job,
                (left, right) -> (left.getRefused() >= right.getRefused() ? left : right)
                        .toBuilder()
                                .setRefused(left.getRefused() + right.getRefused())
                                .build());
    }

    private static TopReply.RefusedJob toProto(RefusalCounts.Entry entry) {
        return TopReply.RefusedJob.newBuilder()
                .setJob(entry.job())
                .setRefused(entry.refused())
                .setLastReason(entry.lastReason())
                .build();
    }
}
