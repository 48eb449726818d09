package dev.quorumgate.admin.service;

import dev.quorumgate.admin.service.base.CallDeadline;
import dev.quorumgate.cluster.log.GroupsReader;
import dev.quorumgate.cluster.model.ClusterAdmin;
import dev.quorumgate.cluster.model.ClusterView;
import dev.quorumgate.common.text.Utf16;
import dev.quorumgate.gateway.jobs.Fault;
import dev.quorumgate.gateway.jobs.Job;
import dev.quorumgate.gateway.jobs.JobJudge;
import dev.quorumgate.gateway.jobs.JobList;
import dev.quorumgate.gateway.jobs.PastRun;
import dev.quorumgate.gateway.query.JobQuery;
import dev.quorumgate.gateway.query.Parameters;
import dev.quorumgate.gateway.rules.RuleKey;
import dev.quorumgate.proto.admin.JobSummary;
import dev.quorumgate.proto.admin.ListJobsReply;
import dev.quorumgate.proto.admin.ListJobsRequest;
import dev.quorumgate.proto.admin.ListRefusedPushesReply;
import dev.quorumgate.proto.admin.ListRefusedPushesRequest;
import dev.quorumgate.state.rules.Permissions;
import dev.quorumgate.state.select.InvalidParameterException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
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
        JobList jobs = query.jobs(new JobJudge(deadline.await(reader.linearizable()), Permissions.ALL, Instant.now()));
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
        job.failure()
                .ifPresent(fault -> summary.setFailureReason(fault.reason())
                        .setFailureCause(fault.cause().word())
                        .addAllFailureLabels(GroupKeys.messages(fault.key())));
        job.lastOutput().map(Fault::output).ifPresent(summary::setLastOutput);
        job.expectation()
                .ifPresent(expectation -> summary.setIntervalSeconds(
                                expectation.schedule().interval().toSeconds())
                        .setRegular(expectation.schedule().isRegular())
                        .setNextNanos(TimeUnit.SECONDS.toNanos(expectation.due().expected()))
                        .setDueNanos(TimeUnit.SECONDS.toNanos(expectation.due().overdue())));
        job.expectation()
                .flatMap(Job.Expectation::cron)
                .ifPresent(cron -> summary.setCron(cron.cron().toString())
                        .setTimezone(cron.zone().getId()));
        summary.setJudgedGroups(job.silent().judged())
                .setOverdueGroups(job.silent().count());
        job.silent()
                .first()
                .forEach(group -> summary.addFirstOverdueBuilder()
                        .addAllLabels(GroupKeys.messages(group.key()))
                        .setPushNanos(group.lastRunNanos()));
        for (PastRun run : job.runs()) {
            JobSummary.Run.Builder added = summary.addRunsBuilder()
                    .setResult(run.result().word())
                    .setTimeNanos(ChronoUnit.NANOS.between(Instant.EPOCH, run.time()));
            run.duration().map(Duration::toNanos).ifPresent(added::setDurationNanos);
        }
        job.warnings().forEach(each -> summary.addWarnings(each.warning().text()));
        job.flaky()
                .forEach(each -> summary.addWarnings(
                        each.reason() + " on " + Utf16.cut(each.key().toString(), 200)));
        job.description()
                .ifPresent(known -> summary.setDescription(
                        "a ping from " + known.source() + " has stated " + RuleKey.describe(known.settings()) + " at "
                                + Instant.ofEpochSecond(0, known.sinceNanos()).truncatedTo(ChronoUnit.SECONDS)
                                + "; a rule wins"));
        job.suggestedRule().ifPresent(summary::setSuggestedRule);
        return summary.build();
    }
}
