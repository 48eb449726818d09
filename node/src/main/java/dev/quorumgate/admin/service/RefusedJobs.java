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
final class RefusedJobs {
    private final ClusterAdmin admin;
    private final CallForwarder forwarding;
    private final RefusalCounts refusals;

    RefusedJobs(ClusterAdmin admin, CallForwarder forwarding, RefusalCounts refusals) {
        this.admin = admin;
        this.forwarding = forwarding;
        this.refusals = refusals;
    }

    /**
     * Adds the jobs with the most refused pushes to the reply, along with the names of the members that did not
     * respond.
     */
    void addTo(TopReply.Builder reply, int limit, CallDeadline deadline) {
        if (ForwardingHeader.isForwarded() || admin.configuration().all().size() <= 1) {
            refusals.top(limit).forEach(entry -> reply.addJobsByRefusals(message(entry)));
            return;
        }
        Map<String, TopReply.RefusedJob> byJob = new HashMap<>();
        refusals.top(TopCalls.LIMIT_MAX).forEach(entry -> count(message(entry), byJob));
        ClusterView view = MemberPoll.ask(admin, deadline);
        for (Member member : view.configuration().all()) {
            if (member.id().equals(admin.self().id())) {
                continue;
            }
            if (view.of(member.id()).isEmpty() || !isCounted(member, byJob, deadline)) {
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

    private boolean isCounted(Member member, Map<String, TopReply.RefusedJob> byJob, CallDeadline deadline) {
        try {
            TopRequest request =
                    TopRequest.newBuilder().setLimit(TopCalls.LIMIT_MAX).build();
            forwarding
                    .call(member, AdminServiceGrpc.getTopMethod(), request, deadline)
                    .getJobsByRefusalsList()
                    .forEach(job -> count(job, byJob));
            return true;
        } catch (MemberUnreachableException | StatusRuntimeException e) {
            return false;
        }
    }

    private static void count(TopReply.RefusedJob job, Map<String, TopReply.RefusedJob> byJob) {
        byJob.merge(
                job.getJob(),
                job,
                (one, other) -> (one.getRefused() >= other.getRefused() ? one : other)
                        .toBuilder()
                                .setRefused(one.getRefused() + other.getRefused())
                                .build());
    }

    private static TopReply.RefusedJob message(RefusalCounts.Entry entry) {
        return TopReply.RefusedJob.newBuilder()
                .setJob(entry.job())
                .setRefused(entry.refused())
                .setLastReason(entry.lastReason())
                .build();
    }
}
