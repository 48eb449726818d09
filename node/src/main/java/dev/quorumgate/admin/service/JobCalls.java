package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.proto.admin.JobSummary;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import dev.quorumgate.proto.admin.ListRefusedPushesReply;
import dev.quorumgate.proto.admin.ListRefusedPushesRequest;
import dev.quorumgate.state.select.InvalidParameterException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Lists jobs, and the pushes that the members have refused. */
final class JobCalls {
    private final ClusterAdmin admin;
    private final GroupsReader reader;

    JobCalls(ClusterAdmin admin, GroupsReader reader) {
        this.admin = admin;
        this.reader = reader;
    }

    ListJobsReply list(ListJobsRequest request, CallDeadline deadline) throws Exception {
        JobQuery query = query(request);
        ClusterView members = deadline.await(admin.survey());
        JobList jobs = query.jobs(deadline.await(reader.linearizable()), members, Instant.now());
        ListJobsReply.Builder reply =
                ListJobsReply.newBuilder().setTotal(jobs.size()).addAllSilent(members.silentNames());
        jobs.page(query.offset(), query.limit()).forEach(job -> reply.addJobs(summary(job)));
        return reply.build();
    }

    ListRefusedPushesReply refusedPushes(ListRefusedPushesRequest request, CallDeadline deadline) throws Exception {
        ClusterView members = deadline.await(admin.survey());
        ListRefusedPushesReply.Builder reply =
                ListRefusedPushesReply.newBuilder().addAllSilent(members.silentNames());
        members.refusedPushes(request.getJob()).forEach(push -> reply.addPushes(push.toMessage()));
        return reply.build();
    }

    /** With the same checks as over HTTP. */
    private static JobQuery query(ListJobsRequest request) throws InvalidParameterException {
        return JobQuery.of(Parameters.of(
                Map.of(
                        "job",
                        List.of(request.getJob()),
                        "state",
                        request.getState().isEmpty() ? List.of() : List.of(request.getState()),
                        "offset",
                        List.of(Integer.toString(request.getOffset())),
                        "limit",
                        request.getLimit() == 0 ? List.of() : List.of(Integer.toString(request.getLimit()))),
                JobQuery.parameters()));
    }

    private static JobSummary summary(Job job) {
        JobSummary.Builder summary = JobSummary.newBuilder()
                .setJob(job.name())
                .setState(job.state().word())
                .setGroups(job.groups())
                .setFailingGroups(job.failingGroups())
                .setPushNanos(job.pushTimeNanos());
        job.failure().ifPresent(failure -> summary.setFailureReason(failure.reason()));
        job.schedule()
                .ifPresent(schedule -> summary.setIntervalSeconds(
                                schedule.interval().toSeconds())
                        .setRegular(schedule.isRegular())
                        .setDueNanos(TimeUnit.SECONDS.toNanos(schedule.due().getEpochSecond())));
        return summary.build();
    }
}
